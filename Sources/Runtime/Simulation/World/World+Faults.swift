internal import TernNode
internal import TernReplication

/// Faults: partitions, crashes, suspended processes, clocks that disagree.
extension World {
  /// Nothing passes from `from` to `to` until `heal`.
  package func cut(from: [Int], to: [Int]) {
    for a in from { for b in to where a != b { cuts.insert(Direction(from: a, to: b)) } }
    noteFault("cut \(from) -> \(to)")
  }

  package func partition(_ a: [Int], from b: [Int]) {
    cut(from: a, to: b)
    cut(from: b, to: a)
  }

  package func heal() {
    guard !cuts.isEmpty else { return }
    noteFault("heal")
    let held = cuts
    cuts = []
    for (id, connection) in connections.sorted(by: { $0.key < $1.key }) {
      guard
        held.contains(Direction(from: connection.client, to: connection.server))
          || held.contains(Direction(from: connection.server, to: connection.client))
      else { continue }
      if Double.random(in: 0..<1, using: &random) < faults.resetShare, connection.isAccepted {
        connections[id]?.toServer = []
        connections[id]?.toClient = []
        reset(id)
        continue
      }
      for _ in connection.toServer { schedule(.deliver(connection: id, toServer: true), after: latency()) }
      for _ in connection.toClient { schedule(.deliver(connection: id, toServer: false), after: latency()) }
    }
  }

  func reset(_ id: Int) {
    enqueue(.end(reason: "Connection reset by peer"), on: id, toServer: true)
    enqueue(.end(reason: "Connection reset by peer"), on: id, toServer: false)
  }

  /// Ends a process like kill -9: its memory is lost, and its peers get resets, as far as the network delivers them.
  package func crash(_ host: Int, losesPower: Bool = false, leavesGarbage: Bool = false) {
    guard processes[host].isUp else { return }
    noteFault(losesPower ? "power loss at \(processes[host].name)" : "crash \(processes[host].name)")
    closeConnections(of: host)
    processes[host].crash()
    onChange?()
    guard losesPower, let node = processes[host] as? SimulatedNode, node.losePower(leavesGarbage: leavesGarbage) else {
      return
    }
    count(.garbage)
    noteFault("what \(node.name) had not synced is garbage")
  }

  private func closeConnections(of host: Int) {
    asleep[host] = nil
    let isSilent: Bool = draws(faults.silentEndShare)
    for (id, connection) in connections.sorted(by: { $0.key < $1.key }) {
      let isClient: Bool = connection.client == host && connection.clientIncarnation == processes[host].incarnation
      guard isClient || connection.server == host && connection.isAccepted else { continue }
      if isSilent, connection.isAccepted, !connection.isSilent {
        leaveHalfOpen(id, byClient: isClient)
      } else {
        close(id, byClient: isClient, reason: "Connection reset by peer")
      }
    }
  }

  package func restart(_ host: Int) {
    guard !processes[host].isUp else { return }
    noteFault("restart \(processes[host].name)")
    processes[host].start()
  }

  /// The process ends.
  func end(_ host: Int, _ what: String) {
    guard processes[host].isUp else { return }
    noteFault("\(processes[host].name) \(what)")
    closeConnections(of: host)
    processes[host].crash()
  }

  func count(_ fault: Fault, _ times: Int = 1) { if times > 0 { injected[fault, default: 0] += times } }

  /// True with this probability.
  func draws(_ share: Double) -> Bool { share > 0 && Double.random(in: 0..<1, using: &random) < share }

  // MARK: random faults

