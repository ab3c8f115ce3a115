internal import Tern

/// Reads this instance's own data, and sends commands to its leader.
struct NodeServiceStore: ServiceStore {
  private let instance: any Instance
  /// It has the default options, whichever copy the program has passed to the services.
  let keyspace: TernKeyspace

  init(_ instance: any Instance, at location: DataLocation) {
    self.instance = instance
    keyspace = TernKeyspace(location)
  }

  /// nil in a `SimulatedCluster`.
  var node: Node? { keyspace.node }

  var clock: TaskClock { node?.clock ?? .system }
  var types: TypeRegistry? { node?.types }
  var pollInterval: Duration { node == nil ? .milliseconds(20) : .seconds(1) }
  var isLeading: Bool { (try? node?.topology)?.role == .primary }

  nonisolated(nonsending) func withCurrent<Value>(
    _ body: nonisolated(nonsending) (any ServiceStore) async throws -> Value
  ) async throws
    -> Value
  {
    try await keyspace.route { _ in
      try await body(self)
    } there: { cluster in
      try await body(ClusterServiceStore(cluster: cluster))
    }
  }

  func run<Command: CustomCommand>(_ command: Command, within limit: Duration?, durability: Node.Durability?)
    async throws -> Command.Output
  {
    var store: TernKeyspace = keyspace
    store.options.timeLimit = limit
    store.options.durability = durability
    return try await store.perform(command, once: nil)
  }

  nonisolated(nonsending) func string(at key: Bytes) async throws -> Bytes? {
    try await peek { try $0.get(key, as: Bytes.self) }
  }

  nonisolated(nonsending) func entry(for key: Bytes, tags: [String], inCache name: Bytes) async throws -> (
    CacheEntry?, Int64
  ) {
    try await instance.read(.leader, within: nil, target: ReadTarget(database: 0)) { db in
      (try db.cacheEntry(CacheKeys(name), key), db.unixMilliseconds)
    }
  }

  nonisolated(nonsending) func use(_ session: UseSession) async throws -> Bytes? {
    switch try await instance.readHere(database: 0, within: instance.defaultTimeLimit, { try session.look(in: $0) }) {
    case .final(let value)?: return value
    case .needsRenewal(let value)? where ShortcutPlants.has(.sessionSkipsRenewal): return value
    case .needsRenewal?, nil: return try await run(session, within: nil, durability: nil)
    }
  }

  nonisolated(nonsending) func status(of keys: JobKeys, withWorkers: Bool) async throws -> QueueStatus {
    try await peek { try QueueStatus(keys, withWorkers: withWorkers, in: $0) }
  }

  nonisolated(nonsending) func observe(_ keys: [Bytes], changed: @escaping @Sendable (Int) -> Void) async throws
    -> KeyChanges?
  {
    guard let node else { return nil }
    return try await node.whenUnlocked { try KeyChanges(keys, on: node, changed: changed) }
  }

  nonisolated(nonsending) func expendability() async throws -> Expendability {
    guard let node else { return instance.expendability }
    return try await node.whenUnlocked { node.expendability }
  }

  nonisolated(nonsending) func survey(_ lanes: [JobKeys], isRound: Bool, changes: inout LaneChanges) async throws
    -> [LaneStatus]
  {
    changes.topics = nil
    // One read for each lane, as a simulation's `slotCheck` demands.
    var statuses: [LaneStatus] = []
    for lane in isRound ? Array(lanes.indices) : try await changes.next(of: lanes, in: self) {
      let (status, workers): (QueueStatus, [Bytes: Bytes]) = try await peek { db in
        (try QueueStatus(lanes[lane], withWorkers: false, in: db), isRound ? try db.hgetall(lanes[lane].workers) : [:])
      }
      changes.dueTimes[lane] = status.dueIn.map { clock.uptime + $0 }
      statuses.append(LaneStatus(lane: lane, hasJobs: status.hasJobs, workers: workers))
    }
    return statuses
  }

  /// For polls. The task is suspended while the node is busy.
  nonisolated(nonsending) func peek<Value: Sendable>(
    within limit: Duration? = nil, _ body: (borrowing Reader) throws -> Value
  ) async throws -> Value {
    guard let node else { return try await instance.read(.local, within: nil, target: ReadTarget(database: 0), body) }
    return try await node.whenUnlocked(until: limit.map { clock.now + $0 }) { try node.peek(body) }
  }
}
