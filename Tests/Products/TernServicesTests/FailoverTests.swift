import Logging
import ServiceLifecycle
import Tern
import TernServices
import Testing
import VirtualClock

/// Services on three real nodes with the default timeouts, in virtual time.
@Suite struct FailoverTests {
  private struct Report: Job {}

  @Test func `a lock stays with its holder while the leader changes`() async throws {
    let trio: VirtualTrio = try await VirtualTrio()
    let leader: Int = try await trio.leader()
    let holder: Services = Services(try #require(trio[(leader + 1) % 3]).keyspace)
    let rival: Services = Services(try #require(trio[(leader + 2) % 3]).keyspace)
    _ = Services(try #require(trio[leader]).keyspace)
    let first: Int = try await holder.withLock("a") { fence in
      await trio.stop(leader)
      #expect(await code { try await rival.withLock("a", waiting: .seconds(25)) { _ in } } == .locked)
      return fence.token
    }
    #expect(try await rival.withLock("a", waiting: .seconds(1)) { $0.token } > first)
    await trio.stopAll()
  }

  @Test func `a holder without a majority is cancelled within its lease`() async throws {
    let trio: VirtualTrio = try await VirtualTrio()
    let leader: Int = try await trio.leader()
    let times: Shared<[Duration]> = Shared([])
    let outcome: TernError.Code? = await code {
      try await Services(try #require(trio[leader]).keyspace).withLock("a", lease: .seconds(10)) { _ in
        for other in 1...2 { await trio.stop((leader + other) % 3) }
        times.change { $0.append(trio.clock.now) }
        try? await trio.clock.sleep(for: .seconds(60))
        times.change { $0.append(trio.clock.now) }
      }
    }
    #expect(outcome == .lockLost)
    try #require(times.value.count == 2)
    #expect((Duration.seconds(5)...Duration.seconds(10)).contains(times.value[1] - times.value[0]))
    await trio.stopAll()
  }

  @Test func `without a leader, recurring tasks stop within seconds`() async throws {
    let trio: VirtualTrio = try await VirtualTrio()
    let leader: Int = try await trio.leader()
    let everyone: [Services] = trio.all.map { Services($0.keyspace) }
    let runs: Shared<Int> = Shared(0)
    let tasks: [RecurringTask] = ["a", "b", "c"].map { name in
      everyone[(leader + 1) % 3].recurring(name, .every(.seconds(3600))) { _, _ in runs.change { $0 += 1 } }
    }
    let group: ServiceGroup = ServiceGroup(services: tasks, logger: .init(label: "test"))
    let running: Task<Void, any Error> = Task { try await group.run() }
    try await trio.clock.sleep(for: .seconds(1))
    for other in [2, 0] { await trio.stop((leader + other) % 3) }
    try await trio.clock.sleep(for: .seconds(4))
    let began: Duration = trio.clock.now
    await group.triggerGracefulShutdown()
    try await running.value
    #expect(trio.clock.now - began < .seconds(4))
    await trio.stopAll()
  }

  @Test func `a job that outlasts the leader runs once`() async throws {
    let trio: VirtualTrio = try await VirtualTrio()
    let leader: Int = try await trio.leader()
    let queues: [JobQueue<Report>] = trio.all.map { Services($0.keyspace).jobs(Report.self) }
    let attempts: Shared<[Int]> = Shared([])
    let workers: [Task<Void, any Error>] = (1...2).map { other in
      let worker: JobWorker<Report> = queues[(leader + other) % 3].worker(lease: .seconds(10)) { _, job in
        attempts.change { $0.append(job.attempt) }
        try await trio.clock.sleep(for: .seconds(20))
      }
      return Task { try await worker.run() }
    }
    let queue: JobQueue<Report> = queues[(leader + 1) % 3]
    let id: Int = try await queue.enqueue(Report())
    try await trio.clock.wait(for: "the job to begin") { !attempts.value.isEmpty }
    await trio.stop(leader)
    try await trio.clock.sleep(for: .seconds(21))
    #expect(try await queue.state(of: id) == nil)
    #expect(attempts.value == [1])
    for worker in workers { worker.cancel() }
    for worker in workers { try await worker.value }
    await trio.stopAll()
  }
}
