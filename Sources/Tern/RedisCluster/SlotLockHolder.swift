internal import Synchronization

/// A call that has or awaits one of the `SlotLocks`.
///
/// It is *active* while its closure runs, or while it waits for a server or pauses. Otherwise its task is waiting for a
/// thread or an actor.
final class SlotLockHolder: Sendable {
  private struct State {
    /// Each returns whether its activity is still under way.
    var activities: [@Sendable () -> Bool] = []
    var idleChecks: Int = 0

    mutating func dropEnded() { while activities.last?() == false { activities.removeLast() } }
  }

  /// The transaction that the task belongs to.
  @TaskLocal static var current: SlotLockHolder?
  static let checkMilliseconds: Int64 = 25
  /// Checks are counted instead of time, so a pause of the whole process makes nobody late.
  private static let idleChecksMax: Int = 2

  private let state: Mutex<State> = Mutex(State())

  func stayActive<Outcome>(until end: FirstOutcome<Outcome>) {
    state.withLock { state in
      state.dropEnded()
      state.activities.append { end.isPending }
      state.idleChecks = 0
    }
  }

  func whileActive<Value>(_ body: () throws -> Value) rethrows -> Value {
    let end: FirstOutcome<Void> = FirstOutcome()
    stayActive(until: end)
    defer { end.finish(()) }
    return try body()
  }

  /// Called every `checkMilliseconds` while other calls wait for this holder's slot lock.
  func checkIsLate() -> Bool {
    state.withLock { state in
      state.dropEnded()
      if state.activities.isEmpty { state.idleChecks += 1 }
      guard state.idleChecks > Self.idleChecksMax else { return false }
      state.idleChecks = 0
      return true
    }
  }
}
