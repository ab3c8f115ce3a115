import Foundation
import Logging
import ServiceLifecycle
import Tern
import TernServices
import Testing

// Compiles and runs the Swift code of the page Services. Each of its blocks is here, line by line, with only the
// imports that it shows.

private struct Mail: Job {
  var to: String
  var order: Int
}

private struct Publish: CustomCommand {
  var text: String
  var fence: Fence
  func run(_ db: borrowing Writer) throws -> Bool {
    try db.require(fence)  // throws if another task now holds the lock
    try db.set("report", text)
    return true
  }
}

private struct Order: CustomCommand {
  var number: Int
  func run(_ db: borrowing Writer) throws -> Int {
    try db.increment("stock:pen", by: -1)
    return try db.enqueue(Mail(to: "ada", order: number))
  }
}

private struct Ship: CustomCommand {
  var order: Int
  var job: JobTicket
  func run(_ db: borrowing Writer) throws -> Int {
    try db.complete(job)  // throws if the job is finished, or another worker has it
    return try db.hincrby("order:\(order)", field: "shipped", increment: 1)
  }
}

private struct Price: Codable { var cents: Int }
private struct User: Codable {
  var name: String
  var visits = 0
}

private func makeReport() async throws -> String { "all is well" }
private func fetchPrice(_ item: String) async throws -> Price { Price(cents: 7) }
private func sendReport(for slot: Date) async throws {}
private func removeOldFiles() async throws {}
private func send(_ mail: Mail) async throws {}
private func save(_ price: Price) async throws {}
private func priceUpdates() -> AsyncThrowingStream<Price, any Error> { AsyncThrowingStream { $0.finish() } }
private func refusal(_ headers: [(name: String, value: String)]) {}

@Suite struct ServiceSnippets {
  @Test func `the examples of the page work`() async throws {
    let node = try started()
    defer { node.stop() }
    let store = node.keyspace
    store.register(Publish.self, Order.self, Ship.self)
    let services = Services(node.keyspace)

    let report = try await services.withLock("report", waiting: .seconds(10)) { fence in
      try await makeReport()
    }
    #expect(report == "all is well")
    let isPublished = try await services.withLock("report") { fence in
      try await store.run(Publish(text: report, fence: fence))
    }
    #expect(isPublished)

    let mails = services.jobs(Mail.self)
    try await mails.enqueue(Mail(to: "ada", order: 7), delay: .seconds(60))
    try await store.run(Order(number: 7))
    _ = try await node.keyspace.command("JOBS.ADD", "Mail", #"{"order":8,"to":"ada"}"#)
    let shipped = Shared(0)
    let worker = mails.worker(concurrency: 8) { mail, job in
      try await store.run(Ship(order: mail.order, job: job.ticket))
      shipped.change { $0 += 1 }
    }
    let task = Task { try await worker.run() }
    while shipped.value < 2 { try await Task.sleep(for: .milliseconds(2)) }
    task.cancel()
    try await task.value
    #expect(try await node.keyspace.hget("order:7", field: "shipped", as: Int.self) == 1)
    #expect(try await node.keyspace.hget("order:8", field: "shipped", as: Int.self) == 1)

    let item = "pen"
    let prices = services.cache("prices", of: Price.self, lifetime: .seconds(60))
    let price = try await prices.value(for: item, tags: ["shop:7"]) { try await fetchPrice(item) }
    try await prices.invalidate(tag: "shop:7")
    #expect(price.cents == 7)

    let address = "10.0.0.1"
    let logins = services.rateLimiter("login", .slidingWindow(5, per: .seconds(60)))
    let decision = try await logins.take(address)
    guard decision.isAllowed else { return refusal(decision.headers) }

    let sessions = services.sessions("web", of: User.self, lifetime: .seconds(1800))
    let id = try await sessions.begin(User(name: "ada"))
    let user = try await sessions.use(id)  // its lifetime begins again
    try await sessions.update(id) { $0.visits += 1 }
    #expect(user?.name == "ada")
  }

  @Test func `the services of the page form groups`() async throws {
    let node = try started()
    defer { node.stop() }
    let logger = Logger(label: "shop")

    let services = Services(node.keyspace, logger: logger)
    func leading() {
      let feed = services.leading("price feed") { fence in
        for try await price in priceUpdates() { try await save(price) }
      }
      let group = ServiceGroup(services: [node, feed], logger: logger)
      _ = group
    }
    func working() async throws {
      let mails = services.jobs(Mail.self)
      try await mails.enqueue(Mail(to: "ada", order: 7), delay: .seconds(60))

      let worker = mails.worker(concurrency: 8) { mail, job in try await send(mail) }
      let group = ServiceGroup(services: [node, worker], logger: logger)
      _ = group
    }
    func recurring() throws {
      let daily = try services.recurring("report", .cron("0 6 * * mon-fri", in: "Europe/Berlin")) { slot, _ in
        try await sendReport(for: slot)
      }
      let sweep = services.recurring("sweep", .every(.seconds(900)), missed: .skip(after: .seconds(60))) { _, _ in
        try await removeOldFiles()
      }
      _ = (daily, sweep)
    }
    leading()
    try await working()
    try recurring()
    #expect(try await services.jobs(Mail.self).counts() == JobCounts(delayed: 1))
  }

  @Test func `redis-cli can add jobs, and look after them`() throws {
    let node = try started()
    defer { node.stop() }
    _ = Services(node.keyspace)
    #expect(try node.standalone().command("JOBS.ADD", "Mail", "{}").integer == 1)
    #expect(try node.standalone().command("JOBS.ADD", "Mail", "{}", 60_000, 5, "once").integer == 2)
    #expect(try node.standalone().command("JOBS.ADD", "Mail", "{}", 0, 0, "once").integer == 2)
    let counts = try #require(try node.standalone().command("JOBS.COUNT", "Mail").string)
    #expect(counts.contains(#""waiting":1"#) && counts.contains(#""delayed":1"#))
    #expect(try node.standalone().command("JOBS.CANCEL", "Mail", 2).integer == 1)
    #expect(try node.standalone().command("JOBS.REVIVE", "Mail", 1).integer == 0)
  }
}
