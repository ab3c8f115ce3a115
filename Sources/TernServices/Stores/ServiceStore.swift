internal import Tern

/// Where the services keep their data: in a node, or on a Redis Cluster. `entry` and `use` are linearizable. The other
/// reads may be out of date, so they only serve as hints.
protocol ServiceStore: LockStore {
  /// The longest pause of an idle worker between two looks at its queue.
  var pollInterval: Duration { get }
  /// Whether this instance's node leads.
  var isLeading: Bool { get }
  /// nil in a simulation.
  var types: TypeRegistry? { get }

  /// Lets a node compare the type with its catalog. A simulation and a Redis Cluster have no catalog of jobs.
  func declare(_ type: (some Job).Type)

  /// Runs `body` on the store that has the data now. A mirror's switch or return makes it run again.
  nonisolated(nonsending) func withCurrent<Value>(
    _ body: nonisolated(nonsending) (any ServiceStore) async throws -> Value
  ) async throws
    -> Value

  func run<Command: CustomCommand>(_ command: Command, within limit: Duration?, durability: Node.Durability?)
    async throws -> Command.Output
  nonisolated(nonsending) func string(at key: Bytes) async throws -> Bytes?
  /// - Returns: also the store's time, in milliseconds since 1970
  nonisolated(nonsending) func entry(for key: Bytes, tags: [String], inCache name: Bytes) async throws -> (
    CacheEntry?, Int64
  )
  nonisolated(nonsending) func use(_ session: UseSession) async throws -> Bytes?
  nonisolated(nonsending) func status(of keys: JobKeys, withWorkers: Bool) async throws -> QueueStatus
  /// Returns nil if the keys must be polled.
  nonisolated(nonsending) func observe(_ keys: [Bytes], changed: @escaping @Sendable (Int) -> Void) async throws
    -> KeyChanges?
  nonisolated(nonsending) func expendability() async throws -> Expendability

  /// - Parameters:
  ///   - isRound: includes every lane, with its delayed jobs and its workers. Otherwise the call waits a moment for new
  ///     jobs.
  ///   - changes: the caller keeps it between calls
  nonisolated(nonsending) func survey(_ lanes: [JobKeys], isRound: Bool, changes: inout LaneChanges) async throws
    -> [LaneStatus]
}

/// The state of one lane of a partitioned queue.
struct LaneStatus: Sendable {
  let lane: Int
  let hasJobs: Bool
  let workers: [OtherWorker]

  init(lane: Int, hasJobs: Bool, workers: [Bytes: Bytes] = [:]) {
    self.lane = lane
    self.hasJobs = hasJobs
    self.workers = workers.map { OtherWorker(name: $0.key, mark: LeaseMark(ofWorker: $0.value)) }
  }
}
