import Foundation
import Tern
import Testing

/// A program that uses the documented API as another package would: this target has no `package` access.
@Suite struct NodeProgram {
  struct Session: Codable, Equatable, Sendable {
    var user: String
    var hits = 0
  }

  struct Reversed: ValueCoder {
    func encode(_ value: some Encodable) throws -> [UInt8] { try JSONValueCoder().encode(value).reversed() }
    func decode<Value: Decodable>(_ type: Value.Type, from bytes: [UInt8]) throws -> Value {
      try JSONValueCoder.json.decode(type, from: bytes.reversed())
    }
  }

  @Test func `a node is configured`() throws {
    var configuration = Node.Configuration(
      port: nil, directory: nil, persistence: .none, replicaOf: nil, password: nil, cluster: nil,
      text: "maxmemory 100mb")
    configuration.addresses = ["127.0.0.1"]
    configuration.unixSocket = nil
    configuration.file = nil
    configuration.coder = .json
    configuration.leaderTimeout = .seconds(2)
    configuration.changeLogBytes = 1 << 20
    configuration.metricsInterval = nil
    configuration.metricsLabel = "cache"
    configuration.longestClosure = .seconds(1)
    let kept: [Node.Configuration.Persistence] = [
      .none, .snapshots, .appendOnly(.always), .appendOnly(.everySecond), .appendOnly(.never),
    ]
    for persistence in kept {
      switch persistence {
      case .none, .snapshots: break
      case .appendOnly(let sync):
        switch sync {
        case .always, .everySecond, .never:
          #expect(Node.Configuration.Persistence.Sync(rawValue: sync.rawValue) == sync)
        }
      }
    }
    var cluster = Node.Configuration.Cluster.discovering(by: .names(["a", "b", "c"]), size: 3, name: "mymaster")
    cluster.quorum = 2
    cluster.own = "a"
    cluster.sentinelPort = 26379
    cluster.downAfter = .seconds(1)
    cluster.failoverTimeout = .seconds(10)
    #expect(cluster.size == 3 && cluster.name == "mymaster" && cluster.quorum == 2 && cluster.own == "a")
    let endpoint = Node.Configuration.Endpoint(host: "localhost", port: 6379)
    #expect(endpoint.host == "localhost" && endpoint.port == 6379)
    #expect(try Node.Configuration(environment: ["TERN_PORT": "6380"]).port == 6380)

    let node = try Node(configuration: configuration)
    try node.start()
    check(
      try node.port == nil && node.topology.role == .primary && node.topology.primary == nil && !node.figures.isEmpty)
    check(try node.topology.isConnected || node.topology.replicas.isEmpty)
    let data = try node.standalone()
    node.stop()
    #expect(throws: TernError.self) { try data.set("a", 1) }
  }

  private func withNode<Result>(_ body: (TernKeyspace, StandaloneKeyspace) async throws -> Result) async throws
    -> Result
  {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    return try await body(node.keyspace, node.standalone())
  }

  @Test func `values are read and written by themselves`() async throws {
    try await withNode { _, data in
      try data.set("a", 1)
      try data.set("b", "text", expiresIn: .seconds(60))
      check(try data.increment("a") == 2 && data.increment("a", by: 3) == 5)
      check(try data.get("a") == 5 && data.get("b", as: String.self) == "text")
      #expect(try data.append("b", "!") == 5)
      #expect(try data.withBytes(at: "b") { $0.count } == 5)
      #expect(try data.hset("h", field: "f", value: 1.5))
      #expect(try data.hget("h", field: "f") == 1.5)
      #expect(try data.zadd("z", score: 1, member: "m"))
      #expect(try data.zscore("z", member: "m") == 1)
      check(try data.lpush("l", elements: ["1"]) == 1 && data.rpush("l", elements: ["2", "3"]) == 3)
      check(try data.popFirst("l", as: Int.self) == 1 && data.popLast("l") == "3")
      check(try data.sadd("s", members: ["m"]) == 1 && data.contains("s", member: "m"))
      check(try data.expire("a", in: .seconds(9)) && data.persist("a") && data.exists("a"))
      check(try data.lifetime(of: "a") == .unlimited && data.delete("a") && data.count == 5)
      if case .limited(let left)? = try data.lifetime(of: "b") { #expect(left <= .seconds(60)) }
      #expect(try data.command("OBJECT", "ENCODING", "l").string == "listpack")
    }
  }

  @Test func `values of a program's own types have typed keys`() async throws {
    var configuration = Node.Configuration()
    configuration.coder = Reversed()
    let node = try Node(configuration: configuration)
    try node.start()
    defer { node.stop() }
    let data = try node.standalone()
    let sessions = Namespace("shop", "session")
    let key = sessions.key("42", holding: Session.self)
    let same: Key<Session> = "shop:session:\(42)"
    #expect(
      key == same && key.name == "shop:session:42" && sessions.pattern == "shop:session:*" && sessions["1"].count == 14)
    #expect(sessions.namespace("old").prefix == "shop:session:old:" && Key<Int>("n").description == "n")
    try data.set(key, Session(user: "ada"))
    try data.update(key) { $0?.hits += 1 }
    #expect(try data.get(key) == Session(user: "ada", hits: 1))
    #expect(try data.get(key, expiresIn: .seconds(9))?.hits == 1)
    try data.write { db in
      #expect(try db.get(key)?.user == "ada")
      try db.set(key, Session(user: "bob"), expiresIn: .seconds(5))
      try db.update(key) { $0 = nil }
    }
    #expect(try data.read { db in try db.get(key) } == nil)
  }

