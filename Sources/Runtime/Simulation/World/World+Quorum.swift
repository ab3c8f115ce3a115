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
  /// Nodes that only their own list of members names; they do nothing until an operator adds them.
  package var spares = 0
  /// `tern-copies`; 0 for a majority.
  package var copies = 0
  package var sentinels = 3
  /// Replicas that are not members, like a real Redis: they follow, but do not count.
  package var observers = 0
  package var storage = Storage.snapshots
  /// `tern-lease`, `tern-quorum-timeout`, `down-after-milliseconds`, all in milliseconds.
  package var lease = 300
  package var timeout = 2_000
  package var downAfter = 600
  /// The members hold elections, too, with `downAfter` as their timeout.
  package var membersElect: Bool = false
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
  /// Starts only members and sentinels. There is no leader until the sentinels have fenced all members into an epoch.
  package func startQuorumCluster(_ setup: QuorumSetup) {
    let names = (0..<setup.members).map { "\(World.address($0)):6379" }
    ledger.members = QuorumMembership(names: names, copies: setup.copies)
    func start(_ name: String, _ list: [String]) {
      let own = "\(World.address(processes.count)):6379"
      let list = list.contains(own) ? list : list + [own]
      // A spare node that knows only itself would elect itself.
      let elects: Bool = setup.membersElect && list.count > 1
      let text = """
        port 6379
        dir /data
        tern-durability quorum
        tern-members \(list.joined(separator: " "))
        tern-member \(own)
        tern-copies \(setup.copies)
        tern-elections \(elects ? "members" : "sentinels")
        tern-election-timeout \(setup.downAfter)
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
    for i in 0..<setup.members { start("node-\(i)", names) }
    for i in 0..<setup.observers {
      var configuration = Configuration()
      configuration.replDisklessSyncDelay = 0
      configuration.replTimeout = 5
      configuration.replicaof = ReplicationSource(.init(host: World.address(0), port: 6379))
      processes.append(SimulatedNode(self, host: processes.count, name: "observer-\(i)", configuration: configuration))
    }
    // One knows the others, and one only itself: both configurations are possible.
    for i in 0..<setup.spares { start("spare-\(i)", i == 0 ? names : []) }
    setup.addSentinels(to: self)
    for process in processes { process.start() }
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
