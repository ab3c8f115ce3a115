internal import Synchronization
internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Publishes a node's data for reads without the lock (rule 15).
///
/// It takes a snapshot whenever the log has grown by a change, and keeps those from the commit offset on:
///
/// ```
/// log        ──────┬────────┬──────┬─────►
/// versions         A        B      C           A is released, C serves local reads,
///                           ▲ committed        and B linearizable ones
/// ```
///
/// Whatever any client has seen is committed. So a linearizable read needs the leader's commit offset of some moment
/// during the read, and the writes that were answered before their commit. It gets the oldest version with all that,
/// and the list of its uncommitted changes. Without a quorum, there is only the newest version.
///
/// Writes must copy what a snapshot holds. So publishing pauses while nobody reads, and after a long value was copied.
/// A read then takes the lock for a moment, to get a snapshot.
package final class SnapshotPublisher: NodePart {
  /// The member's place in its quorum. Offsets are those of the log.
  enum Standing {
    /// - Parameter required: a linearizable read must include the log up to here
    case leader(committed: Int64, required: Int64, leaseEnd: Int64)
    case follower(committed: Int64, canAsk: Bool, ReadLease, QuorumPlants)
    case withoutQuorum(isPrimary: Bool)
  }

  /// The facts about the node that a snapshot needs.
  struct Moment {
    let end: PublishedSnapshot.Place
    let isServing: Bool
    let hasQuorum: Bool
  }

  /// Rules that the simulator breaks on purpose.
  package enum Plant: CaseIterable, Sendable {
    case publishesEarly, ignoresLease, readsBehindLeader, ignoresUnawaitedWrites, grantsAnyLease
  }

  package typealias Completion = (ReadBasis?) -> Void

  private struct Version {
    var snapshot: PublishedSnapshot
    /// The data were the same from the snapshot's start to here.
    var end: PublishedSnapshot.Place
  }

  private struct Question {
    let number: Int64
    let askedAt: Int64
    let completion: Completion
    /// nil until the leader has answered.
    var required: Int64?
  }

  private static let versionsMax: Int = 256
  /// Publishing pauses after this many snapshots without a read.
  private static let unreadMax: Int = 256
  /// Without a quorum, each write has its own snapshot, and costs little else.
  private static let unreadWeightWithoutQuorum: Int = 16
  private static let unusedResumptionsMax: Int = 8
  /// A member goes on recording changes for this long after a read, so that a rare read does not wait for other writes
  /// either.
  static let recordingMilliseconds: Int64 = 60_000
  /// Copies of this size pause publishing for a second, which keeps them below a thousandth of the time.
  private static let copiedBytesPerSecond: Int = 1 << 20

  package let board: SnapshotBoard = SnapshotBoard()
  package let changes: RecentChanges
  package var plant: Plant?
  private let returns: PublishedSnapshot.Returns
  /// The oldest first; empty during a pause.
  @exclusivity(unchecked) private var versions: [Version] = []
  /// In the order in which they were sent.
  @exclusivity(unchecked) private var questions: [Question] = []
  /// All questions so far, and those for which no further answer will come through the relay.
  @exclusivity(unchecked) private(set) var counts: (asked: Int64, answered: Int64) = (0, 0)
  /// Also counts the snapshots that only readers still have.
  private var liveCount: Int = 0
  private var unreadCount: Int = SnapshotPublisher.unreadMax
  private var pauseEnd: Int64 = .min
  /// `SnapshotSource.longValueBytes` after the last `capture`.
  private var longValueBytes: Int = 0
  /// When the last question that got its snapshot was asked.
  private var freshAt: Int64?
  /// How often in a row `pause` has ended publishing before any read used it.
  private var unusedResumptions: Int = 0

  override init(_ engine: Engine, _ effects: EffectList) {
    returns = PublishedSnapshot.Returns(engine)
    changes = RecentChanges(engine, effects)
    super.init(engine, effects)
    // A weak reference would slow down all counting of references to this object.
    engine.derived.changes.onIndexChange = { [unowned self] in withdraw() }
  }

  deinit { engine.derived.changes.onIndexChange = nil }

  package var isPublishing: Bool { !versions.isEmpty }
  /// It has paused for lack of reads, and has no snapshot to free.
  var isIdle: Bool { unreadCount >= Self.unreadMax && liveCount == 0 }
  /// False while single writes and reads alternate. A snapshot for each read costs less then, since the writes copy
  /// nothing.
  var isWorthResuming: Bool { unusedResumptions < Self.unusedResumptionsMax || SnapshotSource(engine).recordsChanges }

  func plants(_ wanted: Plant) -> Bool {
    #if TERN_PLANTED_BUGS
      plant == wanted
    #else
      false
    #endif
  }

  // MARK: taking snapshots

  /// Call this when the log has grown, before any of the new part is committed. `publish` must follow.
  ///
  /// - Parameter renews: replaces a snapshot of the same data, which holds memory that was freed after it was taken
  func capture(_ moment: Moment, renews: Bool) {
    let source = SnapshotSource(engine)
    guard source.isQuiescent else { return withdraw() }
    changes.seal(awaitsCommit: moment.hasQuorum)
    if settleReads() { noteRead(moment) }
    guard unreadCount < Self.unreadMax || liveCount > 0 else { return changes.stopIfUnwanted() }
    pauseAfterLongCopies(source)
    if moment.isServing, unreadCount < Self.unreadMax, steadyTime >= pauseEnd {
      changes.record(until: .min)
      addVersion(source, moment, renews: renews)
    } else {
      withdraw()
      changes.stopIfUnwanted()
    }
    releaseReturned()
  }

  /// Ends a pause for lack of reads, at the next `capture`.
  func noteRead(_ moment: Moment) {
    unreadCount = 0
    if moment.hasQuorum { changes.record(until: steadyTime + Self.recordingMilliseconds) }
  }

  /// See `SnapshotBoard.settle`.
  func settleReads() -> Bool {
    guard board.settle(in: engine) else { return false }
    if isPublishing { unusedResumptions = 0 }
    return true
  }

  /// Pauses until the next read that needs a snapshot.
  func pause() {
    if !settleReads() { unusedResumptions += 1 }
    unreadCount = Self.unreadMax
  }

  /// A read has returned the snapshot that it got during a pause.
  package func finishPausedRead() {
    if settleReads() { unreadCount = 0 }
    releaseReturned()
  }

  /// Frees the snapshots that have lost their last reader. No transaction may be open.
  package func releaseReturned() {
    for snapshot in returns.snapshots.withLock({ exchange(&$0, with: []) }) {
      engine.release(snapshot)
      liveCount -= 1
    }
    SnapshotSource(engine).reclaim()
    longValueBytes = SnapshotSource(engine).longValueBytes
  }

  /// The present data. `capture` must precede if changes are recorded.
  func present(_ moment: Moment, _ pause: PublishedSnapshot.Pause) -> PublishedSnapshot {
    if changes.observer != nil { changes.record(until: .min) }
    return versions.last?.snapshot ?? takeSnapshot(at: moment.end, during: pause)
  }

  /// A short write, such as SETBIT or APPEND, copies the whole string after each snapshot.
  private func pauseAfterLongCopies(_ source: SnapshotSource) {
    guard let end: Int64 = versions.last?.end.offset else { return }
    let copied: Int = source.longValueBytes - longValueBytes - 2 * Int(engine.log.endOffset - end)
    if copied > Self.copiedBytesPerSecond / 2 {
      pauseEnd = steadyTime + Int64(1000 * copied / Self.copiedBytesPerSecond)
    }
  }

  private func addVersion(_ source: SnapshotSource, _ moment: Moment, renews: Bool) {
    if let last: Int = versions.indices.last, case let known = versions[last].snapshot, known.mark == changes.end,
      known.start.history == moment.end.history, source.isCurrent(known.data)
    {
      versions[last].end = moment.end
      if renews, engine.retiredBytes > 0 { versions[last].snapshot = takeSnapshot(at: known.start) }
      return
    }
    if versions.count == Self.versionsMax { versions.removeLast() }
    versions.append(Version(snapshot: takeSnapshot(at: moment.end), end: moment.end))
    unreadCount += moment.hasQuorum ? 1 : Self.unreadWeightWithoutQuorum
  }

  private func takeSnapshot(at start: PublishedSnapshot.Place, during pause: PublishedSnapshot.Pause? = nil)
    -> PublishedSnapshot
  {
    liveCount += 1
    return PublishedSnapshot(engine.takeSnapshot(), at: start, changes.end, during: pause, returns)
  }

  // MARK: publishing

  /// Call this after each change of the standing, before anybody hears of it.
  func publish(as standing: Standing) {
    switch standing {
    case .leader(let committed, let required, let leaseEnd):
      let end: Int64 = plants(.ignoresLease) ? .max : leaseEnd
      advance(to: committed)
      post(basis(including: required, committed: committed).map { .lease($0, until: end) } ?? .none)
    case .follower(let committed, let canAsk, let lease, let bugs):
      advance(to: committed)
      var served: [(question: Question, basis: ReadBasis)] = []
      while let required: Int64 = questions.first?.required,
        let basis: ReadBasis = basis(including: plants(.readsBehindLeader) ? 0 : required, committed: committed)
      {
        served.append((questions.removeFirst(), basis))
      }
      freshAt = served.last?.question.askedAt ?? freshAt
      post(canAsk ? confirmation(under: lease, committed: committed, bugs) ?? .leader(freshAt: freshAt) : .none)
      for (question, basis) in served { question.completion(basis) }
    case .withoutQuorum(let isPrimary):
      advance(to: .max)
      post(versions.last.flatMap { isPrimary ? .lease(ReadBasis(snapshot: $0.snapshot), until: .max) : nil } ?? .none)
    }
  }

  /// Somebody may have seen any part of a holder's log, so it reads the newest version.
  private func confirmation(under lease: ReadLease, committed: Int64, _ bugs: QuorumPlants) -> SnapshotBoard
    .Confirmation?
  {
    guard lease.link != nil, steadyTime < lease.end, let margin: Int64 = lease.clockMargin,
      let newest: Version = bugs.has(.holderIgnoresChanges) ? versions.first : versions.last
    else { return nil }
    var basis: ReadBasis = basis(of: newest.snapshot, committed: committed)
    basis.clockMargin = margin
    if bugs.has(.holderShowsUncommitted) { basis.uncommitted = .nothing }
    return .readLease(basis, until: lease.end)
  }

  /// Drops the versions before the newest committed one.
  private func advance(to offset: Int64) {
    let committed: Int64 = plants(.publishesEarly) ? .max : offset
    let count: Int = versions.firstIndex { $0.snapshot.start.offset > committed } ?? versions.count
    if count > 1 { versions.removeFirst(count - 1) }
  }

  private func basis(including required: Int64, committed: Int64) -> ReadBasis? {
    versions.first { $0.end.offset >= required }.map { basis(of: $0.snapshot, committed: committed) }
  }

  func basis(of snapshot: PublishedSnapshot, committed: Int64) -> ReadBasis {
    let mark: ChangeLog.Mark? = changes.mark(committedUpTo: committed)
    guard snapshot.start.offset > committed, !plants(.publishesEarly) else { return ReadBasis(snapshot: snapshot) }
    return ReadBasis(snapshot: snapshot, uncommitted: mark.map { .since($0) } ?? .unknown)
  }

  private func post(_ confirmation: SnapshotBoard.Confirmation) {
    board.post(
      newest: versions.last?.snapshot, upTo: versions.last?.end, confirmation, clockOffset: engine.leaderClockOffset)
  }

  /// Sends all reads to the lock until the next `capture`. It leaves the heap alone, so it may be called within a
  /// transaction.
  func withdraw() {
    guard isPublishing else { return }
    versions = []
    freshAt = nil
    post(.none)
    while questions.first?.required != nil { questions.removeFirst().completion(nil) }
  }

  // MARK: a follower's questions

  /// When the oldest question without a snapshot was asked.
  var waitingSince: Int64? { questions.first?.askedAt }

  func expectAnswer(_ completion: @escaping Completion) {
    questions.append(Question(number: countQuestion(), askedAt: steadyTime, completion: completion))
  }

  /// Returns the number of a new question. Those for clients' reads count too, although they need no snapshot.
  func countQuestion() -> Int64 {
    counts.asked += 1
    return counts.asked
  }

  /// The relay's answer to the next question. Returns when that was asked; nil if no read of a snapshot awaits it.
  /// `publish` must follow.
  ///
  /// - Parameter required: nil if the leader cannot tell
  func takeAnswer(required: Int64?) -> Int64? {
    guard counts.answered < counts.asked else { return nil }
    counts.answered += 1
    defer { answerQuestions(upTo: counts.answered, required: required) }
    return questions.first { $0.number == counts.answered }?.askedAt
  }

  func answerQuestions(upTo number: Int64, required: Int64?) {
    while let index: Int = questions.firstIndex(where: { $0.required == nil && $0.number <= number }) {
      if let required, isPublishing {
        questions[index].required = required
      } else {
        questions.remove(at: index).completion(nil)
      }
    }
  }

  /// The link to the leader has ended.
  func failQuestions() {
    counts.answered = counts.asked
    for question in exchange(&questions, with: []) { question.completion(nil) }
  }
}