  /// Draws faults among `hosts` from now on for `duration`.
  package func sufferFaults(among hosts: [Int], for duration: Int64) {
    let end = now + duration
    let nodes = hosts.filter { processes[$0] is SimulatedNode }
    // Clients take part in partitions, but have no other faults.
    let machines = hosts.filter { !(processes[$0] is WorkloadClient) }
    if faults.clockDriftMax > 0 {
      for host in hosts {
        setClockRate(of: host, 1 + Double.random(in: -faults.clockDriftMax...faults.clockDriftMax, using: &random))
      }
    }
    recur(faults.crashPeriod, until: end) { world in
      guard let host = machines.randomElement(using: &world.random) else { return }
      world.crashByChance(host)
    }
    recur(faults.blackoutPeriod, until: end) { world in
      guard world.mayForget(nodes) else { return }
      var damaged: Set<Int> = []
      for host in nodes {
        let leavesGarbage =
          world.draws(world.faults.garbageShare) && world.mayForget(nodes, wiped: damaged.union([host]))
        if leavesGarbage { damaged.insert(host) }
        world.crash(host, losesPower: true, leavesGarbage: leavesGarbage)
      }
      world.count(.blackout)
      for host in nodes { world.restartLater(host) }
    }
    recur(faults.shutdownPeriod, until: end) { world in
      guard let host = nodes.randomElement(using: &world.random), let node = world.processes[host] as? SimulatedNode,
        node.isUp,
        world.asleep[host] == nil
      else { return }
      // A shutdown that cannot be clean is a crash, and a node that was asked to stop may be killed before it has.
      guard world.mayForget([host]) else { return }
      world.count(.shutdown)
      world.noteFault("shut down \(node.name)")
      node.shutDown()
      world.restartLater(host)
    }
    recur(faults.partitionPeriod, until: end) { world in world.partitionByChance(hosts) }
    recur(faults.sleepPeriod, until: end) { world in
      if let host = machines.randomElement(using: &world.random) { world.sleepByChance(host) }
    }
    recur(faults.clockJumpPeriod, until: end) { world in
      guard let host = hosts.randomElement(using: &world.random) else { return }
      world.count(.clockJump)
      world.moveWallClock(of: host, by: Int64.random(in: world.faults.clockJump, using: &world.random))
    }
    recur(faults.slowDiskPeriod, until: end) { world in
      guard let host = nodes.randomElement(using: &world.random), let node = world.processes[host] as? SimulatedNode
      else { return }
      world.count(.slowDisk)
      node.slowUntil = world.now + Int64.random(in: world.faults.slowDiskLength, using: &world.random)
      world.noteFault("the disk of \(node.name) is slow")
    }
    recur(faults.slowLinkPeriod, until: end) { world in
      guard let from = hosts.randomElement(using: &world.random), let to = hosts.randomElement(using: &world.random),
        from != to
      else {
        return
      }
      world.count(.slowLink)
      world.noteFault("slow: \(world.processes[from].name) -> \(world.processes[to].name)")
      world.slowLinks[World.Direction(from: from, to: to)] =
        world.now + Int64.random(in: world.faults.slowLinkLength, using: &world.random)
    }
    recur(faults.resetPeriod, until: end) { world in
      guard let id = world.connections.keys.sorted().randomElement(using: &world.random),
        world.connections[id]?.isAccepted == true
      else {
        return
      }
      world.count(.reset)
      world.connections[id]?.toServer = []
      world.connections[id]?.toClient = []
      world.reset(id)
    }
    recur(faults.failingDiskPeriod, until: end) { world in
      guard let host = nodes.randomElement(using: &world.random), let node = world.processes[host] as? SimulatedNode,
        node.isUp
      else {
        return
      }
      world.failDisk(of: node)
    }
    recur(faults.lostMajorityPeriod, until: end) { $0.loseMajorityOfDisks() }
    recur(faults.checkPeriod, until: end) { $0.presentLeader?.node.take(["TERN", "CHECK"]) }
    if faults.ambushShare > 0 { ambushesEnd = end }
    recur(faults.seatPeriod, until: end) { WatchedGroup(in: $0).changeReplicaPriority() }
    recur(faults.halfResetPeriod, until: end) { $0.resetHalf() }
    recur(faults.firewallPeriod, until: end) { world in
      if let host = nodes.randomElement(using: &world.random) { world.rejectPeers(of: host) }
    }
    recur(faults.strayOrderPeriod, until: end) { $0.strayOrder() }
    recur(faults.memberOrderPeriod, until: end) { $0.memberOrder() }
    recur(faults.failoverPeriod, until: end) { world in
      guard let sentinel = world.sentinels.filter(\.isUp).randomElement(using: &world.random),
        world.asleep[sentinel.host] == nil
      else {
        return
      }
      world.count(.failover)
      sentinel.askForFailover(isCoordinated: Bool.random(using: &world.random))
    }
  }

