import Foundation
import SampleSupport
import TestSupport
import Testing

/// Runs three instances of each sample that uses TernServices through faults (Tests/Processes/samples.py).
@Suite(.long, .serialized, .timeLimit(.minutes(10))) struct ServiceSampleTests {
  /// One instance is killed, all are restarted, and one is cut off.
  @Test(arguments: ["Shop", "Trio"])
  func `nothing is lost, and nothing done twice`(sample: String) async throws {
    try await run(sample, ["3"])
  }

  @Test func `the shop works on a Redis Cluster as well`() async throws {
    let cluster = try RedisCluster(hasReplicas: false)
    try await run("Shop", ["0.5", cluster.addresses.joined(separator: ",")])
  }

  @Test func `the shop moves to three shards under load, gets a fourth, and returns, and nothing is lost`() async throws
  {
    for program in ["redis-server", "redis-cli"] { try Programs.require(program) }
    try await run("Shop", ["1"], check: "move")
  }

  @Test func `a second version of the shop is deployed under load, and nothing is lost`() async throws {
    try await run("Shop", ["0.7"], check: "deploy")
  }

  @Test(arguments: ["Shop", "Trio"])
  func `a taken port is reported, and does not crash the program`(sample: String) async throws {
    let program = try #require(ChildProcess.sibling(sample), "\(sample) was not built")
    let (directory, port) = (try TemporaryDirectory(), try FreePorts.consecutive(2))
    let squatter = try await ServerProcess.start(.redis, port: port)
    defer { withExtendedLifetime((squatter, directory)) {} }
    let settings = ["TERN_PORT=\(port)", "HTTP_PORT=\(port + 1)", "TERN_DIRECTORY=\(directory.file("data"))"]
    let child = try ChildProcess(
      executable: "/usr/bin/env", arguments: settings + [program], log: directory.file("output"))
    let status = await child.waitForExit(within: .seconds(60))
    if status == nil { await child.terminate(grace: .seconds(10)) }
    let output = try String(contentsOfFile: directory.file("output"), encoding: .utf8)
    #expect(status == .exited(1) && output.contains("\(port)"), "\(output)")
  }

  @Test(arguments: ["Theater", "Shop", "CounterService"], ["80a", "70000"])
  func `a bad HTTP_PORT is reported`(sample: String, port: String) async throws {
    let directory = try TemporaryDirectory()
    let command = ["HTTP_PORT=\(port)", "TERN_DIRECTORY=\(directory.file("data"))", try BuildProducts.path(sample)]
    let child = try ChildProcess(executable: "/usr/bin/env", arguments: command, log: directory.file("output"))
    #expect(await child.waitForExit(within: .seconds(60)) == .exited(1))
    let output = try String(contentsOfFile: directory.file("output"), encoding: .utf8)
    #expect(output.contains("HTTP_PORT must be a number"), "\(output)")
  }

  private func run(_ sample: String, _ arguments: [String], check: String? = nil) async throws {
    let program = try #require(ChildProcess.sibling(sample), "\(sample) was not built")
    let python = try Programs.require("python3")
    let script = Repository.root.appending(path: "Tests/Processes/samples.py")
    let directory = try TemporaryDirectory()
    let log = directory.file("output")
    let child = try ChildProcess(
      executable: python, arguments: ["-u", script.path, check ?? sample.lowercased(), program] + arguments, log: log)
    let status = await child.waitForExit(within: .seconds(400))
    if status == nil { await child.terminate(grace: .seconds(10)) }
    let output = (try? String(contentsOfFile: log, encoding: .utf8)) ?? ""
    #expect(status == .exited(0), "\(output)")
  }
}
