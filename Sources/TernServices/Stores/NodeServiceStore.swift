internal import Tern

/// Reads this instance's own data, and sends commands to its leader.
struct NodeServiceStore: ServiceStore {
  let store: any KeyspaceTransacting

  /// nil in a `SimulatedCluster`.
  private var node: Node? { store as? Node }

  var clock: TaskClock { node?.clock ?? .system }
  var types: TypeRegistry? { node?.types }
  var pollInterval: Duration { .milliseconds(20) }
  var isLeading: Bool { (try? node?.topology)?.role == .primary }

  nonisolated(nonsending) func withCurrent<Value>(_ body: nonisolated(nonsending) (any ServiceStore) async throws -> Value) async throws
    -> Value
  {
    guard let node else { return try await body(self) }
    return try await node.leader.following({ try await body(self) }, there: { try await body(ClusterServiceStore(cluster: $0)) })
  }

  func run<Command: CustomCommand>(_ command: Command, within limit: Duration?, durability: Node.Durability?) async throws -> Command.Output
  {
    try await Self.leader(of: store, limit, durability).run(command)
  }

  nonisolated(nonsending) func string(at key: Bytes) async throws -> Bytes? { try await read { try $0.get(key, as: Bytes.self) } }

  nonisolated(nonsending) func entry(for key: Bytes, tags: [String], inCache name: Bytes) async throws -> (CacheEntry?, Int64) {
    try await read { db in (try db.cacheEntry(CacheKeys(name), key), db.unixMilliseconds) }
  }

  nonisolated(nonsending) func hasDueJobs(_ keys: JobKeys) async throws -> Bool { try await read { try $0.hasDueJobs(keys) } }

  nonisolated(nonsending) func survey(_ lanes: [JobKeys], isRound: Bool, changes: inout TopicChanges?) async throws -> [LaneSight] {
    changes = nil
    if !isRound { try await clock.sleep(for: pollInterval) }
    // One read for each lane, as `slotCheck` demands.
    var sights: [LaneSight] = []
    for (lane, keys) in lanes.enumerated() {
      let sight: LaneSight = try await read { db in
        LaneSight(lane: lane, hasJobs: try db.hasDueJobs(keys), workers: isRound ? try db.hgetall(keys.workers) : [:])
      }
      sights.append(sight)
    }
    return sights
  }

  /// The task is suspended while the node is busy.
  private nonisolated(nonsending) func read<Value>(_ body: (borrowing Reader) throws -> Value) async throws -> Value {
    guard let node else { return try store.read(database: 0, fileID: #fileID, line: #line, body) }
    return try await node.whenUnlocked { try node.read(body) }
  }

  private static func leader(of store: some KeyspaceTransacting, _ limit: Duration?, _ durability: Node.Durability?) -> any KeyspaceLeading
  {
    store.leader(database: 0, within: limit, durability: durability)
  }
}
