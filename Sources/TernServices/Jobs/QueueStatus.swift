package import Tern

/// A queue as a worker sees it without asking the leader. It may be slightly out of date.
package struct QueueStatus: Sendable {
  /// A request may get a job.
  package var hasJobs: Bool = false
  var isPaused: Bool = false
  /// The time until the next delayed job is due.
  var dueIn: Duration?
  /// Jobs that were cancelled while they ran.
  var cancelled: [Int] = []
  /// The workers that have jobs, if requested.
  var busy: [OtherWorker] = []
}

extension QueueStatus {
  package init(_ keys: JobKeys, withWorkers: Bool, in db: borrowing Reader) throws {
    self.init(hasJobs: db.exists(keys.priorities), isPaused: db.exists(keys.paused))
    if db.exists(keys.delayed) {
      let now = Double(db.unixMilliseconds)
      let due: Int = try db.zcount(keys.delayed, min: 0, max: now)
      if due > 0 { hasJobs = true }
      let next: Double? = try db.zrange(keys.delayed, start: due, stop: due, withscores: true).scored?.first?.score
      // A client may have stored any score.
      if let next, next > now { dueIn = .milliseconds(Int(min(next - now, 60_000).rounded(.up))) }
    }
    if db.exists(keys.cancelled) { cancelled = try db.hkeys(keys.cancelled).compactMap { $0.as(Int.self) } }
    guard withWorkers else { return }
    for (name, mark) in try db.hgetall(keys.workers) where db.exists(keys.running(name)) {
      busy.append(OtherWorker(name: name, mark: LeaseMark(ofWorker: mark)))
    }
  }
}
