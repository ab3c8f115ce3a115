internal import Foundation
internal import Synchronization
package import Tern
internal import TestSupport

/// Three members of a quorum in this process, each with its sentinel, in virtual time.
package final class VirtualTrio: Sendable {
  package let clock: VirtualClock = VirtualClock()
  private let folders: [TemporaryDirectory]
  /// Three for the nodes, and three for their sentinels.
  private let firstPort: Int
  private let forwardsWrites: Bool
  private let text: String
  private let nodes: Mutex<[Node?]> = Mutex([nil, nil, nil])

  /// Any member may become the first leader.
  ///
  /// - Parameter text: further directives
  package init(forwardsWrites: Bool = false, text: String = "") async throws {
    self.text = text
    self.forwardsWrites = forwardsWrites
    folders = try (0..<3).map { _ in try TemporaryDirectory() }
    firstPort = try FreePorts.consecutive(6)
    for number in 0..<3 { try await start(number) }
  }

  /// The running nodes.
  package var all: [Node] { nodes.withLock { $0.compactMap(\.self) } }
  /// Nil while it is stopped.
  package subscript(number: Int) -> Node? { nodes.withLock { $0[number] } }

  /// Starts a member from its files.
  package func start(_ number: Int) async throws {
    let members: [String] = (0..<3).map { "127.0.0.1:\(firstPort + $0)" }
    var cluster: Node.Configuration.Cluster = .discovering(by: .names(members), name: "trio")
    cluster.sentinelPort = firstPort + 3 + number
    cluster.forwardsWrites = forwardsWrites
    let configuration: Node.Configuration = Node.Configuration(
      port: firstPort + number, directory: folders[number].path, persistence: .appendOnly(.everySecond),
      cluster: cluster, text: text)
    let node: Node = try await Self.onThread { [clock] in Result { try clock.startNode(configuration) } }.get()
    nodes.withLock { $0[number] = node }
  }

  /// A leader first hands over its role.
  package func stop(_ number: Int) async {
    let node: Node? = nodes.withLock { $0[number].take() }
    await Self.onThread { node?.stop() }
  }

  package func stopAll() async {
    for number in 0..<3 { await stop(number) }
  }

  /// Waits until all running members have caught up with a leader, and returns its number.
  package func leader() async throws -> Int {
    for node in all {
      let store: TernKeyspace = node.keyspace.with(timeLimit: .seconds(1))
      try await clock.wait(for: "a leader") { (try? await store.read { $0.count }) != nil }
    }
    guard let number: Int = try (0..<3).first(where: { try self[$0]?.topology.role == .primary }) else {
      throw VirtualClock.Timeout(description: "the leader did not stay")
    }
    return number
  }

  /// Blocking calls must not occupy threads that tasks need.
  private static func onThread<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
    await withCheckedContinuation { continuation in Thread { continuation.resume(returning: body()) }.start() }
  }
}
