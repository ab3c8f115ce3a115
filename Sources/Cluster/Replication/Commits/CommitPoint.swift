package import TernQuorum

/// Tracks how far a member's log has been received, stored, committed and published. Offsets count bytes of the log,
/// and -1 means that the offset is not known.
///
/// ```
/// log ────────┬─────────────┬─────────────┬─▶
///         committed     published     received        `stored` is anywhere up to `received`
/// ```
///
/// Replies, snapshots, feeds, messages, backups and cuts of the log all read their limit from this type, and only its
/// methods change the offsets. The node's lock guards the value.
///
/// A *marker* is the first log entry of an epoch. A *beat* is a log entry in which the leader records its commit
/// offset.
///
/// - `committed` belongs to one leadership, and starts over with the next leadership. A leader computes the offset in
///   `QuorumMachine.commit`, and a follower learns it from the leader.
/// - `settled` belongs to the data, so it survives changes of the leader and restarts. The log is never cut back to
///   before this offset (rules 12 and 17).
/// - A quorum need not include this member, so `committed` can be ahead of `stored`. On a follower, `confirmed` can
///   even be ahead of `received`.
///
/// To add an offset, decide whether it belongs to the leadership (put it in `Term`) or to the data (reset it in
/// `replaceLog`), and state its order relative to the other offsets in `checkInvariants`. To change when a write counts
/// as committed, change `QuorumMachine.commit`.
package struct CommitPoint: Equatable, Sendable {
  package enum Transition: CoveredCase {
    case firstCommit, firstReport, firstConfirmation
    /// A leadership has ended, either with uncommitted log entries that the next leader may lack (`termEndedWithTail`),
    /// or with the whole log committed (`termEndedLevel`).
    case termEndedWithTail, termEndedLevel
    case logReplaced
  }

  /// The offsets that belong to one leadership, and are reset when the leader changes.
  private struct Term: Equatable {
    var committed: Int64 = -1
    /// On a follower, the highest commit offset that the leader has named in its answers on the relay link. These
    /// answers arrive sooner than the reports in the replication stream.
    var answered: Int64 = -1
    /// On a leader, the end of the latest write that has returned to its caller without waiting for its commit.
    var unawaited: Int64 = -1
    /// On a leader, the commit offset that the latest beat in the log names.
    var logged: Int64 = -1
  }

  /// The offset at which this member's log ends.
  package private(set) var received: Int64
  /// The offset up to which the log is known to be on this member's disk.
  package private(set) var stored: Int64
  /// The highest offset that any leader, current or past, is known to have committed.
  package private(set) var settled: Int64 = -1
  private var term: Term = Term()

  /// - Parameter end: The log offset at which the files loaded at startup end.
  package init(loadedUpTo end: Int64 = 0) {
    received = end
    stored = end
  }

  /// The offset up to which the current leader has committed the log. It is -1 until the leader's marker is committed.
  package var committed: Int64 { term.committed }
  /// On a follower, the offset before which all changes to the data are known to be committed. Beats just before this
  /// offset may still be uncommitted, so the offset must not be used as a position to resume from.
  package var confirmed: Int64 { max(term.committed, term.answered) }
  /// On a leader, the end of all writes that have returned to their callers, whether or not they are committed. A
  /// linearizable read must include these writes (rule 15).
  package var published: Int64 { max(term.committed, term.unawaited) }

  /// Whether the leader should append a beat, because it has committed changes to the data that the last beat in the
  /// log does not cover.
  package func needsBeat(dataEnd: Int64) -> Bool { min(term.committed, dataEnd) > term.logged }

  // MARK: the log

  mutating func receive(upTo end: Int64) {
    received = end
    stored = min(stored, end)
  }

  mutating func store(upTo end: Int64) { stored = max(stored, min(end, received)) }

  /// Records that a full sync or a cut has replaced the log. The new log does not count as being on disk yet.
  mutating func replaceLog(end: Int64) {
    reach(Transition.logReplaced)
    received = end
    stored = 0
    term = Term()
  }

  /// Sets `settled` after the data have been loaded or replaced, to the commit offset that was saved with the new data.
  package mutating func adopt(settled offset: Int64) { settled = offset }

  /// Raises `settled` to an offset that is known to be committed, such as the offset in a beat that was read from a
  /// file.
  package mutating func settle(upTo offset: Int64) { settled = max(settled, offset) }

  // MARK: leader

  mutating func commit(upTo offset: Int64) {
    if term.committed < 0 { reach(Transition.firstCommit) }
    term.committed = offset
    settle(upTo: offset)
  }

  package mutating func publishUnawaited(upTo offset: Int64) { term.unawaited = max(term.unawaited, offset) }

  /// Returns the commit offset to write in a new beat, and records that the log now names this offset.
  package mutating func takeBeat() -> Int64 {
    term.logged = term.committed
    return term.committed
  }

  // MARK: follower

  /// Records a commit offset that a follower has read in the replication stream. While the follower catches up, the
  /// offset may come from a beat of an earlier leader.
  package mutating func takeReport(_ offset: Int64) {
    if term.committed < 0, offset >= 0 { reach(Transition.firstReport) }
    term.committed = offset
    settle(upTo: offset)
  }

  /// Records a commit offset that the leader has named in an answer on the relay link.
  package mutating func confirm(upTo offset: Int64) {
    if term.answered < 0 { reach(Transition.firstConfirmation) }
    term.answered = max(term.answered, offset)
  }

  /// Forgets the commit offset learned on the relay link. Call this when the link ends, because the next link may reach
  /// a different leader.
  package mutating func forgetConfirmations() { term.answered = -1 }

  /// Resets the offsets of the current leadership. Call this when the member stops leading or following.
  package mutating func endTerm(_ plants: QuorumPlants) {
    if term.committed >= 0 { reach(received > term.committed ? Transition.termEndedWithTail : .termEndedLevel) }
    if plants.has(.settlesTail) { settle(upTo: received) }
    term = Term()
  }

  // MARK: invariants

  /// - Parameter before: This value as it was at an earlier event of the same leadership, or nil if the member has not
  ///   been leading since that event.
  func checkInvariants(leadingSince before: CommitPoint?) {
    invariant(stored <= received, "the stored part of the log is within the log")
    guard let before else { return }
    invariant(published <= received, "a leader publishes only what is in its log")
    invariant(settled >= committed, "what is committed is never cut")
    invariant(term.logged <= committed, "a beat names only what is committed")
    invariant(received >= before.received, "a leader's log never shrinks")
    invariant(committed >= before.committed, "the commit offset never decreases within a leadership")
    invariant(published >= before.published, "a leader takes back nothing that it has published")
  }
}
