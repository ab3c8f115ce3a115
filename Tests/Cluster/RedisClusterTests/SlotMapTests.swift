import TernEngine
import TernSharding
import Testing

@Suite struct SlotMapTests {
  private let asked = ServerAddress(host: "10.0.0.9", port: 7000)

  private func node(_ host: String, _ port: Int64) -> RESPValue {
    .array([.bulkString(Array(host.utf8)), .integer(port), .bulkString(Array("id".utf8)), .array([])])
  }

  private func range(_ first: Int64, _ last: Int64, _ nodes: RESPValue...) -> RESPValue {
    .array([.integer(first), .integer(last)] + nodes)
  }

  @Test func `CLUSTER SLOTS tells the primary and the replicas of each slot`() throws {
    let map = try SlotMap(
      .array([
        range(0, 5460, node("10.0.0.1", 7000), node("10.0.0.2", 7000)), range(5461, 16_382, node("10.0.0.3", 7000)),
        range(16_383, 16_383, node("10.0.0.1", 7000), node("10.0.0.2", 7000)),
      ]), from: asked)
    #expect(map.shards.count == 2)
    #expect(map.primary(of: 5460)?.host == "10.0.0.1")
    #expect(map.primary(of: 16_383)?.host == "10.0.0.1")
    #expect(map.primary(of: 5461)?.host == "10.0.0.3")
    #expect(map.shards[0].replicas.map(\.host) == ["10.0.0.2"])
    #expect(map.gap == nil)
    #expect(map.isRedisCluster)
  }

  @Test func `slots that no server has are named`() throws {
    let map = try SlotMap(.array([range(0, 99, node("a", 1)), range(200, 16_383, node("a", 1))]), from: asked)
    #expect(map.gap == 100...199)
    #expect(map.primary(of: 150) == nil)
    #expect(try SlotMap(.array([range(0, 99, node("a", 1))]), from: asked).gap == 100...16_383)
  }

  @Test func `a node that does not know its own address is where it was asked`() throws {
    #expect(
      try SlotMap(.array([range(0, 16_383, node("", 7001))]), from: asked).primary(of: 0)?.description
        == "10.0.0.9:7001")
  }

  @Test func `MOVED changes one slot, and can name a new server`() throws {
    var map = try SlotMap(.array([range(0, 16_383, node("a", 1))]), from: asked)
    map.move(7, to: ServerAddress(host: "b", port: 2))
    #expect(map.primary(of: 7)?.host == "b")
    #expect(map.primary(of: 8)?.host == "a")
    map.move(99_999, to: ServerAddress(host: "b", port: 2))
  }

  @Test(arguments: [
    RESPValue.null, .error(Array("ERR no".utf8)), .array([.integer(1)]),
    .array([.array([.integer(5), .integer(4), .array([])])]),
    .array([.array([.integer(0), .integer(16_384), .array([.bulkString([97]), .integer(1)])])]),
    .array([.array([.integer(0), .integer(1), .array([.bulkString([97]), .integer(0)])])]),
  ])
  func `other replies are refused`(reply: RESPValue) {
    #expect(throws: Malformed.self) { try SlotMap(reply, from: asked) }
  }

  @Test func `addresses may have brackets, and their ports are checked`() throws {
    #expect(ServerAddress("[::1]:7000") == ServerAddress(host: "::1", port: 7000))
    #expect(ServerAddress("::1:7000") == ServerAddress(host: "::1", port: 7000))
    #expect(try ServerAddress.list("a:1, b:2  c:3").map(\.host) == ["a", "b", "c"])
    for wrong in ["", "a", ":1", "a:0", "a:65536", "a:x", "a b:1"] { #expect(ServerAddress(wrong) == nil, "\(wrong)") }
    #expect(throws: Malformed("'b' is not host:port")) { try ServerAddress.list("a:1 b") }
  }
}

@Suite struct RedirectionTests {
  private let server = ServerAddress(host: "10.0.0.1", port: 7000)

  @Test func `redirections name the slot and the server`() {
    #expect(
      Redirection(error: "MOVED 3999 127.0.0.1:6381", from: server)
        == .moved(slot: 3999, to: ServerAddress(host: "127.0.0.1", port: 6381)))
    #expect(
      Redirection(error: "ASK 3999 ::1:6381", from: server)
        == .ask(slot: 3999, to: ServerAddress(host: "::1", port: 6381)))
    #expect(
      Redirection(error: "ASK 1 ?:6381", from: server) == .ask(slot: 1, to: ServerAddress(host: "10.0.0.1", port: 6381))
    )
    // With `cluster-preferred-endpoint-type unknown-endpoint`.
    #expect(
      Redirection(error: "MOVED 1 :6381", from: server)
        == .moved(slot: 1, to: ServerAddress(host: "10.0.0.1", port: 6381)))
  }

  @Test func `passing states are told from errors of the command`() {
    for line in [
      "TRYAGAIN Multiple keys request during rehashing of slot", "LOADING Redis is loading the dataset in memory",
    ] {
      #expect(Redirection(error: line, from: server) == .later(line))
    }
    for line in ["CLUSTERDOWN Hash slot not served", "READONLY You can't write against a read only replica."] {
      #expect(Redirection(error: line, from: server) == .elsewhere(line))
    }
    for line in [
      "WRONGTYPE Operation", "MOVED", "MOVED x a:1", "MOVED 16384 a:1", "MOVED 1 a", "OOM command not allowed", "",
    ] {
      #expect(Redirection(error: line, from: server) == nil, "\(line)")
    }
  }
}
