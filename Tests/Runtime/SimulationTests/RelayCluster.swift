import TernEngine
import TernNode
import Testing

@testable import TernSimulation

/// Three members with `tern-forward`, a client of a follower, and one of the leader.
struct RelayCluster {
  let world: World
  let leader: SimulatedNode
  let follower: SimulatedNode
  let other: SimulatedNode
  let client: Terminal
  let direct: Terminal

  init(readLeases: Bool = true) throws {
    world = .discovering(3) { $0.leaseless = readLeases ? [] : [0, 1, 2] }
    let settled: (leader: SimulatedNode, others: [SimulatedNode]) = try world.settle()
    (leader, follower, other) = (settled.leader, settled.others[0], settled.others[1])
    (client, direct) = (Terminal(world, to: follower), Terminal(world, to: leader))
    world.faults.resetShare = 0
  }

  var members: [SimulatedNode] { [leader, follower, other] }

  func connect(to node: SimulatedNode) -> Terminal { Terminal(world, to: node) }

  func everywhere(_ words: String...) {
    for node in members {
      let terminal: Terminal = connect(to: node)
      terminal.send(bytes: RESPCommand.encode(words: words))
      #expect(terminal.replies(1) == ["OK"])
    }
  }

  func handOver(to node: SimulatedNode) { #expect(connect(to: leader)("TERN HANDOVER \(node.address):6379") == "OK") }

  /// The follower's present connection for its clients.
  func relayConnection() throws -> Int {
    let connections = follower.peerLinks.compactMap { link, connection in
      if case .relay = link { connection } else { nil }
    }
    return try #require(connections.max())
  }
}
