import Foundation
import Synchronization
import Tern
import Testing

/// See `NodeProgram`.
@Suite(.timeLimit(.minutes(5))) struct OperationsProgram {
  final class Bucket: BackupStore {
    private let objects = Mutex<[String: [UInt8]]>([:])

    func list() async throws -> [String: Int] { objects.withLock { $0.mapValues(\.count) } }
    func write(_ name: String, _ bytes: [UInt8]) async throws { objects.withLock { $0[name] = bytes } }
    func remove(_ name: String) async throws { objects.withLock { $0[name] = nil } }
    func read(_ name: String) async throws -> [UInt8] {
      guard let bytes = objects.withLock({ $0[name] }) else { throw CocoaError(.fileNoSuchFile) }
      return bytes
    }
  }

  @Test func `a node is restored from a store of the program`() async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "tern-\(UUID())").path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let location = BackupLocation.store(Bucket())
    var configuration = Node.Configuration(directory: folder + "/first")
    let unsaved = try Node(configuration: configuration)
    try unsaved.start()
    try await unsaved.keyspace.set("a", 1)
    unsaved.stop()

    configuration.backup = .init(to: location, keep: .seconds(3600), byteLimit: 1 << 20, restoresWhenEmpty: false)
    let saved = try Node(configuration: configuration)
    try saved.start()
    while try await location.periods().isEmpty { try await Task.sleep(for: .milliseconds(10)) }
    saved.stop()

    let period: BackupLocation.Period = try #require(try await location.periods().last)
    configuration = Node.Configuration(directory: folder + "/second")
    configuration.restore = .init(from: location, at: period.moments.upperBound, timeline: period.timeline)
    let restored = try Node(configuration: configuration)
    try restored.start()
    defer { restored.stop() }
    #expect(try await restored.keyspace.get("a") == 1)
  }

  @Test func `backups and discovery are configured`() {
    var configuration = Node.Configuration(
      port: 6379, directory: "data", password: "secret", cluster: .discovering("desk.internal"))
    configuration.backup = .init(to: .folder("backup"), restoresWhenEmpty: true)
    configuration.restore = .init(from: .folder("backup"))
    #expect(configuration.backup?.byteLimit == nil && configuration.restore?.moment == nil)
    #expect(configuration.cluster?.discovery == .names(["desk.internal"]) && configuration.cluster?.size == 3)

    var cluster = Node.Configuration.Cluster.discovering(by: .custom { ["127.0.0.1:6379"] }, size: 5, name: "desk")
    cluster.replaceAfter = .seconds(30)
    cluster.zone = "a"
    cluster.forwardsWrites = true
    #expect(cluster.name == "desk" && cluster.size == 5)
  }

  static func operate(_ node: Node) async throws {
    let health: Node.Health = try node.health
    let _: (Bool, Int?, [String]) = (health.isReady, health.tolerance, health.lines)
    let _: (Bool, Bool) = (health.isStrictlyReady, node.isAlive)
    for member: Node.Member in try node.members where member.isUp && !member.isLeader {
      let _: (Node.Configuration.Endpoint?, String?) = (member.endpoint, member.zone)
      if !member.isVoter { try await node.addMember(member.id) }
      try await node.handOver(to: member.id)
      try await node.removeMember(member.id)
    }
  }
}
