import Foundation
import Logging
import Tern
import TernDrivers
import TestSupport
import Testing
import VirtualClock

@Suite struct ProgramLogTests {
  private func onThread(_ body: @escaping @Sendable () throws -> Void) async throws {
    try await withCheckedThrowingContinuation { continuation in
      Thread { continuation.resume(with: Result { try body() }) }.start()
    }
  }

  @Test func `a first start and a handover take a few lines, and none is a warning`() async throws {
    let clock: VirtualClock = VirtualClock()
    let (folder, port): (TemporaryDirectory, Int) = (try TemporaryDirectory(), try FreePorts.consecutive(6))
    let logs: [Collected] = (0..<3).map { _ in Collected() }
    let nodes: [Node] = try (0..<3).map { number in
      var cluster: Node.Configuration.Cluster = .discovering(by: .names((0..<3).map { "127.0.0.1:\(port + $0)" }))
      cluster.sentinelPort = port + 3 + number
      return try Node(
        configuration: .init(port: port + number, directory: folder.file("\(number)"), cluster: cluster),
        logger: Logger(label: "test") { _ in CollectingHandler(collected: logs[number]) }, clock: clock.host)
    }
    func logsWith(_ text: String) -> Int { logs.count { log in log.all.contains { $0.hasPrefix(text) } } }
    for node in nodes { try await onThread { try node.start() } }
    try await clock.wait(for: "the cluster") { logsWith("info Joined the cluster; the leader is ") == 3 }
    for log in logs { #expect(log.all.count { $0.hasPrefix("info") } <= 6, "\(log.all)") }
    #expect(logsWith("debug +monitor") == 3)

    try await clock.wait(for: "three voters") { try nodes.allSatisfy { try $0.health.isReady } }
    let leader: Node = try #require(try nodes.first { try $0.topology.role == .primary })
    try await onThread { leader.stop() }
    try await clock.wait(for: "a successor") { logsWith("info The leader is now ") >= 2 }
    #expect(logs.flatMap(\.all).filter { $0.hasPrefix("warning") } == [])
    for node in nodes { try await onThread { node.stop() } }
    withExtendedLifetime(folder) {}
  }

  @Test func `a replica without its primary warns once, with the cause`() async throws {
    let (clock, log): (VirtualClock, Collected) = (VirtualClock(), Collected())
    let node: Node = try Node(
      configuration: .init(replicaOf: .init(host: "127.0.0.1", port: try FreePorts.one())),
      logger: Logger(label: "test") { _ in CollectingHandler(collected: log) }, clock: clock.host)
    try await onThread { try node.start() }
    try await clock.wait(for: "a warning") { log.all.contains { $0.hasPrefix("warning") } }
    #expect(
      log.all.filter { $0.hasPrefix("warning") }.map {
        $0.contains("Waiting for the primary") && $0.contains("refused")
      } == [true])
    #expect(log.all.count { $0.contains("Connecting to MASTER") } == 3)
    try await onThread { node.stop() }
  }

  @Test func `without a logger, a node logs to swift-log's default`() async throws {
    let result = await #expect(processExitsWith: .success, observing: [\.standardErrorContent]) {
      let node = try Node()
      try node.start()
      _ = try node.standalone().command("EVAL", "redis.log(redis.LOG_WARNING, 'the disk is warm')", "0")
      node.stop()
    }
    let output = String(decoding: try #require(result).standardErrorContent, as: UTF8.self)
    #expect(output.contains("Started without a port"))
    #expect(output.contains("the disk is warm"))
  }

  @Test func `only a lasting problem is a warning, and its end is reported`() {
    var narrator: ClusterNarrator = ClusterNarrator(isMember: true)
    var now: Int64 = 0
    func lines(_ situation: ClusterNarrator.Situation, seconds: Int = 1) -> [ClusterNarrator.Line] {
      (0..<seconds).flatMap { _ -> [ClusterNarrator.Line] in
        now += 1000
        return narrator.observe(situation, now: now)
      }
    }
    #expect(lines(.waiting(reason: "x"), seconds: 20) == [.info("Waiting for a leader: x")])
    #expect(lines(.syncing(leader: "a"), seconds: 100) == [])
    #expect(lines(.working(leader: "a"), seconds: 100) == [.info("Joined the cluster; the leader is a")])
    #expect(lines(.waiting(reason: "x")) + lines(.working(leader: nil)) == [.info("The leader is now this node")])
    #expect(
      lines(.working(leader: nil, shortage: "b"), seconds: 100) == [
        .info("b"), .warning("b (for 30 seconds)"), .warning("b (for 90 seconds)"),
      ])
    #expect(lines(.waiting(reason: "x"), seconds: 20).last == .warning("Waiting for a leader: x (for 10 seconds)"))
    #expect(lines(.working(leader: nil)) == [.info("The leader is this node again"), .info("All members are working")])
  }

  @Test func `the lines of a retry loop are logged once a minute, and at once after a pause`() {
    let repeats: RepeatedLines = RepeatedLines()
    let lines: [String] = (Int64(0)..<70).flatMap { second in
      ["a", "b"].compactMap { repeats.admit($0, now: second * 1000) }
    }
    #expect(
      lines == ["a", "b", "a", "b", "a", "b", "a (60 times in the last minute)", "b (60 times in the last minute)"])
    #expect(repeats.admit("a", now: 75_000) == "a")
  }

  @Test func `every phrase that decides a level is still in the sources`() throws {
    let files: [String] = Repository.files(in: "Sources").filter { !$0.hasPrefix("Sources/Tern") }
    let sources: Data = Data(try files.map(Repository.text).joined().utf8)
    #expect(LogRelevance.phrases.filter { sources.range(of: Data($0.utf8)) == nil } == [])
  }
}
