internal import TernEngine
import TernQuorum
internal import TernReplication

/// Records which cluster and which leaderships a member's data come from. A member uses this to find out whether it can
/// follow a leader without losing committed writes (rule 12).
///
/// The information is stored in RDB files and in two kinds of log entries. A *marker* is the first entry of an epoch,
/// and carries the `Lineage`. A *beat* is an entry that holds the leader's commit offset. The *fork* of two logs is the
/// end of the part that they share.
///
/// The node's lock guards this state.
struct Ancestry {
  /// The identity of the cluster and the offsets at which its latest epochs began. It is nil until a leader's marker
  /// has provided a lineage.
  private(set) var lineage: Lineage?
  /// The replication id of each epoch in `lineage`, as far as the ids are known.
  var replids: [UInt64: ReplicationID] = [:]
  /// The offset up to which the log was known to be committed (`CommitPoint.settled`) when the RDB file was written, or
  /// -1 if that is unknown.
  let savedCommit: Int64
  /// The lineage of the leader that most recently accepted this member's handshake.
  var leader: Lineage?
  /// The reason why this member refuses to follow its leader, or nil if it has no objection.
  var alarm: String?
  /// Whether the member started with keys that belong to no epoch, such as the keys of a former single node.
  var hasOutsideData: Bool = false
  /// Whether the data were given up, as by `TERN DISCARD`, and only wait to be replaced.
  var isDiscarded: Bool = false

  /// Encodes the ancestry for the field `tern-lineage` of an RDB file, as `<lineage> <settled> <epoch>=<replid> …`.
  /// Returns nil if there is no lineage.
  func text(settled: Int64) -> String? {
    lineage.map {
      "\($0.text) \(settled)" + replids.sorted { $0.key < $1.key }.map { " \($0.key)=\($0.value)" }.joined()
    }
  }

  /// Decodes the format that `text(settled:)` produces. An empty text gives an unknown ancestry.
  init(text: String = "") {
    let words: [Substring] = text.split(separator: " ")
    lineage = words.first.flatMap { Lineage($0) }
    savedCommit = words.dropFirst().first.flatMap { Int64($0) } ?? -1
    for parts in words.dropFirst(2).map({ $0.split(separator: "=") }) where parts.count == 2 {
      if let epoch = UInt64(parts[0]) { replids[epoch] = ReplicationID(parts[1].utf8) }
    }
  }

  /// Records the marker of `epoch`, and forgets the replication ids of epochs that are older than the new lineage.
  mutating func noteMarker(of epoch: UInt64, replid: ReplicationID?, lineage newLineage: Lineage?) {
    lineage = newLineage
    hasOutsideData = false
    isDiscarded = false
    replids[epoch] = replid
    let firstEpoch: UInt64 = newLineage?.firstEpoch ?? .max
    replids = replids.filter { $0.key >= firstEpoch }
  }

  /// Whether this member's log continues a log that had the replication id `replid` and ended at `offset`. The caller
  /// must also check that `offset` is not beyond the end of this member's log.
  func continues(_ replid: ReplicationID?, upTo offset: Int64) -> Bool {
    replids.contains {
      $0.value == replid && lineage?.continues(QuorumPosition(historyEpoch: $0.key, offset: offset)) == true
    }
  }

  /// Returns the position at which this member must cut its log so that `leader` can continue it.
  ///
  /// Returns nil if the fork or the replication id of its epoch is unknown. Also returns nil if the fork lies before
  /// `settled`, because writes that are known to be committed are never cut.
  func fork(ofDataUpTo end: QuorumPosition, settled: Int64) -> QuorumPosition? {
    guard let leader, let fork: QuorumPosition = lineage?.fork(ofDataUpTo: end, from: leader) else { return nil }
    return fork.offset >= max(settled, 0) && replids[fork.historyEpoch] != nil ? fork : nil
  }

  mutating func removeEpochs(after epoch: UInt64) {
    lineage?.removeEpochs(after: epoch)
    replids = replids.filter { $0.key <= epoch }
  }
}

/// Enforces rule 12: a member never gives up data that may be the only copy of a write.
extension QuorumNode {
  var ancestryText: String? { ancestry.text(settled: point.settled) }

