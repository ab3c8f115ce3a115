import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// The web console in a real browser.
@Suite(
  .long, .serialized, .timeLimit(.minutes(5)),
  .enabled(if: Browser.program != nil, "There is no browser; on Debian: apt-get install chromium-headless-shell"))
struct PageTests {
  /// Three members of a quorum, each with its page.
  private struct Trio {
    static let keys = ["greeting", "user:ada", "user:bob", "<script>alert('key')</script>"]
    var servers: [ServerProcess] = []
    let pages: [String]

    init(hasSentinels: Bool) async throws {
      let first = try FreePorts.consecutive(9)
      let ports = Array(first..<first + 3)
      let members = ports.map { "127.0.0.1:\($0)" }.joined(separator: " ")
      servers = try await withThrowingTaskGroup(of: ServerProcess.self) { group in
        for port in ports {
          let sentinel: [String] = [
            "tern-cluster trio", "tern-sentinel-port \(port + 3)", "tern-sentinel-down-after 2000",
          ]
          group.addTask {
            try await ServerProcess.start(
              .tern,
              configuration: (hasSentinels ? sentinel : []) + [
                "tern-join \(members)",
                "tern-console \(port + 6)", "tern-console-writes yes", "save ''", "slowlog-log-slower-than 0",
                "appendonly \(hasSentinels ? "no" : "yes")",
              ], port: port)
          }
        }
        return try await group.reduce(into: []) { $0.append($1) }
      }.sorted { $0.port < $1.port }
      pages = try servers.map { try $0.consoleLink() }
    }

    /// The index of the leader that all others follow.
    func leader(among indices: [Int] = [0, 1, 2]) async throws -> Int {
      try await waitUntil("a leader", within: .seconds(60)) { () -> Attempt<Int> in
        var leaders: [Int] = []
        for i in indices {
          let info = try await servers[i].info()
          if info["tern_state"] == "leader" {
            leaders.append(i)
          } else if info["master_link_status"] != "up" {
            return .missing(info.text)
          }
        }
        return leaders.count == 1 ? .done(leaders[0]) : .missing("\(leaders)")
      }
    }
  }

  @Test func `a search is paged, and a hit opens as a tree whose parts are read on demand`() async throws {
    let page: Int = try FreePorts.one()
    let server: ServerProcess = try await ServerProcess.start(.tern, configuration: ["tern-console \(page)"])
    let document: String = "{\"n\":25,\"<b>\\\"\":\"<b>x</b>\",\"id\":9007199254740993,\"long\":\(Array(1000..<1300))}"
    _ = try await server.connect().pipeline(
      [["FT.CREATE", "i", "ON", "JSON", "SCHEMA", "$.n", "AS", "n", "NUMERIC"], ["JSON.SET", "d", "$", document]]
        + (0..<25).map { ["JSON.SET", "d\($0)", "$", "{\"n\":\($0)}"] })
    let browser: Browser = try await Browser()
    func search(_ query: String) async throws {
      let input: String = "document.querySelector('.query input')"
      try await browser.run("\(input).value = \(Browser.quote(query)), \(input).dispatchEvent(new Event('input'))")
      try await browser.click(".query button")
    }
    try await browser.open(try server.consoleLink() + "#/search")
    try await browser.shows("26 documents", in: ".about span")
    try await search("*")
    try await browser.shows("1 to 20 of 26", in: ".pager span")
    try await browser.click(".pager button:last-of-type")
    try await browser.shows("21 to 26 of 26", in: ".pager span")
    try await search("@n:[")
    try await browser.shows("Syntax error", in: "[role=alert]")
    try await search("@n:[25 25]")
    try await browser.shows("1 to 1 of 1", in: ".pager span")
    try await browser.click(".hits a")
    for text in ["<b>x</b>", "9007199254740993"] { try await browser.shows(text, in: ".document code") }
    try await browser.click(".document [aria-expanded=false]")
    try await browser.shows("200 more", in: ".document .more")
    try await browser.click(".document .more")
    try await browser.shows("1199", in: ".document code")
    #expect(try await browser.run("document.querySelectorAll('main b').length") == "0")
    try await server.kill()
  }

