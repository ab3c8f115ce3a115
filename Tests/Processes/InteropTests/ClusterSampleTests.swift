import Foundation
import SampleSupport
import TernWire
import TestSupport
import Testing

/// The programs of a cluster under test.
struct ClusterPairing: Sendable, CustomTestStringConvertible {
  /// Empty: the sample's default, a Swift program that embeds a node.
  var servers: [ServerProgram]
  var sentinels: [ServerProgram]

  var testDescription: String {
    let names = servers.isEmpty ? ["embedded"] : servers.map(\.rawValue)
    return "servers " + names.joined(separator: "+") + ", sentinels " + sentinels.map(\.rawValue).joined(separator: "+")
  }

  /// Each of these survives a kill of its master. A single program is used for all three.
  static let tested = [
    ClusterPairing(servers: [], sentinels: [.redis]),
    ClusterPairing(servers: [.tern], sentinels: [.tern]),
    ClusterPairing(servers: [.tern], sentinels: [.redis]),
    ClusterPairing(servers: [.redis], sentinels: [.tern]),
    // Votes, hello messages and replication cross between the two programs.
    ClusterPairing(servers: [.tern, .redis, .tern], sentinels: [.redis, .tern, .redis]),
  ]

  func arguments() throws -> [String] {
    try servers.flatMap { ["--server", try $0.path()] }
      + sentinels.flatMap { ["--sentinel-server", try $0.path(as: .sentinel)] }
  }
}

