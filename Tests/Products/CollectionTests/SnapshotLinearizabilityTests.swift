import TernEngine
import TernNode
import TernQuorum
import TernSimulation
import TernWire
import TestSupport
import Testing

@testable import Tern
@testable import TernTesting

/// Leaders append numbers to one string, and all members read it, with many calls under way at once. The history is
/// linearizable if each result is a prefix of the final string, and is not shorter than a result that was returned
/// before its call began.
private final class Journal {
  let cluster: SimulatedCluster
  let plant: SnapshotPublisher.Plant?
  var random: SplitMix64
  var violations: [String] = []
  /// The longest result so far.
  var known = ""
  var counts = (writes: 0, onLeader: 0, onFollowers: 0, besideWrites: 0, onHolders: 0)
  /// Otherwise unawaited writes are exempt from rule 20, as rate limits are.
  var recallsLeases = false

  init(seed: UInt64, plant: SnapshotPublisher.Plant? = nil) throws {
    cluster = SimulatedCluster(seed: seed, instances: seed % 3 == 0 ? 5 : 3)
    random = SplitMix64(seed: seed)
    self.plant = plant
    if seed % 2 == 0 {
      cluster.world.faults.latency = 0...15
      cluster.world.faults.diskLatency = 1...2
    }
    for name in cluster.nodeNames { try cluster.setLag(.milliseconds(draw(8)), of: name) }
  }

  func draw(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }

  func observe(_ text: String, atLeast least: Int = 0) {
    if text.utf8.count < least {
      violations.append("stale at \(cluster.world.now): \(text.utf8.count) of \(least) bytes")
    }
    if text.hasPrefix(known) {
      known = text
    } else if !known.hasPrefix(text) {
      violations.append("undone at \(cluster.world.now): \(known.suffix(20)) and \(text.suffix(20))")
    }
  }

  func text(in snapshot: PublishedSnapshot) -> String {
    let entry = Array("journal".utf8).withUnsafeBytes(snapshot.data.reader(of: 0).entry)
    return entry?.withStringBytes { String(decoding: $0, as: UTF8.self) } ?? ""
  }

  func write(on core: NodeCore, now: Int64) {
    guard core.quorumRefusal == nil else { return }
    counts.writes += 1
    let isAwaited = draw(10) > 0
    let written = try? core.transact(writes: true, isUndoable: false, awaitsQuorum: isAwaited, now: now) { engine in
      let db = try Writer(engine, 0, coder: cluster.coder)
      // With two commands it is a transaction in the log. The value looks like the end of one.
      if draw(2) == 0 { try db.set("other", "\r\nEXEC\r\n") }
      _ = try db.command("APPEND", "journal", "\(counts.writes) ")
      return try db.get("journal", as: String.self) ?? ""
    }
    guard let written else { return }
    if !isAwaited, recallsLeases { _ = core.recallLeases() }
    if isAwaited {
      core.awaitDurability { [weak self] in if $0 == .durable { self?.observe(written) } }
    } else if case .found(let basis) = core.program.snapshots.board.find(.linearizable, at: core.steadyTime),
      text(in: basis.snapshot) != written
    {
      violations.append("the leader misses its own write")
    }
  }

  func read(on core: NodeCore) {
    core.program.snapshots.plant = plant
    let least = known.utf8.count
    switch core.program.snapshots.board.find(.linearizable, at: core.steadyTime) {
    case .needsLock: break
    case .found(let basis):
      if core.isReplica { counts.onHolders += 1 } else { counts.onLeader += 1 }
      if basis.snapshot !== core.program.snapshots.board.newest { counts.besideWrites += 1 }
      observe(basis, core.program.snapshots.changes.log, atLeast: least)
    case .needsLeader:
      core.relay?.askForSnapshot { [weak self, log = core.program.snapshots.changes.log] basis in
        guard let self, let basis else { return }
        counts.onFollowers += 1
        observe(basis, log, atLeast: least)
      }
    }
  }

  /// Leaves out the reads that would wait for a commit: `EveryReadTests` has those.
  func observe(_ basis: ReadBasis, _ log: ChangeLog, atLeast least: Int) {
    if case .since(let mark) = basis.uncommitted, !log.changes(from: mark, to: basis.snapshot.mark).isEmpty { return }
    if basis.uncommitted != .unknown { observe(text(in: basis.snapshot), atLeast: least) }
  }

