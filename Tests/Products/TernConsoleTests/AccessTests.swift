import Tern
import Testing

@testable import TernWeb

@Suite struct AccessTests {
  private var locked: Node.Configuration {
    var configuration = Node.Configuration()
    configuration.users = [
      Node.User("ada", password: "secret", .keys("*"), .allow(.all)),
      Node.User("bob", password: "bob's", .keys("public:*"), .allow(command: "get"), .allow(command: "hello")),
      Node.User.withoutPassword("eve", .keys("*"), .allow(.all)),
    ]
    configuration.password = "default's"
    return configuration
  }

  private func cookie(_ answer: Answer) throws -> String {
    String(try #require(answer.headers["set-cookie"]).prefix { $0 != ";" })
  }

  @Test func `the printed link admits a viewer to a node without a password`() async throws {
    let site = try Site()
    let link = site.site.link(to: "/")
    let query = String(link.dropFirst("/?".count))
    let page = await site.send(WebRequest(method: "GET", path: "", query: query, headers: ["host": "localhost:8080"]))
    let session = try await site.get("api/session", ["cookie": try cookie(page)]).json
    #expect(session["user"] == "default")
    #expect(session["canLogOut"] == false)
    #expect(await site.send(WebRequest(method: "GET", path: "metrics", query: query)).status == 200)
    let guess = await site.send(WebRequest(method: "GET", path: "", query: "token=0"))
    #expect(guess.headers["set-cookie"] == nil)
  }

  /// A proxy that adds no header looks like a browser on this machine.
  @Test(arguments: ["", "tern-console-8080-link=", "tern-console-8080-link=0"])
  func `without the link, a request from this machine is refused`(cookie: String) async throws {
    let site = try Site()
    let headers = ["cookie": cookie]
    let session = try await site.get("api/session", headers).json
    #expect(session["needsLogin"] == true)
    #expect(session["needsLink"] == true)
    for path in ["api/live", "metrics"] { #expect(await site.get(path, headers).status == 401) }
    #expect(await site.post("api/command", ["args": ["PING"]], headers).status == 401)
    // The default user needs no password, and so strangers cannot use that name.
    #expect(await site.post("api/login", ["user": "default", "password": ""], headers).status == 401)
    #expect(await site.get("metrics", ["cookie": cookie, "authorization": "Basic Og=="]).status == 401)
  }

  @Test func `a login has the user's rights, until the password changes`() async throws {
    let site = try Site(locked)
    #expect(try await site.get("api/session").json["user"] == .null)
    #expect(await site.post("api/login", ["user": "bob", "password": "no"]).status == 401)
    let login = await site.post("api/login", ["user": "bob", "password": "bob's"], peer: "203.0.113.5:7")
    let cookie = try cookie(login)
    #expect(login.headers["set-cookie"]?.hasSuffix("; HttpOnly; SameSite=Strict") == true)
    let headers = ["cookie": "a=b; \(cookie)", "x-tern-csrf": try #require(try login.json["csrf"]?.string)]
    try await site.node.keyspace.transaction { db in try db.set("public:a", "1") }
    let batch: JSON = ["batch": [["GET", "public:a"], ["GET", "private"], ["SET", "public:a", "2"]]]
    let replies = try await site.post("api/command", batch, headers).json["replies"]
    #expect(replies?[0] == "1")
    #expect(replies?[1]?["error"]?.string?.hasPrefix("NOPERM") == true)
    #expect(replies?[2]?["error"]?.string?.hasPrefix("NOPERM") == true)
    #expect(await site.get("api/live", headers).status == 403)
    #expect(try await site.get("api/session", headers).json["canLogOut"] == true)

    let ada = await site.post("api/login", ["user": "ada", "password": "secret"])
    let adas = ["cookie": try self.cookie(ada), "x-tern-csrf": try #require(try ada.json["csrf"]?.string)]
    #expect(
      await site.post("api/command", ["args": ["ACL", "SETUSER", "bob", "resetpass", ">new"]], adas).status == 200)
    #expect(await site.post("api/command", batch, headers).status == 401)
    #expect(await site.post("api/logout", [:], adas).status == 200)
    #expect(await site.post("api/command", batch, adas).status == 401)
  }

  @Test func `once the default user has a password, the link admits nobody`() async throws {
    let site: Site = try Site()
    #expect(try await site.run("CONFIG", "SET", "requirepass", "secret").contains("OK"))
    #expect(await site.post("api/command", ["args": ["PING"]]).status == 401)
    #expect(site.site.link(to: "/") == "/")
  }

  @Test func `a login works behind a proxy that drops the port of the host`() async throws {
    let site: Site = try Site(locked)
    let login: JSON = ["user": "ada", "password": "secret"]
    #expect(
      await site.post("api/login", login, ["host": "tern.example", "origin": "https://tern.example:8443"]).status == 200
    )
    #expect(
      await site.post("api/login", login, ["host": "tern.example", "origin": "https://other.example:8443"]).status
        == 403)
  }

  @Test func `a user without a password cannot log in where others have one`() async throws {
    let site = try Site(locked)
    #expect(await site.post("api/login", ["user": "eve", "password": ""]).status == 401)
    #expect(await site.post("api/login", ["user": "eve", "password": ""], peer: "203.0.113.5:7").status == 401)
    #expect(await site.post("api/login", ["password": "default's"], peer: "203.0.113.5:7").status == 200)
  }

  @Test func `passwords cannot be guessed`() async throws {
    let site = try Site(locked)
    for _ in 0..<Logins.failuresMax {
      #expect(await site.post("api/login", ["user": "ada", "password": "x"]).status == 401)
    }
    #expect(await site.post("api/login", ["user": "ada", "password": "secret"]).status == 429)
    // Other addresses, other users and Prometheus are not locked out.
    #expect(await site.post("api/login", ["user": "ada", "password": "secret"], peer: "203.0.113.5:7").status == 200)
    #expect(await site.post("api/login", ["user": "bob", "password": "bob's"]).status == 200)
    #expect(await site.get("metrics", ["authorization": "Basic YWRhOnNlY3JldA=="]).status == 200)
  }

  @Test(
    arguments: [
      ["origin": "http://evil.example"], ["origin": "null"], ["origin": "http://localhost:8081"],
      ["sec-fetch-site": "cross-site"],
      ["sec-fetch-site": "same-site"], ["x-tern-csrf": "wrong"], ["x-tern-csrf": ""],
    ])
  func `requests of other sites are refused`(headers: [String: String]) async throws {
    let site = try Site()
    #expect(await site.post("api/command", ["args": ["SET", "a", "1"]], headers).status == 403)
    let value = try await site.node.keyspace.get("a", as: String.self)
    #expect(value == nil)
    let own = ["origin": "http://localhost:8080", "sec-fetch-site": "same-origin"]
    #expect(await site.post("api/command", ["args": ["SET", "a", "1"]], own).status == 200)
  }

  @Test func `a form of another site is refused by its type`() async throws {
    let site = try Site()
    #expect(await site.post("api/command", ["args": ["PING"]], ["content-type": "text/plain"]).status == 415)
  }

  @Test func `Prometheus logs in by HTTP's own way`() async throws {
    let site = try Site(locked)
    #expect(await site.get("metrics").headers["www-authenticate"]?.hasPrefix("Basic") == true)
    var name: [UInt8] = []
    Base64.write(Array("ada:secret".utf8), to: &name)
    let answer = await site.get("metrics", ["authorization": "Basic \(String(decoding: name, as: UTF8.self))"])
    #expect(answer.status == 200 && answer.text.contains("\nredis_up 1\n"))
    // Browsers add these names by themselves, also to requests of other sites.
    #expect(
      await site.post("api/command", ["args": ["PING"]], ["authorization": "Basic YWRhOnNlY3JldA=="]).status == 401)
  }

  @Test func `the host's name is found in addresses`() {
    let names = [
      "a.example:80": "a.example", "a.example": "a.example", "[::1]:80": "::1", "[::1]": "::1", "::1": "::1",
      "127.0.0.1:1": "127.0.0.1",
    ]
    for (address, name) in names { #expect(ConsoleSite.hostName(address) == name) }
  }
}
