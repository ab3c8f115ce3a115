import Logging
import ServiceLifecycle
import Tern
import TernServices
import TernTesting
import Testing
import VirtualClock

private enum V1 {
  struct Mail: Job { var to: String }
  struct Account: Codable { var visits: Int }

  struct Visit: CustomCommand {
    static let name = "TEST.VISIT"
    func run(_ db: borrowing Writer) throws -> Int? {
      try db.update(Key<Account>("account")) { $0?.visits += 1 }?.visits
    }
  }
}

private enum V2 {
  struct Mail: Job, Versioned {
    static let version = 2
    var recipients: [String]
    init(migrating old: V1.Mail) { recipients = [old.to] }
  }

  struct Account: Codable, Equatable {
    var visits: Int
    @Default var credit = 3
  }

  struct Visit: CustomCommand {
    static let name = "TEST.VISIT"
    func run(_ db: borrowing Writer) throws -> Int? {
      try db.update(Key<Account>("account")) { $0?.visits += 1 }?.visits
    }
  }
}

struct Lines: LogHandler {
  let lines: Shared<[String]>
  var metadata: Logger.Metadata = [:]
  var logLevel: Logger.Level = .warning
  subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }
  func log(event: LogEvent) { lines.change { $0.append("\(event.message)") } }
}

@Suite(.timeLimit(.minutes(2))) struct DeployTests {
  @Test func `records and sessions lose nothing while two versions run side by side`() async throws {
    let cluster: SimulatedCluster = SimulatedCluster(seed: 1, clients: 0, durability: .quorum, storage: .always)
    cluster.register(V1.Visit.self)
    let services: Services = Services(cluster.keyspace)
    let (old, new) = (services.sessions("web", of: V1.Account.self), services.sessions("web", of: V2.Account.self))
    let id: String = try await old.begin(V1.Account(visits: 0))
    let key: Key<V2.Account> = "account"
    try await cluster.keyspace.set(Key<V1.Account>("account"), V1.Account(visits: 0))
    try await cluster.deploy(SimulatedProgram(V2.Visit.self)) { _ in
      try await cluster.keyspace.update(key) { $0?.credit += 1 }
      try await cluster.keyspace.run(V2.Visit())
      try await new.update(id) { $0.credit += 1 }
      let account: V1.Account = try #require(try await old.update(id) { $0.visits += 1 })
      try await old.set(id, account)
    }
    #expect(try await cluster.keyspace.get(key) == V2.Account(visits: 3, credit: 6))
    #expect(try await new.use(id) == V2.Account(visits: 3, credit: 6))
  }

  @Test func `jobs of both versions run once, in their first attempt, throughout a deploy`() async throws {
    let cluster: SimulatedCluster = SimulatedCluster(seed: 2, clients: 0, durability: .quorum, storage: .always)
    let services: Services = Services(cluster.keyspace)
    let (old, new) = (services.jobs(V1.Mail.self), services.jobs(V2.Mail.self))
    let sent: Shared<[String]> = Shared([])
    func work(_ worker: JobWorker<some Job>, until isDone: (JobCounts) -> Bool) async throws {
      let task: Task<Void, any Error> = Task { try await worker.run() }
      defer { task.cancel() }
      while !isDone(try await new.counts()) { try await Task.sleep(for: .milliseconds(5)) }
      task.cancel()
      try await task.value
    }
    try await new.enqueue(V2.Mail(migrating: V1.Mail(to: "new")))
    try await cluster.deploy(SimulatedProgram()) { node in
      try await old.enqueue(V1.Mail(to: node))
      let worker = old.worker(concurrency: 1, lease: .seconds(600)) { mail, job in
        sent.change { $0.append("\(mail.to) \(job.attempt)") }
      }
      try await work(worker) { $0 == JobCounts(delayed: 1) }
    }
    try await old.enqueue(V1.Mail(to: "old"), delay: .seconds(1))
    let worker = new.worker(lease: .seconds(600)) { mail, job in
      sent.change { $0.append("\(mail.recipients[0]) \(job.attempt)") }
    }
    try await work(worker) { counts in
      cluster.advance(by: .milliseconds(200))
      return counts == JobCounts()
    }
    #expect(sent.value.sorted() == ["new 1", "node-0 1", "node-1 1", "node-2 1", "old 1"])
  }

  @Test func `a job that nobody can read is logged, rarely offered, and a dead letter after a day`() async throws {
    let clock: VirtualClock = VirtualClock()
    let node: Node = try clock.startNode()
    defer { node.stop() }
    let lines: Shared<[String]> = Shared([])
    let mails: JobQueue<V1.Mail> = Services(node.keyspace, logger: Logger(label: "test") { _ in Lines(lines: lines) })
      .jobs(
        V1.Mail.self)
    let id: Int = try await node.keyspace.transaction { db in try AddJob(queue: "Mail", job: #"{"to":7}"#).run(db) }
    let task: Task<Void, any Error> = Task { try await mails.worker { _, _ in }.run() }
    defer { task.cancel() }
    try await clock.sleep(for: .seconds(5))
    let reason: String = "this is not a valid Mail: to: expected String, found a number"
    #expect(lines.value == ["job 1 waits for an instance that can read it, for 24 hours at most: " + reason])
    // One request fetches the job, and one returns it.
    let syncs: Substring? = try await node.keyspace.command("INFO", "commandstats").string?.split(
      separator: "jobs.sync:calls="
    ).last?
    .prefix { $0 != "," }
    #expect((4..<60).contains(syncs.flatMap { Int($0) } ?? 0))
    #expect(try await mails.counts().dead == 0)
    clock.moveWallClock(by: .seconds(24 * 3600))
    try await clock.wait(for: "the dead letter") { try await mails.counts().dead == 1 }
    let letter = try #require(try await mails.deadLetters().first)
    #expect(
      letter.job == nil && letter.attempts == 0 && letter.error == "no instance could read it for 24 hours: " + reason)
    #expect(try await mails.revive(id))
    try await clock.wait(for: "the next delay") { try await mails.state(of: id) == .delayed }
    task.cancel()
    try await task.value
  }

  @Test func `a session of a newer version is absent, and is not overwritten`() async throws {
    let node: Node = try Node()
    try node.start()
    defer { node.stop() }
    let (old, new) = (
      Services(node.keyspace).sessions("web", of: V1.Mail.self),
      Services(node.keyspace).sessions("web", of: V2.Mail.self)
    )
    let id: String = try await new.begin(V2.Mail(migrating: V1.Mail(to: "ada")))
    #expect(try await old.use(id) == nil)
    let error: TernError? = await #expect(throws: TernError.self) { try await old.set(id, V1.Mail(to: "eve")) }
    #expect(error?.code == .newerVersion && error?.message.contains(id) == false)
    #expect(try await new.use(id)?.recipients == ["ada"])
  }
}
