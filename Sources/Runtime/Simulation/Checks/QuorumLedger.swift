internal import TernEngine
internal import TernNode
package import TernQuorum
import TernReplication

/// Checks at every step that the members of a quorum keep the protocol's promises:
///
/// - there is one cluster, and an epoch has one leader;
/// - everything that one leader has committed is in the log of each later one: all committed logs are prefixes of one
///   sequence of bytes;
/// - a node that leads or answers a fence has its promise on disk;
/// - nobody leads while the leader of a lower epoch holds a lease, with which it answers reads;
/// - a member with a valid read lease has all that anybody takes for committed, and nobody leads a later epoch;
/// - an instance with `tern-votes no` neither leads nor gets a seat;
/// - a node whose disk has everything that it acknowledged starts trusted;
/// - only the log changes a follower's data, and no comparison finds a difference (`ObservedData`);
/// - no member has committed writes that its leader lacks, unless more have forgotten than the protocol survives.
package struct QuorumLedger {
  /// The leader of each epoch, and its incarnation.
  package private(set) var leaders: [UInt64: (host: Int, incarnation: Int)] = [:]
  /// The committed log, from `start` on.
  private var bytes: [UInt8] = []
  private var start: Int64 = -1
  package private(set) var violations: [String] = []
  /// The newest members that a quorum has acknowledged; nil in a world without one.
  package internal(set) var members: QuorumMembership?
  /// Elections in which too few remembered (the design's disaster rule).
  package private(set) var disasters = 0
  /// Nodes that refused to start, or whose files failed, although no disk was damaged.
  package private(set) var refusedStarts = 0
  /// A test has changed a member's data outside the log, so comparisons are expected to find differences.
  var hasDamagedData: Bool = false
  /// The identity of the `tern-join` cluster that has committed.
  var cluster: String?
  /// The scene causes alarms on purpose, and answers them itself.
  var expectsAlarms: Bool = false

  package var committedEnd: Int64 { start + Int64(bytes.count) }

  mutating func noteDisaster() {
    disasters += 1
    bytes = []
    start = -1
  }

  mutating func noteRefusedStart(_ text: String) {
    refusedStarts += 1
    violations.append(text)
  }

  mutating func note(leader host: Int, _ incarnation: Int, of epoch: UInt64) {
    if let other = leaders[epoch], other != (host, incarnation) {
      violations.append("epoch \(epoch) has two leaders: node-\(other.host) and node-\(host)")
    }
    leaders[epoch] = (host, incarnation)
  }

  mutating func note(_ violation: String) { violations.append(violation) }

  /// A leader has committed `piece`, which ends its committed log.
  mutating func commit(_ piece: [UInt8], from offset: Int64, by name: String, epoch: UInt64) {
    guard start >= 0, offset >= start, offset <= committedEnd else {
      // The first part, or one that is too far from the known ones for a comparison.
      start = offset
      bytes = piece
      return
    }
    let overlap = min(Int(committedEnd - offset), piece.count)
    let at = Int(offset - start)
    if let different = (0..<overlap).first(where: { bytes[at + $0] != piece[$0] }) {
      violations.append(
        """
        \(name), leader of epoch \(epoch), has committed another log from offset \(offset + Int64(different)) on \
        than leaders before it
        """
      )
    }
    bytes.append(contentsOf: piece[overlap...])
  }
}

/// How much of one incarnation of a node has been checked.
struct CheckedIncarnation {
  var role = QuorumMachine.Role.idle
  var epoch: UInt64 = 0
  var committed: Int64 = -1
  /// The membership that it uses, and where its log ended when it began to.
  var members: QuorumMembership.Version?
  var membersEnd: Int64 = -1
  var isAlarmed: Bool = false
}

extension World {
  func noteRefusedStart(_ name: String, _ reason: String) {
    note("\(name) does not start: \(reason)")
    ledger.noteRefusedStart("\(name) does not start: \(reason)")
  }

