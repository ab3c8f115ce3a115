import Foundation
import Synchronization
import Tern
import TernTesting
import TernWire
import TestSupport
import Testing
import VirtualClock

private struct Receipt: Record {
  var id = UUID(), name: String
  enum CodingKeys: CodingKey { case name }
}

private struct Line: Record {
  static let indexes = [unique(\.quantity)]
  static let decodingsOfSeven = Atomic(0)
  var id: Int, quantity: Int
}

extension Line {
  init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    try self.init(id: fields.decode(Int.self, forKey: .id), quantity: fields.decode(Int.self, forKey: .quantity))
    if id == 7 { Self.decodingsOfSeven.add(1, ordering: .relaxed) }
    guard quantity > 0 else {
      throw DecodingError.dataCorruptedError(forKey: .quantity, in: fields, debugDescription: "not\r\npositive")
    }
  }
}

extension TestClient {
  /// The reply as it was sent, for words that are separated by spaces.
  fileprivate func say(_ line: String) throws -> String {
    String(decoding: try ask(line.split(separator: " ").map { Array($0.utf8) }), as: UTF8.self)
  }

  fileprivate func isRefused(_ line: String) throws -> Bool {
    try say(line).hasPrefix("-NOTCONVERTIBLE the write is refused")
  }
}

