import TernDrivers
import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernTLS

@Suite struct SecureStreamTests {
  private let certificates: TestCertificates

  init() throws {
    certificates = try TestCertificates()
    try certificates.make("server")
  }

  private func pair(_ change: (inout TLSSettings, inout TLSSettings) throws -> Void = { _, _ in }) throws -> StreamPair
  {
    var client = StreamPair.settings(certificates)
    var server = client
    try change(&client, &server)
    return try StreamPair(client: client, server: server)
  }

  @Test(arguments: [1, 7, 1000, Int.max])
  func `bytes arrive as they were sent, however the records are cut`(pieceBytes: Int) throws {
    let pair = try pair()
    pair.pieceBytes = pieceBytes
    let steps = pair.shakeHands()
    #expect(steps.client == .finished && steps.server == .finished)
    // More than one record.
    let long = (0..<40_000).map { UInt8(truncatingIfNeeded: $0 &* 31) }
    for bytes in [Array("PING\r\n".utf8), long, [0]] {
      let records = StreamPair.seal(bytes, pair.client)
      #expect(records.count > bytes.count && !records.elementsEqual(bytes))
      let opened = pair.open(records, pair.server)
      #expect(opened.bytes == bytes && opened.end == nil)
      #expect(pair.open(StreamPair.seal(bytes, pair.server), pair.client).bytes == bytes)
    }
  }

  @Test func `bytes that do not fit into the buffer are returned by the next call`() throws {
    let pair = try pair()
    _ = pair.shakeHands()
    let bytes = (0..<50_000).map { UInt8(truncatingIfNeeded: $0 &* 7) }
    let records =
      StreamPair.seal(Array(bytes[..<100]), pair.client) + StreamPair.seal(Array(bytes[100...]), pair.client)
    #expect(pair.open(records, pair.server, roomBytes: 33).bytes == bytes)
    #expect(!pair.server.holdsInput)
  }

