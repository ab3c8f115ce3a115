internal import TernEngine
internal import TernNode
import TernQuorum
internal import TernReplication

/// A fault at the moment in which one rule of read leases matters. The ledger judges most of them.
enum LeaseRace: CaseIterable {
  /// A grant arrives after its lease has run out on the leader.
  case lateGrant
  /// A first grant is due while the holder's part of the log is unsent.
  case lateStream
  case cutOffHolder
  /// Only the leader sees the end of a holder's link.
  case halfClosedLink
  /// A holder reads before a commit, and before it hears of that commit.
  case pendingWrites
  /// The other voters elect, while the leader still reaches a holder.
  case electionWithoutLeader
  /// The leader's lease depends on a holder alone, and the leader then votes with the third member.
  case electionWithLeader, electionAfterRestart
  /// A holder misses its recall.
  case handover
}

extension Operations {
  func run(_ races: [LeaseRace]) throws(Failure) {
    world.faults.latency = 1...2
    world.faults.resetShare = 0
    try found(instances: 4, syncsAlways: true)
    for node in running { world.setClockRate(of: node.host, Double(draw(96...104)) / 100) }
    for race in races {
      _ = try awaitLeases()
      // The last beat reaches all members.
      world.run(for: draw(150...220))
      world.noteFault("the race \(race) begins")
      try play(race, try awaitLeases())
      world.heal()
      try checkLedger()
      try settle()
    }
    try conclude()
  }

  private func play(_ race: LeaseRace, _ holders: Holders) throws(Failure) {
    let (leader, standBy): (SimulatedNode, SimulatedNode) = (holders.leader, holders.standBys[0])
    let (holder, other): (SimulatedNode, SimulatedNode) = (holders.followers[0], holders.followers[1])
    switch race {
    case .lateGrant:
      world.cut(from: [holder.host], to: [leader.host])
      world.run(for: 75)
      world.heal()
      world.cut(from: [leader.host], to: [holder.host])
      world.run(for: 200)
      try write(on: leader)
    case .lateStream: try delayStream(from: leader, to: holder)
    case .cutOffHolder:
      standBy.isolate()
      try write(on: leader)
    case .halfClosedLink:
      for (id, link) in world.connections.sorted(by: { $0.key < $1.key })
      where link.client == holder.host && link.server == leader.host {
        world.breakOneEnd(id, atServer: true)
      }
      try write(on: leader)
    case .pendingWrites: try readBesideWrites(on: holder, holders)
    case .electionWithoutLeader:
      leader.isolate(with: standBy)
      elect(among: [holder, other])
    case .electionWithLeader, .electionAfterRestart:
      other.isolate()
      world.run(for: 250)
      holder.isolate()
      if race == .electionAfterRestart {
        world.crash(leader.host)
        world.restart(leader.host)
        world.run(for: 10)
      }
      elect(among: [other, leader])
    case .handover:
      standBy.isolate()
      _ = ask(leader, "TERN", "HANDOVER")
    }
  }

  private func write(on leader: SimulatedNode) throws(Failure) {
    guard ask(leader, "SET", "raced", "1") == "OK" else {
      throw Failure(kind: .progress, text: "a holder stops the writers")
    }
  }

  /// As a sentinel would, without waiting for an election timeout. The members' own election may overtake it.
  private func elect(among electors: [SimulatedNode]) {
    let epoch: String = String((world.ledger.leaders.keys.max() ?? 0) + 10)
    let votes: [(node: SimulatedNode, answer: FenceAnswer)] = electors.compactMap { node in
      guard let reply: RESPValue = askAsSentinel(node, ["TERN", "FENCE", epoch]) else { return nil }
      return FenceAnswer(reply).map { (node, $0) }
    }
    guard votes.count == electors.count, let (node, answer) = votes.max(by: { $0.answer.position < $1.answer.position })
    else { return }
    let position: [String] = ["\(answer.position.historyEpoch)", "\(answer.position.offset)", "\(answer.boots)"]
    _ = askAsSentinel(node, ["TERN", "PROMOTE", epoch] + position)
  }

  private func askAsSentinel(_ node: SimulatedNode, _ words: [String]) -> RESPValue? {
    guard !world.isAsleep(node.host) else { return nil }
    let request: [UInt8] = RESPCommand.encode(words: SimulatedNode.sentinelGreeting) + RESPCommand.encode(words: words)
    return node.ask(request, replies: 2)?.last
  }

  private func delayStream(from leader: SimulatedNode, to holder: SimulatedNode) throws(Failure) {
    for setting in ["no", "yes"] { _ = ask(holder, "CONFIG", "SET", "tern-read-leases", setting) }
    for _ in 0..<200 where holder.core?.quorum?.readLease.link == nil { world.run(for: 1) }
    leader.withholdStream(from: holder)
    defer { leader.intercept = nil }
    try write(on: leader)
  }

  private func readBesideWrites(on holder: SimulatedNode, _ holders: Holders) throws(Failure) {
    func finalValue(on node: SimulatedNode) -> [UInt8]? {
      guard let basis: ReadBasis = node.findBasis(), basis.uncommitted == .nothing else { return nil }
      return Array("n".utf8).withUnsafeBytes(basis.snapshot.data.reader(of: 0).entry)?.withStringBytes { Array($0) }
        ?? []
    }
    holders.leader.take(["INCR", "n"])
    for _ in 0..<30 {
      world.run(for: 1)
      guard let value = finalValue(on: holder), let committed = finalValue(on: holders.leader), value != committed
      else { continue }
      throw Failure(kind: .history, text: "the program of \(holder.name) reads another value than the committed one")
    }
    // This delays the next commit.
    holders.standBys[0].isolate()
    for command in ["INCR", "DEL"] { holders.leader.take([command, "brief"]) }
    let end: Int64 = holders.leader.core?.engine.log.endOffset ?? 0
    world.run(for: 5)
    _ = ask(holder, "GET", "brief")
    if world.ledger.committedEnd < end {
      throw Failure(kind: .history, text: "\(holder.name) shows a removal before its commit")
    }
  }
}
