import Foundation
import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernDrivers

@Suite(.timeLimit(.minutes(3))) struct SecureHostTests {
  private let certificates: TestCertificates

  init() throws {
    certificates = try TestCertificates()
    try certificates.make("server")
    try certificates.make("ada")
  }

  private func settings(_ name: String = "ada") -> TLSSettings { StreamPair.settings(certificates, name) }

  /// Runs redis-cli and returns its output.
  private func redisCLI(_ port: Int, _ words: String..., certificate: String? = "ada", input: Data? = nil) throws
    -> String
  {
    let arguments = ["-p", "\(port)"] + (certificate.map(certificates.clientArguments) ?? []) + words
    guard let input else { return try RedisProgram.commandLine.output(arguments) }
    let file = URL(fileURLWithPath: certificates.folder + "/input")
    try input.write(to: file)
    return try RedisProgram.commandLine.output(arguments, input: FileHandle(forReadingFrom: file))
  }

  @Test func `redis-cli works with TLS, also with long pipelines and values`() throws {
    let server = try SecureHost(certificates)
    #expect(try redisCLI(server.port, "PING") == "PONG")
    var pipeline = Data()
    for i in 0..<20_000 {
      pipeline += Data(RESPCommand.encode("SET", "key:\(i)", String(repeating: "x", count: i % 300)))
    }
    #expect(try redisCLI(server.port, "--pipe", input: pipeline).hasSuffix("errors: 0, replies: 20000"))
    #expect(try redisCLI(server.port, "DBSIZE") == "20000")
    let value = String(repeating: "0123456789", count: 300_000)
    #expect(try redisCLI(server.port, "-x", "SET", "long", input: Data(value.utf8)) == "OK")
    #expect(try redisCLI(server.port, "GET", "long") == value)
  }

  @Test func `links work with TLS, whatever the lengths of requests and replies`() throws {
    let server = try SecureHost(certificates)
    let client = try LinkClient(port: server.port, settings())
    defer { client.end() }
    for count in [0, 1, 16_383, 16_384, 16_385, 300_000, 5_000_000] {
      let value = (0..<count).map { UInt8(truncatingIfNeeded: $0 &* 13) }
      client.send(RESPCommand.encode([Array("SET".utf8), Array("k".utf8), value]) + RESPCommand.encode("GET", "k"))
      #expect(try client.receive()?.text == "OK")
      #expect(try client.receive()?.bytes == value, "\(count)")
    }
    // More replies than the system takes at once, before the first is read.
    for _ in 0..<20 { client.send(RESPCommand.encode("GET", "k")) }
    for _ in 0..<20 { #expect(try client.receive()?.bytes?.count == 5_000_000) }
  }

  @Test func `a client on the wrong one of the two ports gets an error that explains it`() throws {
    let server = try SecureHost(certificates)
    #expect(try redisCLI(server.port, "PING", certificate: nil).contains("ERR This port accepts only TLS connections"))
    #expect(server.log.waitForLine("the client does not speak TLS") != nil)
    #expect(try redisCLI(server.plainPort, "PING", certificate: nil) == "PONG")
    #expect(try redisCLI(server.plainPort, "PING").contains("wrong version number"))
    #expect(server.log.waitForLine("A client wants TLS on the port without TLS") != nil)
  }

  @Test func `a stalled handshake ends after its timeout, and does not delay others`() throws {
    let server = try SecureHost(certificates)
    server.host.limits.handshakeMilliseconds = 300
    let silent = try LinkClient(port: server.port, nil)
    defer { silent.end() }
    #expect(try redisCLI(server.port, "PING") == "PONG")
    #expect(try silent.receive() == nil)
    #expect(server.log.waitForLine("the TLS handshake took too long") != nil)
    // It never had a session.
    #expect(try redisCLI(server.port, "CLIENT", "LIST").split(separator: "\n").count == 1)
  }

  @Test func `unfinished handshakes count for maxclients`() throws {
    let server = try SecureHost(certificates, "maxclients 2")
    let silent = try (0..<2).map { _ in try LinkClient(port: server.port, nil) }
    defer { for client in silent { client.end() } }
    let third = try LinkClient(port: server.port, nil)
    defer { third.end() }
    #expect(try third.receive() == nil)
  }

  @Test func `a wrong certificate is refused, and both sides say why`() throws {
    try certificates.make("old", isExpired: true)
    let server = try SecureHost(certificates)
    #expect(try redisCLI(server.port, "PING", certificate: "old") != "PONG")
    #expect(server.log.waitForLine("certificate verify failed: certificate has expired") != nil)
    #expect(try redisCLI(server.port, "PING") == "PONG")
  }

  @Test func `a certificate logs its user in`() throws {
    let users = "user ada on >other ~* +@all\nuser bob off >x ~* +@all\nrequirepass secret"
    for (directive, name) in [("cn", "ada"), ("uri", "urn:ada")] {
      try certificates.make("ada", uri: "urn:ada")
      let server = try SecureHost(
        certificates, "\(users)\ntls-auth-clients-user \(directive)\nuser urn:ada on nopass +acl|whoami")
      #expect(try redisCLI(server.port, "ACL", "WHOAMI") == name)
      try certificates.make("bob")
      #expect(try redisCLI(server.port, "ACL", "WHOAMI", certificate: "bob").hasPrefix("NOAUTH"))
    }
    let server = try SecureHost(certificates, users)
    #expect(try redisCLI(server.port, "ACL", "WHOAMI").hasPrefix("NOAUTH"))
  }

  @Test func `renewed certificates apply to new connections, and old ones continue`() throws {
    let server = try SecureHost(certificates, "tls-auto-reload-interval 0")
    let first = try LinkClient(port: server.port, settings())
    defer { first.end() }
    #expect(first.serverName == "server")
    func expectName(_ name: String) throws {
      let client = try LinkClient(port: server.port, settings())
      defer { client.end() }
      #expect(client.serverName == name)
    }

    // CONFIG SET of the same name.
    try certificates.make("server", commonName: "second")
    try expectName("server")
    let files = ["tls-cert-file", certificates.certificate("server"), "tls-key-file", certificates.key("server")]
    #expect(try first.ask("CONFIG", "SET", files[0], files[1], files[2], files[3]).text == "OK")
    try expectName("second")

    // The file's date.
    let configuration = server.host.withCore { $0.configuration }
    #expect(server.host.security.renew(configuration) == .unchanged)
    try certificates.make("server", commonName: "third")
    #expect(server.host.security.renew(configuration) == .done)
    try expectName("third")

    // Files that cannot be used.
    try Data("nothing".utf8).write(to: URL(fileURLWithPath: certificates.certificate("server")))
    guard case .failed(let reason) = server.host.security.renew(configuration) else {
      Issue.record("a file without a certificate was accepted")
      return
    }
    #expect(reason.hasPrefix("Failed to load certificate: \(certificates.certificate("server"))"))
    #expect(server.host.security.renew(configuration) == .unchanged)
    let refused = try first.ask("CONFIG", "SET", "tls-cert-file", certificates.certificate("server"))
    #expect(
      refused.text
        == """
        ERR CONFIG SET failed (possibly related to argument 'tls-cert-file') - Unable to update TLS \
        configuration. Check server logs.
        """
    )
    try expectName("third")
    #expect(try first.ask("PING").text == "PONG")
  }

  @Test func `the port for TLS can be opened, moved and closed while the server runs`() throws {
    let server = try SecureHost(certificates, hasTLSPort: false)
    let client = try LinkClient(port: server.plainPort, nil)
    defer { client.end() }
    func expectClosed(_ port: Int) throws { #expect(try redisCLI(port, "PING").contains("Connection refused")) }

    let first = try FreePorts.one()
    #expect(try client.ask("CONFIG", "SET", "tls-port", "\(first)").text == "OK")
    #expect(try redisCLI(first, "PING") == "PONG")

    let second = try FreePorts.one()
    #expect(try client.ask("CONFIG", "SET", "tls-port", "\(second)").text == "OK")
    #expect(try redisCLI(second, "PING") == "PONG")
    #expect(try client.ask("INFO", "server").text?.contains("name=tls,bind=127.0.0.1,port=\(second)") == true)
    try expectClosed(first)

    #expect(try client.ask("CONFIG", "SET", "tls-port", "0").text == "OK")
    try expectClosed(second)
    #expect(try client.ask("PING").text == "PONG")
  }

  @Test func `a session is resumed, unless that is switched off`() throws {
    for (line, isResumed) in [("", true), ("tls-session-caching no", false)] {
      let server = try SecureHost(certificates, "tls-protocols TLSv1.2\n\(line)")
      let arguments = [
        "s_client", "-connect", "127.0.0.1:\(server.port)", "-CAfile", "ca.crt", "-cert", "ada.crt", "-key", "ada.key",
      ]
      let session = certificates.folder + "/session"
      try? FileManager.default.removeItem(atPath: session)
      _ = try certificates.run(arguments + ["-sess_out", "session"], input: "QUIT\r\n")
      // Without one to resume, openssl writes no file.
      #expect(FileManager.default.fileExists(atPath: session) == isResumed)
      guard isResumed else { continue }
      let again = try certificates.run(arguments + ["-sess_in", "session"], input: "QUIT\r\n")
      #expect(again.contains("Reused, TLSv1.2"), "\(again)")
    }
  }

  @Test func `scripts that run for long do not lock out clients with TLS`() throws {
    let server = try SecureHost(certificates, "busy-reply-threshold 50")
    let client = try LinkClient(port: server.port, settings())
    let other = try LinkClient(port: server.port, settings())
    defer {
      client.end()
      other.end()
    }
    client.send(RESPCommand.encode("EVAL", "while true do end", "0"))
    #expect(server.log.waitForLine("Slow script detected") != nil)
    #expect(try other.ask("PING").text?.hasPrefix("BUSY") == true)
    // On a new connection.
    #expect(try redisCLI(server.port, "SCRIPT", "KILL") == "OK")
    #expect(try client.receive()?.isError == true)
    #expect(try other.ask("PING").text == "PONG")
  }
}
