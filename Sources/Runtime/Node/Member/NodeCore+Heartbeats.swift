internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Renews a leader's lease and spreads its commit offset without writing to the log, so that neither depends on a disk.
///
///     REPLCONF TERN-BEAT end time committed leaseEnd        in the stream, between two transactions
///     REPLCONF TERN-BEAT end time hasReplicas               the answer, which grants a lease
///
/// `end` is that of the leader's log, and the times are those of its steady clock. A *beat* in the log follows only new
/// commits, so that the files know what is committed (rule 12). Members of earlier releases get beats all the time.
extension NodeCore {
  /// Also that of a `LeaseNotice`.
  private static let heartbeatPrefix: [UInt8] = Array("*6\r\n$8\r\nREPLCONF\r\n$9\r\nTERN-".utf8)
  /// How a notice begins that also carries an `IDClass`.
  private static let grantPrefix: [UInt8] = Array("*8\r\n$8\r\nREPLCONF\r\n$9\r\nTERN-HOLD".utf8)

  /// Keeps changing while a quorum answers the leader; nil in mixed company.
  var quorumProgress: Int64? { isMixed ? nil : leads ? reportedLeaseEnd : quorum?.following.progress }

  /// The only voter of a cluster has an endless lease.
  private var reportedLeaseEnd: Int64 {
    quorum.map { min($0.leadership.leaseEnd, steadyTime + $0.configuration.leaseMilliseconds) } ?? .min
  }

  // MARK: leader

  func sendHeartbeats() {
    guard let quorum else { return }
    let members: [Int] = quorum.leadership.members.keys.sorted()
    if quorum.point.needsBeat(dataEnd: dataEnd) || members.contains(where: { downstream.needsLoggedBeats($0) }) {
      appendBeat()
    }
    for id in members { perform(downstream.scheduleHeartbeat(for: id)) }
  }

  /// The next part of a member's stream, if a heartbeat or a notice is due.
  func takeHeartbeat(for id: Int) -> (bytes: [UInt8], upTo: Int64)? {
    let (notice, end): ([UInt8], Int64) = (takeLeaseNotice(for: id), downstream.logEnd)
    guard let quorum, downstream.takeHeartbeat(for: id) else { return notice.isEmpty ? nil : (notice, end) }
    let committed: Int64 =
      quorum.plants.has(.tellsStoredOffset) ? quorum.machine?.storedByQuorum ?? -1 : quorum.point.committed
    return (
      notice
        + RESPCommand.encode(
          "REPLCONF", "TERN-BEAT", "\(end)", "\(steadyTime)", "\(committed)", "\(max(reportedLeaseEnd, -1))"), end
    )
  }

  func takeHeartbeatAnswer(_ call: Call) throws(CommandError) {
    let id: Int = Int(call.session.id)
    guard let quorum, let member: MemberName = quorum.leadership.members[id] else {
      throw ReplicationCommands.notMember
    }
    let end: Int64 = try call.integer(2)
    let time: Int64 = try call.integer(3)
    downstream.heartbeatAnswered(by: id, hasReplicas: try call.integer(4) != 0)
    let now: Int64 = steadyTime
    quorum.machine?.heartbeatAnswered(by: member, sentAt: time, logEnd: end, now: now)
    quorum.refreshLease()
    publishStanding()
  }

  // MARK: follower

  func answerHeartbeat(_ call: Call) throws(CommandError) {
    guard let quorum else { return }
    stream.hasHeartbeats = true
    quorum.takeReport(committed: try call.integer(4), leaseEnd: try call.integer(5))
    let now: Int64 = steadyTime
    guard quorum.machine?.acknowledgement(now: now) != nil else { return }
    let hasReplicas: String = downstream.replicas.isEmpty ? "0" : "1"
    let answer: [UInt8] = RESPCommand.encode("REPLCONF", "TERN-BEAT", call.text(2), call.text(3), hasReplicas)
    effects.append(.sendPrimary(link: upstream.link, answer + makeLeaseRequest()))
  }

  /// Appends whole commands of the stream to the log, except for heartbeats and messages of a comparison.
  func logWithoutHeartbeats(_ commands: UnsafeRawBufferPointer) {
    var start: Int = 0
    while start < commands.count {
      let end: Int = ReplyScan.end(of: commands, from: start) ?? commands.count
      let command: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: commands[start..<end])
      let isSignal: Bool = command.starts(with: Self.heartbeatPrefix) || command.starts(with: Self.grantPrefix)
      if isSignal || command.starts(with: ComparisonMessage.prefix) {
        upstream.streamExpanded(wire: command.count, raw: 0, link: upstream.link)
      } else {
        engine.log.append(command)
      }
      start = end
    }
    // Readers of the log also wait for the commit offset.
    logGrew()
    applyLeaseNotices()
    noteSynced()
    if let quorum, quorum.following.lastAcknowledgement.offset < 0 { acknowledgeFile() }
  }
}