@Suite(.timeLimit(.minutes(3))) struct RefusedWriteTests {
  private static let good = #"{"id":1,"quantity":1}"#
  private static let bad = #"{"id":2}"#

  @Test func `a record that its type cannot read back is refused on every instance`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    for instance in cluster.instances {
      let (lines, receipts) = (instance.keyspace.records(Line.self), instance.keyspace.records(Receipt.self))
      try await lines.upsert(Line(id: 1, quantity: 1))
      for text in [
        await failure { try await lines.update(1) { $0.quantity = 0 } },
        await failure { try await lines.upsert(Line(id: 1, quantity: 0)) },
        await failure { try await lines.where(.all).update { $0.quantity = 0 } },
        await failure { try await instance.keyspace.transaction { try $0.upsert(Line(id: 1, quantity: 0)) } },
      ] {
        #expect(text.hasPrefix("notEncodable: the record for 'line:1' cannot be read back as Line: quantity: not"))
      }
      #expect(
        await failure { try await receipts.insert(Receipt(name: "tea")) }.contains("is read back with another id"))
      #expect(try await lines.all().map(\.quantity) == [1])
      #expect(try await receipts.with(consistency: .local).problems() == [])
    }
  }

  @Test func `the check, the unique index and the index share one decoding`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let lines = node.keyspace.records(Line.self)
    try await lines.insert(Line(id: 7, quantity: 1))
    #expect(Line.decodingsOfSeven.load(ordering: .relaxed) == 1)
    try node.standalone().set("line:7", #"{"id":7,"quantity":2}"#)
    #expect(try await lines.where(\.quantity == 2).count() == 1)
  }

  @Test func `no command of a client leaves an unreadable record, on the leader or through a follower`() async throws {
    let trio = try await VirtualTrio(forwardsWrites: true)
    let leader = try await trio.leader()
    let lines = trio.all.map { $0.keyspace.records(Line.self) }
    for number in [leader, (leader + 1) % 3] {
      try Self.writeBadly(try TestClient(port: try #require(trio.all[number].port)))
      for collection in lines {
        #expect(try await collection.where(\.quantity == 1).count() == 1)
        #expect(try await collection.with(consistency: .local).problems() == [])
      }
    }
    await trio.stopAll()
  }

  private static func writeBadly(_ client: TestClient) throws {
    for line in ["FLUSHALL", "SET line:1 \(good)", "SET spare \(bad)", "SADD set 1", "RPUSH list 1"] {
      _ = try client.say(line)
    }
    #expect(try client.say("SET line:2 \(bad)").contains("'line:2' cannot be read as Line: quantity"))
    for line in [
      #"SET line:1 {"id":1,"quantity":0} GET"#, "SETEX line:2 100 \(good)", "SETNX line:2 \(bad)", "GETSET line:1 text",
      "APPEND line:1 x",
      "SETRANGE line:1 5000 x", "SETBIT line:1 9 1", "BITFIELD line:1 OVERFLOW FAIL SET u2 800 9",
      "BITOP OR line:2 spare",
      "MSET other 1 line:2 \(bad)", "MSETEX 2 line:2 \(bad) other 1 EX 100", "RENAME spare line:1",
      "RENAMENX line:1 line:2",
      "COPY line:1 line:2", "INCR line:2", "HSET line:2 a b", "SUNIONSTORE line:1 set", "ZUNIONSTORE line:1 1 set",
      "SMOVE set line:2 1",
      "SORT list STORE line:1", "LMOVE list line:2 LEFT LEFT", "BLMOVE none line:2 LEFT LEFT 0", "PFADD line:2 a",
      "BF.ADD line:2 a",
      "XADD line:2 * a b", "GEOADD line:2 1 1 a", "BF.RESERVE line:2 0.1 10", "PFMERGE line:2",
      "HSETEX line:2 FIELDS 1 a b",
      "XGROUP CREATE line:2 group $ MKSTREAM", "EVAL redis.call('SET','other',1)redis.call('APPEND','line:1','x') 0",
      "EVAL pcall(redis.pcall,'RENAME','spare','line:1')redis.call('SET','other',1) 0",
      "EVAL coroutine.resume(coroutine.create(function()redis.pcall('APPEND','line:1','x')end)) 0",
    ] {
      #expect(try client.isRefused(line), "\(line)")
    }
    let payload = try #require(try client.command("DUMP", "spare").bytes)
    #expect(
      try client.ask(["RESTORE", "line:2", "0"].map { Array($0.utf8) } + [payload]).starts(with: "-NOTCONVERTIBLE".utf8)
    )
    try client.expectOK("SELECT", "1")
    try client.expectOK("SET", "line:2", bad)
    for line in ["MOVE line:2 0", "COPY line:2 line:2 DB 0", "SWAPDB 1 0"] {
      #expect(try client.isRefused(line), "\(line)")
    }
    for line in ["SELECT 0", "MULTI", "INCR count", "RENAME spare line:1", "INCR count"] { _ = try client.say(line) }
    let replies = try client.say("EXEC")
    #expect(replies.hasPrefix("*3\r\n:1\r\n-NOTCONVERTIBLE") && replies.hasSuffix(":2\r\n"))
    #expect(try client.say("EXISTS spare set list count") == ":4\r\n" && client.say("EXISTS other line:2") == ":0\r\n")
    #expect(try client.command("GET", "line:1").text == good)

    try client.expectOK("CLIENT", "FORCE-RECORDS", "ON")
    try client.expectOK("SET", "line:2", bad)
    try client.expectOK("EVAL", "return redis.call('SET', 'line:2', '{')", "0")
    try client.expectOK("CLIENT", "FORCE-RECORDS", "OFF")
    #expect(try client.isRefused("SET line:2 \(bad)") && client.say("EXPIRE line:2 100") == ":1\r\n")
    try client.expectOK("RENAME", "line:2", "damaged")
  }

  @Test func `forcing needs the right of an administrator, and ends with it`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    _ = node.keyspace.records(Line.self)
    let client = try TestClient(port: try #require(node.port))
    try client.expectOK("ACL", "SETUSER", "app", "on", "nopass", "~*", "+@write", "+@connection")
    for ending in ["RESET", "AUTH app any"] {
      try client.expectOK("CLIENT", "FORCE-RECORDS", "ON")
      try client.expectOK("SET", "line:2", Self.bad)
      _ = try client.say(ending)
      #expect(try client.isRefused("SET line:3 \(Self.bad)"))
    }
    #expect(try client.say("CLIENT FORCE-RECORDS ON").hasPrefix("-NOPERM"))
  }

  @Test func `keys with another purpose stay writable, and a build of the indexes lets nothing pass`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    _ = (node.keyspace.records(Account.self), node.keyspace.records(Line.self))
    try node.standalone().set("account:total", 1)
    let client = try TestClient(port: try #require(node.port))
    for line in ["INCR account:total", "HSET account:ada:cart pen 1", "INCR line:total"] {
      #expect(try client.say(line).hasPrefix(":"))
    }
    #expect(try client.isRefused("SET account:total {}") && client.isRefused("SET account:ada:notes {}"))
    try node.standalone().write { db in
      for id in 10..<3000 { try db.set("line:\(id)", #"{"id":\#(id),"quantity":\#(id)}"#) }
    }
    try client.expectOK("SWAPDB", "0", "1")
    #expect(try client.say("SWAPDB 0 1").hasPrefix("-ERR database 1 is too large to check"))
    let lines = ["CLIENT FORCE-RECORDS ON", "SWAPDB 0 1", "CLIENT FORCE-RECORDS OFF", "SET line:2 \(Self.bad)"]
    _ = try client.values(lines.map { $0.split(separator: " ").map { Array($0.utf8) } })
    #expect(try client.say("EXISTS line:2 line:10") == ":1\r\n")
  }
}
