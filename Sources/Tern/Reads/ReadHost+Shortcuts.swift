internal import TernNode

/// The ways past the steps of a `ReadCall`. A node and a simulated instance only supply facts, so both decide alike.
extension ReadHost {
  /// The snapshot that a `ReadCall` would use, if it would neither wait nor need a footprint.
  @inline(__always)
  package func settled(_ consistency: ReadConsistency) -> RecordSnapshot? {
    let isLocal: Bool = if case .local = consistency { true } else { false }
    guard admitsCaller, !hasSlotCheck else { return nil }
    if !isLocal {
      guard !Task.isCancelled, !hasOpenOutcomes || ShortcutPlants.has(.settlesDespiteOpenOutcomes) else { return nil }
    }
    let time: Int64 = isLocal ? 0 : steadyTime
    guard case .found(let basis) = context.board.find(for: consistency, at: time) else { return nil }
    let isCommitted: Bool = if case .nothing = basis.uncommitted { true } else { false }
    guard isCommitted || ShortcutPlants.has(.settlesUncommitted) else { return nil }
    let margin: Int64 = basis.clockMargin > 0 && ShortcutPlants.has(.ignoresClockMargin) ? 0 : basis.clockMargin
    return RecordSnapshot(basis.snapshot, on: context.board, now: wallTime &+ margin, isLocal: isLocal)
  }

  /// The present data, if they are published anyway. They may be old, so a write that uses them needs a condition.
  @inline(__always)
  package var newest: RecordSnapshot? {
    guard admitsCaller, !hasSlotCheck else { return nil }
    return context.board.newest.map { RecordSnapshot($0, on: context.board, now: wallTime, isLocal: false) }
  }

  /// Takes the steps that need no wait, without the cost of an asynchronous call. Returns false if the driver's loop
  /// must take the others.
  package func finishAtOnce(_ call: inout ReadCall, _ body: (borrowing Reader) throws -> Void) throws -> Bool {
    guard admitsCaller, !Task.isCancelled, call.startsAtOnce(at: steadyTime) else { return false }
    try call.run(on: self, body)
    return try call.endsAtOnce()
  }
}
