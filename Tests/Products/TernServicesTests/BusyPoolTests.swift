import Dispatch
import Tern
import TernServices
import Testing
import VirtualClock

/// Blocks threads until it opens. Virtual time passes meanwhile.
private struct Barrier {
  private let group = DispatchGroup()
  init() { group.enter() }
  func block() { group.wait() }
  func open() { group.leave() }
}

/// Runs `scene` on Tern's threads, while no task can run in the pool.
private func withStuckPool(_ scene: @escaping @Sendable () async throws -> Void) async {
  await OwnThreads.start {
    let barrier = Barrier()
    defer { barrier.open() }
    for priority in [TaskPriority.high, .medium, .low] {
      for _ in 0..<1000 { Task.detached(priority: priority) { barrier.block() } }
    }
    do { try await scene() } catch { Issue.record(error) }
  }.value
}

/// A test that stops the pool runs in a process of its own.
@Suite(
  .timeLimit(.minutes(3)), .disabled(if: CommandLine.arguments[0].hasSuffix(".arm64"), "qemu cannot start that process")
)
struct BusyPoolTests {
  @Test func `locks of a leader and a follower are renewed without the pool, also through a handover`() async {
    await #expect(processExitsWith: .success) { try await BusyPoolTests.holdThroughHandover() }
  }

  static func holdThroughHandover() async throws {
    let trio = try await VirtualTrio()
    let leader = try await trio.leader()
    let everyone = trio.all.map { Services($0.keyspace) }
    let (holder, rival) = (everyone[(leader + 1) % 3], everyone[(leader + 2) % 3])
    // Renewals that fall together are gathered.
    try await holder.withLock("a", lease: .seconds(5)) { _ in
      try await holder.withLock("b", lease: .seconds(5)) { _ in
        try await rival.withLock("c", lease: .seconds(5)) { _ in
          await withStuckPool {
            try await trio.clock.sleep(for: .seconds(6))
            await trio.stop(leader)
            #expect(await code { try await rival.withLock("a", waiting: .seconds(8)) { _ in } } == .locked)
          }
        }
      }
    }
    await trio.stopAll()
  }

  @Test func `a pool that is stuck for good loses its lock, and the holder is cancelled first`() async {
    await #expect(processExitsWith: .success) { try await BusyPoolTests.stayStuck() }
  }

  static func stayStuck() async throws {
    let clock = VirtualClock()
    let node = try clock.startNode()
    defer { node.stop() }
    let (services, isCancelled) = (Services(node.keyspace), Shared(false))
    let outcome = await code {
      try await services.withLock("a") { _ in
        await withTaskCancellationHandler {
          await withStuckPool {
            try await clock.sleep(for: .seconds(600))
            #expect(!isCancelled.value)
            try await services.withLock("a", waiting: .seconds(30)) { _ in #expect(isCancelled.value) }
          }
        } onCancel: {
          isCancelled.change { $0 = true }
        }
      }
    }
    #expect(outcome == .lockLost)
  }

  @Test func `cancellation handlers that block delay no other lock`() async throws {
    let clock = VirtualClock()
    let node = try clock.startNode()
    defer { node.stop() }
    let (services, barrier, blocked) = (Services(node.keyspace), Barrier(), Shared(0))
    let end = Task { try? await clock.sleep(for: .seconds(100)) }
    let losers = (0..<20).map { number in
      Task {
        try await services.withLock("\(number)", lease: .seconds(1)) { fence in
          try node.standalone().delete(LockKeys.held(fence.lock))
          await withTaskCancellationHandler {
            _ = await end.value
          } onCancel: {
            blocked.change { $0 += 1 }
            barrier.block()
          }
        }
      }
    }
    #expect(
      await code {
        try await services.withLock("kept", lease: .seconds(1)) { _ in try await clock.sleep(for: .seconds(3)) }
      } == nil)
    #expect(blocked.value == 20)
    barrier.open()
    end.cancel()
    for loser in losers { #expect(await code { try await loser.value } == .lockLost) }
  }
}
