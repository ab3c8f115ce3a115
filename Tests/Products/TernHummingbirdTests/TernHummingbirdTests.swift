import HTTPTypes
import Hummingbird
import RouterClient
import Tern
import TernHummingbird
import TernServices
import TernTesting
import Testing

private struct User: Codable, Equatable, Sendable {
  var name: String
}

private struct Post: Record {
  var id: String = "a", text: String = "", tags: [String] = [], score: Double = 0
  static let indexes = [index(\.tags)]
}

private struct ShopContext: SessionRequestContext {
  var coreContext: CoreRequestContextStorage
  let session = RequestSession<User>()
  init(source: ApplicationRequestContextSource) { coreContext = .init(source: source) }
}

private func started() throws -> Node {
  let node = try Node(configuration: .init())
  try node.start()
  return node
}

@Suite struct TernHummingbirdTests {
  @Test func `the persist driver keeps Hummingbird's promises`() async throws {
    let node = try started()
    defer { node.stop() }
    let persist = TernPersistDriver(node.keyspace)
    try await persist.create(key: "k\u{0} ü", value: User(name: "ada"), expires: .seconds(60))
    await #expect(throws: PersistError.duplicate) { try await persist.create(key: "k\u{0} ü", value: 1) }
    await #expect(throws: PersistError.invalidConversion) { try await persist.get(key: "k\u{0} ü", as: Int.self) }
    // A value without its own lifetime keeps that of the key.
    try await persist.set(key: "k\u{0} ü", value: User(name: "eve"))
    let found = try #require(try await persist.getWithTTL(key: "k\u{0} ü", as: User.self))
    let left = try #require(found.ttl)
    #expect(found.object == User(name: "eve") && left > .zero && left <= .seconds(60))
    try await persist.remove(key: "k\u{0} ü")
    #expect(try await persist.get(key: "k\u{0} ü", as: User.self) == nil)
    try await persist.set(key: "forever", value: 7)
    #expect(try await persist.getWithTTL(key: "forever", as: Int.self)?.ttl == nil)
    #expect(try await persist.get(key: "forever", as: Int.self) == 7)
  }

  @Test func `an instance answers 503 until its node runs`() async throws {
    let node = try Node()
    defer { node.stop() }
    let router = Router()
    router.add(middleware: TernErrorMiddleware())
    router.get("ready") { _, _ -> HTTPResponse.Status in try node.health.isReady ? .ok : .serviceUnavailable }
    router.get("count") { _, _ in "\(try await node.keyspace.with(timeLimit: .milliseconds(20)).incr("n"))" }
    let client: RouterClient = RouterClient(router)
    for uri in ["/ready", "/count"] {
      #expect(try await client.execute(uri: uri, method: .get).status == .serviceUnavailable)
    }
    try node.start()
    #expect(try await client.execute(uri: "/ready", method: .get).status == .ok)
  }

  @Test func `a client beyond its limit gets 429, and all responses contain the remaining number`() async throws {
    let node = try started()
    defer { node.stop() }
    let limiter = Services(node.keyspace).rateLimiter("api", .slidingWindow(2, per: .seconds(60)))
    let router = Router()
    router.add(middleware: RateLimitMiddleware(limiter) { request, _ in request.headers[.authorization] })
    router.get("/") { _, _ in "hello" }
    let remaining = try #require(HTTPField.Name("RateLimit-Remaining"))
    let client: RouterClient = RouterClient(router)
    for left in ["1", "0"] {
      let response = try await client.execute(uri: "/", method: .get, headers: [.authorization: "ada"])
      #expect(response.status == .ok && response.headers[remaining] == left)
    }
    let refused = try await client.execute(uri: "/", method: .get, headers: [.authorization: "ada"])
    #expect(refused.status == .tooManyRequests && refused.headers[.retryAfter] != nil)
    #expect(try await client.execute(uri: "/", method: .get, headers: [.authorization: "bob"]).status == .ok)
    let uncounted = try await client.execute(uri: "/", method: .get)
    #expect(uncounted.status == .ok && uncounted.headers[remaining] == nil)
  }

