import Logging
import Tern
import TernServices
import Testing
import VirtualClock

@Suite struct CrashingLeadershipTests {
  private let running = Shared<Set<String>>([])

  private func task(_ name: String, _ services: Services, _ clock: VirtualClock) -> Leadership {
    services.leading(name, lease: .seconds(5)) { _ in
      running.change { _ = $0.insert(name) }
      defer { running.change { _ = $0.remove(name) } }
      try await clock.sleep(for: .seconds(3600))
    }
  }

  @Test(arguments: [(0, 3), (2, 3), (3, 9), (199, 9), (200, nil), (Int.max, nil)] as [(Int, Int?)])
  func `the sooner a task dies, the sooner it is stopped`(renewals: Int, deaths: Int?) {
    var suspicion = Suspicion()
    let stop = (1...30).first { _ in
      suspicion = Suspicion(owner: suspicion.owner("a", isParked: false)).afterDeath(
        renewals: renewals, lease: .seconds(15))
      return suspicion.isStopped
    }
    #expect(stop == deaths)
  }

  @Test func `on a single node, a task that keeps dying is stopped and named, until it is resumed`() async throws {
    let clock = VirtualClock()
    let node = try clock.startNode()
    defer { node.stop() }
    let lines = Shared<[String]>([])
    let feed = task("feed", Services(node.keyspace, logger: Logger(label: "test") { _ in Lines(lines: lines) }), clock)
    let key = LockKeys.held("feed")
    for _ in 0..<3 {
      let service = Task { try await feed.run() }
      try await clock.wait(for: "the task") { !running.value.isEmpty }
      #expect(try await !feed.resume())
      // A process that dies leaves its lock as it is.
      let lock = try #require(try node.standalone().get(key, as: Bytes.self))
      service.cancel()
      try await service.value
      try node.standalone().set(key, lock)
    }
    let service = Task { try await feed.run() }
    try await clock.sleep(for: .seconds(10))
    clock.moveWallClock(by: .seconds(7 * 86_400))
    try await clock.sleep(for: .seconds(10))
    #expect(running.value.isEmpty)
    #expect(lines.value.count { $0.hasPrefix("the task 'feed' is stopped") } == 1)
    #expect(try await feed.resume())
    try await clock.wait(for: "the task") { !running.value.isEmpty }
    service.cancel()
    try await service.value
  }

  @Test func `suspects start one at a time, and run only while the cluster can lose their instance`() async throws {
    let trio = try await VirtualTrio()
    let leader = try await trio.leader()
    let services = trio.all.map { Services($0.keyspace) }[leader]
    for name: Bytes in ["a", "b"] { _ = try await services.run(TakeLock(lock: name, owner: "dead", lease: 5000)) }
    await trio.stop((leader + 1) % 3)
    let tasks = ["a", "b"].map { name in Task { try await task(name, services, trio.clock).run() } }
    try await trio.clock.sleep(for: .seconds(12))
    #expect(running.value.isEmpty)
    try await trio.start((leader + 1) % 3)
    try await trio.clock.wait(for: "a suspect") { !running.value.isEmpty }
    try await trio.clock.sleep(for: .seconds(5))
    #expect(running.value.count == 1)
    try await trio.clock.wait(for: "the other suspect") { running.value.count == 2 }
    await trio.stop((leader + 2) % 3)
    try await trio.clock.wait(for: "their end") { running.value.isEmpty }
    try await trio.clock.sleep(for: .seconds(4))
    #expect(running.value.isEmpty)
    for task in tasks { task.cancel() }
    for task in tasks { try await task.value }
    await trio.stopAll()
  }
}
