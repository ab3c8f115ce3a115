import TernEngine
import TernNode
import TernTLS
import TestSupport
import Testing

@testable import TernDrivers

@Suite(.timeLimit(.minutes(3))) struct ToolConnectionTests {
  /// The reply to PING from a tool without a certificate, or why there is none.
  private func ping(serverSettings: String) throws -> String {
    let certificates = try TestCertificates()
    try certificates.make("server")
    let server = try SecureHost(certificates, serverSettings)
    defer { withExtendedLifetime((server, certificates)) {} }
    let lines: String = "tls-replication yes\ntls-ca-cert-file \(certificates.authority)\n"
    let configuration = try TernNode.Configuration.parse(
      Array(lines.utf8), environment: ConfigurationFiles.environment(product: "Tern"))
    let connection = try ToolConnection(
      to: ServerAddress(host: "127.0.0.1", port: server.port), configuration, tls: OpenSSLLibrary())
    switch connection.send(RESPCommand.encode("PING"))() {
    case .success(let reply): return reply.text ?? ""
    case .failure(let failure): return failure.reason
    }
  }

  @Test func `a tool without a certificate gets a hint if the server requires one`() throws {
    let refusal: String = try ping(serverSettings: "tls-auth-clients yes")
    #expect(refusal.hasSuffix("add --tls-cert-file and --tls-key-file"))
    let reply: String = try ping(serverSettings: "tls-auth-clients no")
    #expect(reply == "PONG")
  }
}
