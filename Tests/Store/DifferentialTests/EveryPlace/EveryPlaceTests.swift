import Foundation
import TernEngine
import TernNode
import TestSupport
import Testing

/// A leader, a forwarding follower, and three members behind a load balancer give the replies and the keyspace events
/// of a single node, which the other suites compare with redis-server. The manual lists the exceptions: see
/// `MemberDifferences`.
///
/// `TERN_SEEDS=100-199` uses other seeds. `TERN_SCRIPT=file` runs a script that a failure printed.
/// `TERN_WHOLE_REQUESTS=1` leaves out the cuts.
@Suite(.serialized)
struct EveryPlaceTests {
  private let members: Members
  private let differences: MemberDifferences
  /// The specs of `targets` are in its memory.
  private let node: NodeUnderTest
  private let targets: [CommandWriter.Target]

  init() throws {
    differences = try MemberDifferences()
    members = try Members()
    node = try NodeUnderTest(seed: 1)
    // A follower does not pass on administration that writes.
    targets = node.core.engine.table.records.compactMap(CommandWriter.Target.init(comparable:)).filter {
      !$0.spec.flags.contains(.admin) && !$0.name.hasPrefix("tern")
    }
  }

  @Test(.long) func `random commands get the replies and make the events of one node`() throws {
    let payloads = ScriptWriter.payloads { node.value($0) }
    let given = try ProcessInfo.processInfo.environment["TERN_SCRIPT"].map {
      Script(text: try String(contentsOfFile: $0, encoding: .utf8))
    }
    try compare(
      testSeeds(1...12).map { seed in
        var writer = ScriptWriter(seed: seed, targets: targets, payloads: payloads)
        return (seed, given ?? Script(writer.script(steps: 200).steps.flatMap(Self.determined)))
      })
  }

  @Test func `scripts in Lua get the replies of one node`() throws {
    try compare(
      testSeeds(1...4).map { seed in
        var writer = LuaWriter(seed: seed, targets: targets)
        return (seed, writer.script(steps: 100))
      })
  }

  @Test(.long) func `transactions, waits, messages and protocol errors are as on one node`() throws {
    try compare(testSeeds(1...1).flatMap { seed in zip((100 * seed)..., Conversations.all).map { ($0, $1) } })
  }

  @Test func `connections keep their state through handovers, or are closed`() throws {
    try compare([(1, Conversations.handovers)])
    for line in ["FT.CREATE i SCHEMA t TAG", "HSET a t x", "HSET b t x"] {
      try members.controls[0].command(line.components(separatedBy: " "))
    }
    let clients = try (0..<3).map(members.connect)
    let cursors = try clients.map { client in
      try #require(
        try client.command("FT.AGGREGATE", "i", "*", "LOAD", "*", "WITHCURSOR", "COUNT", "1").elements?.last?
          .integerValue)
    }
    for (client, cursor) in zip(clients, cursors) {
      #expect(try !client.command("FT.CURSOR", "READ", "i", "\(cursor)").isError)
    }
    try members.handOver(to: 1)
    for (client, cursor) in zip(clients, cursors) {
      try client.send("FT.CURSOR", "READ", "i", "\(cursor)")
      #expect(try client.receiveOrEnd() == nil)
    }
  }

  @Test(.long)
  func `a follower answers each command of the table as its leader does, inside and outside MULTI`() throws {
    #expect(try FollowerWalk(members, except: differences).mismatches() == [])
  }

  @Test func `a cursor finds everything if each page comes from another member`() throws {
    let names = (0..<600).map { "m\($0)" }
    for name in names {
      let writes = [["SET", name, "v"], ["HSET", "h", name, "v"], ["SADD", "s", name], ["ZADD", "z", "1", name]]
      members.controls[0].write(writes.flatMap { RESPCommand.encode(words: $0) })
    }
    for _ in 0..<4 * names.count { _ = try members.controls[0].reply() }
    for command in [["SCAN"], ["HSCAN", "h"], ["SSCAN", "s"], ["ZSCAN", "z"]] {
      var (missing, cursor, pages) = (Set(names), "0", 0)
      repeat {
        let page = try #require(try members.controls[pages % 3].command(command + [cursor]).elements)
        missing.subtract(page[1].elements?.compactMap(\.text) ?? [])
        cursor = try #require(page[0].text)
        pages += 1
      } while cursor != "0" && pages < 10_000
      #expect(missing.count == 0, "\(command)")
    }
  }

  /// Replaces a step after which the data would depend on chance or on the time.
  private static func determined(_ step: Step) -> [Step] {
    var step = step
    if ReplyRule.reasonToLeaveOut(step) != nil { return [] }
    if step.name == "spop", step.words.count > 1 {
      return [step, Step(step.client, [Array("DEL".utf8), step.words[1]])]
    }
    // Only a leader caches the count of a single key in its string, where GET would show it.
    if step.name == "pfcount", step.words.count == 2 { step.words.append(step.words[1]) }
    if step.name == "xadd", let star = Runner.clockArgument(step) { step.words[star] = Array("50-*".utf8) }
    // A miss is reported only by the member that has run the read.
    if step.word(2) == "notify-keyspace-events" { step.words[3].removeAll { $0 == UInt8(ascii: "m") } }
    return [step]
  }

  /// Only the first failure is shortened, as that takes many runs.
  private func compare(_ scripts: [(seed: UInt64, script: Script)]) throws {
    var runsMax = 100
    for (seed, script) in scripts {
      for place in Place.allCases {
        guard var failure = try play(script, at: place, seed: seed) else { continue }
        _ = try Shrinker(runsMax: exchange(&runsMax, with: 0)) { shorter in
          guard let again = try? play(shorter, at: place, seed: seed) else { return false }
          failure = again
          return true
        }.shrink(failure.script)
        Issue.record("\(Self.report(failure.what, failure.script, place, seed))")
        break
      }
    }
  }

  /// Throws if a member does not answer, since the other scripts would fail, too.
  private func play(_ script: Script, at place: Place, seed: UInt64) throws -> (what: String, script: Script)? {
    let transcript = try Transcript.of(script)
    let playback = Playback(transcript, on: members, at: place, seed: seed, except: differences)
    func steps(_ count: Int) -> Script {
      Script(transcript.entries.prefix(count).map(\.step).prefix { $0.client != 0 })
    }
    do {
      try playback.run()
      return nil
    } catch let difference as Playback.Difference {
      return (difference.what, steps(playback.sent))
    } catch {
      throw TestFailure(Self.report("\(error)", steps(playback.sent), place, seed))
    }
  }

  private static func report(_ what: String, _ script: Script, _ place: Place, _ seed: UInt64) -> String {
    """
    seed \(seed), \(place): \(what)
    To repeat it: TERN_SEEDS=\(seed)-\(seed) TERN_SCRIPT=file Tests/run.sh --filter 'EveryPlaceTests.*random', with \
    this file:
    \(script.text)
    """
  }
}