  /// After each event of a node.
  func checkAfterEvent(_ node: SimulatedNode, _ core: NodeCore) {
    guard let machine = core.quorum?.machine else { return }
    checkLog(of: node, core)
    node.checkReadLeases()
    node.checkData(core)
    if node.checked.role != machine.role {
      node.checked.role = machine.role
      ambush(node)
    }
    if let alarm = core.quorum?.alarm, !node.checked.isAlarmed, !ledger.expectsAlarms {
      if ledger.disasters == 0 { ledger.note("\(node.name) raises an alarm: \(alarm)") }
      // An operator accepts the loss.
      after(100) { _ in node.take(["TERN", "DISCARD"]) }
    }
    node.checked.isAlarmed = core.quorum?.alarm != nil
    guard case .leading(let epoch, _) = machine.role else { return }
    if node.checked.epoch != epoch {
      node.checked = CheckedIncarnation(role: machine.role, epoch: epoch)
      note("\(node.name) leads epoch \(epoch) from offset \(machine.logEnd)")
      ledger.note(leader: node.host, node.incarnation, of: epoch)
      if !node.votes { ledger.note("\(node.name) leads, although it does not vote") }
      let promised = node.storedPromise?.epoch ?? 0
      if promised < epoch { ledger.note("\(node.name) leads epoch \(epoch), and its disk has promised \(promised)") }
      for other in nodes {
        guard let older = other.core?.quorum?.machine, case .leading(let lower, _) = older.role, lower < epoch,
          older.holdsLease(now: other.steadyTime)
        else { continue }
        ledger.note("\(node.name) leads epoch \(epoch), and \(other.name) holds the lease of epoch \(lower)")
      }
    }
    if node.checked.members != machine.membership.version {
      node.checked.members = machine.membership.version
      node.checked.membersEnd = machine.logEnd
      let seated: Set<MemberName> = Set(machine.membership.names).subtracting(ledger.members?.names ?? [])
      for other in nodes where other.isUp && !other.votes && seated.contains(other.memberName ?? "") {
        ledger.note("\(other.name) has got a seat, although it does not vote")
      }
    }
    if let committed = machine.committed, committed >= node.checked.membersEnd, let known = ledger.members,
      machine.membership.version > known.version
    {
      ledger.members = machine.membership
      note("members are now \(machine.membership.names.joined(separator: " "))")
    }
    guard let committed = machine.committed, committed > node.checked.committed else { return }
    if node.configuration.isMember, let cluster = core.clusterID {
      if ledger.cluster ?? cluster != cluster { ledger.note("\(node.name) leads a second cluster") }
      ledger.cluster = cluster
    }
    // The first time, compares everything that is there; later only new bytes.
    let from =
      node.checked.committed < 0
      ? core.engine.log.startOffset : max(node.checked.committed, core.engine.log.startOffset)
    node.checked.committed = committed
    guard from < committed, let bytes = core.engine.log.bytes(from: from, limit: Int(committed - from)) else { return }
    ledger.commit(bytes, from: from, by: node.name, epoch: epoch)
  }

  /// Nodes at the same offset of the same history must have the same data; returns contradictions.
  package func digestConflicts() -> [String] {
    var conflicts: [String] = []
    let candidates = nodes.compactMap { node in node.core.map { (node, $0) } }.filter {
      $0.1.engine.log.isActive && $0.1.loading == nil
    }
    var digests: [Int: [UInt8]] = [:]
    func digest(_ i: Int) -> [UInt8] {
      if let known = digests[i] { return known }
      let digest = candidates[i].0.digest
      digests[i] = digest
      return digest
    }
    for (i, (node, core)) in candidates.enumerated() {
      for (j, (other, otherCore)) in candidates.enumerated().dropFirst(i + 1)
      where core.history.replid == otherCore.history.replid
        && core.engine.log.endOffset == otherCore.engine.log.endOffset
        && digest(i) != digest(j)
      {
        let keys = node.differences(from: other).prefix(3).joined(separator: "; ")
        conflicts.append(
          "\(node.name) and \(other.name) differ at offset \(core.engine.log.endOffset) of one history: \(keys)")
      }
    }
    return conflicts
  }
}
