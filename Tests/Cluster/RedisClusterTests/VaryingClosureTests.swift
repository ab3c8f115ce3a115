import Tern
import TernEngine
import TestSupport
import Testing

@testable import MirrorTrials

/// Closures on a Redis Cluster that need many things, or other things in each run.
@Suite struct VaryingClosureTests {
  private struct Visit: Record {
    static let indexes = [partition(\.site, \.time)]
    static var here: RecordQuery<Visit> { Visit.where(\.site == "a") }
    var id: Int, site: String, time: Int
  }

  @discardableResult
  private static func add(_ times: [Int], to store: TernKeyspace) async throws -> [Int] {
    try await store.transaction { db in
      try times.map { time in try db.insert(Visit.self) { Visit(id: $0, site: "a", time: time) }.id }
    }
  }

  @Test(.serialized, arguments: testSeeds(1...2))
  func `each run of a query whose bounds move gets the exact answer`(seed: UInt64) throws {
    try ModelWorld(seed: seed).run { world in
      let store = try await world.connect().store
      let times = (0..<200).map { 65_000 + 7 * $0 }
      try await Self.add(times, to: store)
      for kind in 0..<12 {
        var now = world.time.pick(from: Array(times[20..<100]))
        let step = world.time.pick(from: [1, 5, 9])
        try await store.transaction { db in
          now += step
          let start = kind < 6 ? 0 : now - 600
          let query = Visit.here.where(\.time >= start && \.time < now)
          let expected = times.filter((start..<now).contains)
          switch kind % 3 {
          case 0:
            let count = try db.count(of: query)
            #expect(count == expected.count, "seed \(seed)")
          case 1:
            let found = try db.all(query).map(\.time)
            #expect(found.sorted() == expected, "seed \(seed)")
          default:
            let found = try db.page(query.order(by: \.time, kind % 2 == 0 ? .ascending : .descending), size: 3).records
              .map(\.time)
            #expect(found == Array((kind % 2 == 0 ? expected : expected.reversed()).prefix(3)), "seed \(seed)")
          }
          try db.increment(Partition("a")["calls"])
        }
      }
      #expect(try await store.get(Partition("a")["calls"], as: Int.self) == 12)
    }
  }

  @Test(.serialized, arguments: testSeeds(1...2))
  func `a limit with a moving bound holds for processes that race`(seed: UInt64) throws {
    try ModelWorld(seed: seed).run { world in
      try await withThrowingTaskGroup(of: Void.self) { group in
        for _ in 0..<6 {
          group.addTask {
            try await world.connect().store.transaction { db in
              let now = Int(db.unixMilliseconds)
              guard try db.count(of: Visit.here.where(\.time > now - 60_000)) < 3 else { return }
              try db.insert(Visit.self) { Visit(id: $0, site: "a", time: now) }
            }
          }
        }
        try await group.waitForAll()
      }
      #expect(try await world.connect().store.records(Visit.self).count() == 3, "seed \(seed)")
    }
  }

  @Test(arguments: [10, 400])
  func `a random value is only taken if it is free`(count: Int) throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let times = (0..<3 * count).map { 1001 * $0 }
      try await Self.add(times.filter { $0 % 3 == 0 }, to: store)
      for _ in 0..<10 {
        try await store.transaction { db in
          var time: Int
          repeat { time = world.time.pick(from: times) } while try db.exists(Visit.here.where(\.time == time))
          try db.insert(Visit.self) { Visit(id: $0, site: "a", time: time) }
        }
      }
      #expect(Set(try await store.records(Visit.self).all().map(\.time)).count == count + 10)
    }
  }

  @Test func `a random query does not return a record that is deleted before the commit`() throws {
    try ModelWorld(seed: 1).run { world in
      let (store, process) = try await world.connect()
      let other = try await world.connect().store
      let id = try await Self.add((100..<500).map { 1000 * $0 }, to: other)[100]
      // The first run copies the record, and the next ones find nothing, until a run no longer asks. That one meets the
      // record again.
      var lastRun = Int.max
      for _ in 0..<2 {
        var runs = 0
        let isFound = try await store.transaction { db in
          runs += 1
          let time = runs == 1 ? 200_000 : runs >= lastRun ? 199_999 : 100_000 + runs % 2 * 300_000 + runs
          if runs == lastRun {
            process.delay = (process.requestsLeft, 2000)
            Task(executorPreference: world) { _ = try? await other.records(Visit.self).delete(id) }
          }
          try db.set(Partition("a")["seen \(lastRun)"], 1)
          return try db.exists(Visit.here.where(\.time >= time && \.time < time + 2))
        }
        #expect(!isFound)
        lastRun = runs
      }
    }
  }

  @Test func `keys that each run reads in another order cost one round trip each`() throws {
    try ModelWorld(seed: 1).run { world in
      let (store, process) = try await world.connect()
      for number in 1...20 { try await store.set("{a}\(number)", number) }
      let before = process.roundTrips
      let sum = try await store.transaction { db in
        try (1...20).shuffled(using: &world.time.random).reduce(0) { $0 + (try db.get("{a}\($1)", as: Int.self) ?? 0) }
      }
      #expect(sum == 210 && process.roundTrips - before < 25)
    }
  }

  @Test(arguments: [false, true])
  func `a long loop over records does not cost a run for each`(usesQueries: Bool) throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let ids = try await Self.add(Array(0..<200), to: store)
      var runs = 0
      try await store.transaction { db in
        runs += 1
        for (time, id) in ids.enumerated() {
          let visit = usesQueries ? try db.first(Visit.here.where(\.time == time)) : try db.get(Visit.self, id: id)
          #expect(visit?.id == id)
          try db.update(Visit.self, id: id) { $0.time += 1000 }
        }
      }
      #expect(runs < 40)
      #expect(try await store.records(Visit.self).all().map(\.time).sorted() == Array(1000..<1200))
    }
  }

  @Test func `a long loop of queries with moving bounds commits, while another process writes beside them`() throws {
    try ModelWorld(seed: 1).run { world in
      let (store, other) = (try await world.connect().store, try await world.connect().store)
      let day = 1 << 32
      try await Self.add((0..<60).flatMap { n in (1...4).map { n * day + $0 * day / 8 } }, to: store)
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask { while true { try await Self.add([-day], to: other) } }
        defer { group.cancelAll() }
        var runs = 0
        try await store.transaction { db in
          runs += 1
          try #require(runs < 64)
          for n in 0..<60 {
            let query = Visit.here.where(\.time > n * day + runs && \.time < (n + 1) * day)
            let (count, last) = (try db.count(of: query), try db.first(query.order(by: \.time, .descending))?.time)
            #expect(count == 4 && last == n * day + day / 2)
          }
          try db.increment(Partition("a")["reports"])
        }
      }
    }
  }

  @Test func `a key that another key names is not taken for a random one`() throws {
    try ModelWorld(seed: 1).run { world in
      let (reader, writer) = (try await world.connect().store, try await world.connect().store)
      for version in 1...3 {
        try await writer.transaction { db in
          db.delete("{a}version \(version - 1)")
          try db.set("{a}version \(version)", String(repeating: "x", count: 100))
          try db.set("{a}current", version)
        }
        // The reader begins with the number that its last transaction has seen.
        try await reader.transaction { db in
          let text = try db.get("{a}version \(try db.get("{a}current", as: Int.self) ?? 0)", as: String.self)
          #expect(text != nil)
          try db.set("{a}seen", version)
        }
      }
    }
  }
}
