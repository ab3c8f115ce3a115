import Synchronization
import Tern
import TernEngine
import TestSupport
import Testing

@testable import MirrorTrials

/// A booking service for several tenants, whose transactions use queries and references.
private enum Bookings {
  struct Tenant: Record {
    static let indexes = [partition(\.id)]
    var id: String
  }

  struct Room: Record {
    static let indexes = [partition(\.tenant), reference(\.tenant, to: Tenant.self, onDelete: .cascade)]
    var id: Int, tenant: String
  }

  struct Booking: Record {
    static let indexes = [partition(\.tenant, \.start), reference(\.room, to: Room.self, onDelete: .cascade)]
    var id: Int, tenant: String, room: Int, start: Int, price: Int
  }

  struct Invoice: Record {
    static let indexes = [partition(\.tenant), reference(\.booking, to: Booking.self)]
    var id: Int, tenant: String, booking: Int
  }

  struct Review: Record {
    static let indexes = [partition(\.tenant), reference(\.room, to: Room.self, onDelete: .setNull)]
    var id: Int, tenant: String, room: Int?
  }

  struct Call: Sendable {
    let kind: Int, tenant: String, room: Int, id: Int, start: Int

    init(_ random: inout SplitMix64, tenants: Int = 2) {
      let number = Int.random(in: 0..<tenants, using: &random)
      kind = .random(in: 0..<24, using: &random)
      tenant = "t\(number)"
      room = 1000 * number + .random(in: 0..<3, using: &random)
      id = 1000 * number + .random(in: 0..<40, using: &random)
      start = .random(in: 0..<30, using: &random)
    }
  }

  static func declare(in store: TernKeyspace) {
    _ = (store.records(Tenant.self), store.records(Room.self), store.records(Booking.self))
    _ = (store.records(Invoice.self), store.records(Review.self))
  }

  private static func answer(_ call: Call, _ db: borrowing Writer) throws -> String {
    let own = Booking.where(\.tenant == call.tenant)
    switch call.kind {
    case 0...3:
      try db.upsert(Tenant(id: call.tenant))
      try db.upsert(Room(id: call.room, tenant: call.tenant))
      return "room"
    case 4...12:
      guard try !db.exists(own.where(\.room == call.room && \.start > call.start - 2 && \.start < call.start + 2))
      else { return "taken" }
      try db.insert(Booking(id: call.id, tenant: call.tenant, room: call.room, start: call.start, price: call.id % 7))
      return "\(try db.count(of: own)) \(try db.count(of: own.where(\.start >= 10)))"
    case 13:
      let first = try db.page(own.order(by: \.start), size: 2)
      guard let next = first.next else { return "\(first.map(\.id))" }
      return "\(first.map(\.id)) \(try db.page(own.order(by: \.start), size: 3, after: next).map(\.id))"
    case 14 where call.id % 2 == 0:
      let page = try db.page(
        own.where(.oneOf(\.room, own.where(\.price > 3).select(\.room))).order(by: \.start), size: 2, offset: 1)
      return "\(page.map(\.id)) \(page.total) \(try db.distinct(\.room, of: own))"
    case 14:
      return
        """
        \(try db.sum(\.price, of: own)) \(try db.maximum(\.start, of: own) ?? -1) \
        \(try db.count(by: \.room, of: own)[call.room] ?? 0)
        """
    case 15:
      var ids: [Int] = []
      for _ in 0..<3 {
        guard let last = try db.first(own.where(\.price > 1).order(by: \.start, .descending)) else { break }
        ids.append(last.id)
        try db.update(Booking.self, id: last.id) { $0.price = 0 }
      }
      return "\(ids) \(try db.count(of: own))"
    case 16: return "\(try db.update(own.where(\.start > call.start)) { $0.price += 1 })"
    case 17: return "\(try db.delete(own.where(\.start < call.start / 4))) \(try db.count(of: own))"
    case 18:
      try db.upsert(
        Invoice(id: call.room, tenant: call.tenant, booking: try db.first(own.order(by: \.start))?.id ?? call.id))
      return "invoice"
    case 19: return "\(try db.delete(Invoice.where(\.tenant == call.tenant)))"
    case 20:
      try db.upsert(Review(id: call.id, tenant: call.tenant, room: call.room))
      return "review"
    case 21 where call.start < 6: return "\(try db.delete(Tenant.self, id: call.tenant))"
    case 22 where call.start < 15: return "\(try db.delete(Room.self, id: call.room))"
    default: return "\(try db.all(Review.where(\.tenant == call.tenant).order(by: \.id)).map(\.room))"
    }
  }

  /// The result, or the code of an error.
  static func run(_ call: Call, on store: TernKeyspace) async throws -> String {
    do { return try await store.transaction { try answer(call, $0) } } catch let error as TernError {
      return error.code.rawValue
    }
  }

  static func answers(seed: UInt64, on store: TernKeyspace) async throws -> [String] {
    declare(in: store)
    var random = SplitMix64(seed: seed)
    var answers: [String] = []
    for _ in 0..<150 {
      let call = Call(&random)
      answers.append("\(call): \(try await run(call, on: store))")
    }
    return answers + [
      "\(try await store.records(Booking.self).all())",
      "\(try await store.records(Review.self).all())",
    ]
  }
}

