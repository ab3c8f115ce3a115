import Tern
import TernTesting
import Testing

@Suite struct SimulatedClusterTests {
  @Test func `a user's test kills the primary, and sees another one`() throws {
    let cluster = SimulatedCluster(seed: 7)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let first = try #require(cluster.primary)
    #expect(cluster.crashPrimary())
    #expect(!cluster.isSettled)
    #expect(cluster.run(for: .seconds(30), untilSettled: true), "\(cluster.transcript.suffix(20))")
    #expect(cluster.primary != first)
    cluster.restartAll()
    cluster.run(for: .seconds(20))
    let count = cluster.acknowledgedWrites
    #expect(count > 0)
    cluster.stopClients()
    cluster.run(for: .seconds(3))
    // A keepalive may be on its way.
    for _ in 0..<5 where !cluster.disagreements.isEmpty { cluster.run(for: .milliseconds(100)) }
    #expect(cluster.disagreements.isEmpty)
  }

  @Test func `a primary that is cut off gives way when the network heals`() throws {
    let cluster = SimulatedCluster(seed: 8)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let first = try #require(cluster.primary)
    #expect(cluster.isolatePrimary())
    cluster.run(for: .seconds(15))
    cluster.heal()
    #expect(cluster.run(for: .seconds(60), untilSettled: true), "\(cluster.transcript.suffix(20))")
    #expect(cluster.primary != first)
  }
}

@Suite struct SimulatedCommandTests {
  @Test func `commands of a test have their types and errors, and keys expire when time passes`() throws {
    let cluster = SimulatedCluster(seed: 21, clients: 0)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    try cluster.redisClient.set("name", value: "Ada", expiration: .seconds(60))
    #expect(try cluster.redisClient.get("name") == "Ada")
    try cluster.redisClient.hset("h", data: [.init(field: "a", value: 1)])
    #expect(try cluster.redisClient.hgetall("h") == ["a": "1"])
    try cluster.redisClient.zadd("z", data: [.init(score: 2.5, member: "m")])
    #expect(try cluster.redisClient.content(of: "z") == .sortedSet([.init(member: "m", score: 2.5)]))
    #expect(code { _ = try cluster.redisClient.llen("h") } == .wrongType)
    #expect(code { _ = try cluster.redisClient.command("SUBSCRIBE", "c") } == .other)
    #expect(code { _ = try cluster.redisClient.command("NOSUCH") } == .other)
    cluster.run(for: .seconds(59))
    #expect(try cluster.redisClient.ttl("name") >= 0)
    cluster.run(for: .seconds(2))
    #expect(try cluster.redisClient.exists(keys: ["name"]) == 0)
  }

  @Test func `errors distinguish refused operations from unknown outcomes`() throws {
    let cluster = SimulatedCluster(seed: 22, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    try cluster.redisClient.incr("n")
    cluster.commandLimit = .milliseconds(300)
    // It is suspended with an open connection, so the command was sent.
    #expect(cluster.putPrimaryToSleep())
    #expect(code { try cluster.redisClient.incr("n") } == .outcomeUnknown)
    // New connections are not accepted, and no other node leads yet.
    #expect(code { try cluster.redisClient.incr("n") } == .unavailable)
    #expect(code { _ = try cluster.redisClient.get("n") } == .unavailable)
    cluster.commandLimit = .seconds(30)
    let sum = try cluster.redisClient.incr("n")
    #expect(sum == 2)
    cluster.wakeAll()
    #expect(cluster.run(for: .seconds(60), untilSettled: true))
    #expect(try cluster.redisClient.get("n") == "2")
  }

  @Test func `the same seed gives the same run, commands included`() throws {
    func run() throws -> [String] {
      let cluster = SimulatedCluster(seed: 23, durability: .quorum)
      cluster.run(for: .seconds(20), untilSettled: true)
      for _ in 0..<5 { try cluster.redisClient.incr("n") }
      cluster.crashPrimary()
      try cluster.redisClient.incr("n")
      return cluster.transcript
    }
    #expect(try run() == run())
  }
}

@Suite struct SimulatedQuorumTests {
  @Test(arguments: [SimulatedCluster.Storage.snapshots, .always])
  func `a user's test injects faults, and verifies acknowledged writes`(storage: SimulatedCluster.Storage) {
    let cluster = SimulatedCluster(seed: 11, clients: 0, durability: .quorum, storage: storage)
    cluster.startWorkload(clients: 2)
    #expect(cluster.run(for: .seconds(20), untilSettled: true), "\(cluster.transcript.suffix(20))")
    cluster.sufferFaults(.mixed, for: .seconds(8))
    // The faults may leave no leader for all of their time.
    cluster.run(for: .seconds(12))
    let violations = cluster.verify()
    #expect(violations.isEmpty, "\(violations) \(cluster.transcript.suffix(40))")
    #expect(cluster.acknowledgedWrites > 50)
    #expect(!cluster.injectedFaults.isEmpty)
  }

  @Test func `a leader that sleeps is replaced, and nothing is lost when it wakes`() throws {
    let cluster = SimulatedCluster(seed: 12, clients: 1, durability: .quorum)
    cluster.startWorkload(clients: 2)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let first = try #require(cluster.primary)
    #expect(cluster.putPrimaryToSleep())
    cluster.run(for: .seconds(6))
    cluster.wakeAll()
    #expect(cluster.run(for: .seconds(60), untilSettled: true), "\(cluster.transcript.suffix(20))")
    #expect(cluster.primary != first)
    #expect(cluster.verify() == [])
  }
}
