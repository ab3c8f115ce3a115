import Logging
import ServiceLifecycle
import Tern
import TernServices
import Testing
import VirtualClock

@Suite struct LeadershipTests {
  private let clock: VirtualClock = VirtualClock()

  @Test func `the task runs on one instance at a time, and again after it has ended`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let (running, most, tokens) = (Shared(0), Shared(0), Shared<[Int]>([]))
    let tasks = (0..<3).map { _ in
      Services(node.keyspace).leading("mail \u{0}", lease: .seconds(5)) { fence in
        let count = running.change { count -> Int in
          count += 1
          return count
        }
        most.change { $0 = max($0, count) }
        defer { running.change { $0 -= 1 } }
        tokens.change { $0.append(fence.token) }
        try await clock.sleep(for: .milliseconds(20))
        throw PermanentFailure("it ends, and has to begin again")
      }
    }
    let services = tasks.map { task in Task { try await task.run() } }
    try await clock.wait(for: "the task") { tokens.value.count >= 5 }
    for service in services { service.cancel() }
    for service in services { _ = await service.result }
    #expect(most.value == 1 && running.value == 0)
    #expect(tokens.value == tokens.value.sorted())
  }

  @Test func `a shutdown cancels the task, and frees its place at once`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let state = Shared("")
    let leading = Services(node.keyspace).leading("mail") { _ in
      state.change { $0 = "running" }
      do { try await clock.sleep(for: .seconds(600)) } catch { state.change { $0 = "cancelled" } }
    }
    let group = ServiceGroup(services: [leading], logger: .init(label: "test"))
    let task = Task { try await group.run() }
    try await clock.wait(for: "the task") { state.value == "running" }
    await group.triggerGracefulShutdown()
    try await task.value
    #expect(state.value == "cancelled")
    try await Services(node.keyspace).withLock("mail", waiting: .zero) { _ in }
  }
}
