import Tern
import TernEngine
import TernSharding
import TestSupport
import Testing

@testable import MirrorTrials

/// Collections on a modelled cluster.
@Suite struct ModelRecordTests {
  private typealias Owned = Item<ByOwner>
  private typealias Plain = Item<ByID>

  /// The last seed has a descending query by a value that is longer than an index entry.
  @Test(.long, .serialized, arguments: testSeeds(1...2) + [1_142_057_069])
  func `writes and queries give the results of a node, while slots move, servers fail over and writers die`(
    seed: UInt64
  ) async throws {
    if seed % 2 == 0 { try await compare(ByOwner.self, seed) } else { try await compare(ByID.self, seed) }
  }

  private func compare<Way: Spreading>(_ way: Way.Type, _ seed: UInt64) async throws {
    nonisolated(unsafe) var trial = RecordTrial<Way>(seed: seed)
    try ModelWorld(seed: seed).run { world in
      let reader = try await world.connect().store
      _ = try await reader.records(Item<Way>.self).count()
      var writer = try await world.connect(limit: .seconds(3))
      world.hasFaults = true
      for _ in 0..<120 {
        if writer.process.requestsLeft == 0 { writer = try await world.connect(limit: .seconds(3)) }
        writer.process.requestsLeft = trial.pick(10) == 0 ? 1 + trial.pick(4) : .max
        try await trial.step(writer: writer.store, reader: reader) {
          try RecordTrial<Way>.decode(await world.scan(RecordTrial<Way>.isRecord))
        } settle: {
          await world.wait(milliseconds: 200)
        }
      }
    }
    try await trial.repeatOnNode()
  }

