public import ServiceLifecycle
internal import Tern

/// A service that runs the jobs of one queue on this instance. Create it with
/// ``JobQueue/worker(concurrency:lease:grace:_:)``.
public struct JobWorker<Work: Job>: Service {
  var queue: JobQueue<Work>
  var settings: WorkerMachine.Settings
  let grace: Duration
  let handler: @Sendable (Work, JobContext) async throws -> Void
  var timeLimit: Duration?

  /// Runs jobs until the service shuts down. Running jobs then have a grace period, after which they are cancelled and
  /// returned to the queue, even if their handlers return without an error. If the task that calls this method is
  /// cancelled, there is no grace period.
  ///
  /// - Throws: `configuration` if the job's type cannot be used.
  public func run() async throws {
    _ = try queue.services.store
    if queue.isPartitioned, settings.limit != nil { throw Lanes.noLimit(Work.self) }
    await StopOrder.serve(queue.services) { order in
      await withTaskExecutorPreference(OwnThreads.shared) {
        guard queue.isPartitioned else { return await run(nil, Bell(), order) }
        var survey: LaneSurvey<Work> = LaneSurvey(self)
        await survey.run(until: order)
      }
    }
  }

  func inLane(_ name: Bytes) -> JobWorker {
    var worker: JobWorker = self
    worker.queue.name = name
    worker.settings.queue = name
    return worker
  }

  /// - Parameter assignment: the lane to take jobs from; nil for a queue that is not partitioned
  func run(_ assignment: WorkerLane?, _ bell: Bell, _ order: StopOrder) async {
    let run = WorkerRun(self, assignment, bell)
    let (ended, end): (AsyncStream<Void>, AsyncStream<Void>.Continuation) = AsyncStream.makeStream()
    // In tasks of their own, which can still return the jobs after this one is cancelled.
    let loop: Task<Void, Never> = OwnThreads.start {
      await run.loop()
      end.finish()
    }
    let waiter: Task<Void, Never> = OwnThreads.start { for await _ in ended {} }
    let stop: @Sendable (Duration) -> Void = { grace in
      run.end(within: grace)
      OwnThreads.start {
        await run.awaitGracePeriod()
        end.finish()
      }
    }
    await withTaskCancellationHandler {
      await order.during {
        await waiter.value
      } onStop: { [grace] elapsed in
        stop(max(.zero, grace - elapsed))
      }
    } onCancel: {
      stop(.zero)
    }
    loop.cancel()
  }

  /// Calls the handler.
  ///
  /// - Parameter interruption: why the task was cancelled
  func attempt(
    _ payload: Bytes, _ ticket: JobTicket, _ log: WorkerLog, interruption: () -> AttemptSupervisor.Interruption?
  )
    async -> JobResult
  {
    let services: Services = queue.services
    let work: Work
    do { work = try services.coder.decode(Work.self, from: payload.array) } catch {
      let problem: String = "this is not a valid \(Work.self): \(RecordJSON.explain(error))"
      queue.figures.unreadable.add()
      log.noteUnreadable(ticket.id, problem)
      var result = JobResult(ticket, .failed, problem, pause: 10_000)
      result.isUnreadable = true
      return result
    }
    let began: Duration = services.clock.uptime
    var failure: (any Error)?
    do { try await handler(work, JobContext(ticket: ticket, services: services)) } catch { failure = error }
    let reason: AttemptSupervisor.Interruption? = interruption()
    if reason == .cancelled { return JobResult(ticket, .returned) }
    // A cancelled handler may return with its work unfinished.
    if reason == .timeLimit, let timeLimit {
      return failed(ticket, "it exceeded its time limit of \(timeLimit)", isPermanent: failure is PermanentFailure)
    }
    if reason == .shutdown { failure = failure ?? CancellationError() }
    guard let failure else {
      queue.figures.done.add()
      queue.figures.time.note(services.clock.uptime - began)
      return JobResult(ticket, .done)
    }
    if reason == .shutdown || Task.isCancelled, queue.retries.returnsCancelledAttempts {
      return JobResult(ticket, .returned)
    }
    // The job is already complete, or belongs to another worker.
    if (failure as? TernError)?.serverCode == "JOBLOST" { return JobResult(ticket, .done) }
    return failed(ticket, "\(failure)", isPermanent: failure is PermanentFailure)
  }

  private func failed(_ job: JobTicket, _ problem: String, isPermanent: Bool) -> JobResult {
    let isLast: Bool = isPermanent || job.attempt >= queue.retries.attempts
    (isLast ? queue.figures.dead : queue.figures.failed).add()
    queue.services.warn(
      "job \(job.id) failed in attempt \(job.attempt)\(isLast ? ", and is given up" : ""): \(problem)", "queue",
      job.queue)
    return JobResult(job, isLast ? .dead : .failed, problem, pause: queue.retries.pause(after: job.attempt, of: job.id))
  }
}

/// The context of one attempt at a job.
public struct JobContext: Sendable {
  /// Identifies this attempt. Pass the ticket to `db.complete` to complete the job in the same transaction as its
  /// writes.
  public let ticket: JobTicket
  let services: Services

  /// The job's number in its queue.
  public var id: Int { ticket.id }
  /// The number of this attempt at the job; the first attempt is 1.
  public var attempt: Int { ticket.attempt }

  /// Stores the job's progress, which ``JobQueue/state(of:)`` returns.
  ///
  /// - Throws: `jobLost` if the job no longer belongs to this worker; a `TernError` if the request fails, such as
  ///   `unavailable` while there is no leader.
  public func report(_ progress: String) async throws {
    guard try await services.run(ReportJob(job: ticket, progress: Bytes(progress))) else {
      throw TernError(
        .jobLost, "job \(id) of '\(ticket.queue)' belongs to another worker by now", serverCode: "JOBLOST")
    }
  }
}
