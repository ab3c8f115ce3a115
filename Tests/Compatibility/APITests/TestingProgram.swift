import Tern
import TernTesting
import Testing

/// See `NodeProgram`.
@Suite struct TestingProgram {
  @Test func `a simulated cluster survives its leader`() throws {
    let cluster = SimulatedCluster(
      seed: 7, nodes: 3, sentinels: 3, clients: 0, downAfter: .seconds(1), durability: .quorum, storage: .always)
    cluster.commandLimit = .seconds(30)
    #expect(cluster.run(for: .seconds(20), untilSettled: true) && cluster.isSettled)
    #expect(
      cluster.nodeNames.count == 3 && cluster.sentinelNames.count == 3 && cluster.leader != nil
        && cluster.primary != nil)
    try cluster.set("a", 1)
    #expect(cluster.crashPrimary())
    #expect(try cluster.increment("a") == 2)
    cluster.restartAll()
    cluster.heal()
    cluster.wakeAll()
    cluster.advance(by: .seconds(5))
    #expect(try cluster.leader().run(.incr("a")) == 3)
    #expect(try cluster.read { db in try db.get("a") } == 3)
    #expect(try cluster.write { db in try db.increment("a") } == 4)
    let name = try #require(cluster.leader)
    #expect(try cluster.read(on: name) { db in try db.get("a") } == 4)
    #expect(cluster.disagreements.isEmpty && !cluster.transcript.isEmpty)
  }

  static func faults(_ cluster: SimulatedCluster) throws {
    var faults = SimulatedCluster.Faults.mixed
    faults.crashPeriod = .seconds(10)
    faults.partitionPeriod = nil
    faults.latency = .milliseconds(1) ... .milliseconds(5)
    var workload = SimulatedCluster.Workload()
    workload.kinds = [.register, .exchange, .counter, .set, .list, .transaction]
    cluster.startWorkload(clients: 2, workload)
    cluster.sufferFaults(faults, for: .seconds(30))
    cluster.endFaults()
    cluster.stopClients()
    let _: ([String], [String: Int], Int, Int) =
      (cluster.verify(), cluster.injectedFaults, cluster.acknowledgedWrites, cluster.unknownOutcomes)
    _ = (cluster.isolatePrimary(), cluster.putPrimaryToSleep())
    _ = try (cluster.crash("n1"), cluster.restart("n1"), cluster.putToSleep("n1"), cluster.wake("n1"))
    try cluster.isolate("n1")
  }
}
