import Synchronization
import Tern
import TernEngine
import TernNode
import TernSharding
import Testing

@testable import MirrorTrials

/// Runs clients of a `ModelCluster` in virtual time. Their tasks are events of its timeline, so a seed decides about
/// all of it.
final class ModelWorld: TaskExecutor, @unchecked Sendable {
  /// One process's way to the cluster.
  final class Process: ServerNetwork, @unchecked Sendable {
    let world: ModelWorld
    /// It dies after this many further requests. Those that it has sent may still arrive.
    var requestsLeft: Int = .max
    /// The request with this count left takes longer.
    var delay: (requestsLeft: Int, milliseconds: Int64)?
    /// Requests that are under way together count as one.
    fileprivate(set) var roundTrips = 0
    fileprivate var openCount = 0
    fileprivate var connections: [Connection] = []

    fileprivate init(_ world: ModelWorld) { self.world = world }

    var monotonicNanoseconds: Int64 { world.time.now * 1_000_000 }
    func schedule(inMilliseconds delay: Int64, _ body: @escaping @Sendable () -> Void) { world.time.after(delay, body) }

    func connection(to address: ServerAddress, readsReplica: Bool) -> any ServerChannel {
      let connection = Connection(self, ModelConnection(world.cluster, to: address))
      connections.append(connection)
      return connection
    }
  }

  fileprivate final class Connection: ServerChannel, @unchecked Sendable {
    unowned let process: Process
    let inner: ModelConnection

    init(_ process: Process, _ inner: ModelConnection) { (self.process, self.inner) = (process, inner) }

    var address: ServerAddress { inner.address }
    var clientID: Int64? { inner.clientID }
    var openBytes: Int { inner.openBytes }
    var isOver: Bool { inner.isOver }
    var onPush: (([RESPValue]) -> Void)? {
      get { inner.onPush }
      set { inner.onPush = newValue }
    }
    var onEnd: ((String) -> Void)? {
      get { inner.onEnd }
      set { inner.onEnd = newValue }
    }
    func checkTime(_ now: Int64) { inner.checkTime(now) }
    func close(_ reason: String) { inner.close(reason) }

    func send(
      _ bytes: [UInt8], replies count: Int, withinMilliseconds limit: Int64,
      _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
    ) {
      guard process.requestsLeft > 0 else { return completion(.failure(.notSent("the process is dead"))) }
      if let (left, milliseconds) = process.delay, left == process.requestsLeft {
        inner.delayRequests(milliseconds: milliseconds)
      }
      if process.openCount == 0 { process.roundTrips += 1 }
      process.openCount += 1
      inner.send(bytes, replies: count, withinMilliseconds: limit) { [weak process] in
        process?.openCount -= 1
        completion($0)
      }
      process.requestsLeft -= 1
      guard process.requestsLeft == 0 else { return }
      process.world.time.after(0) { [process] in
        for connection in process.connections { connection.inner.cut("the process is dead") }
      }
    }
  }

  let time: Timeline
  let cluster: ModelCluster
  var hasFaults = false
  private var processes: [Process] = []

  init(seed: UInt64) {
    time = Timeline(seed: seed)
    cluster = ModelCluster(time, shards: 3, hasReplicas: true)
    time.every(20...600) { [unowned self] in
      guard hasFaults else { return }
      let shard = time.pick(from: cluster.shards)
      guard time.oneIn(8) else { return moveSlot(of: shard) }
      // What a failover loses was never safe on a Redis Cluster.
      shard.replicateAll()
      if shard.core != nil, shard.replica != nil { shard.crash(.failover) }
    }
  }

  private func moveSlot(of shard: ModelShard) {
    let keys = shard.keys()
    if !keys.isEmpty { cluster.reshard(HashSlot.of(time.pick(from: keys))) }
  }

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    time.after(0) { [self] in job.runSynchronously(on: asUnownedTaskExecutor()) }
  }

  func run(_ body: @escaping @Sendable (ModelWorld) async throws -> Void) throws {
    let result: Mutex<Result<Void, any Error>?> = Mutex(nil)
    Task(executorPreference: self) {
      do {
        try await body(self)
        result.withLock { $0 = .success(()) }
      } catch {
        result.withLock { $0 = .failure(error) }
      }
    }
    time.run(for: 3_600_000) { result.withLock { $0 != nil } }
    for connection in cluster.shards.flatMap(\.connections) { connection.endAtServer() }
    for process in processes { process.connections = [] }
    processes = []
    time.end()
    let outcome: Result<Void, any Error>? = result.withLock { $0 }
    try #require(outcome).get()
  }

  func connect(limit: Duration = .seconds(15), warn: @escaping @Sendable (String) -> Void = { _ in }) async throws -> (
    store: TernKeyspace, process: Process
  ) {
    let process = Process(self)
    processes.append(process)
    let seeds = cluster.shards.flatMap { [$0.address, $0.replica].compactMap { $0 } }
    let client = ServerClient(process, seeds, execute: { [time] in time.after(0, $0) }, stop: {})
    return (
      try await RedisClusterKeyspace(
        client, modules: NodeModules(of: []), limit: limit, coder: .json, seed: time.random.next(), warn: warn
      ).keyspace, process
    )
  }

  func everywhere(_ line: String) {
    for shard in cluster.shards { #expect(shard.call([words(line)]).first?.isError == false, "\(line)") }
  }

  /// Runs `body` while the slot of a key has begun to move, and returns when it has moved.
  func whileMoving(_ key: Bytes, _ body: () async throws -> Void) async throws {
    let finish = cluster.beginMoving(HashSlot.of(key.array))
    try await body()
    finish()
    while cluster.isResharding { await wait(milliseconds: 20) }
  }

  func wait(milliseconds: Int64) async {
    await withCheckedContinuation { done in time.after(milliseconds) { done.resume() } }
  }

  /// The strings whose keys pass a test, from all shards at one moment.
  func scan(_ isWanted: ([UInt8]) -> Bool) async -> [[UInt8]?] {
    while cluster.shards.contains(where: { $0.core == nil }) { await wait(milliseconds: 50) }
    return cluster.shards.flatMap { shard in
      shard.keys().filter(isWanted).map { shard.call([[Array("GET".utf8), $0]]).first?.bytes }
    }
  }
}
