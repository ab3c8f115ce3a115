import SampleSupport
import Tern
import TernEngine
import TestSupport
import Testing

@Suite(.long, .serialized, .timeLimit(.minutes(10))) struct SecureClusterTests {
  @Test func `members of an embedded cluster elect, forward and replicate with TLS alone`() async throws {
    let certificates = try TestCertificates()
    try certificates.make("server", hosts: "DNS:localhost")
    let trio = try await NodeTrio(isFirstKillable: false, certificates)
    let first = try await trio.leader()
    let follower = try #require(trio[(first + 1) % 3])
    try await follower.keyspace.set("a", "1")

    // Nodes and their sentinels refuse clients without TLS.
    for port in [trio.ports[first], trio.ports[first] + 3] {
      let stranger = try await RedisConnection.connect(to: .loopback(port))
      #expect(try await stranger.send("PING").text?.contains("accepts only TLS connections") == true)
    }

    try await trio.stop(first)
    let second = try await trio.leader()
    #expect(second != first)
    let other = try #require(trio[3 - first - second])
    #expect(try await other.keyspace.get("a", as: String.self) == "1")
    try await trio.start(first)
    _ = try await trio.leader()
    try await trio.end()
  }
}
