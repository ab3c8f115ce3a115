import Foundation
import Tern
import TernTesting
import TernWire
import TestSupport
import Testing

private struct Booking: Record {
  var id: Int, room: Int, seats: Int
  static let indexes = [index(\.room)]
}

private struct Missing: Error {}

/// Tasks on all instances keep rules that only hold if their transactions are serializable, while leaders crash and
/// change. They share the main actor, but a seed does not decide the order in which they resume.
@MainActor private final class Hotel {
  static let slots = 6
  let cluster: SimulatedCluster
  let writes: EveryWrite
  var random: SplitMix64
  var violations: [String] = []
  /// By task.
  var (acknowledged, unknown) = ([Int: Int](), [Int: Int]())
  var (runs, receipts) = (0, 0)

  init(seed: UInt64) async throws {
    cluster = SimulatedCluster(seed: seed, instances: 3)
    cluster.commandLimit = .seconds(120)
    writes = try await EveryWrite(cluster, seed: seed)
    random = SplitMix64(seed: seed)
    for instance in cluster.instances { _ = instance.keyspace.records(Booking.self) }
  }

  func draw(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }

  /// A room has two to four bookings, with twelve seats at most.
  func step(_ task: Int) async throws {
    let (instance, room, kind, seats) = (cluster.instances[draw(3)], draw(4) / 3, draw(3), 1 + draw(6))
    let id = room * Self.slots + draw(Self.slots)
    let inRoom = Booking.where(\.room == room)
    do {
      try await instance.keyspace.transaction { db in
        runs += 1
        try db.increment("steps:\(task)")
        if let booking = try db.get(Booking.self, id: id) {
          if kind == 0, try db.sum(\.seats, of: inRoom) - booking.seats + seats <= 12 {
            try db.update(Booking.self, id: id) { $0.seats = seats }
          } else if kind > 0, try db.count(of: inRoom) > 2 {
            try db.delete(Booking.self, id: id)
          }
        } else if try db.count(of: inRoom) < 4, try db.sum(\.seats, of: inRoom) < 12 {
          try db.insert(Booking(id: id, room: room, seats: 1))
        }
      }
      acknowledged[task, default: 0] += 1
      try await cluster.instances[draw(3)].keyspace.transaction { [done = acknowledged[task, default: 0]] db in
        guard try db.get("steps:\(task)", as: Int.self) ?? 0 >= done else { throw Missing() }
      }
    } catch is Missing {
      violations.append("task \(task) missed its own step")
    } catch let error as TernError
      where error.isOutcomeUnknown || error.code == .notRunning || error.serverCode == "OOM"
    {
      if error.isOutcomeUnknown { unknown[task, default: 0] += 1 }
    }
    let bookings = try cluster.readAndWait { try $0.all(inRoom) }
    if !(2...4).contains(bookings.count) || bookings.reduce(0, { $0 + $1.seats }) > 12 {
      violations.append("\(bookings)")
    }
  }

  /// A race that random steps seldom reach: a follower that lags misses a change within the range of its query.
  func raceLaggingFollower() async throws {
    let leader = try #require(cluster.instances.first { $0.isLeader })
    let follower = try #require(cluster.instances.first { !$0.isLeader })
    let inRoom = Booking.where(\.room == 2)
    try await follower.keyspace.transaction { db in
      for id in [20, 21] { try db.insert(Booking(id: id, room: 2, seats: 1)) }
    }
    try cluster.setLag(.milliseconds(200), of: follower.name)
    for (id, instance) in [(21, leader), (20, follower)] {
      try await instance.keyspace.transaction { db in
        if try db.sum(\.seats, of: inRoom) == 2 { try db.update(Booking.self, id: id) { $0.seats = 11 } }
      }
    }
    if try cluster.readAndWait({ try $0.sum(\.seats, of: inRoom) }) != 12 {
      violations.append("the free seats were booked twice")
    }
    try cluster.setLag(.zero, of: follower.name)
  }

  func disturb() {
    cluster.restartAll()
    switch draw(40) {
    case 0: cluster.crashBeforeNextAcknowledgement()
    case 1: cluster.failover()
    default: break
    }
  }

  /// - Parameter bookings: their share of the steps, in per cent
  func run(steps: Int, bookings: Int) async throws {
    try await cluster.keyspace.transaction { db in
      for id in [0, 1, Self.slots, Self.slots + 1] { try db.insert(Booking(id: id, room: id / Self.slots, seats: 3)) }
    }
    try await raceLaggingFollower()
    let tasks = (0..<6).map { task in
      Task {
        for _ in 0..<steps where violations.isEmpty && writes.violations.isEmpty {
          if draw(100) < bookings { try await step(task) } else { await writes.step() }
          disturb()
        }
      }
    }
    for task in tasks { try await task.value }
    for task in 0..<6 {
      let (stored, least) = (
        try cluster.readAndWait { try $0.get("steps:\(task)", as: Int.self) } ?? 0, acknowledged[task, default: 0]
      )
      if !(least...least + unknown[task, default: 0]).contains(stored) {
        violations.append("task \(task): \(stored) of \(least) steps")
      }
    }
    try writes.conclude()
    violations += writes.violations
    receipts = try cluster.readAndWait { try $0.command("KEYS", "__tern:commit:*").elements?.count } ?? 0
  }
}

@Suite(.long, .timeLimit(.minutes(10))) @MainActor struct SerializabilityTests {
  @Test(arguments: testSeeds(1...2)) func `writes on all instances are serializable, and apply once`(seed: UInt64)
    async throws
  {
    let hotel = try await Hotel(seed: seed)
    do { try await hotel.run(steps: 50, bookings: 40) } catch { hotel.violations.append("\(error)") }
    #expect(hotel.violations == [], "\(hotel.cluster.faultLog)")
    let done = hotel.acknowledged.values.reduce(0, +)
    #expect(
      done > 60 && hotel.runs > done && hotel.receipts < 60 && hotel.writes.seen.count >= 17,
      "\(done) \(hotel.writes.seen)")
    #expect(hotel.cluster.verify() == [])
  }

  @Test(
    .enabled(if: TransactionPlants.areCompiledIn),
    .enabled(if: ProcessInfo.processInfo.environment["TERN_SEEDS"] != nil, "run by Tests/long.sh seeds"),
    // The hotel never reaches these three. Other suites plant them.
    arguments: TransactionPlants.Plant.allCases.filter {
      ![.skipsUnreadable, .expiresReceipts, .expiresOnFollower].contains($0)
    })
  func `the test finds a planted bug`(plant: TransactionPlants.Plant) async throws {
    let bookings = [.ignoresPhantoms, .ignoresRemovals, .trustsErrors].contains(plant) ? 100 : 0
    // The rarest bugs show in about one run of five.
    for seed: UInt64 in 1...100 {
      let hotel = try await Hotel(seed: seed)
      try await TransactionPlants.$planted.withValue(plant) { try await hotel.run(steps: 30, bookings: bookings) }
      if !hotel.violations.isEmpty { return }
    }
    Issue.record("\(plant) was not found")
  }
}
