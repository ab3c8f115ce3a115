internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Renews a leader's lease and spreads its commit offset without writing to the log, so that neither depends on a disk.
///
///     REPLCONF TERN-BEAT end time committed leaseEnd        in the stream, between two transactions
///     REPLCONF TERN-BEAT end time hasReplicas               the answer, which grants a lease
///
/// `end` is that of the leader's log, and the times are those of its steady clock. A *beat* in the log follows only new commits, so that
/// the files know what is committed (rule 12). Members of earlier releases get beats all the time.
struct Heartbeats {
  private static let prefix: [UInt8] = Array("*6\r\n$8\r\nREPLCONF\r\n$9\r\nTERN-BEAT\r\n".utf8)

  private let node: NodeCore
  private let quorum: QuorumNode

  init?(_ node: NodeCore) {
    guard let quorum: QuorumNode = node.quorum else { return nil }
    (self.node, self.quorum) = (node, quorum)
  }

  /// Keeps changing while a quorum answers the leader; nil in mixed company.
  var progress: Int64? { node.isMixed ? nil : node.leads ? leaseEnd : quorum.following.progress }

  /// The only voter of a cluster has an endless lease.
  private var leaseEnd: Int64 { min(quorum.leadership.leaseEnd, node.steadyTime + quorum.configuration.leaseMilliseconds) }

  // MARK: leader

  func send() {
    let members: [Int] = quorum.leadership.members.keys.sorted()
    let hasNewCommits: Bool = min(quorum.machine?.committed ?? -1, node.dataEnd) > quorum.leadership.loggedCommit
    if hasNewCommits || members.contains(where: { node.downstream.needsLoggedBeats($0) }) { node.appendBeat() }
    for id in members { node.perform(node.downstream.scheduleHeartbeat(for: id)) }
  }

  /// The next part of a member's stream, if a heartbeat is due.
  func take(for id: Int) -> (bytes: [UInt8], upTo: Int64)? {
    guard node.downstream.takeHeartbeat(for: id) else { return nil }
    let end: Int64 = node.downstream.logEnd
    let committed: Int64 = quorum.machine?.committed ?? -1
    return (RESPCommand.encode("REPLCONF", "TERN-BEAT", "\(end)", "\(node.steadyTime)", "\(committed)", "\(max(leaseEnd, -1))"), end)
  }

  func noteAnswer(_ call: Call) throws(CommandError) {
    let id: Int = Int(call.session.id)
    guard let member: MemberName = quorum.leadership.members[id] else { throw ReplicationCommands.notMember }
    let end: Int64 = try call.integer(2)
    let time: Int64 = try call.integer(3)
    node.downstream.heartbeatAnswered(by: id, hasReplicas: try call.integer(4) != 0)
    let now: Int64 = node.steadyTime
    quorum.machine?.heartbeatAnswered(by: member, sentAt: time, logEnd: end, now: now)
    quorum.refreshLease()
    node.snapshotEvents.standingChanged()
  }

  // MARK: follower

  func answer(_ call: Call) throws(CommandError) {
    node.stream.hasHeartbeats = true
    let committed: Int64 = try call.integer(4)
    quorum.following.note(committed: committed, leaseEnd: try call.integer(5))
    quorum.ancestry.committed = max(quorum.ancestry.committed, committed)
    let now: Int64 = node.steadyTime
    guard quorum.machine?.acknowledgement(now: now) != nil else { return }
    let hasReplicas: String = node.downstream.replicas.isEmpty ? "0" : "1"
    let answer: [UInt8] = RESPCommand.encode("REPLCONF", "TERN-BEAT", call.text(2), call.text(3), hasReplicas)
    node.effects.append(.sendPrimary(link: node.upstream.link, answer))
  }

  /// Appends whole commands of the stream to the log, except for the heartbeats among them.
  func log(_ commands: UnsafeRawBufferPointer) {
    var start: Int = 0
    while start < commands.count {
      let end: Int = ReplyScan.end(of: commands, from: start) ?? commands.count
      let command: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: commands[start..<end])
      if command.starts(with: Self.prefix) {
        node.upstream.streamExpanded(wire: command.count, raw: 0, link: node.upstream.link)
      } else {
        node.engine.log.append(command)
      }
      start = end
    }
    // Readers of the log also wait for the commit offset.
    node.logGrew()
    node.noteSynced()
    if quorum.following.lastAcknowledgement.offset < 0 { node.acknowledgeFile() }
  }
}
