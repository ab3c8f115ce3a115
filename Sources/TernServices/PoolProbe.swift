internal import Synchronization
internal import Tern

/// Tells whether the program's pool still runs tasks. Tern's own threads would otherwise renew the leases of a
/// deadlocked program for ever.
final class PoolProbe: Sendable {
  static let limit: Duration = .seconds(600)

  private let clock: TaskClock
  /// The priority of the task that holds the lease.
  private let priority: TaskPriority = Task.currentPriority
  /// The start of the trial task that has not run yet.
  private let waitsSince: Mutex<Duration?> = Mutex(nil)

  init(_ clock: TaskClock) { self.clock = clock }

  var isStuck: Bool { delay >= Self.limit }

  /// How long a trial task has been waiting for a thread. Ask regularly, since asking starts that task.
  var delay: Duration {
    let now: Duration = clock.uptime
    let since: Duration? = waitsSince.withLock { since in
      defer { since = since ?? now }
      return since
    }
    if let since { return now - since }
    Task.detached(priority: priority) { self.waitsSince.withLock { $0 = nil } }
    return .zero
  }
}
