internal import Tern

/// Looks for work in the lanes of a partitioned queue, and starts a run of the worker in each that has some. A run ends
/// when its lane has been empty for a second.
struct LaneSurvey<Work: Job> {
  private let worker: JobWorker<Work>
  private let lanes: [JobKeys]
  private let board: LaneBoard
  private var leases: [LeaseTimer]
  private var changes: LaneChanges = LaneChanges()
  private var caution: CrashCaution = CrashCaution()
  /// Those of all lanes, in the latest round.
  private var workers: [OtherWorker] = []
  /// The queue is paused, or `caution` holds its jobs.
  private var isHeld: Bool = false
  /// When all lanes are looked at next, with their delayed jobs and their workers.
  private var nextRound: Duration = .zero

  private var services: Services { worker.queue.services }

  init(_ worker: JobWorker<Work>) {
    self.worker = worker
    lanes = Lanes.all(of: worker.queue.name).map(JobKeys.init)
    board = LaneBoard(lanes: lanes.count, room: worker.settings.room)
    leases = lanes.map { _ in LeaseTimer() }
  }

  mutating func run(until order: StopOrder) async {
    await withDiscardingTaskGroup { group in
      while !Task.isCancelled, !order.isGiven {
        let isRound: Bool = services.clock.uptime >= nextRound
        if isRound { nextRound = services.clock.uptime + min(.seconds(1), worker.settings.lease / 5) }
        guard let statuses: [LaneStatus] = try? await look(isRound) else {
          try? await services.clock.sleep(for: .milliseconds(50))
          continue
        }
        for status in statuses {
          let abandoned: [OtherWorker] = isRound ? abandoned(in: status) : []
          guard let bell: Bell = board.note(hasJobs: status.hasJobs && !isHeld, abandoned: abandoned, in: status.lane)
          else { continue }
          group.addTask { [worker = worker.inLane(lanes[status.lane].queue), board] in
            await worker.run(WorkerLane(board: board, lane: status.lane), bell, order)
            board.ended(status.lane)
          }
        }
      }
    }
  }

  private mutating func abandoned(in status: LaneStatus) -> [OtherWorker] {
    let now: Duration = services.clock.uptime
    leases[status.lane].forget(allBut: Set(status.workers.map(\.name)))
    return status.workers.filter {
      leases[status.lane].isAbandoned($0.name, $0.mark, lease: .milliseconds($0.mark.token), at: now)
    }
  }

  private mutating func look(_ isRound: Bool) async throws -> [LaneStatus] {
    let statuses: [LaneStatus] = try await services.store.withCurrent { [lanes] in
      try await $0.survey(lanes, isRound: isRound, changes: &changes)
    }
    if isRound { workers = statuses.flatMap(\.workers) }
    if !statuses.isEmpty { await reviewHold() }
    return statuses
  }

  /// The lanes are in other slots than the queue's pause, so the leader cannot check it. It is read after them: a job
  /// that was added during a pause must not start.
  private mutating func reviewHold() async {
    caution.observe(await services.expendability(), busy: workers)
    let key: Bytes = JobKeys(worker.queue.name).paused
    let isPaused: Bool? = try? await services.store.withCurrent { try await $0.string(at: key) != nil }
    let holds: Bool = caution.holdsJobs || isPaused ?? isHeld
    guard holds != isHeld else { return }
    isHeld = holds
    board.setHeld(holds)
    nextRound = .zero
  }
}

/// The lane of a worker's run.
struct WorkerLane: Sendable {
  let board: LaneBoard
  let lane: Int
}
