import Synchronization
import Tern
import TernEngine
import TernServices
import TestSupport
import Testing

/// The same code on a node and on a cluster of real redis-servers. They take seconds to form it, so one cluster serves
/// all that needs one.
@Suite(.serialized) struct RedisClusterKeyspaceTests {
  private struct Basket: Codable, Equatable {
    var items: [String]
  }

  /// Takes from the stock, and remembers the order.
  private struct Buy: CustomCommand {
    static let name = "TEST.BUY"
    var item: String

    func run(_ db: borrowing Writer) throws -> Int? {
      guard try db.get("{shop}stock:\(item)", as: Int.self) ?? 0 > 0 else { return nil }
      try db.increment("{shop}stock:\(item)", by: -1)
      let order = try db.increment("{shop}orders")
      try db.hset("{shop}order:\(order)", field: "item", value: item)
      return order
    }
  }

  /// Uses its own state in a closure.
  private actor Till {
    private var items: Int = 0

    func count(_ basket: Key<Basket>, in store: TernKeyspace) async throws -> Int {
      try await store.update(basket) { stored in
        preconditionIsolated()
        items = stored?.items.count ?? 0
      }
      return items
    }
  }

  /// Fails if there is no value.
  private struct Require: CustomCommand {
    static let name = "TEST.REQUIRE"
    var key: Bytes

    func run(_ db: borrowing Writer) throws -> Bytes {
      guard let value = try db.get(key, as: Bytes.self) else {
        throw TernError(.other, "there is no \(key)", serverCode: "ABSENT")
      }
      return value
    }
  }

  /// A program's typical use of its keyspace.
  private func use(_ store: TernKeyspace) async throws {
    try await store.set("name", "Ada", expiresIn: .seconds(100))
    #expect(try await store.get("name", as: String.self) == "Ada")
    #expect(try await store.increment("visits", by: 2) == 2)
    let basket: Key<Basket> = "basket:1"
    try await store.set(basket, Basket(items: ["pen"]))
    try await store.update(basket) { $0?.items.append("ink") }
    #expect(try await store.get(basket)?.items.count == 2)
    #expect(try await Till().count(basket, in: store) == 2)
    try await store.update(basket) { $0 = nil }
    #expect(try await !store.exists(basket))
    let (a, b) = try await store.pipelineResults(.incr("{t}a"), .incrby("{t}b", increment: 5))
    #expect(try a.get() == 1)
    #expect(try b.get() == 5)
    #expect(try await store.run(.eval("return redis.call('INCR', KEYS[1])", keys: ["{t}a"], as: Int.self)) == 2)
    try await store.set("{shop}stock:pen", 20)
    let orders = try await withThrowingTaskGroup(of: Int?.self) { group in
      for _ in 0..<10 { group.addTask { try await store.run(Buy(item: "pen")) } }
      return try await group.reduce(into: Set<Int?>()) { $0.insert($1) }
    }
    #expect(orders == Set((1...10).map { $0 }))
    let order = try await store.run(Buy(item: "pen"), once: "{shop}id")
    #expect(try await store.run(Buy(item: "pen"), once: "{shop}id") == order)
    #expect(try await store.get("{shop}stock:pen", as: Int.self) == 9)
    #expect(try await store.run(Buy(item: "ink")) == nil)
    #expect(try await store.run(Require(key: "name")) == "Ada")
    await #expect { try await store.run(Require(key: "nobody")) } throws: { ($0 as? TernError)?.serverCode == "ABSENT" }
    try await useServices(Services(store))
  }

  private struct Note: Record, Equatable { var id: Int, text: String }

