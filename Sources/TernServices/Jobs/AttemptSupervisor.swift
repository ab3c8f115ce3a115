/// Decides when the tasks of a worker's jobs are cancelled, and when the worker stops waiting for them. It has no clock
/// and no tasks.
package struct AttemptSupervisor: Sendable {
  package enum Interruption: Sendable {
    case shutdown
    case leaseLost
    case cancelled
    case timeLimit
    /// The program's pool has not started the task, and another instance may have a free thread.
    case noThread
  }

  package enum Order: Equatable, Sendable {
    case cancel(task: Int)
    /// The handler will not be called.
    case giveBack(JobTicket)
    /// The handler has ignored its cancellation for a lease.
    case abandon(JobTicket, Interruption)
  }

  private struct Attempt {
    let ticket: JobTicket
    /// The time of its delivery, start or interruption, whichever was last.
    var since: Duration
    var hasStarted: Bool = false
    var interruption: Interruption?
  }

  /// The longest wait for a cancelled task, in leases. Such tasks may themselves occupy the whole pool.
  private static let leasesMax: Int = 8

  private let lease: Duration
  private let timeLimit: Duration?
  /// By the number of the task. A job that was given back may come again with the same ticket.
  private var attempts: [Int: Attempt] = [:]
  private var lastTask: Int = 0
  /// Jobs are given back once between two starts. Otherwise a pool that is always slow would never run one.
  private var mayGiveBack: Bool = true
  /// When the pool was last seen without a free thread. A cancelled task needs one in order to end.
  private var poolBusyAt: Duration?

  package init(lease: Duration, timeLimit: Duration?) {
    self.lease = lease
    self.timeLimit = timeLimit
  }

  package var isEmpty: Bool { attempts.isEmpty }
  var hasInterruptions: Bool { attempts.values.contains { $0.interruption != nil } }
  /// False until the tasks of all lost and returned jobs have ended.
  package var takesJobs: Bool {
    !attempts.values.contains { $0.interruption == .leaseLost || $0.interruption == .noThread }
  }

  /// Returns the number of the job's task.
  package mutating func add(_ ticket: JobTicket, at now: Duration) -> Int {
    lastTask += 1
    attempts[lastTask] = Attempt(ticket: ticket, since: now)
    return lastTask
  }

  /// Returns whether the task may call the handler.
  package mutating func start(_ task: Int, at now: Duration) -> Bool {
    guard let attempt: Attempt = attempts[task], attempt.interruption == nil else { return false }
    attempts[task] = Attempt(ticket: attempt.ticket, since: now, hasStarted: true)
    mayGiveBack = true
    return true
  }

  func interruption(of task: Int) -> Interruption? { attempts[task]?.interruption }

  /// Returns whether the task's result is still wanted.
  package mutating func end(_ task: Int) -> Bool {
    attempts.removeValue(forKey: task).map { $0.interruption != .noThread } ?? false
  }

  /// - Parameter ids: nil for all jobs
  /// - Returns: the tasks to cancel
  mutating func interrupt(_ ids: [Int]? = nil, because reason: Interruption, at now: Duration) -> [Int] {
    let tasks: [Int] = attempts.filter { $0.value.interruption == nil && ids?.contains($0.value.ticket.id) != false }
      .keys.sorted()
    for task in tasks { mark(task, reason, at: now) }
    return tasks
  }

  /// - Parameter poolDelay: how long a new task has been waiting for a thread
  package mutating func review(at now: Duration, poolDelay: Duration = .zero) -> [Order] {
    if poolDelay >= lease / 5 { poolBusyAt = now }
    var orders: [Order] = []
    let givesBack: Bool = mayGiveBack
    for (task, attempt) in attempts.sorted(by: { $0.key < $1.key }) {
      let age: Duration = now - attempt.since
      if let reason: Interruption = attempt.interruption {
        guard age >= lease, reason != .shutdown, reason != .noThread else { continue }
        if let poolBusyAt, now - poolBusyAt < lease, age < lease * Self.leasesMax { continue }
        attempts[task] = nil
        orders.append(.abandon(attempt.ticket, reason))
      } else if attempt.hasStarted, let timeLimit, age >= timeLimit {
        mark(task, .timeLimit, at: now)
        orders.append(.cancel(task: task))
      } else if !attempt.hasStarted, givesBack, age >= lease / 5 {
        mark(task, .noThread, at: now)
        mayGiveBack = false
        orders.append(.giveBack(attempt.ticket))
      }
    }
    return orders
  }

  private mutating func mark(_ task: Int, _ reason: Interruption, at now: Duration) {
    attempts[task]?.interruption = reason
    attempts[task]?.since = now
  }
}
