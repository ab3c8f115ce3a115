import Logging
import ServiceLifecycle
import Tern
import TernServices
import Testing
import VirtualClock

@Suite(.timeLimit(.minutes(5))) struct StopOrderTests {
  private struct Chore: Job { var text = "" }

  private let clock = VirtualClock()

  /// Three workers that are each busy with an endless job.
  private func busyGroup(on node: Node) async throws -> (
    group: ServiceGroup, task: Task<Void, any Error>, queue: JobQueue<Chore>
  ) {
    let (queue, begun) = (Services(node.keyspace).jobs(Chore.self), Shared(0))
    for _ in 0..<3 { try await queue.enqueue(Chore()) }
    let worker = queue.worker(concurrency: 1) { _, _ in
      begun.change { $0 += 1 }
      try await clock.sleep(for: .seconds(1000))
    }
    let group = ServiceGroup(services: [worker, worker, worker], logger: Logger(label: "test"))
    let task = Task { try await group.run() }
    try await clock.wait(for: "the jobs") { begun.value == 3 }
    try await clock.sleep(for: .seconds(1))
    return (group, task, queue)
  }

  @Test func `the grace periods of several workers do not add up`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let (group, task, queue) = try await busyGroup(on: node)
    await group.triggerGracefulShutdown()
    try await clock.wait(for: "the jobs' return", within: .seconds(19)) {
      try await queue.counts() == JobCounts(waiting: 3)
    }
    try await task.value
  }

  @Test func `workers return their jobs before their turn, and do not end the group`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let (group, task, queue) = try await busyGroup(on: node)
    node.prepareToStop()
    try await clock.wait(for: "the jobs' return", within: .seconds(19)) {
      try await queue.counts() == JobCounts(waiting: 3)
    }
    try await clock.sleep(for: .seconds(2))
    await group.triggerGracefulShutdown()
    try await task.value
  }
}
