package import TernQuorum

/// How far a member's log is received, stored, committed and published. Offsets count bytes, and -1 is "nothing is
/// known".
///
/// ```
/// log ────────┬─────────────┬─────────────┬─▶
///         committed     published     received        `stored` is anywhere up to `received`
/// ```
///
/// Replies, snapshots, feeds, messages, backups and cuts all read their limit here, and only the methods below move
/// one.
///
/// - `committed` belongs to one leadership, and starts over with the next. A leader counts it in
///   `QuorumMachine.commit`; a follower hears it.
/// - `settled` belongs to the data. It outlasts leaders and restarts, and a log is never cut before it (rules 12 and
///   17).
/// - A quorum need not include this member, so `committed` can be ahead of `stored`. On a follower, `confirmed` can
///   even be ahead of `received`.
///
/// To add an offset, decide whether it belongs to the leadership (put it in `Term`) or to the data (reset it in
/// `replaceLog`), and state its place among the others in `checkInvariants`. To change when a write counts as
/// committed, change `QuorumMachine.commit`.
package struct CommitPoint: Equatable, Sendable {
  package enum Transition: CoveredCase {
    case firstCommit, firstReport, firstConfirmation
    /// With and without a rest of the log that the next leader may lack.
    case termEndedWithTail, termEndedLevel
    case logReplaced
  }

  /// What is forgotten when the leader changes.
  private struct Term: Equatable {
    var committed: Int64 = -1
    /// From the relay's answers, which are faster than the stream's reports.
    var answered: Int64 = -1
    /// The end of the latest write that has returned before its commit.
    var unawaited: Int64 = -1
    var logged: Int64 = -1
  }

  /// The end of the log.
  package private(set) var received: Int64
  /// The part that is known to be on this member's disk.
  package private(set) var stored: Int64
  /// The part that any leader is known to have committed.
  package private(set) var settled: Int64 = -1
  private var term: Term = Term()

  /// - Parameter end: that of the loaded files
  package init(loadedUpTo end: Int64 = 0) { (received, stored) = (end, end) }

  /// The part that the present leader has committed. It is -1 until that includes its marker.
  package var committed: Int64 { term.committed }
  /// Follower: all data before this offset are committed. Beats at its end may not be, so it is no position to resume
  /// from.
  package var confirmed: Int64 { max(term.committed, term.answered) }
  /// Leader: the end of all writes that have returned, with or without their commit. A linearizable read includes them
  /// (rule 15).
  package var published: Int64 { max(term.committed, term.unawaited) }

  /// Leader: whether data were committed since the last beat in the log.
  package func needsBeat(dataEnd: Int64) -> Bool { min(term.committed, dataEnd) > term.logged }

  // MARK: the log

  mutating func receive(upTo end: Int64) {
    received = end
    stored = min(stored, end)
  }

  mutating func store(upTo end: Int64) { stored = max(stored, min(end, received)) }

  /// A full sync or a cut has replaced the log, which is not on disk yet.
  mutating func replaceLog(end: Int64) {
    reach(Transition.logReplaced)
    received = end
    stored = 0
    term = Term()
  }

  /// The data are others now, and their file names this offset.
  package mutating func adopt(settled offset: Int64) { settled = offset }

  /// A beat in a file names this offset.
  package mutating func settle(upTo offset: Int64) { settled = max(settled, offset) }

  // MARK: leader

  mutating func commit(upTo offset: Int64) {
    if term.committed < 0 { reach(Transition.firstCommit) }
    term.committed = offset
    settle(upTo: offset)
  }

  package mutating func publishUnawaited(upTo offset: Int64) { term.unawaited = max(term.unawaited, offset) }

  /// Returns the offset for a new beat in the log.
  package mutating func takeBeat() -> Int64 {
    term.logged = term.committed
    return term.committed
  }

  // MARK: follower

  /// The stream has named the leader's commit offset. While a member catches up, it also meets the beats of earlier
  /// leaders.
  package mutating func takeReport(_ offset: Int64) {
    if term.committed < 0, offset >= 0 { reach(Transition.firstReport) }
    term.committed = offset
    settle(upTo: offset)
  }

  package mutating func confirm(upTo offset: Int64) {
    if term.answered < 0 { reach(Transition.firstConfirmation) }
    term.answered = max(term.answered, offset)
  }

  /// The relay's link has ended, and the next one may reach another leader.
  package mutating func forgetConfirmations() { term.answered = -1 }

  /// The member neither leads nor follows any more.
  package mutating func endTerm(_ plants: QuorumPlants) {
    if term.committed >= 0 { reach(received > term.committed ? Transition.termEndedWithTail : .termEndedLevel) }
    if plants.has(.settlesTail) { settle(upTo: received) }
    term = Term()
  }

  // MARK: invariants

  /// - Parameter before: this value at an earlier event of the same leadership; nil unless the member leads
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
