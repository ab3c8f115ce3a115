import Synchronization
import Tern
import TernEngine
import Testing

@testable import MirrorTrials

/// Queries and unique indexes while servers evict keys or slots move.
@Suite struct LostIndexTests {
  private typealias Owned = Item<ByOwner>

  private func remove(_ part: String, in world: ModelWorld) {
    for shard in world.cluster.shards {
      for key in shard.keys() where String(decoding: key, as: UTF8.self).contains(part) {
        shard.call([words("DEL") + [key]])
      }
    }
  }

  @Test func `an index that is lost is filled again before it answers, also after a write has created its key`() throws
  {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let items = store.records(Owned.self)
      for id in 1...12 {
        try await items.insert(Owned(id: id, owner: "o\(id % 3)", rank: id, mail: "m\(id)", code: id))
      }
      remove("tern:index:", in: world)
      try await items.insert(Owned(id: 13, owner: "o1", rank: 13))
      #expect(try await items.all().map(\.id) == Array(1...13))
      remove("tern:index:", in: world)
      #expect(try await store.transaction { try $0.count(of: Owned.where(\.owner == "o1")) } == 5)
      for duplicate in [Owned(id: 20, owner: "o2", rank: 0, mail: "m1"), Owned(id: 21, owner: "o1", rank: 0, code: 1)] {
        remove("tern:index:", in: world)
        await #expect { try await items.insert(duplicate) } throws: { ($0 as? TernError)?.code == .duplicate }
      }
    }
  }

  @Test func `servers that may evict any key get a warning, no unique values, and exact counts`() throws {
    try ModelWorld(seed: 1).run { world in
      let warnings = Mutex<[String]>([])
      let store = try await world.connect(warn: { text in warnings.withLock { $0.append(text) } }).store
      let items = store.records(Owned.self)
      for _ in 0..<3 { try await items.insert { Owned(id: $0, owner: "ada", rank: 0) } }
      #expect(warnings.withLock { $0.isEmpty })
      world.cluster.shards[1].call([words("CONFIG SET maxmemory-policy allkeys-lru")])
      await world.wait(milliseconds: 61_000)
      let evicted = try #require(try await items.all().last)
      remove("}owned:\(evicted.id)", in: world)
      #expect(try await items.count() == 2)
      #expect(try await store.transaction { try $0.count(of: Owned.where(\.owner == "ada")) } == 2)
      await #expect { try await items.insert { Owned(id: $0, owner: "ada", rank: 0, mail: "m") } } throws: {
        ($0 as? TernError)?.code == .configuration
      }
      _ = try await world.connect(warn: { text in warnings.withLock { $0.append(text) } })
      #expect(warnings.withLock { $0.count == 2 && $0.allSatisfy { $0.contains("allkeys-lru") } })
    }
  }

  @Test func `a record is found by its id after its claim was evicted`() throws {
    try ModelWorld(seed: 1).run { world in
      for id in 1...3 {
        try await world.connect().store.records(Owned.self).insert(Owned(id: id, owner: "ada", rank: id))
      }
      world.everywhere("CONFIG SET maxmemory-policy allkeys-lru")
      remove("tern:claim:", in: world)
      let items = try await world.connect().store.records(Owned.self)
      #expect(try await items.get([1, 2, 3, 4]).map { $0?.rank } == [1, 2, 3, nil])
      #expect(try await items.update(1) { $0.rank = 7 }?.rank == 7)
      #expect(try await items.delete(2))
      #expect(try await items.where(\.owner == "ada").delete() == 2)
    }
  }

  @Test func `queries answer while the keys of a bucket are on two servers`() throws {
    try ModelWorld(seed: 1).run { world in
      let items = try await world.connect(limit: .seconds(1)).store.records(Owned.self)
      var all: [Owned] = []
      for rank in 0..<30 {
        all.append(try await items.insert { Owned(id: $0, owner: rank < 25 ? "ada" : "bob", rank: rank) })
      }
      try await items.insert(expiresIn: .milliseconds(50)) { Owned(id: $0, owner: "ada", rank: 99) }
      let finish = world.cluster.beginMoving(HashSlot.of(Partition("ada")["x"].array))
      await world.wait(milliseconds: 100)
      var rounds = 0
      while world.cluster.isResharding {
        #expect(try await items.count() == 30)
        #expect(
          try await items.order(by: \.rank, .descending).page(10).records
            == all.reversed().prefix(10).map { $0 })
        #expect(try await items.where(\.owner == "ada").sum(\.rank) == 300)
        if rounds == 0 { finish() }
        rounds += 1
      }
      #expect(rounds > 3)
    }
  }
}