  private func useKeyspace(_ store: TernKeyspace) async throws {
    let (count, stock) = try await store.pipeline(.incr("{shop}visits"), .get("{shop}stock:pen"))
    #expect(count == 1)
    #expect(stock == "9")
    let scattered = await #expect(throws: TernError.self) { try await store.pipeline(.incr("a"), .incr("b")) }
    #expect(scattered?.code == .severalSlots)
    #expect(try await store.read { db in try db.get("visits", as: Int.self) } == 2)
    let notes = store.records(Note.self)
    try await notes.insert(Note(id: 1, text: "ink"))
    #expect(try await notes.get(1) == Note(id: 1, text: "ink"))
    let refusal = await #expect(throws: TernError.self) { try await store.with(database: 3).get("name") }
    #expect(refusal?.code == .noSuchDatabase)
    try await useProcedure(store)
  }

  struct SoldOut: Error, Codable, Equatable { var missing: Int }

  private func useProcedure(_ store: TernKeyspace) async throws {
    let take = store.procedure("take") { (db, count: Int) in
      let left = try db.increment("{shop}stock:pen", by: -count)
      guard left >= 0 else { throw SoldOut(missing: -left) }
      return left
    }
    #expect(try await take(1) == 8)
    for _ in 0..<2 { #expect(try await take(2, once: "{shop}taken") == 6) }
    await #expect(throws: SoldOut(missing: 1)) { try await take(7) }
    _ = try await store.transaction { db in try? db.run(take, 7) }
    await #expect(throws: TernError.self) {
      _ = try await store.transaction { db in
        try db.run(take, 1)
        return try? db.run(take, 7)
      }
    }
    #expect(try await store.get("{shop}stock:pen") == 6)
  }

  private func useServices(_ services: Services) async throws {
    #expect(try await services.withLock("report") { fence in fence.token } > 0)
    let limiter = services.rateLimiter("login", .slidingWindow(2, per: .seconds(60)))
    var allowed: [Bool] = []
    for _ in 0..<3 { allowed.append(try await limiter.take("ada").isAllowed) }
    #expect(allowed == [true, true, false])
    let sessions = services.sessions("web", of: Basket.self)
    let id = try await sessions.begin(Basket(items: []))
    #expect(try await sessions.use(id) == Basket(items: []))
    let prices = services.cache("prices", of: Int.self, lifetime: .seconds(60))
    #expect(try await prices.value(for: "pen", tags: ["shop:1"]) { 3 } == 3)
    #expect(try await prices.value(for: "pen", tags: ["shop:1"]) { 4 } == 3)
    try await prices.invalidate(tag: "shop:1")
    #expect(try await prices.value(for: "pen", tags: ["shop:1"]) { 5 } == 5)
  }

  private struct Mail: Job {
    static let queue = "{shop}mails"
    var number: Int
  }

  private func useWorkers(_ services: Services) async throws {
    let mails = services.jobs(Mail.self)
    for number in 0..<20 { try await mails.enqueue(Mail(number: number)) }
    let done = Mutex<Set<String>>([])
    let wanted = Set((0..<20).map { "mail \($0)" } + ["tick", "lookout"])
    try await withThrowingTaskGroup(of: Void.self) { group in
      let sender = mails.worker(concurrency: 8) { mail, _ in done.withLock { _ = $0.insert("mail \(mail.number)") } }
      let clock = services.recurring("tick", .every(.seconds(1))) { _, _ in done.withLock { _ = $0.insert("tick") } }
      let lookout = services.leading("lookout", lease: .milliseconds(500)) { _ in
        done.withLock { _ = $0.insert("lookout") }
        try await Task.sleep(for: .seconds(60))
      }
      group.addTask { try await sender.run() }
      group.addTask { try await clock.run() }
      group.addTask { try await lookout.run() }
      for _ in 0..<1000 where done.withLock({ $0 != wanted }) { try await Task.sleep(for: .milliseconds(20)) }
      group.cancelAll()
      try await group.waitForAll()
    }
    #expect(done.withLock { $0 } == wanted)
    #expect(try await mails.counts() == JobCounts())
  }

