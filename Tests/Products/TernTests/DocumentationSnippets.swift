import Foundation
import Logging
import ServiceLifecycle
import Tern
import Testing
import UnixSignals

// The Swift code of the pages in Sources/Tern/Tern.docc, compiled. Each block also stands here, line by line. Some of
// it is run.

struct NotEnough: Error {}

struct Session: Codable, Equatable, Sendable {
  var user: String
  var hits = 0
}

struct Shop {
  func price(inStock: Int) async throws -> Double { inStock > 0 ? 9.5 : 12 }
}

enum BloomFilterSnippets {
  static func seen(_ store: TernKeyspace) async throws -> (Bool, [Bool]) {
    try await store.bfReserve("seen", errorRate: 0.01, capacity: 1_000_000)
    let isNew = try await store.bfAdd("seen", item: "order:17")
    let mayExist = try await store.bfMexists("seen", items: ["order:17", "order:18"])
    return (isNew, mayExist)
  }
}

enum CustomCommandSnippets {
  struct Release: CustomCommand {
    static let name = "SHOP.RELEASE"
    var lock: String
    var token: Int

    func run(_ db: borrowing Writer) throws -> Bool {
      guard try db.get("lock:\(lock)", as: Int.self) == token else { return false }
      return db.delete("lock:\(lock)")
    }
  }

  static func release(_ node: Node) async throws -> Bool {
    let store = node.keyspace
    store.register(Release.self)
    let isReleased = try await store.run(Release(lock: "report", token: 7))
    return isReleased
  }

  static func take(_ node: Node) async throws -> Int {
    let store = node.keyspace
    let take = store.procedure("take") { (db, item: String, count: Int) in
      let left = try db.increment("stock:\(item)", by: -count)
      guard left >= 0 else { throw StockError.soldOut(missing: -left) }
      return left
    }
    do {
      try await take("pen", 3)
    } catch StockError.soldOut(let missing) {
      print("\(missing) too few")
    }
    let left = try await take("pen", 1, once: "order:1")
    return left
  }

  enum StockError: Error, Codable {
    case soldOut(missing: Int)
  }

  struct Wallet: Record { var id: Int, balance: Int }

  static func pay(_ store: TernKeyspace) async throws -> Int? {
    let pay = store.procedure("pay") { (db, payer: Int, amount: Int) in
      try db.update(Wallet.self, id: payer) { $0.balance -= amount }?.balance
    }
    let balance = try await pay(7, 100)
    return balance
  }

  static func update(_ node: Node, _ session: Key<Session>) async throws {
    let store = node.keyspace
    try await store.update(session) { $0?.hits += 1 }
  }

  static func catching(_ node: Node) async throws {
    let store = node.keyspace
    do {
      try await store.increment("visits")
    } catch let error as TernError where error.code == .unavailable {
      print("there is no leader, and the visit was not counted")
    }
    do throws(any Error) {
      print(try node.standalone().get("visits", as: Int.self) ?? 0)
    } catch let error as TernError where error.code == .notConvertible {
      print("not a number")
    }
  }
}

enum DocumentationSnippets {
  static func start() throws -> Node {
    let node = try Node(configuration: .init(port: 6380, directory: "data"))
    try node.start()
    return node
  }

  static func member() throws -> Node {
    let node = try Node(
      configuration: .init(
        port: 6379, directory: "data", password: "secret", cluster: .discovering("desk.internal", size: 3)))
    return node
  }

  static func users(_ secret: String) -> Node.Configuration {
    var configuration = Node.Configuration()
    configuration.users = [
      Node.User("shop", password: secret, .keys("shop:*"), .channels("shop:*"), .allow(.all), .refuse(.dangerous))
    ]
    configuration.tls = .init(
      certificate: "/etc/tern/server.crt", key: "/etc/tern/server.key", authority: "/etc/tern/ca.crt")
    return configuration
  }

  static func first() async throws -> String? {
    let node = try Node(configuration: .init(port: 6379))
    try node.start()
    try await node.keyspace.transaction { db in
      try db.set("user:7", "Ada")
      try db.increment("users")
    }
    let name = try await node.keyspace.get("user:7", as: String.self)
    node.stop()
    return name
  }

  static func pair() async throws -> String? {
    let primary = try Node(configuration: .init(port: 0, text: "repl-diskless-sync-delay 0"))
    try primary.start()
    let port = try #require(primary.port)
    let replica = try Node(configuration: .init(replicaOf: .init(host: "127.0.0.1", port: port)))
    try replica.start()
    try await replica.keyspace.set("user:7", "Ada")
    let name = try await replica.keyspace.get("user:7", as: String.self)
    replica.stop()
    primary.stop()
    return name
  }

