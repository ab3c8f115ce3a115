import Tern
import TestSupport
import Testing

@testable import MirrorTrials

/// Its tasks get no thread while it is stuck.
private final class StuckExecutor: TaskExecutor, @unchecked Sendable {
  private let world: ModelWorld
  var isStuck = false

  init(_ world: ModelWorld) { self.world = world }

  func enqueue(_ job: consuming ExecutorJob) { run(UnownedJob(job), after: 0) }

  private func run(_ job: UnownedJob, after delay: Int64) {
    world.time.after(delay) { [self] in
      isStuck ? run(job, after: 100) : job.runSynchronously(on: asUnownedTaskExecutor())
    }
  }
}

/// Transactions of one process that compete for a slot.
@Suite struct SlotTurnTests {
  private typealias Plain = Item<ByID>

  private static func connect(_ world: ModelWorld) async throws -> (
    store: TernKeyspace, process: ModelWorld.Process
  ) {
    let client = try await world.connect()
    try await client.store.records(Plain.self).insert(Plain(id: 1, owner: "ada", rank: 0))
    return client
  }

  private static func raise(_ store: TernKeyspace, on executor: any TaskExecutor) -> Task<Int?, any Error> {
    Task(executorPreference: executor) { try await store.records(Plain.self).update(1) { $0.rank += 1 }?.rank }
  }

  @Test(arguments: [1, 20]) func `tasks that do not run are overtaken, and lose no update`(count: Int) throws {
    try ModelWorld(seed: 1).run { world in
      let (store, process) = try await Self.connect(world)
      let executor = StuckExecutor(world)
      process.delay = (process.requestsLeft, 20)
      let late = (0..<count).map { _ in Self.raise(store, on: executor) }
      await world.wait(milliseconds: 1)
      executor.isStuck = true
      world.time.after(800) { executor.isStuck = false }
      #expect(try await Self.raise(store, on: world).value == 1 && executor.isStuck)
      for task in late { _ = try await task.value }
      #expect(try await Self.raise(store, on: world).value == count + 2)
    }
  }

  @Test func `a cancelled call gives back its turn before its task runs`() throws {
    try ModelWorld(seed: 1).run { world in
      let (store, process) = try await Self.connect(world)
      let executor = StuckExecutor(world)
      process.delay = (process.requestsLeft, 20)
      let cancelled = Self.raise(store, on: executor)
      await world.wait(milliseconds: 1)
      executor.isStuck = true
      cancelled.cancel()
      world.time.after(800) { executor.isStuck = false }
      #expect(try await Self.raise(store, on: world).value == 1 && executor.isStuck)
      _ = await cancelled.result
    }
  }

  @Test func `a call keeps its turn while the server is slow`() throws {
    try ModelWorld(seed: 1).run { world in
      let (store, process) = try await Self.connect(world)
      let before = process.requestsLeft
      process.delay = (before, 500)
      let tasks = (0..<3).map { _ in Self.raise(store, on: world) }
      await world.wait(milliseconds: 400)
      #expect(before - process.requestsLeft == 1)
      for task in tasks { _ = try await task.value }
    }
  }

  @Test @MainActor func `a call that has to wait leaves the pool, and stays on its actor`() async throws {
    let server = try RedisServer(port: try FreePorts.one())
    let store = try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"], limit: .seconds(60)).keyspace
    let items = store.records(Plain.self)
    try await items.insert(Plain(id: 1, owner: "ada", rank: 0))
    var hasMoved = false
    let tasks = (0..<30).map { _ in
      Task {
        _ = try await items.update(1) { item in
          MainActor.preconditionIsolated()
          if withUnsafeCurrentTask(body: { $0?.unownedTaskExecutor != nil }) { hasMoved = true }
          item.rank += 1
        }
        MainActor.preconditionIsolated()
      }
    }
    for task in tasks { try await task.value }
    #expect(try await items.get(1)?.rank == 30 && hasMoved)
    withExtendedLifetime(server) {}
  }
}
