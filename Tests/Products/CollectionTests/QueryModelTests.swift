import TernDrivers
import TernNode
import TernTesting
import TestSupport
import Testing
import VirtualClock

@testable import Tern
@testable import TernEngine

/// Compares random queries with a plain scan. `TERN_SEEDS` runs more seeds.
@Suite(.long, .timeLimit(.minutes(5))) struct QueryModelTests {
  @Test(arguments: testSeeds(1...3))
  func `queries agree with a scan through rollbacks, scripts, expiry and snapshots, and nothing leaks`(seed: UInt64)
    async throws
  {
    let clock: VirtualClock = VirtualClock()
    let node: Node = try clock.startNode()
    defer { node.stop() }
    _ = node.keyspace.records(Ticket.self)
    var random: RandomTickets = RandomTickets(seed: seed)
    var snapshots: [(snapshot: Tern.Snapshot, tickets: [Ticket])] = []
    for round in 0..<40 {
      for _ in 0..<6 { try random.transaction(on: node) }
      // Outside of a transaction, a script is undone without a savepoint.
      for _ in 0..<3 { _ = try node.standalone().write { db in try? random.change(db) } }
      if round % 3 == 0 { try await clock.sleep(for: .milliseconds(random.below(90))) }
      if round % 8 == 0 {
        let snapshot: Tern.Snapshot = try await node.keyspace.with(consistency: .local).snapshot()
        snapshots.append((snapshot, try snapshot.read(RandomTickets.scan)))
      }
      if round == 20 {
        node.host.withCore { core in
          core.engine.heap.state.pointee.epoch = Heap.epochsMax
          core.engine.renewEpochsIfNeeded()
        }
      }
      // The queries come first, as the scan removes expired keys.
      try node.standalone().read { db in
        let count: Int = try db.count(of: Ticket.where(\.state == .open).skippingUnreadable())
        let tickets: [Ticket] = try RandomTickets.scan(db)
        #expect(count == tickets.count { $0.state == .open })
        try random.compare(tickets, db, queries: 5)
      }
    }
    while let (snapshot, tickets) = snapshots.popLast() {
      try snapshot.read { try random.compare(tickets, $0, queries: 5) }
    }
    try node.standalone().write { db in _ = try db.command("FLUSHALL") }
    try await clock.wait(for: "all memory but the indexes' root") { node.host.withCore { $0.engine.usedBytes } < 240 }
  }

  @Test(arguments: testSeeds(1...2))
  func `queries and live queries agree with a scan on every node through failovers and restarts`(seed: UInt64)
    async throws
  {
    let cluster: SimulatedCluster = SimulatedCluster(seed: seed, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    var random: RandomTickets = RandomTickets(seed: seed)
    var observers: [Observer] = []
    for name in cluster.nodeNames {
      let tickets: TernRecords<Ticket> = try cluster.records(Ticket.self, on: name).with(consistency: .local)
      for limit in [nil, nil, 1, 5] { observers.append(Observer(tickets, random.query(), limit: limit)) }
    }
    for round in 0..<10 {
      for _ in 0..<12 { try random.transaction(on: cluster) }
      switch round % 4 {
      case 0: cluster.crashPrimary()
      case 1:
        // It takes writes that the others never get, and then a full sync.
        cluster.isolatePrimary()
        for _ in 0..<3 { try random.transaction(on: cluster) }
      case 2: _ = try cluster.crash(cluster.nodeNames[random.below(3)])
      default: break
      }
      if round % 4 < 3 { cluster.advance(by: .seconds(4)) }
      cluster.heal()
      cluster.restartAll()
      #expect(cluster.run(for: .seconds(60), untilSettled: true))
      try random.transaction(on: cluster)
      for name in cluster.nodeNames {
        try cluster.read(on: name) { try random.compare(try RandomTickets.scan($0), $0, queries: 3) }
      }
      // Until all lifetimes are over.
      cluster.advance(by: .seconds(1))
      let tickets: [Ticket] = try cluster.readAndWait(RandomTickets.scan)
      for i in observers.indices { try await observers[i].reach(tickets) }
    }
  }

  @Test(arguments: testSeeds(1...2))
  func `values that are longer than an index entry are found and sorted`(seed: UInt64) async throws {
    let cluster = SimulatedCluster(seed: seed, nodes: 1, sentinels: 0, clients: 0)
    let tickets = cluster.keyspace.records(Ticket.self).with(consistency: .local)
    var random = RandomTickets(seed: seed, ids: 0...20, texts: RandomTickets.longTexts)
    var observers = (1...4).map { Observer(tickets, random.query(), limit: $0) }
    for _ in 0..<6 {
      try cluster.writeUncommitted { db in for _ in 0..<8 { try db.upsert(random.ticket()) } }
      let all = try cluster.readAndWait(RandomTickets.scan)
      try cluster.readAndWait { try random.compare(all, $0, queries: 12) }
      for i in observers.indices { try await observers[i].reach(all) }
      let expected = all.sorted { ($0.owner, $0.opened, $0.id) > ($1.owner, $1.opened, $1.id) }.map(\.id)
      let query = tickets.order(by: \.owner, .descending).order(by: \.opened, .descending)
      var pages = [try await query.page(1)]
      while let next = pages.last?.next { pages.append(try await query.page(1, after: next)) }
      #expect(pages.joined().map(\.id) == expected)
      #expect(try await !query.explain(limit: 1).sorts)
    }
  }

  @Test(arguments: testSeeds(1...2))
  func `live queries follow every change`(seed: UInt64) async throws {
    let cluster: SimulatedCluster = SimulatedCluster(seed: seed, nodes: 1, sentinels: 0, clients: 0)
    let tickets: TernRecords<Ticket> = cluster.keyspace.records(Ticket.self).with(consistency: .local)
    var random: RandomTickets = RandomTickets(seed: seed, ids: 0...25)
    var observers: [Observer] = (0..<24).map {
      Observer(tickets, random.query(), limit: $0 % 2 == 0 ? nil : 1 + $0 % 4)
    }
    for _ in 0..<50 {
      for _ in 0...random.below(2) { try random.transaction(on: cluster) }
      cluster.advance(by: .milliseconds(600))
      let tickets: [Ticket] = try cluster.readAndWait(RandomTickets.scan)
      for i in observers.indices where random.below(4) > 0 { try await observers[i].reach(tickets) }
    }
  }
}

/// Keeps the result of a live query by its differences alone.
private struct Observer {
  private let query: RandomTickets.Query
  private let limit: Int?
  private var updates: LiveQuery<Ticket>.AsyncIterator
  private var shown: [Ticket]?

  init(_ tickets: TernRecords<Ticket>, _ query: RandomTickets.Query, limit: Int?) {
    (self.query, self.limit) = (query, query.precedes == nil ? nil : limit)
    updates = TernSelection(collection: tickets, query: query.query).observe(limit: self.limit).makeAsyncIterator()
  }

  /// Takes one update, if the result differs from the scan's. A missed change never ends.
  mutating func reach(_ tickets: [Ticket]) async throws {
    let expected: [Ticket] = Array(query.scan(tickets).prefix(limit ?? .max))
    guard shown != expected else { return }
    let update: LiveQuery<Ticket>.Update = try #require(try await updates.next())
    var patched: Set<Ticket> = Set(shown ?? [])
    #expect(patched.isSuperset(of: update.removed) && patched.isDisjoint(with: update.inserted))
    patched = patched.filter { old in !(update.removed + update.updated).contains { $0.id == old.id } }.union(
      update.inserted + update.updated)
    shown = query.normalized(update.records)
    #expect(shown == expected && patched == Set(expected), "\(query.text.debugDescription)")
  }
}
