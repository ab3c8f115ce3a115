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

  /// For an RDB file.
  func text(settled: Int64) -> String? {
    lineage.map { "\($0.text) \(settled)" + replids.sorted { $0.key < $1.key }.map { " \($0.key)=\($0.value)" }.joined() }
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
    replids[epoch] = replid
    replids = replids.filter { $0.key >= new?.firstEpoch ?? .max }
  }

  /// Whether the log had this id up to `offset`. The caller compares the offset with the end of the log.
  func continues(_ replid: ReplicationID?, upTo offset: Int64) -> Bool {
    replids.contains { $0.value == replid && lineage?.continues(QuorumPosition(historyEpoch: $0.key, offset: offset)) == true }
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

  func fork(ofDataUpTo end: QuorumPosition) -> QuorumPosition? { ancestry.fork(ofDataUpTo: end, settled: point.settled) }

  /// The data were replaced by others, with this origin.
  func adopt(_ new: Ancestry) {
    ancestry = new
    point.adopt(settled: new.savedCommit)
  }

  /// Why following a leader with this lineage would destroy committed writes; nil if it would not.
  func objection(toLeaderWith lineage: Lineage?) -> String? {
    ancestry.leader = lineage
    let known: QuorumPosition = QuorumPosition(historyEpoch: historyEpoch, offset: point.settled)
    var reason: String?
    if let lineage, known.historyEpoch > 0, known.offset >= 0 {
      if lineage.isForeign(to: ancestry.lineage?.cluster, historyEpoch: known.historyEpoch) {
        reason =
          "this member has the data of the cluster \(ancestry.lineage?.cluster ?? ""), and the leader those of \(lineage.cluster)"
      } else if lineage.lacks(known) {
        reason = "this member has committed writes that the leader lacks, up to offset \(known.offset) of epoch \(known.historyEpoch)"
      }
    }
    let alarm: String? = reason.map {
      "\($0). It keeps them and does not follow. TERN DISCARD sets them aside and follows; TERN RECOVER continues the cluster from them"
    }
    if let alarm, alarm != ancestry.alarm { log(.warning, "ALARM: \(alarm)") }
    ancestry.alarm = alarm
    return alarm
  }
}
