package import Tern

/// Puts a job into a queue. Any client can: `JOBS.ADD Mail '{"to":"ada"}'`.
package struct AddJob: CustomCommand {
  package static let name = "JOBS.ADD"
  package var queue: Bytes
  /// Encoded by the node's coder, by default as JSON.
  package var job: Bytes
  /// In milliseconds.
  package var delay: Int?
  package var priority: Int?
  package var unique: Bytes?

  package init(queue: Bytes, job: Bytes, delay: Int? = nil, priority: Int? = nil, unique: Bytes? = nil) {
    self.queue = queue
    self.job = job
    self.delay = delay
    self.priority = priority
    self.unique = unique
  }

  package var keys: [Bytes] { JobKeys(queue).all }

  package func run(_ db: borrowing Writer) throws -> Int {
    try db.addJob(JobKeys(queue), job, delay: Int64(delay ?? 0), priority: priority ?? 0, unique: unique)
  }
}

/// Stores a job's progress. Returns false if the job belongs to another worker.
package struct ReportJob: RunsWhenMemoryIsFull {
  package static let name = "JOBS.REPORT"
  package var job: JobTicket
  package var progress: Bytes

  package init(job: JobTicket, progress: Bytes) {
    self.job = job
    self.progress = progress
  }

  package var keys: [Bytes] { JobKeys(job.queue).all }

  package func run(_ db: borrowing Writer) throws -> Bool {
    let keys = JobKeys(job.queue)
    guard try db.hget(keys.running(job.worker), field: job.id, as: Int.self) == job.attempt else { return false }
    try db.hset(keys.progress, field: job.id, value: progress)
    return true
  }
}

/// The number of jobs in each state in one queue.
public struct JobCounts: Codable, Hashable, Sendable {
  /// The number of jobs that are ready to run. It may include jobs that were cancelled a moment ago.
  public var waiting = 0
  /// The number of jobs that will run later, because they were enqueued with a delay, because an attempt failed, or
  /// because their worker died.
  public var delayed = 0
  /// The number of jobs that are running, on all instances together.
  public var running = 0
  /// The number of dead letters: jobs that Tern has given up on, and keeps until they are revived or cancelled.
  public var dead = 0

  /// Creates a value with the given numbers of jobs.
  public init(waiting: Int = 0, delayed: Int = 0, running: Int = 0, dead: Int = 0) {
    (self.waiting, self.delayed, self.running, self.dead) = (waiting, delayed, running, dead)
  }
}

/// Counts the jobs of a queue.
package struct CountJobs: CustomCommand {
  package static let name = "JOBS.COUNT"
  package var queue: Bytes
  package init(queue: Bytes) { self.queue = queue }
  package var keys: [Bytes] { JobKeys(queue).all }

  package func run(_ db: borrowing Writer) throws -> JobCounts {
    let keys = JobKeys(queue)
    var counts = JobCounts()
    for priority in try db.zrange(keys.priorities, start: 0, stop: -1).members {
      counts.waiting += try db.llen(keys.waiting(priority.as(Int.self) ?? 0))
    }
    counts.delayed = try db.zcard(keys.delayed)
    for worker in try db.hkeys(keys.workers) { counts.running += try db.hlen(keys.running(worker)) }
    counts.dead = try db.zcard(keys.dead)
    return counts
  }
}

/// The state of a job.
public enum JobState: Codable, Hashable, Sendable {
  /// The job is ready to run, and waits for a worker.
  case waiting
  /// The job will run later, after its delay or the pause before a retry.
  case delayed
  /// A worker is running the job. `progress` is the text that the job's handler last reported, if any.
  case running(progress: String?)
  /// The job is a dead letter: Tern gave up on it after `error`.
  case dead(error: String)
}

/// Finds a job.
package struct FindJob: CustomCommand {
  package static let name = "JOBS.FIND"
  package var queue: Bytes
  package var id: Int

  package init(queue: Bytes, id: Int) {
    self.queue = queue
    self.id = id
  }

  package var keys: [Bytes] { JobKeys(queue).all }

  package func run(_ db: borrowing Writer) throws -> JobState? {
    let keys = JobKeys(queue)
    guard try db.hexists(keys.data, field: id) > 0 else { return nil }
    if try db.zscore(keys.dead, member: id) != nil {
      return .dead(error: try db.hget(keys.errors, field: id, as: Bytes.self).map { String($0) } ?? "")
    }
    if try db.zscore(keys.delayed, member: id) != nil { return .delayed }
    if try db.worker(of: id, keys) != nil {
      return .running(progress: try db.hget(keys.progress, field: id, as: Bytes.self).map { String($0) })
    }
    return .waiting
  }
}

