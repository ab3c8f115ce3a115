import Foundation
import Tern
import Testing

/// A program written for the public API. Nothing in this folder may be changed to make it compile: what breaks it here
/// breaks the programs of those who use Tern. New API gets tests of its own, elsewhere.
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
      .none, .snapshots, .appendOnly(.always), .appendOnly(.everySecond), .appendOnly(.whenTheSystemLikes),
    ]
    for persistence in kept {
      switch persistence {
      case .none, .snapshots: break
      case .appendOnly(let sync):
        switch sync {
        case .always, .everySecond, .whenTheSystemLikes:
          #expect(Node.Configuration.Persistence.Sync(rawValue: sync.rawValue) == sync)
        }
      }
    }
    var cluster = Node.Configuration.Cluster(
      name: "mymaster", members: ["a", "b", "c"], quorum: 2, own: "a", sentinelPort: 26379, durability: .quorum)
    cluster.downAfter = .seconds(1)
    cluster.failoverTimeout = .seconds(10)
    #expect(cluster.members.count == 3 && cluster.name == "mymaster" && cluster.quorum == 2 && cluster.own == "a")
    let endpoint = Node.Configuration.Endpoint(host: "localhost", port: 6379)
    #expect(endpoint.host == "localhost" && endpoint.port == 6379)
    #expect(try Node.Configuration(environment: ["TERN_PORT": "6380"]).port == 6380)

    let node = try Node(configuration: configuration)
    try node.start()
    check(
      try node.port == nil && node.topology.role == .primary && node.topology.primary == nil && !node.figures.isEmpty)
    check(try node.topology.isConnected || node.topology.replicas.isEmpty)
    node.stop()
    #expect(throws: TernError.self) { try node.set("a", 1) }
  }

  private func withNode<Result>(_ body: (Node) async throws -> Result) async throws -> Result {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    return try await body(node)
  }

  @Test func `values are read and written by themselves`() async throws {
    try await withNode { node in
      try node.set("a", 1)
      try node.set("b", "text", expiresIn: .seconds(60))
      check(try node.increment("a") == 2 && node.increment("a", by: 3) == 5)
      check(try node.get("a") == 5 && node.get("b", as: String.self) == "text")
      #expect(try node.append("b", "!") == 5)
      #expect(try node.withBytes(at: "b") { $0.count } == 5)
      #expect(try node.hset("h", field: "f", value: 1.5))
      #expect(try node.hget("h", field: "f") == 1.5)
      #expect(try node.zadd("z", score: 1, member: "m"))
      #expect(try node.zscore("z", member: "m") == 1)
      check(try node.lpush("l", elements: ["1"]) == 1 && node.rpush("l", elements: ["2", "3"]) == 3)
      check(try node.popFirst("l", as: Int.self) == 1 && node.popLast("l") == "3")
      check(try node.sadd("s", members: ["m"]) == 1 && node.contains("s", member: "m"))
      check(try node.expire("a", in: .seconds(9)) && node.persist("a") && node.exists("a"))
      check(try node.lifetime(of: "a") == .unlimited && node.delete("a") && node.count == 5)
      if case .limited(let left)? = try node.lifetime(of: "b") { #expect(left <= .seconds(60)) }
      #expect(try node.command("OBJECT", "ENCODING", "l").string == "listpack")
    }
  }

  @Test func `values of a program's own types have typed keys`() async throws {
    var configuration = Node.Configuration()
    configuration.coder = Reversed()
    let node = try Node(configuration: configuration)
    try node.start()
    defer { node.stop() }
    let sessions = Namespace("shop", "session")
    let key = sessions.key("42", holding: Session.self)
    let same: Key<Session> = "shop:session:\(42)"
    #expect(
      key == same && key.name == "shop:session:42" && sessions.pattern == "shop:session:*" && sessions["1"].count == 14)
    #expect(sessions.namespace("old").prefix == "shop:session:old:" && Key<Int>("n").description == "n")
    try node.set(key, Session(user: "ada"))
    try node.update(key) { $0?.hits += 1 }
    #expect(try node.get(key) == Session(user: "ada", hits: 1))
    #expect(try node.get(key, expiresIn: .seconds(9))?.hits == 1)
    try node.write { db in
      #expect(try db.get(key)?.user == "ada")
      try db.set(key, Session(user: "bob"), expiresIn: .seconds(5))
      try db.update(key) { $0 = nil }
    }
    #expect(try node.read { db in try db.get(key) } == nil)
  }

  @Test func `closures are transactions`() async throws {
    try await withNode { node in
      let sum = try node.write(database: 1) { db -> Int in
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
        try node.write { db in
          try db.set("never", 1)
          throw CancellationError()
        }
      }
      #expect(try node.read { db in db.exists("never") } == false)
      let durable = try await node.write(durability: .configured) { db in try db.increment("n") }
      let (value, token) = try await node.writeWithToken(durability: .async) { db in try db.increment("n") }
      #expect(durable == 1 && value == 2 && ConsistencyToken(token.description) == token)
      #expect(try await node.read(.after(token)) { db in try db.get("n") } == 2)
      #expect(try await node.read(.local, within: .seconds(5)) { db in try db.get("n") } == 2)
      #expect(try await node.read(.leader) { db in try db.get("n") } == 2)
      #expect(try await node.read(.atMost(behind: .seconds(5))) { db in try db.get("n") } == 2)
      #expect(try await node.read(durability: .async) { db in try db.get("n") } == 2)
      let planned = try await node.optimistic(watching: ["n"], database: 0, attempts: 3) { snapshot in
        try snapshot.get("n", as: Int.self) ?? 0
      } write: { db, n in
        try db.increment("n", by: n)
      }
      #expect(planned == 4)
      _ = try await node.read(durability: .configured) { db in db.count }
      let _: ConsistencyToken = try node.token
    }
  }

  @Test func `snapshots and changes`() async throws {
    try await withNode { node in
      try node.set("a", "1")
      try node.rpush("l", elements: ["x"])
      let snapshot = try node.snapshot()
      try node.set("a", "2")
      check(try snapshot.get("a") == "1")
      check(snapshot.count == 2 && snapshot.databaseCount > 0 && snapshot.logOffset >= 0)
      #expect(snapshot.unixMilliseconds > 0)
      #expect(try snapshot.read { db in try db.get("a") } == "1")
      var kinds: Set<ValueKind> = []
      for item in snapshot.items(matching: "*") {
        kinds.insert(item.kind)
        #expect(item.expiresAtUnixMilliseconds == nil && !item.key.isEmpty)
        if case .list(let elements)? = try item.content { #expect(elements == ["x"]) }
      }
      #expect(kinds == [.string, .list] && ValueKind.allCases.count == 6)
      #expect(try node.content(of: "a") == .string("2"))

      let (_, changes) = try node.snapshotWithChanges(matching: "a*", values: true)
      try node.set("a", "3")
      var iterator = changes.makeAsyncIterator()
      let change: Change? = try await iterator.next()
      #expect(change?.key == "a" && change?.command == "SET" && change?.database == 0 && change?.arguments.first == "a")
      #expect(change?.oldValue == .string("2") && change?.newValue == .string("3"))
      let position: ChangePosition? = change?.position
      #expect(position.flatMap { ChangePosition($0.description) } == position && position?.offset ?? 0 > 0)
      try node.set("a", "4")
      for try await next in try node.changes(from: position) {
        #expect(next.position != position)
        break
      }
    }
  }
}
