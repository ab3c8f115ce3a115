internal import Tern

/// Reads this instance's own data, and sends commands to its leader.
struct NodeServiceStore: ServiceStore {
  let store: any KeyspaceTransacting

  /// nil in a `SimulatedCluster`.
  private var node: Node? { store as? Node }

  var clock: TaskClock { node?.clock ?? .system }
  var types: TypeRegistry? { node?.types }
  var pollInterval: Duration { node == nil ? .milliseconds(20) : .seconds(1) }
  var isLeading: Bool { (try? node?.topology)?.role == .primary }

  nonisolated(nonsending) func withCurrent<Value>(
    _ body: nonisolated(nonsending) (any ServiceStore) async throws -> Value
  ) async throws
    -> Value
  {
    guard let node else { return try await body(self) }
    return try await node.leader.following(
      { try await body(self) }, there: { try await body(ClusterServiceStore(cluster: $0)) })
  }

  func run<Command: CustomCommand>(_ command: Command, within limit: Duration?, durability: Node.Durability?)
    async throws -> Command.Output
  {
    try await Self.leader(of: store, limit, durability).run(command)
  }

  nonisolated(nonsending) func string(at key: Bytes) async throws -> Bytes? {
    try await read { try $0.get(key, as: Bytes.self) }
  }

  nonisolated(nonsending) func entry(for key: Bytes, tags: [String], inCache name: Bytes) async throws -> (
    CacheEntry?, Int64
  ) {
    try await store.read(.leader) { db in (try db.cacheEntry(CacheKeys(name), key), db.unixMilliseconds) }
  }

  nonisolated(nonsending) func use(_ session: UseSession) async throws -> Bytes? {
    let leader: (any NodeLeading)? = node?.leader ?? Self.leader(of: store, nil, nil) as? any NodeLeading
    switch try await leader?.readHere({ try session.look(in: $0) }) {
    case .final(let value)?: return value
    case .needsRenewal(let value)? where ShortcutPlants.has(.sessionSkipsRenewal): return value
    case .needsRenewal?, nil: return try await run(session, within: nil, durability: nil)
    }
  }

  nonisolated(nonsending) func status(of keys: JobKeys, withWorkers: Bool) async throws -> QueueStatus {
    try await read { try QueueStatus(keys, withWorkers: withWorkers, in: $0) }
  }

  nonisolated(nonsending) func observe(_ keys: [Bytes], changed: @escaping @Sendable (Int) -> Void) async throws
    -> KeyChanges?
  {
    guard let node else { return nil }
    return try await node.whenUnlocked { try KeyChanges(keys, on: node, changed: changed) }
  }

  nonisolated(nonsending) func expendability() async throws -> Expendability {
    guard let node else { return (store as? any ClusterInstance)?.expendability ?? .expendable }
    return try await node.whenUnlocked { node.expendability }
  }

  nonisolated(nonsending) func survey(_ lanes: [JobKeys], isRound: Bool, changes: inout LaneChanges) async throws
    -> [LaneStatus]
  {
    changes.topics = nil
    // One read for each lane, as a simulation's `slotCheck` demands.
    var statuses: [LaneStatus] = []
    for lane in isRound ? Array(lanes.indices) : try await changes.next(of: lanes, in: self) {
      let (status, workers): (QueueStatus, [Bytes: Bytes]) = try await read { db in
        (try QueueStatus(lanes[lane], withWorkers: false, in: db), isRound ? try db.hgetall(lanes[lane].workers) : [:])
      }
      changes.dueTimes[lane] = status.dueIn.map { clock.uptime + $0 }
      statuses.append(LaneStatus(lane: lane, hasJobs: status.hasJobs, workers: workers))
    }
    return statuses
  }

  /// For polls. The task is suspended while the node is busy.
  private nonisolated(nonsending) func read<Value>(_ body: (borrowing Reader) throws -> Value) async throws -> Value {
    guard let node else { return try store.read(database: 0, fileID: #fileID, line: #line, body) }
    return try await node.whenUnlocked { try node.peek(body) }
  }

  private static func leader(of store: some KeyspaceTransacting, _ limit: Duration?, _ durability: Node.Durability?)
    -> any KeyspaceLeading
  {
    store.leader(database: 0, within: limit, durability: durability)
  }
}
