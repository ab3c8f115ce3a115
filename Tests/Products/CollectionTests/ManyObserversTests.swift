import Foundation
import Synchronization
import TernDrivers
import TernWire
import TestSupport
import Testing

@testable import Tern

@Suite(.timeLimit(.minutes(3))) struct ManyObserversTests {
  private final class Counter: Sendable {
    private let count = Atomic(0)
    var value: Int { count.load(ordering: .relaxed) }
    func increment() { count.add(1, ordering: .relaxed) }
  }

  private typealias Updates = LiveQuery<Ticket>.AsyncIterator

  /// All have the same call site.
  private func observe(_ owner: String, in tickets: TernRecords<Ticket>) -> Updates {
    tickets.where(\.owner == owner).order(by: \.id).observe().makeAsyncIterator()
  }

  private func ids(_ update: LiveQuery<Ticket>.Update?) -> [[Int]] {
    update.map { [$0.records, $0.inserted, $0.updated, $0.removed].map { $0.map(\.id) } } ?? []
  }

  @Test func `equal queries run once for all of their consumers`() async throws {
    let node = try runningNode(.init(port: 0))
    defer { node.stop() }
    let tickets = node.keyspace.records(Ticket.self)
    let client = try TestClient(port: try #require(node.port))
    func runs() throws -> Int64 {
      let places = try client.command("RECORDS", "CALLS")["places"]?.elements ?? []
      return places.filter { $0["call"]?.text?.contains("observe") == true }.compactMap { $0["calls"]?.integerValue }
        .reduce(0, +)
    }
    let deliveries = Counter()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<200 {
        group.addTask {
          var updates = observe("eve", in: tickets)
          for count in 0...5 {
            let update = try await updates.next()
            #expect(update?.count == count)
            deliveries.increment()
          }
        }
      }
      try await waitUntil("no first results") { deliveries.value == 200 }
      let before = try runs()
      for id in 1...5 {
        try await tickets.insert(Ticket(id: id, owner: "eve"))
        try await waitUntil("no update") { deliveries.value == 200 * (id + 1) }
      }
      // A consumer that comes back after the next write has missed a result, and causes a run.
      let added = try runs() - before
      #expect((5..<250).contains(added))
      try await group.waitForAll()
    }
  }

  @Test func `consumers of one query each get the present result, and their own differences`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let tickets = node.keyspace.records(Ticket.self)
    var (quick, slow, other) = (observe("eve", in: tickets), observe("eve", in: tickets), observe("bob", in: tickets))
    try await tickets.insert(Ticket(id: 1, owner: "eve"))
    #expect(try await [ids(quick.next()), ids(slow.next())] == [[[1], [1], [], []], [[1], [1], [], []]])
    #expect(try await other.next()?.isEmpty == true)
    try await tickets.insert(Ticket(id: 2, owner: "eve"))
    #expect(try await ids(quick.next()) == [[1, 2], [2], [], []])
    try await tickets.update(1) { $0.owner = "bob" }
    var late = observe("eve", in: tickets)
    #expect(try await ids(late.next()) == [[2], [2], [], []])
    try await tickets.update(2) { $0.cost = 1 }
    #expect(try await ids(slow.next()) == [[2], [2], [], [1]])
    #expect(try await ids(quick.next()) == [[2], [], [2], [1]])
  }

  @Test(arguments: testSeeds(1...3))
  func `consumers that come and are cancelled do not keep the others from the last result`(seed: UInt64) async throws {
    let node = try runningNode()
    defer { node.stop() }
    let tickets = node.keyspace.records(Ticket.self)
    var random = SplitMix64(seed: seed)
    func consumer() -> Task<Set<Int>, any Error> {
      Task {
        var (updates, known) = (observe("eve", in: tickets), Set<Int>())
        while !known.contains(200), let update = try await updates.next() {
          known.subtract(update.removed.map(\.id))
          known.formUnion(update.inserted.map(\.id))
          #expect(known == Set(update.map(\.id)))
        }
        return known
      }
    }
    var consumers = (0..<8).map { _ in consumer() }
    for id in 1...200 {
      let replaced = Int.random(in: 0..<6, using: &random)
      consumers[replaced].cancel()
      consumers[replaced] = consumer()
      if id > 3 { try await tickets.delete(id - 3) }
      try await tickets.insert(Ticket(id: id, owner: "eve"))
    }
    for consumer in consumers { #expect(try await consumer.value == [198, 199, 200]) }
  }

  @Test func `all consumers of one query end when the node stops`() async throws {
    let node = try runningNode()
    let tickets = node.keyspace.records(Ticket.self)
    let begun = Counter()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<20 {
        group.addTask {
          var updates = observe("eve", in: tickets)
          _ = try await updates.next()
          begun.increment()
          let update = try await updates.next()
          #expect(update == nil)
        }
      }
      try await waitUntil("no first results") { begun.value == 20 }
      node.stop()
      try await group.waitForAll()
    }
  }

  @Test func `a cheap observer overtakes the expensive ones that wait for a thread`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let expensiveCount = 30 * max(2, ProcessorCount.current())
    let firstResults = Counter()
    let runs = Counter()
    var cheap = node.keyspace.observe { db in (try db.get("cheap", as: Int.self), runs.value) }.makeAsyncIterator()
    _ = try await cheap.next()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<expensiveCount {
        group.addTask {
          let results = node.keyspace.observe { db in
            runs.increment()
            // Stands for a query without an index.
            let end = ContinuousClock.now + .milliseconds(30)
            while ContinuousClock.now < end { _ = db.exists("expensive") }
            return try db.get("expensive", as: Int.self)
          }
          for try await value in results where value == nil { firstResults.increment() }
        }
      }
      try await waitUntil("no first results") { firstResults.value == expensiveCount }
      // A first run loads metadata, and on a slow machine would make the cheap observer count as expensive.
      for value in 2...12 {
        try node.standalone().set("cheap", value)
        _ = try await cheap.next()
      }
      try node.standalone().set("expensive", 1)
      try await waitUntil("no second run") { runs.value > expensiveCount + 2 }
      try node.standalone().set("cheap", 1)
      let runsAtWrite = runs.value
      let runsAtResult = try #require(try await cheap.next()).1
      #expect(runsAtResult - runsAtWrite < expensiveCount / 2)
      group.cancelAll()
    }
  }
}
