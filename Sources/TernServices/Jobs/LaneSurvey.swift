internal import ServiceLifecycle
internal import Tern
internal import TernSharding

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Looks for work in the lanes of a partitioned queue, and starts a run of the worker in each that has some. A run ends when its lane has
/// been empty for a second, so an idle worker writes nothing.
struct LaneSurvey<Work: Job> {
  private struct Sight: Sendable {
    let lane: Int
    var hasJobs: Bool = false
    var workers: [OtherWorker] = []
  }

  private let worker: JobWorker<Work>
  private let lanes: [JobKeys]
  private let board: LaneBoard
  private var leases: [LeaseWatch]
  /// On a Redis Cluster, the servers report the lanes that get jobs.
  private var changes: (cluster: RedisClusterKeyspace, topics: TopicChanges)?
  /// When all lanes are looked at next, with their delayed jobs and their workers.
  private var nextRound: Duration = .zero

  private var services: Services { worker.queue.services }

  init(_ worker: JobWorker<Work>) {
    self.worker = worker
    lanes = Lanes.all(of: worker.queue.name).map(JobKeys.init)
    board = LaneBoard(lanes: lanes.count, room: worker.settings.room)
    leases = lanes.map { _ in LeaseWatch() }
  }

  mutating func run() async {
    await withDiscardingTaskGroup { group in
      while !Task.isCancelled, !Task.isShuttingDownGracefully {
        let isRound: Bool = services.clock.uptime >= nextRound
        if isRound { nextRound = services.clock.uptime + min(.seconds(1), worker.settings.lease / 5) }
        guard let sights: [Sight] = try? await services.routed({ try await look(isRound) }, there: { try await look(isRound, at: $0) })
        else {
          try? await services.clock.sleep(for: .milliseconds(50))
          continue
        }
        for sight in sights {
          let abandoned: [OtherWorker] = isRound ? abandoned(in: sight) : []
          guard let bell: Bell = board.note(hasJobs: sight.hasJobs, abandoned: abandoned, in: sight.lane) else { continue }
          group.addTask { [worker = worker.inLane(lanes[sight.lane].queue), board] in
            await worker.run(LanePlace(board: board, lane: sight.lane), bell)
            board.ended(sight.lane)
          }
        }
      }
    }
  }

  private mutating func abandoned(in sight: Sight) -> [OtherWorker] {
    let now: Duration = services.clock.uptime
    leases[sight.lane].forget(allBut: Set(sight.workers.map(\.name)))
    return sight.workers.filter { leases[sight.lane].isAbandoned($0.name, $0.mark, lease: .milliseconds($0.mark.token), at: now) }
  }

  /// In this instance's own data.
  private mutating func look(_ isRound: Bool) async throws -> [Sight] {
    changes = nil
    if !isRound { try await services.clock.sleep(for: .milliseconds(20)) }
    // One read for each lane, as `slotCheck` demands.
    var sights: [Sight] = []
    for lane in lanes.indices {
      let sight: Sight? = try await services.readLocally { db in
        Sight(
          lane: lane, hasJobs: try db.hasDueJobs(lanes[lane]), workers: isRound ? Self.workers(try db.hgetall(lanes[lane].workers)) : [])
      }
      sights.append(sight ?? Sight(lane: lane))
    }
    return sights
  }

  private mutating func look(_ isRound: Bool, at cluster: RedisClusterKeyspace) async throws -> [Sight] {
    if changes?.cluster !== cluster { changes = (cluster, TopicChanges(lanes.map { .key($0.priorities.array) }, on: cluster)) }
    let changed: Set<Int> = try await changes?.topics.next(within: isRound ? .zero : .milliseconds(100)) ?? []
    let now: Double = Date().timeIntervalSince1970 * 1000
    // A shard that is down must not hide the jobs of the others.
    return try await (isRound ? Array(lanes.indices) : changed.sorted()).concurrentMap { [lanes] lane -> Sight? in
      let keys: JobKeys = lanes[lane]
      async let isWaiting: Int = cluster.run(.exists(keys: [keys.priorities]), within: .milliseconds(250))
      guard isRound else { return try? await Sight(lane: lane, hasJobs: isWaiting > 0) }
      async let due: Int = cluster.run(.zcount(keys.delayed, min: 0, max: now), within: .milliseconds(250))
      async let workers: [Bytes: Bytes] = cluster.run(.hgetall(keys.workers), within: .milliseconds(250))
      return try? await Sight(lane: lane, hasJobs: isWaiting + due > 0, workers: Self.workers(workers))
    }.compactMap { $0 }
  }

  private static func workers(_ marks: [Bytes: Bytes]) -> [OtherWorker] {
    marks.map { OtherWorker(name: $0.key, mark: LeaseMark(ofWorker: $0.value)) }
  }
}

/// The lane of a worker's run.
struct LanePlace: Sendable {
  let board: LaneBoard
  let lane: Int
}
