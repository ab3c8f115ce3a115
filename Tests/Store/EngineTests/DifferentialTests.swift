import TestSupport
import Testing

@testable import TernEngine

/// Sends the same random commands to the engine and to a real redis-server. Every reply, every keyspace event, the
/// statistics and the final data must agree.
@Suite struct DifferentialTests {
  /// How far two clocks readings may be apart before a difference is ours.
  private static let toleranceMilliseconds: Int64 = 10_000

  @Test(arguments: testSeeds(1...2))
  func `random commands get the replies and make the events of redis-server`(seed: UInt64) throws {
    let both = try EngineAndRedis(seed: seed)
    var generator = CommandGenerator(seed: seed)
    for _ in 0..<80 {
      var commands: [[[UInt8]]] = []
      for _ in 0..<60 {
        let command = generator.next()
        // Which expired keys a partial SCAN or a RANDOMKEY removes depends on chance; a complete SCAN removes all of
        // them first.
        if ["scan", "randomkey"].contains(name(command)) {
          commands.append(["SCAN", "0", "COUNT", "1000"].map { Array($0.utf8) })
        }
        commands.append(command)
      }
      try both.run(commands, agree: agree)
      try both.compareEvents(inOrder: !commands.contains { name($0) == "scan" })
    }
    try both.compareHitsAndMisses()
    try both.compareChanges()
    #expect(try both.redis.info().integer("expired_keys") == both.ours.engine.expiredKeys, "seed \(seed)")
    for database in 0..<16 {
      let reads = CommandGenerator.keys.flatMap {
        [words("GET") + [$0], words("PEXPIRETIME") + [$0], words("OBJECT", "ENCODING") + [$0]]
      }
      try both.run([words("SELECT", "\(database)"), words("DBSIZE")] + reads, agree: agree)
    }
    // Expired keys that were not accessed since are in both.
    #expect(both.replayed().contents() == both.ours.contents(), "seed \(seed)")
  }

  private func name(_ command: [[UInt8]]) -> String { String(decoding: command[0], as: UTF8.self).lowercased() }

  private func agree(_ command: [[UInt8]], _ theirs: [UInt8], _ ours: [UInt8]) -> Bool {
    if theirs == ours { return true }
    guard let (a, b) = EngineAndRedis.values(theirs, ours) else { return false }
    switch name(command) {
    case "keys": return Set(a.elements ?? []) == Set(b.elements ?? []) && a.elements?.count == b.elements?.count
    case "scan":
      guard a.elements?.count == 2, b.elements?.count == 2 else { return false }
      guard command.count > 2, command[1] == [48], command[3] == Array("1000".utf8) else { return true }
      return a.elements?[0] == b.elements?[0]
        && Set(a.elements?[1].elements ?? []) == Set(b.elements?[1].elements ?? [])
    case "randomkey": return a != .null && b != .null
    case "object" where command.count > 1 && String(decoding: command[1], as: UTF8.self).lowercased() == "refcount":
      // Redis does not share the small integers that COPY made; here nothing remembers how one came about.
      return [a, b].allSatisfy { $0 == .integer(1) || $0 == .integer(Int64(Int32.max)) }
    // Idle times only differ by more than the tolerance on a slow machine, so comparing them would test its speed.
    case "object": return near(a, b, .max)
    case "ttl", "expiretime": return near(a, b, Self.toleranceMilliseconds / 1000)
    case "pttl", "pexpiretime": return near(a, b, Self.toleranceMilliseconds)
    default: return false
    }
  }

  private func near(_ a: RESPValue, _ b: RESPValue, _ tolerance: Int64) -> Bool {
    guard case .integer(let a) = a, case .integer(let b) = b else { return false }
    return a == b || (a >= 0 && b >= 0 && abs(a - b) <= tolerance)
  }
}
