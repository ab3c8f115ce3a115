internal import TernEngine
internal import TernNode
internal import TernQuorum
internal import TernReplication

/// Mistakes and disasters, after which a member must raise the alarm instead of losing writes.
extension Operations {
  /// A voter restarts with the directory of a staging cluster.
  func mountForeignDirectory() throws(Failure) {
    world.ledger.expectsAlarms = true
    _ = ask(try found(instances: 3, syncsAlways: true), "SET", "site", "production")
    let production: [SimulatedNode] = shuffled(running)
    let misplaced: SimulatedNode = production[0]
    let healthy: [SimulatedNode] = Array(production.dropFirst())
    let source: SimulatedNode = try runStaging(size: world.draws(0.7) ? 1 : 3, beside: production)
    world.crash(misplaced.host)
    world.moveVolume(of: source, to: misplaced)
    // If all restart together, the one with the wrong directory may lead before the others answer.
    if world.draws(0.4) {
      for node in healthy {
        world.crash(node.host)
        world.after(draw(0...2000)) { $0.restart(node.host) }
      }
    }
    world.restart(misplaced.host)
    try require(.claim, "\(misplaced.name) raises no alarm", within: 8000) { hasAlarm(misplaced) }
    for restarted in healthy {
      try require(.claim, "a stranger makes the cluster unready", within: 8000) {
        healthy.allSatisfy { isReady($0, strictly: false) }
      }
      world.crash(restarted.host)
      guard ask(misplaced, "SET", "order", "paid") != "OK", !isReady(misplaced, strictly: false) else {
        throw Failure(kind: .merge, text: "\(misplaced.name) serves the data of another cluster")
      }
      world.restart(restarted.host)
    }
    try require(.claim, "the wrong instances have the alarm", within: 8000) {
      hasAlarm(misplaced) && !healthy.contains(where: hasAlarm)
    }
    try discardData(of: misplaced, expecting: "production", at: "site")
  }

  /// Founds a second cluster, writes to it, and stops it. Returns a machine with its data.
  private func runStaging(size: Int, beside production: [SimulatedNode]) throws(Failure) -> SimulatedNode {
    let staging: [SimulatedNode] = Array(world.nodes[3..<3 + size])
    world.discovery = { node in (node.host < 3 ? production : staging).map(\.host) }
    for node in staging {
      world.deploy(size: size, on: node)
      world.restart(node.host)
    }
    try require(.convergence, "the second cluster is not founded", within: 20_000) {
      staging.allSatisfy { isReady($0, strictly: true) }
    }
    _ = ask(staging[0], "SET", "site", "staging")
    world.run(for: 300)
    for node in staging { world.crash(node.host) }
    return staging[0]
  }

  /// Two voters acknowledge a write and fail. The third continues alone, and then one of the two returns.
  func returnAfterRecovery() throws(Failure) {
    world.ledger.expectsAlarms = true
    try found(instances: 3, syncsAlways: true)
    let order: [SimulatedNode] = shuffled(running)
    let survivor: SimulatedNode = order[0]
    let lost: [SimulatedNode] = Array(order.dropFirst())
    world.partition([survivor.host], from: lost.map(\.host))
    // A leader's log then gets longer than that of its successor, with a write that is never committed.
    survivor.take(["SET", "unconfirmed", String(repeating: "x", count: 5000)])
    try require(.progress, "the majority has no leader", within: 8000) { lost.contains { $0 === world.workingLeader } }
    guard let leader: SimulatedNode = world.workingLeader, ask(leader, "SET", "order", "paid") == "OK" else {
      throw Failure(kind: .progress, text: "the majority takes no writes")
    }
    // Only after a while do their files say that the write is committed.
    world.run(for: world.draws(0.5) ? 0 : 500)
    for node in lost { world.crash(node.host) }
    world.run(for: 3000)
    guard ask(survivor, "TERN", "RECOVER", "FORCE") == "OK", ask(survivor, "SET", "order", "open") == "OK" else {
      throw Failure(kind: .progress, text: "\(survivor.name) does not continue alone")
    }
    world.heal()
    world.restart(lost[0].host)
    try require(.lostWrites, "\(lost[0].name) gives up an acknowledged write without the alarm", within: 8000) {
      hasAlarm(lost[0])
    }
    try discardData(of: lost[0], expecting: "open", at: "order")
  }

  private func hasAlarm(_ node: SimulatedNode) -> Bool { node.core?.quorum?.alarm != nil }

  private func discardData(of node: SimulatedNode, expecting value: String, at key: String) throws(Failure) {
    _ = ask(node, "TERN", "DISCARD")
    try require(.convergence, "\(node.name) does not join after TERN DISCARD", within: 15_000) {
      node.core?.isConnectedToPrimary == true && isReady(node, strictly: false)
    }
    guard ask(node, "GET", key) == value else {
      throw Failure(kind: .merge, text: "\(node.name) still has its own data")
    }
  }
}
