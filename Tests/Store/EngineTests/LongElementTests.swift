import Testing

@testable import TernEngine

/// Small collections with long elements stay packed, but behave like the tables that Redis makes of them.
@Suite struct LongElementTests {
  private let test = TestEngine()
  private let long = String(repeating: "x", count: 70)

  private func memory(_ key: String) -> Int {
    key.withKeyView(test.engine.databases[0]) { database, key in
      database.find(key).map { database.memoryUsage(of: $0, samples: 99) } ?? 0
    }
  }

  @Test(arguments: [
    ("HSET k n 1 body LONG", "HDEL k body", "hashtable"),
    ("HSET k n 1 LONG 2", "HEXPIRE k 100 FIELDS 1 n", "hashtable"),
    ("HSETEX k EX 100 FIELDS 2 n 1 body LONG", "HPERSIST k FIELDS 2 n body", "hashtable"),
    ("SADD k 1 2 LONG", "SREM k LONG", "hashtable"),
    ("SADD k LONG a", "SUNIONSTORE k k k", "hashtable"), ("ZADD k 1 a 2 LONG", "ZREM k LONG", "skiplist"),
    ("ZADD k 1 LONG", "ZUNIONSTORE k 1 k", "skiplist"),
  ])
  func `one long element takes little memory, and the encoding stays large`(
    write: String, change: String, encoding: String
  ) {
    for command in [write, change] {
      #expect(!test.ask(command.replacing("LONG", with: long)).hasPrefix("ERR"))
      #expect(test.ask("OBJECT ENCODING k") == encoding && (1..<220).contains(memory("k")), "\(command)")
    }
  }

  @Test(
    arguments: [("HSET k NAME 1", "HLEN k"), ("SADD k NAME", "SCARD k"), ("ZADD k 1 NAME", "ZCARD k")], [70, 1000])
  func `many or very long elements move to a table`(commands: (add: String, count: String), size: Int) throws {
    for i in 0..<140 { test.ask(commands.add.replacing("NAME", with: String(repeating: "x", count: size) + "\(i)")) }
    #expect(test.ask(commands.count) == "140")
    #expect("k".withKeyView(test.engine.databases[0]) { $0.find($1)?.layout } == .tree)
  }

  @Test func `scores are those of a skiplist`() {
    test.ask("ZADD k -0 \(long) 0.1 a")
    #expect(test.ask("ZSCORE k \(long)") == "-0")
    #expect(test.ask("ZSCAN k 0 MATCH a") == "[0, [a, 0.10000000000000001]]")
  }

  @Test func `the fields of a hash with a long value expire`() {
    test.ask("HSET k body \(long) n 1 m 2")
    test.ask("HPEXPIRE k 10 FIELDS 2 body m")
    #expect(test.engine.databases[0].timedHashCount == 1)
    test.now += 20
    #expect(test.ask("HGETALL k") == "[n, 1]" && test.ask("OBJECT ENCODING k") == "hashtable")
    #expect(test.engine.databases[0].timedHashCount == 0)
  }

  @Test(arguments: [(1, 4096), (16, 4096), (100, 4096), (16, 65), (2000, 1), (300, 1000)])
  func `a list has little unused room`(count: Int, size: Int) {
    for _ in 0..<count { test.ask("RPUSH k \(String(repeating: "x", count: size))") }
    #expect(memory("k") < 200 + count * (size + 2) * 9 / 8)
  }
}

extension String {
  fileprivate func withKeyView<Value>(_ database: Database, _ body: (Database, KeyView) -> Value) -> Value {
    Array(utf8).withUnsafeBytes { body(database, database.key($0)) }
  }
}
