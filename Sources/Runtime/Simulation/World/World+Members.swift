internal import TernNode
import TernQuorum
internal import TernReplication

/// The members, and their changes by an operator while the cluster runs.
extension World {
  /// The memberships that an election may use: the newest that a quorum has acknowledged, and all later changes that
  /// any node knows.
  var countingMemberships: [QuorumMembership] {
    guard let settled = ledger.members else { return [] }
    var memberships = [settled]
    for membership in nodes.compactMap(\.membership)
    where membership.version > settled.version && !memberships.contains(membership) {
      memberships.append(membership)
    }
    return memberships
  }

  /// Whether enough members remember their data for an election to find all acknowledged writes.
  func isSpared(_ membership: QuorumMembership, _ remembers: (SimulatedNode) -> Bool) -> Bool {
    let remembering = nodes.count { node in
      node.memberName.map { membership.names.contains($0) } == true && remembers(node)
    }
    return remembering >= membership.answersNeeded
  }

  /// The leader of the newest epoch among the nodes that accept orders.
  var presentLeader: (node: SimulatedNode, epoch: UInt64, members: QuorumMembership)? {
    var leader: (node: SimulatedNode, epoch: UInt64, members: QuorumMembership)?
    for node in nodes where node.isUp && asleep[node.host] == nil {
      guard let machine = node.core?.quorum?.machine, case .leading(let epoch, _) = machine.role,
        epoch > leader?.epoch ?? 0
      else { continue }
      leader = (node, epoch, machine.membership)
    }
    return leader
  }

  /// An operator gives a stand-by a seat. The leader then takes that of another voter.
  func memberOrder() {
    guard let (leader, _, members) = presentLeader else { return }
    let spares: [MemberName] = nodes.filter(\.isUp).compactMap(\.memberName)
    guard let name: MemberName = spares.filter({ !members.names.contains($0) }).randomElement(using: &random) else {
      return
    }
    count(.memberOrder)
    note("order to \(leader.name): TERN MEMBERS ADD \(name)")
    leader.take(["TERN", "MEMBERS", "ADD", name])
  }
}
