import Foundation
import Logging
import Synchronization
import Tern
import TestSupport
import Testing

/// The time between a restore and the first upload of the restored node or cluster.
@Suite struct AfterRestoreTests {
  private func info(_ node: Node) throws -> String {
    try node.standalone().command("INFO", "persistence").as(String.self) ?? ""
  }

  /// A backup with one key. Unless its writer has stopped, it looks like the backup of a node that has crashed.
  private func backup(writerHasStopped: Bool) async throws -> MemoryStore {
    let store = MemoryStore()
    var configuration = Node.Configuration()
    configuration.backup = .init(to: .store(store))
    let node = try started(configuration)
    defer { node.stop() }
    try node.standalone().set("key", "old")
    try await waitUntil("the write in the backup") { (try? restoredKey(from: store)) == "old" }
    if writerHasStopped { node.stop() }
    let objects = store.objects.withLock { $0 }
    let copy = MemoryStore()
    copy.objects.withLock { $0 = objects }
    return copy
  }

  private func restoredKey(from store: MemoryStore) throws -> String? {
    var configuration = Node.Configuration()
    configuration.restore = .init(from: .store(store))
    let node = try started(configuration)
    defer { node.stop() }
    return try node.standalone().get("key", as: String.self)
  }

  private func onThread<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    try await withCheckedThrowingContinuation { continuation in
      Thread { continuation.resume(with: Result { try body() }) }.start()
    }
  }

  @Test func `a member that has copied restored data from its cluster continues the backup`() async throws {
    let store = try await backup(writerHasStopped: true)
    let folder = try TemporaryDirectory()
    let port = try FreePorts.consecutive(6)
    let addresses = (0..<3).map { "127.0.0.1:\(port + $0)" }
    func member(_ number: Int, directory: String) async throws -> Node {
      var cluster = Node.Configuration.Cluster.discovering(by: .names(addresses))
      cluster.sentinelPort = port + 3 + number
      var configuration = Node.Configuration(port: port + number, directory: folder.file(directory), cluster: cluster)
      configuration.backup = .init(to: .store(store), restoresWhenEmpty: true)
      return try await onThread { [configuration] in try started(configuration) }
    }
    // No upload succeeds before the late member leads.
    store.fails.store(true, ordering: .relaxed)
    var nodes: [Node] = []
    defer { for node in nodes { node.stop() } }
    for number in 0..<3 { nodes.append(try await member(number, directory: "\(number)")) }
    try await waitUntil("three voters") { try nodes.allSatisfy { try $0.health.tolerance == 1 } }

    let late = try #require(try nodes.firstIndex { try $0.topology.role != .primary })
    try await onThread { [node = nodes[late]] in node.stop() }
    nodes[late] = try await member(late, directory: "empty")
    try await waitUntil("the late member as the leader") {
      try? await nodes[late].handOver(to: addresses[late])
      return try nodes[late].topology.role == .primary
    }
    try await nodes[late].keyspace.set("key", "new")
    store.fails.store(false, ordering: .relaxed)
    try await waitUntil("the write in the backup") { (try? restoredKey(from: store)) == "new" }
  }

  @Test func `a node that cannot begin its backup yet says so, and warns if it stops leading`() async throws {
    let store = try await backup(writerHasStopped: false)
    let log = Collected()
    let port = try FreePorts.one()
    var configuration = Node.Configuration(port: port)
    configuration.backup = .init(to: .store(store), restoresWhenEmpty: true)
    let node = try Node(
      configuration: configuration, logger: Logger(label: "test") { _ in CollectingHandler(collected: log) })
    try node.start()
    defer { node.stop() }
    try await waitUntil("the doctor's finding") {
      try "\(node.standalone().command("TERN", "DOCTOR"))".contains("has not begun its backup")
    }
    #expect(try info(node).contains("tern_backup_status:starting"))
    try TestClient(port: port).expectOK("REPLICAOF", "127.0.0.1", "\(try FreePorts.one())")
    try await waitUntil("the warning") {
      log.all.contains { $0.hasPrefix("warning") && $0.contains("before it could begin the backup") }
    }
  }

  @Test func `TERN_RESTORE_TO restores an earlier state`() async throws {
    let folder = try TemporaryDirectory()
    var variables = ["TERN_BACKUP": folder.path, "TERN_PERSISTENCE": "none"]
    let first = try started(Node.Configuration(environment: variables))
    try await waitUntil("the backup") { try info(first).contains("tern_backup_status:ok") }
    try first.standalone().set("key", "good")
    let written = Date()
    try await waitUntil("a later time") { Date().timeIntervalSince(written) > 0.01 }
    let moment = Date()
    try await waitUntil("a later time") { Date().timeIntervalSince(moment) > 0.01 }
    try first.standalone().set("key", "mistake")
    first.stop()
    let time = moment.formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true))
    variables["TERN_RESTORE_TO"] = time
    let second = try started(Node.Configuration(environment: variables))
    defer { second.stop() }
    #expect(try second.standalone().get("key", as: String.self) == "good")
  }
}
