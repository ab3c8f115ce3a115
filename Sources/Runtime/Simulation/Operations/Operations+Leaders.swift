internal import TernEngine
internal import TernNode
internal import TernReplication

/// Slowness and crashes.
extension Operations {
  /// A command is long on the leader and then on its followers, or is a read on one of them. In the end a leader hangs.
  func runLongCommands() throws(Failure) {
    let leader: SimulatedNode = try found(instances: 3)
    startWorkload()
    let leaderships: Int = world.ledger.leaders.count
    let followers: [SimulatedNode] = running.filter { $0 !== leader }
    for _ in 0..<3 {
      let duration: Int64 = draw(1000...9000)
      for busy in [[[leader]], [[leader], followers], [[followers[0]]], [running]][Int(draw(0...3))] {
        for node in busy { world.occupy(node, for: duration) }
        world.run(for: duration + draw(1...10))
      }
      world.run(for: draw(10...1000))
    }
    world.run(for: 1000)
    if world.ledger.leaders.count > leaderships { throw Failure(kind: .election, text: "a busy leader was replaced") }
    if ask(leader, "INFO", "replication")?.contains("tern_unacknowledged_replies:0") != true {
      throw Failure(kind: .refusal, text: "replies were UNCERTAIN, although all members worked")
    }
    let spins: Bool = world.draws(0.5)
    if spins { world.occupy(leader, for: 33_000) } else { world.putToSleep(leader.host) }
    try require(.progress, "a leader that hangs is not replaced", within: spins ? 32_000 : 2000) {
      world.workingLeader != nil
    }
    world.run(for: 2000)
    world.wakeAll()
    try conclude()
  }

  func slowDownLinks() throws(Failure) {
    let size: Int = world.draws(0.7) ? 3 : 5
    let leader: SimulatedNode = try found(instances: size, size: size)
    startWorkload()
    let (usual, delay): (ClosedRange<Int64>, Int64) = (world.faults.latency, draw(100...600))
    world.noteFault("each message takes \(delay) ms")
    world.faults.latency = delay...delay * 5 / 4
    world.run(for: 8000)
    let leaderships: Int = world.ledger.leaders.count
    if world.draws(0.5) { world.crash(leader.host) } else { world.putToSleep(leader.host) }
    try require(.election, "no new leader commits", within: 5000 + 40 * delay) {
      world.presentLeader.map { $0.node !== leader && $0.node.core?.quorum?.machine?.committed != nil } ?? false
    }
    world.run(for: 20 * delay)
    let elections: Int = world.ledger.leaders.count - leaderships
    if elections > 1 { throw Failure(kind: .election, text: "one failure has caused \(elections) elections") }
    world.faults.latency = usual
    world.wakeAll()
    world.restart(leader.host)
    try conclude(voters: size)
  }

  /// One machine may be lost besides, or the disks may be slow just before.
  func crashProcesses() throws(Failure) {
    try found(instances: Int(draw(3...4)), syncsAlways: true)
    startWorkload()
    let order: [SimulatedNode] = shuffled(voters)
    let isMachineLost: Bool = world.draws(0.5)
    var crashing: [SimulatedNode] = Array(order[Int(draw(1...2))...])
    if isMachineLost {
      world.crash(order[0].host, losesPower: true)
      order[0].wipe()
      world.run(for: draw(0...1) * draw(0...2000))
    } else {
      // Only the two that crash get the last writes.
      let behind: SimulatedNode = order[0] === world.presentLeader?.node ? order[1] : order[0]
      crashing = order.filter { $0 !== behind }
      world.partition([behind.host], from: crashing.map(\.host))
      for node in crashing { node.slowUntil = world.now + 200 }
      world.run(for: draw(50...190))
    }
    for _ in 0..<draw(1...2) {
      for node in crashing { world.crash(node.host) }
      world.heal()
      world.run(for: draw(0...500))
      for node in crashing { world.restart(node.host) }
      world.run(for: draw(0...200))
    }
    try require(.progress, "the cluster does not go on, although its data are there", within: 5000) { takesWrites }
    if isMachineLost { world.restart(5) }
    try conclude()
  }
}
