internal import TernEngine
internal import TernNode

package struct CommitOptions: Sendable {
  enum Cancellation {
    case endsCall
    /// Once the entry is sent, the call waits for its reply, which may hold the only copy of an element.
    case endsUnsentCall
    case isIgnored
  }

  package var database: Int
  package var limit: Duration
  package var durability: Node.Durability?
  var cancellation: Cancellation = .endsCall
  var wantsToken: Bool = false
  /// It waits while the leader's disk fails or replicas are missing.
  var outwaitsRefusals: Bool = true
  /// It only runs on this node, and is never repeated.
  var runsOnce: Bool = false

  package init(database: Int, limit: Duration, durability: Node.Durability?) {
    self.database = database
    self.limit = limit
    self.durability = durability
  }
}

/// What a call asks of its queue before it waits.
package enum CommitRequest {
  case send(CommitEntry)
  /// A place in the line of a key that it is going to use, or another place for a closure that has one.
  case line(Bytes)
  /// Another thread has the node's lock.
  case lock
  /// This instance cannot run the call at the moment, for this reason.
  case pause(String)
  /// Its closure has run on the leader, and the queue has adopted it.
  case commit
}

/// One awaited write, from its first attempt to its result. Its task uses it while it is running, and the queue at all
/// other times.
package final class CommitCall: @unchecked Sendable {
  enum Stage {
    /// It needs another attempt, and its task has not got a thread yet.
    case woken
    case running
    case inLine
    /// Its entry waits for a batch.
    case ready
    /// Until that time, or until the log grows beyond the offset.
    case paused(until: Int64, offset: Int64)
    case sent
    /// It has an outcome, and waits until this instance has the data at `position`.
    case catchingUp
    case ended
  }

  enum Outcome {
    /// It makes its first attempt, or another one.
    case none
    case verdict(Verdict)
    /// From a leader that takes no batches.
    case replies([Result<Reply, TernError>])
    /// This leader does not take such an entry.
    case unsupported
    case failed(any Error)

    var isFinal: Bool {
      switch self {
      case .verdict(let verdict): verdict.isFinal
      case .replies, .failed: true
      case .none, .unsupported: false
      }
    }
  }

  /// Why it has not ended yet, for the error at its deadline.
  enum Obstacle {
    case unavailable(String)
    case conflict(Bytes)
    /// It may have been applied.
    case doubt(String)
  }

  let number: Int
  let options: CommitOptions
  /// Steady milliseconds. `resumed` is the wake-up of its task, and then the start of the attempt.
  @exclusivity(unchecked) var times: (began: Int64, resumed: Int64, deadline: Int64)
  @exclusivity(unchecked) var isCancelled: Bool = false
  @exclusivity(unchecked) var stage: Stage = .running
  @exclusivity(unchecked) var entry: CommitEntry?
  @exclusivity(unchecked) var outcome: Outcome = .none
  /// The leader's position after the verdict.
  @exclusivity(unchecked) var position: HistoryPosition?
  @exclusivity(unchecked) var obstacle: Obstacle = .unavailable("this node is busy")
  /// `earlyRuns` anticipate a conflict, as in `CommitQueue.rerunAfterChanges`.
  @exclusivity(unchecked) var counts: (conflicts: Int, earlyRuns: Int, pauses: Int) = (0, 0, 0)
  /// The key whose `ContendedKeyQueue` it joins for each attempt.
  @exclusivity(unchecked) var line: Bytes?
  /// It can build on the entry before it, and the next call on its own.
  @exclusivity(unchecked) var chains: Bool = false
  /// The value that the entry before it leaves in that key.
  @exclusivity(unchecked) var pendingValue: Bytes??
  /// Only for a closure: all that the entries before it change.
  @exclusivity(unchecked) var pendingWrites: PendingWrites?
  /// Only for a closure that has been rehearsed, or has followed a hint to its line.
  @exclusivity(unchecked) var reads: ClosureReads?
  /// As of the start of the present attempt.
  @exclusivity(unchecked) var leader: LeaderView
  @exclusivity(unchecked) var task: CallTask = CallTask()

  init(number: Int, _ options: CommitOptions, _ leader: LeaderView, now: Int64) {
    self.number = number
    self.options = options
    self.leader = leader
    times = (now, now, now + max(1, options.limit.wholeNanoseconds / 1_000_000))
  }

  var isWoken: Bool { if case .woken = stage { true } else { false } }
  /// Its task has something to do.
  var isRunning: Bool { if case .running = stage { true } else { isWoken } }
  /// It makes no further attempt.
  var isOver: Bool { hasEnded || outcome.isFinal }
  var hasEnded: Bool { if case .ended = stage { true } else { false } }
  var isReady: Bool { if case .ready = stage { true } else { false } }
  var isInLine: Bool { if case .inLine = stage { true } else { false } }
  var isSent: Bool { if case .sent = stage { true } else { false } }
  var reruns: Int { counts.conflicts + counts.earlyRuns }
  var claimName: Int { line?.stableHash ?? number }

  /// A closure outside a line claims nothing, since it has not taken turns with this instance's other calls yet. The
  /// fourth run at the latest claims everything, so that the fifth commits.
  var claimLevel: Claim.Level { counts.conflicts >= 2 || reruns >= 3 ? .everything : line == nil ? .nothing : .keys }

  /// The error for a call that ends while none of its entries is under way.
  var failure: any Error {
    switch obstacle {
    case .doubt(let reason): return TernError.uncertain(reason)
    case _ where isCancelled: return CancellationError()
    case .unavailable(let reason): return TernError.notApplied("no leader took the call in \(options.limit)", reason)
    case .conflict(let key):
      let cause: String = key.isEmpty ? "this instance's data were out of date" : "others wrote '\(key)'"
      return TernError(
        .conflict, "the transaction did not commit within \(options.limit), and nothing was applied: \(cause)")
    }
  }

  func note(_ new: Obstacle) {
    if case .doubt = obstacle { return }
    obstacle = new
  }
}

extension TernError {
  /// - Parameter reason: why the last attempt has failed. A doubt in it has been settled since, or was about a read,
  ///   and is left out.
  package static func notApplied(_ summary: String, _ reason: String) -> TernError {
    let clauses: [Substring] = reason.split(separator: ";").filter { !$0.contains("may or may not") }
    let cause: String = clauses.joined(separator: ";").split(separator: " ").filter { $0 != "UNCERTAIN" }.joined(
      separator: " ")
    return TernError(.unavailable, "\(summary), and nothing was applied: \(cause)")
  }

  static func uncertain(_ reason: String) -> TernError {
    TernError(
      .outcomeUnknown,
      reason.hasPrefix("UNCERTAIN") ? reason : "UNCERTAIN \(reason); the write may or may not have been applied")
  }
}
