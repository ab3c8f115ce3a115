import TestSupport
import Testing

@testable import TernEngine

/// Several clients, some of them blocked, on the engine and on a real redis-server: which are served, with what, and in
/// which order.
@Suite struct BlockingDifferentialTests {
  /// A client of both.
  private final class Pair {
    let redis: TestClient
    let session: Session
    let redisID: String
    var isBlocked = false
    var inMulti = false
    var command = ""

    init(_ server: RedisServer, _ ours: TestEngine) throws {
      redis = try server.connect()
      redisID = String(decoding: try redis.ask("CLIENT", "ID").dropFirst().dropLast(2), as: UTF8.self)
      session = ours.open()
    }
  }

  @Test(arguments: ListDifferentialTests.seeds)
  func `clients that wait for lists are served as by redis-server`(seed: UInt64) throws {
    let both = try EngineAndRedis(seed: seed)
    let (control, ours) = (both.redis, both.ours)
    let clients = try (0..<7).map { _ in try Pair(both.server, ours) }
    var generator = ListGenerator(seed: seed, blocks: true)
    var random = SplitMix64(seed: seed &* 77)
    var history: [String] = []
    // Unlike 7.2 and Tern, 7.0 does not count an element that goes directly to a waiting client among the changes since
    // the last save.
    var uncounted: Int64 = 0
    var served = 0

    func fail(_ text: String) {
      Issue.record("seed \(seed): \(text)\n\(history.suffix(40).joined(separator: "\n"))")
    }

    /// Replies that a client gets because of another's command must be the same on both sides.
    func checkServed(except busy: Pair?) throws -> Bool {
      for (i, client) in clients.enumerated() where client !== busy && client.isBlocked {
        let mine = ours.takeReplies(of: client.session)
        if client.session.gates.contains(.blocked) {
          guard mine.isEmpty else {
            fail("client \(i) is blocked and has \(printable(mine))")
            return false
          }
          continue
        }
        client.isBlocked = false
        let theirs = try client.redis.reply()
        let isTaken = mine.first != UInt8(ascii: "-") && mine != Array("*-1\r\n".utf8)
        if isTaken { served += 1 }
        if isTaken, client.command != "BLMPOP" { uncounted += 1 }
        history.append("        \(i) is served: \(printable(mine.prefix(80)))")
        guard theirs == mine else {
          fail("client \(i)\nredis-server: \(printable(theirs))\nours:         \(printable(mine))")
          return false
        }
      }
      return true
    }

    for _ in 0..<700 {
      guard let i = clients.indices.filter({ !clients[$0].isBlocked }).randomElement(using: &random) else {
        // All clients wait: release one.
        let client = clients[Int.random(in: 0..<clients.count, using: &random)]
        let how = Bool.random(using: &random) ? "ERROR" : "TIMEOUT"
        history.append("CLIENT UNBLOCK \(clients.firstIndex { $0 === client } ?? -1) \(how)")
        #expect(try control.ask("CLIENT", "UNBLOCK", client.redisID, how) == Array(":1\r\n".utf8))
        #expect(ours.ask("CLIENT UNBLOCK \(client.session.id) \(how)") == "1")
        guard try checkServed(except: nil) else { return }
        continue
      }
      let client = clients[i]
      var command = generator.next()
      switch Int.random(in: 0..<25, using: &random) {
      case 0 where !client.inMulti: command = ["MULTI"]
      case 0...4 where client.inMulti: command = ["EXEC"]
      default: break
      }
      if command == ["MULTI"] { client.inMulti = true }
      if command.first == "EXEC" { client.inMulti = false }
      let bytes = RESPCommand.encode(words: command)
      client.redis.write(bytes)
      let mine = ours.feed(bytes, on: client.session)
      history.append("\(i): \(EngineAndRedis.line(words(command)))")
      if client.session.gates.contains(.blocked) {
        client.isBlocked = true
        client.command = command[0]
        // Until it is blocked there too, or else the next command might overtake it.
        var state = ""
        for _ in 0..<2000 where !state.contains("flags=b") {
          state = try control.command("CLIENT", "LIST", "ID", client.redisID).text ?? ""
        }
        guard state.contains("flags=b"), mine.isEmpty else {
          return fail("client \(i) waits here, not in redis-server: \(state)")
        }
      } else {
        let theirs = try client.redis.reply()
        guard theirs == mine || ListDifferentialTests.isKnownDifference(mine) else {
          return fail("redis-server: \(printable(theirs.prefix(500)))\nours:         \(printable(mine.prefix(500)))")
        }
      }
      guard try checkServed(except: client) else { return }
    }
    #expect(served > 20)
    // The same clients must wait on both sides.
    let info: InfoText = try control.info()
    #expect(info.integer("blocked_clients") == Int64(clients.count { $0.isBlocked }))
    #expect(ours.engine.blocking.waitCount == clients.count { $0.isBlocked })
    #expect(info.integer("clients_in_timeout_table") == Int64(ours.engine.blocking.timedCount))
    try both.compareChanges(extraChanges: -uncounted)
    try both.compareEvents()
    try ListDifferentialTests.compareContents(both)
  }
}