  @Test func `closures are transactions`() async throws {
    try await withNode { store, data in
      let sum = try data.write(database: 1) { db -> Int in
        try db.set("a", 1)
        check(
          try db.get("a", as: Int.self) == 1 && db.withBytes(at: "a") { $0.count } == 1 && db.exists("a")
            && db.count == 1)
        check(try db.hset("h", field: "f", value: "v") && db.hget("h", field: "f") == "v")
        check(try db.zadd("z", score: 2, member: "m") && db.zscore("z", member: "m") == 2)
        check(try db.rpush("l", elements: [1, 2]) == 2 && db.popLast("l") == 2 && db.lpush("l", elements: [0]) == 2)
        check(
          try db.popFirst("l", as: Int.self) == 0 && db.sadd("s", members: ["m"]) == 1 && db.contains("s", member: "m"))
        #expect(db.expire("h", in: .seconds(5)) && db.lifetime(of: "z") == .unlimited && db.delete("z"))
        #expect(try db.append("t", "ab") == 2)
        return try db.increment("a", by: 2)
      }
      #expect(sum == 3)
      #expect(throws: CancellationError.self) {
        try data.write { db in
          try db.set("never", 1)
          throw CancellationError()
        }
      }
      #expect(try data.read { db in db.exists("never") } == false)
      let durable = try await store.with(durability: .configured).transaction { db in try db.increment("n") }
      let (value, written) = try await ConsistencyToken.ofWrites {
        try await store.with(durability: .async).transaction { db in try db.increment("n") }
      }
      let token: ConsistencyToken = try #require(written)
      #expect(durable == 1 && value == 2 && ConsistencyToken(token.description) == token)
      for consistency in [ReadConsistency.after(token), .local, .leader, .atMost(behind: .seconds(5))] {
        #expect(try await store.with(consistency: consistency).read { db in try db.get("n") } == 2)
      }
      let planned = try await store.optimistic(watching: ["n"], attempts: 3) { snapshot in
        try snapshot.get("n", as: Int.self) ?? 0
      } write: { db, n in
        try db.increment("n", by: n)
      }
      #expect(planned == 4)
    }
  }

  @Test func `snapshots and changes`() async throws {
    try await withNode { store, data in
      try data.set("a", "1")
      try data.rpush("l", elements: ["x"])
      let snapshot = try await store.snapshot()
      try data.set("a", "2")
      check(try snapshot.get("a") == "1")
      check(snapshot.count == 2 && snapshot.databaseCount > 0 && snapshot.logOffset >= 0)
      #expect(snapshot.unixMilliseconds > 0)
      #expect(try snapshot.read { db in try db.get("a") } == "1")
      var types: Set<KeyspaceType> = []
      for item in snapshot.items(matching: "*") {
        types.insert(item.type)
        #expect(item.expiresAtUnixMilliseconds == nil && !item.key.isEmpty)
        if case .list(let elements)? = try item.content { #expect(elements == ["x"]) }
      }
      #expect(types == [.string, .list])
      #expect(try data.content(of: "a") == .string("2"))

      let (_, changes) = try await store.snapshotWithChanges(matching: "a*", values: true)
      try data.set("a", "3")
      var iterator = changes.makeAsyncIterator()
      let change: Change? = try await iterator.next()
      #expect(change?.key == "a" && change?.command == "SET" && change?.database == 0 && change?.arguments.first == "a")
      #expect(change?.oldValue == .string("2") && change?.newValue == .string("3"))
      let position: ChangePosition? = change?.position
      #expect(position.flatMap { ChangePosition($0.description) } == position && position?.offset ?? 0 > 0)
      try data.set("a", "4")
      for try await next in try await store.changes(from: position) {
        #expect(next.position != position)
        break
      }
    }
  }
}
