internal import TernEngine
import TernQuorum
internal import TernReplication

/// The origin of a member's data. It is in the log's markers and beats, and in RDB files.
struct Ancestry {
  /// nil until a leader's marker has one.
  private(set) var lineage: Lineage?
  /// The replication ids of its epochs, as far as they are known.
  var replids: [UInt64: ReplicationID] = [:]
  /// `CommitPoint.settled`, as the file had it.
  let savedCommit: Int64
  /// The lineage of the leader that has last welcomed this member.
  var leader: Lineage?
  /// Why this member does not follow its leader.
  var alarm: String?
  /// The member has started with keys that belong to no epoch, such as those of a single node.
  var hasOutsideData: Bool = false

  /// For an RDB file.
  func text(settled: Int64) -> String? {
    lineage.map {
      "\($0.text) \(settled)" + replids.sorted { $0.key < $1.key }.map { " \($0.key)=\($0.value)" }.joined()
    }
  }

  init(text: String = "") {
    let words: [Substring] = text.split(separator: " ")
    lineage = words.first.flatMap { Lineage($0) }
    savedCommit = words.dropFirst().first.flatMap { Int64($0) } ?? -1
    for parts in words.dropFirst(2).map({ $0.split(separator: "=") }) where parts.count == 2 {
      if let epoch = UInt64(parts[0]) { replids[epoch] = ReplicationID(parts[1].utf8) }
    }
  }

  mutating func noteMarker(of epoch: UInt64, _ replid: ReplicationID?, _ new: Lineage?) {
    lineage = new
    hasOutsideData = false
    replids[epoch] = replid
    replids = replids.filter { $0.key >= new?.firstEpoch ?? .max }
  }

  /// Whether the log had this id up to `offset`. The caller compares the offset with the end of the log.
  func continues(_ replid: ReplicationID?, upTo offset: Int64) -> Bool {
    replids.contains {
      $0.value == replid && lineage?.continues(QuorumPosition(historyEpoch: $0.key, offset: offset)) == true
    }
  }

  /// Where the data can be continued by `leader`. Nothing is cut that is known to be committed.
  func fork(ofDataUpTo end: QuorumPosition, settled: Int64) -> QuorumPosition? {
    guard let leader, let fork: QuorumPosition = lineage?.fork(ofDataUpTo: end, from: leader) else { return nil }
    return fork.offset >= max(settled, 0) && replids[fork.historyEpoch] != nil ? fork : nil
  }

  mutating func removeEpochs(after epoch: UInt64) {
    lineage?.removeEpochs(after: epoch)
    replids = replids.filter { $0.key <= epoch }
  }
}

/// Rule 12: a member never gives up what may be the only copy of a write.
extension QuorumNode {
  var ancestryText: String? { ancestry.text(settled: point.settled) }

  func fork(ofDataUpTo end: QuorumPosition) -> QuorumPosition? {
    ancestry.fork(ofDataUpTo: end, settled: point.settled)
  }

  /// The data were replaced by others, with this origin.
  func adopt(_ new: Ancestry) {
    ancestry = new
    point.adopt(settled: new.savedCommit)
  }

  /// Why following a leader with this lineage may destroy acknowledged writes; nil if it would not.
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

  private func loss(under leader: Lineage) -> String? {
    guard historyEpoch > 0 else {
      guard ancestry.hasOutsideData, !hasStartedLikeLeader else { return nil }
      return "this member has data that were written outside of the cluster \(leader.cluster), as by a single node"
    }
    let end: QuorumPosition = QuorumPosition(historyEpoch: historyEpoch, offset: engine.log.endOffset)
    let known: QuorumPosition = QuorumPosition(historyEpoch: historyEpoch, offset: point.settled)
    if known.offset >= 0, leader.isForeign(to: ancestry.lineage?.cluster, historyEpoch: historyEpoch) {
      let own: String = ancestry.lineage?.cluster ?? ""
      return "this member has the data of the cluster \(own), and the leader those of \(leader.cluster)"
    }
    let shared: QuorumPosition? = ancestry.lineage?.fork(ofDataUpTo: end, from: leader)
    let fork: QuorumPosition? = plants.has(.trustsRecovery) ? end : shared
    // The leader may have missed whole epochs, and its log may be the longer one nevertheless.
    let forksEarlier: Bool = fork.map { $0.offset < min(known.offset, end.offset) } ?? false
    if forksEarlier || leader.lacks(known) {
      return "this member has committed writes that the leader lacks, up to offset \(known.offset) of epoch "
        + "\(historyEpoch)"
    }
    // A commit is recorded on disk only after it is acknowledged. So only an election proves that the rest of the log
    // was not committed.
    guard leader.hasRecovery(after: (fork ?? end).historyEpoch), !leader.continues(end),
      fork.map({ Rollback.mayUndoWrites(after: $0.offset, in: engine) }) ?? true
    else { return nil }
    return "the cluster was recovered without this member, whose writes up to offset \(end.offset) of epoch "
      + "\(historyEpoch) may have been acknowledged"
  }

  /// The founders of a cluster may all start from one snapshot. The leader's data then include this member's.
  private var hasStartedLikeLeader: Bool {
    outsideDigest != nil && outsideDigest == coordination?.coordinator.leadersOutsideDigest
  }
}
