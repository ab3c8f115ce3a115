import TernEngine
import TernNode
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// Rule 17, and full syncs that do not fit into memory.
@Suite(.long) struct RejoiningTests {
  /// Lets the leader apply commands that nobody else gets, and returns its successor. The partition stays.
  private func depose(_ world: World, after commands: [String]) throws -> SimulatedNode {
    let old = try #require(world.workingLeader)
    let client = Terminal(world, to: old)
    world.partition([old.host], from: world.nodes.map(\.host).filter { $0 != old.host })
    client.send(commands)
    try #require(world.run(for: 10_000) { $0.workingLeader ?? old !== old })
    return try #require(world.workingLeader)
  }

  private func expectAgreement(_ world: World, at place: SourceLocation = #_sourceLocation) throws {
    let (leader, others) = try world.settle(at: place)
    #expect(
      others.allSatisfy { $0.digest == leader.digest }, "\(others.flatMap { $0.differences(from: leader) })",
      sourceLocation: place)
    #expect(world.ledger.violations == [], sourceLocation: place)
  }

  private func count(_ text: String, in world: World) -> Int { world.transcript.count { $0.contains(text) } }

  private static let data = [
    "SET s old EX 900", "RPUSH l a b", "HSET h f 1", "XADD x 1-1 f v", "SELECT 2", "ZADD z 1 a", "INCR n",
  ]
  private static let tail = [
    "SET s new", "LPOP l", "RENAME h g", "XADD x 2-1 f v", "SET fresh 1", "SELECT 2", "MOVE z 3", "INCR n",
  ]

  @Test(arguments: [tail, ["FLUSHALL", "SET s new"], ["SWAPDB 0 2"]], [false, true])
  func `a deposed leader undoes its last writes in memory`(tail: [String], restarts: Bool) throws {
    let world: World = .discovering(3)
    let old = try world.settle().leader
    let client = Terminal(world, to: old)
    for command in Self.data { client(command) }
    world.run(for: 500)
    // This write is committed, but not in a checkpoint yet.
    #expect(client("INCR n") == "2")
    let fullSyncs = count("Full resync from", in: world)
    let successor = try depose(world, after: tail)
    #expect(Terminal(world, to: successor)("RPUSH l c") == "3")
    if restarts {
      world.crash(old.host)
      world.restart(old.host)
    }
    world.heal()
    try expectAgreement(world)
    let info = Terminal(world, to: old)("INFO replication")
    #expect(info.contains("tern_log_cuts:1") && info.contains("tern_reloads:0"))
    #expect(old.core?.aof.rewrites == 0)
    world.crash(old.host, losesPower: true)
    world.restart(old.host)
    #expect(old.remembers && old.digest == successor.digest)
    try expectAgreement(world)
    #expect(count("Full resync from", in: world) == fullSyncs)
  }

  @Test(arguments: [false, true]) func `a change of a large value is undone from the files only if memory is short`(
    isShort: Bool
  ) throws {
    let world: World = .discovering(3)
    let old = try world.settle().leader
    #expect(Terminal(world, to: old)("SETRANGE large 17000000 x") == "17000001")
    world.run(for: 500)
    if isShort { (old.memoryBytes, old.diesWithoutMemory) = (40_000_000, false) }
    let fullSyncs = count("Full resync from", in: world)
    _ = try depose(world, after: ["SETRANGE large 17000000 y"])
    world.heal()
    _ = try world.settle()
    let client = Terminal(world, to: old)
    #expect(
      client("INFO replication").contains("tern_reloads:\(isShort ? 1 : 0)") && client("GETRANGE large -1 -1") == "x")
    #expect(count("Full resync from", in: world) == fullSyncs && world.ledger.violations == [])
  }

  @Test func `a leader without a log file undoes a flush without a full sync`() throws {
    let world: World = .discovering(0)
    for node in world.nodes { node.configuration.appendonly = false }
    for host in 0...2 { world.restart(host) }
    let old = try world.settle().leader
    Terminal(world, to: old)("SET k kept")
    world.run(for: 500)
    let fullSyncs = count("Full resync from", in: world)
    _ = try depose(world, after: ["FLUSHALL"])
    world.heal()
    try #require(world.run(for: 5000) { _ in old.core?.isConnectedToPrimary == true })
    try expectAgreement(world)
    #expect(count("Full resync from", in: world) == fullSyncs && old.contents().count == 1)
  }

  @Test(arguments: [true, false]) func `the RDB file is written again if it has an undone write`(hasSaved: Bool) throws
  {
    let world: World = .discovering(3)
    let core = try #require(try world.settle().leader.core)
    Terminal(world, to: try #require(world.workingLeader))("SAVE")
    _ = try depose(world, after: ["SET k lost"] + (hasSaved ? ["BGSAVE"] : []))
    world.run(for: 1000)
    let saves = count("DB saved on disk", in: world)
    world.heal()
    try #require(world.run(for: 5000) { _ in core.isConnectedToPrimary })
    world.run(for: 1000)
    #expect(count("DB saved on disk", in: world) == saves + (hasSaved ? 1 : 0))
  }

  @Test(arguments: ["3600 1", ""]) func `after a restart, a member with save points distrusts its RDB file`(
    points: String
  ) throws {
    let world: World = .discovering(3)
    let old = try world.settle().leader
    _ = try depose(world, after: ["SET k lost", "BGSAVE"])
    world.crash(old.host)
    old.configuration.savePoints = SavePoints(points.isEmpty ? [] : [.init(seconds: 3600, changes: 1)])
    world.restart(old.host)
    let saves = count("DB saved on disk", in: world)
    world.heal()
    try expectAgreement(world)
    #expect(count("DB saved on disk", in: world) == saves + (points.isEmpty ? 0 : 1))
  }

  @Test func `a leader that compacts its memory can still undo its last writes there`() throws {
    let world: World = .discovering(3)
    let old = try world.settle().leader
    let client = Terminal(world, to: old)
    client("MSET " + (0..<2000).map { "k\($0) " + String(repeating: "x", count: 300) }.joined(separator: " "))
    client("DEL " + (0..<1000).map { "k\(2 * $0)" }.joined(separator: " "))
    world.run(for: 500)
    _ = try depose(world, after: ["SET k1 lost", "MEMORY PURGE"])
    #expect(!Terminal(world, to: old)("INFO stats").contains("active_defrag_hits:0"))
    world.heal()
    try expectAgreement(world)
    let info = Terminal(world, to: old)("INFO replication")
    #expect(info.contains("tern_log_cuts:1") && info.contains("tern_reloads:0"))
  }

  @Test(arguments: ["BGREWRITEAOF", "CONFIG SET auto-aof-rewrite-min-size 1 auto-aof-rewrite-percentage 1"])
  func `a rewrite does not put an uncommitted write into the base`(order: String) throws {
    let world: World = .discovering(3)
    let old = try world.settle().leader
    let fullSyncs = count("Full resync from", in: world)
    let successor = try depose(
      world, after: ["CLIENT DURABILITY async", "SET k lost", order])
    world.run(for: 3000)
    #expect(count("may not be committed", in: world) == 1)
    world.crash(old.host)
    world.restart(old.host)
    world.heal()
    try expectAgreement(world)
    #expect(count("Full resync from", in: world) == fullSyncs && successor.contents().isEmpty)
  }

  @Test(arguments: testSeeds(1...2))
  func `at three quarters of its memory, a cluster survives any fault without a full sync`(seed: UInt64)
    throws
  {
    let world: World = .discovering(3)
    var random = SplitMix64(seed: seed)
    func write(_ key: Int) -> String { "SET k\(key) " + String(repeating: "\(random.next() % 10)", count: 2000) }
    let (first, others) = try world.settle()
    let client = Terminal(world, to: first)
    for key in 0..<200 { client(write(key)) }
    for node in [first] + others { node.memoryBytes = try #require(node.core).engine.usedBytes / 3 * 4 }
    let fullSyncs = count("Full resync from", in: world)
    for _ in 0..<8 {
      let leader = try #require(world.workingLeader)
      let client = Terminal(world, to: leader)
      let writes = (0...random.next() % 3).map { _ in write(Int(random.next() % 200)) }
      let fault = random.next() % 4
      if fault > 0 {
        world.cut(from: [leader.host], to: ([first] + others).map(\.host).filter { _ in random.next() % 4 > 0 })
      }
      client.send(writes + (fault == 0 ? ["TERN HANDOVER"] : []))
      world.run(for: Int64(random.next() % 30))
      if fault == 1 {
        world.putToSleep(leader.host)
      } else if fault > 1 {
        world.crash(leader.host, losesPower: fault == 3)
      }
      world.run(for: 4000)
      world.wakeAll()
      world.heal()
      if fault > 1 { world.restart(leader.host) }
      world.run(for: 1000)
      try expectAgreement(world)
    }
    #expect(count("Full resync from", in: world) == fullSyncs && count("loads its own files", in: world) == 0)
  }

  @Test(.enabled(if: QuorumPlants.areCompiledIn))
  func `the simulator finds a member that takes its freed memory for its data`() {
    let isFound = (1...5).contains { (seed: UInt64) in
      var trial = OperationsTrial(seed: seed)
      (trial.scenario, trial.plants) = (.failedSync, [.forgetsFreedData])
      return trial.run().violations.contains { $0.kind == .digest }
    }
    #expect(isFound)
  }

  @Test func `a feed continues after a cut, without the removed writes`() throws {
    let world: World = .discovering(3)
    let core = try #require(try world.settle().leader.core)
    let feed = try #require(core.openFeed(from: nil, now: core.now)).id
    let successor = try depose(world, after: ["SET k lost"])
    let late = try #require(core.openFeed(from: nil, now: core.now)).id
    let token = core.position
    Terminal(world, to: successor)("SET k kept")
    world.heal()
    try expectAgreement(world)
    guard case .bytes(let bytes, _, _) = core.readFeed(feed, limit: 9999),
      case .tooOld = core.readFeed(late, limit: 9999)
    else {
      throw CommandError("only the feed that began after the fork must end")
    }
    let text = String(decoding: bytes, as: UTF8.self)
    #expect(text.contains("kept") && !text.contains("lost") && core.hasCommitted(token) == nil)
  }

  @Test func `a feed that reads from the files waits while those are cut`() throws {
    let world: World = .discovering(3)
    let old = try world.settle().leader
    let core = try #require(old.core)
    let feed = try #require(core.openFeed(from: nil, now: core.now)).id
    #expect(Terminal(world, to: old)("SETRANGE large 17000000 x") == "17000001")
    #expect(Terminal(world, to: old)("SET padding " + String(repeating: "x", count: 2_000_000)) == "OK")
    core.program.feeds.retainedBytes = 0
    world.run(for: 3000)
    (old.memoryBytes, old.diesWithoutMemory) = (40_000_000, false)
    _ = try depose(world, after: ["SETRANGE large 17000000 y"])
    world.heal()
    var answers: Set<String> = []
    for _ in 0..<3000 {
      world.run(for: 1)
      answers.insert(String("\(core.readFeed(feed, limit: 1))".prefix { $0.isLetter }))
    }
    #expect(Terminal(world, to: old)("INFO replication").contains("tern_reloads:1"))
    #expect(answers == ["disk", "nothing"])
  }

  @Test func `a member that has missed several handovers continues`() throws {
    let world: World = .discovering(3)
    let away = try world.settle().others[0]
    world.crash(away.host)
    for _ in 0..<3 {
      #expect(
        Terminal(world, to: try #require(world.workingLeader)).pipeline("SET k v", "TERN HANDOVER") == ["OK", "OK"])
      world.run(for: 1000)
    }
    world.restart(away.host)
    try expectAgreement(world)
    #expect(away.core?.syncs.latest == nil)
  }

  /// Fills three quarters of each member's memory, and cuts one off until it needs a full sync. Returns when its data
  /// are freed.
  private func beginFullSyncWithoutRoom(_ world: World, appends: Bool) throws -> (
    leader: SimulatedNode, late: SimulatedNode
  ) {
    for node in world.nodes { (node.configuration.appendonly, node.configuration.replBacklogSize) = (appends, 16384) }
    for host in 0...2 { world.restart(host) }
    let (leader, others) = try world.settle()
    let client = Terminal(world, to: leader)
    func write(_ keys: Range<Int>) {
      for key in keys { client("SET k\(key) " + (0..<100).map { _ in "\(world.random.next())" }.joined()) }
      world.run(for: 500)
    }
    write(0..<100)
    for node in [leader] + others { node.memoryBytes = try #require(node.core).engine.usedBytes / 3 * 4 }
    world.partition([others[0].host], from: [leader.host, others[1].host])
    client("CLIENT KILL TYPE replica")
    world.run(for: 3000)
    write(0..<12)
    world.heal()
    world.faults.latency = 1...30
    for _ in 0..<10_000 where others[0].core?.loading == nil { world.run(for: 1) }
    try #require(count("Memory is short", in: world) == 1)
    return (leader, others[0])
  }

  @Test(arguments: [true, false]) func `a full sync needs no second copy in memory`(appends: Bool) throws {
    let world: World = .discovering(0)
    _ = try beginFullSyncWithoutRoom(world, appends: appends)
    try expectAgreement(world)
  }

  @Test func `writers wait while a full sync would overfill the leader's memory`() throws {
    let world: World = .discovering(3) { $0.syncsAlways = false }
    let leader = try world.settle().leader
    let core = try #require(leader.core)
    let client = Terminal(world, to: leader)
    #expect(client("SETRANGE k 99999 x") == "100000")
    (core.process.memory.systemBytes, core.process.memory.residentBytes) = (1_000_000, 950_000)
    (world.faults.slowDiskLatency, leader.slowUntil) = (3000...3000, .max)
    world.restart(3)
    try #require(world.run(for: 5000) { _ in core.persistence.writesRDB })
    #expect(client("SET k short") == "OK")
    world.run(for: 300)
    client.send(["INCR n"])
    #expect(client.replies(1, within: 1000) == [])
    #expect(client.replies(1) == ["1"])
    // The newcomer gives up its first links, which are silent for too long.
    #expect(world.run(for: 30_000) { $0.nodes[3].core?.isConnectedToPrimary == true })
  }

  @Test func `a member without its data in memory still votes when its leader dies`() throws {
    let world: World = .discovering(0)
    let (leader, late) = try beginFullSyncWithoutRoom(world, appends: true)
    try #require(late.core?.isReceivingSync == true)
    world.partition([late.host], from: [leader.host])
    world.crash(leader.host)
    try #require(world.run(for: 20_000) { $0.workingLeader != nil })
    #expect(count("loads its own files again", in: world) == 1 && late.contents().count == 100)
    #expect(world.ledger.violations == [] && world.ledger.disasters == 0)
  }
}
