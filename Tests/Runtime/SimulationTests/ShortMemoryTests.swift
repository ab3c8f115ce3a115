import TernEngine
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

@Suite(.long) struct ShortMemoryTests {
  private let world: World = .discovering(3)

  private func limit(_ node: SimulatedNode, freeMegabytes: Int) {
    node.memoryBytes = 32 << 20
    node.core?.process.memory.residentBytes = (32 - freeMegabytes) << 20
    world.run(for: 200)
  }

  /// Short parts arrive a few bytes at a time.
  private func trickle(_ commands: [String], to client: Terminal, _ random: inout SplitMix64) -> [String] {
    for part in commands.flatMap({ RESPCommand.encode(words: $0.split(separator: " ").map(String.init)) }).split(
      separator: 10)
    {
      var rest = (part + [10])[...]
      while !rest.isEmpty {
        let count = Int.random(in: 1...(rest.count > 20 ? min(rest.count, 500_000) : rest.count), using: &random)
        client.send(bytes: Array(rest.prefix(count)))
        rest = rest.dropFirst(count)
        world.run(for: 2)
      }
    }
    return client.replies(commands.count).map { String($0.prefix(4)) }
  }

  @Test(arguments: [true, false], testSeeds(1...1))
  func `a value that does not fit is refused, and its connection goes on`(isLeader: Bool, seed: UInt64) throws {
    let (leader, others) = try world.settle()
    var random = SplitMix64(seed: seed)
    let node = isLeader ? leader : others[0]
    let client = Terminal(world, to: node)
    let large = String(repeating: "x", count: 1_100_000)
    for member in [leader] + others { limit(member, freeMegabytes: 8) }
    let commands = [
      "INCR n", "MSET a 1 b \(large) c 2", "INCR n", "MULTI", "INCR n", "SET a \(large)", "EXEC", "DBSIZE", "GET n",
    ]
    #expect(trickle(commands, to: client, &random) == ["1", "-OOM", "2", "OK", "QUEU", "-OOM", "-EXE", "1", "2"])

    let half = large.prefix(600_000)
    let sums = ["RPUSH l \(half) \(half)", "MULTI", "SET a \(half)", "SET b \(half)", "EXEC"]
    #expect(trickle(sums, to: client, &random) == ["-OOM", "OK", "QUEU", "-OOM", "-EXE"])

    // The other members apply what this one has taken.
    limit(node, freeMegabytes: 9)
    #expect(trickle(["SET a \(large)"], to: client, &random) == ["OK"])
    for member in others { #expect(Terminal(world, to: member)("STRLEN a") == "1100000") }
  }

  @Test(arguments: [true, false], [true, false])
  func `writers wait for a save that would overfill a member, unless its disk hangs`(isLeader: Bool, hangs: Bool) throws
  {
    let (leader, others) = try world.settle()
    let node = isLeader ? leader : others[0]
    let core = try #require(node.core)
    let client = Terminal(world, to: leader)
    #expect(client("SETRANGE k 1999999 x") == "2000000")
    world.run(for: 200)
    world.crash(others[1].host)
    let snapshot = core.engine.takeSnapshot()
    defer { core.engine.release(snapshot) }
    _ = core.saveMoved(SaveProgress(.rdb, keysTotal: 1, startedAt: core.now), now: core.now)
    #expect(client("SET k short") == "OK")
    limit(node, freeMegabytes: 1)
    world.run(for: 200)
    client.send(["INCR n"])
    #expect(client.replies(1, within: 3000) == [])
    if !hangs { core.saveOver(.rdb) }
    #expect(client.replies(1, within: hangs ? 3000 : 500) == ["1"] && world.workingLeader === leader)
  }

  @Test(arguments: [true, false])
  func `a full member bounds the log that waits for its disk, and loses nothing`(isLeader: Bool) throws {
    let (leader, others) = try world.settle()
    let node = isLeader ? leader : others[0]
    let core = try #require(node.core)
    let client = Terminal(world, to: leader)
    limit(node, freeMegabytes: 1)
    node.log?.retryAt = world.now + 1500
    for number in 0..<12 {
      client.send(["SET k\(number) " + String(repeating: "x", count: 300_000)])
      world.run(for: 100)
    }
    #expect((1 << 20..<2 << 20).contains(core.engine.log.endOffset - core.aof.cursor))
    #expect(client.replies(12, within: 3000) == Array(repeating: "OK", count: 12))
    world.run(for: 1000)
    #expect(world.workingLeader === leader && others[0].digest == leader.digest)
  }

  @Test func `a follower catches up after a save that would overfill it, and in steps`() throws {
    world.servesReplicasFromDisk = true
    let (leader, others) = try world.settle()
    let client = Terminal(world, to: leader)
    client("SETRANGE k 1999999 x")
    world.run(for: 1500)
    world.crash(others[0].host)
    client("SET k short")
    for _ in 0..<6 { client("APPEND a " + String(repeating: "x", count: 500_000)) }
    world.restart(others[0].host)
    let core = try #require(others[0].core)
    let snapshot = core.engine.takeSnapshot()
    defer { core.engine.release(snapshot) }
    _ = core.saveMoved(SaveProgress(.rdb, keysTotal: 1, startedAt: core.now), now: core.now)
    core.process.memory.systemBytes = 32 << 20
    limit(others[0], freeMegabytes: 1)
    world.run(for: 2000)
    #expect(core.isConnectedToPrimary && others[0].digest != leader.digest)
    core.saveOver(.rdb)
    world.run(for: 100)
    #expect(others[0].digest != leader.digest)
    world.run(for: 2000)
    #expect(others[0].digest == leader.digest && world.workingLeader === leader)
  }

  @Test(arguments: [1, 2])
  func `one full follower falls behind during its save, but two make writers wait`(count: Int) throws {
    let (leader, others) = try world.settle()
    let client = Terminal(world, to: leader)
    client("SETRANGE k 1999999 x")
    world.run(for: 200)
    let cores = others.prefix(count).compactMap(\.core)
    let snapshots = cores.map { $0.engine.takeSnapshot() }
    defer { for (core, snapshot) in zip(cores, snapshots) { core.engine.release(snapshot) } }
    for core in cores { _ = core.saveMoved(SaveProgress(.rdb, keysTotal: 1, startedAt: core.now), now: core.now) }
    client("SET k short")
    for node in others.prefix(count) { limit(node, freeMegabytes: 4) }
    world.run(for: 2000)
    client.send(["INCR n"])
    #expect(client.replies(1, within: 500) == (count == 1 ? ["1"] : []))
    #expect((others[0].digest == leader.digest) == (count == 2))
    #expect(Terminal(world, to: leader)("TERN DOCTOR").contains(count == 1 ? "it falls behind" : "writers wait"))
    for core in cores { core.saveOver(.rdb) }
    world.run(for: 1000)
    #expect(Terminal(world, to: others[0])("GET n") == "1" && world.workingLeader === leader)
  }

  @Test func `a nearly full leader takes a burst of writes in steps`() throws {
    let leader = try world.settle().leader
    let core = try #require(leader.core)
    let clients = (0..<12).map { _ in Terminal(world, to: leader) }
    limit(leader, freeMegabytes: 4)
    let start = core.engine.log.endOffset
    for client in clients { client.send(["SET k " + String(repeating: "x", count: 300_000)]) }
    world.run(for: 300)
    #expect(core.engine.log.endOffset - start < 2_000_000)
    for client in clients { #expect(client.replies(1, within: 2000) == ["OK"]) }
  }

  @Test func `large values are loaded from the log`() throws {
    let (leader, others) = try world.settle()
    let large = String(repeating: "0123456789", count: 110_000)
    #expect(Terminal(world, to: leader).pipeline("MSET a 1 b \(large) c 2 d \(large)x", "INCR c") == ["OK", "3"])
    world.run(for: 1500)
    world.crash(others[0].host)
    world.restart(others[0].host)
    #expect(others[0].digest == leader.digest)
  }

  @Test func `the log for change feeds shrinks while memory is short`() throws {
    let leader = try world.settle().leader
    let core = try #require(leader.core)
    let start = try #require(core.openFeed(from: nil, now: world.now)).start.offset
    limit(leader, freeMegabytes: 9)
    let client = Terminal(world, to: leader)
    for _ in 0..<3 { client("SET a " + String(repeating: "x", count: 500_000)) }
    world.run(for: 1500)
    #expect(core.engine.log.startOffset <= start)
    limit(leader, freeMegabytes: 7)
    #expect(core.engine.log.startOffset > start)
  }

  @Test func `writers do not wait long for the full sync of a silent member`() throws {
    let (leader, _) = try world.settle()
    let client = Terminal(world, to: leader)
    client("SETRANGE k 1999999 x")
    world.run(for: 1500)
    leader.beginPressure(limitBytes: 16 << 20, percent: 95, busyFor: 60_000)
    world.restart(3)
    for _ in 0..<500 where leader.core?.memoryBudget.sample.servesFullSync == false { world.run(for: 10) }
    world.putToSleep(3)
    client("SET k short")
    world.run(for: 300)
    client.send(["INCR n"])
    #expect(client.replies(1, within: 3000) == [])
    #expect(client.replies(1, within: 3000) == ["1"])
  }
}
