internal import Synchronization
internal import TernReplication

/// Chooses the new ids of one instance without asking the leader. Times are milliseconds of the steady clock. A mutex
/// guards the state, so any thread may call it.
///
/// The caller's copy of the counter must be at least as high as every id that a finished call has returned on any
/// instance. That holds on the leader, and on a follower with a read lease. Any higher id then keeps the ids in the
/// order of their calls.
///
/// A counter becomes *contested* when two instances have chosen the same id. While it is contested, each instance only
/// takes ids from its own `IDClass`. Otherwise ids are consecutive.
///
/// Choosing an id locally saves a round trip. If another instance has taken the id first, the leader refuses it, and
/// the closure runs once more. That is rare, except on a follower without a read lease, and for records with a
/// partition key.
final class IDChooser: Sendable {
  private struct Counter {
    /// The counter's value in this instance's data when an id was last chosen.
    var stored: Int = 0
    /// The highest id that this instance has chosen. The stored counter does not include it until its call commits.
    var highest: Int = 0
    /// The number of calls that have asked for an id and have not ended yet.
    var openCallCount: Int = 0
    var contestedUntil: Int64 = .min
    var refusesGuessesUntil: Int64 = .min
  }

  /// How long a counter stays contested after the last sign that another instance is taking ids from it.
  private static let contestMilliseconds: Int64 = 5000
  /// After the leader has refused a guessed id, calls without a read lease ask the leader for their ids for this long.
  private static let askingMilliseconds: Int64 = 1000
  /// When this many counters are tracked, as with many job queues, the counters without open calls are forgotten.
  private static let countersMax: Int = 1024

  private let counters: Mutex<[Bytes: Counter]> = Mutex([:])

  /// Chooses an id. Returns it with the distance to this instance's next id, or nil if the counter is negative or
  /// exhausted.
  ///
  /// - Parameters:
  ///   - stored: the counter's value in this instance's data
  ///   - floor: a further lower bound, which the id must exceed
  ///   - opensCall: whether to count a new open call, whose id only reaches the stored counter when it commits. The
  ///     caller must then call `closeCall`, even if the result is nil.
  func take(
    from key: Bytes, stored: Int, above floor: Int = 0, in ownClass: IDClass, opensCall: Bool = false, now: Int64
  ) -> (id: Int, step: Int)? {
    update(key) { counter in
      // The stored counter has gone down, as after FLUSHALL, so the sequence starts again from its new value.
      if stored < counter.stored { counter.highest = stored }
      counter.stored = stored
      let isContested: Bool = now < counter.contestedUntil
      if isContested, stored > counter.highest { counter.contestedUntil = now + Self.contestMilliseconds }
      let taken: Int = counter.openCallCount > 0 ? max(stored, counter.highest) : stored
      if opensCall { counter.openCallCount += 1 }
      let idClass: IDClass = isContested ? ownClass : .all
      guard stored >= 0, let id: Int = idClass.id(above: max(taken, floor)) else { return nil }
      counter.highest = id
      return (id, idClass.modulus)
    }
  }

  func closeCall(of key: Bytes) { update(key) { $0.openCallCount -= 1 } }

  /// Records that the leader has refused these ids, so that the next calls avoid the same collision.
  func noteRefusal(of use: IDUse, chosenAt time: Int64) {
    update(use.counter) { counter in
      // A guess can also collide with this instance's own calls, so its refusal does not show that another instance is
      // taking ids.
      if use.source == .guess {
        counter.refusesGuessesUntil = max(counter.refusesGuessesUntil, time + Self.askingMilliseconds)
      } else {
        counter.contestedUntil = max(counter.contestedUntil, time + Self.contestMilliseconds)
      }
    }
  }

  /// Returns whether the leader has recently refused a guessed id of this counter.
  func refusesGuesses(of key: Bytes, now: Int64) -> Bool {
    counters.withLock { now < $0[key]?.refusesGuessesUntil ?? .min }
  }

  private func update<Value: Sendable>(_ key: Bytes, change: (inout Counter) -> Value) -> Value {
    counters.withLock { counters in
      if counters.count >= Self.countersMax, counters[key] == nil {
        counters = counters.filter { $0.value.openCallCount > 0 }
      }
      return change(&counters[key, default: Counter()])
    }
  }
}
