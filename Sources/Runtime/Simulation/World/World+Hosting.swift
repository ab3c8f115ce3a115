package import TernNode

/// Actions of the programs that embed nodes, and of operators.
extension World {
  /// Runs `body` in the process of a node, at this moment, and then carries out the node's effects. Returns nil without
  /// running `body` if the process is down or suspended.
  package func perform<R>(in node: SimulatedNode, _ body: (NodeCore, _ now: Int64) throws -> R) rethrows -> R? {
    guard node.isUp, asleep[node.host] == nil, let core = node.core else { return nil }
    // An unknown timer: the node only checks for pending work.
    defer { node.timer(-1) }
    return try node.checkingFollowerData(core) { try body(core, wall(node.host)) }
  }

  /// An operator asks a sentinel for a coordinated failover, or the leader if the members elect it. Returns false if
  /// nobody can be asked.
  ///
  /// - Parameter attempt: another one each time, as one may be cut off from the others.
  package func askForFailover(attempt: Int) -> Bool {
    if sentinels.isEmpty, let leader: SimulatedNode = workingLeader, asleep[leader.host] == nil {
      leader.take(["TERN", "HANDOVER"])
      return true
    }
    let able = sentinels.filter { $0.isUp && asleep[$0.host] == nil }
    guard !able.isEmpty else { return false }
    let sentinel = able[attempt % able.count]
    note("\(sentinel.name) is asked for a failover")
    sentinel.askForFailover(isCoordinated: true)
    return true
  }
}
