import Foundation
import Tern
import TernServices
import Testing
import VirtualClock

/// Waiting, pauses, cancellation and time limits.
@Suite struct JobControlTests {
  private struct Render: Job {
    static let limit = 1
    static let retries = JobRetries(attempts: 2, first: .milliseconds(1))
  }

  private struct Parcel: PartitionedJob { var partition: Partition { Partition("pen") } }

  private let clock = VirtualClock()

  @Test func `idle, paused and limited workers write nothing`() async throws {
    let trio = try await VirtualTrio()
    let number = try await trio.leader()
    let leader = try #require(trio[number])
    let services = trio.all.map { Services($0.keyspace) }[(number + 1) % 3]
    let (renders, parcels) = (services.jobs(Render.self), services.jobs(Parcel.self))
    for _ in 0..<2 { try await renders.enqueue(Render()) }
    try await services.takeJobs(of: "Render", count: 1, lease: 3_600_000)
    let runs = Shared(0)
    let often = services.recurring("often", .every(.seconds(1))) { _, _ in runs.change { $0 += 1 } }
    try await often.pause()
    try await parcels.pause()
    try await parcels.enqueue(Parcel())
    let tasks = [
      Task { try await renders.worker { _, _ in }.run() }, Task { try await parcels.worker { _, _ in }.run() },
      Task { try await often.run() },
      Task { try await services.recurring("rare", .every(.seconds(1 << 32))) { _, _ in }.run() },
    ]
    try await trio.clock.sleep(for: .seconds(1))
    var changes = try await leader.keyspace.with(consistency: .local).changes().makeAsyncIterator()
    try await trio.clock.sleep(for: .seconds(11))
    try await leader.keyspace.set("end", 1)
    let first = try await changes.next()
    #expect(first?.key == "end" && runs.value == 0)
    try await often.resume()
    try await trio.clock.wait(for: "a slot") { runs.value > 0 }
    for task in tasks { task.cancel() }
    for task in tasks { try await task.value }
    await trio.stopAll()
  }

  @Test func `a follower's worker is woken by a job, also after a failover`() async throws {
    let trio = try await VirtualTrio()
    let leader = try await trio.leader()
    let queue = trio.all.map { Services($0.keyspace) }[(leader + 1) % 3].jobs(Render.self)
    let runs = Shared(0)
    let task = Task { try await queue.worker { _, _ in runs.change { $0 += 1 } }.run() }
    for round in 1...4 {
      if round == 3 { await trio.stop(leader) }
      try await trio.clock.sleep(for: .milliseconds(1307))
      try await queue.enqueue(Render())
      try await trio.clock.sleep(for: .milliseconds(5))
      #expect(runs.value == round)
    }
    task.cancel()
    try await task.value
    await trio.stopAll()
  }

  @Test(arguments: [false, true])
  func `a client pauses and resumes a queue, and aborts a running job`(isPartitioned: Bool) async throws {
    if isPartitioned { try await control(Parcel()) } else { try await control(Render()) }
  }

