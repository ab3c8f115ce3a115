import Tern
import TernTesting
import Testing

@Suite struct SlotCheckTests {
  private func started(_ check: SlotCheck) throws -> Node {
    var configuration = Node.Configuration()
    configuration.slotCheck = check
    let node = try Node(configuration: configuration)
    try node.start()
    return node
  }

  @Test func `keys of a tagged namespace share a slot`() {
    let cart = Namespace("cart").tagged("user:7")
    #expect(cart["items"] == "cart:{user:7}:items")
    #expect(cart.namespace("old").key("total", holding: Int.self).name == "cart:{user:7}:old:total")
    #expect(Namespace(escaping: "cart").tagged("user:7")["a"] == "cart:{user%3A7}:a")
  }

  @Test func `a closure that uses several slots is refused with its place, and changes nothing`() throws {
    let node = try started(.refuse)
    defer { node.stop() }
    do {
      try node.standalone().write { db in
        try db.set("a", 1)
        try db.set("b", 2)
      }
      Issue.record("it was not refused")
    } catch let error as TernError {
      #expect(error.code == .severalSlots)
      #expect(error.message.hasPrefix("RedisClusterTests/SlotCheckTests.swift:"))
      #expect(error.message.contains("'a' and 'b'"))
    }
    #expect(try node.standalone().get("a", as: Int.self) == nil)
    try node.standalone().write { db in
      try db.set("{x}a", 1)
      try db.increment("{x}b")
      _ = try db.sunionstore(destination: "{x}d", keys: ["{x}e"])
    }
    #expect(throws: TernError.self) { try node.standalone().read { db in try db.mget(keys: ["a", "b"]) } }
    #expect(throws: TernError.self) { try node.standalone().mget(keys: ["a", "b"]) }
  }

  private struct Swap: CustomCommand {
    static let name = "TEST.SWAP"
    var first: Bytes
    var second: Bytes

    func run(_ db: borrowing Writer) throws -> Bool {
      try db.set(first, db.get(second, as: Bytes.self) ?? "")
      return true
    }
  }

  /// `body` must be on the line of this call.
  private func expectRefusal(of names: String, isOwn: Bool = false, line: UInt = #line, _ body: () async throws -> Void)
    async
  {
    let site: String = isOwn ? names : "\(#fileID):\(line): \(names)"
    await #expect { try await body() } throws: { error in
      let error = error as? TernError
      return error?.code == .severalSlots && error?.message.contains("\(site): the keys ") == true
    }
  }

  @Test func `commands, transactions and scripts are refused with their place, and change nothing`() async throws {
    let node = try started(.refuse)
    defer { node.stop() }
    let store: TernKeyspace = node.keyspace
    let data: StandaloneKeyspace = try node.standalone()
    store.register(Swap.self)
    await expectRefusal(of: "INCR, INCR") { _ = try await store.pipelineResults([.incr("a"), .incr("b")]) }
    let pairs: [MSET.Data] = [.init(key: "a", value: "1"), .init(key: "b", value: "2")]
    await expectRefusal(of: "MSET") { try await store.mset(data: pairs) }
    await expectRefusal(of: "MSET", isOwn: true) { try data.mset(data: pairs) }
    await expectRefusal(of: "TEST.SWAP", isOwn: true) { _ = try await store.run(Swap(first: "a", second: "b")) }
    await expectRefusal(of: "TEST.SWAP", isOwn: true) {
      _ = try await store.run(Swap(first: "{x}a", second: "{x}b"), once: "id")
    }
    // The script does not name its keys.
    let script = "redis.call('SET', 'a', 1) redis.call('SET', 'b', 1)"
    await expectRefusal(of: "EVAL") { _ = try await store.run(.command("EVAL", script, "0")) }
    await expectRefusal(of: "EVAL", isOwn: true) { try data.eval(script) }
    await expectRefusal(of: "EVAL") { try await store.eval(script) }
    await expectRefusal(of: "EVAL_RO") { _ = try await store.evalRo(script: "return redis.call('MGET', 'a', 'b')") }
    await expectRefusal(of: "MSET") { _ = try await store.command("MSET", "a", 1, "b", 2) }
    await expectRefusal(of: "MGET") { _ = try await store.mget(keys: ["a", "b"]) }
    await expectRefusal(of: "BLPOP") { try await store.blpop(keys: ["a", "b"], timeout: 0.01) }
    await expectRefusal(of: "SET, INCR") { _ = try await store.pipelineResults(.set("a", 1), .incr("b")) }
    #expect(try await store.dbsize() == 0)
    _ = try await store.pipelineResults(.incr("{x}a"), .incr("{x}b"))
    _ = try await store.run(Swap(first: "{x}a", second: "{x}b"), once: "{x}id")
  }

  @Test func `a simulated cluster checks as well`() async throws {
    let cluster = SimulatedCluster(seed: 1, nodes: 1, sentinels: 1, clients: 0)
    _ = cluster.run(for: .seconds(20), untilSettled: true)
    cluster.slotCheck = .warn
    try await cluster.keyspace.transaction { db in
      try db.set("a", 1)
      try db.set("b", 2)
    }
    #expect(cluster.slotWarnings.count == 1)
    _ = try await cluster.keyspace.pipelineResults([.incr("a"), .incr("b")])
    let line: Int = #line - 1
    #expect(cluster.slotWarnings.last?.hasPrefix("\(#fileID):\(line): INCR, INCR: the keys 'a' and 'b'") == true)
    cluster.slotCheck = .refuse
    await #expect(throws: TernError.self) { try await cluster.keyspace.read { db in (db.exists("a"), db.exists("b")) } }
    #expect(throws: TernError.self) { try cluster.redisClient.mget(keys: ["a", "b"]) }
  }
}
