internal import Tern

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The queue for one type of job. Get it from ``Services/jobs(_:)``.
///
/// Every enqueued job runs at least once. A second worker only starts it after the first has been cancelled or has lost
/// its lease, so two run it at once only if the first ignores that. The writes of a transaction that calls
/// `db.complete` are applied exactly once. Use ``JobRetries/atMostOnce`` for jobs that must not be repeated.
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

  /// Adds a job to the queue. To add a job together with other writes, call `db.enqueue(…)` in a transaction.
  ///
  /// - Parameters:
  ///   - delay: how long the job waits before it may run, measured by the leader's clock.
  ///   - priority: jobs with a higher priority run first.
  ///   - unique: a name that prevents duplicates. While a job with this name is waiting or running, the call adds no
  ///     job, and returns the existing job's number.
  /// - Returns: the job's number, which is unique in its queue.
  /// - Throws: A `TernError` if the request fails, such as `unavailable` while there is no leader. After
  ///   `outcomeUnknown`, the job may have been added; with `unique`, it is safe to repeat the call.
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

  /// Returns a service that runs this queue's jobs on this instance. Run a worker on each instance that should process
  /// jobs.
  ///
  /// ```swift
  /// let mail = services.jobs(Mail.self).worker(concurrency: 8) { mail, job in try await send(mail) }
  /// let group = ServiceGroup(services: [node, mail], logger: logger)
  /// ```
  ///
  /// If `handler` throws, the job is retried according to ``Job/retries``, unless the error is a ``PermanentFailure``.
  /// A job that this instance cannot decode waits for an instance that can, without using up an attempt, and becomes a
  /// dead letter after 24 hours. Such a job is offered again after a quarter of the time that it has waited so far, but
  /// after at least 250 ms and at most a minute. The worker logs the decoding error once a minute.
  ///
  /// A new job wakes an idle worker at once, or within 50 ms on Valkey or a Redis Cluster. A worker without jobs writes
  /// nothing. The worker renews its lease for as long as a handler runs.
  ///
  /// If the worker has taken a job but gets no thread to start it, the job returns to the queue without using up an
  /// attempt. The worker does this at most once until it next starts a job.
  ///
  /// At a graceful shutdown, running jobs may continue for `grace`, and are then cancelled. A cancelled job returns to
  /// the queue without using up an attempt, even if its handler returns without an error. With
  /// ``JobRetries/atMostOnce``, the job becomes a dead letter instead.
  ///
  /// ### Jobs that crash
  ///
  /// A job that traps also ends the node of its instance. When a worker has been silent for a lease and a quarter, Tern
  /// therefore treats the worker's jobs as *suspects*:
  ///
  /// - Only one suspect runs at a time in the whole cluster, across all queues. Jobs that are not suspects run beside
  ///   it.
  /// - A suspect waits until the cluster can afford to lose the instance that would run it, and counts as delayed
  ///   meanwhile. On a single node, it does not wait for this.
  /// - After a process has died while running a suspect, the next suspect starts about one lease later.
  /// - If a worker dies within half a second of starting a suspect, the job becomes a dead letter, and the log names
  ///   it.
  ///
  /// If the worker dies later than that, the process may have been killed, or other code may have crashed it, so the
  /// job runs again. Each death uses up an attempt, and adds points to the job. The first death adds three points, as
  /// does any death within ten seconds of the job's start. Any other death adds one point, and a run of ten minutes
  /// clears the earlier points. The job becomes a dead letter when it has no attempts left, or has nine points.
  ///
  /// Jobs that crash often follow each other in a queue. Until the jobs of a dead worker have become suspects, the
  /// instances that the cluster cannot afford to lose therefore start no job of that queue.
  ///
  /// - Parameters:
  ///   - concurrency: how many jobs run at once on this instance.
  ///   - lease: how long other instances wait before they take over the jobs of an instance that died. It should be
  ///     longer than a failover.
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

  /// Returns a service that runs this queue's jobs on this instance, with a time limit for each attempt.
  /// ``worker(concurrency:lease:grace:_:)`` describes the other parameters.
  ///
  /// After `timeLimit`, the task of `handler` is cancelled and the attempt fails. If `handler` has still not returned
  /// one `lease` later, the job becomes a dead letter, and the worker stops waiting for the handler.
  ///
  /// A cancelled handler needs a thread in order to return. While Swift's thread pool has no free thread, the worker
  /// therefore waits for up to eight leases.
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
  /// - Throws: A `TernError` if the request fails, such as `unavailable` while there is no leader.
  public func pause() async throws { _ = try await services.run(PauseJobs(queue: name)) }

  /// Lets the workers of all instances start jobs again after ``pause()``.
  public func resume() async throws { _ = try await services.run(ResumeJobs(queue: name)) }

  /// Returns whether the queue is paused.
  public func isPaused() async throws -> Bool { try await services.run(FindPause(queue: name)) }

  /// Returns the number of jobs in each state. This takes time in proportion to the number of workers.
  public func counts() async throws -> JobCounts {
    try await lanes.concurrentMap { try await services.run(CountJobs(queue: $0)) }.reduce(into: JobCounts()) {
      sum, counts in
      sum.waiting += counts.waiting
      sum.delayed += counts.delayed
      sum.running += counts.running
      sum.dead += counts.dead
    }
  }

  /// Returns the state of a job, or `nil` if the job has finished, was cancelled, or never existed.
  public func state(of id: Int) async throws -> JobState? {
    try await services.run(FindJob(queue: lane(of: id), id: id))
  }

  /// Removes a job that is not running, including a dead letter. Returns false if it is running, or does not exist.
  @discardableResult
  public func cancel(_ id: Int) async throws -> Bool { try await services.run(CancelJob(queue: lane(of: id), id: id)) }

  /// Removes a job even if it is running, in which case part of its work may already be done. Returns false if the job
  /// does not exist.
  ///
  /// The task of a running job is cancelled within three seconds, and its `db.complete` throws from now on. The job
  /// counts towards ``Job/limit`` until its task ends, but for one lease at most.
  ///
  /// - Throws: A `TernError` if the request fails, such as `unavailable` while there is no leader.
  @discardableResult
  public func abort(_ id: Int) async throws -> Bool { try await services.run(AbortJob(queue: lane(of: id), id: id)) }

  /// A job that Tern has given up on. It is kept until it is revived or cancelled.
  public struct DeadLetter: Sendable {
    /// The job's number in its queue, which you can pass to ``JobQueue/revive(_:)`` or ``JobQueue/cancel(_:)``.
    public let id: Int
    /// The job's data; `nil` if the stored data cannot be decoded as this queue's job type.
    public let job: Work?
    /// The number of attempts that were made at the job.
    public let attempts: Int
    /// The text of the error with which the job last failed.
    public let error: String
    /// The time at which the job became a dead letter.
    public let time: Date
  }

  /// Returns up to `limit` dead letters, oldest first. Dead letters are kept until they are revived or cancelled.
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

  /// Puts a dead letter back into the queue, and resets its count of attempts. Returns false if the job is not a dead
  /// letter.
  @discardableResult
  public func revive(_ id: Int) async throws -> Bool { try await services.run(ReviveJob(queue: lane(of: id), id: id)) }
}

extension Services {
  /// Returns the queue for a type of job.
  public func jobs<Work: Job>(_ type: Work.Type) -> JobQueue<Work> {
    let types: TypeRegistry? = try? store.types
    types?.warn(Work.nearMisses)
    do { try types?.claim(Work.queue, as: .queue, for: Work.self) } catch { return JobQueue(refusing(with: error)) }
    (try? store)?.declare(Work.self)
    return JobQueue(self)
  }
}

/// One queue's metrics on this instance.
struct JobFigures: Sendable {
  let enqueued, done, failed, dead, lost, unreadable: Tally
  let time: DurationMetric

  init(_ queue: String) {
    let dimensions = [("queue", queue)]
    enqueued = Tally("jobs.enqueued", dimensions)
    done = Tally("jobs.done", dimensions)
    failed = Tally("jobs.failed", dimensions)
    dead = Tally("jobs.dead", dimensions)
    lost = Tally("jobs.lost", dimensions)
    unreadable = Tally("jobs.unreadable", dimensions)
    time = DurationMetric("jobs.duration", dimensions)
  }
}
