package import TernQuorum
import TernWire

/// The sentinel in a member's process learns the leader and the instances from that member, and passes them on to
/// clients.
extension SentinelCore {
  package mutating func adopt(_ view: GroupView, ofMaster name: String, now: Int64) {
    guard let g = groupIndex(name) else { return }
    begin(now)
    let old: GroupView = context.settings.ownGroup
    context.settings.ownGroup = view
    context.settings.departures.note(view, after: old)
    if let own = view.own { context.settings.announceIP = own.host }
    groups[g].adopt(view, after: old, &context)
    finish()
  }
}

extension MonitoredGroup {
  fileprivate mutating func adopt(_ view: GroupView, after old: GroupView, _ context: inout SentinelContext) {
    guard view.membersElect else { return touch() }
    let nodes: [ServerAddress] = view.nodes + (view.own.map { [$0] } ?? [])
    // The first primary is this node's own address from before it knew how the others reach it.
    let former: SentinelAddress = primary.address
    let isFormerKnown: Bool = nodes.contains { context.address(host: $0.host, port: $0.port).isSame(as: former) }
    if view.leader == nil, configEpoch == 0, !isFormerKnown, let own = view.own {
      switchPrimary(to: context.address(host: own.host, port: own.port), &context)
    }
    if let leader = view.leader, view.epoch >= configEpoch, view.epoch > failover?.epoch ?? 0 {
      let address: SentinelAddress = context.address(host: leader.host, port: leader.port)
      if view.epoch > context.currentEpoch { raiseEpoch(to: view.epoch, &context) }
      if view.epoch > configEpoch { context.saveState() }
      (configEpoch, failover) = (view.epoch, nil)
      if primary.address.isSame(as: address) {
        (primary.member.idleSince, primary.info.isWanted) = (nil, true)
      } else {
        adoptPrimary(at: address, from: .primary, &context)
      }
    }
    if !isFormerKnown { removeReplica(at: former, &context) }
    for gone in old.nodes + (old.own.map { [$0] } ?? []) where !nodes.contains(gone) {
      removeReplica(at: context.address(host: gone.host, port: gone.port), &context)
    }
    for gone in old.sentinels where !view.sentinels.contains(gone) {
      let address: SentinelAddress = context.address(host: gone.host, port: gone.port)
      for runID in sentinels.filter({ $0.address.isSame(as: address) }).compactMap(\.runID) {
        _ = removeSentinel(runID: runID, &context)
      }
    }
    for node in nodes {
      if let added = addReplica(context.address(host: node.host, port: node.port), &context) {
        event(.notice, "+slave", added, &context)
      }
    }
    for new in view.sentinels {
      let address: SentinelAddress = context.address(host: new.host, port: new.port)
      guard !sentinels.contains(where: { $0.address.isSame(as: address) }) else { continue }
      addSentinel(address, runID: SentinelSeed.runID(MemberNames.countMax + Int(context.makeID())), &context)
    }
    touch()
  }
}
