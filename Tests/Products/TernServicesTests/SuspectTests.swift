import Foundation
import Logging
import Tern
import TernServices
import Testing
import VirtualClock

extension Services {
  /// As a worker that is never heard of again.
  func takeJobs(of queue: Bytes, count: Int, lease: Int = 500) async throws {
    var request = SyncJobs(queue: queue, worker: "dead", lease: lease)
    (request.joins, request.wanted) = (true, count)
    #expect(try await run(request).jobs.count == count)
  }
}

/// The jobs of a dead worker. `CrashTrial` has instances that really die.
@Suite struct SuspectTests {
  private struct Mail: Job {}
  private struct Report: Job { static let queue = "{shop}reports" }

  @Test func `suspects of all queues wait for a missing instance, and run one at a time`() async throws {
    let trio = try await VirtualTrio()
    let leader = try await trio.leader()
    let services = trio.all.map { Services($0.keyspace) }[leader]
    let (mails, reports) = (services.jobs(Mail.self), services.jobs(Report.self))
    for _ in 0..<2 {
      try await mails.enqueue(Mail())
      try await reports.enqueue(Report())
    }
    for queue in [Mail.queue, Report.queue] { try await services.takeJobs(of: Bytes(queue), count: 2) }
    await trio.stop((leader + 1) % 3)
    try await trio.clock.sleep(for: .seconds(3))
    try await mails.enqueue(Mail())
    let events = Shared<[Int]>([])
    @Sendable func run(_ job: JobContext) async throws {
      events.change { $0.append(job.attempt) }
      try await trio.clock.sleep(for: .milliseconds(1200))
      events.change { $0.append(0) }
    }
    let tasks = [
      Task { try await mails.worker { try await run($1) }.run() },
      Task { try await reports.worker { try await run($1) }.run() },
    ]
    try await trio.clock.sleep(for: .seconds(7))
    #expect(events.value == [1, 0])
    #expect(try await mails.counts() == JobCounts(delayed: 2))
    try await trio.start((leader + 1) % 3)
    try await trio.clock.wait(for: "the suspects") { events.value.count == 10 }
    #expect(events.value == [1, 0, 2, 0, 2, 0, 2, 0, 2, 0])
    for task in tasks { task.cancel() }
    for task in tasks { try await task.value }
    await trio.stopAll()
  }

