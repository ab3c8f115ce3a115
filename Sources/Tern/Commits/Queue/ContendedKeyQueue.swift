/// The calls of one instance that compete for a key. Side by side, all but one would have a conflict.
///
/// They run one after the other. A call builds on the values that those before it will write, and such a *group* leaves
/// in one batch. Each entry has its old values as conditions, so a broken chain only causes conflicts.
///
/// ```
/// waiting ─▶ invited ─▶ holder ─▶ built ─▶ group
///    └──────────┴─▶ expected ─┘
/// ```
///
/// Only a running task holds the line. If the invited one is late, the waiting ones are woken too, and take the line as
/// they arrive.
final class ContendedKeyQueue {
  static let groupMax: Int = 64

  let key: Bytes
  /// The call that is building its entry.
  @exclusivity(unchecked) var holder: CommitCall?
  /// The next holder. Its task has been woken.
  @exclusivity(unchecked) var invited: CommitCall?
  /// The number of other calls that have been woken, and have not arrived yet.
  @exclusivity(unchecked) var expectedCount: Int = 0
  /// When the line stops waiting for woken tasks.
  @exclusivity(unchecked) var dueTime: Int64?
  @exclusivity(unchecked) var waiting: ArraySlice<CommitCall> = []
  /// Calls that have been woken before. They precede `waiting`.
  @exclusivity(unchecked) var ahead: ArraySlice<CommitCall> = []
  /// Calls whose entries have not left, in the order of their chain.
  @exclusivity(unchecked) var built: [CommitCall] = []
  /// Calls whose entries have left.
  @exclusivity(unchecked) var group: [CommitCall] = []
  @exclusivity(unchecked) var pendingValue: Bytes??
  /// nil unless the chain has a closure.
  @exclusivity(unchecked) var closureWrites: PendingWrites?
  /// The holder builds on an entry that has had a conflict since.
  @exclusivity(unchecked) var isHolderStale: Bool = false
  /// Calls that need another attempt. They go first when the whole group has its verdicts.
  @exclusivity(unchecked) var retries: [CommitCall] = []
  /// The group waits for another instance's turn, and the key had this hash at this offset of the log.
  @exclusivity(unchecked) var awaited: (value: Int64, offset: Int64)?

  init(_ key: Bytes, holder: CommitCall?) {
    self.key = key
    self.holder = holder
  }

  /// Nothing happens until a woken task runs.
  var isStalled: Bool { holder == nil && built.isEmpty && group.isEmpty }

  /// What the closures and the updates of the chain change.
  var pendingWrites: PendingWrites? {
    guard case .some(let value) = pendingValue else { return closureWrites }
    var writes: PendingWrites = closureWrites ?? PendingWrites()
    writes.replace(key, with: value)
    return writes
  }

  /// Extends the chain.
  func append(_ call: CommitCall) {
    built.append(call)
    guard let entry: CommitEntry = call.entry else { return }
    if case .some = entry.newValue { pendingValue = entry.newValue }
    guard let writes: PendingWrites = entry.writes.take() else { return }
    if let value: PendingWrites.Value = writes.values[key] { pendingValue = .some(value.bytes) }
    if closureWrites == nil { closureWrites = PendingWrites() }
    closureWrites?.append(writes, buildTime: entry.buildTime)
  }

  /// Returns false if the group must ask the leader for its turn instead.
  func awaitChange(of value: Int64?, from offset: Int64) -> Bool {
    awaited = group.allSatisfy { $0.claimLevel != .everything } ? value.map { ($0, offset) } : nil
    return awaited != nil
  }

  /// Whether the call can build its entry now. A late one also builds on a group that is under way, since it would be
  /// late again.
  func takes(_ call: CommitCall) -> Bool {
    guard holder == nil else { return false }
    guard let last: CommitCall = built.last ?? group.last else { return true }
    guard call.task.isLate ? retries.isEmpty : group.isEmpty && built.count < Self.groupMax else { return false }
    guard last.chains, call.chains, last.options.database == call.options.database,
      last.options.durability == call.options.durability,
      closureWrites?.isFull != true
    else { return false }
    return call.reads.flatMap { pendingWrites?.admits($0) } ?? true
  }

  /// Removes the first call that still waits, if it meets the condition.
  func takeNext(if condition: (CommitCall) -> Bool) -> CommitCall? {
    while let next: CommitCall = ahead.first ?? waiting.first {
      if case .inLine = next.stage, !condition(next) { return nil }
      if ahead.isEmpty { waiting.removeFirst() } else { ahead.removeFirst() }
      if case .inLine = next.stage { return next }
    }
    return nil
  }

  /// The member of the group needs another attempt, and so do all entries that build on the group.
  func retry(memberAt index: Int) {
    for call in built { call.stage = .inLine }
    retries.append(group.remove(at: index))
    retries += exchange(&built, with: [])
    isHolderStale = holder != nil
  }
}
