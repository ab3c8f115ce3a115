internal import Synchronization
internal import Tern

/// One run of a worker: it drives a `WorkerMachine` and an `AttemptSupervisor` on Tern's own threads. Only the handlers
/// use the program's pool.
final class WorkerRun<Work: Job>: Sendable {
  private struct State {
    var machine: WorkerMachine
    var attempts: AttemptSupervisor
    var tasks: [Int: Task<Void, Never>] = [:]
    /// When jobs that are still running are cancelled.
    var end: Duration?
    /// A timer will call `supervise`.
    var isSupervised: Bool = false

    /// Returns the number of tasks.
    @discardableResult
    mutating func interrupt(_ ids: [Int]? = nil, because reason: AttemptSupervisor.Interruption, at now: Duration)
      -> Int
    {
      let interrupted: [Int] = attempts.interrupt(ids, because: reason, at: now)
      for task in interrupted.compactMap({ tasks[$0] }) { OwnThreads.cancel(task) }
      return interrupted.count
    }
  }

  private enum Exchange {
    /// Jobs were received or reported.
    case progress
    case nothing
    case failure
  }

  private let worker: JobWorker<Work>
  private let state: Mutex<State>
  private let assignment: WorkerLane?
  private let bell: Bell
  /// Wakes the task that holds the lock of suspects.
  private let permitBell: Bell = Bell()
  private let log: WorkerLog
  private let pool: PoolProbe
  private var services: Services { worker.queue.services }
  private var now: Duration { services.clock.uptime }

  init(_ worker: JobWorker<Work>, _ assignment: WorkerLane?, _ bell: Bell) {
    self.assignment = assignment
    self.bell = bell
    self.worker = worker
    log = WorkerLog(worker.queue.services, queue: worker.queue.name)
    pool = PoolProbe(worker.queue.services.clock)
    let attempts = AttemptSupervisor(lease: worker.settings.lease, timeLimit: worker.timeLimit)
    state = Mutex(State(machine: WorkerMachine(worker.settings, worker: Names.unique()), attempts: attempts))
  }

  func end(within grace: Duration) {
    state.withLock { state in
      state.machine.isEnding = true
      state.end = min(state.end ?? .seconds(1 << 40), now + grace)
    }
    bell.ring()
  }

  /// Returns when an ending worker has waited long enough for a leader. Only results are worth the whole grace period.
  func awaitGracePeriod() async {
    var busyAt: Duration = now
    repeat {
      let isOver: Bool = state.withLock { [now] state in
        let isLate: Bool = now >= state.end ?? now
        if isLate { state.interrupt(because: .shutdown, at: now) }
        if !state.attempts.isEmpty { busyAt = now }
        return now >= busyAt + .seconds(1) && (isLate || !state.machine.hasResults)
      }
      if isOver { return }
    } while (try? await services.clock.sleep(for: .milliseconds(50))) != nil
  }

  // MARK: requests

  func loop() async {
    var lookout = QueueLookout(services, JobKeys(worker.queue.name), bell: assignment == nil ? bell : nil)
    // Grows while requests fail, or get none of the jobs that this instance sees.
    var pause: Duration = .milliseconds(1)
    var busyAt: Duration = now
    while !Task.isCancelled {
      if state.withLock({ $0.machine.hasLeft && $0.attempts.isEmpty && $0.machine.permit.isIdle }) { return }
      var status: QueueStatus = await lookout.look()
      giveUp { $0.machine.isLost(at: now) }
      let room: Int =
        if let assignment { claimRoom(in: assignment, busyAt: &busyAt) } else { status.isPaused ? 0 : .max }
      // A lane is told of its jobs.
      if assignment != nil { status.hasJobs = room > 0 }
      let outcome: Exchange? =
        lookout.isPoolStuck ? .failure : await exchange(status, lookout.expendability, roomMax: room)
      permitBell.ring()
      if outcome == .progress {
        pause = .milliseconds(1)
        // Jobs that end together are reported together.
        await OwnThreads.yield()
        continue
      }
      let isRefused: Bool = outcome == .failure || outcome == .nothing && status.hasJobs
      pause = isRefused ? min(pause * 2, .seconds(1)) : .milliseconds(1)
      let idlePeriod: Duration = state.withLock { $0.machine.idlePeriod(at: now, afterFailure: outcome == .failure) }
      await bell.wait(
        for: min(isRefused ? pause : lookout.interval, status.dueIn ?? idlePeriod, idlePeriod), on: services.clock)
    }
    giveUp { _ in true }
  }

