import Tern
import TernEngine
import TestSupport
import Testing

/// What a node does for any optional module.
@Suite struct NodeModuleTests {
  private static let tally: NodeModule = NodeModule(name: "tally") { TallyModule.commands() }

  private func start(
    hasModule: Bool = true, in directory: TemporaryDirectory? = nil, following primary: Node? = nil, _ text: String = ""
  ) throws -> (node: Node, client: TestClient) {
    var configuration: Node.Configuration = Node.Configuration(port: 0, directory: directory?.path)
    configuration.text = "repl-diskless-sync-delay 0\nenable-debug-command yes\n" + text
    configuration.replicaOf = primary?.port.map { .init(host: "127.0.0.1", port: $0) }
    configuration.modules = hasModule ? [Self.tally, Self.tally] : []
    let node: Node = try started(configuration)
    return (node, try TestClient(port: node.port ?? 0))
  }

  private func contents(_ client: TestClient) throws -> String {
    "\(try client.command("TALLY.GET", "t").integerValue ?? -1) \(try client.command("TALLY.LIST").text ?? "")"
  }

  // MARK: files

  @Test(
    arguments: ["appendonly no\nsave 100 1", "aof-use-rdb-preamble yes", "aof-use-rdb-preamble no"], [true, false])
  func `values and definitions are saved, and a node without the module refuses them`(settings: String, hasValue: Bool)
    throws
  {
    let directory: TemporaryDirectory = try TemporaryDirectory()
    var (node, client) = try start(in: directory, settings)
    try client.expectOK(hasValue ? "TALLY.ADD" : "SET", "t", "7")
    if !hasValue { for name in ["a", "b"] { try client.expectOK("TALLY.DEFINE", name) } }
    let expected: String = hasValue ? "7 " : "-1 a b"
    for option in ["MERGE", "NOFLUSH"] { try client.expectOK("DEBUG", "RELOAD", option) }
    #expect(try contents(client) == expected)
    try blockUntil("a rewrite") { try client.command("BGREWRITEAOF").text?.contains("started") == true }
    try blockUntil("its end") { try client.info()["aof_rewrite_in_progress"] == "0" }
    node.stop()
    let error: TernError? = #expect(throws: TernError.self) { try start(hasModule: false, in: directory, settings) }
    #expect(error?.message.lowercased().contains("'tally") == true, "\(String(describing: error))")
    (node, client) = try start(in: directory, settings)
    #expect(try contents(client) == expected)
    node.stop()
  }

  @Test func `snapshots, payloads, users and renamed commands know the module`() async throws {
    let (node, client) = try start("rename-command tally.list names\nuser reader on nopass ~* +tally.get")
    defer { node.stop() }
    try client.expectOK("TALLY.ADD", "t", "7")
    let snapshot: Tern.Snapshot = try await node.keyspace.snapshot()
    try client.command(["RESTORE", "u", "0"].map { Array($0.utf8) } + [client.command("DUMP", "t").bytes ?? []])
    try client.expectOK("TALLY.ADD", "t", "1")
    #expect(try snapshot.read { try $0.command("TALLY.GET", "t").integer } == 7)
    #expect(try client.command("TALLY.GET", "u") == .integer(7) && client.command("NAMES").text == "")
    #expect(try client.command("MODULE", "LIST").elements?.compactMap { $0["name"]?.text } == ["bf", "tally"])
  }

