import TernNode
import TernTLS
import TestSupport
import Testing

@testable import TernDrivers

/// The server's name, as a client sends and checks it.
@Suite struct ServerNameTests {
  private let certificates: TestCertificates
  private let settings: TLSSettings

  init() throws {
    certificates = try TestCertificates()
    try certificates.make("server", hosts: "DNS:cache.example.com,DNS:*.nodes.example.com,IP:127.0.0.2,IP:::1")
    settings = StreamPair.settings(certificates)
  }

  private func step(to host: String, cluster: [String] = [], check: TLSNameCheck = .auto) throws -> HandshakeStep {
    var client: TLSSettings = settings
    client.nameCheck = check
    return try StreamPair(client: client, server: settings, host: host, aliases: cluster).shakeHands().client
  }

  @Test func `a certificate is accepted for its names and addresses only`() throws {
    for host in ["cache.example.com", "CACHE.example.com.", "a.nodes.example.com", "127.0.0.2", "::1"] {
      #expect(try step(to: host) == .finished, "\(host)")
    }
    for host in ["example.com", ".example.com", "a.b.nodes.example.com", "127.0.0.1", "server"] {
      #expect(
        try step(to: host)
          == .failed("certificate verify failed: the certificate is not for \(host) (see 'tern-tls-check-names')"))
      #expect(try step(to: host, check: .no) == .finished, "\(host)")
    }
  }

  @Test func `a cluster's server that announces an address may show the cluster's name`() throws {
    #expect(try step(to: "127.0.0.9", cluster: ["cache.example.com"]) == .finished)
    #expect(try step(to: "127.0.0.9", cluster: ["other.example.com", "127.0.0.2"]) != .finished)
    #expect(try step(to: "other.example.com", cluster: ["cache.example.com"]) != .finished)
  }

  @Test func `a member's certificate must be for its address, unless it shares a name with ours, or has none`() throws {
    try certificates.make("printer", hosts: "DNS:printer.example.com,IP:127.0.0.3,IP:::1")
    try certificates.make("sibling", hosts: "DNS:cache.example.com,DNS:cache-2.example.com")
    try certificates.make("nameless", hosts: "URI:spiffe://example.com/node")
    func accepts(_ name: String, at host: String, _ change: (inout TLSSettings) -> Void = { _ in }) throws -> Bool {
      var client = settings
      change(&client)
      let server = StreamPair.settings(certificates, name)
      return try StreamPair(client: client, server: server, host: host, isMember: true).shakeHands().client == .finished
    }
    #expect(try !accepts("printer", at: "10.0.0.1"))
    #expect(try accepts("printer", at: "127.0.0.3"))
    #expect(try accepts("printer", at: "10.0.0.1") { $0.nameCheck = .no })
    for name in ["server", "sibling", "nameless"] {
      #expect(try accepts(name, at: "10.0.0.1"))
      #expect(try !accepts(name, at: "10.0.0.1") { $0.nameCheck = .yes })
      #expect(try !accepts(name, at: "10.0.0.1") { $0.trustsSystem = true })
    }
  }

  @Test func `a host name is sent as SNI, and an address is not`() throws {
    for (host, isSent) in [("cache.example.com", true), ("127.0.0.2", false)] {
      let pair: StreamPair = try StreamPair(client: settings, server: settings, host: host)
      let hello: [UInt8] = StreamPair.records { _ = pair.client.shakeHands(StreamPair.nothing, records: $0) }
      #expect(hello.contains(Array(host.utf8)) == isSent)
    }
  }
}
