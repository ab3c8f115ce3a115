internal import TernEngine
internal import TernNode
internal import TernReplication

/// Followers that lose their read leases.
extension Operations {
  /// Three voters and at least one stand-by.
  struct Holders {
    let leader: SimulatedNode
    let followers: [SimulatedNode]
    let standBys: [SimulatedNode]
  }

  /// Waits until all but the leader hold leases.
  func awaitLeases() throws(Failure) -> Holders {
    try checkLedger()
    try require(.progress, "a follower gets no read lease", within: 70_000) {
      for node in running { node.wantLease() }
      return world.workingLeader != nil && voters.count == 3
        && running.count(where: \.holdsReadLease) == running.count - 1
    }
    guard let leader: SimulatedNode = world.workingLeader else {
      throw Failure(kind: .election, text: "there is no leader")
    }
    let standBys: [SimulatedNode] = running.filter { node in !voters.contains { $0 === node } }
    return Holders(leader: leader, followers: shuffled(voters.filter { $0 !== leader }), standBys: standBys)
  }

  /// Reaches every `LeaseStanding`.
  func troubleHolders() throws(Failure) {
    world.faults.latency = 0...1
    try found(instances: 5)
    startWorkload()
    for standing in shuffled([LeaseStanding.disabled, .unawaitedWrites, .distant, .slow, .silent, .unsteadyLeader]) {
      try cause(standing, among: try awaitLeases())
    }
    _ = try awaitLeases()
    try conclude()
  }

  private func cause(_ standing: LeaseStanding, among holders: Holders) throws(Failure) {
    let (leader, follower): (SimulatedNode, SimulatedNode) = (holders.leader, holders.followers[0])
    switch standing {
    case .disabled:
      _ = ask(leader, "CONFIG", "SET", "tern-read-leases", "no")
      try expect(standing, of: follower)
      _ = ask(leader, "CONFIG", "SET", "tern-read-leases", "yes")
    case .unawaitedWrites:
      _ = leader.ask(
        RESPCommand.encode("CLIENT", "DURABILITY", "async") + RESPCommand.encode("INCR", "unawaited"), replies: 2)
      try expect(standing, of: follower)
    case .distant:
      world.lags[follower.host] = draw(10...12)
      try expect(standing, of: follower)
      world.lags = [:]
    case .slow:
      follower.throttle(for: 1500)
      for delay in stride(from: Int64(1), to: 1500, by: 100) { world.after(delay) { _ in leader.take(["INCR", "n"]) } }
      world.run(for: 1500)
      try expect(standing, of: follower)
    case .silent:
      world.putToSleep(holders.standBys[0].host)
      guard takesWrites else { throw Failure(kind: .progress, text: "a silent holder stops the writers") }
      world.wakeAll()
      try expect(standing, of: holders.standBys[0])
      try expect(.silentStandBy, of: holders.standBys[1])
    case .unsteadyLeader: _ = ask(leader, "TERN", "HANDOVER")
    // The others lead to these.
    case .held, .unasked, .silentStandBy: break
    }
  }

  private func expect(_ standing: LeaseStanding, of node: SimulatedNode) throws(Failure) {
    try require(.progress, "\(node.name) does not report its read lease as \(standing)", within: 2000) {
      node.leaseStanding == standing
    }
  }
}
