import Synchronization
import TernDrivers
import TernIndex
import TernNode
import TernTesting
import TestSupport
import Testing

@testable import Tern

@Suite(.timeLimit(.minutes(3))) struct LiveQueryTests {
  @Test func `a consumer that does not read gets the latest result and the net changes`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    try node.fill(tickets: 3)
    var updates: LiveQuery<Ticket>.AsyncIterator = tickets.where(\.state == .open).observe().makeAsyncIterator()
    #expect(try await updates.next()?.inserted.map(\.id) == [1, 2, 3])
    try node.standalone().write { db in
      for id in 10..<2500 { try db.insert(Ticket(id: id)) }
      for id in 11..<2500 { try db.delete(Ticket.self, id: id) }
    }
    try await tickets.update(1) { $0.state = .closed }
    try await tickets.update(2) { $0.cost = 9 }
    let update: LiveQuery<Ticket>.Update = try #require(try await updates.next())
    #expect(
      [update.records, update.inserted, update.updated, update.removed].map { $0.map(\.id) } == [
        [2, 3, 10], [10], [2], [1],
      ])
  }

  @Test(arguments: ["", "a longer ", "a much longer common prefix "])
  func `a write wakes only the watches of its ranges`(prefix: String) async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    let (all, watches) = (FootprintListeners(), (0..<200).map { _ in FootprintListener() })
    node.host.withCore { $0.program.snapshots.changes.observer = all.note }
    try node.standalone().read { db in
      let view: IndexView = try tickets.schema.indexes(in: db)
      for (i, watch) in watches.enumerated() {
        let query: RecordQuery<Ticket> = Ticket.where(
          i % 2 == 0 ? \.owner == "\(prefix)\(i)" : .within(\.id, i * 10..<i * 10 + 25))
        let ranges = RangeReads()
        for source in try RecordSearch(query, tickets.schema).plan(limit: .max, in: view).sources {
          ranges.note(view.set, source)
        }
        var footprint = ReadFootprint()
        footprint.ranges = ranges.all
        all.set(watch, footprint)
        _ = watch.takeChanges()
      }
      for i in 100..<150 { all.remove(watches[i]) }
    }
    func woken() throws -> [Int] {
      try node.peek { _ in watches.indices.filter { watches[$0].takeChanges()?.count != 0 } }
    }
    try await tickets.insert(Ticket(id: 72, owner: prefix + "40"))
    #expect(try woken() == [5, 7, 40])
    try await tickets.insert(Ticket(id: 1200, owner: prefix + "120"))
    #expect(try woken() == [])
    try await tickets.update(72) { $0.owner = prefix + "198" }
    #expect(try woken() == [5, 7, 40, 198])
  }

  @Test func `it ends with its task or its node, and leaves no watch behind`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    func isWatched() throws -> Bool { try node.peek { _ in !node.reads.context.listeners.isEmpty } }
    func observe() -> Task<Void, any Error> { Task { for try await _ in tickets.where(.all).observe() {} } }
    let cancelled: Task<Void, any Error> = observe()
    try await waitUntil("a watch", isWatched)
    cancelled.cancel()
    await #expect(throws: CancellationError.self) { try await cancelled.value }
    try await waitUntil("no watch") { try !isWatched() }
    let ended: Task<Void, any Error> = observe()
    try await waitUntil("a watch", isWatched)
    node.stop()
    try await ended.value
  }

  @Test func `a write that a failover undoes is never delivered`() async throws {
    let cluster: SimulatedCluster = SimulatedCluster(seed: 1, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let leader: String = try #require(cluster.leader)
    let tickets: TernRecords<Ticket> = try cluster.records(Ticket.self, on: leader).with(consistency: .local)
    try await tickets.insert(Ticket(id: 1))
    var updates: LiveQuery<Ticket>.AsyncIterator = tickets.where(.all).observe().makeAsyncIterator()
    #expect(try await updates.next()?.map(\.id) == [1])
    try cluster.isolate(leader)
    try cluster.writeUncommitted { try $0.insert(Ticket(id: 2)) }
    #expect(try await tickets.count() == 2)
    // The others elect a leader while the query waits for the commit.
    let start: Duration = cluster.elapsed
    let isDelivered = Mutex(false)
    let repair: Task<Void, any Error> = Task {
      try await waitUntil("virtual time") { cluster.elapsed > start + .seconds(10) }
      try cluster.writeAndWait { try $0.insert(Ticket(id: 3)) }
      cluster.heal()
      // The query may have used up its own 15 seconds, and its next result also needs time to be committed.
      try await waitUntil("the update") {
        cluster.advance(by: .milliseconds(100))
        return isDelivered.withLock { $0 }
      }
    }
    #expect(try await updates.next()?.map(\.id) == [1, 3])
    isDelivered.withLock { $0 = true }
    try await repair.value
  }
}
