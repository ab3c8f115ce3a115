internal import TernEngine
package import TernQuorum
internal import TernReplication

/// What a member knows about the origin of its data. It is in the log's markers and beats, and in RDB files.
struct Ancestry {
  /// nil until a leader's marker has one.
  var lineage: Lineage?
  /// The data are known to be committed up to here.
  var committed: Int64 = -1
  /// Of the leader that has last welcomed this member.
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
extension NodeCore {
  /// The identity of the cluster that the data are from.
  package var clusterID: String? { quorum?.ancestry.lineage?.cluster }

  /// The log was once on disk up to here. If the loaded data end before that, they are from another time or another member.
  package func noteSealed(_ position: QuorumPosition) { quorum?.loaded.sealed = position }

  /// Why following a leader with this lineage would destroy committed writes; nil if it would not.
  func objection(toLeaderWith lineage: Lineage?) -> String? {
    guard let quorum else { return nil }
    quorum.ancestry.leader = lineage
    let known: QuorumPosition = QuorumPosition(historyEpoch: quorum.historyEpoch, offset: quorum.ancestry.committed)
    var reason: String?
    if let lineage, known.historyEpoch > 0, known.offset >= 0 {
      if lineage.isForeign(to: quorum.ancestry.lineage?.cluster, historyEpoch: known.historyEpoch) {
        reason =
          "this member has the data of the cluster \(quorum.ancestry.lineage?.cluster ?? ""), and the leader those of \(lineage.cluster)"
      } else if lineage.lacks(known) {
        reason = "this member has committed writes that the leader lacks, up to offset \(known.offset) of epoch \(known.historyEpoch)"
      }
    }
    let alarm: String? = reason.map {
      "\($0). It keeps them and does not follow. TERN DISCARD sets them aside and follows; TERN RECOVER continues the cluster from them"
    }
    if let alarm, alarm != quorum.ancestry.alarm { log(.warning, "ALARM: \(alarm)") }
    quorum.ancestry.alarm = alarm
    return alarm
  }

  /// `TERN DISCARD`. Returns false if there is no alarm.
  func discardOwnData() -> Bool {
    guard let quorum, quorum.ancestry.alarm != nil else { return false }
    log(.warning, "TERN DISCARD: this member's data will be replaced by its leader's")
    quorum.ancestry = Ancestry()
    obey { $0.leaveHistory("its data were discarded") }
    return true
  }

  /// A full sync is about to replace the data. The files are set aside unless the new data certainly contain them.
  func keepDataThatMayBeUnique() {
    guard quorum != nil || !configuration.ternCluster.isEmpty, !holdsNothing || hasMadeRoom else { return }
    if let quorum, !isMixed, syncs.divergence == nil, let leader = quorum.ancestry.leader,
      leader.cluster == quorum.ancestry.lineage?.cluster,
      leader.continues(QuorumPosition(historyEpoch: quorum.historyEpoch, offset: engine.log.endOffset))
    {
      return
    }
    effects.append(.inspect(.setAside(reason: "a full sync replaces them, and they may have writes that the new data lack")))
  }
}
