import Foundation
import Tern

/// A quorum of one member with tickets. It ends with the object.
final class LoneLeader: Sendable {
  static let ids: ClosedRange<Int> = 1...1000

  private let node: Node
  let store: TernKeyspace
  let tickets: TernRecords<Ticket>
  private let folder: URL = FileManager.default.temporaryDirectory.appending(path: "tern-budget-\(UUID())")

  init() {
    node = Self.start(in: folder.path)
    store = node.keyspace
    tickets = store.records(Ticket.self)
    _ = CallingThread.run { [store, tickets] in
      try await store.transaction { db in for id in Self.ids { try db.insert(Ticket(id: id)) } }
      // The first write after a read publishes a snapshot.
      _ = try await tickets.count()
      return try await store.increment("n")
    }
  }

  /// A member needs fixed ports, which may be taken.
  private static func start(in directory: String) -> Node {
    var reason: String = ""
    for port in (0..<10).map({ _ in Int.random(in: 10_000..<20_000) }) {
      var cluster: Node.Configuration.Cluster = .discovering(by: .custom { ["127.0.0.1:\(port)"] }, size: 1)
      cluster.sentinelPort = port + 1
      var configuration = Node.Configuration(
        port: port, directory: "\(directory)/\(port)", password: "\(UUID())", cluster: cluster)
      configuration.metricsInterval = nil
      configuration.leaderTimeout = .seconds(300)
      do {
        let node = try Node(configuration: configuration)
        try node.start()
        return node
      } catch {
        reason = "\(error)"
      }
    }
    fail(reason)
  }

  deinit {
    node.stop()
    try? FileManager.default.removeItem(at: folder)
  }
}
