internal import TernEngine
internal import TernNode

/// The settings of one awaited write, such as its database, time limit and durability.
package struct CommitOptions: Sendable {
  /// What happens to a call when its task is cancelled.
  enum Cancellation {
    case endsCall
    /// Cancellation only ends a call whose entry has not been sent. After that, the call waits for its reply, because
    /// the reply may hold the only copy of an element that the command has removed.
    case endsUnsentCall
  }

  package var database: Int
  package var limit: Duration
  package var durability: Node.Durability?
  var cancellation: Cancellation = .endsCall
  var wantsToken: Bool = false
  /// Whether the call keeps retrying, instead of failing, while the leader refuses writes because its disk is failing
  /// or it has too few replicas.
  var outwaitsRefusals: Bool = true

  package init(database: Int, limit: Duration, durability: Node.Durability?) {
    self.database = database
    self.limit = limit
    self.durability = durability
  }
}

/// What a call's task asks the commit queue to do before the task suspends.
package enum CommitRequest {
  case send(CommitEntry)
  /// Adds the call to the `ContendedKeyQueue` of a key that it is about to use. A closure that is already in that queue
  /// uses this request to queue up again.
  case joinKeyQueue(Bytes)
  /// Waits for the node's lock, which another thread currently holds.
  case lock
  /// Retries after a short delay, because this instance cannot run the call right now. The string gives the reason.
  case pause(String)
  /// Waits for the commit of a closure that has run directly on this leader. `CommitQueue.adopt` has already registered
  /// the call as sent.
  case commit
}

