internal import TernNode

// Fast paths that skip the steps of a `ReadCall`. The decisions are made here, and a host only supplies facts, so the
// simulator tests the same logic that a real node runs.

extension ReadHost {
  /// Returns a *settled* snapshot: one that is published, fresh enough for `consistency`, and free of uncommitted
  /// changes that the read would have to wait for. The caller can decode records from it directly. Returns nil if the
  /// read needs a `ReadCall`.
  @inline(__always)
  package func settled(_ consistency: ReadConsistency) -> RecordSnapshot? {
    let isLocal: Bool = if case .local = consistency { true } else { false }
    guard admitsCaller, !hasSlotCheck else { return nil }
    if !isLocal {
      guard !Task.isCancelled else { return nil }
      guard !hasOpenOutcomes || ShortcutPlants.has(.settlesDespiteOpenOutcomes) else { return nil }
    }
    let time: Int64 = isLocal ? 0 : steadyTime
    guard case .found(let basis) = context.board.find(for: consistency, at: time) else { return nil }
    let isCommitted: Bool = if case .nothing = basis.uncommitted { true } else { false }
    guard isCommitted || ShortcutPlants.has(.settlesUncommitted) else { return nil }
    let margin: Int64 = basis.clockMargin > 0 && ShortcutPlants.has(.ignoresClockMargin) ? 0 : basis.clockMargin
    return RecordSnapshot(basis.snapshot, on: context.board, now: wallTime &+ margin, isLocal: isLocal)
  }

  /// The newest published snapshot, or nil if none is available. Asking for it does not make the node publish one. It
  /// may be out of date, so a write that is based on it must be conditional on the values that were read.
  @inline(__always)
  package var newest: RecordSnapshot? {
    guard admitsCaller, !hasSlotCheck else { return nil }
    return context.board.newest.map { RecordSnapshot($0, on: context.board, now: wallTime, isLocal: false) }
  }

  /// Completes the read synchronously if it needs no wait, which saves the cost of an asynchronous call. Returns false
  /// if the driver's loop must finish the read. The closure may already have run by then.
  package func finishAtOnce(_ call: inout ReadCall, _ body: (borrowing Reader) throws -> Void) throws -> Bool {
    guard admitsCaller, !Task.isCancelled else { return false }
    guard call.startsAtOnce(at: steadyTime) else { return false }
    try call.run(on: self, body)
    return try call.endsAtOnce()
  }
}
