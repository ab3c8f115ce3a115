internal import TernEngine
import TernQuorum

/// The origin of a member's data. It is in the log's markers and beats, and in RDB files.
struct Ancestry {
  /// nil until a leader's marker has one.
  var lineage: Lineage?
  /// The data are known to be committed up to here.
  var committed: Int64 = -1
  /// The lineage of the leader that has last welcomed this member.
  var leader: Lineage?
  /// Why this member does not follow its leader.
  var alarm: String?

  /// For an RDB file.
  var text: String? { lineage.map { "\($0.text) \(committed)" } }

  init(text: String = "") {
    let words: [Substring] = text.split(separator: " ")
    lineage = words.first.flatMap { Lineage($0) }
    committed = words.dropFirst().first.flatMap { Int64($0) } ?? -1
  }
}

/// Rule 12: a member never gives up what may be the only copy of a write.
extension QuorumNode {
  /// Why following a leader with this lineage would destroy committed writes; nil if it would not.
  func objection(toLeaderWith lineage: Lineage?) -> String? {
    ancestry.leader = lineage
    let known: QuorumPosition = QuorumPosition(historyEpoch: historyEpoch, offset: ancestry.committed)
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