/// The state of one awaited write, from its first attempt to its result.
///
/// Each attempt produces an *entry*, which the commit queue sends to the leader. The leader's decision about an entry
/// is a *verdict*. A *reservation* is the priority on contended keys that the leader grants to a call after a conflict.
///
/// While the stage is `running`, the call belongs to its task. At all other times it belongs to the `CommitQueue`, and
/// the lock of `CommitState` guards it.
package final class CommitCall: @unchecked Sendable {
  enum Stage {
    /// The call's task has been resumed for another attempt, but has not been given a thread yet.
    case woken
    case running
    /// The call is waiting in the `ContendedKeyQueue` of its contended key.
    case queued
    /// The call has built its entry, which is waiting to be put into a batch.
    case ready
    /// The call waits until the steady time `until`, or until this node's log grows beyond `offset`, whichever comes
    /// first.
    case paused(until: Int64, offset: Int64)
    case sent
    /// The leader has answered, and the call waits until this instance has replicated the log up to `position`.
    case catchingUp
    case ended
  }

  /// The result of the call's latest attempt.
  enum Outcome {
    /// There is no result to act on, either because this is the first attempt or because the call simply tries again.
    case none
    case verdict(Verdict)
    /// The replies to the call's commands, from a leader that does not support batches.
    case replies([Result<Reply, TernError>])
    /// The entry was not sent, because the current leader does not support this kind of entry.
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

  /// The reason why the call has not finished yet. It determines which error the call throws at its deadline.
  enum Blocker {
    case unavailable(String)
    case conflict(Bytes)
    /// The answer to an attempt is missing, so the write may or may not have been applied.
    case unknownOutcome(String)
  }

  /// The call's timestamps, in milliseconds on the steady clock.
  struct Times {
    let began: Int64
    /// When the task was last woken. Once the task has a thread, this becomes the start time of the current attempt.
    var resumed: Int64
    var deadline: Int64
  }

  /// How often the call has had to try again, by cause.
  struct Counts {
    var conflicts: Int = 0
    /// The number of reruns that began because a conflict was predictable, without waiting for the leader to report it.
    /// `CommitQueue.rerunAfterChanges` is an example.
    var earlyRuns: Int = 0
    var pauses: Int = 0
  }

  let number: Int
  let options: CommitOptions
  @exclusivity(unchecked) var times: Times
  @exclusivity(unchecked) var isCancelled: Bool = false
  @exclusivity(unchecked) var stage: Stage = .running
  @exclusivity(unchecked) var entry: CommitEntry?
  @exclusivity(unchecked) var outcome: Outcome = .none
  /// The position of the leader's log right after the leader decided on the call's entry.
  @exclusivity(unchecked) var position: HistoryPosition?
  @exclusivity(unchecked) var blocker: Blocker = .unavailable("this node is busy")
  @exclusivity(unchecked) var counts: Counts = Counts()
  /// The key whose `ContendedKeyQueue` the call joins before each attempt, or nil if the call uses no such queue.
  @exclusivity(unchecked) var contendedKey: Bytes?
  /// Whether the call can be part of a chain in its `ContendedKeyQueue`: it can build on the uncommitted writes of the
  /// previous call, and the next call can build on this call's writes.
  @exclusivity(unchecked) var chains: Bool = false
  /// The value that `contendedKey` will have once the earlier entries of the chain are applied. The outer optional is
  /// nil if no earlier entry changes the key, and the inner optional is nil if the key will be deleted.
  @exclusivity(unchecked) var pendingValue: Bytes??
  /// Everything that earlier calls on the same contended key will write, which this call builds on (see `chains`). It
  /// is only set if the call runs a closure.
  @exclusivity(unchecked) var pendingWrites: PendingWrites?
  /// What the call's closure read in its last rehearsal (its trial run on a follower). It is only set for a closure
  /// that has been rehearsed, or that `ContentionHints` has sent to a key's queue before its first run.
  @exclusivity(unchecked) var reads: ClosureReads?
  /// What the commit queue knew about the leader when the current attempt began.
  @exclusivity(unchecked) var leader: LeaderView
  @exclusivity(unchecked) var task: CallTask = CallTask()

  init(number: Int, options: CommitOptions, leader: LeaderView, now: Int64) {
    self.number = number
    self.options = options
    self.leader = leader
    times = Times(began: now, resumed: now, deadline: now + max(1, options.limit.wholeNanoseconds / 1_000_000))
  }

  var isWoken: Bool { if case .woken = stage { true } else { false } }
  /// Whether the call's task has work to do, because it is running or has been woken.
  var isRunning: Bool { if case .running = stage { true } else { isWoken } }
  /// Whether the call will make no further attempt, because it has ended or has its final result.
  var isOver: Bool { hasEnded || outcome.isFinal }
  var hasEnded: Bool { if case .ended = stage { true } else { false } }
  var isReady: Bool { if case .ready = stage { true } else { false } }
  var isQueued: Bool { if case .queued = stage { true } else { false } }
  var isSent: Bool { if case .sent = stage { true } else { false } }
  var reruns: Int { counts.conflicts + counts.earlyRuns }
  /// The number that identifies the call's reservation at the leader. Calls with the same contended key share it.
  var claimName: Int { contendedKey?.stableHash ?? number }

  /// How much the leader should reserve for the call if its next entry has a conflict.
  ///
  /// A call that is not in a `ContendedKeyQueue` claims nothing, because it has not yet been ordered among the other
  /// calls of its own instance. By its fourth run at the latest, a call claims everything, so that its fifth run
  /// commits.
  var claimLevel: Claim.Level {
    if counts.conflicts >= 2 || reruns >= 3 { return .everything }
    return contendedKey == nil ? .nothing : .keys
  }

  /// The error to throw if the call has to give up while it has no entry in flight.
  var failure: any Error {
    switch blocker {
    case .unknownOutcome(let reason): return TernError.uncertain(reason)
    case _ where isCancelled: return CancellationError()
    case .unavailable(let reason):
      return TernError.notApplied("no leader took the call in \(options.limit)", reason: reason)
    case .conflict(let key):
      let cause: String = key.isEmpty ? "this instance's data were out of date" : "others wrote '\(key)'"
      return TernError(
        .conflict, "the transaction did not commit within \(options.limit), and nothing was applied: \(cause)")
    }
  }

  /// Records why the call has not finished. An unknown outcome is never overwritten, because the call must not report
  /// later that nothing was applied.
  func note(_ newBlocker: Blocker) {
    if case .unknownOutcome = blocker { return }
    blocker = newBlocker
  }
}

extension TernError {
  /// Returns the error for a call that has given up and is known not to have been applied.
  ///
  /// - Parameters:
  ///   - summary: the beginning of the message
  ///   - reason: why the last attempt failed. Any wording about an unknown outcome is removed from it, because that
  ///     outcome has since been determined, or concerned only a read.
  package static func notApplied(_ summary: String, reason: String) -> TernError {
    let clauses: [Substring] = reason.split(separator: ";").filter { !$0.contains("may or may not") }
    let words: [Substring] = clauses.joined(separator: ";").split(separator: " ").filter { $0 != "UNCERTAIN" }
    let cause: String = words.joined(separator: " ")
    return TernError(.unavailable, "\(summary), and nothing was applied: \(cause)")
  }

  static func uncertain(_ reason: String) -> TernError {
    TernError(
      .outcomeUnknown,
      reason.hasPrefix("UNCERTAIN") ? reason : "UNCERTAIN \(reason); the write may or may not have been applied")
  }
}
