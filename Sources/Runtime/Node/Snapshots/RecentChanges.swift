package import TernEngine

/// Knows which changes are not committed yet. It moves them from the engine's recorder to a `ChangeLog`, while anybody
/// reads or observes.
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
  /// For clients' reads. nil until one asks, and after changes that it cannot list.
  @exclusivity(unchecked) private var keys: KeyOffsets?
  /// A client has asked since the last `stopIfUnwanted`.
  @exclusivity(unchecked) private var wasAsked: Bool = false
  /// A bug that the simulator plants: clients' reads overlook the last key of each change.
  package var plantsGap: Bool = false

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
    if exchange(&wasAsked, with: false) {
      wantedUntil = max(wantedUntil, steadyTime + SnapshotPublisher.recordingMilliseconds)
    }
    guard observer == nil, engine.derived.changes.isOn, steadyTime >= wantedUntil else { return }
    engine.derived.changes.isOn = false
    end = log.addGap()
    boundaries = []
    keys = nil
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
      if awaitsCommit { noteKeys(of: recorder.pending) } else { keys = nil }
      observer?(recorder.pending)
    }
    recorder.removeAll()
    guard awaitsCommit, hasChanges || boundaries.isEmpty else { return }
    if boundaries.count == Self.boundariesMax { boundaries.removeFirst(Self.boundariesMax / 2) }
    boundaries.append((engine.log.endOffset, end))
  }

  /// In place of `seal`, without a quorum and without a snapshot. Then nobody has a mark of the log.
  func passToObserver() {
    let recorder: ChangeRecorder = engine.derived.changes
    if !recorder.pending.isEmpty { observer?(recorder.pending) }
    recorder.removeAll()
    if keys != nil { keys = nil }
  }

  /// Earlier offsets mean nothing in the new log.
  func logWasReplaced() {
    boundaries = []
    keys = nil
  }

  /// The changes before this mark are committed if the log is up to `offset`. nil if recording began later.
  func mark(committedUpTo offset: Int64) -> ChangeLog.Mark? {
    let count: Int = boundaries.firstIndex { $0.offset > offset } ?? boundaries.count
    if count > 1 { boundaries.removeFirst(count - 1) }
    return count > 0 ? boundaries[0].mark : nil
  }

  // MARK: clients' reads

  /// Whether the key's present state, in all databases, is committed if the log is up to `offset`. The first call
  /// begins the recording.
  func isCommitted(_ key: ArgumentView, upTo offset: Int64) -> Bool {
    guard SnapshotSource(engine).isQuiescent, engine.derived.changes.pending.isEmpty else { return false }
    wasAsked = true
    if let changedAt: Int64 = keys?[engine.hash(key.bytes, key.count)] { return changedAt <= offset }
    record(until: .min)
    keys = KeyOffsets(from: engine.log.endOffset)
    return false
  }

  /// Any reply shows the rights of its user.
  func usersChanged() { keys = nil }

  private func noteKeys(of changes: ChangeSet) {
    #if TERN_PLANTED_BUGS
      var changes: ChangeSet = changes
      if plantsGap { _ = changes.keys.popLast() }
    #endif
    keys?.note(changes, before: engine.log.endOffset)
  }
}
