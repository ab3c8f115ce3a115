package import Tern

/// How an attempt ended.
package struct JobResult: Codable, Hashable, Sendable {
  package enum Ending: String, Codable, Sendable {
    case done
    /// To be tried again after `pause`.
    case failed
    /// Not to be tried again.
    case dead
    /// The worker stopped before the job was finished. That does not count as an attempt.
    case returned
  }
  package var id: Int
  package var attempt: Int
  package var ending: Ending
  /// In milliseconds.
  package var pause = 0
  package var error: Bytes?
  /// With `failed`: the worker could not decode the job. It is a flag rather than a case of `Ending`, because a
  /// leader of 0.7.0 would refuse a new case.
  package var isUnreadable: Bool?

  package init(id: Int, attempt: Int, ending: Ending, pause: Int = 0, error: Bytes? = nil) {
    self.id = id
    self.attempt = attempt
    self.ending = ending
    self.pause = pause
    self.error = error
  }

  init(_ job: JobTicket, _ ending: Ending, _ error: String? = nil, pause: Int = 0) {
    self.init(
      id: job.id, attempt: job.attempt, ending: ending, pause: pause,
      error: error.map { Bytes(String($0.prefix(1000))) })
  }
}

/// A worker, as others see it.
package struct OtherWorker: Codable, Hashable, Sendable {
  package var name: Bytes
  package var mark: LeaseMark
}

/// A job for a worker.
package struct JobDelivery: Codable, Hashable, Sendable {
  package var id: Int
  package var attempt: Int
  package var payload: Bytes
  package var isSuspect: Bool?
}

