internal import TernEngine
internal import TernNode
package import TernQuorum
internal import TernReplication

/// The settings of instances that find each other by `tern-join`. Times are milliseconds.
package struct DiscoverySetup: Sendable {
  /// Hosts on which an instance can run.
  package var machines: Int = 7
  /// Further hosts, whose instances have `tern-votes no`.
  package var nonvoters: Int = 0
  /// Their names are this and a number.
  package var namePrefix: String = "machine-"
  package var size: Int = 3
  package var replaceAfter: Int = 2000
  /// `tern-quorum-timeout`
  package var timeout: Int = 5000
  package var forwards: Bool = true
  /// `tern-keep-seat`
  package var keepsSeats: Bool = true
  package var syncsAlways: Bool = true
  /// The machines with `tern-read-leases no`.
  package var leaseless: Set<Int> = []
  /// The number of availability zones; 0 for none.
  package var zones: Int = 0
  package var plants: QuorumPlants = []

  package init() {}
}

extension SimulatedNode {
  var votes: Bool { configuration.membership.votes }
}

/// Instances that come and go.
extension World {
  /// Adds the machines, without starting an instance. By default, discovery names those that are up.
  package func addMachines(_ setup: DiscoverySetup) {
    ledger.members = .unknown
    for index in 0..<setup.machines + setup.nonvoters {
      let text: String = """
        dir /data
        tern-join service
        tern-size \(setup.size)
        tern-votes \(index < setup.machines ? "yes" : "no")
        tern-replace-after \(setup.replaceAfter)
        tern-quorum-timeout \(setup.timeout)
        tern-forward \(setup.forwards ? "yes" : "no")
        tern-keep-seat \(setup.keepsSeats ? "yes" : "no")
        tern-read-leases \(setup.leaseless.contains(index) ? "no" : "yes")
        availability-zone "\(setup.zones > 0 ? "zone-\(index % setup.zones)" : "")"
        repl-diskless-sync-delay 0
        save ""
        appendonly yes
        \(setup.syncsAlways ? "" : "appendfsync everysec")
        """
      guard let configuration = try? Configuration.parse(text.utf8, environment: ConfigurationEnvironment()) else {
        return note("the configuration is refused: \(text)")
      }
      let node: SimulatedNode = SimulatedNode(
        self, host: processes.count, name: setup.namePrefix + "\(index)", configuration: configuration)
      node.plants = setup.plants
      processes.append(node)
    }
  }

  /// As SIGTERM.
  package func stop(_ node: SimulatedNode) {
    noteFault("shut down \(node.name)")
    node.shutDown()
  }

  /// Moves the volume of a stopped machine to another one, so that its member returns at a new address.
  package func moveVolume(of source: SimulatedNode, to target: SimulatedNode) {
    noteFault("\(target.name) gets the volume of \(source.name)")
    target.wipe()
    target.disk = source.disk
    source.wipe()
  }

  /// Sets `tern-size` for the next start of the machine.
  package func deploy(size: Int, on node: SimulatedNode) { node.configuration.membership.size = size }

  /// The leader, if it has a lease.
  package var workingLeader: SimulatedNode? {
    presentLeader.flatMap { $0.node.core?.quorum?.machine?.holdsLease(now: $0.node.steadyTime) == true ? $0.node : nil }
  }

  /// The machines that vote according to the leader; absent voters are nil.
  package var voters: [SimulatedNode?] {
    presentLeader?.members.names.map { name in nodes.first { $0.isUp && $0.memberName == name } } ?? []
  }
}
