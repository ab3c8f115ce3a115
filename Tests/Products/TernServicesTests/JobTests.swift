import Foundation
import Logging
import ServiceLifecycle
import Tern
import TernServices
import Testing
import VirtualClock

private struct Mail: Job {
  static let retries = JobRetries(attempts: 3, first: .milliseconds(1))
  var to: String
}

private struct Import: Job {
  static let queue = "import \u{0}:{}"
  static let limit: Int? = 2
  var number: Int
}

private struct Refusal: Error {}

@Suite struct JobTests {
  private let clock: VirtualClock = VirtualClock()

  /// Runs a worker until `isDone`, then shuts it down.
  private func work<Work: Job>(_ worker: JobWorker<Work>, until isDone: () async throws -> Bool) async throws {
    let task: Task<Void, any Error> = Task { try await worker.run() }
    defer { task.cancel() }
    try await clock.wait(for: "the jobs", until: isDone)
    task.cancel()
    try await task.value
  }

  @Test func `jobs run by priority, then in their order, and after their delay`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let mails = Services(node.keyspace).jobs(Mail.self)
    let delayed = try await mails.enqueue(Mail(to: "delayed"), delay: .milliseconds(100))
    for name in ["a", "b", "c"] { try await mails.enqueue(Mail(to: name)) }
    try await mails.enqueue(Mail(to: "low"), priority: -5)
    try await mails.enqueue(Mail(to: "high"), priority: 7)
    #expect(try await mails.counts() == JobCounts(waiting: 5, delayed: 1))
    #expect(try await mails.state(of: delayed) == .delayed)
    let log = Shared<[String]>([])
    try await work(mails.worker(concurrency: 1) { mail, _ in log.change { $0.append(mail.to) } }) {
      log.value.count == 6
    }
    #expect(log.value == ["high", "a", "b", "c", "low", "delayed"])
    #expect(try await mails.state(of: delayed) == nil)
    // Only the counter stays.
    #expect(try await node.keyspace.keys(pattern: "*jobs*") == ["{tern:jobs}:number:Mail"])
  }

  @Test func `a job is enqueued with the rest of its transaction, or not at all`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let mails = Services(node.keyspace).jobs(Mail.self)
    #expect(throws: Refusal.self) {
      try node.standalone().write { db in
        try db.enqueue(Mail(to: "ada"))
        throw Refusal()
      }
    }
    #expect(try await mails.counts() == JobCounts())
    try await node.keyspace.transaction { db in
      try db.set("order:1", "pen")
      try db.enqueue(Mail(to: "ada"))
    }
    #expect(try await mails.counts().waiting == 1)
  }

  @Test func `a job that fails is tried again, and is a dead letter in the end, which can be revived`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let mails = Services(node.keyspace).jobs(Mail.self)
    let id = try await mails.enqueue(Mail(to: "ada"), priority: 3, unique: "ada")
    let attempts = Shared<[Int]>([])
    let failing = mails.worker { _, job in
      attempts.change { $0.append(job.attempt) }
      throw Refusal()
    }
    try await work(failing) { try await mails.counts().dead == 1 }
    #expect(attempts.value == [1, 2, 3])
    let letter = try #require(try await mails.deadLetters().first)
    #expect(letter.id == id && letter.job?.to == "ada" && letter.attempts == 3 && letter.error == "Refusal()")
    #expect(try await mails.state(of: id) == .dead(error: "Refusal()"))
    // Another can take its place.
    let next = try await mails.enqueue(Mail(to: "ada"), unique: "ada")
    #expect(next != id)
    #expect(try await mails.enqueue(Mail(to: "ada"), unique: "ada") == next)
    #expect(try await mails.cancel(next))
    #expect(try await mails.revive(id))
    #expect(try await !mails.revive(id))
    try await work(mails.worker { _, job in #expect(job.attempt == 1) }) { try await mails.state(of: id) == nil }
  }

  @Test func `after a permanent failure, a job is not tried again`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let mails = Services(node.keyspace).jobs(Mail.self)
    try await mails.enqueue(Mail(to: "nobody"))
    let attempts = Shared(0)
    let worker = mails.worker { _, _ in
      attempts.change { $0 += 1 }
      throw PermanentFailure("no such address")
    }
    try await work(worker) { try await mails.counts().dead == 1 }
    #expect(attempts.value == 1)
    let letters = try await mails.deadLetters()
    #expect(Set(letters.map { $0.job?.to }) == ["nobody"])
    for letter in letters { #expect(try await mails.cancel(letter.id)) }
    #expect(try await mails.counts() == JobCounts())
  }

  @Test func `no more jobs run than the limit of the whole cluster, and all keep their names`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let imports = Services(node.keyspace).jobs(Import.self)
    for number in 0..<20 { try await imports.enqueue(Import(number: number)) }
    let (running, most, done) = (Shared(0), Shared(0), Shared<Set<Int>>([]))
    @Sendable func run(_ job: Import, _: JobContext) async throws {
      let count = running.change { count -> Int in
        count += 1
        return count
      }
      most.change { $0 = max($0, count) }
      try await clock.sleep(for: .milliseconds(2))
      running.change { $0 -= 1 }
      done.change { _ = $0.insert(job.number) }
    }
    let other = Task { try await imports.worker(concurrency: 4, run).run() }
    try await work(imports.worker(concurrency: 4, run)) { done.value.count == 20 }
    other.cancel()
    try await other.value
    #expect(most.value == 2)
  }

  @Test func `the writes of a job are undone if another worker has taken it`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let mails = Services(node.keyspace).jobs(Mail.self)
    try await mails.enqueue(Mail(to: "ada"))
    let tickets = Shared<[JobTicket]>([])
    let worker = mails.worker { _, job in
      try await job.report("half")
      #expect(try await mails.state(of: job.id) == .running(progress: "half"))
      try node.standalone().write { db in
        try db.complete(job.ticket)
        try db.increment("sent")
      }
      tickets.change { $0.append(job.ticket) }
    }
    try await work(worker) { tickets.value.count == 1 }
    let ticket = try #require(tickets.value.first)
    let again = await code {
      try node.standalone().write { db in
        try db.increment("sent")
        try db.complete(ticket)
      }
    }
    #expect(again == .jobLost)
    #expect(try await node.keyspace.get("sent", as: Int.self) == 1)
  }

  @Test func `a shutdown lets jobs end in time, and gives the others back`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let mails = Services(node.keyspace).jobs(Mail.self)
    try await mails.enqueue(Mail(to: "quick"))
    try await mails.enqueue(Mail(to: "slow"))
    let (begun, ended) = (Shared(0), Shared<[String]>([]))
    let worker = mails.worker(concurrency: 2, grace: .milliseconds(300)) { mail, _ in
      begun.change { $0 += 1 }
      try await clock.sleep(for: mail.to == "slow" ? .seconds(60) : .milliseconds(100))
      ended.change { $0.append(mail.to) }
    }
    let group = ServiceGroup(services: [worker], logger: .init(label: "test"))
    let task = Task { try await group.run() }
    try await clock.wait(for: "the task") { begun.value >= 2 }
    await group.triggerGracefulShutdown()
    try await task.value
    #expect(ended.value == ["quick"])
    #expect(try await mails.counts() == JobCounts(waiting: 1))
    // This did not count as an attempt.
    let attempt = Shared(0)
    try await work(mails.worker { _, job in attempt.change { $0 = job.attempt } }) { attempt.value > 0 }
    #expect(attempt.value == 1)
  }

  @Test func `a worker does not leave with a job whose delivery was lost`() throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let id = try node.standalone().write { db in try AddJob(queue: "q", job: "a").run(db) }
    var machine = WorkerMachine(.init(queue: "q"), worker: "ada")
    func exchange(isLost: Bool = false) throws -> [Int]? {
      guard let request = machine.request(at: .zero, mayHaveJobs: true) else { return nil }
      let answer = try node.standalone().write { db in try request.run(db) }
      if isLost { machine.failed(isOutcomeUnknown: true) }
      return (isLost ? answer.jobs : machine.answered(answer, to: request, sentAt: .zero, at: .zero))?.map(\.id)
    }
    #expect(try exchange(isLost: true) == [id])
    machine.isEnding = true
    #expect(try exchange() == [id] && !machine.hasLeft)
    machine.ended(JobResult(id: id, attempt: 1, ending: .returned), as: "ada")
    #expect(try exchange() == [] && machine.hasLeft)
    #expect(try node.standalone().write { db in try CountJobs(queue: "q").run(db) }.waiting == 1)
  }

  @Test func `a worker that was given up and joins again does not look silent`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    var (ada, bob) = (
      SyncJobs(queue: "q", worker: "ada", lease: 1000), SyncJobs(queue: "q", worker: "bob", lease: 1000)
    )
    (ada.joins, bob.joins, bob.asksForWorkers) = (true, true, true)
    func ask(_ request: SyncJobs) throws -> [OtherWorker] {
      try node.standalone().write { db in try request.run(db).workers }
    }
    _ = try ask(ada)
    let seen = try ask(bob)
    bob.abandoned = seen
    #expect(seen.map(\.name) == ["ada"])
    #expect(try ask(bob).isEmpty)
    try await clock.sleep(for: .milliseconds(2))
    _ = try ask(ada)
    // The old mark does not apply.
    let found = try ask(bob)
    #expect(found.map(\.name) == ["ada"] && found != seen)
  }

  @Test func `a hundred thousand waiting jobs slow nothing down`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    try node.standalone().write { db in
      for number in 0..<100_000 {
        _ = try AddJob(queue: "q", job: Bytes(number), delay: number % 2 == 0 ? 1 << 40 : nil).run(db)
      }
    }
    // The size of the changes in one exchange does not depend on the size of the queue: the log shows that.
    var request = SyncJobs(queue: "q", worker: "w", lease: 1000)
    request.joins = true
    request.wanted = 2
    let before = try await node.keyspace.snapshot().logOffset
    let answer = try node.standalone().write { db in try request.run(db) }
    #expect(answer.jobs.map(\.payload) == ["1", "3"])
    #expect(try await node.keyspace.snapshot().logOffset - before < 1000)
  }

  @Test func `pauses double, are spread, and have an end`() {
    let retries = JobRetries(attempts: 10, first: .seconds(1), longest: .seconds(60))
    for attempt in 1...200 {
      let usual = min(60_000, 1000 * (1 << min(attempt - 1, 20)))
      let pauses = Set((0..<20).map { retries.pause(after: attempt, of: $0) })
      #expect(pauses.allSatisfy { $0 >= usual * 3 / 4 && $0 <= usual * 5 / 4 } && pauses.count > 10)
    }
  }
}
