import Tern
import TernConsole
import TernDrivers
import Testing

@testable import TernWeb

@Suite struct CommandTests {
  @Test func `commands run on the chosen database, and maps are maps`() async throws {
    let site = try Site()
    #expect(try await site.run("SET", "k", "<script>\"", database: 3) == #"{"status":"OK"}"#)
    #expect(try await site.run("GET", "k", database: 3) == #""<script>\"""#)
    #expect(try await site.run("GET", "k") == "null")
    #expect(try await site.run("HSET", "h", "f", "v") == "1")
    #expect(try await site.run("HGETALL", "h") == #"{"map":[["f","v"]]}"#)
    #expect(await site.post("api/command", ["db": 99, "args": ["GET", "k"]]).status == 400)
  }

  @Test func `a batch is one conversation, and leaves no trace in the next`() async throws {
    let site = try Site()
    let batch: JSON = ["batch": [["MULTI"], ["SET", "a", 1], ["INCR", "a"], ["EXEC"], ["BLPOP", "a", 0], ["MULTI"]]]
    let replies = try await site.post("api/command", batch).json["replies"]
    #expect(replies?[3]?.text == #"[{"status":"OK"},2]"#)
    #expect(replies?[4]?["refused"] != nil)
    #expect(try await site.run("GET", "a") == #""2""#)
  }

  @Test func `a console that only reads says so`() async throws {
    let site = try Site(writes: false)
    #expect(try await site.run("SET", "a", "1").hasPrefix(#"{"refused":"SET may change something"#))
    let batch = await site.post("api/command", ["batch": [["DEL", "a"], ["FLUSHALL"]]])
    #expect(try batch.json["replies"]?.array?.count == 2)
    #expect(try await site.run("GET", "a") == "null")
  }

  @Test func `keys and values may be any bytes`() async throws {
    let site = try Site()
    let key: JSON = ["b64": "/wAK"]
    _ = try await site.post("api/command", ["args": ["SET", key, key]]).json
    #expect(try await site.post("api/command", ["args": ["GET", key]]).json["reply"] == key)
    #expect(try await site.post("api/scan", ["match": ["b64": "/yo="]]).json["keys"] == [key])
  }

  @Test func `a long value is cut, and its node answers on`() async throws {
    let site = try Site()
    try site.node.standalone().write { db in try db.set("long", String(repeating: "x", count: 30_000_000)) }
    let reply = try await site.post("api/command", ["args": ["GET", "long"]]).json["reply"]
    #expect(reply?["cut"] == 30_000_000)
    #expect(reply?["b64"]?.string?.utf8.count == 349_528)
    #expect(try await site.run("PING") == #"{"status":"PONG"}"#)
  }

  @Test(
    arguments: [
      "{}", "[]", "{\"args\":[]}", "{\"args\":[null]}", "{\"args\":\"GET\"}", "{\"args\":[{\"b64\":\"?\"}]}",
      "{\"batch\":[]}",
      "{\"batch\":[[]]}",
      "{\"args\":[\"GET\"", "", "{\"args\":[\"GET\"],\"to\":\"sentinel\"}",
    ])
  func `a malformed request is refused with a reason`(text: String) async throws {
    let site = try Site()
    let headers = ["host": "localhost", "content-type": "application/json", "x-tern-csrf": site.site.csrfToken]
    let answer = await site.send(
      WebRequest(
        method: "POST", path: "api/command", query: "token=\(site.site.linkToken)", headers: headers,
        body: Array(text.utf8)))
    #expect(answer.status == 400)
    #expect(try answer.json["error"]?.string?.isEmpty == false)
  }

  @Test func `a scan goes on until there are enough keys`() async throws {
    let site = try Site()
    try await site.node.keyspace.transaction { db in
      for i in 0..<5000 { try db.set("\(i % 100 == 0 ? "rare" : "common"):\(i)", i) }
    }
    var found: Set<JSON> = []
    var cursor: JSON = "0"
    var requests = 0
    repeat {
      let page = try await site.post("api/scan", ["cursor": cursor, "match": "rare:*", "want": 10]).json
      found.formUnion(page["keys"]?.array ?? [])
      cursor = page["cursor"] ?? "0"
      requests += 1
    } while cursor != "0" && requests < 100
    #expect(found.count == 50 && requests < 7)
  }

  @Test func `a sample names the busiest keys, commands and clients`() async throws {
    let site = try Site()
    async let sample = site.post("api/sample", ["millis": 600])
    while !site.node.isMonitored { try await Task.sleep(for: .milliseconds(5)) }
    for _ in 0..<3 { _ = try await site.run("GET", "busy") }
    _ = try await site.run("GET", "idle")
    let json = try await sample.json
    #expect(json["keys"]?[0]?.text == #"{"key":"busy","count":3}"#)
    #expect(json["names"]?.array?.contains { $0.text == #"{"name":"GET","count":4}"# } == true)
    #expect(json["clients"]?[0]?["address"] == "127.0.0.1:50000")
  }

  @Test func `unknown addresses and methods have answers`() async throws {
    let site = try Site()
    #expect(await site.get("nothing").status == 404)
    #expect(await site.get("../etc/passwd").status == 404)
    #expect(await site.get("api/command").status == 405)
    #expect(await site.post("api/session", [:]).status == 405)
    let page = await site.get("")
    #expect(page.headers["content-security-policy"]?.hasPrefix("default-src 'none'; script-src 'self'") == true)
    let tag = try #require(page.headers["etag"])
    #expect(await site.get("", ["if-none-match": tag]).status == 304)
    #expect(await site.get("health/live").status == 200)
    #expect(await site.get("health/ready").status == 200)
  }

  @Test func `a node that has not started is live, but not ready`() async throws {
    let site = Site(of: try Node())
    #expect(await site.get("health/live").status == 200)
    #expect(await site.get("health/ready").status == 503)
  }

  @Test(.timeLimit(.minutes(1))) func `a node that no longer ticks is not live`() async throws {
    let time = VirtualTime()
    let node = try Node(configuration: .init(), clock: HostClock(time))
    try node.start()
    let site = Console(node, configuration: .init(port: nil)).site
    let probe = WebRequest(method: "GET", path: "health/live", headers: [:], peer: "127.0.0.1:50000")
    // Silence counts from the first tick.
    while site.host.effects.ticker.silence == 0 {
      try Task.checkCancellation()
      time.advance()
    }
    node.stop()
    _ = time.setAlarm(atNanoseconds: time.nanoseconds + 6_000_000_000) {}
    for _ in 0..<100 { time.advance() }
    #expect(await site.respond(to: probe).status == 503)
    await site.end()
  }

  @Test func `after the node's end there are errors, and no hanging`() async throws {
    let site = try Site()
    site.node.stop()
    #expect(await site.post("api/command", ["args": ["PING"]]).status == 503)
    #expect(await site.get("metrics").status == 503)
  }
}