  @Test func `with its cookie or header, a client sees its write on an instance that lags`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let followers = cluster.instances.filter { !$0.isLeader }
    try cluster.setLag(.milliseconds(200), of: followers[1].name)
    let clients = followers.map { instance in
      let router = Router()
      router.add(middleware: ReadYourWritesMiddleware(instance.keyspace))
      router.post("/") { _, _ in "\(try await instance.keyspace.transaction { try $0.increment("n") })" }
      let ownData = instance.keyspace.with(consistency: .local)
      router.get("/") { _, _ in "\(try await ownData.read { try $0.get("n", as: Int.self) } ?? 0)" }
      return RouterClient(router)
    }
    func seen(_ cookie: String) async throws -> String {
      let response = try await clients[1].execute(uri: "/", method: .get, headers: [.cookie: cookie])
      #expect(response.headers[.setCookie] == nil)
      return response.text
    }
    let cookie = try #require(
      try await clients[0].execute(uri: "/", method: .post).headers[.setCookie]?.prefix { $0 != ";" })
    #expect(try await [seen("tern-token=nonsense"), seen(String(cookie))] == ["0", "1"])
    _ = try await clients[0].execute(uri: "/", method: .post)
    #expect(try await seen(cookie + "000") == "2")
    let header = try #require(HTTPField.Name("Tern-Token"))
    for (count, oldCookie) in [("3", "a=b"), ("4", String(cookie))] {
      let token = try #require(try await clients[0].execute(uri: "/", method: .post).headers[header])
      #expect(
        try await clients[1].execute(uri: "/", method: .get, headers: [header: token, .cookie: oldCookie]).text == count
      )
    }
  }

  @Test func `a value above a limit gets 413, unlike other values that cannot be stored`() async throws {
    let node = try started()
    defer { node.stop() }
    let posts = node.keyspace.records(Post.self)
    let refused: [Post] = [
      Post(text: String(repeating: "x", count: 1 << 20)), Post(id: String(repeating: "x", count: 300)),
      Post(tags: (0..<40).map { String(repeating: "\($0).", count: 300) }), Post(score: .nan),
    ]
    let router = Router()
    router.add(middleware: TernErrorMiddleware())
    for (number, post) in refused.enumerated() {
      router.post("/\(number)") { _, _ in "\(try await posts.insertIfAbsent(post))" }
    }
    router.post("/4") { _, _ in
      "\(try await node.keyspace.transaction { try $0.command("SETRANGE", "k", 1 << 30, "x") })"
    }
    let client = RouterClient(router)
    for (number, status) in [413, 413, 413, 500, 413].enumerated() {
      #expect(try await client.execute(uri: "/\(number)", method: .post).status.code == status, "\(number)")
    }
  }

  @Test func `a session lasts from request to request, and takes over no id that it did not make`() async throws {
    let node = try started()
    defer { node.stop() }
    let router = Router(context: ShopContext.self)
    router.add(middleware: SessionMiddleware(Services(node.keyspace).sessions("web", of: User.self)))
    router.post("/login/:name") { _, context in
      context.session.value = User(name: try context.parameters.require("name"))
      return "welcome"
    }
    router.get("/") { _, context in context.session.value?.name ?? "nobody" }
    router.post("/logout") { _, context in
      context.session.value = nil
      return "bye"
    }
    let client: RouterClient = RouterClient(router)
    func ask(_ method: HTTPRequest.Method, _ uri: String, _ cookie: String?) async throws -> (
      text: String, cookie: String?
    ) {
      let headers: HTTPFields = cookie.map { [.cookie: "a=b; session=\($0)"] } ?? [:]
      let response = try await client.execute(uri: uri, method: method, headers: headers)
      let new = response.headers[.setCookie].map { String($0.dropFirst("session=".count).prefix { $0 != ";" }) }
      return (response.text, new)
    }
    #expect(try await ask(.get, "/", nil) == ("nobody", nil))
    let first = try #require(try await ask(.post, "/login/ada", "chosen-by-somebody-else").cookie)
    #expect(first.count == 52 && first != "chosen-by-somebody-else")
    #expect(try await ask(.get, "/", first) == ("ada", nil))
    let second = try #require(try await ask(.post, "/login/eve", first).cookie)
    #expect(try await ask(.get, "/", first).text == "nobody")
    #expect(try await ask(.get, "/", second).text == "eve")
    #expect(try await ask(.post, "/logout", second).cookie == "")
    #expect(try await ask(.get, "/", second).text == "nobody")
  }

  @Test(arguments: [false, true])
  func `a request that overlaps a logout does not sign the user in again`(renewsID: Bool) async throws {
    let node: Node = try started()
    defer { node.stop() }
    let sessions: Sessions<User> = Services(node.keyspace).sessions("web", of: User.self)
    let id: String = try await sessions.begin(User(name: "ada"))
    let router: Router<ShopContext> = Router(context: ShopContext.self)
    router.add(middleware: SessionMiddleware(sessions))
    router.post("/slow") { _, context in
      try await sessions.end(id)
      context.session.value?.name = "Ada"
      if renewsID { context.session.renewID() }
      return "done"
    }
    let response = try await RouterClient(router).execute(
      uri: "/slow", method: .post, headers: [.cookie: "session=\(id)"])
    #expect(response.status == .ok && response.headers[.setCookie] == nil)
    #expect(try await node.keyspace.keys(pattern: "*") == [])
  }

  @Test func `sessions of other versions keep their fields, and never block signing in or out`() async throws {
    let node: Node = try started()
    defer { node.stop() }
    let others: Sessions<[String: String]> = Services(node.keyspace).sessions("web", of: [String: String].self)
    let router: Router<ShopContext> = Router(context: ShopContext.self)
    router.add(middleware: SessionMiddleware(Services(node.keyspace).sessions("web", of: User.self)))
    router.get("/:action") { _, context in
      let action: String = try context.parameters.require("action")
      if action == "rename" { context.session.value?.name = "eve" }
      if action == "login" { context.session.value = User(name: "eve") }
      if action == "renew" { context.session.renewID() }
      if action == "logout" { context.session.value = nil }
      return context.session.value?.name ?? "nobody"
    }
    /// The stored session that the client has afterwards.
    func after(_ action: String, _ session: [String: String]) async throws -> [String: String]? {
      let id: String = try await others.begin(session)
      let response = try await RouterClient(router).execute(
        uri: "/\(action)", method: .get, headers: [.cookie: "session=\(id)"])
      #expect(response.status == .ok)
      guard let cookie = response.headers[.setCookie] else { return try await others.use(id) }
      #expect(try await others.use(id) == nil)
      return try await others.use(String(cookie.dropFirst("session=".count).prefix { $0 != ";" }))
    }
    let (newer, unreadable): ([String: String], [String: String]) = (["name": "ada", "role": "admin"], ["user": "ada"])
    #expect(try await after("rename", newer) == ["name": "eve", "role": "admin"])
    #expect(try await after("renew", newer) == newer)
    #expect(try await after("login", newer) == ["name": "eve"])
    #expect(try await after("look", unreadable) == unreadable)
    #expect(try await after("login", unreadable) == ["name": "eve"])
    #expect(try await after("logout", unreadable) == nil)
  }

  private struct Visit: Codable, Sendable {
    var user: String?
    var cart: [String] = []
  }

  private struct VisitContext: SessionRequestContext {
    var coreContext: CoreRequestContextStorage
    let session = RequestSession<Visit>()
    init(source: Source) { coreContext = .init(source: source) }
  }

  @Test(arguments: ["login", "buy"])
  func `a visitor's session gets a new id when it gains a user, and not otherwise`(action: String) async throws {
    let node = try started()
    defer { node.stop() }
    let sessions = Services(node.keyspace).sessions("web", of: Visit.self)
    let router = Router(context: VisitContext.self)
    router.add(middleware: SessionMiddleware(sessions))
    router.post("/") { _, context in
      if action == "login" { context.session.value?.user = "ada" } else { context.session.value?.cart.append("pen") }
      return "done"
    }
    let id = try await sessions.begin(Visit())
    let response = try await RouterClient(router).execute(uri: "/", method: .post, headers: [.cookie: "session=\(id)"])
    #expect((response.headers[.setCookie] != nil) == (action == "login"))
    #expect(try await sessions.use(id)?.cart == (action == "login" ? nil : ["pen"]))
  }

  @Test func `no key's name is a login, and the sessions of 0_7_0 stay valid`() async throws {
    let node = try started()
    defer { node.stop() }
    let services = Services(node.keyspace)
    let sessions = services.sessions("web", of: User.self)
    let persist = TernPersistDriver(node.keyspace)
    let id = try await sessions.begin(User(name: "ada"))
    _ = try await services.rateLimiter("api", .slidingWindow(5, per: .seconds(60))).take("Bearer canary")
    try await persist.set(key: "hbs.canary", value: "ada", expires: nil)
    #expect(try await persist.get(key: "hbs.canary", as: String.self) == "ada")
    let names = try await node.keyspace.keys(pattern: "*").map { String($0) }
    #expect(names.count == 3)
    for name in names {
      #expect(!name.contains(id))
      #expect(!name.contains("canary"))
      #expect(try await sessions.use(String(try #require(name.split(separator: ":").last))) == nil)
    }

    let oldID = String(repeating: "a", count: 39)
    try await node.keyspace.set("{tern:sessions}:web:" + oldID, #"{"name":"eve"}"#)
    try await node.keyspace.set("{tern:persist}:value:hbs.old", "7")
    #expect(try await sessions.use(oldID)?.name == "eve")
    #expect(try await persist.get(key: "hbs.old", as: Int.self) == 7)
    try await persist.remove(key: "hbs.old")
    #expect(try await persist.get(key: "hbs.old", as: Int.self) == nil)
  }

  @Test func `the example of the page works`() async throws {
    let node = try started()
    defer { node.stop() }
    let services = Services(node.keyspace)
    let logins = services.rateLimiter("login", .slidingWindow(5, per: .seconds(60)))
    let sessions = services.sessions("web", of: User.self, lifetime: .seconds(1800))
    let router = Router(context: ShopContext.self)

    let persist = TernPersistDriver(node.keyspace)
    router.add(middleware: TernErrorMiddleware())  // 503: try again; 500: a retry is useless or unsafe
    router.add(middleware: RateLimitMiddleware(logins) { request, _ in request.headers[.authorization] })
    router.add(middleware: SessionMiddleware(sessions))
    // local reads include the client's writes on other instances
    router.add(middleware: ReadYourWritesMiddleware(node.keyspace))
    router.get("ready") { _, _ -> HTTPResponse.Status in try node.health.isReady ? .ok : .serviceUnavailable }
    router.post("login") { request, context in
      context.session.value = User(name: "ada")
      return "welcome"
    }

    try await persist.set(key: "greeting", value: "hello", expires: .seconds(60))
    let client: RouterClient = RouterClient(router)
    let response = try await client.execute(uri: "/login", method: .post, headers: [.authorization: "ada"])
    #expect(response.status == .ok && response.headers[.setCookie] != nil)
  }

  @Test func `a request that fails because of the cluster says whether it may be repeated`() async throws {
    let node = try started()
    node.stop()
    let router = Router()
    router.add(middleware: TernErrorMiddleware())
    router.get("/refused") { _, _ in "\(try await node.keyspace.get("a", as: Int.self) ?? 0)" }
    router.get("/wrong") { _, _ -> String in throw TernError(.wrongType, "the key secret is a list") }
    router.get("/unknown") { _, _ -> String in throw TernError(.outcomeUnknown, "no quorum answered") }
    let client: RouterClient = RouterClient(router)
    let refused = try await client.execute(uri: "/refused", method: .get)
    let unknown = try await client.execute(uri: "/unknown", method: .get)
    let wrong = try await client.execute(uri: "/wrong", method: .get)
    #expect(
      refused.status == .serviceUnavailable && unknown.status == .internalServerError
        && wrong.status == .internalServerError)
    #expect(!unknown.text.contains("quorum") && !wrong.text.contains("secret"))
  }
}
