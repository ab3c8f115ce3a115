internal import Tern

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The queue of one type of jobs: ``Services/jobs(_:)`` returns it.
///
/// Every job that was enqueued is run at least once, and by one worker at a time. What a job writes with `db.complete`
/// is written exactly once. ``JobRetries/atMostOnce`` is for jobs that must not be repeated.
public struct JobQueue<Work: Job>: Sendable {
  let services: Services
  let figures: JobFigures
  var name: Bytes
  let retries: JobRetries
  let limit: Int?

  init(
    _ services: Services, name: Bytes = Bytes(Work.queue), retries: JobRetries = Work.declaredRetries,
    limit: Int? = Work.declaredLimit
  ) {
    self.services = services
    self.name = name
    self.retries = retries
    self.limit = limit
    figures = JobFigures("\(name)")
    services.queueNames.add(name)
  }

  var isPartitioned: Bool { Work.self is any PartitionedJob.Type }
  private var lanes: [Bytes] { isPartitioned ? Lanes.all(of: name) : [name] }
  private func lane(of id: Int) -> Bytes { isPartitioned ? Lanes.name(holding: id, of: name) : name }

  /// Adds a job to the queue. To add it together with other writes, call `db.enqueue(…)` in a transaction. Its
  /// documentation also explains the parameters.
  ///
  /// - Returns: the job's number.
  /// - Throws: errors of a command. After `outcomeUnknown`, the job may have been added; with `unique`, it is safe to
  ///   repeat the call.
  @discardableResult
  public func enqueue(_ job: Work, delay: Duration = .zero, priority: Int = 0, unique: String? = nil) async throws
    -> Int
  {
    let command = AddJob(
      queue: try Lanes.name(for: job, in: name), job: try services.coder.bytes(of: job),
      delay: delay > .zero ? Int(delay.wholeMilliseconds) : nil,
      priority: priority == 0 ? nil : priority, unique: unique.map { Bytes($0) })
    let id = try await services.run(command)
    figures.enqueued.add()
    return id
  }

  /// A service that runs jobs on this instance. Run one on each instance that should work.
  ///
  /// ```swift
  /// let mail = services.jobs(Mail.self).worker(concurrency: 8) { mail, job in try await send(mail) }
  /// let group = ServiceGroup(services: [node, mail], logger: logger)
  /// ```
  ///
  /// If `handler` throws, the job is tried again according to ``Job/retries``; after a ``PermanentFailure`` it is not.
  /// A job that this instance cannot decode waits for one that can, without using an attempt, and becomes a dead letter
  /// after 24 hours. It is offered again after a quarter of the time that it has waited so far, between 250 ms and a
  /// minute. The worker logs the reason once a minute.
  ///
  /// - Parameters:
  ///   - concurrency: how many jobs run at once on this instance.
  ///   - lease: how long other instances wait before they run the jobs of one that died. It should be longer than a
  ///     failover.
  ///   - grace: how long running jobs may continue after a graceful shutdown has begun.
  public func worker(
    concurrency: Int = 4, lease: Duration = .seconds(15), grace: Duration = .seconds(15),
    _ handler: @escaping @Sendable (Work, JobContext) async throws -> Void
  ) -> JobWorker<Work> {
    var settings = WorkerMachine.Settings(queue: name)
    settings.room = min(max(1, concurrency), SyncJobs.batchMax)
    settings.lease = min(max(lease, .milliseconds(100)), .seconds(3600))
    settings.limit = limit
    settings.retries = retries
    return JobWorker(queue: self, settings: settings, grace: grace, handler: handler)
  }

  /// Like ``worker(concurrency:lease:grace:_:)``, with a limit on the time of each attempt.
  ///
  /// After `timeLimit`, the task of `handler` is cancelled and the attempt fails. If `handler` has not ended one
  /// `lease` later, the job becomes a dead letter, and the worker stops waiting for it.
  public func worker(
    concurrency: Int = 4, lease: Duration = .seconds(15), grace: Duration = .seconds(15), timeLimit: Duration,
    _ handler: @escaping @Sendable (Work, JobContext) async throws -> Void
  ) -> JobWorker<Work> {
    var limited: JobWorker<Work> = worker(concurrency: concurrency, lease: lease, grace: grace, handler)
    limited.timeLimit = timeLimit
    return limited
  }

