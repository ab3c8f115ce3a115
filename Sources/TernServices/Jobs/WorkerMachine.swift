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
    /// See `LeaseWatch`.
    package var expiryFactor = 1.25
    package init(queue: Bytes) { self.queue = queue }
  }

  private let settings: Settings
  package private(set) var worker: Bytes
  /// The unfinished jobs of this worker, with their attempts.
  package private(set) var running: [Int: Int] = [:]
  /// Results that the leader has not acknowledged.
  private var results: [JobResult] = []
  /// How many of them the current request contains.
  private var sent = 0
  private var hasJoined = false
  private var isAnswerLost = false
  /// When the last answered request was sent. The jobs are this worker's for one lease from then.
  private var confirmed: Duration = .zero
  private var others: LeaseWatch
  /// When the latest answered request for the states of the others was sent. A busy worker must also watch them.
  private var looked: Duration?
  private var abandoned: [OtherWorker] = []
  /// The worker takes no further jobs.
  package var isEnding = false
  /// The queue knows that this worker has ended.
  package private(set) var hasLeft = false

  package init(_ settings: Settings, worker: Bytes) {
    self.settings = settings
    self.worker = worker
    others = LeaseWatch(expiryFactor: settings.expiryFactor)
  }

  /// Whether the leader has yet to learn how some jobs have ended.
  package var hasResults: Bool { !results.isEmpty }

  /// Whether others may have the jobs by now. Then cancel them, and continue as a new worker (``restart(as:)``).
  package func isLost(at now: Duration) -> Bool { hasJoined && now >= confirmed + settings.lease }

  /// The time limit of a request that is sent now.
  package func timeout(at now: Duration) -> Duration {
    hasJoined ? max(.milliseconds(1), confirmed + settings.lease - now) : settings.lease
  }

  /// - Parameter mayHaveJobs: whether the queue may have jobs.
  /// - Returns: `nil` if no request is needed yet.
  package mutating func request(at now: Duration, mayHaveJobs: Bool, roomMax: Int = .max) -> SyncJobs? {
    let isDue = looked.map { now >= $0 + settings.lease / 5 } ?? true
    let room = isEnding ? 0 : min(roomMax, max(0, settings.room - running.count))
    // A lost answer may have had jobs. Nobody would take them over from a worker that has left.
    let leaves = isEnding && running.isEmpty && !isAnswerLost
    if hasLeft || !isDue && results.isEmpty && !isAnswerLost && !leaves && !(mayHaveJobs && room > 0) { return nil }
    var request = SyncJobs(queue: settings.queue, worker: worker, lease: Int(settings.lease.wholeMilliseconds))
    request.joins = !hasJoined
    sent = min(results.count, SyncJobs.batchMax)
    request.results = Array(results.prefix(sent))
    request.wanted = room
    request.limit = settings.limit
    request.known = isAnswerLost ? running.keys.sorted() : nil
    request.asksForWorkers = isDue
    request.abandoned = abandoned
    request.retries = settings.retries
    request.leaves = leaves && sent == results.count
    return request
  }

  /// Takes the answer to `request`.
  ///
  /// - Returns: jobs to begin; `nil` if others gave this worker up, and its jobs are lost.
  package mutating func answered(_ answer: SyncJobs.Answer, to request: SyncJobs, sentAt: Duration, at now: Duration) -> [JobDelivery]? {
    guard !answer.isForgotten else { return nil }
    results.removeFirst(min(sent, results.count))
    sent = 0
    (hasJoined, isAnswerLost, hasLeft) = (true, false, request.leaves)
    confirmed = max(confirmed, sentAt)
    abandoned = []
    if request.asksForWorkers {
      looked = sentAt
      others.forget(allBut: Set(answer.workers.map(\.name)))
      abandoned = answer.workers.filter { others.isAbandoned($0.name, $0.mark, lease: .milliseconds($0.mark.token), at: now) }
    }
    for job in answer.jobs { running[job.id] = job.attempt }
    return answer.jobs
  }

  /// Has the next request, at once, take the jobs from workers that were found abandoned in another way.
  mutating func report(abandoned others: [OtherWorker]) {
    abandoned = others
    looked = nil
  }

  /// - Parameter isOutcomeUnknown: whether the request may have had its effect.
  package mutating func failed(isOutcomeUnknown: Bool) {
    sent = 0
    if isOutcomeUnknown { isAnswerLost = true }
  }

  /// Records the end of an attempt, unless its job was already lost.
  package mutating func ended(_ result: JobResult, as worker: Bytes) {
    guard worker == self.worker, running[result.id] == result.attempt else { return }
    running[result.id] = nil
    results.append(result)
  }

  /// Continues as a new worker without jobs.
  package mutating func restart(as worker: Bytes) {
    var next = WorkerMachine(settings, worker: worker)
    next.isEnding = isEnding
    // Without jobs to return, it may simply end.
    next.hasLeft = isEnding
    self = next
  }
}