  @Test func `a line that loads a missing module says what to add`() throws {
    try start("loadmodule /opt/redis-stack/lib/redisbloom.so").node.stop()
    for line in ["loadmodule /usr/local/lib/redis/modules/redisearch.so MAXSEARCHRESULTS 10000", "search-timeout 100"] {
      #expect(
        #expect(throws: TernError.self) { try start(line) }?.message.contains("add .search (product TernSearch)")
          == true)
    }
  }

  // MARK: replicas

  @Test(arguments: [["TALLY.ADD", "t", "7"], ["TALLY.DEFINE", "a"]])
  func `a replica without the module is refused before it gets a write`(write: [String]) throws {
    let (primary, client) = try start()
    let (lacking, other) = try start(hasModule: false, following: primary)
    defer { for node in [lacking, primary] { node.stop() } }
    try client.expectOK("SET", "k", "v")
    try blockUntil("the replica") { try other.command("GET", "k").text == "v" }
    try client.command(write)
    try client.expectOK("SET", "k", "later")
    let (equal, third) = try start(following: primary)
    defer { equal.stop() }
    try blockUntil("a full sync") { try contents(third) == contents(client) }
    try blockUntil("a refusal") { try client.info()["errorstat_NOMASTERLINK"] != nil }
    #expect(try client.info()["connected_slaves"] == "1")
    #expect(try other.command("GET", "k").text == "v" && other.info()["tern_diverged"] == nil)
  }

  /// Redis's handshake does not show its modules.
  @Test func `a Redis gets a write only after it has loaded an RDB with the module's data`() throws {
    let (primary, client) = try start()
    defer { primary.stop() }
    func sync(_ id: String, _ offset: Int) throws -> (link: TestClient, answer: [Substring]) {
      let link: TestClient = try TestClient(port: primary.port ?? 0)
      try link.expectOK("REPLCONF", "listening-port", "1", "capa", "psync2")
      let answer: [Substring] = try link.command("PSYNC", id, "\(offset + 1)").text?.split(separator: " ") ?? []
      try blockUntil("the transfer") { try client.info().fields.contains { $0.value.contains("state=online") } }
      return (link, answer)
    }
    func offset() throws -> Int { Int(try client.info()["master_repl_offset"] ?? "") ?? 0 }
    func drop() throws { try client.command("CLIENT", "KILL", "TYPE", "replica") }
    var (link, answer) = try sync("?", -2)
    let (id, before): (String, Int) = (String(answer[1]), try offset())
    try client.expectOK("TALLY.ADD", "t", "1")
    #expect(
      try client.info()["connected_slaves"] == "0" && !link.readToEnd(orUntil: .max).contains(Array("TALLY".utf8)))
    (link, answer) = try sync(id, before)
    #expect(answer.first == "FULLRESYNC")
    let loaded: Int = try offset()
    try client.expectOK("TALLY.ADD", "t", "1")
    #expect(try client.info()["connected_slaves"] == "1")
    try drop()
    (link, answer) = try sync(id, loaded)
    #expect(answer.first == "CONTINUE")
    // It has not loaded that RDB after all.
    try drop()
    (link, answer) = try sync(id, before)
    #expect(answer.first == "FULLRESYNC")
  }

  // MARK: reads on snapshots

  @Test func `reads wait for newer snapshots, pass a slow one, and count like other commands`() throws {
    let (node, client) = try start("slowlog-log-slower-than 0\nclient-output-buffer-limit normal 1mb 0 0")
    // This would not return if the last endless read were not cancelled.
    defer { node.stop() }
    let others: [TestClient] = try (0..<20).map { _ in try TestClient(port: node.port ?? 0) }
    try others[0].send("TALLY.READ", "endless")
    // More than there are threads.
    for other in others.dropFirst() {
      try other.send(RESPCommand.encode("TALLY.READ", "1") + RESPCommand.encode("PING"))
    }
    #expect(
      try client.command("TALLY.READ", "0") == .integer(0)
        && client.command("TALLY.READ", "fail").text == "OOPS as asked")
    #expect(try client.command("SLOWLOG", "GET", "1").elements?.first?.elements?[3].elements?.last?.text == "fail")
    try client.expectOK("SET", "k", "v")
    for other in others.dropFirst() { #expect(try other.receive() == .integer(1) && other.receive().text == "PONG") }
    let info: InfoText = try client.info()
    #expect(info["errorstat_OOPS"] == "count=1" && info["cmdstat_tally.read"]?.contains("failed_calls=1") == true)
    try others[1].send("TALLY.READ", "large")
    #expect(try others[1].receiveOrEnd() == nil && client.info()["client_output_buffer_limit_disconnections"] == "1")
    // Reads of clients that are gone free their threads.
    for other in others.dropFirst(2) { try other.send("TALLY.READ", "endless") }
    try blockUntil("their arrival") { try client.command("CLIENT", "LIST").text?.ranges(of: "flags=b").count == 19 }
    try client.command("CLIENT", "KILL", "TYPE", "normal")
    #expect(try client.command("TALLY.READ", "0") == .integer(1))
    try client.send("TALLY.READ", "endless")
  }
}