  /// Keeps the workers of all instances from starting jobs until ``resume()``. Running jobs continue, and jobs can
  /// still be added.
  ///
  /// - Throws: errors of a command; `unknownCommand` while an earlier release of Tern leads.
  public func pause() async throws { _ = try await services.run(PauseJobs(queue: name)) }

  /// Ends a ``pause()``.
  public func resume() async throws { _ = try await services.run(ResumeJobs(queue: name)) }

  /// Whether the queue is paused.
  public func isPaused() async throws -> Bool { try await services.run(FindPause(queue: name)) }

  /// How many jobs there are. O(workers).
  public func counts() async throws -> JobCounts {
    try await lanes.concurrentMap { try await services.run(CountJobs(queue: $0)) }.reduce(into: JobCounts()) {
      sum, counts in
      sum.waiting += counts.waiting
      sum.delayed += counts.delayed
      sum.running += counts.running
      sum.dead += counts.dead
    }
  }

  /// The state of a job; `nil` if it is finished, was cancelled, or never existed.
  public func state(of id: Int) async throws -> JobState? {
    try await services.run(FindJob(queue: lane(of: id), id: id))
  }

  /// Removes a job that is not running, including a dead letter. Returns false if it is running, or does not exist.
  @discardableResult
  public func cancel(_ id: Int) async throws -> Bool { try await services.run(CancelJob(queue: lane(of: id), id: id)) }

  /// Removes a job even if it is running, so a part of its work may be done. Returns false if it does not exist.
  ///
  /// The task of a running job is cancelled within three seconds, and its `db.complete` throws from now on. It counts
  /// for ``Job/limit`` until it ends, for one lease at most.
  ///
  /// - Throws: as ``pause()``.
  @discardableResult
  public func abort(_ id: Int) async throws -> Bool { try await services.run(AbortJob(queue: lane(of: id), id: id)) }

  /// A job that was given up.
  public struct DeadLetter: Sendable {
    /// For ``JobQueue/revive(_:)`` and ``JobQueue/cancel(_:)``.
    public let id: Int
    /// `nil` if it cannot be read as a job of this type.
    public let job: Work?
    /// The number of attempts.
    public let attempts: Int
    /// The last error.
    public let error: String
    /// When it was given up.
    public let time: Date
  }

  /// The oldest dead letters. They stay until they are revived or cancelled.
  public func deadLetters(limit: Int = 100) async throws -> [DeadLetter] {
    let found: [[ListDeadJobs.Entry]] = try await lanes.concurrentMap {
      try await services.run(ListDeadJobs(queue: $0, count: limit))
    }
    return found.joined().sorted { $0.time < $1.time }.prefix(max(0, limit)).map { entry in
      DeadLetter(
        id: entry.id, job: try? services.coder.decode(Work.self, from: entry.job.array), attempts: entry.attempts,
        error: String(entry.error), time: Date(timeIntervalSince1970: Double(entry.time) / 1000))
    }
  }

  /// Returns a dead letter to the queue, with all its attempts. Returns false if the job is not a dead letter.
  @discardableResult
  public func revive(_ id: Int) async throws -> Bool { try await services.run(ReviveJob(queue: lane(of: id), id: id)) }
}

extension Services {
  /// The queue of a type of jobs.
  public func jobs<Work: Job>(_ type: Work.Type) -> JobQueue<Work> {
    let types: TypeRegistry? = try? store.types
    types?.warn(Work.nearMisses)
    do { try types?.claim(Work.queue, as: .queue, for: Work.self) } catch { return JobQueue(refusing(with: error)) }
    return JobQueue(self)
  }
}

/// One queue's metrics on this instance.
struct JobFigures: Sendable {
  let enqueued, done, failed, dead, lost, unreadable: Tally
  let time: Watch

  init(_ queue: String) {
    let dimensions = [("queue", queue)]
    enqueued = Tally("jobs.enqueued", dimensions)
    done = Tally("jobs.done", dimensions)
    failed = Tally("jobs.failed", dimensions)
    dead = Tally("jobs.dead", dimensions)
    lost = Tally("jobs.lost", dimensions)
    unreadable = Tally("jobs.unreadable", dimensions)
    time = Watch("jobs.duration", dimensions)
  }
}
