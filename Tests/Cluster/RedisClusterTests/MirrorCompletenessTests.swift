import Tern
import TernEngine
import TestSupport
import Testing

/// A switch succeeds only if the target has everything. Deleting a key there stands for its early expiry or its
/// eviction.
@Suite(.serialized) struct MirrorCompletenessTests {
  private let node: Node

  init() throws {
    node = try Node()
    try node.start()
    for i in 0..<3000 { try node.standalone().set("other:\(i)", "x", expiresIn: .seconds(3600)) }
  }

  private func mirror(to target: RedisServer) async throws -> Node.Mirror {
    let mirror: Node.Mirror = try await node.mirror(to: ["127.0.0.1:\(target.port)"])
    try await waitUntil("the mirror is in step") { try mirror.status.isInStep }
    return mirror
  }

  @Test func `a key that the target has expired is copied again when its life is extended`() async throws {
    defer { node.stop() }
    let target: RedisServer = try RedisServer(port: try FreePorts.one())
    for key in ["session", "order"] { try await node.keyspace.set(key, "v", expiresIn: .seconds(1000)) }
    _ = try await node.keyspace.command("HSET", "cart", "a", "1")
    _ = try await node.keyspace.command("EXPIRE", "cart", "1000")
    _ = try await mirror(to: target)
    try target.call("DEL", "session", "order", "cart")
    _ = try await node.keyspace.command("EXPIRE", "session", "5000")
    _ = try await node.keyspace.command("PERSIST", "order")
    _ = try await node.keyspace.command("HSET", "cart", "b", "2")
    _ = try await node.keyspace.command("EXPIRE", "cart", "5000")
    try await waitUntil("they are back") {
      try target.call("EXISTS", "session", "order").integerValue == 2 && target.call("HLEN", "cart").integerValue == 2
    }
  }

  @Test func `one missing key among many that expire is repaired by the switch`() async throws {
    defer { node.stop() }
    let target: RedisServer = try RedisServer(port: try FreePorts.one())
    let mirror: Node.Mirror = try await mirror(to: target)
    try target.call("DEL", "other:7")
    #expect(try await mirror.switchOver().keys == 3000)
    #expect(try target.call("EXISTS", "other:7").integerValue == 1)
  }

  @Test func `a target that forbids RESTORE, CLUSTER, CLIENT PAUSE and CLIENT TRACKING still takes the data`()
    async throws
  {
    defer { node.stop() }
    let target: RedisServer = try RedisServer(port: try FreePorts.one())
    try target.call("ACL", "SETUSER", "default", "-restore", "-cluster", "-client|pause", "-client|tracking")
    _ = try await node.keyspace.command("RPUSH", "list", "a", "b")
    let mirror: Node.Mirror = try await mirror(to: target)
    #expect(
      try await node.keyspace.command("INFO", "replication").string?.contains(
        "tern_mirror_forbidden:RESTORE,CLIENT PAUSE") == true)
    #expect(try await mirror.switchOver().keys == 3001)
  }

  /// Pushes as many elements as it is told, in one command.
  private struct Fill: CustomCommand {
    static let name: String = "TEST.FILL"
    var count: Int

    func run(_ db: borrowing Writer) throws -> Int {
      try db.increment("{t}calls")
      return try db.rpush("{t}list", elements: (0..<count).map { Bytes("\($0)") })
    }
  }

  @Test func `a custom command with a very long effect is applied whole`() async throws {
    node.stop()
    let server: RedisServer = try RedisServer(port: try FreePorts.one())
    let store: TernKeyspace = try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"]).keyspace
    #expect(try await store.run(Fill(count: 20_000)) == 20_000)
    #expect(try server.call("LLEN", "{t}list").integerValue == 20_000 && server.call("GET", "{t}calls").text == "1")
  }
}