  private func strayOrder() {
    let members = nodes.filter { $0.isMember && $0.isUp && asleep[$0.host] == nil }
    if Bool.random(using: &random), let (host, order) = promotions.randomElement(using: &random) {
      guard let node = members.first(where: { $0.host == host }) else { return }
      count(.strayOrder)
      noteFault("late order to \(node.name): \(order.joined(separator: " "))")
      return node.take(order, asSentinel: true)
    }
    let leading = members.compactMap { node -> (SimulatedNode, UInt64)? in
      guard case .leading(let epoch, _)? = node.core?.quorum?.machine?.role else { return nil }
      return (node, epoch)
    }
    guard let (leader, epoch) = leading.randomElement(using: &random), let node = members.randomElement(using: &random),
      node !== leader
    else { return }
    count(.strayOrder)
    noteFault("order to \(node.name): follow \(leader.name) in epoch \(epoch)")
    node.take(["TERN", "FOLLOW", "\(epoch)", leader.address, "\(leader.port)"], asSentinel: true)
  }

  /// Again and again, every `period` in the mean.
  func recur(_ period: Int64, until end: Int64, _ body: @escaping (World) -> Void) {
    guard period > 0 else { return }
    after(Int64.random(in: 1...(period * 2), using: &random)) { world in
      guard world.now < end else { return }
      body(world)
      world.recur(period, until: end, body)
    }
  }

  private func restartLater(_ host: Int) {
    after(Int64.random(in: faults.restartDelay, using: &random)) { world in
      if world.processes[host].isUp, let node = world.processes[host] as? SimulatedNode, node.isEnding {
        if node.hasGivenUpShutdown, world.asleep[host] == nil { node.shutDown() }
        return world.restartLater(host)
      }
      world.restart(host)
    }
  }

  private func crashByChance(_ host: Int) {
    guard processes[host].isUp else { return }
    let losesPower = draws(faults.powerLossShare)
    let isNode = processes[host] is SimulatedNode
    let isWiped = isNode && draws(faults.wipeShare)
    guard !isNode || mayForget([host], wiped: isWiped ? [host] : []) else { return }
    let mayDecay = isNode && !isWiped
    let leavesGarbage = mayDecay && losesPower && draws(faults.garbageShare) && mayForget([host], wiped: [host])
    // A power failure may take the end of the seal, and then a cut there cannot be noticed.
    let rots = mayDecay && !losesPower && draws(faults.rotShare) && mayForget([host], wiped: [host])
    crash(host, losesPower: losesPower, leavesGarbage: leavesGarbage)
    count(losesPower ? .powerLoss : .crash)
    if rots, draws(0.25), let node = processes[host] as? SimulatedNode, node.isMember,
      let other = nodes.filter({ $0.isMember && $0 !== node }).randomElement(using: &random)
    {
      count(.swappedLog)
      noteFault("\(node.name) gets the log of \(other.name)")
      node.disk.replaceLog(byThatOf: other.disk)
    } else if rots, let damage = (processes[host] as? SimulatedNode)?.disk.rot(using: &random) {
      count(.rot)
      noteFault("\(processes[host].name) has \(damage)")
    }
    if let sentinel = processes[host] as? SimulatedSentinel, draws(faults.sentinelWipeShare) {
      count(.wipedSentinel)
      noteFault("\(sentinel.name) has lost its state")
      sentinel.loseState()
    }
    if isWiped {
      count(.wipe)
      noteFault("the disk of \(processes[host].name) is lost")
      (processes[host] as? SimulatedNode)?.wipe()
    }
    restartLater(host)
  }

  private func partitionByChance(_ hosts: [Int]) {
    guard cuts.isEmpty else { return }
    let shuffled = hosts.shuffled(using: &random)
    let size = Int.random(in: 1...max(1, hosts.count / 2), using: &random)
    partitionByChance(Array(shuffled[..<size]), from: Array(shuffled[size...]))
  }

