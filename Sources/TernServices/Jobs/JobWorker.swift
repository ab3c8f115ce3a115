public import ServiceLifecycle
internal import Synchronization
internal import Tern

/// Runs the jobs of one queue on this instance: ``JobQueue/worker(concurrency:lease:grace:_:)`` returns it.
public struct JobWorker<Work: Job>: Service {
  var queue: JobQueue<Work>
  var settings: WorkerMachine.Settings
  let grace: Duration
  let handler: @Sendable (Work, JobContext) async throws -> Void

  /// Runs jobs until the service shuts down. Running jobs then have a grace period, after which they are cancelled and returned to the
  /// queue. If the task is cancelled, this happens at once.
  ///
  /// - Throws: `configuration` if the job's type cannot be used.
  public func run() async throws {
    _ = try queue.services.store
    guard queue.isPartitioned else { return await run(nil, Bell()) }
    guard settings.limit == nil else { throw Lanes.noLimit(Work.self) }
    var survey: LaneSurvey<Work> = LaneSurvey(self)
    await survey.run()
  }

  func inLane(_ name: Bytes) -> JobWorker {
    var worker: JobWorker = self
    worker.queue.name = name
    worker.settings.queue = name
    return worker
  }

  /// - Parameter place: nil for a queue that is not partitioned
  func run(_ place: LanePlace?, _ bell: Bell) async {
    let run = WorkerRun(self, place, bell)
    let (ended, end): (AsyncStream<Void>, AsyncStream<Void>.Continuation) = AsyncStream.makeStream()
    // In tasks of their own, which can still return the jobs after this one is cancelled.
    let loop: Task<Void, Never> = Task {
      await run.loop()
      end.finish()
    }
    let waiter: Task<Void, Never> = Task { for await _ in ended {} }
    let stop: @Sendable (Duration) -> Void = { grace in
      run.end(within: grace)
      Task {
        await run.awaitGracePeriod()
        end.finish()
      }
    }
    await withTaskCancellationHandler {
      await withGracefulShutdownHandler {
        await waiter.value
      } onGracefulShutdown: {
        stop(grace)
      }
    } onCancel: {
      stop(.zero)
    }
    loop.cancel()
  }
}

/// The context of one attempt at a job.
public struct JobContext: Sendable {
  /// For commands that complete the job in the same transaction as its writes: `db.complete`.
  public let ticket: JobTicket
  let services: Services

  /// The job's number in its queue.
  public var id: Int { ticket.id }
  /// From 1.
  public var attempt: Int { ticket.attempt }

  /// Stores the job's progress, which ``JobQueue/state(of:)`` returns.
  ///
  /// - Throws: `jobLost`; errors of `node.leader`.
  public func report(_ progress: String) async throws {
    guard try await services.run(ReportJob(job: ticket, progress: Bytes(progress))) else {
      throw TernError(.jobLost, "job \(id) of '\(ticket.queue)' belongs to another worker by now", serverCode: "JOBLOST")
    }
  }
}

/// One run of a worker.
private final class WorkerRun<Work: Job>: Sendable {
  private struct State {
    var machine: WorkerMachine
    var tasks: [Int: Task<Void, Never>] = [:]
    /// When jobs that are still running are cancelled.
    var end: Duration?
    /// Cancelled jobs have not ended yet.
    var isGivingUp: Bool = false
    /// No further warning before this time.
    var quietUntil: Duration = .zero
    /// The same for jobs that cannot be read.
    var quietAboutJobsUntil: Duration = .zero
  }
  private let worker: JobWorker<Work>
  private let state: Mutex<State>
  private let place: LanePlace?
  private let bell: Bell
  private var services: Services { worker.queue.services }
  private var figures: JobFigures { worker.queue.figures }
  private var name: Bytes { worker.queue.name }

  init(_ worker: JobWorker<Work>, _ place: LanePlace?, _ bell: Bell) {
    self.place = place
    self.bell = bell
    self.worker = worker
    state = Mutex(State(machine: WorkerMachine(worker.settings, worker: Names.unique())))
  }

  func end(within grace: Duration) {
    state.withLock { state in
      state.machine.isEnding = true
      state.end = min(state.end ?? .seconds(1 << 40), services.clock.uptime + grace)
    }
    bell.ring()
  }

