import Tern
import Testing

@Suite struct TLSConfigurationTests {
  @Test func `certificates are read from the environment`() throws {
    let configuration = try Node.Configuration(environment: [
      "TERN_TLS_CERTIFICATE": "a.crt", "TERN_TLS_KEY": "a.key", "TERN_TLS_KEY_PASSWORD": "secret",
      "TERN_TLS_AUTHORITY": "ca.crt",
      "TERN_TLS_CLIENT_CERTIFICATES": "optional",
    ])
    var tls = Node.Configuration.TLS(
      certificate: "a.crt", key: "a.key", authority: "ca.crt", clientCertificates: .optional)
    tls.keyPassword = "secret"
    #expect(configuration.tls == tls)
    #expect(!"\(tls)".contains("secret"))
    #expect(try Node.Configuration(environment: [:]).tls == nil)
  }

  @Test func `clients must show a certificate if there is an authority to check it`() {
    #expect(Node.Configuration.TLS(certificate: "a", key: "b", authority: "c").clientCertificates == .required)
    #expect(Node.Configuration.TLS(certificate: "a", key: "b").clientCertificates == .ignored)
  }

  @Test func `missing or unreadable files are configuration errors`() throws {
    var configuration = Node.Configuration(port: 0)
    configuration.tls = .init(certificate: "/no/file", key: "/no/key")
    let node = try Node(configuration: configuration)
    #expect { try node.start() } throws: { ($0 as? TernError)?.code == .configuration && "\($0)".contains("/no/file") }

    configuration.replicaOf = .init(host: "127.0.0.1", port: 1)
    #expect { try Node(configuration: configuration) } throws: { "\($0)".contains("'tls.authority' is missing") }
    #expect { try Node.Configuration(environment: ["TERN_TLS_CERTIFICATE": "a"]) } throws: {
      "\($0)".contains("TERN_TLS_KEY is missing")
    }
  }
}