  private func control<Work: Job>(_ work: Work) async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let queue = Services(node.keyspace).jobs(Work.self)
    let completions = Shared<[TernError.Code?]>([])
    let worker = queue.worker { _, job in
      try? await clock.sleep(for: .seconds(3600))
      let outcome = await code { try node.standalone().write { try $0.complete(job.ticket) } }
      completions.change { $0.append(outcome) }
    }
    let task = Task { try await worker.run() }
    #expect(try await node.keyspace.command("JOBS.PAUSE", Work.queue).integer == 1)
    let id = try await queue.enqueue(work)
    try await clock.sleep(for: .seconds(4))
    #expect(try await queue.isPaused())
    #expect(try await queue.state(of: id) == .waiting)
    #expect(try await node.keyspace.command("JOBS.RESUME", Work.queue).integer == 1)
    try await clock.wait(for: "the start") { try await queue.state(of: id) == .running(progress: nil) }
    try await clock.sleep(for: .milliseconds(10))
    #expect(try await node.keyspace.command("JOBS.ABORT", Work.queue, id).integer == 1)
    try await clock.wait(for: "only the counter to stay") { try node.standalone().keys(pattern: "*jobs*").count == 1 }
    #expect(completions.value == [.jobLost])
    task.cancel()
    try await task.value
  }

  @Test func `an aborted job counts for the limit until it has ended`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let queue = Services(node.keyspace).jobs(Render.self)
    for _ in 0..<2 { try await queue.enqueue(Render()) }
    let events = Shared<[Int]>([])
    let worker = queue.worker { _, job in
      events.change { $0.append(job.id) }
      try await Task { try await clock.sleep(for: .seconds(5)) }.value
      events.change { $0.append(-job.id) }
    }
    let task = Task { try await worker.run() }
    try await clock.wait(for: "the start") { events.value == [1] }
    #expect(try await !queue.cancel(1))
    #expect(try await queue.abort(1))
    try await clock.wait(for: "both") { events.value.count == 4 }
    #expect(events.value == [1, -1, 2, -2])
    task.cancel()
    try await task.value
  }

  @Test(arguments: [true, false])
  func `a job over its time limit is tried again, unless it does not end`(ends: Bool) async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let queue = Services(node.keyspace).jobs(Render.self)
    for _ in 0..<2 { try await queue.enqueue(Render()) }
    let hang = Task { try await clock.sleep(for: .seconds(3600)) }
    defer { hang.cancel() }
    let worker = queue.worker(concurrency: 1, lease: .seconds(1), timeLimit: .seconds(2)) { _, job in
      guard job.id == 1 else { return }
      if ends { try? await clock.sleep(for: .seconds(3600)) } else { try await hang.value }
    }
    let task = Task { try await worker.run() }
    try await clock.wait(for: "both") { try await queue.counts() == JobCounts(dead: 1) }
    let letter = try #require(try await queue.deadLetters().first)
    #expect(letter.attempts == (ends ? 2 : 1) && letter.error.contains("time limit"))
    task.cancel()
    try await task.value
  }

  @Test func `a handler that swallows the cancellation of a shutdown does not finish its job`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let queue = Services(node.keyspace).jobs(Render.self)
    try await queue.enqueue(Render())
    let hasStarted = Shared(false)
    let worker = queue.worker { _, _ in
      hasStarted.change { $0 = true }
      try? await clock.sleep(for: .seconds(3600))
    }
    let task = Task { try await worker.run() }
    try await clock.wait(for: "the start") { hasStarted.value }
    task.cancel()
    try await task.value
    #expect(try await queue.counts() == JobCounts(waiting: 1))
  }

  @Test func `a job that gets no thread goes back once, and its time limit has not begun`() {
    var watch = AttemptSupervisor(lease: .seconds(15), timeLimit: .seconds(1))
    let ticket = JobTicket(queue: "q", id: 1, attempt: 1, worker: "ada")
    let first = watch.add(ticket, at: .zero)
    #expect(watch.review(at: .seconds(3)) == [.giveBack(ticket)])
    #expect([watch.takesJobs, watch.start(first, at: .seconds(9)), watch.end(first)] == [false, false, false])
    let second = watch.add(ticket, at: .seconds(9))
    #expect(watch.review(at: .seconds(19)) == [])
    #expect(watch.start(second, at: .seconds(20)) == true)
    #expect(watch.review(at: .seconds(21)) == [.cancel(task: second)])
  }

  @Test(arguments: [(0, 16), (30, 45), (999, 121)])
  func `a cancelled job is not given up while it may be waiting for a thread`(busyUntil: Int, givenUpAt: Int) {
    var watch = AttemptSupervisor(lease: .seconds(15), timeLimit: .seconds(1))
    let ticket = JobTicket(queue: "q", id: 1, attempt: 1, worker: "ada")
    let task = watch.add(ticket, at: .zero)
    _ = watch.start(task, at: .zero)
    let second = (1...200).first {
      watch.review(at: .seconds($0), poolDelay: .seconds($0 <= busyUntil ? $0 : 0)) == [.abandon(ticket, .timeLimit)]
    }
    #expect(second == givenUpAt)
  }
}
