internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Sends and answers *heartbeats*, which renew a leader's lease and tell the followers its commit offset. Heartbeats
/// travel in the replication stream but are not written to the log, so neither purpose depends on a disk.
///
///     REPLCONF TERN-BEAT end time committed leaseEnd        the heartbeat, sent between two transactions
///     REPLCONF TERN-BEAT end time hasReplicas               the follower's answer, which grants a lease
///
/// `end` is the end offset of the leader's log. `time` and `leaseEnd` are milliseconds of the leader's steady clock.
///
/// A *beat*, in contrast, is a log entry that holds the commit offset, so that the files record what is committed (rule
/// 12). The leader appends a beat only after new commits.
///
/// Everything here runs under the node's lock.
extension NodeCore {
  /// The first bytes of an encoded heartbeat. An encoded `LeaseNotice` begins with the same bytes.
  private static let heartbeatPrefix: [UInt8] = Array("*6\r\n$8\r\nREPLCONF\r\n$9\r\nTERN-".utf8)
  /// The first bytes of an encoded `LeaseNotice` that also carries an `IDClass`, and therefore has two more arguments.
  private static let grantPrefix: [UInt8] = Array("*8\r\n$8\r\nREPLCONF\r\n$9\r\nTERN-HOLD".utf8)

  /// A number that keeps changing as long as a quorum answers the leader. Only its changes are meaningful.
  var quorumProgress: Int64? { leads ? reportedLeaseEnd : quorum?.following.progress }

  /// The end of the lease as heartbeats report it, at most one lease period from now. Without that cap, the value would
  /// never change for the only voter of a cluster, whose lease is endless.
  private var reportedLeaseEnd: Int64 {
    quorum.map { min($0.leadership.leaseEnd, steadyTime + $0.configuration.leaseMilliseconds) } ?? .min
  }

  // MARK: leader

  /// Schedules a heartbeat for each connected member, and appends a beat to the log if one is needed.
  func sendHeartbeats() {
    guard let quorum else { return }
    if quorum.point.needsBeat(dataEnd: dataEnd) { appendBeat() }
    for id in quorum.leadership.members.keys.sorted() { perform(downstream.scheduleHeartbeat(for: id)) }
  }

  /// Returns the lease notice and the heartbeat that are due on the member's connection `id`, or nil if neither is due.
  /// They belong in the member's stream after the log up to the offset `upTo`.
  func takeHeartbeat(for id: Int) -> (bytes: [UInt8], upTo: Int64)? {
    let notice: [UInt8] = takeLeaseNotice(for: id)
    let end: Int64 = downstream.logEnd
    guard let quorum, downstream.takeHeartbeat(for: id) else { return notice.isEmpty ? nil : (notice, end) }
    let committed: Int64 =
      quorum.plants.has(.tellsStoredOffset) ? quorum.machine?.storedByQuorum ?? -1 : quorum.point.committed
    let heartbeat: [UInt8] = RESPCommand.encode(
      "REPLCONF", "TERN-BEAT", "\(end)", "\(steadyTime)", "\(committed)", "\(max(reportedLeaseEnd, -1))")
    return (notice + heartbeat, end)
  }

  /// Handles a member's answer to a heartbeat, which may extend this leader's lease.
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

  /// Handles a heartbeat from the leader: records its commit offset, and sends the answer that grants it a lease.
  func answerHeartbeat(_ call: Call) throws(CommandError) {
    guard let quorum else { return }
    stream.hasHeartbeats = true
    quorum.takeReport(committed: try call.integer(4), leaseEnd: try call.integer(5))
    let now: Int64 = steadyTime
    guard quorum.machine?.acknowledgement(now: now) != nil else { return }
    let hasReplicas: String = downstream.replicas.isEmpty ? "0" : "1"
    let answer: [UInt8] = RESPCommand.encode("REPLCONF", "TERN-BEAT", call.text(2), call.text(3), hasReplicas)
    effects.append(.sendPrimary(link: upstream.link, takeSeatMessage() + answer + makeLeaseRequest()))
  }

  /// Appends complete commands from the leader's stream to this follower's log. It leaves out heartbeats, lease notices
  /// and the messages of a data comparison, which are not part of the leader's log either.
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
    // Readers of the log are woken even if nothing was appended, because a heartbeat may have advanced the commit
    // offset that they wait for.
    logGrew()
    applyLeaseNotices()
    noteSynced()
    if let quorum, quorum.following.lastAcknowledgement.offset < 0 { acknowledgeFile() }
  }
}
