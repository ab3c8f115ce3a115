import TernDrivers
import TernEngine
import TernNode
import TestSupport
import Testing

@testable import Tern
@testable import TernSimulation
@testable import TernTesting

@Suite(.timeLimit(.minutes(5))) struct LargeValueTests {
  @Test func `the rest of a refused value is not taken for a TLS handshake`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let client = try TestClient(port: try #require(node.port))
    // Otherwise the next tick would replace the limit.
    try client.expectOK("CONFIG", "SET", "maxmemory", "0")
    node.host.withCore {
      $0.reviewMemoryLimits()
      $0.engine.memory.writeLimit = WriteLimit(freeBytes: 0)
    }
    #expect(
      try client.command("SET", "k", String(repeating: "\u{16}", count: 2_000_000)).text?.hasPrefix("OOM a request")
        == true)
    try client.expectOK("SET", "k", "short")
  }

  @Test(arguments: [true, false]) func `no call writes a value that does not fit into memory`(isLeader: Bool)
    async throws
  {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let instance = try #require(cluster.instances.first { $0.isLeader == isLeader })
    _ = try await instance.keyspace.update(Key<String>("own")) { $0 = "short" }
    try cluster.running(instance.name).memoryBytes = 8 << 20
    cluster.advance(by: .milliseconds(200))
    let large = String(repeating: "x", count: 1_100_000)
    let calls: [() async throws -> Void] = [
      { _ = try await instance.keyspace.run(.command("SET", "k", large)) },
      { _ = try await instance.keyspace.update(Key<String>("own")) { $0 = large } },
      { try await instance.keyspace.transaction { try $0.set("k", large) } },
      { try await instance.keyspace.transaction { _ = try $0.append("k", large) } },
      { try await instance.keyspace.transaction { _ = try $0.rpush("k", elements: ["a", large]) } },
      {
        try await instance.keyspace.transaction { _ = try $0.execute(KeyspaceRequest("SETNX").value("k").value(large)) }
      },
      {
        try await instance.keyspace.transaction {
          for i in 0..<11 { try $0.set("k\(i)", String(large.prefix(100_000))) }
        }
      },
    ]
    for call in calls { #expect(await failure { try await call() }.hasPrefix("refused: OOM a request of at least 11")) }
    #expect(try await instance.keyspace.update(Key<String>("own")) { $0?.append("er") } == "shorter")
  }
}
