import Tern
import TernEngine
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(2))) struct UnixSocketTests {
  @Test func `a node that listens on a unix socket alone is talked to over it, as over a port`() async throws {
    let folder = TemporaryFolder()
    defer { withExtendedLifetime(folder) {} }
    var configuration = Node.Configuration(directory: folder.path, password: "secret")
    configuration.unixSocket = folder.path + "/socket"
    let node = try started(configuration)
    #expect(node.port == nil)
    let before = try await node.keyspace.snapshot()
    let client = try TestClient(path: folder.path + "/socket")
    #expect(try client.command("GET", "name").text?.hasPrefix("NOAUTH") == true)
    #expect(try client.command("AUTH", "secret").text == "OK")
    #expect(try client.command("SET", "name", "Ada").text == "OK")
    #expect(try node.standalone().get("name", as: String.self) == "Ada")
    #expect(try before.get("name", as: String.self) == nil)
    try node.standalone().increment("n", by: 41)
    #expect(try client.command("INCR", "n") == .integer(42))
    #expect(try client.command("CLIENT", "INFO").text?.contains("\(folder.path)/socket:0") == true)
    let other = try TestClient(path: folder.path + "/socket")
    #expect(try other.command("AUTH", "secret").text == "OK")
    #expect(try other.command("GET", "n").text == "42")
    node.stop()
    // The connections have ended, and the socket is closed.
    #expect(throws: (any Error).self) { try client.command("PING") }
    #expect(throws: (any Error).self) { try TestClient(path: folder.path + "/socket") }
  }
}