  @Test(.long, .serialized, arguments: testSeeds(1...4))
  func `concurrent writers leave no duplicate, and queries meanwhile miss nothing`(seed: UInt64) throws {
    try ModelWorld(seed: seed).run { world in
      let items = try await world.connect().store.records(Owned.self)
      let steady = (100..<106).map { Owned(id: $0, owner: "o\($0 % 3)", rank: $0 % 2) }
      for item in steady { try await items.insert(item) }
      world.hasFaults = true
      try await withThrowingTaskGroup(of: Void.self) { group in
        for _ in 0..<4 { group.addTask { try await contend(in: world) } }
        // Each stays within the condition, but changes its index range.
        group.addTask { for turn in 0..<60 { _ = try? await items.update(100 + turn % 6) { $0.rank = 1 - $0.rank } } }
        for _ in 0..<8 {
          let page = try await items.where(.oneOf(\.rank, [0, 1])).order(by: \.id, .descending).page(8)
          #expect(
            page.prefix(6).map(\.id) == steady.reversed().map(\.id) && page.allSatisfy { $0.rank < 2 }, "seed \(seed)")
          let all = try RecordTrial<ByOwner>.decode(await world.scan(RecordTrial<ByOwner>.isRecord))
          let mails = all.compactMap(\.mail)
          #expect(Set(all.map(\.id)).count == all.count && Set(mails).count == mails.count, "seed \(seed): \(all)")
        }
        try await group.waitForAll()
      }
      world.hasFaults = false
      await world.wait(milliseconds: 2000)
      let all = try RecordTrial<ByOwner>.decode(await world.scan(RecordTrial<ByOwner>.isRecord))
      #expect(try await items.all() == all, "seed \(seed)")
      #expect(try await items.get(all.map(\.id)) == all, "seed \(seed)")
      // The claims of dead writers are no obstacle, and those of records are.
      for number in 0..<3 {
        let isInserted =
          (try? await items.insert(Owned(id: 200 + number, owner: "o0", rank: 5, mail: "m\(number)"))) != nil
        #expect(isInserted != all.contains { $0.mail == "m\(number)" }, "seed \(seed)")
      }
    }
  }

  private func contend(in world: ModelWorld) async throws {
    var writer = try await world.connect(limit: .seconds(2))
    for _ in 0..<25 {
      if writer.process.requestsLeft == 0 { writer = try await world.connect(limit: .seconds(2)) }
      let time = world.time
      writer.process.requestsLeft = time.oneIn(10) ? Int(time.pick(1...4)) : 1 << 20
      writer.process.delay = (writer.process.requestsLeft - Int(time.pick(0...4)), time.pick(0...60))
      let item = Owned(
        id: Int(time.pick(0...3)), owner: "o\(time.pick(0...2))", rank: Int(time.pick(0...3)),
        mail: "m\(time.pick(0...2))")
      let write = time.pick(from: [
        RecordTrial<ByOwner>.Write.insert(item), .upsert(item), .update(item), .delete(item.id), .transaction(item),
      ])
      _ = try? await RecordTrial<ByOwner>.run(write, on: writer.store, lifetime: .zero)
    }
  }

  @Test func `a write that arrives after its claim was taken over is refused`() throws {
    try ModelWorld(seed: 1).run { world in
      let (slow, other) = (try await world.connect(), try await world.connect())
      for (id, store) in [(1, slow.store), (2, other.store)] {
        try await store.records(Plain.self).insert(Plain(id: id, owner: "o", rank: 0, mail: "first \(id)"))
      }
      // The claim is its first request, and the record its second.
      slow.process.delay = (slow.process.requestsLeft - 1, 500)
      async let late = RecordTrial<ByID>.run(
        .insert(Plain(id: 3, owner: "o", rank: 0, mail: "m")), on: slow.store, lifetime: .zero)
      await world.wait(milliseconds: 100)
      try await other.store.records(Plain.self).insert(Plain(id: 4, owner: "o", rank: 0, mail: "m"))
      #expect(try await late == "\(TernError.Code.duplicate)")
      #expect(try await other.store.records(Plain.self).all().map(\.id) == [1, 2, 4])
    }
  }

  @Test func `a write and a page of one partition take one round trip, and a page of all takes two`() throws {
    try ModelWorld(seed: 1).run { world in
      let (store, process) = try await world.connect()
      let items = store.records(Owned.self)
      func roundTrips(_ body: () async throws -> Void) async rethrows -> Int {
        let before = process.roundTrips
        try await body()
        return process.roundTrips - before
      }
      var last = try await items.insert { Owned(id: $0, owner: "ada", rank: 0) }
      #expect(
        try await roundTrips {
          last = try await items.insert { Owned(id: $0, owner: "ada", rank: 1, tags: ["t"], code: 1) }
        } == 1)
      #expect(try await roundTrips { try await items.upsert(last) } == 1)
      #expect(
        try await roundTrips { _ = try await items.where(\.owner == "ada").order(by: \.rank).page(1) } == 1)
      #expect(try await roundTrips { try await items.delete(last.id) } == 1)
      for number in 0..<200 { try await items.insert { Owned(id: $0, owner: "o\(number % 50)", rank: number) } }
      #expect(try await roundTrips { _ = try await items.where(\.rank > 30).order(by: \.rank).page(20) } == 2)
      #expect(try await roundTrips { _ = try await items.where(\.rank > 30).count() } == 1)
    }
  }

  @Test func `a transaction hands a unique value over, and a new id skips one that another partition has`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let items = store.records(Owned.self)
      let first = try await items.insert { Owned(id: $0, owner: "ada", rank: 0, mail: "m", code: 1) }
      let next = try #require(Bucket.number(after: first.id, in: Partition("ada").bucket))
      try await items.insert(Owned(id: next, owner: "bob", rank: 0))
      let second = try await store.transaction { db in
        try db.delete(Owned.self, id: first.id)
        return try db.insert(Owned.self) { Owned(id: $0, owner: "ada", rank: 0, mail: "m", code: 1) }
      }
      #expect(try await items.all().map(\.id) == [next, second.id])
      await #expect(throws: TernError.self) { try await items.insert(Owned(id: 1, owner: "eve", rank: 0, mail: "m")) }
    }
  }

  @Test func `the keys of buckets and partitions stay as they are stored`() {
    #expect(
      Set((0..<Bucket.count).map { HashSlot.of(Bucket.tag($0)) * Bucket.count / HashSlot.count }).count == Bucket.count)
    #expect(
      (0..<Bucket.count).allSatisfy { Bucket.number(after: 1000, in: $0).map { Bucket.of(number: Int64($0)) } == $0 })
    #expect(
      [Partition("pen")["stock"], Partition(7)["a"], Partition("a:b")["c"]].map(\.description) == [
        "{~84}:pen:stock", "{~t8}:7:a", "{~zk}:a%3ab:c",
      ])
    #expect([1, 7, 120, -1].map(Bucket.of(number:)) == [18, 24, 38, 24])
  }
}
