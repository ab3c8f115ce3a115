import TernEngine
import TernNode
import TernQuorum
import TernReplication
import TernSentinel
import Testing

@testable import TernSimulation

/// A primary, its replicas and three sentinels from plain configuration files (rules 24 to 30).
@Suite struct WatchedGroupTests {
  private func group(nodes: Int = 3, storage: QuorumSetup.Storage = .always) throws -> World {
    let world = World(seed: 1)
    world.faults.diskLatency = 1...5
    var setup = QuorumSetup()
    setup.members = nodes
    setup.storage = storage
    WatchedGroup(in: world).start(setup)
    try settle(world)
    return world
  }

  @discardableResult
  private func settle(_ world: World, at place: SourceLocation = #_sourceLocation) throws -> SimulatedNode {
    let isSettled = world.run(for: 30_000, until: \.isGuarded)
    try #require(isSettled, "\(world.transcript.suffix(40).joined(separator: "\n"))", sourceLocation: place)
    #expect(world.ledger.violations == [], sourceLocation: place)
    return try #require(world.settledPrimary, sourceLocation: place)
  }

  private func logs(_ text: String, in world: World) -> Bool { world.transcript.contains { $0.contains(text) } }

  private func restartSentinelsWithoutState(_ world: World) {
    for sentinel in world.sentinels {
      world.crash(sentinel.host)
      sentinel.loseState()
    }
    for sentinel in world.sentinels { world.restart(sentinel.host) }
  }

  @Test func `the quorum forms by itself, without another full sync`() throws {
    let world = try group()
    #expect(world.transcript.count { $0.contains("Full resync from master") } == 2)
    #expect(!logs("+switch-master", in: world) && !logs("+try-failover", in: world))
    #expect(Terminal(world, to: world.nodes[0])("TERN DOCTOR").hasPrefix("[SAFE"))
  }

  @Test func `a failover follows a WAIT that was sent while the quorum formed`() throws {
    let world = World(seed: 1)
    world.faults.diskLatency = 1...5
    var setup = QuorumSetup()
    setup.storage = .always
    WatchedGroup(in: world).start(setup)
    try #require(world.run(for: 30_000) { $0.nodes[0].isMember })
    #expect(Terminal(world, to: world.nodes[0]).pipeline("SET key 1", "WAIT 2 2000") == ["OK", "2"])
    world.crash(0)
    #expect(Terminal(world, to: try settle(world))("GET key") == "1")
  }

  @Test func `a replica answers like one of Redis, also while its primary is down`() throws {
    let world = try group()
    let replica = Terminal(world, to: world.nodes[1])
    #expect(Terminal(world, to: world.nodes[0])("SET key 1") == "OK")
    for sentinel in world.sentinels { world.crash(sentinel.host) }
    world.run(for: 100)
    world.crash(0)
    #expect(replica("GET key") == "1")
    #expect(replica("SET key 2") == "-READONLY You can't write against a read only replica.")
  }

  @Test(arguments: [2, 3]) func `a primary that is cut off answers no write and no read`(nodes: Int) throws {
    let world = try group(nodes: nodes)
    let client = Terminal(world, to: world.nodes[0])
    #expect(client("SET key old") == "OK")
    world.partition([0], from: Array(world.faultyHosts.dropFirst().dropLast()))
    #expect(client("SET key lost").hasPrefix("-UNCERTAIN"))
    #expect(client("GET key").hasPrefix("-"))
    world.heal()
    let primary = try settle(world)
    #expect(primary !== world.nodes[0] && client.isClosed)
    #expect(Terminal(world, to: primary)("GET key") == "old")
  }

  @Test(arguments: [true, false]) func `a primary goes on within a second of its last replica's end`(isSilent: Bool)
    throws
  {
    let world = try group(nodes: 2)
    let client = Terminal(world, to: world.nodes[0])
    if isSilent { world.putToSleep(1) } else { world.crash(1) }
    client.send(["INCR count"])
    #expect(client.replies(1, within: 1000) == ["1"])
    #expect(!logs("+switch-master", in: world))
    #expect(client("TERN DOCTOR").hasPrefix("[AT RISK: only the primary"))
  }

  @Test func `a replica that stops in good order needs no election`() throws {
    let world = try group(nodes: 2)
    world.nodes[1].shutDown()
    #expect(world.run(for: 500) { !$0.nodes[1].isUp })
    #expect(Terminal(world, to: world.nodes[0])("INCR count") == "1")
    #expect(world.ledger.leaders.count == 1)
  }

  @Test func `a replica with priority 0 leaves only after its removal is committed`() throws {
    let world = try group()
    #expect(Terminal(world, to: world.nodes[2])("CONFIG SET replica-priority 0") == "OK")
    world.run(for: 900)
    #expect(logs("is no longer a member", in: world) && !logs("has left its quorum", in: world))
    world.run(for: 10_000)
    #expect(logs("node-2: This replica has left its quorum", in: world))
  }

