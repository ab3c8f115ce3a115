internal import TernEngine
internal import TernNode

/// Faults of single connections between nodes. TCP retransmits at growing intervals, and goes on after the sender has
/// closed its socket. So after a partition, an old connection may deliver long after a new one works. A firewall that
/// forgets a connection drops it silently.
final class SocketFaults {
  /// In milliseconds.
  private static let delay: ClosedRange<Int64> = 200...3_000
  private static let ambushTimeout: Int64 = 1_000

  private unowned let world: World
  private let untidiness: Untidiness
  private let end: Int64

  /// Injects faults from now on for `duration`. Some seeds omit each kind, so that it does not crowd out the other
  /// faults.
  static func inject(_ untidiness: Untidiness, into world: World, for duration: Int64) {
    if untidiness.contains(.fragments) { world.faults.fragmentShare = 0.03 }
    guard !untidiness.isDisjoint(with: [.delays, .drops]) else { return }
    let faults: SocketFaults = SocketFaults(world, untidiness, until: world.now + duration)
    if untidiness.contains(.drops), world.seed.isMultiple(of: 4) {
      world.silencer.chooseAtRandom(in: world, until: faults.end)
    }
    if world.draws(0.5) { world.recur(3_000, until: faults.end) { _ in faults.hitOneConnection() } }
    if world.draws(0.6) { world.recur(1_000, until: faults.end) { _ in faults.ambushFollower() } }
  }

  private init(_ world: World, _ untidiness: Untidiness, until end: Int64) {
    (self.world, self.untidiness, self.end) = (world, untidiness, end)
  }

  /// The working connections between nodes.
  private var links: [(key: Int, value: World.Connection)] {
    world.connections.filter { _, link in
      link.isAccepted && !link.isSilent && world.processes[link.client] is SimulatedNode
        && world.processes[link.server] is SimulatedNode
    }.sorted { $0.key < $1.key }
  }

  /// Whether the next connection is dropped rather than delayed.
  private func drawsDrop() -> Bool {
    untidiness.contains(.drops) && (!untidiness.contains(.delays) || world.draws(0.4))
  }

  private func hitOneConnection() {
    // Relays and replication streams lead to the leader.
    let leader: Int? = world.presentLeader?.node.host
    let candidates = links.filter { $0.value.server == leader && !$0.value.clientIsClosed }
    guard let (id, link) = candidates.randomElement(using: &world.random) else { return }
    let drops: Bool = drawsDrop()
    let kind: String = SimulatedNode.peerLink(of: link.clientToken).map { "peer link \($0)" } ?? "the stream"
    world.noteFault("\(kind) of \(world.processes[link.client].name) is \(drops ? "dropped" : "delayed")")
    if drops { drop(id) } else { delay(id, toServer: world.draws(0.7), toClient: world.draws(0.7)) }
  }

  private func drop(_ id: Int) {
    world.count(.droppedConnection)
    world.connections[id]?.toServer = []
    world.connections[id]?.toClient = []
    world.connections[id]?.isSilent = true
  }

  /// Delays everything that is sent from now on.
  private func delay(_ id: Int, toServer: Bool, toClient: Bool) {
    guard let link = world.connections[id] else { return }
    world.count(.lateDelivery)
    let arrival: Int64 = world.now + Int64.random(in: Self.delay, using: &world.random)
    if toServer { world.connections[id]?.lastToServer = max(link.lastToServer, arrival) }
    if toClient { world.connections[id]?.lastToClient = max(link.lastToClient, arrival) }
  }

  // MARK: a follower is cut off

  /// Waits for a follower that is in the middle of a pipeline, which chance alone seldom hits. Any follower will do
  /// after a while.
  private func ambushFollower() {
    guard world.onChange == nil, world.cuts.isEmpty else { return }
    let deadline: Int64 = world.now + Self.ambushTimeout
    world.onChange = { [self] in
      let isOverdue: Bool = world.now >= deadline
      guard isOverdue || world.nodes.contains(where: { $0.isFollowerInMidPipeline }) else { return }
      world.onChange = nil
      let victims: [SimulatedNode] = world.nodes.filter {
        isOverdue ? $0.isMember && $0.core?.isReplica == true : $0.isFollowerInMidPipeline
      }
      if world.now < end, world.cuts.isEmpty, let victim = victims.randomElement(using: &world.random) {
        isolate(victim)
      }
    }
  }

  /// The partition lasts until the follower has given up on its leader, and sometimes on its clients' commands.
  private func isolate(_ follower: SimulatedNode) {
    let others: [Int] = world.nodes.map(\.host).filter { $0 != follower.host }
    world.count(.partition)
    if world.draws(0.3) {
      world.cut(from: others, to: [follower.host])
    } else {
      world.partition([follower.host], from: others)
    }
    world.after(world.electionTimeout + Int64.random(in: 100...2_000, using: &world.random)) { [self] _ in
      healUnevenly()
    }
  }

  /// New connections work at once. Most of those that crossed the partition recover later, or never.
  private func healUnevenly() {
    var delayed: [(key: Int, value: World.Connection)] = []
    for (id, link) in links where !world.canReach(link.client, link.server) && world.draws(0.8) {
      guard !drawsDrop() else {
        drop(id)
        continue
      }
      delay(id, toServer: true, toClient: true)
      // `heal` would deliver these at once.
      world.connections[id]?.toServer = []
      world.connections[id]?.toClient = []
      delayed.append((id, link))
    }
    let resetShare: Double = world.faults.resetShare
    world.faults.resetShare = 0
    world.heal()
    world.faults.resetShare = resetShare
    for (id, link) in delayed {
      for piece in link.toServer { world.enqueue(piece, on: id, toServer: true) }
      for piece in link.toClient { world.enqueue(piece, on: id, toServer: false) }
    }
  }
}