/// The only command that a worker sends to its queue: it reports results, renews the lease, and fetches jobs. A worker
/// sends one at a time, and may repeat it. A lost answer loses no job, as the next request lists the jobs that the
/// worker knows.
///
/// Suspects wait among the delayed jobs.
package struct SyncJobs: RunsWhenMemoryIsFull {
  package static let name = "JOBS.SYNC"
  package var queue: Bytes
  /// Unique to each run of a worker.
  package var worker: Bytes
  /// How long the worker keeps its jobs without an answer, in milliseconds.
  package var lease: Int
  /// Whether the worker may be new.
  package var joins = false
  package var results: [JobResult] = []
  /// How many more jobs the worker has room for.
  package var wanted = 0
  /// How many may run in the whole cluster.
  package var limit: Int?
  /// After a lost answer: the unfinished jobs that the worker knows.
  package var known: [Int]?
  /// Whether the answer should name the other workers.
  package var asksForWorkers = false
  /// Workers that have been silent for more than a lease.
  package var abandoned: [OtherWorker] = []
  /// For the jobs of abandoned workers.
  package var retries = JobRetries()
  /// Whether the worker is stopping.
  package var leaves = false
  /// Whether the worker has the `SuspectPermit`. A worker of 0.7.0 omits it after the error `unknownCommand`.
  package var takesSuspect: Bool?

  /// Larger batches would block the node for too long.
  static let batchMax = 1000
  /// A recurring task is paused when this many workers in a row have died in its slots.
  static let deathsMax: Int = 3

  package init(queue: Bytes, worker: Bytes, lease: Int) {
    self.queue = queue
    self.worker = worker
    self.lease = lease
  }

  package struct Answer: Codable, Hashable, Sendable {
    /// Whether others gave this worker up. Its jobs are then no longer its own.
    package var isForgotten = false
    package var jobs: [JobDelivery] = []
    /// The other workers, if requested. The token of a worker's mark is its lease in milliseconds.
    package var workers: [OtherWorker] = []
    /// nil if the worker is forgotten.
    package var news: News?
  }

  package struct News: Codable, Hashable, Sendable {
    /// Whether the worker has a lease now. It needs none without jobs.
    var isListed: Bool = false
    /// The worker would get a suspect if it held the `SuspectPermit`.
    var hasSuspect: Bool = false
    /// The worker's jobs that were cancelled.
    var cancelled: [Int] = []
    /// The jobs of abandoned workers that became suspects.
    var suspected: [Int] = []
    /// The jobs of abandoned workers that became dead letters.
    var givenUp: [Int] = []
    /// This request has paused the recurring task.
    var hasPaused: Bool?
  }

  package var keys: [Bytes] { JobKeys(queue).all }

  package func run(_ db: borrowing Writer) throws -> Answer {
    let keys = JobKeys(queue)
    let running = keys.running(worker)
    var answer = Answer()
    let beat = try db.workerMark(keys, worker)?.beat
    guard beat != nil || joins else {
      answer.isForgotten = true
      return answer
    }
    var news = News()
    try settle(db, keys, running)
    for other in abandoned { try takeAway(db, keys, from: other.name, other.mark, &news) }
    if asksForWorkers { try reviewMarks(db, keys) }
    if !leaves {
      if let known { answer.jobs = try undelivered(db, keys, running, known: Set(known)) }
      if wanted > answer.jobs.count, !db.exists(keys.paused) {
        news.hasSuspect = try deliver(db, keys, running, &answer.jobs)
      }
      if db.exists(keys.cancelled) {
        news.cancelled = try db.hgetall(keys.cancelled).compactMap { $0.value == worker ? $0.key.as(Int.self) : nil }
          .sorted()
      }
      news.isListed = takesSuspect == nil || !news.cancelled.isEmpty || db.exists(running)
    }
    if news.isListed {
      // A worker may join again after others took it for dead. With a mark that they have seen before, it would still
      // look dead to them.
      try db.hset(keys.workers, field: worker, value: Bytes("\((beat ?? Int(db.unixMilliseconds)) &+ 1) \(lease)"))
    } else if beat != nil {
      try db.hdel(keys.workers, fields: [worker])
    }
    if asksForWorkers {
      for name in try db.hkeys(keys.workers) where name != worker {
        if let mark = try db.workerMark(keys, name) { answer.workers.append(OtherWorker(name: name, mark: mark)) }
      }
    }
    answer.news = news
    return answer
  }

  private func undelivered(_ db: borrowing Writer, _ keys: JobKeys, _ running: Bytes, known: Set<Int>) throws
    -> [JobDelivery]
  {
    var jobs: [JobDelivery] = []
    for (id, attempt) in try db.assigned(running) where !known.contains(id) {
      guard let payload = try db.hget(keys.data, field: id, as: Bytes.self) else { continue }
      let isSuspect: Bool = try db.hget(keys.suspects, field: id, as: Bytes.self) == worker
      // The first delivery was lost, so the job starts only now. Reset its start time, because a crash soon after the
      // start counts more heavily against a job than a later crash.
      if isSuspect { try noteStart(ofSuspect: id, db, keys) }
      jobs.append(JobDelivery(id: id, attempt: attempt, payload: payload, isSuspect: isSuspect ? true : nil))
    }
    return jobs
  }

  private func noteStart(ofSuspect id: Int, _ db: borrowing Writer, _ keys: JobKeys) throws {
    var history = try SuspectHistory(of: id, keys: keys, in: db)
    history.noteStart(at: db.unixMilliseconds)
    try history.store(for: id, keys: keys, in: db)
  }

  /// Notes that this worker's suspect is still running, and removes the marks of jobs that are gone. Such marks remain
  /// after `db.complete` and after a worker's death.
  private func reviewMarks(_ db: borrowing Writer, _ keys: JobKeys) throws {
    for field in try db.hkeys(keys.suspects) where field != JobKeys.everyJob {
      let historyID: Int? = SuspectHistory.job(inField: field)
      if try db.hexists(keys.data, field: historyID.map { Bytes($0) } ?? field) == 0 {
        try db.hdel(keys.suspects, fields: [field])
      } else if let id: Int = historyID, try db.hexists(keys.running(worker), field: id) == 1 {
        var history = try SuspectHistory(of: id, keys: keys, in: db)
        history.noteStillRunning(at: db.unixMilliseconds)
        try history.store(for: id, keys: keys, in: db)
      }
    }
    for id in try db.hkeys(keys.cancelled) {
      guard let owner = try db.hget(keys.cancelled, field: id, as: Bytes.self), try db.workerMark(keys, owner) == nil
      else { continue }
      try db.hdel(keys.cancelled, fields: [id])
    }
  }

  private func settle(_ db: borrowing Writer, _ keys: JobKeys, _ running: Bytes) throws {
    guard !results.isEmpty else { return }
    let hasSuspects: Bool = db.exists(keys.suspects)
    let hasCancelled: Bool = db.exists(keys.cancelled)
    var ended: [Int] = []
    var done: [Int] = []
    for result in results {
      if hasCancelled, try db.hget(keys.cancelled, field: result.id, as: Bytes.self) == worker {
        try db.hdel(keys.cancelled, fields: [result.id])
      }
      let isSuspect: Bool = try hasSuspects && db.hget(keys.suspects, field: result.id, as: Bytes.self) == worker
      if hasSuspects, result.ending != .returned, result.ending != .failed || result.isUnreadable != true {
        // The process has survived a whole attempt.
        let ownFields: [Bytes] = isSuspect ? [Bytes(result.id), SuspectHistory.field(of: result.id)] : []
        try db.hdel(keys.suspects, fields: [JobKeys.everyJob] + ownFields)
      }
      // Otherwise the job completed in its own transaction, or this report is a repetition.
      guard try db.hget(running, field: result.id, as: Int.self) == result.attempt, !ended.contains(result.id) else {
        continue
      }
      ended.append(result.id)
      if result.ending == .done {
        done.append(result.id)
        continue
      }
      var notes = try db.notes(of: result.id, keys)
      switch result.ending {
      case .done: break
      case .returned where isSuspect: try db.zadd(keys.delayed, score: Double(db.unixMilliseconds), member: result.id)
      case .returned: try db.addToWaiting(result.id, notes.priority, isFirst: true, keys)
      case .dead:
        notes.attempts = result.attempt
        try db.markFailed(result.id, notes, result.error ?? "", keys)
      case .failed where result.isUnreadable == true: try UnreadableJobs.postpone(result, notes, keys, in: db)
      case .failed:
        notes.attempts = result.attempt
        try db.hset(keys.notes, field: result.id, value: notes.text)
        if let error = result.error { try db.hset(keys.errors, field: result.id, value: error) }
        try db.zadd(keys.delayed, score: Double(db.unixMilliseconds + Int64(result.pause)), member: result.id)
      }
    }
    if !ended.isEmpty { try db.hdel(running, fields: ended) }
    try db.forgetJobs(done, keys)
  }

  /// Makes suspects of the jobs of a dead worker. A job that keeps dying becomes a dead letter.
  private func takeAway(
    _ db: borrowing Writer, _ keys: JobKeys, from other: Bytes, _ mark: LeaseMark, _ news: inout News
  ) throws {
    guard try db.workerMark(keys, other) == mark else { return }
    let running = keys.running(other)
    for (id, attempt) in try db.assigned(running) {
      var notes = try db.notes(of: id, keys)
      notes.attempts = attempt
      if keys.isRecurring { try suspectAllSlots(db, keys, &news) }
      var history = try SuspectHistory(of: id, keys: keys, in: db)
      if try db.hget(keys.suspects, field: id, as: Bytes.self) == other {
        history.noteDeath()
        try history.store(for: id, keys: keys, in: db)
      }
      if attempt >= retries.attempts || history.isGuilty {
        news.givenUp.append(id)
        try db.hdel(keys.suspects, fields: [Bytes(id), SuspectHistory.field(of: id)])
        try db.markFailed(id, notes, Bytes("the process ended while the job was running, in attempt \(attempt)"), keys)
      } else {
        news.suspected.append(id)
        try db.hset(keys.suspects, field: id, value: "")
        try db.hset(keys.notes, field: id, value: notes.text)
        let pause = attempt == 1 ? 0 : retries.pause(after: attempt - 1, of: id)
        try db.zadd(keys.delayed, score: Double(db.unixMilliseconds + Int64(pause)), member: id)
      }
    }
    db.delete(running)
    try db.hdel(keys.workers, fields: [other])
  }

  /// The next slot of a recurring task runs the same code.
  private func suspectAllSlots(_ db: borrowing Writer, _ keys: JobKeys, _ news: inout News) throws {
    let earlier: Int = try db.hget(keys.suspects, field: JobKeys.everyJob, as: Bytes.self)?.as(Int.self) ?? 0
    let deaths: Int = min(earlier, Self.deathsMax - 1) + 1
    try db.hset(keys.suspects, field: JobKeys.everyJob, value: deaths)
    guard deaths == Self.deathsMax, !db.exists(keys.paused) else { return }
    // A hash, since a worker on a Redis Cluster may lack the right to SET.
    try db.hset(keys.paused, field: "deaths", value: deaths)
    news.hasPaused = true
  }

  /// Adds either ordinary jobs or one suspect. Returns whether a suspect is left.
  private func deliver(_ db: borrowing Writer, _ keys: JobKeys, _ running: Bytes, _ jobs: inout [JobDelivery]) throws
    -> Bool
  {
    var room: Int = min(wanted, Self.batchMax) - jobs.count
    if let limit {
      var busy: Int = try db.hlen(keys.cancelled)
      for worker in try db.hkeys(keys.workers) { busy += try db.hlen(keys.running(worker)) }
      room = min(room, max(0, limit) - busy)
    }
    guard room > 0 else { return false }
    let marked: Set<Bytes> = takesSuspect != nil && db.exists(keys.suspects) ? Set(try db.hkeys(keys.suspects)) : []
    var suspects: ArraySlice<Int> = try promote(db, keys, except: marked)[...]
    let areAllSuspects: Bool = marked.contains(JobKeys.everyJob)
    if takesSuspect == true {
      var chosen: [JobDelivery] = []
      if let id: Int = suspects.popFirst() {
        try db.zrem(keys.delayed, members: [id])
        try assign(id, db, keys, running, hasNotes: true, &chosen)
      } else if areAllSuspects {
        try claim(1, db, keys, running, &chosen)
      }
      if var job: JobDelivery = chosen.first {
        try db.hset(keys.suspects, field: job.id, value: worker)
        try noteStart(ofSuspect: job.id, db, keys)
        job.isSuspect = true
        jobs.append(job)
      }
    } else if !areAllSuspects {
      try claim(room, db, keys, running, &jobs)
    }
    if areAllSuspects, db.exists(keys.priorities) { return true }
    return !suspects.isEmpty
  }

  /// Moves jobs that are due to the lists of waiting ones. Returns the suspects that are due.
  private func promote(_ db: borrowing Writer, _ keys: JobKeys, except suspects: Set<Bytes>) throws -> [Int] {
    guard db.exists(keys.delayed) else { return [] }
    let now = Double(db.unixMilliseconds)
    let due = try db.zrangebyscore(
      keys.delayed, min: 0, max: now, limit: .init(offset: 0, count: Self.batchMax + suspects.count)
    ).members
    let ordinary: [Bytes] = due.filter { !suspects.contains($0) }
    let hasNotes = db.exists(keys.notes)
    for member in ordinary {
      guard let id = member.as(Int.self) else { continue }
      try db.addToWaiting(id, hasNotes ? try db.notes(of: id, keys).priority : 0, keys)
    }
    if !ordinary.isEmpty { try db.zrem(keys.delayed, members: ordinary) }
    return due.filter(suspects.contains).compactMap { $0.as(Int.self) }
  }

  private func claim(
    _ count: Int, _ db: borrowing Writer, _ keys: JobKeys, _ running: Bytes, _ jobs: inout [JobDelivery]
  ) throws {
    let total: Int = jobs.count + count
    // The numbers of cancelled jobs stay in the lists. They count here, as there may be many.
    var looks = 0
    while jobs.count < total, looks < Self.batchMax * 2 {
      guard let priority = try db.zrange(keys.priorities, start: 0, stop: 0).members.first else { return }
      let list = keys.waiting(priority.as(Int.self) ?? 0)
      let ids = try db.lpop(list, count: total - jobs.count)
      if !db.exists(list) { try db.zrem(keys.priorities, members: [priority]) }
      let hasNotes = db.exists(keys.notes)
      looks += max(1, ids.count)
      for id in ids.compactMap({ $0.as(Int.self) }) { try assign(id, db, keys, running, hasNotes: hasNotes, &jobs) }
    }
  }

  private func assign(
    _ id: Int, _ db: borrowing Writer, _ keys: JobKeys, _ running: Bytes, hasNotes: Bool, _ jobs: inout [JobDelivery]
  )
    throws
  {
    guard let payload = try db.hget(keys.data, field: id, as: Bytes.self) else { return }
    let attempt = hasNotes ? try db.notes(of: id, keys).attempts + 1 : 1
    try db.hset(running, field: id, value: attempt)
    jobs.append(JobDelivery(id: id, attempt: attempt, payload: payload))
  }
}

extension LeaseMark {
  /// A worker's last sign of life, which is stored as `beat lease`.
  init(ofWorker text: Bytes) {
    let words = text.array.split(separator: UInt8(ascii: " ")).map { Bytes(Array($0)).as(Int.self) ?? 0 }
    self.init(token: words.count > 1 ? words[1] : 0, beat: words.first ?? 0)
  }
}

extension Writer {
  borrowing func workerMark(_ keys: JobKeys, _ worker: Bytes) throws -> LeaseMark? {
    try hget(keys.workers, field: worker, as: Bytes.self).map(LeaseMark.init(ofWorker:))
  }

  /// A worker's jobs in their order: number and attempt.
  borrowing func assigned(_ running: Bytes) throws -> [(id: Int, attempt: Int)] {
    try hgetall(running).compactMap { id, attempt in
      guard let id = id.as(Int.self), let attempt = attempt.as(Int.self) else { return nil }
      return (id, attempt)
    }.sorted { $0.id < $1.id }
  }
}
