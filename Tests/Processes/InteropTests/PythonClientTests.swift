import Foundation
import SampleSupport
import TestSupport
import Testing

/// redis-py with hiredis, and libraries that are built on it, used like in applications: the programs in
/// Tests/Processes/Clients. They also pass with redis-server, so a failure is Tern's.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct PythonClientTests {
  /// Made by `Tests/run.sh --all`.
  private static let python = Repository.path(".build/python/bin/python")

  @Test(arguments: ServerProgram.allCases, ["2", "3"])
  func `redis-py works as an application uses it`(program: ServerProgram, protocolVersion: String) async throws {
    let output = try await run("redis_py.py", [protocolVersion], on: program)
    #expect(output.split(separator: "\n").filter { $0.hasPrefix("passed: ") }.count == 18, "\(output)")
  }

  @Test func `redis-py works with TLS`() async throws {
    let certificates = try TestCertificates()
    try certificates.make("server")
    try certificates.make("client")
    let output = try await run("redis_py.py", ["3"], on: .tern, certificates)
    #expect(output.split(separator: "\n").filter { $0.hasPrefix("passed: ") }.count == 18, "\(output)")
  }

  @Test func `libraries that are made of scripts work as applications use them`() async throws {
    let output = try await run("script_libraries.py", [], on: .tern)
    #expect(output.split(separator: "\n").filter { $0.hasPrefix("passed: ") }.count == 3, "\(output)")
  }

  @Test func `a leader, a follower and all members in turn answer as one server does`() async throws {
    try Programs.require(Self.python)
    let directory = try TemporaryDirectory()
    let log = directory.file("output")
    let script = Repository.path("Tests/Processes/Clients/places.py")
    let server: String = try ServerProgram.tern.path()
    let port: Int = try FreePorts.consecutive(12)
    let child = try ChildProcess(
      executable: Self.python, arguments: ["-u", script, "--tern", server, "--base-port", "\(port)"], log: log)
    let status = await child.waitForExit(within: .seconds(600))
    if status == nil { await child.terminate(grace: .zero) }
    let output = (try? String(contentsOfFile: log, encoding: .utf8)) ?? ""
    #expect(status == .exited(0), "\(output)")
  }

  /// Runs a program of Tests/Processes/Clients with its own server; returns its output.
  ///
  /// - Parameter certificates: for connections with TLS; there are two named `server` and `client`
  private func run(
    _ name: String, _ arguments: [String], on program: ServerProgram, _ certificates: TestCertificates? = nil
  ) async throws -> String {
    try Programs.require(Self.python)
    let plainPort = try FreePorts.consecutive(2)
    let port = certificates == nil ? plainPort : plainPort + 1
    var configuration = ["save \"\""]
    if let certificates {
      configuration += [
        "tls-port \(port)", "tls-cert-file \(certificates.certificate("server"))",
        "tls-key-file \(certificates.key("server"))",
        "tls-ca-cert-file \(certificates.authority)",
      ]
    }
    let server = try await ServerProcess.start(
      program, configuration: configuration, password: "secret", port: plainPort)
    let arguments = ["\(port)", "secret"] + arguments + (certificates.map { ["all", $0.folder] } ?? [])
    let directory = try TemporaryDirectory()
    let log = directory.file("output")
    let script = Repository.path("Tests/Processes/Clients/\(name)")
    let child = try ChildProcess(executable: Self.python, arguments: ["-u", script] + arguments, log: log)
    let status = await child.waitForExit(within: .seconds(180))
    if status == nil { await child.terminate(grace: .zero) }
    let output = (try? String(contentsOfFile: log, encoding: .utf8)) ?? ""
    #expect(status == .exited(0), "\(output)\n\(server.log.suffix(2000))")
    _ = await server.stop()
    return output
  }
}