  @Test func `a suspect that dies again is a dead letter that the log names`() async throws {
    let clock = VirtualClock()
    let node = try clock.startNode()
    defer { node.stop() }
    let lines = Shared<[String]>([])
    let services = Services(node.keyspace, logger: Logger(label: "test") { _ in Lines(lines: lines) })
    let mails = services.jobs(Mail.self)
    for _ in 0..<2 { try await mails.enqueue(Mail()) }
    try await services.takeJobs(of: "Mail", count: 2)
    var request = try await heir(of: "Mail", services)
    request.takesSuspect = true
    #expect(try await services.run(request).jobs.map(\.id) == [1])
    let task = Task { try await mails.worker { _, job in #expect(job.id == 2) }.run() }
    try await clock.wait(for: "the line") { lines.value.contains { $0.hasPrefix("job 1 is a dead letter") } }
    #expect(try await mails.counts() == JobCounts(dead: 1))
    task.cancel()
    try await task.value
  }

  @Test(arguments: [(0, 2), (1, 3), (11, 7), (601, 10)])
  func `the longer a job has run before a death, the less that counts`(seconds: Int, deaths: Int) async throws {
    let clock = VirtualClock()
    let node = try clock.startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    let mails = services.jobs(Mail.self)
    try await mails.enqueue(Mail())
    try await services.takeJobs(of: "Mail", count: 1)
    for death in 1...deaths {
      var request = try await heir(of: "Mail", services)
      request.worker = Bytes(death)
      request.takesSuspect = true
      request.retries = JobRetries(first: .zero)
      #expect(try await services.run(request).jobs.count == (death < deaths ? 1 : 0), "after death \(death)")
      guard death < deaths else { break }
      clock.moveWallClock(by: .seconds(seconds))
      request.wanted = 0
      _ = try await services.run(request)
    }
    #expect(try await mails.counts() == JobCounts(dead: 1))
    #expect(try await !node.keyspace.exists("{tern:jobs}:suspects:Mail"))
  }

  @Test func `a suspect runs again if its instance is killed a second after its start`() async throws {
    let clock = VirtualClock()
    let node = try clock.startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    let mails = services.jobs(Mail.self)
    try await mails.enqueue(Mail())
    try await services.takeJobs(of: "Mail", count: 1)
    let hasStarted = Shared(false)
    let worker = mails.worker { _, _ in
      hasStarted.change { $0 = true }
      try await clock.sleep(for: .seconds(3600))
    }
    let task = Task { try await worker.run() }
    try await clock.wait(for: "the suspect") { hasStarted.value }
    try await clock.sleep(for: .seconds(1))
    // To the queue, a worker that is given up now is one that was killed now.
    _ = try await services.run(try await heir(of: "Mail", services))
    #expect(try await mails.counts() == JobCounts(delayed: 1))
    task.cancel()
    try await task.value
  }

  @Test func `after a crash, all slots of a task are suspects until one has ended`() async throws {
    let node = try VirtualClock().startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    for _ in 0..<4 { _ = try await services.run(AddJob(queue: "schedule:a", job: "{}")) }
    try await services.takeJobs(of: "schedule:a", count: 1)
    var request = try await heir(of: "schedule:a", services)
    request.retries = .atMostOnce
    #expect(try await services.run(request).jobs == [])
    request.takesSuspect = true
    #expect(try await services.run(request).jobs.map(\.id) == [2])
    (request.takesSuspect, request.results) = (false, [JobResult(id: 2, attempt: 1, ending: .done)])
    #expect(try await services.run(request).jobs.map(\.id) == [3, 4])
  }

  @Test func `the third death in a row pauses a recurring task`() async throws {
    let node = try VirtualClock().startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    let task = services.recurring("a", .every(.seconds(1))) { _, _ in }
    for _ in 0..<4 { _ = try await services.run(AddJob(queue: "schedule:a", job: "{}")) }
    try await services.takeJobs(of: "schedule:a", count: 1)
    var slots: [[Int]] = []
    for round in 1...5 {
      if round == 4 { try await task.resume() }
      var request = try await heir(of: "schedule:a", services)
      (request.worker, request.takesSuspect) = (Bytes(round), true)
      slots.append(try await services.run(request).jobs.map(\.id))
    }
    #expect(slots == [[1], [2], [], [3], []])
    #expect(try await task.isPaused())
  }

  @Test func `a leading task waits only for the start of a long suspect job`() async throws {
    let clock = VirtualClock()
    let node = try clock.startNode()
    defer { node.stop() }
    let services = Services(node.keyspace)
    _ = try await services.run(TakeLock(lock: "feed", owner: "dead", lease: 500))
    let runs = Shared(0)
    try await services.withLock(SuspectPermit.lock) { _ in
      let task = Task { try await services.leading("feed") { _ in runs.change { $0 += 1 } }.run() }
      try await clock.sleep(for: .seconds(15))
      #expect(runs.value == 0)
      try await clock.wait(for: "the task") { runs.value > 0 }
      task.cancel()
      try await task.value
    }
  }

  /// A request that gives up all other workers, and asks for jobs.
  private func heir(of queue: Bytes, _ services: Services) async throws -> SyncJobs {
    var request = SyncJobs(queue: queue, worker: "heir", lease: 500)
    (request.joins, request.asksForWorkers, request.takesSuspect) = (true, true, false)
    request.abandoned = try await services.run(request).workers
    request.wanted = 4
    return request
  }
}