  /// Whether this member may ask to continue its log. A log without an epoch can be continued only in a watched group,
  /// and only from before the leader's marker, which then brings the lineage and the members.
  var mayContinueLog: Bool {
    guard historyEpoch == 0 else { return true }
    return configuration.isWatched && !ancestry.isDiscarded && engine.log.endOffset <= ancestry.leader?.lastOffset ?? -1
  }

  func fork(ofDataUpTo end: QuorumPosition) -> QuorumPosition? {
    ancestry.fork(ofDataUpTo: end, settled: point.settled)
  }

  /// Takes over the ancestry and the commit offset of new data that have replaced this member's data.
  func adopt(_ new: Ancestry) {
    ancestry = new
    point.adopt(settled: new.savedCommit)
  }

  /// Returns the reason why following a leader with this lineage may destroy acknowledged writes, or nil if following
  /// is safe. Also remembers the leader's lineage, and raises or clears this member's alarm.
  func objection(toLeaderWith lineage: Lineage?) -> String? {
    ancestry.leader = lineage
    let reason: String? = lineage.flatMap(loss)
    let alarm: String? = reason.map {
      "\($0). It keeps them and does not follow. TERN DISCARD sets them aside and follows. To continue the cluster "
        + "from them instead, stop the others and use TERN RECOVER"
    }
    if let alarm, alarm != ancestry.alarm { log(.warning, "ALARM: \(alarm)") }
    ancestry.alarm = alarm
    return alarm
  }

  /// Describes the data that this member may lose by following a leader with the given lineage. Returns nil if the
  /// member would lose nothing that may have been acknowledged.
  private func loss(under leader: Lineage) -> String? {
    guard historyEpoch > 0 else {
      guard ancestry.hasOutsideData, !hasStartedLikeLeader else { return nil }
      return "this member has data that were written outside of the cluster \(leader.cluster), as by a single node"
    }
    let end: QuorumPosition = QuorumPosition(historyEpoch: historyEpoch, offset: engine.log.endOffset)
    let committedEnd: QuorumPosition = QuorumPosition(historyEpoch: historyEpoch, offset: point.settled)
    if committedEnd.offset >= 0, leader.isForeign(to: ancestry.lineage?.cluster, historyEpoch: historyEpoch) {
      // The group has followed Redis's rules in between, and its sentinels have then founded a quorum again. But a
      // lineage that begins with an empty log is that of a leader which has lost its data.
      if configuration.isWatched, leader.firstEpoch > historyEpoch, leader.firstOffset > 0 { return nil }
      let own: String = ancestry.lineage?.cluster ?? ""
      return "this member has the data of the cluster \(own), and the leader those of \(leader.cluster)"
    }
    let shared: QuorumPosition? = ancestry.lineage?.fork(ofDataUpTo: end, from: leader)
    let fork: QuorumPosition? = plants.has(.trustsRecovery) ? end : shared
    // The leader's log can be longer than this member's and still lack committed writes, if the leader has missed whole
    // epochs. So the fork is compared with the commit offset as well.
    let forksBeforeCommit: Bool = fork.map { $0.offset < min(committedEnd.offset, end.offset) } ?? false
    if forksBeforeCommit || leader.lacks(committedEnd) {
      return "this member has committed writes that the leader lacks, up to offset \(committedEnd.offset) of epoch "
        + "\(historyEpoch)"
    }
    // A commit is recorded on disk only after it is acknowledged, so writes beyond the known commit offset may have
    // been acknowledged too. An election proves that the writes which the winner lacks were not committed. A recovery
    // proves no such thing.
    let wasLeftOutOfRecovery: Bool = leader.hasRecovery(after: (fork ?? end).historyEpoch) && !leader.continues(end)
    guard wasLeftOutOfRecovery else { return nil }
    let mayUndoWrites: Bool = fork.map { Rollback.mayUndoWrites(after: $0.offset, in: engine) } ?? true
    guard mayUndoWrites else { return nil }
    return "the cluster was recovered without this member, whose writes up to offset \(end.offset) of epoch "
      + "\(historyEpoch) may have been acknowledged"
  }

  /// Whether this member and its leader started with identical keys from outside the cluster. That happens when the
  /// founders of a cluster all start from one snapshot. The leader's data then include this member's data.
  private var hasStartedLikeLeader: Bool {
    outsideDigest != nil && outsideDigest == coordination?.coordinator.leadersOutsideDigest
  }
}
