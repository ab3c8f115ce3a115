internal import TernEngine
internal import TernNode

/// What platforms do.
extension Operations {
  /// For a while, discovery may show each instance only itself or its generation, or the generations may not reach each
  /// other.
  func deploy() throws(Failure) {
    try found(instances: 3)
    startWorkload()
    let (old, new): ([Int], [Int]) = ([0, 1, 2], [3, 4, 5])
    let honest: (SimulatedNode) -> [Int]? = world.discovery
    switch draw(0...4) {
    case 0: world.discovery = { [$0.host] }
    case 1: world.discovery = { node in honest(node)?.filter { old.contains(node.host) || new.contains($0) } }
    case 2: world.partition(old, from: new)
    case 3: world.cut(from: [old[Int(draw(0...2))]], to: new)
    default: break
    }
    let healsAt: Int64 = world.now + draw(3000...25_000)
    world.after(healsAt - world.now) {
      $0.discovery = honest
      $0.heal()
    }
    let isGraceful: Bool = world.draws(0.7)
    for (old, new) in zip(shuffled(old), new) {
      world.restart(new)
      try require(.convergence, "a new instance is not ready", within: 60_000) {
        isReady(world.nodes[new], strictly: false)
      }
      discard(world.nodes[old], isGraceful: isGraceful)
    }
    world.run(for: max(0, healsAt - world.now))
    try conclude()
  }

  /// The deploy must stall at its first instance. Then the return of the absent voter is enough to repair the cluster.
  func deployWithoutVoter() throws(Failure) {
    try found(instances: 3, syncsAlways: true)
    startWorkload()
    let order: [SimulatedNode] = shuffled(running)
    let (absent, replaced): (SimulatedNode, SimulatedNode) = (order[0], order[1])
    let new: SimulatedNode = world.draws(0.5) ? replaced : world.nodes[3]
    if world.draws(0.5) { world.discovery = { _ in [absent.host, order[2].host, new.host] } }
    world.crash(absent.host)
    world.run(for: draw(0...2000))
    discard(replaced, isGraceful: world.draws(0.7))
    world.restart(new.host)
    if world.run(for: 5000, until: { _ in isReady(new, strictly: false) }) {
      throw Failure(kind: .claim, text: "\(new.name) is ready, so the deploy would discard the last voter")
    }
    world.restart(absent.host)
    try conclude()
  }

  private func discard(_ node: SimulatedNode, isGraceful: Bool) {
    if isGraceful { world.stop(node) }
    _ = world.run(for: isGraceful ? 15_000 : 0) { _ in !node.isUp }
    world.crash(node.host)
    node.wipe()
  }

  /// As a StatefulSet does after some or all of its pods were deleted: it starts the next only when all earlier ones
  /// are ready.
  func startInOrder() throws(Failure) {
    let (count, size): (Int, Int) = [(3, 3), (5, 3), (5, 5)][Int(draw(0...2))]
    try found(instances: count, size: size, keepsSeats: world.draws(0.7))
    startWorkload()
    let stopped: ArraySlice<SimulatedNode> = world.nodes[Int(draw(0...1))..<count]
    let isGraceful: Bool = world.draws(0.7)
    for node in stopped { if isGraceful { world.stop(node) } else { world.crash(node.host) } }
    try require(.progress, "an instance does not stop", within: 25_000) { !stopped.contains(where: \.isUp) }
    for node in stopped {
      try require(.claim, "the start does not go on to \(node.name)", within: 20_000) {
        running.allSatisfy { isReady($0, strictly: false) }
      }
      world.restart(node.host)
    }
    try conclude(voters: size)
  }

  /// Each voter that leaves has a stand-by.
  func scaleDown() throws(Failure) {
    let count: Int = Int(draw(2...3))
    try found(instances: 3 + count)
    startWorkload()
    let leaving: [SimulatedNode] = Array(shuffled(voters).prefix(count))
    for node in leaving {
      world.stop(node)
      world.run(for: draw(0...3) * draw(0...15))
    }
    try require(.progress, "a voter does not stop", within: 8000) { !leaving.contains(where: \.isUp) }
    try require(.progress, "a voter has left with its seat", within: 2000) {
      world.voters.count == 3 && voters.count == 3
    }
    try conclude()
  }

  /// The two that have left may return with their files, where they see only each other.
  func scaleToOne() throws(Failure) {
    try found(instances: 3, keepsSeats: false)
    startWorkload()
    let leaving: [SimulatedNode] = Array(shuffled(running).prefix(2))
    for node in leaving {
      world.stop(node)
      world.run(for: [0, draw(0...20), draw(0...1000), 12_000][Int(draw(0...3))])
    }
    try require(.progress, "a voter does not stop", within: 4000) { !leaving.contains(where: \.isUp) }
    if world.draws(0.7), takesWrites { throw Failure(kind: .claim, text: "a write was acknowledged with one copy") }
    let former: [Int] = leaving.map(\.host)
    let honest: (SimulatedNode) -> [Int]? = world.discovery
    let keepsFiles: Bool = world.draws(0.4)
    if keepsFiles {
      world.discovery = { node in honest(node)?.filter { former.contains($0) == former.contains(node.host) } }
      world.partition(former, from: world.nodes.map(\.host).filter { !former.contains($0) })
    }
    for node in leaving { if keepsFiles { world.restart(node.host) } else { node.wipe() } }
    for host in !keepsFiles && world.draws(0.3) ? former : [3, 4] {
      world.run(for: draw(0...3000))
      world.restart(host)
    }
    try require(.progress, "writes do not go on", within: 8000) { world.workingLeader != nil }
    world.run(for: draw(0...4000))
    world.discovery = honest
    world.heal()
    try conclude()
  }

  /// The ledger follows one cluster only, so this asks for the data.
  func reuseAddress() throws(Failure) {
    let leader: SimulatedNode = try found(instances: 3)
    _ = ask(leader, "SET", "owner", "shop")
    let (shop, gone): ([SimulatedNode], SimulatedNode) = (running, shuffled(running)[0])
    let blog: [SimulatedNode] = [gone, world.nodes[3], world.nodes[4]]
    let survivors: [SimulatedNode] = shop.filter { $0 !== gone }
    // A list of addresses goes on naming the dead one.
    let listed: [SimulatedNode] = world.draws(0.3) ? shop : survivors
    world.crash(gone.host)
    gone.wipe()
    world.discovery = { node in (blog.contains { $0 === node } ? blog : listed).map(\.host) }
    world.run(for: draw(0...5000))
    for node in shuffled(blog) {
      world.restart(node.host)
      world.run(for: draw(0...1500))
    }
    try require(.convergence, "the new cluster is not founded", within: 20_000) {
      blog.allSatisfy { isReady($0, strictly: true) }
    }
    if let node = blog.first(where: { ask($0, "GET", "owner") != nil }) {
      throw Failure(kind: .merge, text: "\(node.name) has joined a cluster that its discovery does not name")
    }
    guard ask(gone, "SET", "owner", "blog") == "OK", survivors.allSatisfy({ ask($0, "GET", "owner") == "shop" }) else {
      throw Failure(kind: .merge, text: "the two clusters do not work side by side")
    }
  }
}