  /// How many jobs this run may take from its lane. It leaves one that has been empty for a second.
  private func claimRoom(in assignment: WorkerLane, busyAt: inout Duration) -> Int {
    let machine: WorkerMachine = state.withLock { $0.machine }
    let running: Int = machine.running.count
    if machine.isEnding { assignment.board.leaves(assignment.lane) }
    let allowance: (room: Int, isWaiting: Bool, abandoned: [OtherWorker]) = assignment.board.allowance(
      of: assignment.lane, running: running)
    if !allowance.abandoned.isEmpty { state.withLock { $0.machine.report(abandoned: allowance.abandoned) } }
    if running > 0 || !machine.permit.isIdle || allowance.room > 0 || allowance.isWaiting
      || !allowance.abandoned.isEmpty
    {
      busyAt = now
    }
    if !machine.isEnding, now > busyAt + .seconds(1) { end(within: .seconds(1)) }
    return allowance.room
  }

  /// Returns nil if no request is needed.
  private func exchange(_ status: QueueStatus, _ expendability: Expendability, roomMax: Int) async -> Exchange? {
    let sentAt: Duration = now
    let (request, limit): (SyncJobs?, Duration) = state.withLock { state in
      state.machine.observe(status, expendability)
      let takesJobs: Bool = state.attempts.takesJobs
      if takesJobs, state.machine.seeksPermit(at: sentAt) { OwnThreads.start { await self.holdPermit() } }
      let request: SyncJobs? = state.machine.request(
        at: sentAt, mayHaveJobs: status.hasJobs, roomMax: takesJobs ? roomMax : 0)
      return (request, state.machine.timeout(at: sentAt))
    }
    var isFull: Bool = false
    defer {
      if let assignment {
        assignment.board.answered(
          in: assignment.lane, running: state.withLock { $0.machine.running.count }, isFull: isFull)
      }
    }
    guard let request else { return nil }
    if let assignment { assignment.board.asks(in: assignment.lane) }
    do {
      let answer: SyncJobs.Answer = try await services.run(request, within: limit)
      isFull = request.wanted > 0 && answer.jobs.count >= request.wanted
      accept(answer, to: request, sentAt: sentAt)
      return answer.jobs.isEmpty && request.results.isEmpty && !request.leaves ? .nothing : .progress
    } catch {
      let known: TernError? = error as? TernError
      log.requestFailed(error)
      state.withLock { $0.machine.failed(isOutcomeUnknown: known?.isOutcomeUnknown ?? true) }
      // The jobs cannot be returned. Other workers take them over after the lease.
      giveUp { state in state.end.map { sentAt >= $0 && state.attempts.isEmpty || known?.code == .notRunning } ?? false
      }
      return .failure
    }
  }

  private func accept(_ answer: SyncJobs.Answer, to request: SyncJobs, sentAt: Duration) {
    giveUp { $0.machine.worker == request.worker && answer.isForgotten }
    state.withLock { [now] state in
      // The lease may have run out during the request.
      guard state.machine.worker == request.worker else { return }
      for job in state.machine.answered(answer, to: request, sentAt: sentAt, at: now) ?? [] {
        begin(job, &state, at: now)
      }
      if let ids: [Int] = answer.news?.cancelled, !ids.isEmpty { state.interrupt(ids, because: .cancelled, at: now) }
    }
    guard let news: SyncJobs.News = answer.news else { return }
    if !news.givenUp.isEmpty { worker.queue.figures.dead.add(news.givenUp.count) }
    log.noteDeaths(in: news)
  }

