/// The calls that are waiting for the node's lock. They are normally woken one at a time, because if they were woken
/// together, all but one would find the lock taken again. The lock of `CommitState` guards this list.
struct LockWaiters {
  private var calls: ArraySlice<CommitCall> = []
  /// A woken call that serves to measure how long tasks wait for a thread. It is only replaced by another call after
  /// its own task has been given a thread.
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

  /// Returns how many waiting calls to wake now that the lock is free.
  ///
  /// One is normally enough, because each call wakes the next when it is done with the lock. A task that gets no thread
  /// breaks that sequence, and a task that could run may be queued behind thousands of such tasks. So while the probe
  /// is overdue, a sixteenth of the waiting calls are woken as well.
  func wakeupCount(at now: Int64) -> Int {
    guard let probe, probe.isWoken else { return 1 }
    let isProbeOverdue: Bool = now - probe.times.resumed >= CallTask.lateMilliseconds
    return isProbeOverdue ? 1 + calls.count / 16 : 1
  }
}
