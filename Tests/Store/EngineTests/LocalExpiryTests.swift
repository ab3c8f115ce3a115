import Testing

@testable import TernEngine

/// Keys that clients of a writable replica let expire.
@Suite struct LocalExpiryTests {
  private let test = TestEngine()
  private let link: Session

  init() {
    link = test.open()
    link.gates = [.primaryLink]
    test.engine.expiresKeys = false
    test.engine.effects.isFollowing = true
    test.engine.gates.insert(.localWrites)
  }

  private func advance(_ milliseconds: Int64) {
    test.now += milliseconds
    test.engine.setTime(test.now)
    test.engine.expireLocalKeys(limit: 100)
  }

  /// The number of keys in database 0, including expired ones.
  private var count: Int { test.engine.database(0).table.count }

  @Test func `keys with an expiry set by a replica's clients are removed locally, without a log entry`() {
    test.ask("SET a 1 PX 100")
    test.ask("SADD b 1")
    test.ask("PEXPIRE b 200")
    test.ask("SET c 1 EX 100")
    test.ask("RENAME c d")
    test.ask("MULTI")
    test.ask("SETEX e 1 x")
    test.ask("EXEC")
    test.ask("SET f 1 PX 300")
    test.ask("MOVE f 1")
    test.ask("SET stays 1")
    #expect(count == 5)
    advance(150)
    #expect(count == 4)
    advance(100)
    #expect(count == 3)
    advance(1000)
    #expect(count == 2, "d and stays")
    #expect(test.engine.database(1).table.count == 0)
    advance(100_000)
    #expect(count == 1)
    #expect(test.effects().isEmpty)
  }

  @Test func `a key that the primary lets expire, or changed since, waits for the primary's word`() {
    test.send("SET", "theirs", "1", "PX", "100", on: link)
    test.ask("SET ours 1 PX 100")
    test.send("SET", "ours", "2", "PX", "500", on: link)
    test.ask("SET persisted 1 PX 100")
    test.send("PERSIST", "persisted", on: link)
    test.ask("APPEND theirs x")
    advance(10_000)
    #expect(count == 3)
    #expect(test.ask("GET ours") == "(nil)")
    #expect(test.engine.expiry.localCount == 0)
  }

  @Test func `the list holds each key once, and nothing when the node is a primary`() {
    for time in 1...50 { test.ask("SET a 1 PX \(time * 1000)") }
    #expect(test.engine.expiry.localCount == 1)
    advance(49_999)
    #expect(count == 1)
    test.engine.expiresKeys = true
    advance(1)
    #expect(test.engine.expiry.localCount == 0)
  }
}
