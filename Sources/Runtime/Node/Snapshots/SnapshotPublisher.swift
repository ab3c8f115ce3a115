internal import Synchronization
internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Publishes snapshots of a node's data on a `SnapshotBoard`, so that reads need not take the node's lock (rule 15).
/// The publisher itself is guarded by that lock.
///
/// It takes a snapshot whenever a change has been added to the log. Each such snapshot is a *version*. The publisher
/// keeps the newest committed version and all later versions:
///
/// ```
/// log        ──────┬────────┬──────┬─────►
/// versions         A        B      C           A is released, C serves local reads,
///                           ▲ committed        and B serves linearizable reads
/// ```
///
/// Whatever any client has seen is committed. So a linearizable read must include only the commit offset that the
/// leader had at some moment during the read, and the writes that were answered before their commit. The read gets the
/// oldest version that includes both, and the list of that version's uncommitted changes. A follower without a read
/// lease learns the required offset by sending a *question* to its leader. Without a quorum, only the newest version is
/// kept.
///
/// A write must copy any memory that a snapshot holds before changing it. To avoid that cost, publishing pauses while
/// nobody reads, and after a long value was copied. During a pause, a read briefly takes the lock to get a snapshot.
package final class SnapshotPublisher: NodePart {
  /// The node's role, and what it knows about commits and leases. `committed` is the log's commit offset.
  enum Standing {
    /// - Parameter required: the log offset up to which a linearizable read must include all writes
    case leader(committed: Int64, required: Int64, leaseEnd: Int64)
    case follower(committed: Int64, canAsk: Bool, ReadLease, QuorumPlants)
    case withoutQuorum(isPrimary: Bool)
  }

  /// The facts about the node that the publisher needs when it takes a snapshot.
  struct Moment {
    let end: PublishedSnapshot.LogPoint
    let isServing: Bool
    let hasQuorum: Bool
  }

  /// Bugs that the simulator can plant on purpose, to prove that its checks detect them.
  package enum Plant: CaseIterable, Sendable {
    case publishesEarly, ignoresLease, readsBehindLeader, ignoresUnawaitedWrites, grantsAnyLease
  }

  package typealias Completion = (ReadBasis?) -> Void

  private struct Version {
    var snapshot: PublishedSnapshot
    /// The last log position for which the snapshot is valid: the data did not change between `snapshot.start` and
    /// here.
    var end: PublishedSnapshot.LogPoint
  }

  private struct Question {
    let number: Int64
    let askedAt: Int64
    let completion: Completion
    /// The log offset that the read's snapshot must include. nil until the leader has answered.
    var required: Int64?
  }

  private static let versionsMax: Int = 256
  /// Publishing pauses after this many snapshots in a row that no read has asked for.
  private static let unreadMax: Int = 256
  /// How much each snapshot adds to `unreadCount` on a node without a quorum. There each write gets its own snapshot,
  /// which is a large part of the write's cost, so publishing should pause sooner.
  private static let unreadWeightWithoutQuorum: Int = 16
  private static let unusedResumptionsMax: Int = 8
  /// How long a member of a quorum keeps recording changes after a read. With that record, even an infrequent read need
  /// not wait for the commit of unrelated writes.
  static let recordingMilliseconds: Int64 = 60_000
  /// Publishing pauses for one second per this many bytes of long values that writes had to copy. That keeps the
  /// copying below a thousandth of the node's time.
  private static let copiedBytesPerSecond: Int = 1 << 20

  package let board: SnapshotBoard = SnapshotBoard()
  package let changes: RecentChanges
  package var plant: Plant?
  private let returns: PublishedSnapshot.Returns
  /// The published versions, oldest first. Empty while publishing is paused.
  @exclusivity(unchecked) private var versions: [Version] = []
  /// The questions whose reads still wait for a snapshot, in the order in which they were sent to the leader.
  @exclusivity(unchecked) private var questions: [Question] = []
  /// How many questions this follower has sent to its leaders, and how many of them the relay has finished with, by an
  /// answer or by losing its link.
  @exclusivity(unchecked) private(set) var counts: (asked: Int64, answered: Int64) = (0, 0)
  /// The number of snapshots that have not been freed, including unpublished snapshots that readers still hold.
  private var liveCount: Int = 0
  private var unreadCount: Int = SnapshotPublisher.unreadMax
  private var pauseEnd: Int64 = .min
  /// The memory that long values occupied after the last `capture`. Growth beyond this reveals how much writes have
  /// copied since then.
  private var longValueBytes: Int = 0
  /// The time at which the most recently served question was sent. This follower has every write that was acknowledged
  /// before then.
  private var freshAt: Int64?
  /// How many times in a row publishing was resumed and then paused again before any read had used it.
  private var unusedResumptions: Int = 0

  override init(_ engine: Engine, _ effects: EffectList) {
    returns = PublishedSnapshot.Returns(engine)
    changes = RecentChanges(engine, effects)
    super.init(engine, effects)
    // The capture is unowned because a weak reference would slow down every retain and release of this object.
    engine.derived.changes.onIndexChange = { [unowned self] in withdraw() }
  }

  deinit { engine.derived.changes.onIndexChange = nil }

  package var isPublishing: Bool { !versions.isEmpty }
  /// Whether publishing has paused because nobody reads, and no snapshot remains to be freed.
  var isIdle: Bool { unreadCount >= Self.unreadMax && liveCount == 0 }
  /// Whether a synchronous read should resume publishing. False while single writes and single reads alternate. It is
  /// then cheaper to take a short-lived snapshot for each read, because the writes need not copy anything.
  var isWorthResuming: Bool { unusedResumptions < Self.unusedResumptionsMax || SnapshotSource(engine).recordsChanges }

  func plants(_ wanted: Plant) -> Bool {
    #if TERN_PLANTED_BUGS
      plant == wanted
    #else
      false
    #endif
  }

  // MARK: taking snapshots

  /// Takes a snapshot of the current data as a new version, or pauses publishing if it is not worthwhile. Call this
  /// when the log has grown, before any of the new part is committed. Call `publish` afterwards.
  ///
  /// - Parameter renews: whether to replace the newest snapshot even if the data are unchanged. An old snapshot keeps
  ///   memory alive that was freed after it was taken.
  func capture(_ moment: Moment, renews: Bool) {
    let source = SnapshotSource(engine)
    guard source.isQuiescent else { return withdraw() }
    changes.seal(awaitsCommit: moment.hasQuorum)
    if settleReads() { noteRead(moment) }
    guard unreadCount < Self.unreadMax || liveCount > 0 else { return changes.stopIfUnwanted() }
    pauseAfterLongCopies(source)
    let shouldPublish: Bool = moment.isServing && unreadCount < Self.unreadMax && steadyTime >= pauseEnd
    if shouldPublish {
      changes.record(until: .min)
      addVersion(source, at: moment, renews: renews)
    } else {
      withdraw()
      changes.stopIfUnwanted()
    }
    releaseReturned()
  }

  /// Records that a read wants snapshots. If publishing has paused because nobody was reading, the next `capture`
  /// resumes it.
  func noteRead(_ moment: Moment) {
    unreadCount = 0
    if moment.hasQuorum { changes.record(until: steadyTime + Self.recordingMilliseconds) }
  }

  /// Applies the side effects of reads with `SnapshotBoard.settle`. Returns whether there has been a read since the
  /// last call.
  func settleReads() -> Bool {
    guard board.settle(in: engine) else { return false }
    if isPublishing { unusedResumptions = 0 }
    return true
  }

  /// Pauses publishing until the next read that needs a snapshot.
  func pause() {
    if !settleReads() { unusedResumptions += 1 }
    unreadCount = Self.unreadMax
  }

  /// Called when a read has finished with a snapshot that was taken for it during a pause. Frees that snapshot.
  package func finishPausedRead() {
    if settleReads() { unreadCount = 0 }
    releaseReturned()
  }

  /// Frees the snapshots that no reader uses any more. No transaction may be open.
  package func releaseReturned() {
    for snapshot in returns.snapshots.withLock({ exchange(&$0, with: []) }) {
      engine.release(snapshot)
      liveCount -= 1
    }
    SnapshotSource(engine).reclaim()
    longValueBytes = SnapshotSource(engine).longValueBytes
  }

  /// Returns a snapshot of the current data: the newest version, or a new snapshot if publishing is paused. If changes
  /// are being recorded, call `capture` first.
  func present(_ moment: Moment, pause: PublishedSnapshot.Pause) -> PublishedSnapshot {
    if changes.observer != nil { changes.record(until: .min) }
    return versions.last?.snapshot ?? takeSnapshot(at: moment.end, during: pause)
  }

  /// Pauses publishing if writes have copied much more memory than they added to the log. Otherwise a short write, such
  /// as SETBIT or APPEND, would copy a whole long string after each snapshot.
  private func pauseAfterLongCopies(_ source: SnapshotSource) {
    guard let end: Int64 = versions.last?.end.offset else { return }
    let copied: Int = source.longValueBytes - longValueBytes - 2 * Int(engine.log.endOffset - end)
    if copied > Self.copiedBytesPerSecond / 2 {
      pauseEnd = steadyTime + Int64(1000 * copied / Self.copiedBytesPerSecond)
    }
  }

  private func addVersion(_ source: SnapshotSource, at moment: Moment, renews: Bool) {
    if let last: Int = versions.indices.last, hasCurrentData(versions[last].snapshot, source: source, at: moment) {
      let known: PublishedSnapshot = versions[last].snapshot
      versions[last].end = moment.end
      if renews, engine.retiredBytes > 0 { versions[last].snapshot = takeSnapshot(at: known.start) }
      return
    }
    if versions.count == Self.versionsMax { versions.removeLast() }
    versions.append(Version(snapshot: takeSnapshot(at: moment.end), end: moment.end))
    unreadCount += moment.hasQuorum ? 1 : Self.unreadWeightWithoutQuorum
  }

  /// Whether neither the data nor the replication history have changed since `snapshot` was taken.
  private func hasCurrentData(_ snapshot: PublishedSnapshot, source: SnapshotSource, at moment: Moment) -> Bool {
    snapshot.mark == changes.end && snapshot.start.history == moment.end.history && source.isCurrent(snapshot.data)
  }

  private func takeSnapshot(at start: PublishedSnapshot.LogPoint, during pause: PublishedSnapshot.Pause? = nil)
    -> PublishedSnapshot
  {
    liveCount += 1
    return PublishedSnapshot(engine.takeSnapshot(), at: start, mark: changes.end, during: pause, returns: returns)
  }

  // MARK: publishing

  /// Posts the snapshots that reads may use, and completes the questions that a version can now serve. Call this after
  /// each change of the node's `Standing`, before a reply or a message reveals that change.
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
      post(canAsk ? confirmation(under: lease, committed: committed, bugs: bugs) ?? .leader(freshAt: freshAt) : .none)
      for (question, basis) in served { question.completion(basis) }
    case .withoutQuorum(let isPrimary):
      advance(to: .max)
      guard isPrimary, let newest: PublishedSnapshot = versions.last?.snapshot else { return post(.none) }
      post(.lease(ReadBasis(snapshot: newest), until: .max))
    }
  }

  /// Returns what a follower may read under its read lease, or nil if it has no valid lease. The follower must read its
  /// newest version, because any part of its log may already be committed and visible to clients of other members.
  private func confirmation(under lease: ReadLease, committed: Int64, bugs: QuorumPlants)
    -> SnapshotBoard.Confirmation?
  {
    let holdsLease: Bool = lease.link != nil && steadyTime < lease.end
    guard holdsLease, let margin: Int64 = lease.clockMargin,
      let newest: Version = bugs.has(.holderIgnoresChanges) ? versions.first : versions.last
    else { return nil }
    var basis: ReadBasis = basis(of: newest.snapshot, committed: committed)
    basis.clockMargin = margin
    if bugs.has(.holderShowsUncommitted) { basis.uncommitted = .nothing }
    return .readLease(basis, until: lease.end)
  }

  /// Drops the versions that are older than the newest committed version.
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
      newest: versions.last?.snapshot, upTo: versions.last?.end, confirmation: confirmation,
      clockOffset: engine.leaderClockOffset)
  }

  /// Removes all snapshots from the board, so that reads take the node's lock until the next `capture`. This frees no
  /// heap memory, so it may be called inside a transaction.
  func withdraw() {
    guard isPublishing else { return }
    versions = []
    freshAt = nil
    post(.none)
    while questions.first?.required != nil { questions.removeFirst().completion(nil) }
  }

  // MARK: a follower's questions

  /// When the oldest question that still waits for a snapshot was sent. nil if no question is waiting.
  var waitingSince: Int64? { questions.first?.askedAt }

  func expectAnswer(_ completion: @escaping Completion) {
    questions.append(Question(number: countQuestion(), askedAt: steadyTime, completion: completion))
  }

  /// Counts a new question to the leader, and returns its sequence number. Questions for the reads of network clients
  /// are numbered here too, although they need no snapshot.
  func countQuestion() -> Int64 {
    counts.asked += 1
    return counts.asked
  }

  /// Takes the leader's answer to the oldest unanswered question. Returns the time at which that question was sent, or
  /// nil if no snapshot read is waiting for it. Call `publish` afterwards.
  ///
  /// - Parameter required: the log offset that the read must include, or nil if the leader could not give one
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

  /// Called when the link to the leader has ended. Completes all waiting questions without a snapshot.
  func failQuestions() {
    counts.answered = counts.asked
    for question in exchange(&questions, with: []) { question.completion(nil) }
  }
}