  @Test func `bytes that were peeked at are returned again, by peek and by open`() throws {
    let pair = try pair()
    _ = pair.shakeHands()
    let request = Array("PING\r\n".utf8)
    let records = StreamPair.seal(request, pair.client)
    func returned(_ call: (UnsafeMutableRawBufferPointer, ReplyBuffer) -> OpenedInput) -> [UInt8]? {
      var room = [UInt8](repeating: 0, count: 100)
      var opened = OpenedInput.nothing
      _ = StreamPair.records { buffer in opened = room.withUnsafeMutableBytes { call($0, buffer) } }
      guard case .bytes(let count) = opened else { return nil }
      return Array(room[..<count])
    }
    #expect(
      returned { room, buffer in records.withUnsafeBytes { pair.server.peek($0, into: room, records: buffer) } }
        == request)
    #expect(returned { pair.server.peek(StreamPair.nothing, into: $0, records: $1) } == request)
    #expect(pair.server.holdsInput)
    #expect(returned { pair.server.open(StreamPair.nothing, into: $0, records: $1) } == request)
    #expect(!pair.server.holdsInput)
  }

  @Test func `the end is reported after the bytes before it`() throws {
    let pair = try pair()
    _ = pair.shakeHands()
    let records = StreamPair.seal([1, 2, 3], pair.client) + StreamPair.records { pair.client.end(records: $0) }
    let opened = pair.open(records, pair.server)
    #expect(opened.bytes == [1, 2, 3] && opened.end == .ended)
  }

  @Test func `a changed record ends the connection`() throws {
    let pair = try pair()
    _ = pair.shakeHands()
    var records = StreamPair.seal([1, 2, 3], pair.client)
    records[records.count - 1] ^= 1
    let opened = pair.open(records, pair.server)
    #expect(opened.bytes == [] && opened.end == .failed("decryption failed or bad record mac"))
  }

  // MARK: certificates

  @Test func `an expired or foreign certificate is refused, and both sides name the reason`() throws {
    try certificates.make("old", isExpired: true)
    let foreign = try TestCertificates()
    try foreign.make("server")
    let refused = [
      ("old", certificates, "certificate has expired"), ("server", foreign, "unable to get local issuer certificate"),
    ]
    for (file, from, reason) in refused {
      // The client's.
      let strange = try pair { client, _ in
        client.certFile = from.certificate(file)
        client.keyFile = from.key(file)
      }
      #expect(strange.shakeHands().server == .failed("certificate verify failed: \(reason)"))
      // The server's.
      let server = try pair { _, server in
        server.certFile = from.certificate(file)
        server.keyFile = from.key(file)
      }
      let steps = server.shakeHands()
      #expect(steps.client == .failed("certificate verify failed: \(reason)"))
      guard case .failed(let alert) = steps.server else {
        Issue.record("the server got no alert: \(steps.server)")
        continue
      }
      #expect(alert.contains("alert"))
    }
  }

  @Test func `a client without a certificate is refused only if one is required`() throws {
    for (authentication, isAccepted) in [(TLSClientAuthentication.yes, false), (.optional, true), (.no, true)] {
      let pair: StreamPair = try pair { client, server in
        (client.certFile, client.keyFile) = (nil, nil)
        server.authClients = authentication
      }
      let step = pair.shakeHands().server
      #expect(step == (isAccepted ? .finished : .failed("peer did not return a certificate")), "\(authentication)")
      #expect(pair.server.peerNames == nil)
    }
  }

  @Test func `the names in a client's certificate can be read`() throws {
    try certificates.make("ada", commonName: "Ada Lovelace", uri: "urn:user:ada")
    let pair = try pair { client, _ in
      client.clientCertFile = certificates.certificate("ada")
      client.clientKeyFile = certificates.key("ada")
    }
    #expect(pair.shakeHands().server == .finished)
    #expect(
      pair.server.peerNames
        == CertificateNames(commonName: Array("Ada Lovelace".utf8), uris: [Array("urn:user:ada".utf8)]))
  }

  // MARK: settings

  @Test func `settings that cannot be used are named, and nothing ends the process`() throws {
    try certificates.make("other")
    try certificates.run(["rsa", "-aes256", "-passout", "pass:secret", "-in", try rsaKey(), "-out", "locked.key"])
    func complaint(_ change: (inout TLSSettings) -> Void) -> String {
      var settings = StreamPair.settings(certificates)
      change(&settings)
      do throws(TLSError) {
        _ = try OpenSSLLibrary().identity(settings, serves: true, in: "/")
        return "none"
      } catch {
        return error.description
      }
    }
    #expect(complaint { _ in } == "none")
    #expect(complaint { $0.certFile = nil } == "No tls-cert-file configured!")
    #expect(complaint { $0.keyFile = nil } == "No tls-key-file configured!")
    #expect(complaint { $0.caCertFile = nil }.hasPrefix("Either tls-ca-cert-file or tls-ca-cert-dir must be specified"))
    #expect(complaint { $0.certFile = "/no/file" }.hasPrefix("Failed to load certificate: /no/file: "))
    #expect(complaint { $0.certFile = $0.keyFile }.contains("no start line"))
    #expect(complaint { $0.keyFile = certificates.key("other") }.contains("key values mismatch"))
    #expect(
      complaint { $0.caCertFile = "/no/file" }.hasPrefix(
        "Failed to configure ca certificate(s) file/directory: /no/file: "))
    #expect(complaint { $0.protocols = "TLSv9" }.hasPrefix("Invalid tls-protocols specified."))
    #expect(complaint { $0.ciphers = "NOSUCH" }.hasPrefix("Failed to configure ciphers: NOSUCH: "))
    #expect(complaint { $0.ciphersuites = "NOSUCH" }.hasPrefix("Failed to configure ciphersuites: NOSUCH: "))
    #expect(
      complaint { $0.dhParamsFile = "/no/file" } == "Failed to load DH params file: /no/file: No such file or directory"
    )
    #expect(
      complaint { $0.keyFile = certificates.key("rsa") }.hasSuffix(
        "it is not the key of \(certificates.certificate("server"))"))
    #expect(complaint { $0.ciphers = "DEFAULT:!MEDIUM" } == "none")
    for password in [nil, "wrong"] {
      #expect(
        complaint {
          $0.keyFile = certificates.key("locked")
          $0.keyFilePass = password
        }.hasPrefix("Failed to load private key: \(certificates.key("locked")): "))
    }
    #expect(
      complaint {
        $0.certFile = certificates.certificate("rsa")
        $0.keyFile = certificates.key("locked")
        $0.keyFilePass = "secret"
      } == "none")
  }

  /// Makes `rsa.key` and `rsa.crt`; older formats of encrypted keys are for RSA.
  private func rsaKey() throws -> String {
    let request = ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=rsa"]
    try certificates.run(request + ["-keyout", "rsa.key", "-out", "rsa.crt"])
    return "rsa.key"
  }

  @Test func `two sides without a common protocol report it`() throws {
    let pair = try pair { client, server in
      client.protocols = "TLSv1.2"
      server.protocols = "TLSv1.3"
    }
    let steps = pair.shakeHands()
    #expect(steps.server == .failed("unsupported protocol"))
    #expect(steps.client == .failed("tlsv1 alert protocol version"))
  }
}
