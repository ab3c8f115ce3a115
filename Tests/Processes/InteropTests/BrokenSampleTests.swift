import Foundation
import SampleSupport
import TernWire
import TestSupport
import Testing

/// A user breaks the processes of the sample cluster by hand, as its first screen invites.
@Suite(.long, .timeLimit(.minutes(15))) struct BrokenSampleTests {
  /// The sample with its default programs, once it counts.
  private struct Cluster {
    static let names = ["redis-0", "redis-1", "redis-2", "sentinel-0", "sentinel-1", "sentinel-2"]
    let directory: TemporaryDirectory
    let basePort: Int
    let run: SampleRun

    init() async throws {
      directory = try TemporaryDirectory()
      basePort = try FreePorts.consecutive(6)
      run = try SampleRun(["--failover-timeout", "5000"], in: directory, port: basePort)
      try await run.wrote("counter: connected to the master", within: .seconds(120))
    }

    func connect(to name: String) async throws -> RedisConnection {
      let port = basePort + (try #require(Self.names.firstIndex(of: name)))
      let password = name.hasPrefix("redis") ? "password" : nil
      return try await RedisConnection.connect(
        to: .loopback(port), password: password, timeout: .seconds(30), commandTimeout: .seconds(30))
    }

    func signal(_ name: String, _ number: Int32) async throws {
      let info = InfoText(try await connect(to: name).command("INFO", "server").text ?? "")
      let pid = try #require(info.integer("process_id"))
      try #require(kill(Int32(pid), number) == 0)
    }

    func shutDown(_ name: String) async throws {
      // The server closes the connection instead of replying.
      _ = try? await connect(to: name).send("SHUTDOWN")
    }

    func expectReturn(of name: String, after news: String) async throws {
      try await run.wrote("\(name) has rejoined as ", within: .seconds(180))
      let lines = run.log.split(separator: "\n")
      #expect(lines.contains { $0.contains("\(name) (pid ") && $0.contains(news) }, "\(run.log)")
    }

    /// Waits until the counter rises on every data server, and then stops the sample as Ctrl-C does.
    func expectCountingAndStop() async throws {
      for name in Self.names.prefix(3) {
        var first: Int64?
        _ = try await waitUntil("the counter to rise on \(name)", within: .seconds(120)) { () -> Attempt<Bool> in
          let value = try? await connect(to: name).command("GET", "counter").integerValue
          first = first ?? value
          return value != first && value != nil ? .done(true) : .missing(run.log)
        }
      }
      run.child.signal(SIGINT)
      #expect(try await run.exit(within: .seconds(60)) == .exited(0), "\(run.log)")
    }
  }

  @Test func `each of the six processes is killed, starts again and rejoins`() async throws {
    let cluster = try await Cluster()
    #expect(cluster.run.log.contains("break it:     kill -9 "))
    for name in Cluster.names {
      try await cluster.signal(name, SIGKILL)
      try await cluster.expectReturn(of: name, after: "has ended with signal 9")
    }
    let log = cluster.run.log
    #expect(log.contains("+switch-master"), "\(log)")
    #expect(log.contains("redis-0 says: my role is now replica"), "\(log)")
    // A killed primary that returns does not call itself primary.
    let afterReturn = log.components(separatedBy: "starting redis-0 again").last ?? ""
    let untilRejoined = afterReturn.components(separatedBy: "redis-0 has rejoined").first ?? ""
    #expect(!untilRejoined.contains("redis-0 says: my role is now primary"), "\(log)")
    // A former replica has read the replicated counter from its own memory.
    #expect(log.contains(/redis-[12] says: my role is now primary; counter in my memory: [1-9]/), "\(log)")
    try await cluster.expectCountingAndStop()
  }

  @Test func `a frozen master and a frozen sentinel continue, and rejoin`() async throws {
    let cluster = try await Cluster()
    for name in ["redis-0", "sentinel-0"] {
      try await cluster.signal(name, SIGSTOP)
      try await cluster.expectReturn(of: name, after: "is frozen")
    }
    #expect(cluster.run.log.contains("+sdown master"), "\(cluster.run.log)")
    try await cluster.expectCountingAndStop()
  }

  @Test func `a master and a sentinel that get SHUTDOWN together start again, and rejoin`() async throws {
    let cluster = try await Cluster()
    let names = ["redis-0", "sentinel-1"]
    for name in names { try await cluster.shutDown(name) }
    for name in names { try await cluster.expectReturn(of: name, after: "has ended with exit status 0") }
    try await cluster.expectCountingAndStop()
  }

  @Test func `an embedded node that cannot start again ends the sample with its log`() async throws {
    let cluster = try await Cluster()
    let file = cluster.directory.file("cluster/redis-2.conf")
    try "no-such-directive 1\n".write(toFile: file, atomically: true, encoding: .utf8)
    try await cluster.signal("redis-2", SIGKILL)
    #expect(try await cluster.run.exit(within: .seconds(120)) == .exited(1))
    #expect(cluster.run.log.contains("so it cannot start"), "\(cluster.run.log)")
    #expect(cluster.run.log.contains("no-such-directive"), "\(cluster.run.log)")
  }
}
