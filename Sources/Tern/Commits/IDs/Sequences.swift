internal import TernEngine
internal import TernNode

/// Hands out and checks the ids of records and jobs during one leadership. The node's lock guards its state.
///
/// A counter is a key that holds the highest id that anybody may have. An id is free if it is above the counter, or
/// among the counter's `SkippedIDs`. The skipped ids are only kept in memory: they are lost when the leadership ends,
/// and are dropped when anything else changes the counter's key. An id that is not known to be free is refused, and its
/// call tries again.
///
/// A failover can undo the write that granted ids, so granted ids are only valid in the leadership that granted them.
/// The next leader checks them as if they had been guessed.
///
/// The counter of a collection is a key such as `tern:ids:ticket`.
final class Sequences {
  /// The most counters whose skipped ids are tracked. At this limit, all skipped ids are forgotten.
  private static let countersMax: Int = 1024

  /// A hash that identifies this leadership. No other leadership has the same term.
  let term: Int
  private unowned(unsafe) let core: NodeCore
  private let chooser: IDChooser
  /// The skipped ids of each counter. It only covers database 0, since an `IDChooser` is not used for other databases.
  private var skipped: [Bytes: SkippedIDs] = [:]
  /// For each counter, `last` is the highest id from an `IDChooser` in the batch that the leader is processing.
  private var batchEnds: [IDUse] = []

  init(term: Int, on core: NodeCore) {
    self.term = term
    self.core = core
    chooser = CommitMemory.of(core).idChooser
  }

  /// Takes a new id for a transaction that runs on the leader, and raises the counter. `Writer.newID` explains `span`
  /// and `next`.
  func take(from counter: Bytes, span: Int, in db: borrowing Writer, next: (_ last: Int) -> Int?)
    throws(TernError) -> Int
  {
    let stored: Int = try db.counter(counter)
    let mayUseChooser: Bool = span == 1 && db.database.index == 0
    if mayUseChooser,
      let id: Int = chooser.take(from: counter, stored: stored, in: core.leadersIDClass, now: core.steadyTime)?.id
    {
      try markUsed(IDUse(counter: counter, last: id, source: .leader), stored: stored, in: db)
      return id
    }
    guard let id: Int = next(stored) else { throw .noMoreIDs(counter) }
    try markUsed(IDUse(counter: counter, last: id), stored: stored, in: db)
    return id
  }

  /// Reserves the requested number of consecutive ids, and returns the highest of them.
  func grant(_ request: IDRequest, in db: borrowing Writer) throws(TernError) -> Int {
    // The count is copied because the optimizer of Swift 6.3 crashes if the closure below captures `request`.
    let count: Int = max(1, request.count)
    return try take(from: request.counter, span: count, in: db) { $0.adding(count) }
  }

  /// Returns whether an entry may use these ids, because no other call can have received them.
  func accepts(_ use: IDUse, in db: borrowing Writer) throws(TernError) -> Bool {
    if use.source == .program || use.source == .grant(term: term) { return true }
    let stored: Int = try db.counter(use.counter)
    if use.first > stored || TransactionPlants.has(.trustsIDs) { return true }
    guard use.mayBeBelowCounter else { return false }
    if let known: SkippedIDs = skippedIDs(of: use.counter, stored: stored, in: db),
      stride(from: use.first, through: min(use.last, stored), by: use.step).allSatisfy(known.contains)
    {
      return true
    }
    chooser.noteRefusal(of: use, chosenAt: core.steadyTime)
    return false
  }

  /// Notes the highest chosen id of each counter in a batch, so that the first applied entry can raise the counter for
  /// all entries. Every member then applies one command per counter instead of one per entry. `endBatch` must follow.
  func beginBatch(_ entries: [CommitEntry]) {
    for entry in entries {
      for use in entry.ids where use.mayBeBelowCounter {
        guard let index: Int = batchEnds.firstIndex(where: { $0.counter == use.counter }) else {
          batchEnds.append(use)
          continue
        }
        batchEnds[index].last = max(batchEnds[index].last, use.last)
      }
    }
  }

  func endBatch() { batchEnds.removeAll(keepingCapacity: true) }

  /// Marks the ids of an applied entry as used, and raises their counter if necessary. If the counter's key does not
  /// hold a number, it is left unchanged.
  func markUsed(_ use: IDUse, in db: borrowing Writer) {
    try? markUsed(use, stored: db.counter(use.counter), in: db)
  }

  private func markUsed(_ use: IDUse, stored: Int, in db: borrowing Writer) throws(TernError) {
    var value: Int = max(stored, use.last)
    var known: SkippedIDs? = skippedIDs(of: use.counter, stored: stored, in: db)
    let maySkipIDs: Bool = use.mayBeBelowCounter && db.database.index == 0 && stored >= 0
    if maySkipIDs {
      let batchEnd: Int = batchEnds.first { $0.counter == use.counter }?.last ?? 0
      if batchEnd > value, batchEnd - value < SkippedIDs.window / 2 { value = batchEnd }
      if known == nil, value - stored > 1 {
        if skipped.count >= Self.countersMax { skipped = [:] }
        known = SkippedIDs(counter: stored)
        skipped[use.counter] = known
      }
    }
    if value > stored { try db.setCounter(use.counter, from: stored, to: value) }
    guard let known else { return }
    known.raise(to: value, skips: use.mayBeBelowCounter)
    known.remove(use)
    // If the transaction is undone, the skipped ids must be undone too. Otherwise a client could raise the counter to
    // `value` again, and the ids that the client has taken would count as free.
    let mayUndoRaise: Bool = value > stored && !core.engine.keepsHostChanges
    if mayUndoRaise, !ShortcutPlants.has(.keepsUndoneSkips) {
      core.engine.afterUndo { known.lower(to: stored) }
    }
  }

  /// Returns the counter's skipped ids, if any are tracked. If something else has changed the counter, they can no
  /// longer be trusted, and are dropped.
  private func skippedIDs(of counter: Bytes, stored: Int, in db: borrowing Writer) -> SkippedIDs? {
    let mayBeTracked: Bool = !skipped.isEmpty && db.database.index == 0
    guard mayBeTracked, let known: SkippedIDs = skipped[counter] else { return nil }
    if known.counter == stored || ShortcutPlants.has(.ignoresChangedCounter) { return known }
    skipped[counter] = nil
    return nil
  }
}

extension Int {
  /// Returns the sum, or nil if it overflows.
  package func adding(_ other: Int) -> Int? {
    let (sum, overflows): (Int, Bool) = addingReportingOverflow(other)
    return overflows ? nil : sum
  }
}

extension TernError {
  static func noMoreIDs(_ counter: Bytes) -> TernError {
    TernError(.notAnInteger, "the counter '\(counter)' has no more ids")
  }
}