  @Test func `every view shows the node's data while the leader is killed`() async throws {
    var trio = try await Trio(hasSentinels: true)
    let first = try await trio.leader()
    let writer = try await trio.servers[first].connect()
    _ = try await writer.pipeline([
      ["SET", Trio.keys[0], "hello <b>you</b>"], ["HSET", Trio.keys[1], "name", "Ada", "born", "1815"],
      ["RPUSH", Trio.keys[2], "one", "two"], ["SET", Trio.keys[3], "{\"id\":12345678901234567890}"],
    ])
    let own = (first + 1) % 3
    let server = trio.servers[own]
    let browser = try await Browser()
    try await browser.open(trio.pages[own])
    try await browser.shows("127.0.0.1:\(trio.servers[first].port)", in: ".node.leads")
    try await browser.shows("3 of 3 up", in: ".sentinels")
    // A follower shows its own data.
    try await browser.click("[data-view=keys]")
    try await browser.shows("\(Trio.keys.count) keys", in: ".progress")
    try await browser.click("[data-view=cluster]")

    try await trio.servers[first].kill()
    try await browser.shows("Down", in: ".node.down")
    let second = try await trio.leader(among: [0, 1, 2].filter { $0 != first })
    try await browser.shows("127.0.0.1:\(trio.servers[second].port)", in: ".node.leads:not(.down)")
    try await browser.shows("127.0.0.1:\(trio.servers[second].port)", in: ".failovers td")

    try await browser.click("[data-view=overview]")
    try await browser.shows("\(Trio.keys.count)", in: "#figure-keys .figure")
    let info = try await server.info("server")
    for field in ["process_id", "tcp_port", "redis_version", "config_file"] {
      try await browser.shows(info[field], in: ".facts dd")
    }

    try await browser.click("[data-view=keys]")
    try await browser.shows("\(Trio.keys.count) keys", in: ".progress")
    try await browser.shows(Trio.keys[3], in: ".tree .name")
    try await browser.run("location.hash = '#/keys/0/suser:ada'")
    for text in ["name", "Ada", "born", "1815"] { try await browser.shows(text, in: ".elements td") }
    try await browser.run("location.hash = '#/keys/0/sgreeting'")
    try await browser.shows("hello <b>you</b>", in: ".contents pre")
    try await browser.run("location.hash = '#/keys/0/s' + encodeURIComponent(\(Browser.quote(Trio.keys[3])))")
    try await browser.shows("12345678901234567890", in: ".contents .number")
    // Data is never taken for markup.
    #expect(try await browser.run("document.querySelectorAll('main script, main b').length") == "0")

    try await browser.click("[data-view=slow]")
    try await browser.shows("INFO", in: ".commands th")
    try await browser.shows("INFO", in: ".slow code")

    try await browser.click("[data-view=console]")
    try await type("HGET user:ada name", browser)
    try await browser.shows("Ada", in: ".exchange .reply")
    try await type("LLEN user:ada", browser)
    try await browser.shows("WRONGTYPE", in: ".exchange .bad")

    // The page's own node ends, and returns.
    try await server.kill()
    try await browser.shows("127.0.0.1:\(server.port) does not answer", in: ".banner")
    try await browser.shows("127.0.0.1:\(trio.servers[(own + 1) % 3].port)", in: ".banner a")
    trio.servers[own] = try await server.restarted()
    _ = try await waitUntil("the page to connect again", within: .seconds(60)) { () -> Attempt<Bool> in
      try await browser.run("document.querySelector('.banner') === null") == "true"
        ? .done(true) : .missing("the banner is there")
    }
    #expect(browser.complaints == [])
    try await ServerProcess.kill(trio.servers)
  }