  static func values(_ node: Node) throws {
    let db = try node.standalone()
    try db.set("user:7", "Ada")
    let name = try db.get("user:7", as: String.self) ?? "nobody"
    let visits = try db.increment("visits")
    print(name, visits)
  }

  static func keys(_ store: TernKeyspace) async throws {
    try await store.set("user:7", "Ada")
    let name = try await store.get("user:7", as: String.self) ?? "nobody"
    let visits = try await store.increment("visits")
    let sessions = Namespace("shop", "session")
    let key = sessions.key("42", holding: Session.self)
    try await store.set(key, Session(user: "ada"), expiresIn: .seconds(3600))
    try await store.update(key) { $0?.hits += 1 }
    let session = try await store.get(key, expiresIn: .seconds(3600))
    #expect(session == Session(user: "ada", hits: 1))
    #expect(name == "Ada")
    try await store.increment("visits", by: -1)
    #expect(visits == 2)
  }

  static func commands(_ store: TernKeyspace) async throws -> [Bytes] {
    try await store.set("greeting", value: "hello", condition: .nx, expiration: .seconds(60))
    try await store.hset("user:7", data: [.init(field: "name", value: "Ada"), .init(field: "visits", value: 1)])
    try await store.zadd("scores", data: [.init(score: 12, member: "ada"), .init(score: 9.5, member: "bob")])
    let names = try await store.zrange("scores", start: 0, stop: -1).members
    return names
  }

  static func pipelines(_ store: TernKeyspace, rooms: [String]) async throws -> [Int] {
    let (id, count, _) = try await store.pipeline(
      .xadd("room", idSelector: .autoId, data: [.init(field: "text", value: "hello")]),
      .hincrby("lines", field: "room", increment: 1),
      .publish(channel: "said", message: "hello"))
    let sizes = try await store.pipeline(rooms.map { .xlen($0) })
    #expect(id != nil)
    return [count] + sizes
  }

  static func transfer(_ node: Node, _ amount: Int) throws {
    try node.standalone().write { db in
      let left = try db.increment("balance:ada", by: -amount)
      guard left >= 0 else { throw NotEnough() }
      try db.increment("balance:bob", by: amount)
    }
  }

  static func order(_ node: Node, _ shop: Shop) async throws -> Double {
    let price = try await node.keyspace.optimistic(watching: ["stock:7"]) { snapshot in
      try await shop.price(inStock: snapshot.get("stock:7", as: Int.self) ?? 0)
    } write: { db, price in
      try db.increment("stock:7", by: -1)
      try db.hset("order:1", field: "price", value: price)
      return price
    }
    return price
  }

  static func reserve(_ node: Node, _ item: Int, _ id: Int, price: (Int, _ inStock: Int) async throws -> Double)
    async throws -> Double
  {
    let store = node.keyspace
    let order = try await store.optimistic(watching: ["stock:\(item)"]) { snapshot in
      try await price(item, snapshot.get("stock:\(item)", as: Int.self) ?? 0)
    } write: { db, price in
      try db.increment("stock:\(item)", by: -1)
      try db.hset("order:\(id)", field: "price", value: price)
      return price
    }
    return order
  }

  static func walk(_ store: TernKeyspace) async throws -> Int {
    let snapshot = try await store.snapshot()
    for item in snapshot.items(matching: "user:*") {
      print(item.key, item.type, try item.content as Any)
    }
    let total = try snapshot.zcard("scores")
    return total
  }

  static func follow(
    _ store: TernKeyspace, load: (Snapshot) throws -> Void, apply: (Change) throws -> Void,
    save: (String) throws -> Void
  ) async throws {
    let (snapshot, changes) = try await store.snapshotWithChanges(matching: "user:*")
    try load(snapshot)
    for try await change in changes {
      try apply(change)
      try save(change.position.description)
    }
  }

  static func lead(_ node: Node) async throws -> Int {
    let store = node.keyspace
    let visits = try await store.increment("visits")
    try await store.set("user:7", "Ada", expiresIn: .seconds(3600))
    return visits
  }

  static func third(_ node: Node) async throws -> Int {
    let store = node.keyspace
    let statistics = store.with(database: 3).with(timeLimit: .seconds(2))
    try await statistics.increment("visits")
    return try await statistics.get("visits") ?? 0
  }

  static func count(_ node: Node) async throws -> Int {
    let store = node.keyspace
    let visits = try await store.incr("visits")
    try await store.run(Transfer(from: "ada", to: "bob", amount: 5))
    return visits
  }

  struct Transfer: CustomCommand {
    var from: String, to: String, amount: Int

    func run(_ db: borrowing Writer) throws -> Int {
      let left = try db.increment("balance:\(from)", by: -amount)
      guard left >= 0 else { throw TernError(.other, "\(from) has too little money") }
      try db.increment("balance:\(to)", by: amount)
      return left
    }
  }

