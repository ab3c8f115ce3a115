internal import Tern
internal import TernSharding

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Each read is a request to a Redis Cluster.
struct ClusterServiceStore: ServiceStore {
  let cluster: RedisClusterKeyspace

  var types: TypeRegistry? { cluster.types }
  var pollInterval: Duration { .milliseconds(50) }
  var isLeading: Bool { false }

  nonisolated(nonsending) func withCurrent<Value>(
    _ body: nonisolated(nonsending) (any ServiceStore) async throws -> Value
  ) async throws
    -> Value
  {
    try await body(self)
  }

  func run<Command: CustomCommand>(_ command: Command, within limit: Duration?, durability: Node.Durability?)
    async throws -> Command.Output
  {
    try await cluster.run(command, within: limit)
  }

  nonisolated(nonsending) func string(at key: Bytes) async throws -> Bytes? {
    try await cluster.run(.command("GET", key), within: .milliseconds(250)).bytes
  }

  nonisolated(nonsending) func entry(for key: Bytes, tags: [String], inCache name: Bytes) async throws -> (
    CacheEntry?, Int64
  ) {
    let state: ReadCache.Output = try await cluster.run(
      ReadCache(cache: name, key: key, tags: tags.map { ModuleKeys.inner(Bytes($0)) }))
    return (state.entry, Int64(state.now))
  }

  nonisolated(nonsending) func status(of keys: JobKeys, withWorkers: Bool) async throws -> QueueStatus {
    QueueStatus(hasJobs: try await hasDueJobs(keys, within: .seconds(1)))
  }

  nonisolated(nonsending) func observe(_ keys: [Bytes], changed: @escaping @Sendable (Int) -> Void) async throws
    -> KeyChanges?
  { nil }

  nonisolated(nonsending) func use(_ session: UseSession) async throws -> Bytes? {
    try await run(session, within: nil, durability: nil)
  }

  nonisolated(nonsending) func expendability() async throws -> Expendability { .expendable }

  /// The servers report the lanes that get jobs.
  nonisolated(nonsending) func survey(_ lanes: [JobKeys], isRound: Bool, changes: inout LaneChanges) async throws
    -> [LaneStatus]
  {
    if changes.topics?.cluster !== cluster {
      changes.topics = TopicChanges(lanes.map { .key($0.priorities.array) }, on: cluster)
    }
    let changed: Set<Int> = try await changes.topics?.next(within: isRound ? .zero : .milliseconds(100)) ?? []
    // A shard that is down must not hide the jobs of the others.
    let limit: Duration = .milliseconds(250)
    return try await (isRound ? Array(lanes.indices) : changed.sorted()).concurrentMap { lane -> LaneStatus? in
      guard isRound else {
        return try? await LaneStatus(lane: lane, hasJobs: hasWaitingJobs(lanes[lane], within: limit))
      }
      async let workers: [Bytes: Bytes] = cluster.run(.hgetall(lanes[lane].workers), within: limit)
      return try? await LaneStatus(lane: lane, hasJobs: hasDueJobs(lanes[lane], within: limit), workers: workers)
    }.compactMap { $0 }
  }

  /// Two requests, since a transaction on both keys would be refused while their slot moves.
  private func hasDueJobs(_ keys: JobKeys, within limit: Duration) async throws -> Bool {
    async let due: Int = cluster.run(
      .zcount(keys.delayed, min: 0, max: Date().timeIntervalSince1970 * 1000), within: limit)
    let isWaiting: Bool = try await hasWaitingJobs(keys, within: limit)
    return try await due > 0 || isWaiting
  }

  private func hasWaitingJobs(_ keys: JobKeys, within limit: Duration) async throws -> Bool {
    try await cluster.run(.exists(keys: [keys.priorities]), within: limit) > 0
  }
}
