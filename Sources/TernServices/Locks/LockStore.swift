internal import Tern

/// What locks and leading tasks need of a store, besides its commands.
protocol LockStore: Sendable {
  /// For plain commands. Its reads see only committed data.
  var keyspace: TernKeyspace { get }
  /// Whether this instance's own data have the key; false if it cannot tell at once.
  func hasLocally(_ key: Bytes) async -> Bool
}

extension NodeServiceStore {
  func hasLocally(_ key: Bytes) async -> Bool {
    (try? await peek(within: .milliseconds(100)) { try $0.get(key, as: Bytes.self) != nil }) ?? false
  }
}

extension ClusterServiceStore {
  var keyspace: TernKeyspace { cluster.keyspace }
  func hasLocally(_ key: Bytes) async -> Bool { false }
}