  @Test func `code for a node runs on a cluster, through a slot that moves and a server that dies`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    node.keyspace.register(Buy.self, Require.self)
    try await use(node.keyspace)

    // On a busy machine, a server may be silent for a second.
    let cluster = try RedisCluster(timeout: 2000)
    let store = try await RedisClusterKeyspace([cluster.addresses[1]]).keyspace
    try await use(store)
    try await useKeyspace(store)
    try await useWorkers(Services(store))
    try await useAllServers(store, cluster)
    try await useMovingSlots(store, cluster)
    try await useReplicas(cluster)

    try cluster.failOver(2)
    for i in 0..<50 { try await store.set("after:\(i)", i) }
    #expect(try await store.get("after:7", as: Int.self) == 7)
  }

  private func useAllServers(_ store: TernKeyspace, _ cluster: RedisCluster) async throws {
    await #expect { try await store.run(.mget(keys: ["a", "b"])) } throws: { ($0 as? TernError)?.code == .severalSlots }
    await #expect { try await store.pipelineResults(.incr("a"), .dbsize()) } throws: { _ in true }
    for i in 0..<50 { try await store.set("many:\(i)", i) }
    #expect(try await store.run(.dbsize()) == cluster.keyCount)
    #expect(try await store.run(.keys(pattern: "many:*")).count == 50)
    var found: Set<Bytes> = []
    var cursor = 0
    repeat {
      let page = try await store.run(.scan(cursor: cursor, pattern: "many:*", count: 20))
      found.formUnion(page.items)
      cursor = page.cursor
    } while cursor != 0
    #expect(found.count == 50)
    let script = try await store.run(.command("SCRIPT", "LOAD", "return KEYS[1]"))
    for key in ["a", "b", "c"] {
      #expect(try await store.run(.command("EVALSHA", script.bytes ?? "", 1, key)).string == key)
    }
  }

  private func useMovingSlots(_ store: TernKeyspace, _ cluster: RedisCluster) async throws {
    let isOver = Flag()
    let writer = Task { () -> Int in
      var count = 0
      while !isOver.isSet {
        try await store.increment("{m}counter")
        count += 1
      }
      return count
    }
    for index in [0, 1, 2] {
      try await cluster.move(slotOf: "{m}", to: index) {
        // The slot's new keys are on the other server already.
        try await store.set("{m}new:\(index)", index)
        let sum = try await store.run(
          .eval("return redis.call('INCRBY', KEYS[1], 5)", keys: ["{m}script:\(index)"], as: Int.self))
        let (first, second) = try await store.pipelineResults(.incr("{m}pair:\(index)"), .incr("{m}pair:\(index)"))
        #expect(try (sum, first.get(), second.get()) == (5, 1, 2))
      }
    }
    isOver.set()
    #expect(try await writer.value == store.get("{m}counter", as: Int.self))
    #expect(try await store.get("{m}new:1", as: Int.self) == 1)
  }

  private func useReplicas(_ cluster: RedisCluster) async throws {
    // Servers list a replica a little after it has joined, and until then its primary answers.
    for _ in 0..<300 {
      let reader = try await RedisClusterKeyspace(cluster.addresses, reads: .replicas).keyspace
      try await reader.set("copied", 1)
      while try await reader.get("copied", as: Int.self) == nil { try await Task.sleep(for: .milliseconds(5)) }
      let calls = try cluster.replicas.filter {
        try $0.call("INFO", "commandstats").text?.contains("cmdstat_get:") == true
      }
      if !calls.isEmpty { return #expect(calls.count == 1) }
      try await Task.sleep(for: .milliseconds(100))
    }
    Issue.record("no replica was asked")
  }

  @Test func `a wrong address, a wrong password and a slot without a server are named`() async throws {
    func problem(_ body: () async throws -> Void) async -> TernError? {
      do { try await body() } catch { return error as? TernError }
      return nil
    }
    let address = await problem { _ = try await RedisClusterKeyspace(["nonsense"]) }
    #expect(address?.code == .configuration && address?.message.contains("nonsense") == true)

    let server = try RedisServer(["--requirepass", "secret"], port: try FreePorts.one())
    let login = await problem { _ = try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"], password: "wrong") }
    #expect(login?.code == .refused && login?.message.contains("WRONGPASS") == true)

    let ports = try FreePorts.find(2)
    let empty = try RedisServer(["--cluster-enabled", "yes", "--cluster-port", "\(ports[1])"], port: ports[0])
    let store = try await RedisClusterKeyspace(["127.0.0.1:\(empty.port)"], limit: .milliseconds(100)).keyspace
    let slot = await problem { try await store.set("foo", 1) }
    #expect(slot?.code == .unavailable && slot?.message.contains("12182") == true)
  }

  @Test func `a client needs no certificate, and refuses a server with another name`() async throws {
    let certificates: TestCertificates = try TestCertificates()
    try certificates.make("server", hosts: "DNS:localhost")
    let port: Int = try FreePorts.one()
    let server: RedisServer = try RedisServer([
      "--tls-port", "\(port)", "--tls-cert-file", certificates.certificate("server"), "--tls-key-file",
      certificates.key("server"),
      "--tls-auth-clients", "no", "--bind", "127.0.0.1",
    ])
    var tls: Node.Configuration.TLS = .client(authority: certificates.authority)
    try await RedisClusterKeyspace(["localhost:\(port)"], tls: tls).keyspace.set("a", 1)
    for (host, tls, reason) in [
      ("127.0.0.1", tls, "is not for 127.0.0.1"), ("localhost", .client(), "certificate verify failed"),
    ] {
      await #expect { try await RedisClusterKeyspace(["\(host):\(port)"], tls: tls, limit: .zero) } throws: {
        "\($0)".contains(reason)
      }
    }
    tls.nameCheck = .never
    try await RedisClusterKeyspace(["127.0.0.1:\(port)"], tls: tls).keyspace.increment("a")
    #expect(try server.call("GET", "a").text == "2")
  }

  @Test func `one encrypted server works as well, until its memory is full or the password changes`() async throws {
    let certificates = try TestCertificates()
    for name in ["server", "client"] { try certificates.make(name) }
    let port = try FreePorts.one()
    let server = try RedisServer([
      "--tls-port", "\(port)", "--tls-cert-file", certificates.certificate("server"), "--tls-key-file",
      certificates.key("server"),
      "--tls-ca-cert-file", certificates.authority,
    ])
    try server.call("ACL", "SETUSER", "app", "on", ">old", "~*", "+@all")
    let store = try await RedisClusterKeyspace(
      ["127.0.0.1:\(port)"], user: "app", password: "old",
      tls: .init(
        certificate: certificates.certificate("client"), key: certificates.key("client"),
        authority: certificates.authority)
    ).keyspace
    try await store.set("a", 1)
    #expect(try await store.run(.mget(keys: ["a", "b"])).count == 2, "one server has all slots")
    #expect(try await store.run(.command("ACL", "WHOAMI")).string == "app")

    try server.call("CONFIG", "SET", "maxmemory", "1")
    for write in [{ try await store.set("a", 2) }, { _ = try await store.update(Key<Int>("a")) { $0 = 3 } }] {
      await #expect { try await write() } throws: { error in
        let error = error as? TernError
        return error?.code == .refused && error?.serverCode == "OOM" && error?.isOutcomeUnknown == false
      }
    }
    #expect(try await store.get("a", as: Int.self) == 1)

    try server.call("ACL", "SETUSER", "app", "resetpass", ">new")
    try server.call("CLIENT", "KILL", "USER", "app")
    await #expect { try await store.get("a", as: Int.self) } throws: {
      ($0 as? TernError)?.message.contains("WRONGPASS") == true
    }
  }
}