  @Test func `a follower's page shows the diagnosis, and makes another member the leader`() async throws {
    let trio: Trio = try await Trio(hasSentinels: false)
    let first: Int = try await trio.leader()
    let browser: Browser = try await Browser()
    try await browser.open(trio.pages[(first + 1) % 3])
    try await browser.shows("SAFE: the cluster takes writes", in: "section[aria-label=Members] p")
    // Each instance once, although it has an id and an address.
    #expect(try await browser.run("document.querySelectorAll('.node').length") == "3")
    try await browser.click("table[aria-label=Members] td button:not(:only-child)")
    try await browser.shows("takes over", in: "dialog[open] p")
    try await browser.click("dialog[open] button[value=yes]")
    try await browser.shows("Done.", in: "#notice")
    #expect(try await trio.leader() != first && browser.complaints == [])
    try await ServerProcess.kill(trio.servers)
  }

  private func type(_ command: String, _ browser: Browser) async throws {
    try await browser.shows("Run", in: ".prompt button")
    try await browser.run(
      """
      (() => {
        const input = document.getElementById("command");
        input.value = \(Browser.quote(command));
        input.dispatchEvent(new Event("input"));
        input.form.requestSubmit();
      })()
      """)
  }

  @Test func `the page changes data, splits words as the server does, and stays small with a million keys`()
    async throws
  {
    let port = try FreePorts.consecutive(2)
    let server = try await ServerProcess.start(
      .tern, configuration: ["tern-console \(port + 1)", "tern-console-writes yes"], port: port)
    let browser = try await Browser((390, 800))
    try await browser.open(try server.consoleLink() + "#/keys/0/scounter")
    try await browser.shows("does not exist", in: ".value")
    _ = try await server.ask("SET", "counter", "1")
    try await browser.run("location.hash = '#/keys/0/s'")
    try await browser.shows("(empty name)", in: ".key-name")
    try await browser.run("location.hash = '#/keys/0/scounter'")
    try await browser.click(".value .edit")
    // Another client is faster.
    _ = try await server.ask("SET", "counter", "2")
    try await save("3", browser)
    try await browser.shows("Not saved", in: "#notice")
    #expect(try await server.ask("GET", "counter").text == "2")
    try await save("4", browser)
    try await browser.shows("Saved", in: "#notice")
    #expect(try await server.ask("GET", "counter").text == "4")

    let lines = [
      "get a", "  set \"a b\" 'c d'  ", "set \"\\x00\\xff\\n\" ''", "echo 'it\\'s' \"\\q\" é🐦", "echo \"a\"b",
      "echo 'a", "a\"b c\"", "",
      "\\x41 '\\n'",
    ]
    for line in lines {
      let expected =
        QuotedArguments.split(line.utf8).map { $0.map { Data($0).base64EncodedString() }.joined(separator: " ") }
        ?? "an error"
      let script = """
        import("/assets/bytes.js").then(({ words, toBytes }) => {
          try {
            return words(\(Browser.quote(line))).map((word) => btoa(String.fromCharCode(...toBytes(word)))).join(" ");
          } catch {
            return "an error";
          }
        })
        """
      #expect(try await browser.run(script) == expected, "\(line)")
    }

    let counts = try await browser.run(
      """
      import("/assets/tree.js").then(({ KeyTree }) => {
        const tree = new KeyTree();
        for (let i = 0; i < 1e6; i++) tree.add(i % 2 ? `user:${i}` : `page:${i}:${i % 7}`);
        const [page, user] = [...tree.root.sort().folders.values()];
        return [tree.root.count, user.count, user.keys.length, page.count, page.folders.size, tree.known.size < 5000];
      })
      """)
    #expect(counts == "1000000,500000,1000,500000,1000,true")
    #expect(browser.complaints == [])
    try await server.kill()
  }

  private func save(_ text: String, _ browser: Browser) async throws {
    try await browser.shows("Save", in: ".editor button")
    try await browser.run(
      """
      (() => {
        const field = document.querySelector(".editor textarea");
        field.value = \(Browser.quote(text));
        field.dispatchEvent(new Event("input"));
        field.form.requestSubmit();
      })()
      """)
  }
}

extension ServerProcess {
  fileprivate func consoleLink() throws -> String {
    String(try #require(log.matches(of: /Web console: (\S+)/).last).1)
  }
}