  /// Holds the lock of suspects for as long as the machine needs it.
  private func holdPermit() async {
    do {
      try await services.withLock(SuspectPermit.lock, lease: worker.settings.lease, waiting: .zero) { _ in
        let expendability: Expendability = await services.expendability()
        state.withLock { $0.machine.permit.lockTaken(expendability, at: now) }
        bell.ring()
        while !Task.isCancelled, state.withLock({ $0.machine.permit.needsLock(at: now) }) {
          await permitBell.wait(for: .seconds(1), on: services.clock)
        }
      }
    } catch {
      log.requestFailed(error)
    }
    state.withLock { $0.machine.permit.lockEnded(at: now) }
    bell.ring()
  }

  // MARK: attempts

  /// Cancels all jobs, as they may run elsewhere by now.
  private func giveUp(if isLost: (State) -> Bool) {
    let count: Int = state.withLock { state in
      guard isLost(state) else { return 0 }
      state.machine.restart(as: Names.unique())
      return state.interrupt(because: .leaseLost, at: now)
    }
    guard count > 0 else { return }
    worker.queue.figures.lost.add(count)
    log.warn("\(count) jobs were cancelled, as their lease could not be renewed")
  }

  private func begin(_ job: JobDelivery, _ state: inout State, at now: Duration) {
    let ticket = JobTicket(queue: worker.queue.name, id: job.id, attempt: job.attempt, worker: state.machine.worker)
    let task: Int = state.attempts.add(ticket, at: now)
    state.tasks[task] = Task {
      var result = JobResult(ticket, .returned)
      if self.state.withLock({
        !$0.machine.isEnding && !$0.machine.isLost(at: self.now) && $0.attempts.start(task, at: self.now)
      }) {
        result = await worker.attempt(job.payload, ticket, log) {
          self.state.withLock { $0.attempts.interruption(of: task) }
        }
      }
      self.state.withLock { state in
        state.tasks[task] = nil
        if state.attempts.end(task) { state.machine.ended(result, as: ticket.worker) }
      }
      bell.ring()
    }
    if !state.isSupervised { scheduleSupervision(&state) }
  }

  private func scheduleSupervision(_ state: inout State) {
    state.isSupervised = !state.attempts.isEmpty
    guard state.isSupervised else { return }
    let pause: Duration = min(.milliseconds(100), state.machine.timeout(at: now))
    services.clock.schedule(after: pause) { OwnThreads.shared.run { self.supervise() } }
  }

  /// Enforces the lease and the time limits. The loop cannot, since it may be waiting for the node or the leader.
  private func supervise() {
    giveUp { $0.machine.isLost(at: now) }
    let orders: [AttemptSupervisor.Order] = state.withLock { state in
      defer { scheduleSupervision(&state) }
      return state.attempts.review(at: now, poolDelay: state.attempts.hasInterruptions ? pool.delay : .zero)
    }
    for order in orders {
      switch order {
      case .cancel(let task): if let task = state.withLock({ $0.tasks[task] }) { OwnThreads.cancel(task) }
      case .giveBack(let ticket): state.withLock { $0.machine.ended(JobResult(ticket, .returned), as: ticket.worker) }
      case .abandon(let ticket, let reason):
        // Another attempt would run beside this one, and take another thread.
        let isDead: Bool = reason == .timeLimit
        let result = JobResult(
          ticket, isDead ? .dead : .returned, "it exceeded its time limit, and did not end when it was cancelled")
        state.withLock { $0.machine.ended(result, as: ticket.worker) }
        if isDead { worker.queue.figures.dead.add() }
        log.alert(
          """
          job \(ticket.id) ignores its cancellation, and continues in this \
          process\(isDead ? "; it is a dead letter" : "")
          """
        )
      }
      bell.ring()
    }
  }
}