  static func declare(_ node: Node) async throws {
    let store = node.keyspace
    store.register(Transfer.self)  // on every instance
    try await store.run(Transfer(from: "ada", to: "bob", amount: 5))
  }

  static func freshness(_ node: Node) async throws -> [Int] {
    let store = node.keyspace
    let (sum, token) = try await ConsistencyToken.ofWrites { try await store.increment("visits") }
    let recent = store.with(consistency: token.map { .after($0) } ?? .local)
    let seen = try await recent.get("visits", as: Int.self) ?? 0
    return [sum, seen]
  }

  static func turn(_ node: Node, work: @escaping @Sendable () async throws -> Void) async {
    var task: Task<Void, any Error>?
    for await role in node.roles {
      task?.cancel()
      if role == .primary { task = Task { try await work() } }
    }
    task?.cancel()
  }

  static func configure() throws -> Node.Configuration {
    var configuration = try Node.Configuration(environment: [
      "TERN_PORT": "6380", "TERN_DIRECTORY": "data",
    ])
    configuration.text = "maxmemory 256mb"
    return configuration
  }

  // MARK: scripts

  static func countVisit(_ node: Node) throws {
    let db = try node.standalone()
    try db.increment("visits")
  }

  static func evaluate(_ node: Node) throws -> Int {
    let db = try node.standalone()
    let stock = try db.eval(
      "return redis.call('DECRBY', KEYS[1], ARGV[1])", keys: ["stock:7"], args: [2], as: Int.self)
    return stock
  }

  static func evaluate(_ store: TernKeyspace) async throws -> [Int] {
    let stock = try await store.eval(
      "return redis.call('DECRBY', KEYS[1], ARGV[1])", keys: ["stock:7"], args: [2], as: Int.self)
    let count = try await store.call(function: "visit", keys: ["user:7"], args: ["home"], as: Int.self)
    return [stock, count]
  }

  static func add(_ store: TernKeyspace) async throws -> Int {
    let total = try await store.read { db in
      try db.eval("return redis.call('GET', KEYS[1]) + redis.call('GET', KEYS[2])", keys: ["a", "b"], as: Int.self)
    }
    return total
  }

  static func bring(_ configuration: inout Node.Configuration) {
    configuration.functionLibraries = [
      """
      #!lua name=visits
      redis.register_function('visit', function(keys, args)
        redis.call('HSET', keys[1], 'last', args[1])
        return redis.call('HINCRBY', keys[1], 'count', 1)
      end)
      """
    ]
  }

  static func backUp() -> Node.Configuration {
    var configuration = Node.Configuration(directory: "/var/lib/shop")
    configuration.backup = .init(to: .folder("/mnt/backup/shop"))
    configuration.restore = .readOnly(from: .folder("/mnt/backup/shop"), at: Date(timeIntervalSinceNow: -600))
    return configuration
  }

  static func callFunction(_ node: Node) throws -> Int {
    let count = try node.standalone().call(function: "visit", keys: ["user:7"], args: ["home"], as: Int.self)
    return count
  }

  static func isAllowedByScript(_ node: Node, _ user: String, limit: Int) throws -> Bool {
    let script = """
      local count = redis.call('INCR', KEYS[1])
      if count == 1 then redis.call('EXPIRE', KEYS[1], 60) end
      return count <= tonumber(ARGV[1])
      """
    return try node.standalone().eval(script, keys: ["rate:\(user)"], args: [limit], as: Bool.self)
  }

  static func isAllowed(_ node: Node, _ user: String, limit: Int) throws -> Bool {
    try node.standalone().write { db in
      let count = try db.increment("rate:\(user)")
      if count == 1 { db.expire("rate:\(user)", in: .seconds(60)) }
      return count <= limit
    }
  }
}

enum SentinelSnippets {
  static func alone(logger: Logger) throws -> ServiceGroup {
    let sentinel = try Sentinel(configuration: .init(file: "sentinel.conf"))
    let services = ServiceGroup(services: [sentinel], logger: logger)
    return services
  }

  static func besideNode(hostName: String, password: String, logger: Logger) async throws {
    let first = Node.Configuration.Endpoint(host: "a.internal", port: 6379)
    var configuration = Node.Configuration(port: 6379, directory: "data", password: password)
    configuration.addresses = ["*"]
    configuration.text = "replica-announce-ip \(hostName)"
    configuration.replicaOf = hostName == "a.internal" ? nil : first

    let node = try Node(configuration: configuration)
    let sentinel = try Sentinel(configuration: .init(primary: first, directory: "data", password: password))
    try await ServiceGroup(services: [sentinel, node], gracefulShutdownSignals: [.sigterm], logger: logger).run()
  }
}