  @Test(arguments: [false, true]) func `a primary leaves its quorum only for a replica that could never be a member`(
    takesOwnWrites: Bool
  ) throws {
    let world = try group(nodes: 2)
    let replica = Terminal(world, to: world.nodes[1])
    #expect(replica("CONFIG SET replica-priority 0") == "OK")
    world.run(for: 15_000)
    #expect(world.nodes[0].isMember && !world.nodes[1].isMember)
    if takesOwnWrites { #expect(replica("CONFIG SET replica-read-only no") == "OK") }
    #expect(replica("CONFIG SET replica-priority 100") == "OK")
    world.run(for: 15_000)
    #expect(logs("This primary has left its quorum", in: world) == takesOwnWrites)
  }

  @Test func `the group survives its primary, and later that one's successor`() throws {
    let world = try group()
    for count in 1...2 {
      let primary = try settle(world)
      #expect(Terminal(world, to: primary)("INCR count") == "\(count)")
      world.crash(primary.host, losesPower: true)
    }
    #expect(Terminal(world, to: try settle(world))("GET count") == "2")
  }

  @Test(arguments: [true, false]) func `a stale replica is promoted only by force`(isForced: Bool) throws {
    let world = try group(nodes: 2)
    world.crash(1)
    #expect(Terminal(world, to: world.nodes[0])("SET key 1") == "OK")
    world.crash(0)
    world.restart(1)
    world.run(for: 10_000)
    #expect(world.nodes[1].core?.isReplica == true)
    #expect(logs("waiting for 10.0.0.1:6379", in: world))
    if isForced { world.sentinels[0].take(["SENTINEL", "FAILOVER", "mymaster", "FORCE"]) } else { world.restart(0) }
    #expect(Terminal(world, to: try settle(world))("GET key") == (isForced ? "nil" : "1"))
  }

  @Test func `a lone primary that has lost writes yields to its former replica`() throws {
    let world = try group(nodes: 2, storage: .snapshots)
    #expect(Terminal(world, to: world.nodes[0])("SET key 1") == "OK")
    world.putToSleep(1)
    world.run(for: 3000)
    world.crash(0, losesPower: true)
    world.wake(1)
    world.restart(0)
    #expect(world.run(for: 30_000, until: \.isGuarded))
    let primary = try #require(world.settledPrimary)
    #expect(Terminal(world, to: primary)("GET key") == "1")
  }

  @Test func `a restarted primary leads without the sentinels only if it was the only member`() throws {
    let world = try group(nodes: 2)
    for sentinel in world.sentinels { world.crash(sentinel.host) }
    world.crash(0)
    world.restart(0)
    world.run(for: 3000)
    let refusal = Terminal(world, to: world.nodes[0])("GET key")
    #expect(refusal.hasPrefix("-NOLEADER") && refusal.contains("REPLICAOF NO ONE"))

    let lone = try group(nodes: 2)
    lone.crash(1)
    try settle(lone)
    for sentinel in lone.sentinels { lone.crash(sentinel.host) }
    lone.crash(0)
    lone.restart(0)
    lone.run(for: 100)
    #expect(Terminal(lone, to: lone.nodes[0])("INCR count") == "1")
  }

  @Test(arguments: [QuorumSetup.Storage.always, .everysec])
  func `sentinels without their state find the latest data after a restart of everything`(
    storage: QuorumSetup.Storage
  ) throws {
    let world = try group(storage: storage)
    world.crash(0)
    #expect(Terminal(world, to: try settle(world))("SET key new") == "OK")
    world.run(for: 2000)
    for node in world.nodes { world.crash(node.host) }
    restartSentinelsWithoutState(world)
    world.restart(0)
    world.run(for: 5000)
    #expect(world.nodes[0].core?.isReplica == true)
    for node in world.nodes { world.restart(node.host) }
    #expect(Terminal(world, to: try settle(world))("GET key") == "new")
  }

  @Test func `exchanged addresses lose nothing`() throws {
    let world = try group()
    world.crash(2)
    #expect(Terminal(world, to: try settle(world))("SET key new") == "OK")
    for node in world.nodes { world.crash(node.host) }
    swap(&world.nodes[0].disk, &world.nodes[2].disk)
    restartSentinelsWithoutState(world)
    for node in world.nodes { world.restart(node.host) }
    #expect(Terminal(world, to: try settle(world))("GET key") == "new")
  }

  @Test(arguments: [2, 3]) func `a primary that returns without its directory erases nothing`(nodes: Int) throws {
    let world = try group(nodes: nodes)
    #expect(Terminal(world, to: world.nodes[0])("SET key 1") == "OK")
    world.crash(0)
    world.nodes[0].wipe()
    world.restart(0)
    let primary = try settle(world)
    #expect(primary !== world.nodes[0])
    #expect(Terminal(world, to: primary)("GET key") == "1")
  }

  @Test func `the command FAILOVER hands over to the named replica`() throws {
    let world = try group()
    #expect(Terminal(world, to: world.nodes[0]).pipeline("SET key 1", "FAILOVER TO 10.0.0.3 6379") == ["OK", "OK"])
    world.run(for: 2000)
    #expect(try settle(world) === world.nodes[2])
    #expect(Terminal(world, to: world.nodes[2])("GET key") == "1")
  }

  @Test func `the preferred replica takes over when it has caught up`() throws {
    let world = try group()
    #expect(Terminal(world, to: world.nodes[2])("CONFIG SET replica-priority 10") == "OK")
    world.run(for: 1500)
    world.cut(from: [0], to: [2])
    #expect(Terminal(world, to: world.nodes[0])("SET key 1") == "OK")
    world.crash(0)
    world.run(for: 5000)
    #expect(try settle(world) === world.nodes[2])
    #expect(Terminal(world, to: world.nodes[2])("GET key") == "1")
  }

  @Test func `REPLICAOF NO ONE is the way out when the sentinels are gone`() throws {
    let world = try group(nodes: 2)
    for sentinel in world.sentinels { world.crash(sentinel.host) }
    world.crash(1)
    let client = Terminal(world, to: world.nodes[0])
    #expect(client("SET key 1").hasPrefix("-UNCERTAIN"))
    #expect(client("REPLICAOF NO ONE") == "OK")
    #expect(client("SET key 2") == "OK")
    for host in world.faultyHosts { world.restart(host) }
    #expect(try settle(world) === world.nodes[0])
    #expect(Terminal(world, to: world.nodes[1])("GET key") == "2")
  }

  @Test func `the group returns to Redis's rules when the last sentinel has removed it`() throws {
    let world = try group()
    for sentinel in world.sentinels {
      #expect(world.nodes[0].isMember)
      sentinel.take(["SENTINEL", "REMOVE", "mymaster"])
      world.run(for: 1000)
    }
    #expect(world.nodes.allSatisfy { !$0.isMember })
    #expect(Terminal(world, to: world.nodes[0]).pipeline("SET key 1", "WAIT 2 1000") == ["OK", "2"])
  }

  @Test(arguments: [0, 10, 20, 30, 45, 60, 80] as [Int64])
  func `REPLICAOF NO ONE holds although the primary leaves the quorum meanwhile`(delay: Int64) throws {
    let world = try group()
    world.faults.diskLatency = 30...40
    let replica = Terminal(world, to: world.nodes[1])
    for sentinel in world.sentinels { sentinel.take(["SENTINEL", "REMOVE", "mymaster"]) }
    world.run(for: delay)
    #expect(replica("REPLICAOF NO ONE") == "OK")
    #expect(replica("SET key 1") == "OK")
  }

  @Test func `the quorum ends while one of Redis's sentinels watches, and then begins again`() throws {
    let world = try group()
    let foreign = Terminal(world, to: world.nodes[0])
    foreign.pipeline("CLIENT SETNAME sentinel-01234567-pubsub", "SUBSCRIBE __sentinel__:hello")
    world.run(for: 5000)
    #expect(world.nodes.allSatisfy { !$0.isMember })
    #expect(Terminal(world, to: world.nodes[0])("SET key 1") == "OK")
    foreign.close()
    #expect(try settle(world) === world.nodes[0])
  }

  /// In these seeds, a primary left each new quorum at once; a sentinel took a former primary's departure for the end
  /// of the quorum; a member was left following the former primary; and a sentinel without its state, which reached no
  /// member, promoted a stale replica.
  @Test(arguments: [700_649, 701_252, 700_539, 820_240] as [UInt64])
  func `a group becomes whole again after stale news`(seed: UInt64) {
    #expect(Trial(watchedSeed: seed).run().violations.map(\.description) == [])
  }

  /// In this seed, the primary stops in good order while the sentinels record an epoch that it has prepared.
  @Test func `a primary does not resume below an epoch that it has prepared`() {
    #expect(Trial(watchedSeed: 832_959).run().violations.map(\.description) == [])
  }

  /// In this seed, a replica withdraws its offer to join between the start of a handshake and its capabilities.
  @Test func `a replica repeats an offer that its primary has never seen`() {
    #expect(Trial(watchedSeed: 901_890).run().violations.map(\.description) == [])
  }

  /// In this seed, the only replica is no member for a while, first by its priority and then by its full disk.
  @Test func `a replica that cannot join for a while is not promoted by Redis's rules`() {
    #expect(Trial(watchedSeed: 910_599).run().violations.map(\.description) == [])
  }

  @Test func `mixed faults break no promise`() {
    var writes = 0
    for seed: UInt64 in 1...4 {
      let report = Trial(watchedSeed: seed).run()
      #expect(report.violations.map(\.description) == [], "tern-simulate --sentinels --seed \(seed)")
      writes += report.acknowledgedWrites
    }
    #expect(writes > 40)
  }
}
