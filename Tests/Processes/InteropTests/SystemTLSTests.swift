import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// TLS takes two things from the system: the library and the authorities. The environment selects both, so each server
/// is a process.
@Suite(.long, .timeLimit(.minutes(3))) struct SystemTLSTests {
  private let certificates: TestCertificates

  init() throws {
    certificates = try TestCertificates()
    try certificates.make("server")
  }

  private func serving(_ port: Int) -> [String] {
    [
      "tls-port \(port)", "tls-cert-file \(certificates.certificate("server"))",
      "tls-key-file \(certificates.key("server"))",
    ]
  }

  @Test func `an empty variable for the library counts as none`() async throws {
    let lines = serving(try FreePorts.one()) + ["tls-auth-clients no"]
    let server = try await ServerProcess.start(.tern, configuration: lines, environment: ["TERN_OPENSSL_LIBRARY="])
    #expect(try await server.ask("PING").text == "PONG")
  }

  @Test func `without OpenSSL a server runs, and a TLS setting says what to install`() async throws {
    let environment: [String] = ["TERN_OPENSSL_LIBRARY=/no/libssl.so"]
    let lines: [String] = serving(try FreePorts.one()) + ["tls-auth-clients no"]
    await #expect {
      try await ServerProcess.start(.tern, configuration: lines, environment: environment)
    } throws: {
      "\($0)".contains("it ended with") && "\($0)".contains("apt-get install libssl3")
    }
    let server: ServerProcess = try await ServerProcess.start(.tern, environment: environment)
    #expect(try await server.ask("CONFIG", "SET", "tls-replication", "yes").isError)
    try await server.waitForLog("TLS needs OpenSSL 3")
    #expect(try await server.ask("PING").text == "PONG")
  }

  #if os(Linux)
    @Test func `TLS is refused in a program whose OpenSSL is bound to a BoringSSL`() async throws {
      let directory = try TemporaryDirectory()
      let (source, library) = (directory.file("boring.c"), directory.file("boring.so"))
      try "void CRYPTO_library_init(void) {} void OPENSSL_init_crypto(void) {}".write(
        toFile: source, atomically: true, encoding: .utf8)
      let compiler = try ChildProcess(
        executable: "/usr/bin/env", arguments: ["clang", "-shared", "-o", library, source], log: directory.file("log"))
      try #require(try await compiler.waitForExit() == .exited(0))
      let lines = serving(try FreePorts.one()) + ["tls-auth-clients no"]
      let environment = ["LD_PRELOAD=\(library):libssl.so.3", "TERN_OPENSSL_LIBRARY=libssl.so.3"]
      await #expect {
        try await ServerProcess.start(.tern, configuration: lines, environment: environment)
      } throws: {
        "\($0)".contains("both OpenSSL and a shared BoringSSL")
      }
    }
  #endif

  @Test func `a replica without a certificate trusts the system's authorities on request, and then checks the name`()
    async throws
  {
    try certificates.make("server", hosts: "DNS:localhost")
    let port: Int = try FreePorts.one()
    let primary: ServerProcess = try await ServerProcess.start(
      .redis, configuration: serving(port) + ["tls-auth-clients no"])
    let other: TestCertificates = try TestCertificates()
    let replica: ServerProcess = try await ServerProcess.start(
      .tern,
      configuration: ["tls-replication yes", "tls-ca-cert-file \(other.authority)", "replicaof 127.0.0.1 \(port)"],
      environment: ["SSL_CERT_FILE=\(certificates.authority)"])
    try await replica.waitForLog("certificate verify failed")
    #expect(try await replica.ask("CONFIG", "SET", "tern-tls-system-ca", "yes", "tls-ca-cert-file", "").text == "OK")
    try await replica.waitForLog("the certificate is not for 127.0.0.1")
    #expect(try await replica.ask("REPLICAOF", "localhost", "\(port)").text == "OK")
    try await replica.waitForLink()
    try await ServerProcess.kill([primary, replica])
  }

  @Test func `the system's authorities do not vouch for clients`() async throws {
    let port: Int = try FreePorts.one()
    let own: TestCertificates = try TestCertificates()
    try own.make("client")
    let server: ServerProcess = try await ServerProcess.start(
      .tern, configuration: serving(port) + ["tls-ca-cert-file \(own.authority)", "tern-tls-system-ca yes"],
      environment: ["SSL_CERT_FILE=\(certificates.authority)"])
    func ping(_ issuer: TestCertificates, _ name: String) throws -> String {
      let identity: [String] = ["--cert", issuer.certificate(name), "--key", issuer.key(name)]
      return try RedisProgram.commandLine.output(
        ["-p", "\(port)", "--tls", "--cacert", certificates.authority] + identity + ["PING"])
    }
    #expect(try ping(own, "client") == "PONG")
    #expect(try ping(certificates, "server") != "PONG")
    try await server.waitForLog("certificate verify failed")
  }
}
