import TernEngine
import TernNode
import TernSimulation
import TernWire
import TestSupport
import Testing

@testable import Tern
@testable import TernTesting

private let days: Duration = .seconds(3 * 86_400)

@MainActor private struct Scene {
  let cluster: SimulatedCluster
  let leader: SimulatedInstance
  let followers: [SimulatedInstance]

  init(seed: UInt64 = 1, dialect: Dialect = .batches) throws {
    cluster = SimulatedCluster(seed: seed, instances: 3)
    cluster.deployments.firstDialect = dialect
    cluster.commandLimit = .seconds(60)
    cluster.register(Bump.self)
    leader = try #require(cluster.instances.first { $0.isLeader })
    followers = cluster.instances.filter { !$0.isLeader }
  }

  var count: Int { get throws { try cluster.readAndWait { try $0.get("count", as: Int.self) } ?? 0 } }

  func moveClocks(by step: Duration) throws {
    for name in cluster.nodeNames { try cluster.moveClock(of: name, by: step) }
    cluster.advance(by: .seconds(1))
  }

  /// The leader applies a follower's write and crashes. `fault` comes before the follower's next request.
  func loseAnswer(of write: @escaping @MainActor (SimulatedInstance) async throws -> Int, fault: () throws -> Void)
    async throws -> String
  {
    cluster.crashBeforeNextAcknowledgement()
    let call = Task { try await write(followers[0]) }
    while cluster.crashesNext { await Task.yield() }
    cluster.advance(by: .seconds(3))
    try fault()
    do { return "\(try await call.value)" } catch let error as TernError { return error.code.rawValue }
  }

  func bump(_ instance: SimulatedInstance) async throws -> Int {
    try await instance.keyspace.transaction { try $0.increment("count") }
  }

  func deleteReceipts() throws {
    try cluster.writeUncommitted { db in
      try db.forcing { for key in try db.keys(pattern: "__tern:commit:*") { _ = db.delete(key) } }
    }
  }
}

