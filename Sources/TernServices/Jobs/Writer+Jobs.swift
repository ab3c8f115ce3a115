public import Tern

extension Writer {
  /// Adds a job to its queue as part of this transaction. The job runs if and only if the transaction is applied.
  ///
  /// ```swift
  /// try db.increment("stock:\(item)", by: -1)
  /// try db.enqueue(Mail(to: customer, order: number))
  /// ```
  ///
  /// This takes O(1) time, or O(log n) for a job with a delay, where n is the number of delayed jobs.
  ///
  /// - Parameters:
  ///   - delay: how long the job waits before it may run, measured by the leader's clock.
  ///   - priority: jobs with a higher priority run first.
  ///   - unique: a name that prevents duplicates. While a job with this name is waiting or running, the call adds no
  ///     job, and returns the existing job's number.
  /// - Returns: the job's number in its queue.
  @discardableResult
  public borrowing func enqueue<Work: Job>(
    _ job: Work, delay: Duration = .zero, priority: Int = 0, unique: String? = nil
  ) throws -> Int {
    try reader.types?.claim(Work.queue, as: .queue, for: Work.self)
    return try addJob(
      JobKeys(try Lanes.name(for: job, in: Bytes(Work.queue))), try coder.bytes(of: job),
      delay: delay.wholeMilliseconds,
      priority: priority,
      unique: unique.map { Bytes($0) })
  }

  /// Completes a job as part of this transaction, so that the transaction's writes happen exactly once.
  ///
  /// - Throws: `jobLost` if the job has ended, or now belongs to another worker. Let the error propagate out of the
  ///   closure, so that the transaction is undone. If a custom command makes this call, the caller of `run` gets an
  ///   error with the `serverCode` `JOBLOST`.
  public borrowing func complete(_ job: JobTicket) throws {
    let keys = JobKeys(job.queue)
    let running = keys.running(job.worker)
    if tracksFields {
      for key in [running, keys.data, keys.notes, keys.progress, keys.errors] { useOnly([Bytes(job.id)], of: key) }
    }
    guard try hget(running, field: job.id, as: Int.self) == job.attempt else {
      throw TernError(
        .jobLost, "job \(job.id) of '\(job.queue)' is finished, or another worker has it by now", serverCode: "JOBLOST")
    }
    try hdel(running, fields: [job.id])
    try forgetJobs([job.id], keys)
  }

  borrowing func addJob(_ keys: JobKeys, _ payload: Bytes, delay: Int64, priority: Int, unique: Bytes?) throws -> Int {
    if tracksFields {
      for key in [keys.data, keys.notes, keys.delayed, keys.waiting(priority), keys.priorities] { useOnly([], of: key) }
      if let unique { useOnly([unique], of: keys.unique) }
    }
    if let unique, let id = try hget(keys.unique, field: unique, as: Int.self) { return id }
    let numbering: (first: Int, step: Int) = keys.numbering
    let id = numbering.first &+ (try newID(from: keys.number) { $0.adding(1) }) &* numbering.step
    try hset(keys.data, field: id, value: payload)
    if priority != 0 || unique != nil {
      var notes = JobNotes()
      (notes.priority, notes.unique) = (priority, unique)
      try hset(keys.notes, field: id, value: notes.text)
    }
    if let unique { try hset(keys.unique, field: unique, value: id) }
    if delay > 0 {
      try zadd(keys.delayed, score: Double(unixMilliseconds + delay), member: id)
    } else {
      try addToWaiting(id, priority, keys)
    }
    return id
  }

  /// - Parameter isFirst: whether it goes before the waiting jobs.
  borrowing func addToWaiting(_ id: Int, _ priority: Int, isFirst: Bool = false, _ keys: JobKeys) throws {
    let list = keys.waiting(priority)
    let count = isFirst ? try lpush(list, elements: [id]) : try rpush(list, elements: [id])
    let score: Double = 0 - Double(priority)
    if count == 1, try zadd(keys.priorities, score: score, member: priority) { return }
    if tracksFields { addOnLeader(keys.priorities, score: score, member: priority) }
  }

  borrowing func notes(of id: Int, _ keys: JobKeys) throws -> JobNotes {
    try hget(keys.notes, field: id, as: Bytes.self).map { JobNotes($0) } ?? JobNotes()
  }

  /// Removes all data of jobs, except their numbers in lists, which are skipped later.
  borrowing func forgetJobs(_ ids: [Int], _ keys: JobKeys) throws {
    guard !ids.isEmpty else { return }
    try hdel(keys.data, fields: ids)
    if exists(keys.notes) {
      for id in ids {
        guard let unique = try notes(of: id, keys).unique else { continue }
        if tracksFields { useOnly([unique], of: keys.unique) }
        if try hget(keys.unique, field: unique, as: Int.self) == id { try hdel(keys.unique, fields: [unique]) }
      }
      try hdel(keys.notes, fields: ids)
    }
    for key in [keys.progress, keys.errors] where exists(key) { try hdel(key, fields: ids) }
  }

  /// Makes a job a dead letter, and frees its unique name, so that another job can replace it.
  borrowing func markFailed(_ id: Int, _ notes: JobNotes, _ error: Bytes, _ keys: JobKeys) throws {
    var notes = notes
    if let unique = notes.unique, try hget(keys.unique, field: unique, as: Int.self) == id {
      try hdel(keys.unique, fields: [unique])
    }
    notes.unique = nil
    try hset(keys.notes, field: id, value: notes.text)
    try hset(keys.errors, field: id, value: error)
    try zadd(keys.dead, score: Double(unixMilliseconds), member: id)
  }
}
