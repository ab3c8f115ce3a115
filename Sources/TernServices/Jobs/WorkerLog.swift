internal import Synchronization
internal import Tern

/// The warnings of one run of a worker.
final class WorkerLog: Sendable {
  private enum Subject {
    case requests
    case unreadableJobs
  }

  private let services: Services
  private let queue: Bytes
  private let quietUntil: Mutex<[Subject: Duration]> = Mutex([:])

  init(_ services: Services, queue: Bytes) {
    self.services = services
    self.queue = queue
  }

  /// The program's logger may block, so the caller does not wait for it.
  func warn(_ text: String) { OwnThreads.callProgram { self.services.warn(text, "queue", self.queue) } }

  /// Goes to the node's log if the services have none.
  func alert(_ text: String) {
    guard services.logger == nil else { return warn(text) }
    OwnThreads.callProgram { (try? self.services.store)?.types?.warn(["queue '\(self.queue)': \(text)"]) }
  }

  /// Errors of failovers are temporary, and left out.
  func requestFailed(_ error: any Error) {
    let passing: [TernError.Code?] = [.unavailable, .outcomeUnknown, .notRunning, .loading, .locked, .lockLost]
    guard !Task.isCancelled, !passing.contains((error as? TernError)?.code), isDue(.requests) else { return }
    warn("jobs cannot be requested from the queue: \(error)")
  }

  func noteUnreadable(_ id: Int, _ problem: String) {
    if isDue(.unreadableJobs) {
      warn("job \(id) waits for an instance that can read it, for 24 hours at most: \(problem)")
    }
  }

  func noteDeaths(in news: SyncJobs.News) {
    if !news.suspected.isEmpty {
      alert(
        "a worker died with the jobs \(news.suspected); they run one at a time, while the cluster can lose an instance")
    }
    for id in news.givenUp { alert("job \(id) is a dead letter, as its process ended while it was running") }
    if news.hasPaused == true {
      alert(
        """
        the task is paused, as \(SyncJobs.deathsMax) instances in a row died while they ran it. Call its resume(), \
        or send JOBS.RESUME
        """
      )
    }
  }

  /// Once a minute, since a deploy may bring thousands of unreadable jobs.
  private func isDue(_ subject: Subject) -> Bool {
    let now: Duration = services.clock.uptime
    return quietUntil.withLock { times in
      guard now >= times[subject] ?? now else { return false }
      times[subject] = now + .seconds(60)
      return true
    }
  }
}
