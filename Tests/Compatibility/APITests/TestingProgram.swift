import Tern
import TernTesting
import Testing

/// See `NodeProgram`.
@Suite(.timeLimit(.minutes(5))) struct TestingProgram {
  @Test func `a simulated cluster survives its leader`() async throws {
    let cluster = SimulatedCluster(seed: 7, instances: 3)
    cluster.commandLimit = .seconds(30)
    let store: TernKeyspace = cluster.keyspace
    try await store.set("a", 1)
    #expect(cluster.nodeNames.count == 3)
    let first = try #require(cluster.leader)
    #expect(try cluster.crash(first))
    #expect(try await store.increment("a") == 2)
    cluster.restartAll()
    cluster.heal()
    cluster.advance(by: .seconds(5))
    #expect(try await store.run(.incr("a")) == 3)
    #expect(try await store.read { db in try db.get("a") } == 3)
    #expect(try await store.transaction { db in try db.increment("a") } == 4)
    let leader = try #require(cluster.instances.first { $0.isLeader })
    #expect(try await leader.keyspace.with(consistency: .local).get("a") == 4)
    #expect(!cluster.transcript.isEmpty)
  }

  static func faults(_ cluster: SimulatedCluster) throws {
    var faults = SimulatedCluster.Faults.mixed
    faults.crashPeriod = .seconds(10)
    faults.partitionPeriod = nil
    faults.latency = .milliseconds(1) ... .milliseconds(5)
    cluster.sufferFaults(faults, for: .seconds(30))
    cluster.endFaults()
    let _: [String] = cluster.faultLog
    _ = try (cluster.crash("n1"), cluster.restart("n1"), cluster.putToSleep("n1"), cluster.wake("n1"))
    try cluster.isolate("n1")
  }
}