  /// Returns when an ending worker has waited long enough for a leader. Only results are worth the whole grace period.
  func awaitGracePeriod() async {
    var busyAt: Duration = services.clock.uptime
    while (try? await services.clock.sleep(for: .milliseconds(50))) != nil {
      let now: Duration = services.clock.uptime
      let isOver: Bool = state.withLock { state in
        let isLate: Bool = now >= state.end ?? now
        if isLate { for task in state.tasks.values { task.cancel() } }
        if !state.tasks.isEmpty || state.isGivingUp { busyAt = now }
        return now >= busyAt + .seconds(1) && (isLate || !state.machine.hasResults)
      }
      if isOver { return }
    }
  }

  func loop() async {
    var pause: Duration = .milliseconds(1)
    var busyAt: Duration = services.clock.uptime
    while true {
      let now = services.clock.uptime
      if Task.isCancelled || state.withLock({ $0.machine.isLost(at: now) }) { await giveUp() }
      let isOver = state.withLock { state -> Bool in
        if let end = state.end, now >= end { for task in state.tasks.values { task.cancel() } }
        return state.machine.hasLeft
      }
      if isOver { return }
      let room: Int = if let place { turn(in: place, at: now, busyAt: &busyAt) } else { .max }
      // A lane is told of its jobs.
      let (mayHaveJobs, longest): (Bool, Duration) = place == nil ? await poll() : (room > 0, worker.settings.lease / 10)
      let request = state.withLock { state in
        state.machine.request(at: now, mayHaveJobs: mayHaveJobs, roomMax: room).map { (request: $0, limit: state.machine.timeout(at: now)) }
      }
      if let (request, limit) = request, await exchange(request, limit, now) {
        pause = .milliseconds(1)
        // Jobs that end together are reported together.
        await Task.yield()
      } else {
        await bell.wait(for: pause, on: services.clock)
        pause = min(place == nil ? pause * 2 : .milliseconds(250), longest)
      }
    }
  }

  /// How many jobs this run may take from its lane. It leaves one that has been empty for a second.
  private func turn(in place: LanePlace, at now: Duration, busyAt: inout Duration) -> Int {
    let (running, isEnding): (Int, Bool) = state.withLock { ($0.machine.running.count, $0.machine.isEnding) }
    if isEnding { place.board.leaves(place.lane) }
    let turn: (room: Int, isWaiting: Bool, abandoned: [OtherWorker]) = place.board.turn(of: place.lane, running: running)
    if !turn.abandoned.isEmpty { state.withLock { $0.machine.report(abandoned: turn.abandoned) } }
    if running > 0 || turn.room > 0 || turn.isWaiting || !turn.abandoned.isEmpty { busyAt = now }
    if !isEnding, now > busyAt + .seconds(1) { end(within: .seconds(1)) }
    return turn.room
  }

  /// - Returns: whether jobs were received or reported.
  private func exchange(_ request: SyncJobs, _ limit: Duration, _ now: Duration) async -> Bool {
    var isFull: Bool = false
    if let place { place.board.asks(in: place.lane) }
    defer { if let place { place.board.answered(in: place.lane, running: state.withLock { $0.machine.running.count }, isFull: isFull) } }
    do {
      let answer = try await services.run(request, within: limit)
      isFull = request.wanted > 0 && answer.jobs.count >= request.wanted
      let jobs = state.withLock { $0.machine.answered(answer, to: request, sentAt: now, at: services.clock.uptime) }
      guard let jobs else {
        await giveUp()
        return true
      }
      for job in jobs { begin(job, request.worker) }
      return !jobs.isEmpty || !request.results.isEmpty
    } catch {
      complain(error)
      let error = error as? TernError
      let isHopeless = state.withLock { state -> Bool in
        state.machine.failed(isOutcomeUnknown: error?.isOutcomeUnknown ?? true)
        guard let end = state.end else { return false }
        return now >= end && state.tasks.isEmpty || error?.code == .notRunning
      }
      // The jobs cannot be returned. Other workers take them over after the lease.
      if isHopeless { await giveUp() }
      return false
    }
  }

