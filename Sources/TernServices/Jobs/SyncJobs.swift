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
  /// With `failed`: the worker could not decode the job. It is not an ending of its own, which the leader of an older release would refuse.
  package var isUnreadable: Bool?

  package init(id: Int, attempt: Int, ending: Ending, pause: Int = 0, error: Bytes? = nil) {
    self.id = id
    self.attempt = attempt
    self.ending = ending
    self.pause = pause
    self.error = error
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
}

/// The only command that a worker sends to its queue: it reports results, renews the lease, and fetches jobs. A worker sends one at a time,
/// and may repeat it. A lost answer loses no job, as the next request lists the jobs that the worker knows.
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

  /// Larger batches would block the node for too long.
  static let batchMax = 1000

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
    try settle(db, keys, running)
    for other in abandoned { try takeAway(db, keys, from: other.name, other.mark) }
    if leaves {
      try db.hdel(keys.workers, fields: [worker])
      return answer
    }
    if let known {
      let known = Set(known)
      for (id, attempt) in try db.assigned(running) where !known.contains(id) {
        guard let payload = try db.hget(keys.data, field: id, as: Bytes.self) else { continue }
        answer.jobs.append(JobDelivery(id: id, attempt: attempt, payload: payload))
      }
    }
    // A worker may join again after others took it for dead. With a mark that they have seen before, it would still look dead to them.
    try db.hset(keys.workers, field: worker, value: Bytes("\((beat ?? Int(db.unixMilliseconds)) + 1) \(lease)"))
    if wanted > answer.jobs.count {
      try promote(db, keys)
      try claim(db, keys, running, &answer.jobs)
    }
    if asksForWorkers {
      for name in try db.hkeys(keys.workers) where name != worker {
        if let mark = try db.workerMark(keys, name) { answer.workers.append(OtherWorker(name: name, mark: mark)) }
      }
    }
    return answer
  }

  private func settle(_ db: borrowing Writer, _ keys: JobKeys, _ running: Bytes) throws {
    var ended: [Int] = []
    var done: [Int] = []
    for result in results {
      // Otherwise the job completed in its own transaction, or this report is a repetition.
      guard try db.hget(running, field: result.id, as: Int.self) == result.attempt, !ended.contains(result.id) else { continue }
      ended.append(result.id)
      if result.ending == .done {
        done.append(result.id)
        continue
      }
      var notes = try db.notes(of: result.id, keys)
      switch result.ending {
      case .done: break
      case .returned: try db.lineUp(result.id, notes.priority, isFirst: true, keys)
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

  /// Returns the jobs of a dead worker to the queue. One of them may have killed it, and may do so again. They return at different times,
  /// so that this one eventually runs alone.
  private func takeAway(_ db: borrowing Writer, _ keys: JobKeys, from other: Bytes, _ mark: LeaseMark) throws {
    guard try db.workerMark(keys, other) == mark else { return }
    let running = keys.running(other)
    for (id, attempt) in try db.assigned(running) {
      var notes = try db.notes(of: id, keys)
      notes.attempts = attempt
      if attempt >= retries.attempts {
        try db.markFailed(id, notes, Bytes("the process ended while the job was running, in attempt \(attempt)"), keys)
      } else {
        try db.hset(keys.notes, field: id, value: notes.text)
        let pause = attempt == 1 ? 0 : retries.pause(after: attempt - 1, of: id)
        try db.zadd(keys.delayed, score: Double(db.unixMilliseconds + Int64(pause)), member: id)
      }
    }
    db.delete(running)
    try db.hdel(keys.workers, fields: [other])
  }

  /// Moves jobs that are due to the lists of waiting ones.
  private func promote(_ db: borrowing Writer, _ keys: JobKeys) throws {
    guard db.exists(keys.delayed) else { return }
    let now = Double(db.unixMilliseconds)
    let due = try db.zrangebyscore(keys.delayed, min: 0, max: now, limit: .init(offset: 0, count: Self.batchMax)).members
    guard !due.isEmpty else { return }
    let hasNotes = db.exists(keys.notes)
    for member in due {
      guard let id = member.as(Int.self) else { continue }
      try db.lineUp(id, hasNotes ? try db.notes(of: id, keys).priority : 0, keys)
    }
    try db.zrem(keys.delayed, members: due)
  }

  private func claim(_ db: borrowing Writer, _ keys: JobKeys, _ running: Bytes, _ jobs: inout [JobDelivery]) throws {
    var room = min(wanted, Self.batchMax) - jobs.count
    if let limit {
      var busy = 0
      for worker in try db.hkeys(keys.workers) { busy += try db.hlen(keys.running(worker)) }
      room = min(room, limit - busy)
    }
    // The numbers of cancelled jobs stay in the lists. They count here, as there may be many.
    var looks = 0
    while room > 0, looks < Self.batchMax * 2 {
      guard let priority = try db.zrange(keys.priorities, start: 0, stop: 0).members.first else { return }
      let list = keys.waiting(priority.as(Int.self) ?? 0)
      let ids = try db.lpop(list, count: room)
      if !db.exists(list) { try db.zrem(keys.priorities, members: [priority]) }
      let hasNotes = db.exists(keys.notes)
      looks += max(1, ids.count)
      for id in ids {
        guard let id = id.as(Int.self), let payload = try db.hget(keys.data, field: id, as: Bytes.self) else { continue }
        let attempt = hasNotes ? try db.notes(of: id, keys).attempts + 1 : 1
        try db.hset(running, field: id, value: attempt)
        jobs.append(JobDelivery(id: id, attempt: attempt, payload: payload))
        room -= 1
      }
    }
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
