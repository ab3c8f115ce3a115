package import Tern

/// Keeps workers from starting the jobs of a queue. Returns false if it was paused already.
package struct PauseJobs: RunsWhenMemoryIsFull {
  package static let name = "JOBS.PAUSE"
  package var queue: Bytes
  package init(queue: Bytes) { self.queue = queue }
  package var keys: [Bytes] { [JobKeys(queue).paused] }

  package func run(_ db: borrowing Writer) throws -> Bool {
    let key: Bytes = JobKeys(queue).paused
    guard !db.exists(key) else { return false }
    try db.set(key, 1)
    return true
  }
}

/// Ends a pause. Returns false if the queue was not paused.
package struct ResumeJobs: RunsWhenMemoryIsFull {
  package static let name = "JOBS.RESUME"
  package var queue: Bytes
  package init(queue: Bytes) { self.queue = queue }
  package var keys: [Bytes] { [JobKeys(queue).paused] }

  package func run(_ db: borrowing Writer) throws -> Bool { db.delete(JobKeys(queue).paused) }
}

/// Returns whether a queue is paused.
package struct FindPause: CustomCommand {
  package static let name = "JOBS.PAUSED"
  package var queue: Bytes
  package init(queue: Bytes) { self.queue = queue }
  package var keys: [Bytes] { [JobKeys(queue).paused] }

  package func run(_ db: borrowing Writer) throws -> Bool { db.exists(JobKeys(queue).paused) }
}
