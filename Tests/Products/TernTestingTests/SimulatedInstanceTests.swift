import Tern
import TernNode
import TernQuorum
import TernSimulation
import TernWire
import TestSupport
import Testing

@testable import TernTesting

/// The calls of a follower's program cross the simulated network, through the node's relay.
@Suite(.timeLimit(.minutes(5))) struct SimulatedInstanceTests {
  private func roles(_ cluster: SimulatedCluster) throws -> (leader: SimulatedInstance, follower: SimulatedInstance) {
    (try #require(cluster.instances.first { $0.isLeader }), try #require(cluster.instances.last { !$0.isLeader }))
  }

  private func field(_ name: String, on instance: SimulatedInstance) throws -> String? {
    InfoText(try instance.readLocally { try $0.command("INFO", "everything") }.string ?? "")[name]
  }

  @Test func `writes and fresh reads are counted by the relay, and are no clients of the leader`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let (leader, follower) = try roles(cluster)
    try cluster.running(leader.name).take(["CONFIG", "SET", "maxclients", "1"])
    let clients = try field("connected_clients", on: leader)
    #expect(try await follower.keyspace.run(.incr("n")) == 1)
    #expect(try await follower.keyspace.read { try $0.get("n", as: Int.self) } == 1)
    #expect(
      try await follower.keyspace.with(consistency: .atMost(behind: .seconds(10))).read {
        try $0.get("n", as: Int.self)
      } == 1)
    let counts = try [
      field("tern_forwarded_commands", on: follower), field("tern_follower_reads", on: follower),
      field("connected_clients", on: leader),
    ]
    #expect(counts == ["1", "1", clients])
  }

  @Test func `a leader runs nothing in a database that it lacks`() async throws {
    let cluster = SimulatedCluster(seed: 2, instances: 3)
    let follower = try roles(cluster).follower
    await #expect { try await follower.keyspace.with(database: 16).run(.incr("n")) } throws: {
      ($0 as? TernError)?.code == .noSuchDatabase
    }
    #expect(try await follower.keyspace.with(database: 3).with(durability: .disk).run(.incr("n")) == 1)
    #expect(try await follower.keyspace.run(.incr("n")) == 1)
  }

  @Test func `a write whose reply is late has an unknown outcome, and does not overtake the next`() async throws {
    let cluster = SimulatedCluster(seed: 3, instances: 3)
    let (leader, follower) = try roles(cluster)
    // The follower connects to its leader first.
    try await follower.keyspace.run(.command("SET", "k", "first"))
    try cluster.setLag(.milliseconds(150), of: leader.name)
    await #expect {
      try await follower.keyspace.with(timeLimit: .milliseconds(20)).run(.command("SET", "k", "old"))
    } throws: {
      ($0 as? TernError)?.code == .outcomeUnknown
    }
    try cluster.setLag(.zero, of: leader.name)
    try await follower.keyspace.run(.command("SET", "k", "new"))
    cluster.run(for: .seconds(2))
    #expect(try await cluster.keyspace.get("k") == "new")
  }

  @Test func `insert and update are applied once if the leader fails before it answers`() async throws {
    struct Visit: Record { var id: Int, count: Int }
    let cluster = SimulatedCluster(seed: 4, instances: 3)
    for round in 1...3 {
      cluster.restartAll()
      #expect(cluster.run(for: .seconds(30), untilSettled: true))
      let follower = try roles(cluster).follower
      let visits = follower.keyspace.records(Visit.self)
      cluster.crashBeforeNextAcknowledgement()
      switch round {
      case 1: try await visits.insert(Visit(id: 1, count: 1))
      case 2: try await visits.update(1) { $0.count += 1 }
      default: try await follower.keyspace.update(Key<Visit>("visit:1")) { $0?.count += 1 }
      }
      #expect(try await visits.get(1)?.count == round && !cluster.crashesNext)
    }
  }

  @Test func `a new id is not given again if a failover undoes its increment`() async throws {
    struct Visit: Record { var id: Int }
    let cluster = SimulatedCluster(seed: 5, instances: 3)
    let (leader, follower) = try roles(cluster)
    for instance in [leader, follower] {
      let visits = instance.keyspace.records(Visit.self)
      let first = try await visits.insert { id in
        try cluster.redisClient.set("tern:ids:visit", id - 1)
        return Visit(id: id)
      }
      try await visits.delete(first.id)
      #expect(try await visits.insert { Visit(id: $0) }.id == first.id + 1)
    }
  }

  @Test func `an insert gets its id although the leader fails meanwhile`() async throws {
    struct Visit: Record { var id: Int }
    let cluster = SimulatedCluster(seed: 6, instances: 3)
    let (leader, follower) = try roles(cluster)
    try cluster.putToSleep(leader.name)
    let visits = follower.keyspace.records(Visit.self)
    let visit = try await visits.insert { Visit(id: $0) }
    #expect(try await visits.all().map(\.id) == [visit.id])
  }

  @Test func `a script that writes and then says READONLY runs once`() async throws {
    let cluster = SimulatedCluster(seed: 7, instances: 3)
    let script = "redis.call('INCR', KEYS[1]) return redis.error_reply('READONLY the account is frozen')"
    await #expect { try await roles(cluster).follower.keyspace.run(.command("EVAL", script, 1, "n")) } throws: {
      ($0 as? TernError)?.isOutcomeUnknown == true
    }
    #expect(try await cluster.keyspace.get("n") == "1")
  }

  /// Counts on all instances under random faults. A linearizable read lies between the acknowledged increments and
  /// those that may have run.
  private func violations(seed: UInt64, plants: QuorumPlants = []) async -> [String] {
    let cluster = SimulatedCluster(seed: seed, instances: 3)
    for node in cluster.world.nodes {
      node.plants = plants
      node.core?.quorum?.plants = plants
    }
    cluster.sufferFaults(.mixed, for: .seconds(40))
    var random = SplitMix64(seed: seed)
    var (least, most, reads) = (0, 0, 0)
    var found: [String] = []
    let end = cluster.elapsed + .seconds(45)
    while cluster.elapsed < end {
      let instance = cluster.instances[Int.random(in: 0..<3, using: &random)]
      let writes = Bool.random(using: &random)
      do {
        if writes { most += 1 }
        let seen =
          try await writes
          ? instance.keyspace.run(.incr("n")) : instance.keyspace.read { try $0.get("n", as: Int.self) ?? 0 }
        if !(least + (writes ? 1 : 0)...most ~= seen) {
          found.append("\(instance.name) saw \(seen), not \(least) to \(most)")
        }
        least = min(seen, most)
        if !writes { reads += 1 }
      } catch {
        if writes, (error as? TernError)?.isOutcomeUnknown == false { most -= 1 }
      }
      cluster.run(for: .milliseconds(Int.random(in: 0..<30, using: &random)))
    }
    return found + (least > 10 && reads > 10 ? [] : ["only \(least) writes and \(reads) reads"])
  }

  @Test(.long, arguments: testSeeds(1...3))
  func `the calls of all instances are linearizable under faults`(seed: UInt64) async {
    #expect(await violations(seed: seed) == [])
  }

  @Test(.long, .enabled(if: QuorumPlants.areCompiledIn), arguments: [Plant.readsBehindLeader, .repeatsForwarded])
  func `the test finds bugs that are planted in the relay`(plant: Plant) async {
    // These seeds have found the bugs before. Another one may do so after a change of the simulator.
    let seeds: [UInt64] = [plant == .readsBehindLeader ? 22 : 14] + (1...60)
    var isFound = false
    for seed in seeds where !isFound {
      isFound = await violations(seed: seed, plants: [plant]).contains { $0.contains("saw") }
    }
    #expect(isFound)
  }
}