/// `ThreeNodeCluster` as a user runs it. Six or seven processes each.
@Suite(.long, .timeLimit(.minutes(15))) struct ClusterSampleTests {
  /// All six ports are free again, so no process is left.
  private func expectNobodyListens(on port: Int, within limit: Duration) async throws {
    _ = try await waitUntil("six free ports", within: limit) { () -> Attempt<Bool> in
      for port in port..<port + 6 {
        if let trouble = LoopbackPort.trouble(with: port) { return .missing("port \(port): \(trouble)") }
      }
      return .done(true)
    }
  }

  @Test(arguments: ClusterPairing.tested)
  func
    `a killed master is replaced and returns as a replica, all three agree, and the next run resumes from the files`(
      pairing: ClusterPairing
    ) async throws
  {
    let directory = try TemporaryDirectory()
    let port = try FreePorts.consecutive(6)
    let first = try SampleRun(
      try pairing.arguments() + ["--kill-master", "--failover-timeout", "5000"], in: directory, port: port)
    let status = try await first.exit(within: .seconds(200))
    // By Redis's rules, the latest increment may not have left the master.
    let hasLost = (pairing.servers + pairing.sentinels).contains(.redis) && first.log.contains("LOST WRITES")
    #expect(status == .exited(hasLost ? 1 : 0), "\(first.log)")
    #expect(first.log.contains("6 written, 0 kept"))
    #expect(first.log.contains("round 1 of 1 \(hasLost ? "LOST WRITES" : "passed"): redis-0 → "), "\(first.log)")
    #expect(first.log.contains("+switch-master"))
    try await expectNobodyListens(on: port, within: .seconds(5))

    let second = try SampleRun(try pairing.arguments() + ["--duration", "1"], in: directory, port: port, log: "log2")
    #expect(try await second.exit(within: .seconds(150)) == .exited(0), "\(second.log)")
    #expect(second.log.contains("0 written, 6 kept"))
    #expect(second.log.contains("acknowledged and lost      none"), "\(second.log)")
    #expect(!second.log.contains("counter at the start       0\n"), "the data of the first run is gone:\n\(second.log)")
  }

  @Test(arguments: [false, true])
  func `a master that is cut off with its client loses writes only if it runs Redis`(isRedis: Bool) async throws {
    let directory = try TemporaryDirectory()
    let servers = isRedis ? ["--server", try ServerProgram.redis.path()] : []
    let run = try SampleRun(
      servers + ["--cut-off-master", "--failover-timeout", "5000"], in: directory, port: try FreePorts.consecutive(6))
    #expect(try await run.exit(within: .seconds(200)) == .exited(isRedis ? 1 : 0), "\(run.log)")
    #expect(run.log.contains("round 1 of 1 \(isRedis ? "LOST WRITES" : "passed"): redis-0 → "), "\(run.log)")
    #expect(run.log.contains("sentinel-0 says: the primary is now") == !isRedis, "\(run.log)")
  }

  @Test func `SIGINT ends the sample and its six processes`() async throws {
    let directory = try TemporaryDirectory()
    let port = try FreePorts.consecutive(6)
    let run = try SampleRun(["--server", ServerProgram.redis.path()], in: directory, port: port)
    try await run.wrote("the cluster is complete", within: .seconds(120))
    run.child.signal(SIGINT)
    #expect(try await run.exit(within: .seconds(60)) == .exited(0), "\(run.log)")
    #expect(run.log.contains("all processes have stopped"))
    // At once: the sample waits for its children.
    try await expectNobodyListens(on: port, within: .zero)
  }

  @Test func `kill -9 of the sample leaves no process either`() async throws {
    let directory = try TemporaryDirectory()
    let port = try FreePorts.consecutive(6)
    let run = try SampleRun(["--server", ServerProgram.redis.path()], in: directory, port: port)
    _ = try await waitUntil("six listeners", within: .seconds(30)) { () -> Attempt<Bool> in
      for port in port..<port + 6 {
        // By connecting: a trial to listen there could take the port from the server that is about to.
        do { try await RedisConnection.connect(to: .loopback(port)).close() } catch {
          return .missing("nobody on port \(port) (\(error)):\n\(run.log)")
        }
      }
      return .done(true)
    }
    run.child.signal(SIGKILL)
    #expect(try await run.exit(within: .seconds(10)) == .signalled(SIGKILL))
    try await expectNobodyListens(on: port, within: .seconds(20))
  }

  @Test func `a port that is taken, a program that does not exist and files of other ports are clear errors`()
    async throws
  {
    let directory = try TemporaryDirectory()
    let port = try FreePorts.consecutive(6)
    let squatter = try await ServerProcess.start(.redis, port: port + 1)
    let taken = try SampleRun(["--server", ServerProgram.redis.path()], in: directory, port: port)
    #expect(try await taken.exit(within: .seconds(30)) == .exited(1))
    #expect(taken.log.contains("port \(port + 1) (redis-1): another program is using it"), "\(taken.log)")
    #expect(taken.log.contains("--base-port"))
    await squatter.stop()

    let absent = try SampleRun(["--server", "/no/such/program"], in: directory, port: port, log: "log2")
    #expect(try await absent.exit(within: .seconds(30)) == .exited(1))
    #expect(absent.log.contains("/no/such/program"), "\(absent.log)")

    try FileManager.default.createDirectory(atPath: directory.file("cluster"), withIntermediateDirectories: true)
    try "port 1\n".write(toFile: directory.file("cluster/redis-0.conf"), atomically: true, encoding: .utf8)
    let moved = try SampleRun(["--server", ServerProgram.redis.path()], in: directory, port: port, log: "log3")
    #expect(try await moved.exit(within: .seconds(30)) == .exited(1))
    #expect(moved.log.contains("redis-0.conf' is for port 1, not \(port)"), "\(moved.log)")
  }

  @Test func `a server that cannot start ends the sample with its log`() async throws {
    let directory = try TemporaryDirectory()
    let port = try FreePorts.consecutive(6)
    try FileManager.default.createDirectory(atPath: directory.file("cluster"), withIntermediateDirectories: true)
    try "port \(port + 2)\nno-such-directive 1\n".write(
      toFile: directory.file("cluster/redis-2.conf"), atomically: true, encoding: .utf8)
    let run = try SampleRun(["--server", ServerProgram.redis.path()], in: directory, port: port)
    #expect(try await run.exit(within: .seconds(60)) == .exited(1))
    #expect(run.log.contains("redis-2 (pid ") && run.log.contains("with exit status 1"), "\(run.log)")
    #expect(run.log.contains("no-such-directive"), "\(run.log)")
    try await expectNobodyListens(on: port, within: .zero)
  }
}