/// Within one partition, a transaction does on a Redis Cluster what it does on a node.
@Suite struct PartitionTests {
  private func expect(_ answers: [String], asOnNode seed: UInt64) async throws {
    var configuration = Node.Configuration()
    configuration.slotCheck = .refuse
    let node = try Node(configuration: configuration)
    try node.start()
    defer { node.stop() }
    let wanted = try await Bookings.answers(seed: seed, on: node.keyspace)
    #expect(wanted.contains { $0.hasSuffix(": reference") } && !wanted.contains { $0.hasSuffix(": severalSlots") })
    for (answer, own) in zip(answers, wanted) { try #require(answer == own, "seed \(seed)") }
  }

  @Test(.serialized, arguments: testSeeds(1...2))
  func `queries and references on the model give the results of a node`(seed: UInt64) async throws {
    nonisolated(unsafe) var answers: [String] = []
    try ModelWorld(seed: seed).run {
      answers = try await Bookings.answers(seed: seed, on: try await $0.connect().store)
    }
    try await expect(answers, asOnNode: seed)
  }

  @Test func `so they do on real shards, and on a single server`() async throws {
    let cluster = try RedisCluster(hasReplicas: false)
    try await expect(
      try await Bookings.answers(seed: 3, on: try await RedisClusterKeyspace(cluster.addresses).keyspace), asOnNode: 3)
    let server = try RedisServer(port: try FreePorts.one())
    try await expect(
      try await Bookings.answers(seed: 4, on: try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"]).keyspace),
      asOnNode: 4
    )
    withExtendedLifetime((cluster, server)) {}
  }

  @Test(.long, .serialized, arguments: testSeeds(1...2))
  func `processes that compete under faults leave no double booking and no orphan`(seed: UInt64) throws {
    try ModelWorld(seed: seed).run { world in
      let reader = try await world.connect().store
      _ = try await Bookings.answers(seed: seed, on: reader)
      world.hasFaults = true
      try await withThrowingTaskGroup(of: Void.self) { group in
        for _ in 0..<4 {
          group.addTask {
            let store = try await world.connect().store
            Bookings.declare(in: store)
            for _ in 0..<30 { _ = try await Bookings.run(Bookings.Call(&world.time.random, tenants: 1), on: store) }
          }
        }
        try await group.waitForAll()
      }
      world.hasFaults = false
      let bookings = try await reader.records(Bookings.Booking.self).all()
      let rooms = Set(try await reader.records(Bookings.Room.self).all().map(\.id))
      let invoiced = try await reader.records(Bookings.Invoice.self).all().map(\.booking)
      for booking in bookings {
        #expect(rooms.contains(booking.room), "seed \(seed)")
        #expect(bookings.count { $0.room == booking.room && abs($0.start - booking.start) < 2 } == 1, "seed \(seed)")
      }
      #expect(Set(invoiced).isSubset(of: bookings.map(\.id)), "seed \(seed)")
    }
  }

  @Test func `a write in the range of a query makes its transaction run again`() throws {
    try ModelWorld(seed: 1).run { world in
      let (slow, other) = (try await world.connect(), try await world.connect().store)
      @Sendable func book(_ id: Int, in store: TernKeyspace, ran: () -> Void = {}) async throws -> Bool {
        try await store.transaction { db in
          guard try !db.exists(Item<ByOwner>.where(\.owner == "ada" && \.rank == 1)) else { return false }
          try db.insert(Item<ByOwner>(id: id, owner: "ada", rank: 1))
          ran()
          return true
        }
      }
      let hasRun = Mutex(false)
      async let late = book(1, in: slow.store) {
        slow.process.delay = (slow.process.requestsLeft, 2000)
        hasRun.withLock { $0 = true }
      }
      while !hasRun.withLock({ $0 }) { await world.wait(milliseconds: 5) }
      #expect(try await book(2, in: other))
      #expect(try await !late)
    }
  }

  private struct LooseRoom: Record {
    static let collectionName = Bookings.Room.collectionName
    static let indexes = [partition(\.tenant)]
    var id: Int, tenant: String
  }

  private struct Visit: Record {
    static let indexes = [partition(\.tenant), reference(\.room, to: LooseRoom.self, onDelete: .cascade)]
    var id: Int, tenant: String, room: Int
  }

  /// The same records, as a node may have left them.
  private struct LooseVisit: Record {
    static let collectionName = Visit.collectionName
    static let indexes = [partition(\.tenant)]
    var id: Int, tenant: String, room: Int
  }

  @Test func `what needs two partitions throws, and changes nothing`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let (rooms, visits) = (store.records(LooseRoom.self), store.records(Visit.self))
      func expectRefusal(_ body: () async throws -> Void) async {
        await #expect { try await body() } throws: { ($0 as? TernError)?.code == .severalSlots }
      }
      try await rooms.insert(LooseRoom(id: 1, tenant: "ada"))
      try await visits.insert(Visit(id: 1, tenant: "ada", room: 1))
      await expectRefusal { try await visits.insert(Visit(id: 2, tenant: "bob", room: 1)) }
      await expectRefusal { _ = try await store.transaction { try $0.all(Visit.where(\.room == 1)) } }
      try await store.records(LooseVisit.self).insert(LooseVisit(id: 2, tenant: "bob", room: 1))
      await expectRefusal { try await rooms.delete(1) }
      try await visits.delete(2)
      #expect(try await visits.count() == 1)
      #expect(try await rooms.delete(1))
      #expect(try await visits.count() == 0)
    }
  }
}
