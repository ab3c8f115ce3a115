internal import TernEngine
internal import TernNode
internal import TernQuorum
internal import TernReplication
internal import TernSentinel

/// Redis's layout from plain configuration files: a primary, its replicas and sentinels, which form a quorum by
/// themselves.
package struct WatchedGroup {
  private let world: World

  package init(in world: World) { self.world = world }

  /// Starts `setup.members` nodes, of which the first is the primary, and the sentinels.
  package func start(_ setup: QuorumSetup) {
    world.watchesGroups = true
    for index in 0..<setup.members + setup.observers {
      let text: String = """
        port 6379
        dir /data
        \(index == 0 ? "" : "replicaof \(World.address(0)) 6379")
        \(index < setup.members ? "" : "replica-priority 0")
        repl-diskless-sync-delay 0
        repl-timeout 5
        repl-ping-replica-period 1
        repl-backlog-size \(setup.backlogBytes)
        shutdown-timeout 3
        \(setup.storage == .snapshots ? "save 1 1" : "save \"\"")
        appendonly \(setup.storage == .snapshots ? "no" : "yes")
        appendfsync \(setup.storage == .always ? "always" : "everysec")
        auto-aof-rewrite-min-size 20000
        """
      guard let configuration = try? Configuration.parse(text.utf8, environment: ConfigurationEnvironment()) else {
        return world.note("the configuration is refused: \(text)")
      }
      let node = SimulatedNode(world, host: world.processes.count, name: "node-\(index)", configuration: configuration)
      node.plants = setup.plants
      world.processes.append(node)
    }
    setup.addSentinels(to: world)
    for process in world.processes { process.start() }
  }

  /// Whether no acknowledged write is lost, and the group can go on, after a crash of `hosts`.
  ///
  /// A write may be on only two members, so at most one may forget. A lost disk also takes a member's id, for which an
  /// election may wait for ever, so that happens only to a group at rest.
  func survives(crashOf hosts: [Int], wiped: Set<Int>) -> Bool {
    // Without its directory, the first node is a new primary until somebody reaches it: see KnownLimitations.md.
    if wiped.contains(0), world.settledPrimary?.host == 0 { return false }
    let forgetting: [SimulatedNode] = world.nodes.filter { node in
      guard node.configuration.mayFollowAsMember else { return false }
      return hosts.contains(node.host) ? wiped.contains(node.host) || !node.remembersWhenDown : !node.remembers
    }
    guard forgetting.contains(where: { hosts.contains($0.host) }) else { return true }
    let isAtRest: Bool = world.cuts.isEmpty && world.asleep.isEmpty && world.absences.isEmpty && world.isGuarded
    let hasOtherCopy: Bool = world.settledPrimary?.membership?.copies == 2
    return forgetting.count == 1 && isAtRest && hasOtherCopy && (wiped.isEmpty || world.faults.sentinelWipeShare == 0)
  }

  /// Whether the node follows another replica, and no sentinel knows it. As in Redis, it then stays there.
  fileprivate func isHidden(_ node: SimulatedNode) -> Bool {
    guard let source: String = node.core?.primaryEndpoint?.host, let primary: SimulatedNode = world.settledPrimary
    else { return false }
    let known: [MonitoredInstance] = world.sentinels.flatMap { $0.core?.groups.first?.replicas ?? [] }
    return source != World.address(primary.host) && !known.contains { $0.address.host == World.address(node.host) }
  }

  /// Gives a replica priority 0 for a while.
  func changeReplicaPriority() {
    let replicas: [SimulatedNode] = world.nodes.filter {
      $0.core?.isConnectedToPrimary == true && $0.configuration.mayFollowAsMember && !world.isAsleep($0.host)
    }
    guard let node: SimulatedNode = replicas.randomElement(using: &world.random) else { return }
    world.count(.seatChange)
    world.noteFault("\(node.name) gets priority 0")
    node.take(["CONFIG", "SET", "replica-priority", "0"])
    restorePriority(of: node, after: Int64.random(in: 50...4_000, using: &world.random))
  }

  private func restorePriority(of node: SimulatedNode, after delay: Int64) {
    world.after(delay) { world in
      guard !world.isAsleep(node.host) else { return restorePriority(of: node, after: 100) }
      node.take(["CONFIG", "SET", "replica-priority", "100"])
    }
  }
}

extension World {
  /// Whether all running nodes that may be members are members, and all running sentinels have the primary's record.
  package var isGuarded: Bool {
    guard let core: NodeCore = settledPrimary?.core, let machine: QuorumMachine = core.quorum?.machine else {
      return false
    }
    let eligible: [SimulatedNode] = nodes.filter {
      $0.core?.configuration.mayFollowAsMember == true && !WatchedGroup(in: self).isHidden($0)
    }
    let names: [MemberName] = eligible.compactMap { $0.core?.quorum?.configuration.own }.sorted()
    guard machine.mayChangeMembers, names.count == eligible.count, machine.membership.sets == [names] else {
      return false
    }
    return eligible.allSatisfy(\.remembers)
      && sentinels.allSatisfy { !$0.isUp || $0.core?.groups.first?.record?.latest.epoch == machine.epoch }
  }
}
