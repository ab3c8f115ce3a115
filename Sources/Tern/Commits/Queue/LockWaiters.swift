/// The calls that wait for the node's lock. They go on one at a time. Together, all but one would find the lock taken
/// again.
struct LockWaiters {
  private var calls: ArraySlice<CommitCall> = []
  /// A call that was woken. It is only replaced after its task has arrived.
  private var probe: CommitCall?

  var isEmpty: Bool { calls.isEmpty }

  mutating func add(_ call: CommitCall) { calls.append(call) }

  mutating func takeNext() -> CommitCall? {
    while let call: CommitCall = calls.popFirst() {
      guard case .paused = call.stage else { continue }
      if probe?.isWoken != true { probe = call }
      return call
    }
    return nil
  }

  /// How many to wake when the lock is free. Late tasks do not pass it on, and one that could run may come after
  /// thousands of them.
  func wakeupCount(at now: Int64) -> Int {
    guard let probe, probe.isWoken, now - probe.times.resumed >= CallTask.lateMilliseconds else { return 1 }
    return 1 + calls.count / 16
  }
}