  private func partitionByChance(_ minority: [Int], from rest: [Int]) {
    if draws(faults.oneWayShare) {
      count(.oneWay)
      if Bool.random(using: &random) { cut(from: minority, to: rest) } else { cut(from: rest, to: minority) }
    } else {
      count(.partition)
      partition(minority, from: rest)
    }
    after(Int64.random(in: faults.healDelay, using: &random)) { $0.heal() }
  }

  /// Whether the protocol survives a crash of these nodes now, with the disks of `wiped` lost: whether enough members
  /// will remember their data.
  func mayForget(_ hosts: [Int], wiped: Set<Int> = []) -> Bool {
    guard faults.sparesQuorum else { return true }
    guard !watchesGroups else { return WatchedGroup(in: self).survives(crashOf: hosts, wiped: wiped) }
    return countingMemberships.allSatisfy { membership in
      isSpared(membership) { hosts.contains($0.host) ? !wiped.contains($0.host) && $0.remembersWhenDown : $0.remembers }
    }
  }

  private func sleepByChance(_ host: Int) {
    putToSleep(host)
    count(.sleep)
    after(Int64.random(in: faults.sleepLength, using: &random)) { $0.wake(host) }
  }

  /// The part that `node` plays has just changed.
  func ambush(_ node: SimulatedNode) {
    guard now < ambushesEnd, draws(faults.ambushShare) else { return }
    after(Int64.random(in: 0...(4 * faults.latency.upperBound), using: &random)) { world in
      guard world.now < world.ambushesEnd else { return }
      world.count(.ambush)
      let leader = world.presentLeader?.node ?? node
      switch Int.random(in: 0..<6, using: &world.random) {
      case 0: world.crashByChance(node.host)
      case 1: world.crashByChance(leader.host)
      case 2: world.sleepByChance(leader.host)
      default:
        guard world.cuts.isEmpty else { return }
        // Some of the clients stay with it.
        let minority = world.hosts.filter { host in
          host == leader.host || world.processes[host] is WorkloadClient && Bool.random(using: &world.random)
        }
        world.partitionByChance(minority, from: world.hosts.filter { !minority.contains($0) })
      }
    }
  }

  // MARK: sleep

  package func isAsleep(_ host: Int) -> Bool { asleep[host] != nil }

  /// Like SIGSTOP: the process is suspended, and its messages wait.
  package func putToSleep(_ host: Int) {
    guard processes[host].isUp, asleep[host] == nil else { return }
    noteFault("stop \(processes[host].name)")
    asleep[host] = []
  }

  /// As SIGCONT: everything that waited happens at once, in its order, and the clock is where true time is.
  package func wake(_ host: Int) {
    guard let waiting = asleep.removeValue(forKey: host) else { return }
    noteFault("continue \(processes[host].name)")
    for event in waiting { schedule(event, after: 0) }
  }

  package func wakeAll() { for host in asleep.keys.sorted() { wake(host) } }
}

/// One host's idea of time.
struct HostClock {
  /// Host milliseconds in a true one.
  var rate = 1.0
  /// Both clocks' values when the rate was set.
  var monotonicBase: Double
  var trueBase: Int64
  /// The difference between the wall clock and the monotonic one, apart from their common start.
  var wallOffset: Int64 = 0

  func monotonic(at now: Int64) -> Double { monotonicBase + Double(now - trueBase) * rate }
}

extension World {
  /// Milliseconds of a clock that never jumps.
  func monotonic(_ host: Int) -> Int64 {
    clocks[host].map { World.beginning + Int64($0.monotonic(at: now)) } ?? now
  }

  /// Milliseconds since 1970 as the host believes.
  func wall(_ host: Int) -> Int64 { monotonic(host) + (clocks[host]?.wallOffset ?? 0) }

  package func setClockRate(of host: Int, _ rate: Double) {
    var clock = clocks[host] ?? HostClock(monotonicBase: Double(now - World.beginning), trueBase: now)
    clock.monotonicBase = clock.monotonic(at: now)
    clock.trueBase = now
    clock.rate = rate
    clocks[host] = clock
  }

  package func moveWallClock(of host: Int, by milliseconds: Int64) {
    if clocks[host] == nil { setClockRate(of: host, 1) }
    noteFault("the wall clock of \(processes[host].name) jumps by \(milliseconds) ms")
    clocks[host]?.wallOffset += milliseconds
  }
}
