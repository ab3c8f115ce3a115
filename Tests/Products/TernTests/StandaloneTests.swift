import Tern
import TestSupport
import Testing

/// Synchronous calls work only while no failover can make them wrong.
@Suite struct StandaloneTests {
  private func expectRefusal(of db: StandaloneKeyspace, on node: Node, because reason: String) {
    let calls: [() throws -> Void] = [
      { _ = try node.standalone() }, { try db.set("key", "late") }, { _ = try db.get("key", as: String.self) },
      { _ = try db.lifetime(of: "key") }, { _ = try db.strlen("key") }, { try db.read { _ in } },
      { try db.write { _ in } },
    ]
    for (index, call) in calls.enumerated() {
      let error = #expect(throws: TernError.self, "call \(index)") { try call() }
      #expect(error?.code == .refused && error?.message.contains(reason) == true, "call \(index)")
    }
  }

  @Test func `a member of a cluster is refused, also before its start`() throws {
    let directory = try TemporaryDirectory()
    var configuration = Node.Configuration(port: 7001, directory: directory.path)
    configuration.cluster = .discovering(by: .names(["127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"]))
    let node = try Node(configuration: configuration)
    #expect(#expect(throws: TernError.self) { try node.standalone() }?.message.contains("member of a cluster") == true)
  }

  @Test func `calls throw while the node is a replica`() async throws {
    let (node, primary) = (
      try Node(configuration: .init(port: 0)),
      try Node(configuration: .init(port: 0, text: "repl-diskless-sync-delay 0"))
    )
    for each in [node, primary] { try each.start() }
    defer { for each in [node, primary] { each.stop() } }
    let (db, primaryData) = (try node.standalone(), try primary.standalone())
    try primaryData.set("key", "early")
    let client = try TestClient(port: try #require(node.port))
    try client.expectOK("REPLICAOF", "127.0.0.1", "\(try #require(primary.port))")
    expectRefusal(of: db, on: node, because: "is a replica")
    try await waitUntil("the sync") { (try? await node.keyspace.get("key", as: String.self)) == "early" }
    // A plain replica cannot replace its primary.
    try primaryData.set("key", "later")
    try client.expectOK("REPLICAOF", "NO", "ONE")
    try db.set("key", "own")
  }

  @Test func `calls throw once a sentinel has watched the node, also after it has gone`() async throws {
    let node = try Node(configuration: .init(port: 0))
    try node.start()
    defer { node.stop() }
    let db = try node.standalone()
    var sentinel: TestClient? = try TestClient(port: try #require(node.port))
    try sentinel?.command("SUBSCRIBE", "__sentinel__:hello")
    try await waitUntil("the refusal") { (try? db.exists("key")) == nil }
    withExtendedLifetime(sentinel) {}
    sentinel = nil
    try await waitUntil("the end of the subscription") { try await node.keyspace.pubsubChannels().isEmpty }
    expectRefusal(of: db, on: node, because: "watched by sentinels")
  }
}
