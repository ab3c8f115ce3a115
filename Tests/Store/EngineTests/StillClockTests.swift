import Testing

@testable import TernEngine

/// Scripts with a virtual clock, which stands still while a script runs.
struct StillClockTests {
  @Test func `an endless script ends at its time limit though no clock moves`() {
    let engine = Engine(
      databases: 1, commands: TestEngine.commands, random: SplitMix64(seed: 7), now: 1_700_000_000_000
    ) { 0 }
    engine.scripting.settings.millisecondsMax = 5
    let session = engine.openSession(address: "", localAddress: "")
    for _ in 0..<2 {
      let request = RESPCommand.encode(
        ["EVAL", "redis.call('SET', 'k', 1) while true do end", "0"].map { Array($0.utf8) })
      _ = request.withUnsafeBytes { engine.execute(session, $0, now: 1_700_000_000_000) }
      #expect(
        String(decoding: Array(session.reply.bytes), as: UTF8.self).hasPrefix(
          "-ERR the script has taken longer than tern-script-time-limit"))
      session.reply.removeAll()
    }
    #expect(engine.database(0).count == 0)
  }
}
