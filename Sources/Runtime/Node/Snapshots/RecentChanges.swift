package import TernEngine

/// Knows which changes are not committed yet. It moves them from the engine's recorder to a `ChangeLog`, while anybody reads or observes.
package final class RecentChanges: NodePart {
  private static let boundariesMax: Int = 4096

  package let log: ChangeLog = ChangeLog()
  /// The place of the present data, after `seal`.
  @exclusivity(unchecked) package private(set) var end: ChangeLog.Mark = ChangeLog.Mark()
  /// Gets the changes of whole transactions, committed or not. Recording goes on while it is set.
  @exclusivity(unchecked) package var observer: ((ChangeSet) -> Void)?
  /// All changes before the mark are in the node's log before the offset. Ascending, from the last committed one on.
  @exclusivity(unchecked) private var boundaries: [(offset: Int64, mark: ChangeLog.Mark)] = []
  @exclusivity(unchecked) private var wantedUntil: Int64 = .min

  /// Records from now on, at least until this steady time. No transaction may be open.
  func record(until time: Int64) {
    wantedUntil = max(wantedUntil, time)
    guard !engine.derived.changes.isOn else { return }
    engine.derived.changes.isOn = true
    end = log.addGap()
    boundaries = [(engine.log.endOffset, end)]
  }

  /// No snapshot is published.
  func stopIfUnwanted() {
    guard observer == nil, engine.derived.changes.isOn, steadyTime >= wantedUntil else { return }
    engine.derived.changes.isOn = false
    end = log.addGap()
    boundaries = []
  }

  /// Call this when the data are those of the log's end.
  ///
  /// - Parameter awaitsCommit: the node is a member of a quorum
  func seal(awaitsCommit: Bool) {
    let recorder: ChangeRecorder = engine.derived.changes
    guard recorder.isOn else { return }
    let hasChanges: Bool = !recorder.pending.isEmpty
    if hasChanges {
      end = log.append(recorder.pending)
      observer?(recorder.pending)
    }
    recorder.removeAll()
    guard awaitsCommit, hasChanges || boundaries.isEmpty else { return }
    if boundaries.count == Self.boundariesMax { boundaries.removeFirst(Self.boundariesMax / 2) }
    boundaries.append((engine.log.endOffset, end))
  }

  /// Earlier offsets mean nothing in the new log.
  func logWasReplaced() { boundaries = [] }

  /// The changes before this mark are committed if the log is up to `offset`. nil if recording began later.
  func mark(committedUpTo offset: Int64) -> ChangeLog.Mark? {
    let count: Int = boundaries.firstIndex { $0.offset > offset } ?? boundaries.count
    if count > 1 { boundaries.removeFirst(count - 1) }
    return count > 0 ? boundaries[0].mark : nil
  }
}