  func work(milliseconds: Int64) {
    let end = cluster.world.now + milliseconds
    while cluster.world.now < end, violations.isEmpty {
      for node in cluster.world.nodes {
        cluster.world.perform(in: node) { core, now in
          if draw(2) == 0 { read(on: core) }
          if draw(5) == 0 { write(on: core, now: now) }
        }
        // The threads of a program go on reading while the loops of its node stand still.
        if cluster.world.isAsleep(node.host), let core = node.core, core.leadingEpoch != nil { read(on: core) }
      }
      cluster.world.run(for: Int64(1 + draw(6)))
    }
  }

  func occupyLeader(for milliseconds: Int64) {
    if let leader = cluster.leadingNode { cluster.world.occupy(leader, for: milliseconds) }
  }

  func run() throws {
    for fault in (0..<10).shuffled(using: &random) where violations.isEmpty {
      recallsLeases = draw(3) == 0
      work(milliseconds: 700)
      let name = cluster.nodeNames[draw(cluster.nodeNames.count)]
      switch fault {
      case 0: cluster.putPrimaryToSleep()
      case 1: cluster.isolatePrimary()
      case 2: cluster.crashPrimary()
      case 3: _ = cluster.world.askForFailover(attempt: 0)
      case 4: try cluster.isolate(name)
      case 5: _ = try cluster.putToSleep(name)
      case 6:
        // It gets its leader's answers, but holds back the stream.
        let follower = cluster.world.nodes.first { $0.core?.isConnectedToPrimary == true }
        follower?.core.map { $0.engine.startPause(.client, until: $0.steadyTime + 300, allCommands: false) }
      case 7: occupyLeader(for: Int64(200 + draw(600)))
      case 8:
        // It is replaced, and asks for a lease again before it can notice that.
        occupyLeader(for: 3500)
        work(milliseconds: 300)
        if let busy = cluster.world.nodes.first(where: { cluster.world.isAsleep($0.host) }) {
          try cluster.isolate(busy.name)
        }
        work(milliseconds: 2500)
        cluster.world.heal()
      default: _ = try cluster.crash(name)
      }
      work(milliseconds: fault < 3 ? 2500 : Int64(draw(1000)))
      cluster.endFaults()
    }
    observe(try cluster.readAndWait { try $0.get("journal", as: String.self) } ?? "", atLeast: known.utf8.count)
  }
}

@Suite(.long, .timeLimit(.minutes(10))) struct SnapshotLinearizabilityTests {
  @Test(arguments: testSeeds(1...3))
  func `reads of snapshots are linearizable through pauses, partitions, crashes and handovers`(seed: UInt64) throws {
    let journal = try Journal(seed: seed)
    try journal.run()
    #expect(journal.violations == [])
    #expect(
      journal.counts.onLeader > 100 && journal.counts.onFollowers > 100 && journal.counts.besideWrites > 20,
      "\(journal.counts)")
    #expect(journal.counts.onHolders > 100, "\(journal.counts)")
  }

  @Test(arguments: [1, 3]) func `all members read while the leader's lock is held for longer than its lease`(
    seed: UInt64
  ) throws {
    let journal = try Journal(seed: seed)
    journal.work(milliseconds: 700)
    journal.cluster.world.run(for: 100)
    journal.occupyLeader(for: 3000)
    journal.work(milliseconds: 1000)
    journal.counts = (journal.counts.writes, 0, 0, 0, 0)
    journal.work(milliseconds: 1500)
    #expect(journal.counts.onLeader > 100 && journal.counts.onFollowers > 100, "\(journal.counts)")
    journal.work(milliseconds: 1500)
    #expect(journal.violations == [])
  }

  @Test(.enabled(if: QuorumPlants.areCompiledIn), arguments: SnapshotPublisher.Plant.allCases)
  func `the test finds a planted bug`(plant: SnapshotPublisher.Plant) throws {
    for seed: UInt64 in 1...10 {
      let journal = try Journal(seed: seed, plant: plant)
      try journal.run()
      if !journal.violations.isEmpty { return }
    }
    Issue.record("\(plant) was not found")
  }
}