  /// Logs an error, at most once a minute. Those of failovers are temporary, and left out.
  private func complain(_ error: any Error) {
    let code = (error as? TernError)?.code
    guard !Task.isCancelled, code != .unavailable, code != .outcomeUnknown, code != .notRunning, code != .loading else { return }
    let isNew = state.withLock { state -> Bool in
      let now = services.clock.uptime
      defer { if now >= state.quietUntil { state.quietUntil = now + .seconds(60) } }
      return now >= state.quietUntil
    }
    if isNew { services.warn("jobs cannot be requested from the queue: \(error)", "queue", name) }
  }

  /// Logs at most once a minute, since a deploy may bring thousands of such jobs.
  private func noteUnreadable(_ job: JobDelivery, _ problem: String) {
    figures.unreadable.add()
    let now: Duration = services.clock.uptime
    let isNew: Bool = state.withLock { state in
      guard now >= state.quietAboutJobsUntil else { return false }
      state.quietAboutJobsUntil = now + .seconds(60)
      return true
    }
    guard isNew else { return }
    services.warn("job \(job.id) waits for an instance that can read it, for 24 hours at most: \(problem)", "queue", name)
  }

  /// Cancels all jobs, as they may run elsewhere by now.
  private func giveUp() async {
    let tasks = state.withLock { state -> [Task<Void, Never>] in
      defer {
        (state.tasks, state.isGivingUp) = ([:], true)
        state.machine.restart(as: Names.unique())
      }
      return Array(state.tasks.values)
    }
    if !tasks.isEmpty {
      figures.lost.add(tasks.count)
      services.warn("\(tasks.count) jobs were cancelled, as the leader could not be reached", "queue", name)
    }
    for task in tasks { task.cancel() }
    for task in tasks { await task.value }
    state.withLock { $0.isGivingUp = false }
  }

  private func begin(_ job: JobDelivery, _ identity: Bytes) {
    let ticket = JobTicket(queue: name, id: job.id, attempt: job.attempt, worker: identity)
    state.withLock { state in
      state.tasks[job.id] = Task {
        let result = await attempt(job, ticket)
        self.state.withLock { state in
          guard state.machine.worker == identity else { return }
          state.tasks[job.id] = nil
          state.machine.ended(result, as: identity)
        }
        bell.ring()
      }
    }
  }

  private func attempt(_ job: JobDelivery, _ ticket: JobTicket) async -> JobResult {
    func ended(_ ending: JobResult.Ending, _ error: Any? = nil, pause: Int = 0) -> JobResult {
      JobResult(id: job.id, attempt: job.attempt, ending: ending, pause: pause, error: error.map { Bytes(String("\($0)".prefix(1000))) })
    }
    let work: Work
    do { work = try services.coder.decode(Work.self, from: job.payload.array) } catch {
      let problem: String = "this is not a valid \(Work.self): \(RecordJSON.explain(error))"
      noteUnreadable(job, problem)
      var result: JobResult = ended(.failed, problem, pause: 10_000)
      result.isUnreadable = true
      return result
    }
    let began = services.clock.uptime
    do {
      try await worker.handler(work, JobContext(ticket: ticket, services: services))
      figures.done.add()
      figures.time.note(services.clock.uptime - began)
      return ended(.done)
    } catch {
      if Task.isCancelled, worker.queue.retries.returnsCancelledAttempts { return ended(.returned) }
      // The job is already complete, or belongs to another worker.
      if let error = error as? TernError, error.serverCode == "JOBLOST" { return ended(.done) }
      let isLast = job.attempt >= worker.queue.retries.attempts || error is PermanentFailure
      (isLast ? figures.dead : figures.failed).add()
      services.warn("job \(job.id) failed in attempt \(job.attempt)\(isLast ? ", and is given up" : ""): \(error)", "queue", name)
      return ended(isLast ? .dead : .failed, error, pause: worker.queue.retries.pause(after: job.attempt, of: job.id))
    }
  }

  private func poll() async -> (mayHaveJobs: Bool, interval: Duration) {
    let keys = JobKeys(name)
    return (try? await services.store.withCurrent { (try await $0.hasDueJobs(keys), $0.pollInterval) }) ?? (false, .milliseconds(50))
  }
}
