import Tern
import TernServices
import Testing
import VirtualClock

func started(_ configuration: Node.Configuration = .init()) throws -> Node {
  let node = try Node(configuration: configuration)
  try node.start()
  return node
}

func code(_ body: () async throws -> Void) async -> TernError.Code? {
  do {
    try await body()
    return nil
  } catch {
    return (error as? TernError)?.code
  }
}

@Suite struct LockTests {
  private let clock: VirtualClock = VirtualClock()

  @Test func `tasks that need a lock run one after the other, under growing tokens`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    let log = Shared<[Int]>([])
    let inside = Shared(0)
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<20 {
        group.addTask {
          try await services.withLock("report \u{0}}") { fence in
            inside.change { $0 += 1 }
            #expect(inside.value == 1)
            await Task.yield()
            log.change { $0.append(fence.token) }
            inside.change { $0 -= 1 }
          }
        }
      }
      try await group.waitForAll()
    }
    let tokens = log.value
    #expect(tokens.count == 20 && tokens == tokens.sorted() && Set(tokens).count == 20)
    #expect(try await node.keyspace.keys(pattern: "{tern:locks}:*") == ["{tern:locks}:token"])
  }

  @Test func `a lock that is taken is refused in time, and free after an error`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    try await services.withLock("a") { _ in
      #expect(
        await code { try await Services(node.keyspace).withLock("a", waiting: .milliseconds(20)) { _ in } } == .locked)
      try await services.withLock("b", waiting: .zero) { _ in }
    }
    await #expect(throws: PermanentFailure.self) {
      try await services.withLock("a") { _ in throw PermanentFailure("no") }
    }
    try await services.withLock("a", waiting: .zero) { _ in }
  }

  @Test func `the task is cancelled when the lock is lost, and its later writes under the fence are refused`()
    async throws
  {
    let node = try clock.startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    let wasCancelled = Shared(false)
    let outcome = await code {
      try await services.withLock("a", lease: .milliseconds(200)) { fence in
        try node.standalone().write { db in try db.require(fence) }
        try node.standalone().write { db in db.delete("{tern:locks}:held:a") }
        #expect(await code { try node.standalone().write { db in try db.require(fence) } } == .lockLost)
        do { try await clock.sleep(for: .seconds(60)) } catch { wasCancelled.change { $0 = true } }
      }
    }
    #expect(outcome == .lockLost && wasCancelled.value)
  }

  @Test func `a body that ends before a renewal has noticed the loss does not succeed`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    #expect(
      await code {
        try await Services(node.keyspace).withLock("a") { _ in _ = try node.standalone().delete(LockKeys.held("a")) }
      }
        == .lockLost)
  }

  @Test func `waiting for a lock or for leadership sends no write`() async throws {
    let trio = try await VirtualTrio()
    let leader = try await trio.leader()
    let everyone = trio.all.map { Services($0.keyspace) }
    let follower = everyone[(leader + 1) % 3]
    try await everyone[leader].withLock("a", lease: .seconds(3600)) { _ in
      // A follower that does not have the lock's key yet asks the leader for it.
      for node in trio.all { try await node.keyspace.read { _ in } }
      let candidate = Task { try await follower.leading("a") { _ in }.run() }
      #expect(await code { try await follower.withLock("a", waiting: .seconds(5)) { _ in } } == .locked)
      candidate.cancel()
      try await candidate.value
    }
    let counts = try await trio[leader]?.keyspace.run(.command("INFO", "commandstats")).string ?? ""
    #expect(
      counts.split(whereSeparator: \.isNewline).contains { $0.hasPrefix("cmdstat_lock.take:calls=1,") }, "\(counts)")
    await trio.stopAll()
  }

  @Test func `a lock whose holder died is taken over after a lease and a quarter`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let state = try await node.keyspace.transaction { db in
      try TakeLock(lock: "a", owner: "dead", lease: 15_000).run(db)
    }
    #expect(state.isYours)
    let began: Duration = clock.now
    let token = try await Services(node.keyspace).withLock("a") { $0.token }
    #expect(token > state.mark.token)
    #expect((Duration.milliseconds(18_750)...Duration.seconds(20)).contains(clock.now - began))
  }

  @Test(arguments: [Duration.zero, .seconds(86_400), .seconds(-86_400)])
  func `a living holder keeps its lock for many leases, even if the time of day jumps`(jump: Duration) async throws {
    let node: Node = try clock.startNode()
    defer { node.stop() }
    try await Services(node.keyspace).withLock("a", lease: .seconds(5)) { fence in
      async let refusal: TernError.Code? = code {
        try await Services(node.keyspace).withLock("a", waiting: .seconds(40)) { _ in }
      }
      try await clock.sleep(for: .seconds(3))
      clock.moveWallClock(by: jump)
      #expect(await refusal == .locked)
      try node.standalone().write { db in try db.require(fence) }
    }
  }

  @Test func `asking again after a lost answer renews the lease`() throws {
    let node = try clock.startNode()
    defer { node.stop() }
    try node.standalone().write { db in
      let first = try db.run(TakeLock(lock: "a", owner: "ada", lease: 1000))
      let again = try db.run(TakeLock(lock: "a", owner: "ada", lease: 1000))
      #expect(again.isYours && again.mark.token == first.mark.token && again.mark != first.mark)
      // Bob has seen nothing but the first mark for a whole lease.
      let other = try db.run(TakeLock(lock: "a", owner: "bob", lease: 1000, abandoned: first.mark))
      #expect(!other.isYours && other.mark == again.mark)
    }
  }

  @Test func `a cancelled task stops waiting, and leaves no lock`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    try await services.withLock("a") { _ in
      let waiting = Task { try await services.withLock("a") { _ in } }
      try await clock.sleep(for: .milliseconds(10))
      waiting.cancel()
      await #expect(throws: CancellationError.self) { try await waiting.value }
    }
    try await services.withLock("a", waiting: .seconds(10)) { _ in }
  }
}
