package import Tern

/// A worker's side of `SyncJobs`, without clocks, tasks or a network: it makes the requests, and handles their answers.
package struct WorkerMachine: Sendable {
  package struct Settings: Sendable {
    package var queue: Bytes
    /// How many jobs run at once.
    package var room = 1
    package var lease: Duration = .seconds(15)
    /// How many may run in the whole cluster.
    package var limit: Int?
    package var retries = JobRetries()
    /// See `LeaseTimer`.
    package var expiryFactor = 1.25
    package init(queue: Bytes) { self.queue = queue }
  }

  /// What is known about the other workers of the queue.
  private struct Others {
    var leases: LeaseTimer
    /// When the latest answered request for the other workers' states was sent. A busy worker must also monitor them.
    var looked: Duration?
    var abandoned: [OtherWorker] = []
    var caution: CrashCaution = CrashCaution()
  }

  private let settings: Settings
  package private(set) var worker: Bytes
  /// The unfinished jobs of this worker, with their attempts.
  package private(set) var running: [Int: Int] = [:]
  /// Results that the leader has not acknowledged.
  private var results: [JobResult] = []
  /// The queue lists this worker. It does so while the worker has jobs.
  private var hasJoined = false
  private var isAnswerLost = false
  /// When the last answered request was sent. The jobs are this worker's for one lease from then.
  private var confirmed: Duration = .zero
  private var others: Others
  /// From then on, a request shows the queue that the running suspect has not crashed this process at its start.
  private var survivalReportTime: Duration?
  /// The cancelled jobs that this instance's data showed last.
  private var cancelled: [Int] = []
  package var permit: SuspectPermit = SuspectPermit()
  /// The worker takes no further jobs.
  package var isEnding = false
  /// The queue knows that this worker has ended.
  package private(set) var hasLeft = false

  package init(_ settings: Settings, worker: Bytes) {
    self.settings = settings
    self.worker = worker
    others = Others(leases: LeaseTimer(expiryFactor: settings.expiryFactor))
  }

  /// Whether the leader has yet to learn how some jobs have ended.
  package var hasResults: Bool { !results.isEmpty }

  /// Whether others may have the jobs by now. Then cancel them, and continue as a new worker (``restart(as:)``).
  package func isLost(at now: Duration) -> Bool { hasJoined && now >= confirmed + settings.lease }

  /// The time limit of a request that is sent now.
  package func timeout(at now: Duration) -> Duration {
    hasJoined ? max(.milliseconds(1), confirmed + settings.lease - now) : settings.lease
  }

  /// The longest time between two requests. Those of a worker without jobs write nothing.
  private var interval: Duration { min(settings.lease / 5, .seconds(3)) }

  /// When a request is due even without jobs or results; nil for at once.
  private var nextReportTime: Duration? {
    guard let looked: Duration = others.looked else { return nil }
    return min(looked + interval, survivalReportTime ?? looked + interval)
  }

  /// How long the worker may sleep if nothing happens.
  func idlePeriod(at now: Duration, afterFailure: Bool) -> Duration {
    if afterFailure || hasLeft { return interval / 20 }
    return min(nextReportTime.map { $0 - now } ?? .zero, others.caution.holdsJobs ? .milliseconds(100) : interval)
  }

  package mutating func observe(_ status: QueueStatus, _ expendability: Expendability) {
    others.caution.observe(expendability, busy: status.busy.filter { $0.name != worker })
    // The status may not be committed, so the leader has to confirm it.
    if status.cancelled != cancelled, status.cancelled.contains(where: { running[$0] != nil }) { others.looked = nil }
    cancelled = status.cancelled
    if status.isPaused { permit.isWanted = false }
  }

  /// Returns whether to try to take the lock of suspects now. The caller reports the outcome to `permit`.
  package mutating func seeksPermit(at now: Duration) -> Bool {
    !isEnding && !others.caution.isNeeded && running.count < settings.room && permit.seek(at: now)
  }

  /// - Parameter mayHaveJobs: whether the queue may have jobs.
  /// - Returns: `nil` if no request is needed yet.
  package mutating func request(at now: Duration, mayHaveJobs: Bool, roomMax: Int = .max) -> SyncJobs? {
    let isDue: Bool = nextReportTime.map { now >= $0 } ?? true
    // Room is kept for the suspect, or a long queue would starve it.
    let free: Int = max(0, settings.room - running.count - (permit.isSeeking ? 1 : 0))
    let room = isEnding || others.caution.holdsJobs ? 0 : min(roomMax, free)
    if permit.isGranted(at: now), isEnding || others.caution.isNeeded { permit.giveUp() }
    let takesSuspect: Bool = room > 0 && permit.isGranted(at: now)
    // A lost answer may have had jobs. Nobody would take them over from a worker that has left.
    let leaves = isEnding && running.isEmpty && !isAnswerLost
    if hasLeft || !isDue && results.isEmpty && !isAnswerLost && !leaves && !takesSuspect && !(mayHaveJobs && room > 0) {
      return nil
    }
    var request = SyncJobs(queue: settings.queue, worker: worker, lease: Int(settings.lease.wholeMilliseconds))
    request.joins = !hasJoined
    request.results = Array(results.prefix(SyncJobs.batchMax))
    request.wanted = takesSuspect ? 1 : room
    request.limit = settings.limit
    request.known = isAnswerLost ? running.keys.sorted() : nil
    request.asksForWorkers = isDue
    request.abandoned = others.abandoned
    request.retries = settings.retries
    request.leaves = leaves && request.results.count == results.count
    request.takesSuspect = takesSuspect
    return request
  }

  /// Takes the answer to `request`.
  ///
  /// - Returns: jobs to begin; `nil` if others gave this worker up, and its jobs are lost.
  package mutating func answered(_ answer: SyncJobs.Answer, to request: SyncJobs, sentAt: Duration, at now: Duration)
    -> [JobDelivery]?
  {
    guard !answer.isForgotten else { return nil }
    results.removeFirst(min(request.results.count, results.count))
    hasJoined = answer.news?.isListed ?? true
    isAnswerLost = false
    hasLeft = request.leaves
    confirmed = max(confirmed, sentAt)
    others.abandoned = []
    if request.asksForWorkers {
      if let time: Duration = survivalReportTime, sentAt >= time { survivalReportTime = nil }
      others.leases.forget(allBut: Set(answer.workers.map(\.name)))
      others.abandoned = answer.workers.filter {
        others.leases.isAbandoned($0.name, $0.mark, lease: .milliseconds($0.mark.token), at: now)
      }
      others.looked = others.abandoned.isEmpty || !request.abandoned.isEmpty ? sentAt : nil
    }
    // The delivery of such a job was lost. Any result ends the leader's wait for it.
    for id in answer.news?.cancelled ?? [] where running[id] == nil {
      results.append(JobResult(id: id, attempt: 0, ending: .returned))
    }
    let jobs: [JobDelivery] = answer.jobs.filter { admit($0, at: now) }
    if request.takesSuspect == true, permit.isGranted(at: now) { permit.giveUp() }
    if request.wanted > 0 { permit.isWanted = answer.news?.hasSuspect == true }
    return jobs
  }

  /// A suspect is returned to the queue if it arrives after the worker's permit has ended.
  private mutating func admit(_ job: JobDelivery, at now: Duration) -> Bool {
    guard job.isSuspect != true || permit.admit(job.id, at: now) else {
      results.append(JobResult(id: job.id, attempt: job.attempt, ending: .returned))
      return false
    }
    running[job.id] = job.attempt
    if job.isSuspect == true { survivalReportTime = now + SuspectHistory.startPeriod }
    return true
  }

  /// Has the next request, at once, take the jobs from workers that were found abandoned in another way.
  mutating func report(abandoned: [OtherWorker]) {
    others.abandoned = abandoned
    others.looked = nil
  }

  /// - Parameter isOutcomeUnknown: whether the request may have had its effect.
  package mutating func failed(isOutcomeUnknown: Bool) {
    if isOutcomeUnknown { isAnswerLost = true }
  }

  /// Records the end of an attempt, unless its job was already lost.
  package mutating func ended(_ result: JobResult, as worker: Bytes) {
    guard worker == self.worker, running[result.id] == result.attempt else { return }
    running[result.id] = nil
    results.append(result)
    permit.ended(result.id)
  }

  /// Continues as a new worker without jobs.
  package mutating func restart(as worker: Bytes) {
    var next = WorkerMachine(settings, worker: worker)
    next.isEnding = isEnding
    // Without jobs to return, it may simply end.
    next.hasLeft = isEnding
    next.permit = permit
    next.permit.giveUp()
    self = next
  }
}
