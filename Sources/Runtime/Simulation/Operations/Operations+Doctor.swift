internal import TernEngine
internal import TernFormats
internal import TernNode
internal import TernQuorum

extension Operations {
  /// Gives the cluster lasting defects, asks every instance, and then loses as many voters as the boldest verdict
  /// allows.
  func askDoctor() throws(Failure) {
    let size: Int = world.draws(0.6) ? 3 : 5
    try found(instances: size + Int(draw(0...1)), size: size)
    for _ in 0..<draw(0...2) { addDefect() }
    // Only a write shows whether the log still fits on a full disk.
    _ = takesWrites
    // Before a stand-by takes a seat, or after.
    world.run(for: world.draws(0.7) ? draw(6000...7000) : 16_000)
    let asked: [SimulatedNode] = running.filter { !world.isAsleep($0.host) }
    let verdicts: [(node: SimulatedNode, line: String)] = asked.map { ($0, $0.core?.status.diagnosis.first ?? "") }
    let tolerance: Int? = asked.compactMap { $0.core?.clusterReport?.tolerance }.max()
    for (node, line) in verdicts { world.note("\(node.name) says: \(line)") }
    let works: Bool = takesWrites
    if works, let (node, line) = verdicts.first(where: { $0.line.hasPrefix("DOWN") }) {
      throw Failure(kind: .claim, text: "the cluster takes writes, and \(node.name) says: \(line)")
    }
    guard let tolerance else {
      if works { throw Failure(kind: .claim, text: "the cluster takes writes, and no instance says so") }
      return
    }
    guard works else {
      throw Failure(kind: .claim, text: "the cluster takes no writes, and an instance says that it does")
    }
    let leader: [SimulatedNode] = world.draws(0.6) ? voters.filter { $0 === world.presentLeader?.node } : []
    for node in (leader + shuffled(voters).filter { $0 !== leader.first }).prefix(tolerance) {
      if world.draws(0.5) { world.crash(node.host) } else { world.putToSleep(node.host) }
    }
    try require(.claim, "writes stop without \(tolerance) voters, which the doctor has allowed", within: 10_000) {
      takesWrites
    }
    try checkLedger()
  }

  private func addDefect() {
    let nodes: [SimulatedNode] = shuffled(running)
    switch draw(0...9) {
    case 0, 1: world.fillDisk(of: nodes[0], true)
    case 2: world.partition([nodes[0].host], from: [nodes[1].host])
    case 3: world.cut(from: [nodes[0].host], to: [nodes[1].host])
    case 4: world.partition([nodes[0].host], from: nodes.map(\.host))
    case 5: world.putToSleep(nodes[0].host)
    case 6: world.crash(nodes[0].host)
    case 7: world.deleteDirectory(of: nodes[0])
    default:
      let mistake: [String] = shuffled(Self.mistakes)[0]
      for node in nodes.prefix(Int(draw(1...Int64(nodes.count)))) where !world.isAsleep(node.host) {
        world.noteFault("\(node.name) gets \(mistake.joined(separator: " "))")
        node.take(mistake)
      }
    }
  }

  private static let mistakes: [[String]] = [
    ["CONFIG", "SET", "maxmemory", "1"], ["CONFIG", "SET", "masterauth", "typo"],
    ["CONFIG", "SET", "min-replicas-to-write", "2"],
    ["ACL", "SETUSER", "default", "-psync"],
  ]
}

extension World {
  /// As `rm -r` under a running node, whose open files go on working.
  func deleteDirectory(of node: SimulatedNode) {
    func remove(_ path: String) {
      for name in (try? node.disk.files.base.entries(of: path)) ?? [] { remove(FilePaths.join(path, name)) }
      try? node.disk.files.base.remove(path)
    }
    noteFault("the directory of \(node.name) is deleted")
    remove(node.configuration.dataDirectory)
    node.disk.isDamaged = true
  }
}
