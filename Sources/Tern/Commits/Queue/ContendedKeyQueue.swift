/// Orders the calls of one instance that compete for the same key. If they ran concurrently, all but one of them would
/// have a conflict. The lock of `CommitState` guards the queue.
///
/// The calls build their entries one at a time, and the call that is currently building is the *holder*. Each call
/// builds on the values that the calls before it are going to write, so their entries form a *chain*. A run of chained
/// entries that is sent in one batch is a *group*. Every entry carries the values that it assumed as conditions, so if
/// an earlier entry fails, the later entries merely have conflicts.
///
/// ```
/// waiting ─▶ invited ─▶ holder ─▶ built ─▶ group
///    └──────────┴─▶ expected ─┘
/// ```
///
/// Only a call whose task has a thread can be the holder. The queue normally wakes just the next call, which is then
/// *invited*. If that task is *late* in getting a thread, the queue wakes the other waiting calls too. They are then
/// *expected*, and become the holder in the order in which their tasks get a thread.
///
/// A *verdict* is the leader's decision about one entry. A *reservation* is the priority on contended keys that the
/// leader grants after a conflict.
///
/// After a call's second conflict, the other calls of the program, on any instance, wait before they write its keys.
/// After the third conflict, the leader pauses all writers for one attempt, and judges expiry by the start of that
/// pause.
///
/// A call gives its priority back if it is cancelled or times out, or if its task waits for its actor or for a thread
/// for 50 ms (up to 200 ms on a slow network). Other writes of the key then overtake it. If Swift's thread pool has
/// delayed a task, its further runs use one of Tern's own threads, still isolated to the task's actor.
final class ContendedKeyQueue {
  /// The maximum number of entries in one group.
  static let groupMax: Int = 64

  let key: Bytes
  /// The call that is currently building its entry. There is at most one such call per key.
  @exclusivity(unchecked) var holder: CommitCall?
  /// The call that is meant to become the next holder. Its task has been woken, but has no thread yet.
  @exclusivity(unchecked) var invited: CommitCall?
  /// The number of calls besides `invited` whose tasks have been woken but have no thread yet.
  @exclusivity(unchecked) var expectedCount: Int = 0
  /// The steady time, in milliseconds, at which the queue stops waiting for woken tasks and proceeds without them.
  @exclusivity(unchecked) var dueTime: Int64?
  @exclusivity(unchecked) var waiting: ArraySlice<CommitCall> = []
  /// Calls that were woken before and have to wait again. They are served before the calls in `waiting`.
  @exclusivity(unchecked) var ahead: ArraySlice<CommitCall> = []
  /// Calls that have built their entries but are not part of a group yet, in the order of the chain.
  @exclusivity(unchecked) var built: [CommitCall] = []
  /// The calls of the current group, whose entries have been released for sending.
  @exclusivity(unchecked) var group: [CommitCall] = []
  /// The value that the key will have once the chain is applied. The outer optional is nil if the chain does not change
  /// the key, and the inner optional is nil if the chain deletes the key.
  @exclusivity(unchecked) var pendingValue: Bytes??
  /// Everything that the closures in the chain will write, or nil if the chain contains no closure.
  @exclusivity(unchecked) var closureWrites: PendingWrites?
  /// Whether the holder is building on an earlier entry that has since had a conflict. The holder must then run again.
  @exclusivity(unchecked) var isHolderStale: Bool = false
  /// Calls that need another attempt. They move to the front of the queue once the whole group has its verdicts.
  @exclusivity(unchecked) var retries: [CommitCall] = []
  /// Set while the group waits for another instance to use its reservation. It holds the hash of the key's value and
  /// the log offset at the time when the leader told the group to wait.
  @exclusivity(unchecked) var awaited: (valueHash: Int64, offset: Int64)?

  init(_ key: Bytes, holder: CommitCall?) {
    self.key = key
    self.holder = holder
  }

  /// Whether the queue can make no progress until one of its woken tasks gets a thread.
  var isStalled: Bool { holder == nil && built.isEmpty && group.isEmpty }
  var hasWaitingCalls: Bool { !waiting.isEmpty || !ahead.isEmpty }
  /// Whether woken tasks other than the invited call's still have no thread, and the queue is still waiting for them.
  var awaitsLateTasks: Bool { expectedCount > 0 && dueTime != nil }

  /// Everything that the chain will write: the writes of its closures, combined with its single-key updates of `key`.
  var pendingWrites: PendingWrites? {
    guard case .some(let value) = pendingValue else { return closureWrites }
    var writes: PendingWrites = closureWrites ?? PendingWrites()
    writes.replace(key, with: value)
    return writes
  }

  /// Adds the call's entry to the end of the chain, and records its writes for the next call to build on.
  func append(_ call: CommitCall) {
    built.append(call)
    guard let entry: CommitEntry = call.entry else { return }
    if case .some = entry.newValue { pendingValue = entry.newValue }
    guard let writes: PendingWrites = entry.writes.take() else { return }
    if let value: PendingWrites.Value = writes.values[key] { pendingValue = .some(value.bytes) }
    if closureWrites == nil { closureWrites = PendingWrites() }
    closureWrites?.append(writes, buildTime: entry.buildTime)
  }

  /// Makes the group wait until the key's value no longer has the given hash.
  ///
  /// Returns false if the group must keep polling the leader instead. That is the case if the hash is unknown, or if a
  /// call in the group has been retried so often that it needs the leader to pause all writers.
  func awaitChange(of valueHash: Int64?, from offset: Int64) -> Bool {
    let mayRerunEarly: Bool = group.allSatisfy { $0.claimLevel != .everything }
    awaited = mayRerunEarly ? valueHash.map { (valueHash: $0, offset: offset) } : nil
    return awaited != nil
  }

  /// Returns whether the call may become the holder and build its entry now.
  ///
  /// A call normally waits until the group in flight has its verdicts. A late call may build on that group instead,
  /// because its task would be late again if it were suspended.
  func admits(_ call: CommitCall) -> Bool {
    guard holder == nil else { return false }
    guard let last: CommitCall = built.last ?? group.last else { return true }
    let mayExtendChain: Bool = call.task.isLate ? retries.isEmpty : group.isEmpty && built.count < Self.groupMax
    guard mayExtendChain else { return false }
    guard last.chains, call.chains else { return false }
    let canShareBatch: Bool =
      last.options.database == call.options.database && last.options.durability == call.options.durability
    guard canShareBatch, closureWrites?.isFull != true else { return false }
    return call.reads.flatMap { pendingWrites?.admits($0) } ?? true
  }

  /// Removes and returns the first call that is still waiting, provided that it meets the condition. Calls before it
  /// that have stopped waiting are discarded.
  func takeNext(if condition: (CommitCall) -> Bool) -> CommitCall? {
    while let next: CommitCall = ahead.first ?? waiting.first {
      if case .queued = next.stage, !condition(next) { return nil }
      if ahead.isEmpty {
        waiting.removeFirst()
      } else {
        ahead.removeFirst()
      }
      if case .queued = next.stage { return next }
    }
    return nil
  }

  /// Schedules another attempt for the call at `index` in the group, and for all calls whose unsent entries build on
  /// the group.
  func retry(memberAt index: Int) {
    for call in built { call.stage = .queued }
    retries.append(group.remove(at: index))
    retries += exchange(&built, with: [])
    isHolderStale = holder != nil
  }
}
