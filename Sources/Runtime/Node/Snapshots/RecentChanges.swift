package import TernEngine

/// Tracks which recent changes are not committed yet. While anybody reads or observes, it moves changes from the
/// engine's `ChangeRecorder` to a `ChangeLog`, and remembers which offsets of the replication log they belong to.
/// Guarded by the node's lock.
package final class RecentChanges: NodePart {
  private static let boundariesMax: Int = 4096

  package let log: ChangeLog = ChangeLog()
  /// The end of the change log. After `seal`, this mark corresponds to the node's current data.
  @exclusivity(unchecked) package private(set) var end: ChangeLog.Mark = ChangeLog.Mark()
  /// Called with the changes of complete transactions, whether or not they are committed. Changes are recorded for as
  /// long as this is set.
  @exclusivity(unchecked) package var observer: ((ChangeSet) -> Void)?
  /// Links the change log to the replication log: all changes before `mark` are in the replication log before `offset`.
  /// The entries are in ascending order, and the entries before the newest committed entry are dropped.
  @exclusivity(unchecked) private var boundaries: [(offset: Int64, mark: ChangeLog.Mark)] = []
  @exclusivity(unchecked) private var wantedUntil: Int64 = .min
  /// The log offset of each key's last change, for reads by network clients. nil until `isCommitted` is first called,
  /// and again after a change that the table cannot represent.
  @exclusivity(unchecked) private var keys: KeyOffsets?
  /// Whether a client's read has called `isCommitted` since the last call of `stopIfUnwanted`.
  @exclusivity(unchecked) private var wasAsked: Bool = false
  /// Turns on a planted bug for the simulator: the last key of each set of changes is not recorded for clients' reads.
  package var plantsGap: Bool = false

  /// Starts recording changes, and keeps recording at least until `time`, in milliseconds on the steady clock. No
  /// transaction may be open.
  func record(until time: Int64) {
    wantedUntil = max(wantedUntil, time)
    guard !engine.derived.changes.isOn else { return }
    engine.derived.changes.isOn = true
    end = log.addGap()
    boundaries = [(engine.log.endOffset, end)]
  }

  /// Stops recording unless an observer or a recent read still needs it. Call this only while no snapshot is published.
  func stopIfUnwanted() {
    if exchange(&wasAsked, with: false) {
      wantedUntil = max(wantedUntil, steadyTime + SnapshotPublisher.recordingMilliseconds)
    }
    guard engine.derived.changes.isOn else { return }
    let isWanted: Bool = observer != nil || steadyTime < wantedUntil
    guard !isWanted else { return }
    engine.derived.changes.isOn = false
    end = log.addGap()
    boundaries = []
    keys = nil
  }

  /// Moves the engine's pending changes to the change log, and passes them to the observer. Call this only when the
  /// data match the end of the replication log, and so not inside a transaction.
  ///
  /// - Parameter awaitsCommit: whether the node is a member of a quorum, so that the changes are not committed yet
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

  /// Passes the pending changes to the observer without logging them. This replaces `seal` on a node that has no quorum
  /// and no snapshot, where no reader holds a mark of the change log.
  func passToObserver() {
    let recorder: ChangeRecorder = engine.derived.changes
    if !recorder.pending.isEmpty { observer?(recorder.pending) }
    recorder.removeAll()
    if keys != nil { keys = nil }
  }

  /// Forgets all recorded offsets after the replication log was replaced, because they mean nothing in the new log.
  func logWasReplaced() {
    boundaries = []
    keys = nil
  }

  /// Returns a mark before which all changes are committed, given that the replication log is committed up to `offset`.
  /// Returns nil if recording began after that offset.
  func mark(committedUpTo offset: Int64) -> ChangeLog.Mark? {
    let count: Int = boundaries.firstIndex { $0.offset > offset } ?? boundaries.count
    if count > 1 { boundaries.removeFirst(count - 1) }
    return count > 0 ? boundaries[0].mark : nil
  }

  // MARK: clients' reads

  /// Whether the key's last change, in any database, is known to be committed, given that the log is committed up to
  /// `offset`. The first call starts the recording and returns false.
  func isCommitted(_ key: ArgumentView, upTo offset: Int64) -> Bool {
    guard SnapshotSource(engine).isQuiescent, engine.derived.changes.pending.isEmpty else { return false }
    wasAsked = true
    if let changedAt: Int64 = keys?[engine.hash(key.bytes, key.count)] { return changedAt <= offset }
    record(until: .min)
    keys = KeyOffsets(from: engine.log.endOffset)
    return false
  }

  /// Called when the ACL users have changed. Every reply depends on the permissions of its user, so all keys are
  /// treated as changed.
  func usersChanged() { keys = nil }

  private func noteKeys(of changes: ChangeSet) {
    #if TERN_PLANTED_BUGS
      var changes: ChangeSet = changes
      if plantsGap { _ = changes.keys.popLast() }
    #endif
    keys?.note(changes, before: engine.log.endOffset)
  }
}