/// Removes a job that is not running. Returns false if it is running, or does not exist.
package struct CancelJob: RunsWhenMemoryIsFull {
  package static let name = "JOBS.CANCEL"
  package var queue: Bytes
  package var id: Int

  package init(queue: Bytes, id: Int) {
    self.queue = queue
    self.id = id
  }

  package var keys: [Bytes] { JobKeys(queue).all }

  package func run(_ db: borrowing Writer) throws -> Bool {
    let keys = JobKeys(queue)
    guard try db.hexists(keys.data, field: id) > 0, try db.worker(of: id, keys) == nil else { return false }
    for key in [keys.delayed, keys.dead] where db.exists(key) { try db.zrem(key, members: [id]) }
    try db.forgetJobs([id], keys)
    return true
  }
}

/// Removes a job, and has its worker cancel it if it is running. Returns false if it does not exist.
package struct AbortJob: RunsWhenMemoryIsFull {
  package static let name = "JOBS.ABORT"
  package var queue: Bytes
  package var id: Int

  package init(queue: Bytes, id: Int) {
    self.queue = queue
    self.id = id
  }

  /// A client names a partitioned queue, and not the lane.
  var lane: Bytes { JobKeys(queue).numbering.first == 0 ? Lanes.name(holding: id, of: queue) : queue }
  package var keys: [Bytes] { JobKeys(lane).all }

  package func run(_ db: borrowing Writer) throws -> Bool {
    let keys = JobKeys(lane)
    guard try db.hexists(keys.data, field: id) > 0 else { return false }
    if let worker: Bytes = try db.worker(of: id, keys) {
      try db.hdel(keys.running(worker), fields: [id])
      try db.hset(keys.cancelled, field: id, value: worker)
    }
    return try CancelJob(queue: lane, id: id).run(db)
  }
}

/// Returns a dead letter to its queue, with all its attempts. Returns false if the job is not a dead letter.
package struct ReviveJob: CustomCommand {
  package static let name = "JOBS.REVIVE"
  package var queue: Bytes
  package var id: Int

  package init(queue: Bytes, id: Int) {
    self.queue = queue
    self.id = id
  }

  package var keys: [Bytes] { JobKeys(queue).all }

  package func run(_ db: borrowing Writer) throws -> Bool {
    let keys = JobKeys(queue)
    guard try db.zrem(keys.dead, members: [id]) > 0 else { return false }
    var notes = try db.notes(of: id, keys)
    notes.attempts = 0
    try db.hset(keys.notes, field: id, value: notes.text)
    try db.addToWaiting(id, notes.priority, keys)
    return true
  }
}

/// The dead letters, the oldest first.
package struct ListDeadJobs: CustomCommand {
  package static let name = "JOBS.DEAD"
  package var queue: Bytes
  package var count: Int

  package init(queue: Bytes, count: Int) {
    self.queue = queue
    self.count = count
  }

  package var keys: [Bytes] { JobKeys(queue).all }

  package struct Entry: Codable, Hashable, Sendable {
    package var id: Int
    package var job: Bytes
    package var attempts: Int
    package var error: Bytes
    /// In milliseconds since 1970.
    package var time: Int
  }

  package func run(_ db: borrowing Writer) throws -> [Entry] {
    let keys = JobKeys(queue)
    guard count > 0 else { return [] }
    let dead =
      try db.zrange(keys.dead, start: 0, stop: min(count, SyncJobs.batchMax) - 1, withscores: true).scored ?? []
    return try dead.compactMap { member in
      guard let id = member.member.as(Int.self), let job = try db.hget(keys.data, field: id, as: Bytes.self) else {
        return nil
      }
      return Entry(
        id: id, job: job, attempts: try db.notes(of: id, keys).attempts,
        error: try db.hget(keys.errors, field: id, as: Bytes.self) ?? "",
        time: Int(member.score))
    }
  }
}

extension Writer {
  /// O(workers).
  borrowing func worker(of id: Int, _ keys: JobKeys) throws -> Bytes? {
    for worker in try hkeys(keys.workers) where try hexists(keys.running(worker), field: id) > 0 { return worker }
    return nil
  }
}
