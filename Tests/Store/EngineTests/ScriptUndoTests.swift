import TestSupport
import Testing

@testable import TernEngine

/// When a script fails and is undone, all data is as before, whichever commands have changed it.
struct ScriptUndoTests {
  private let server = TestEngine()

  /// Values of every kind, short and long.
  init() {
    let long = String(repeating: "x", count: 2000)
    let many = (0..<700).map { "m\($0)" }
    for command in [
      ["SET", "number", "5"], ["SET", "text", "some words"], ["SET", "empty", ""], ["SET", "long", long],
      ["SET", "fleeting", "soon", "PX", "50000"], ["SET", "count", "7", "PX", "60000"],
      ["HSET", "hash", "a", "1", "b", "two"],
      ["HSET", "large hash"] + many, ["RPUSH", "list", "a", "b", "c"],
      ["RPUSH", "large list"] + many + [long, long, long, long, long],
      ["SADD", "integers", "1", "2", "3"], ["SADD", "set", "a", "b"], ["SADD", "large set"] + many,
      ["ZADD", "scores", "1", "a", "2", "b"],
      ["XADD", "stream", "1-1", "f", "v"], ["PFADD", "sketch", "a", "b"],
      ["BF.INSERT", "filter", "CAPACITY", "2", "ITEMS", "a"],
      ["HSET", "timed", "a", "1", "b", "2"],
      ["HPEXPIRE", "timed", "70000", "FIELDS", "1", "a"],
    ] { _ = server.send(command.map { Array($0.utf8) }) }
    _ = server.effects()
  }

  /// All that can be seen of the data.
  private var state: [String] {
    let database = server.engine.database(0)
    var keys: [[UInt8]] = []
    database.table.tree.forEach { keys.append(Array($0.keyBytes)) }
    return ["\(server.engine.datasetDigest())", "\(database.count) \(database.expiryCount) \(database.timedHashCount)"]
      + keys.map { "\($0) \(server.send([Array("PEXPIRETIME".utf8), $0]).plain)" }.sorted()
  }

  private static let changes = [
    "'INCR', 'number'", "'INCR', 'count'", "'INCR', 'new'", "'SET', 'text', 'others'", "'SET', 'long', 'short'",
    "'SET', 'list', '1'",
    "'SET', 'stream', '1'", "'SET', 'new', ('y'):rep(3000)", "'APPEND', 'text', ('y'):rep(1500)",
    "'APPEND', 'empty', 'y'",
    "'SETRANGE', 'text', 3, 'yy'", "'EXPIRE', 'text', 100", "'EXPIRE', 'count', 100", "'PERSIST', 'fleeting'",
    "'EXPIRE', 'text', -1",
    "'DEL', 'text'", "'DEL', 'hash'", "'DEL', 'large hash'", "'DEL', 'text', 'number'", "'GETDEL', 'number'",
    "'HSET', 'hash', 'c', '3'",
    "'HSET', 'new', 'c', '3'", "'HSET', 'hash', 'c', ('y'):rep(3000)", "'HDEL', 'hash', 'a', 'b'",
    "'HDEL', 'large hash', 'm0'",
    "'HPEXPIRE', 'hash', 100, 'FIELDS', 1, 'a'", "'HSET', 'timed', 'a', '3'", "'HDEL', 'timed', 'a'",
    "'LPUSH', 'list', 'z'",
    "'LPOP', 'list', 3", "'RPUSH', 'large list', 'z'", "'LPUSH', 'new', 'z'", "'SADD', 'integers', 'word'",
    "'SREM', 'integers', 2",
    "'SPOP', 'set'", "'SREM', 'large set', 'm1'", "'ZADD', 'scores', 5, 'a'", "'ZINCRBY', 'new', 5, 'a'",
    "'XADD', 'stream', '*', 'f', 'w'",
    "'XADD', 'new', '*', 'f', 'w'", "'PFADD', 'sketch', 'c'", "'RENAME', 'text', 'number'", "'RENAME', 'hash', 'new'",
    "'COPY', 'list', 'new'", "'MOVE', 'number', 3", "'MSET', 'text', 1, 'new', 2", "'MSET', 'text', 1",
    "'SWAPDB', 0, 1", "'FLUSHALL'",
    "'LMOVE', 'list', 'new', 'LEFT', 'RIGHT'", "'SETBIT', 'text', 9, 1", "'GET', 'text'", "'BF.ADD', 'filter', 'b'",
    "'BF.MADD', 'filter', 'c', 'd', 'e'", "'BF.ADD', 'new', 'b'", "'DEL', 'filter'",
  ]

  private func run(_ changes: [String]) -> RESPValue {
    let calls = changes.map { "redis.pcall(\($0)) " }.joined()
    return server.send("EVAL", "#!lua flags=tern-undo-on-error\n\(calls) error('no')", "0")
  }

  @Test(arguments: changes) func `a failed script leaves the data unchanged`(change: String) {
    let before = state
    guard case .error = run([change]) else {
      Issue.record("no error")
      return
    }
    #expect(state == before)
    #expect(server.effects() == [])
    #expect(server.send("EVAL", "return redis.call('INCR', 'number')", "0") == .integer(6))
  }

  @Test(.long, arguments: 1...60) func `many changes are undone, whatever their order`(seed: UInt64) {
    var random = SplitMix64(seed: seed)
    let before = state
    for _ in 0..<5 {
      _ = run(
        (0..<Int.random(in: 2...12, using: &random)).map { _ in Self.changes.randomElement(using: &random) ?? "" })
      #expect(state == before)
    }
    #expect(server.effects() == [])
  }

  @Test func `a key that had expired when the script read it is reported as expired later`() {
    server.now += 55_000
    guard case .error = run(["'INCR', 'number'", "'GET', 'fleeting'"]) else {
      Issue.record("no error")
      return
    }
    #expect(server.effects() == [])
    #expect(server.ask("GET fleeting") == "(nil)")
    #expect(server.effects().last == "DEL fleeting")
  }

  @Test func `a successful script keeps and reports its changes`() {
    #expect(
      server.send(
        "EVAL", "redis.call('INCR', 'number') redis.call('DEL', 'text') return redis.call('INCR', 'number')", "0")
        == .integer(7))
    #expect(server.ask("GET number") == "7")
    #expect(server.ask("EXISTS text") == "0")
    #expect(server.effects().suffix(5) == ["MULTI", "INCRBY number 1", "DEL text", "INCRBY number 1", "EXEC"])
  }
}
