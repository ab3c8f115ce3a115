internal import Synchronization
internal import TernEngine

/// Publishes a member's data for reads without the lock (rule 15).
///
/// It takes a snapshot whenever the log has grown by a change, and keeps those from the commit offset on:
///
/// ```
/// log        ──────┬────────┬──────┬─────►
/// versions         A        B      C           A is released, C serves local reads,
///                           ▲ committed        and B linearizable ones
/// ```
///
/// Whatever any client has seen is committed. So a version is linearizable if it is committed, and includes the leader's commit offset of
/// some moment during the read.
///
/// Writes must copy what a snapshot holds. So publishing pauses while nobody reads, and after a long value was copied. Reads take the
/// lock then.
package final class SnapshotPublisher: NodePart {
  /// The member's place in its quorum. Offsets are those of the log.
  enum Standing {
    /// - Parameter required: a linearizable read must include the log up to here
    case leader(committed: Int64, required: Int64, leaseEnd: Int64)
    case follower(committed: Int64, canAsk: Bool)
  }

  /// Rules that the simulator breaks on purpose.
  package enum Plant: CaseIterable, Sendable {
    case publishesEarly, ignoresLease, readsBehindLeader, ignoresUnawaitedWrites, grantsAnyLease
  }

  package typealias Completion = (PublishedSnapshot?) -> Void

  private struct Version {
    var snapshot: PublishedSnapshot
    /// The data were the same at all offsets from `start` to `end`.
    let start: Int64
    var end: Int64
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
  /// Copies of this size pause publishing for a second, which keeps them below a thousandth of the time.
  private static let copiedBytesPerSecond: Int = 1 << 20

  package let board: SnapshotBoard = SnapshotBoard()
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

  override init(_ engine: Engine, _ effects: EffectList) {
    returns = PublishedSnapshot.Returns(engine)
    super.init(engine, effects)
  }

  package var isPublishing: Bool { !versions.isEmpty }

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
  func capture(isServing: Bool, renews: Bool) {
    let source = SnapshotSource(engine)
    guard source.isAtRest else { return withdraw() }
    if board.settle(in: engine) { unreadCount = 0 }
    guard unreadCount < Self.unreadMax || liveCount > 0 else { return }
    pauseAfterLongCopies(source)
    if isServing, unreadCount < Self.unreadMax, steadyTime >= pauseEnd {
      addVersion(source, renews: renews)
    } else {
      withdraw()
    }
    for snapshot in returns.snapshots.withLock({ exchange(&$0, with: []) }) {
      engine.release(snapshot)
      liveCount -= 1
    }
    source.reclaim()
    longValueBytes = source.longValueBytes
  }

  /// A short write, such as SETBIT or APPEND, copies the whole string after each snapshot.
  private func pauseAfterLongCopies(_ source: SnapshotSource) {
    guard let end: Int64 = versions.last?.end else { return }
    let copied: Int = source.longValueBytes - longValueBytes - 2 * Int(engine.log.endOffset - end)
    if copied > Self.copiedBytesPerSecond / 2 { pauseEnd = steadyTime + Int64(1000 * copied / Self.copiedBytesPerSecond) }
  }

  private func addVersion(_ source: SnapshotSource, renews: Bool) {
    let end: Int64 = engine.log.endOffset
    if let last: Int = versions.indices.last, source.isCurrent(versions[last].snapshot.data) {
      versions[last].end = end
      if renews, engine.retiredBytes > 0 { versions[last].snapshot = takeSnapshot() }
      return
    }
    if versions.count == Self.versionsMax { versions.removeLast() }
    versions.append(Version(snapshot: takeSnapshot(), start: end, end: end))
    unreadCount += 1
  }

  private func takeSnapshot() -> PublishedSnapshot {
    liveCount += 1
    return PublishedSnapshot(engine.takeSnapshot(), returns)
  }

  // MARK: publishing

  /// Call this after each change of the standing, before anybody hears of it.
  func publish(as standing: Standing) {
    switch standing {
    case .leader(let committed, let required, let leaseEnd):
      let end: Int64 = plants(.ignoresLease) ? .max : leaseEnd
      post(advance(to: committed).flatMap { $0.end >= required ? .lease($0.snapshot, until: end) : nil } ?? .none)
    case .follower(let committed, let canAsk):
      let version: Version? = advance(to: committed)
      var served: [Question] = []
      while let version, let required: Int64 = questions.first?.required, required <= version.end || plants(.readsBehindLeader) {
        served.append(questions.removeFirst())
      }
      freshAt = served.last?.askedAt ?? freshAt
      post(canAsk ? .leader(freshAt: freshAt) : .none)
      for question in served { question.completion(version?.snapshot) }
    }
  }

  /// Drops the versions before the newest committed one, and returns that one.
  private func advance(to offset: Int64) -> Version? {
    let committed: Int64 = plants(.publishesEarly) ? .max : offset
    let count: Int = versions.firstIndex { $0.start > committed } ?? versions.count
    if count > 1 { versions.removeFirst(count - 1) }
    return count > 0 ? versions[0] : nil
  }

  private func post(_ confirmation: SnapshotBoard.Confirmation) {
    board.post(newest: versions.last?.snapshot, confirmation, clockOffset: engine.leaderClockOffset)
  }

  /// Sends all reads to the lock until the next `capture`. It leaves the heap alone, so it may be called within a transaction.
  func withdraw() {
    guard isPublishing else { return }
    versions = []
    freshAt = nil
    post(.none)
    while questions.first?.required != nil { questions.removeFirst().completion(nil) }
  }

  // MARK: a follower's questions

  /// A version has all that a question needs, but also more, which is not known to be committed.
  var awaitsCommit: Bool { questions.first?.required ?? .max <= versions.last?.end ?? .min }
  /// When the oldest question without a snapshot was asked.
  var waitingSince: Int64? { questions.first?.askedAt }

  func expectAnswer(_ completion: @escaping Completion) {
    counts.asked += 1
    questions.append(Question(number: counts.asked, askedAt: steadyTime, completion: completion))
  }

  /// The relay's answer to the next question. Returns when that was asked; nil if a `BusyLease` has served it. `publish` must follow.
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
      if let required, isPublishing { questions[index].required = required } else { questions.remove(at: index).completion(nil) }
    }
  }

  /// The link to the leader has ended.
  func failQuestions() {
    counts.answered = counts.asked
    for question in exchange(&questions, with: []) { question.completion(nil) }
  }
}