@Suite(.long, .timeLimit(.minutes(5))) @MainActor struct MissingReceiptTests {
  @Test(arguments: [[days], [days, .zero - days]])
  func `a lost answer is recovered after the clocks have jumped`(steps: [Duration]) async throws {
    let scene = try Scene()
    #expect(try await scene.loseAnswer(of: scene.bump) { try steps.forEach(scene.moveClocks) } == "1")
    #expect(try scene.count == 1)
  }

  /// Whether each of many increments returns its own number, while leaders crash and clocks jump by days.
  private func countsExactly(seed: UInt64) async throws -> Bool {
    let scene = try Scene(seed: seed)
    var faults = SimulatedCluster.Faults()
    faults.clockJumpPeriod = .milliseconds(200)
    faults.clockJumpMax = days
    scene.cluster.sufferFaults(faults, for: .seconds(600))
    for number in 1...8 {
      let follower = try #require(scene.cluster.instances.first { !$0.isLeader })
      if number % 4 == 0 { scene.cluster.crashPrimary() } else { scene.cluster.crashBeforeNextAcknowledgement() }
      guard try await follower.keyspace.increment("count") == number else { return false }
      scene.cluster.restartAll()
      scene.cluster.run(for: .seconds(30), untilSettled: true)
    }
    return true
  }

  @Test(arguments: testSeeds(1...1)) func `writes apply once while clocks jump at random`(seed: UInt64) async throws {
    #expect(try await countsExactly(seed: seed))
  }

  @Test(.enabled(if: TransactionPlants.areCompiledIn)) func `random jumps expose receipts that expire`() async throws {
    #expect(try await !TransactionPlants.$planted.withValue(.expiresReceipts) { try await countsExactly(seed: 1) })
  }

  @Test(arguments: [false, true]) func `the log answers for a receipt that was removed`(flushes: Bool) async throws {
    let scene = try Scene()
    let result = try await scene.loseAnswer(of: scene.bump) {
      if flushes { try scene.cluster.writeUncommitted { $0.removeAll() } } else { try scene.deleteReceipts() }
    }
    #expect(try result == "1" && scene.count == (flushes ? 0 : 1))
  }

  @Test func `the outcome is unknown if neither a key nor the log has the receipt`() async throws {
    let scene = try Scene()
    _ = try await scene.bump(scene.followers[0])
    let result = try await scene.loseAnswer(of: scene.bump) {
      try scene.deleteReceipts()
      scene.cluster.advance(by: .milliseconds(500))
      for core in scene.cluster.world.nodes.compactMap(\.core) { core.engine.log.trim(to: core.engine.log.endOffset) }
    }
    #expect(try result == "outcomeUnknown" && scene.count == 2)
  }

  @Test func `a flush never makes the first write of an instance apply twice`() async throws {
    let scene = try Scene()
    let result = try await scene.loseAnswer(of: scene.bump) {
      try scene.cluster.redisClient.flushall()
      scene.cluster.advance(by: .milliseconds(500))
      for core in scene.cluster.world.nodes.compactMap(\.core) { core.engine.log.trim(to: core.engine.log.endOffset) }
    }
    #expect(try result == "outcomeUnknown" && scene.count == 0)
  }

  @Test func `a flush before a write leaves no doubt about it`() async throws {
    let scene = try Scene()
    _ = try await scene.bump(scene.followers[0])
    try await scene.leader.keyspace.transaction { $0.removeAll() }
    scene.cluster.advance(by: .milliseconds(100))
    scene.cluster.crashPrimary()
    #expect(try await scene.bump(scene.followers[0]) == 1)
  }

  @Test func `the sweeper removes only idle receipts`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    var sweeper = ReceiptSweeper(cursor: 0)
    for key in ["__tern:commit:idle", "__tern:once:other"] { try node.force(key, "7 x") }
    for (time, count) in [(0, 3), (ReceiptSweeper.safeMilliseconds * 11 / 10, 3), (1_800_000, 2)] {
      try node.force("__tern:commit:busy", "\(time) x")
      try node.standalone().write { db in db.forcing { sweeper.step(in: db, now: time) } }
      #expect(try node.standalone().read { $0.database.count } == count)
    }
    #expect(try !node.standalone().exists("__tern:commit:idle"))
  }

  @Test(arguments: [false, true]) func `a missing receipt is proof only until the sweeper may have come`(isLate: Bool)
    throws
  {
    var queue = CommitQueue(name: "test")
    let call = queue.begin(CommitOptions(database: 0, limit: days, durability: nil))
    queue.submit(.send(KeyChange(key: "k", action: .delete).entry), of: call)
    let reason = "UNCERTAIN this node is no longer the leader; the write may or may not survive"
    for departure in queue.takeDepartures() { queue.receive(.lost(reason), for: departure.flight) }
    queue.now = ReceiptSweeper.safeMilliseconds + (isLate ? 1 : 0)
    for departure in queue.takeDepartures() { queue.receive(.verdicts([], nil), for: departure.flight) }
    if isLate {
      let error = #expect(throws: TernError.self) { try call.check() }
      #expect(error?.code == .outcomeUnknown)
    } else {
      #expect("\(call.failure)".hasSuffix("nothing was applied: this node is no longer the leader"))
      #expect(
        (call.failure as? TernError)?.after(write: true).message.contains("nothing") == false,
        "as after an earlier batch")
    }
  }

  @Test(arguments: [[days], [days, .zero - days]]) func `an id whose record has expired early does not run again`(
    steps: [Duration]
  )
    async throws
  {
    let scene = try Scene()
    func pay(_ id: String, on instance: SimulatedInstance) async throws {
      try await instance.keyspace.transaction(once: id, rememberedFor: .seconds(6)) { try $0.increment("count") }
    }
    try await pay("a", on: scene.followers[0])
    try await scene.followers[0].keyspace.run(Bump(), once: "b", rememberedFor: .seconds(6))
    try steps.forEach(scene.moveClocks)
    for instance in scene.cluster.instances {
      #expect(await failure { try await pay("a", on: instance) }.hasPrefix("outcomeUnknown"))
      #expect(
        await failure { try await instance.keyspace.run(Bump(), once: "b", rememberedFor: .seconds(6)) }.hasPrefix(
          "outcomeUnknown"))
    }
    try await pay("new", on: scene.followers[0])
    scene.cluster.advance(by: .seconds(6))
    try await pay("a", on: scene.followers[0])
    #expect(try scene.count == 4)
  }

  @Test(arguments: [(Duration.zero, "1"), (days, "outcomeUnknown")])
  func `without receipts, a call with an id is repeated only while its record lasts`(step: Duration, expected: String)
    async throws
  {
    let scene = try Scene(dialect: .plainCommands)
    let batch = try ForwardedBatch(
      Bump(), once: OnceRecord("a", lifetime: .seconds(3600), words: []), scene.cluster.commands)
    let result = try await scene.loseAnswer {
      try await $0.keyspace.commit(batch).replies.first?.get().integer ?? 0
    } fault: {
      try scene.moveClocks(by: step)
    }
    #expect(try result == expected && scene.count == 1)
  }

  @Test(arguments: [false, true]) func `a next leader whose clock is ahead knows the ids of its predecessor`(
    wasAlwaysAhead: Bool
  )
    async throws
  {
    let scene = try Scene()
    func setClocksAhead() throws {
      for follower in scene.followers { try scene.cluster.moveClock(of: follower.name, by: days) }
      scene.cluster.advance(by: .seconds(3))
    }
    if wasAlwaysAhead { try setClocksAhead() }
    try await scene.leader.keyspace.transaction(once: "a") { try $0.increment("count") }
    if !wasAlwaysAhead { try setClocksAhead() }
    try scene.cluster.crash(scene.leader.name)
    scene.cluster.advance(by: .seconds(10))
    for follower in scene.followers {
      #expect(
        await failure { _ = try await follower.keyspace.transaction(once: "a") { try $0.increment("count") } }
          .hasPrefix(
            "outcomeUnknown"))
    }
    #expect(try scene.count == 1)
  }

  @Test(arguments: [false, true]) func `a call just after its instance's clock was set back runs once`(onLeader: Bool)
    async throws
  {
    let scene = try Scene()
    let caller = onLeader ? scene.leader : scene.followers[0]
    try scene.cluster.moveClock(of: caller.name, by: .zero - days)
    try await caller.keyspace.transaction(once: "a") { try $0.increment("count") }
    scene.cluster.advance(by: .seconds(2))
    try scene.cluster.crash(caller.name)
    scene.cluster.advance(by: .seconds(10))
    let repeated = try? await scene.followers[1].keyspace.transaction(once: "a") { try $0.increment("count") }
    #expect(repeated == (onLeader ? nil : 1))
    #expect(try scene.count == 1)
  }
}
