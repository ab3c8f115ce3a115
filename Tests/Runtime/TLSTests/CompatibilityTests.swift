import Foundation
import TernDrivers
import TernNode
import TestSupport
import Testing

/// Keys, certificates and cipher settings that redis-server accepts.
@Suite struct CompatibilityTests {
  private let certificates: TestCertificates

  init() throws {
    certificates = try TestCertificates()
    try certificates.make("server")
  }

  /// Makes `name.key` and `name.crt`, which is self-signed without an issuer.
  private func make(
    _ name: String, key: String = "ed25519", issuer: String? = "ca", extension: String = "basicConstraints=CA:FALSE"
  ) throws {
    let signing: String = issuer.map { "-CA \($0).crt -CAkey \($0).key" } ?? ""
    let words: String =
      "req -x509 -config /dev/null -days 2 -nodes -newkey \(key) -keyout \(name).key -out \(name).crt -subj "
      + "/CN=\(name) -addext subjectAltName=DNS:localhost -addext \(`extension`) \(signing)"
    try certificates.run(words.split(separator: " ").map(String.init))
  }

  private func expectAccepted(
    client: TLSSettings, server: TLSSettings, sourceLocation: SourceLocation = #_sourceLocation
  ) throws {
    let steps: (client: HandshakeStep, server: HandshakeStep) = try StreamPair(client: client, server: server)
      .shakeHands()
    #expect(steps.client == .finished && steps.server == .finished, sourceLocation: sourceLocation)
  }

  @Test(arguments: ["rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-521", "ed25519"], ["TLSv1.2", "TLSv1.3"])
  func `both sides may have any kind of key`(key: String, version: String) throws {
    try make("node", key: key)
    var settings: TLSSettings = StreamPair.settings(certificates, "node")
    settings.protocols = version
    try expectAccepted(client: settings, server: settings)
  }

  @Test func `one self-signed certificate can serve everybody, although it may not sign others`() throws {
    try make("node", issuer: nil, extension: "keyUsage=critical,digitalSignature")
    var settings: TLSSettings = StreamPair.settings(certificates, "node")
    settings.caCertFile = settings.certFile
    try expectAccepted(client: settings, server: settings)
  }

  @Test func `the authority's file completes a chain for peers that know only the root`() throws {
    try make("middle", extension: "basicConstraints=critical,CA:TRUE")
    try make("node", issuer: "middle")
    let bundle: String = try ["ca", "middle"].map {
      try String(contentsOfFile: certificates.certificate($0), encoding: .utf8)
    }.joined()
    try bundle.write(toFile: certificates.certificate("bundle"), atomically: true, encoding: .utf8)
    var node: TLSSettings = StreamPair.settings(certificates, "node")
    node.caCertFile = certificates.certificate("bundle")
    try expectAccepted(client: StreamPair.settings(certificates), server: node)
    try expectAccepted(client: node, server: StreamPair.settings(certificates))
  }

  @Test func `a key may be encrypted with scrypt`() throws {
    try certificates.run([
      "pkcs8", "-topk8", "-scrypt", "-passout", "pass:secret", "-in", "server.key", "-out", "locked.key",
    ])
    var settings: TLSSettings = StreamPair.settings(certificates)
    (settings.keyFile, settings.keyFilePass) = (certificates.key("locked"), "secret")
    try expectAccepted(client: settings, server: settings)
  }

  @Test func `old protocols work if they are asked for`() throws {
    var settings: TLSSettings = StreamPair.settings(certificates)
    settings.protocols = "TLSv1.1"
    try expectAccepted(client: settings, server: settings)
  }

  @Test func `a file with DH parameters is read, and one without is refused`() throws {
    try certificates.run([
      "genpkey", "-genparam", "-algorithm", "DH", "-pkeyopt", "group:ffdhe3072", "-out", "group.pem",
    ])
    var settings: TLSSettings = StreamPair.settings(certificates)
    settings.dhParamsFile = certificates.folder + "/group.pem"
    try expectAccepted(client: settings, server: settings)
    settings.dhParamsFile = certificates.authority
    #expect { try StreamPair(client: settings, server: settings) } throws: {
      "\($0)".hasPrefix("Failed to load DH params file")
    }
  }

  @Test(arguments: [
    ("TLSv1.2", "ECDHE-ECDSA-AES128-SHA256", "DEFAULT:!CBC"),
    ("TLSv1.3", "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"),
  ])
  func `a cipher that the server excludes is refused`(version: String, offered: String, allowed: String) throws {
    let list: WritableKeyPath<TLSSettings, String?> = version == "TLSv1.2" ? \.ciphers : \.ciphersuites
    var server: TLSSettings = StreamPair.settings(certificates)
    server.protocols = version
    var client: TLSSettings = server
    client[keyPath: list] = offered
    try expectAccepted(client: client, server: server)
    server[keyPath: list] = allowed
    #expect(try StreamPair(client: client, server: server).shakeHands().server == .failed("no shared cipher"))
  }
}
