internal import ServiceLifecycle
internal import Tern

/// Looks for work in the lanes of a partitioned queue, and starts a run of the worker in each that has some. A run ends when its lane has
/// been empty for a second, so an idle worker writes nothing.
struct LaneSurvey<Work: Job> {
  private let worker: JobWorker<Work>
  private let lanes: [JobKeys]
  private let board: LaneBoard
  private var leases: [LeaseWatch]
  private var changes: TopicChanges?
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
        guard let sights: [LaneSight] = try? await look(isRound) else {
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

  private mutating func abandoned(in sight: LaneSight) -> [OtherWorker] {
    let now: Duration = services.clock.uptime
    leases[sight.lane].forget(allBut: Set(sight.workers.map(\.name)))
    return sight.workers.filter { leases[sight.lane].isAbandoned($0.name, $0.mark, lease: .milliseconds($0.mark.token), at: now) }
  }

  private mutating func look(_ isRound: Bool) async throws -> [LaneSight] {
    try await services.store.withCurrent { [lanes] in try await $0.survey(lanes, isRound: isRound, changes: &changes) }
  }
}

/// The lane of a worker's run.
struct LanePlace: Sendable {
  let board: LaneBoard
  let lane: Int
}
