public import ServiceLifecycle
public import Tern

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// A task that runs at scheduled times, called slots, on one instance at a time. Create it with
/// ``Services/recurring(_:_:missed:retries:lease:_:)``, and run it as a service on every instance.
public struct RecurringTask: Service {
  let services: Services
  let name: Bytes
  let schedule: Schedule
  let missed: MissedSlots
  var worker: JobWorker<ScheduledSlot>

  /// Queues and runs the task's scheduled slots until the service shuts down. A run that is in progress then has a
  /// grace period in which to finish.
  public func run() async throws {
    // It is not waited for: without a quorum, its last request takes seconds.
    let clock: Task<Void, Never> = OwnThreads.start { await queueDueSlots() }
    defer { clock.cancel() }
    try await withTaskCancellationOrGracefulShutdownHandler {
      try await worker.run()
    } onCancelOrGracefulShutdown: {
      clock.cancel()
    }
  }

  /// Keeps all instances from starting runs of the task until ``resume()``. A run that is in progress continues. Slots
  /// that fall within the pause count as missed.
  ///
  /// - Throws: A `TernError` if the request fails, such as `unavailable` while there is no leader.
  public func pause() async throws { try await worker.queue.pause() }

  /// Lets all instances start runs of the task again after ``pause()``.
  public func resume() async throws { try await worker.queue.resume() }

  /// Returns whether the task is paused.
  public func isPaused() async throws -> Bool { try await worker.queue.isPaused() }

  /// Removes the run with this ``JobContext/id``, and cancels it if it is in progress. Returns false if there is no
  /// such run. See ``JobQueue/abort(_:)``.
  @discardableResult
  public func abort(_ id: Int) async throws -> Bool { try await worker.queue.abort(id) }

  private func queueDueSlots() async {
    var clock = ScheduleClock(name, schedule, missed)
    while !Task.isCancelled {
      let began = services.clock.uptime
      let answer = try? await services.run(clock.request)
      let pause =
        answer.map { clock.answered($0, after: Int((services.clock.uptime - began).wholeMilliseconds)) }
        ?? ScheduleClock.retryMilliseconds
      if pause > 0 { try? await services.clock.sleep(for: .milliseconds(pause)) }
    }
  }
}

extension Services {
  /// Returns a service that runs `body` at scheduled times, called slots. Each slot is queued once in the whole
  /// cluster, and runs on one instance at a time.
  ///
  /// ```swift
  /// let report = services.recurring("report", try .cron("0 6 * * mon-fri", in: "Europe/Berlin")) { slot, _ in
  ///   try await sendReport(for: slot)
  /// }
  /// let group = ServiceGroup(services: [node, report], logger: logger)
  /// ```
  ///
  /// By default a slot starts **at least once**: like a job, it starts again if it throws, if a shutdown cancels it, or
  /// if its instance dies or loses the leader for a whole `lease`. With `retries: .atMostOnce` it starts **at most
  /// once**, and an interrupted slot stays unfinished.
  ///
  /// Unless `missed` is ``MissedSlots/runAll``, a slot is skipped while the previous run continues. If the leader's
  /// clock is set back by more than ten minutes, the slots in the repeated period are queued again, even with
  /// `retries: .atMostOnce`.
  ///
  /// A changed schedule applies from the start of the first instance that has it. While instances have different
  /// schedules, as during a deploy, the slots of both schedules are queued, and any instance may run them.
  ///
  /// After a process has died while running a slot, all slots of the task are suspects until a slot ends without a
  /// crash. ``JobQueue/worker(concurrency:lease:grace:_:)`` explains how suspects run. The third death in a row pauses
  /// the task, and the log says so. ``RecurringTask/resume()`` ends the pause.
  ///
  /// - Parameters:
  ///   - name: identifies the task; any bytes. Use the same name on every instance.
  ///   - missed: what happens to slots that no instance could run in time. After a change of `schedule`, only the slots
  ///     that the previous schedule also had count as missed.
  ///   - retries: how often a slot is tried before it becomes a dead letter, or ``JobRetries/atMostOnce``. Use the same
  ///     value on every instance.
  ///   - lease: how long it takes until another instance repeats the run of an instance that has died.
  ///   - body: receives the slot's time and a context. Pass the context's ticket to `db.complete` to complete the run
  ///     in the same transaction as its writes.
  public func recurring(
    _ name: some KeyspaceBytes, _ schedule: Schedule, missed: MissedSlots = .runLatest,
    retries: JobRetries = JobRetries(attempts: 3, longest: .seconds(60)), lease: Duration = .seconds(15),
    _ body: @escaping @Sendable (Date, JobContext) async throws -> Void
  ) -> RecurringTask {
    let queue = JobQueue<ScheduledSlot>(self, name: TickSchedule.queue(of: Bytes(name)), retries: retries, limit: 1)
    queueNames.add(TickSchedule.queue(of: Bytes(name)), schedule)
    let worker = queue.worker(concurrency: 1, lease: lease) { slot, job in
      try await body(Date(timeIntervalSince1970: Double(slot.time) / 1000), job)
    }
    return RecurringTask(services: self, name: Bytes(name), schedule: schedule, missed: missed, worker: worker)
  }

  /// Returns a service that runs `body` at scheduled times, with a time limit for each attempt.
  /// ``recurring(_:_:missed:retries:lease:_:)`` describes the other parameters.
  ///
  /// After `timeLimit`, the task of `body` is cancelled and the attempt fails, as described for
  /// ``JobQueue/worker(concurrency:lease:grace:timeLimit:_:)``.
  public func recurring(
    _ name: some KeyspaceBytes, _ schedule: Schedule, missed: MissedSlots = .runLatest,
    retries: JobRetries = JobRetries(attempts: 3, longest: .seconds(60)), lease: Duration = .seconds(15),
    timeLimit: Duration,
    _ body: @escaping @Sendable (Date, JobContext) async throws -> Void
  ) -> RecurringTask {
    var task: RecurringTask = recurring(name, schedule, missed: missed, retries: retries, lease: lease, body)
    task.worker.timeLimit = timeLimit
    return task
  }
}
