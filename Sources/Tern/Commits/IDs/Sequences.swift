internal import TernEngine
internal import TernNode

/// Hands out and checks the ids of records and jobs during one leadership, under the node's lock.
///
/// A counter's key holds the highest id that anybody may have. An id is free if it is above the counter, or among the
/// counter's `SkippedIDs`. Those are only in memory: they are lost with the leadership, and dropped when anything else
/// changes the key. An id that is not known to be free is refused, and its call tries again.
///
/// A failover can undo a grant, so granted ids are only valid in their term. The next leader checks them as a guess.
final class Sequences {
  private static let countersMax: Int = 1024

  /// No other leadership has the same.
  let term: Int
  private unowned(unsafe) let core: NodeCore
  private let chooser: IDChooser
  /// Only for database 0, since ids are only chosen there.
  private var skipped: [Bytes: SkippedIDs] = [:]
  /// The highest chosen id of each counter in the batch that is being judged.
  private var batchEnds: [IDUse] = []

  init(term: Int, on core: NodeCore) {
    self.term = term
    self.core = core
    chooser = CommitMemory.of(core).idChooser
  }

  /// Takes an id for the leader's own transaction. See `Writer.newID`.
  func take(from counter: Bytes, span: Int, in db: borrowing Writer, _ next: (_ last: Int) -> Int?)
    throws(TernError) -> Int
  {
    let stored: Int = try db.counter(counter)
    if span == 1, db.database.index == 0,
      let id: Int = chooser.take(from: counter, stored: stored, in: core.leadersIDClass, now: core.steadyTime)?.id
    {
      try markUsed(IDUse(counter: counter, last: id, source: .leader), stored: stored, in: db)
      return id
    }
    guard let id: Int = next(stored) else { throw .noMoreIDs(counter) }
    try markUsed(IDUse(counter: counter, last: id), stored: stored, in: db)
    return id
  }

  /// Returns the last of the ids.
  func grant(_ request: IDRequest, in db: borrowing Writer) throws(TernError) -> Int {
    // The optimizer of Swift 6.3 crashes if the closure captures `request`.
    let count: Int = max(1, request.count)
    return try take(from: request.counter, span: count, in: db) { $0.adding(count) }
  }

  /// Whether nobody else can have got these ids.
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

  /// Lets the first applied entry of a batch raise each counter for all entries, which saves each member a command for
  /// each entry. `endBatch` must follow.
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

  /// An entry with these ids was applied. A counter that holds no number stays as it is.
  func markUsed(_ use: IDUse, in db: borrowing Writer) {
    try? markUsed(use, stored: db.counter(use.counter), in: db)
  }

  private func markUsed(_ use: IDUse, stored: Int, in db: borrowing Writer) throws(TernError) {
    var value: Int = max(stored, use.last)
    var known: SkippedIDs? = skippedIDs(of: use.counter, stored: stored, in: db)
    if use.mayBeBelowCounter, db.database.index == 0, stored >= 0 {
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
    // The skips are undone with the transaction. Otherwise a client could raise the counter to `value` again, and its
    // ids would count as free.
    if value > stored, !core.engine.keepsHostChanges, !ShortcutPlants.has(.keepsUndoneSkips) {
      core.engine.afterUndo { known.lower(to: stored) }
    }
  }

  private func skippedIDs(of counter: Bytes, stored: Int, in db: borrowing Writer) -> SkippedIDs? {
    guard !skipped.isEmpty, db.database.index == 0, let known: SkippedIDs = skipped[counter] else { return nil }
    if known.counter == stored || ShortcutPlants.has(.ignoresChangedCounter) { return known }
    skipped[counter] = nil
    return nil
  }
}

extension Int {
  /// nil after an overflow.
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
