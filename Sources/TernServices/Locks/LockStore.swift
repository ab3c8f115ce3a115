internal import Tern

/// What locks and leading tasks need of a store, besides its commands.
protocol LockStore: Sendable {
  /// For plain commands. Its reads see only committed data.
  var keyspace: any KeyspaceLeading { get }
  /// Whether this instance's own data have the key; false if it cannot tell at once.
  func hasLocally(_ key: Bytes) async -> Bool
}

extension NodeServiceStore {
  var keyspace: any KeyspaceLeading { Self.keyspace(of: store) }

  func hasLocally(_ key: Bytes) async -> Bool {
    func look() throws -> Bool {
      try store.read(database: 0, fileID: #fileID, line: #line) { try $0.get(key, as: Bytes.self) != nil }
    }
    guard let node = store as? Node else { return (try? look()) ?? false }
    return (try? await node.whenUnlocked(until: clock.now + .milliseconds(100), look)) ?? false
  }

  private static func keyspace(of store: some KeyspaceTransacting) -> any KeyspaceLeading {
    store.leader(database: 0, within: nil, durability: nil)
  }
}

extension ClusterServiceStore {
  var keyspace: any KeyspaceLeading { cluster }
  func hasLocally(_ key: Bytes) async -> Bool { false }
}
