internal import Synchronization
internal import TernReplication

/// Chooses the new ids of one instance without asking the leader. Times are steady milliseconds.
///
/// The caller's copy of the counter must have every id that has returned, as it does on the leader and under a read
/// lease. Any higher id then keeps the order. A counter is *contested* after two instances have chosen the same id.
/// While it is, each takes only ids of its own `IDClass`. Otherwise ids are consecutive.
final class IDChooser: Sendable {
  private struct Counter {
    /// The value in this instance's data at the last choice.
    var stored: Int = 0
    /// The highest id that this instance has chosen. The data lack it while its call is under way.
    var highest: Int = 0
    var openCallCount: Int = 0
    var contestedUntil: Int64 = .min
    var refusesGuessesUntil: Int64 = .min
  }

  /// A counter stays contested for this long after the last sign of another writer.
  private static let contestMilliseconds: Int64 = 5000
  /// After a refused guess, calls without a lease ask for their ids for this long.
  private static let askingMilliseconds: Int64 = 1000
  /// Beyond this number, as with many job queues, counters without open calls are forgotten.
  private static let countersMax: Int = 1024

  private let counters: Mutex<[Bytes: Counter]> = Mutex([:])

  /// Returns the id and the distance to the next one; nil if the counter is negative or exhausted.
  ///
  /// - Parameters:
  ///   - floor: the id is also above this one
  ///   - opensCall: the id reaches the counter later. `closeCall` must follow, also if the result is nil.
  func take(
    from key: Bytes, stored: Int, above floor: Int = 0, in ownClass: IDClass, opensCall: Bool = false, now: Int64
  ) -> (id: Int, step: Int)? {
    update(key) { counter in
      // As after FLUSHALL, which starts the sequence again.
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

  func noteRefusal(of use: IDUse, chosenAt time: Int64) {
    update(use.counter) { counter in
      // A guess also fails beside this instance's own calls, so it is no sign of another writer.
      if use.source == .guess {
        counter.refusesGuessesUntil = max(counter.refusesGuessesUntil, time + Self.askingMilliseconds)
      } else {
        counter.contestedUntil = max(counter.contestedUntil, time + Self.contestMilliseconds)
      }
    }
  }

  func refusesGuesses(of key: Bytes, now: Int64) -> Bool {
    counters.withLock { now < $0[key]?.refusesGuessesUntil ?? .min }
  }

  private func update<Value: Sendable>(_ key: Bytes, _ change: (inout Counter) -> Value) -> Value {
    counters.withLock { counters in
      if counters.count >= Self.countersMax, counters[key] == nil {
        counters = counters.filter { $0.value.openCallCount > 0 }
      }
      return change(&counters[key, default: Counter()])
    }
  }
}
