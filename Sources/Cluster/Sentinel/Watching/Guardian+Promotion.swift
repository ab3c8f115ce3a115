import TernQuorum
import TernWire

/// Makes the winner of a fence or of a renewal the leader. A group with a list of members uses this, too.
extension Guardian {
  func announceSelection(
    of ref: InstanceRef, _ answer: FenceAnswer, grounds: Election<InstanceID>.Grounds, _ context: inout SentinelContext
  ) {
    let reason =
      switch grounds {
      case .quorum: "history epoch \(answer.position.historyEpoch), offset \(answer.position.offset)"
      case .firstStart: "first start, all members are blank"
      case .disaster: "too few members remember for certain; writes since the last sync to disk may be lost"
      case .forced: "forced; acknowledged writes may be lost"
      }
    group.event(.warning, "+selected-slave", ref, " #\(reason)", &context)
    if group[ref].replication.priority == 0 {
      context.log(.warning, "\(group.describe(ref, context)) has priority 0 but the most data, and is promoted")
    }
  }

  /// Sends the command that makes the winner the leader of the failover's epoch.
  mutating func orderToLead(
    _ ref: InstanceRef, by words: [String], _ failover: Failover, _ context: inout SentinelContext
  ) {
    group.enter(.promotion(group[ref].id), context)
    guard group.send(words, to: ref, .promotion(epoch: failover.epoch), &context) else {
      return group.abortFailover(
        "-failover-abort-slave-timeout", because: "the connection to the chosen member is lost", &context)
    }
    if failover.mode != .renewal { group.event(.notice, "+failover-state-wait-promotion", ref, &context) }
  }
}
