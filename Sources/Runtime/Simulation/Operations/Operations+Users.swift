internal import TernEngine
internal import TernNode

extension Operations {
  /// How long a member that is cut off may serve asynchronous reads to a removed user.
  private static let graceMilliseconds: Int64 = 1000

  /// Removes users while a member is away, and tries their passwords on every instance.
  func removeUsers() throws(Failure) {
    try found(instances: Int(draw(3...4)), syncsAlways: true)
    // From their next start on, all instances have this user in their configuration.
    for node in world.nodes { node.configuration.users = [Self.definition(of: "configured").map { Array($0.utf8) }] }
    try order(["SET", "salary", "high"])
    try order(["ACL", "SETUSER"] + Self.definition(of: "kept"))
    var removed: [String] = []
    for name in shuffled(["configured", "created"]) {
      try order(["ACL", "SETUSER"] + Self.definition(of: name))
      try requireAccess(of: name)
      let open: [(node: SimulatedNode, core: NodeCore, session: Session)] = running.compactMap {
        logIn(as: name, on: $0)
      }
      world.run(for: 100)
      let away: SimulatedNode = sendAway()
      try order(["ACL", "DELUSER", name], besides: away)
      removed.append(name)
      try checkNoAccess(of: [name], asynchronously: false)
      world.run(for: Self.graceMilliseconds)
      if world.draws(0.5) { for node in running where node !== away { node.take(["BGREWRITEAOF"]) } }
      world.wakeAll()
      if !away.isUp { world.restart(away.host) }
      try checkNoAccess(of: removed, asynchronously: true)
      world.heal()
      try checkNoAccess(of: removed, asynchronously: true)
      // A former leader stays ready for a while, even before it has found its successor.
      try require(.convergence, "\(away.name) does not return", within: 40_000) {
        away === world.workingLeader || away.core?.isConnectedToPrimary == true
      }
      try settle()
      if let left = open.first(where: { $0.node.core === $0.core && !$0.session.gates.contains(.closing) }) {
        throw Failure(kind: .access, text: "\(left.node.name) keeps a connection of the removed user '\(name)'")
      }
    }
    let all: [SimulatedNode] = running
    for node in all { world.crash(node.host, losesPower: true) }
    for node in all + [world.nodes[5]] { world.restart(node.host) }
    try settle()
    try checkNoAccess(of: removed, asynchronously: true)
    try requireAccess(of: "kept")
    try checkLedger()
  }

  private static func definition(of name: String) -> [String] { [name, "on", ">secret", "~*", "+@all"] }

  /// Cuts a voter off, and perhaps stops it.
  private func sendAway() -> SimulatedNode {
    let node: SimulatedNode = shuffled(voters)[0]
    world.partition([node.host], from: world.nodes.map(\.host))
    // No other member gets this change, so it must be undone.
    if node === world.presentLeader?.node { node.take(["ACL", "DELUSER", "kept"]) }
    world.run(for: 20)
    switch draw(0...2) {
    case 0: world.crash(node.host)
    case 1: world.putToSleep(node.host)
    default: break
    }
    return node
  }

  /// Repeats a command on any instance until it is acknowledged.
  private func order(_ words: [String], besides away: SimulatedNode? = nil) throws(Failure) {
    try require(.progress, "\(words.prefix(3).joined(separator: " ")) is not acknowledged", within: 20_000) {
      shuffled(running).first { $0 !== away }?.ask(RESPCommand.encode(words: words), replies: 1)?.first?.isError
        == false
    }
  }

  private func logIn(as name: String, on node: SimulatedNode) -> (
    node: SimulatedNode, core: NodeCore, session: Session
  )? {
    guard let core = node.core,
      case .success(let session) = core.openSession(address: "10.0.255.3:1", localAddress: "", now: node.now)
    else { return nil }
    _ = RESPCommand.encode("AUTH", name, "secret").withUnsafeBytes { core.receive(session, $0, now: node.now) }
    return (node, core, session)
  }

  /// Whether a new connection can log in and run the commands.
  private func succeeds(_ commands: [[String]], as name: String, on node: SimulatedNode) -> Bool {
    let request: [UInt8] = ([["AUTH", name, "secret"]] + commands).flatMap { RESPCommand.encode(words: $0) }
    return node.ask(request, replies: commands.count + 1)?.contains(where: \.isError) == false
  }

  private func requireAccess(of name: String) throws(Failure) {
    guard let node: SimulatedNode = running.first(where: { !succeeds([["GET", "salary"]], as: name, on: $0) }) else {
      return
    }
    throw Failure(kind: .access, text: "the user '\(name)' has no access on \(node.name)")
  }

  private func checkNoAccess(of names: [String], asynchronously: Bool) throws(Failure) {
    for node in shuffled(running) where !world.isAsleep(node.host) {
      let commands: [[String]] =
        (asynchronously ? [["CLIENT", "DURABILITY", "async"]] : []) + [
          world.draws(0.7) ? ["GET", "salary"] : ["INCR", "bonus"]
        ]
      for name in names where succeeds(commands, as: name, on: node) {
        throw Failure(
          kind: .access,
          text: "\(node.name) runs \(commands.joined().joined(separator: " ")) for the removed user '\(name)'")
      }
    }
  }
}
