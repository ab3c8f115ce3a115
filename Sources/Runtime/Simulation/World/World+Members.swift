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
    let majority = membership.version > .configured ? membership.names.count / 2 + 1 : 1
    return remembering >= max(majority, membership.names.count - membership.copies + 1)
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

  /// One change: a member goes, or a spare node comes. Not below three, and to no list of which too few remember.
  func memberOrder() {
    guard !isChangingMembers, let (leader, epoch, members) = presentLeader else { return }
    let spares = nodes.filter { node in
      node.isUp && asleep[node.host] == nil && node.memberName.map { !members.names.contains($0) } == true
    }
    let others = members.names.filter { $0 != leader.memberName }
    let removes = members.names.count > 3 && (spares.isEmpty || Bool.random(using: &random))
    if removes, let name = others.randomElement(using: &random) {
      return change(.remove(name), epoch)
    }
    guard let spare = spares.randomElement(using: &random), let name = spare.memberName else { return }
    // A new member first has to follow, as the documentation says. For one that already does, the order changes
    // nothing.
    isChangingMembers = true
    note("\(spare.name) is to follow \(leader.name) in epoch \(epoch), and to be a member")
    spare.take(["TERN", "FENCE", "\(epoch)"], asSentinel: true)
    after(Int64.random(in: 20...300, using: &random)) { world in
      guard world.faults.memberOrderPeriod > 0, spare.isUp, world.asleep[spare.host] == nil else {
        world.isChangingMembers = false
        return
      }
      spare.take(["TERN", "FOLLOW", "\(epoch)", leader.address, "\(leader.port)"], asSentinel: true)
      world.after(Int64.random(in: 100...1_500, using: &world.random)) { world in
        world.isChangingMembers = false
        if world.faults.memberOrderPeriod > 0 { world.change(.add(name), epoch) }
      }
    }
  }

  private func change(_ change: QuorumMembership.Change, _ epoch: UInt64) {
    guard let (leader, present, members) = presentLeader, present == epoch else { return }
    var names = members.names
    let words: [String]
    switch change {
    case .add(let name):
      names.append(name)
      words = ["ADD", name]
    case .remove(let name):
      names.removeAll { $0 == name }
      words = ["REMOVE", name]
    }
    let more = members.copies - (members.names.count / 2 + 1)
    let version = QuorumMembership.Version(epoch: present, number: members.version.number + 1)
    let new = QuorumMembership(version: version, names: names, copies: names.count / 2 + 1 + more)
    guard !faults.sparesQuorum || isSpared(new, \.remembers) else { return }
    count(.memberOrder)
    note("order to \(leader.name): TERN MEMBERS \(words.joined(separator: " "))")
    leader.take(["TERN", "MEMBERS"] + words)
  }
}
