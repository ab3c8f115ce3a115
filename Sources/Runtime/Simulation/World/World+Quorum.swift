internal import TernEngine
internal import TernNode
package import TernQuorum
internal import TernReplication
internal import TernSentinel

/// A cluster with a quorum.
package struct QuorumSetup: Sendable {
  /// The persistence of the nodes.
  package enum Storage: String, CaseIterable, Sendable {
    /// RDB files now and then: a member that crashes has forgotten something.
    case snapshots
    /// `appendonly yes`, `appendfsync everysec`: the same, with more of the log.
    case everysec
    /// `appendonly yes`, `appendfsync always`: an acknowledgement means "on disk".
    case always
  }

  package var members = 3
  /// Further instances, which are stand-bys.
  package var spares = 0
  package var sentinels = 3
  /// Replicas that are not members, like a real Redis: they follow, but do not count.
  package var observers = 0
  package var storage = Storage.snapshots
  /// `tern-lease`, `tern-quorum-timeout`, `down-after-milliseconds`, all in milliseconds.
  package var lease = 300
  package var timeout = 2_000
  package var downAfter = 600
  /// Whether the members replace a silent leader after `downAfter`. Otherwise the sentinels usually come first.
  package var electsEarly: Bool = false
  /// `tern-forward`
  package var forwards: Bool = false
  package var backlogBytes = 1 << 20
  /// No full sync fits beside the data of a member.
  package var isShortOfMemory: Bool = false
  /// Rules that all nodes and sentinels break.
  package var plants: QuorumPlants = []

  package init() {}
}

extension World {
  /// Founds a cluster with `tern-join`, whose first node leads. Then starts the observers and the sentinels.
  package func startQuorumCluster(_ setup: QuorumSetup) {
    ledger.members = .unknown
    func add(_ name: String) {
      let text = """
        port 6379
        dir /data
        tern-join service
        tern-size \(setup.members)
        tern-replace-after 2000
        tern-election-timeout \(setup.electsEarly ? setup.downAfter : 4 * setup.downAfter)
        tern-forward \(setup.forwards ? "yes" : "no")
        tern-lease \(setup.lease)
        tern-quorum-timeout \(setup.timeout)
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
        return note("the configuration is refused: \(text)")
      }
      let node = SimulatedNode(self, host: processes.count, name: name, configuration: configuration)
      node.plants = setup.plants
      if setup.isShortOfMemory { (node.memoryBytes, node.diesWithoutMemory) = (1, false) }
      processes.append(node)
    }
    for i in 0..<setup.members { add("node-\(i)") }
    for i in 0..<setup.spares { add("spare-\(i)") }
    foundCluster(of: nodes, size: setup.members)
    for i in 0..<setup.observers {
      var configuration = Configuration()
      configuration.replDisklessSyncDelay = 0
      configuration.replTimeout = 5
      configuration.replicaof = ReplicationSource(.init(host: World.address(0), port: 6379))
      processes.append(SimulatedNode(self, host: processes.count, name: "observer-\(i)", configuration: configuration))
    }
    setup.addSentinels(to: self)
    for process in processes where !process.isUp { process.start() }
  }

  private func foundCluster(of instances: [SimulatedNode], size: Int) {
    guard let first: SimulatedNode = instances.first else { return }
    let hosts: [Int] = instances.map(\.host)
    discovery = { _ in hosts }
    // The stand-bys start later, so that the first node is a voter.
    for node in instances.prefix(size) { node.start() }
    for _ in 0..<200 where workingLeader !== first || !first.remembers {
      run(for: 100)
      if let leader: SimulatedNode = workingLeader, leader !== first, let name: MemberName = first.memberName {
        leader.take(["TERN", "HANDOVER", name])
      }
    }
  }
}

extension QuorumSetup {
  /// Adds the sentinels, which monitor the first host, without starting them.
  func addSentinels(to world: World) {
    for i in 0..<sentinels {
      let sentinel = SimulatedSentinel(
        world, host: world.processes.count, name: "sentinel-\(i)",
        directives: [
          "sentinel monitor mymaster \(World.address(0)) 6379 \(sentinels / 2 + 1)",
          "sentinel down-after-milliseconds mymaster \(downAfter)", "sentinel failover-timeout mymaster 6000",
        ])
      sentinel.plants = plants
      world.processes.append(sentinel)
    }
  }
}
