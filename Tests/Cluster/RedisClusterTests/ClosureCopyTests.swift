import Foundation
import Tern
import TernEngine
import TestSupport
import Testing

@testable import MirrorTrials

/// What a closure sees on a Redis Cluster.
@Suite struct ClosureCopyTests {
  private typealias Owned = Item<ByOwner>
  private typealias Plain = Item<ByID>

  @Test func `no run gets a value that has not existed`() throws {
    try ModelWorld(seed: 1).run { world in
      let writer = try await world.connect().store
      try await writer.records(Plain.self).insert(Plain(id: 1, owner: "ada", rank: 7))
      try await writer.records(Owned.self).insert(Owned(id: 1, owner: "ada", rank: 8))
      let ada = Partition("ada")
      try await writer.set(ada["stock"], 5)
      try await writer.run(.rpush(ada["list"], elements: ["a"]))
      let store = try await world.connect().store
      try await store.transaction { db in
        let item = try db.get(Plain.self, id: 1)
        #expect(item?.rank == 7)
      }
      try await store.transaction { db in
        let stock = try db.increment(ada["stock"], by: -1)
        let rank = try db.get(Owned.self, id: 1)?.rank
        let length = try db.rpush(ada["list"], elements: ["b"])
        let first = try db.run(
          .eval("return redis.call('LINDEX', ARGV[1], 0)", keys: [Bytes](), args: [ada["list"]], as: String.self))
        let isRemoved = try db.delete(Owned.self, id: 1)
        #expect(stock == 4 && rank == 8 && length == 2 && first == "a" && isRemoved)
      }
      // A closure that drops the error still commits nothing of that run.
      try await world.connect().store.transaction { db in
        try db.set(ada["copy"], (try? db.get(ada["stock"], as: Int.self)) ?? -1)
      }
      #expect(try await store.get(ada["copy"], as: Int.self) == 4)
    }
  }

  @Test(.serialized, arguments: testSeeds(1...2))
  func `the values of one run are from one moment, while other processes move amounts between them`(seed: UInt64) throws
  {
    try ModelWorld(seed: seed).run { world in
      let accounts = (0..<3).map { Partition("bank")["account \($0)"] }
      for account in accounts { try await world.connect().store.set(account, 100) }
      try await withThrowingTaskGroup(of: Void.self) { group in
        for _ in 0..<3 {
          group.addTask {
            let store = try await world.connect().store
            for _ in 0..<20 {
              let (from, to) = (world.time.pick(from: accounts), world.time.pick(from: accounts))
              try await store.transaction { db in
                try db.increment(from, by: -7)
                try db.increment(to, by: 7)
              }
              try await store.transaction { db in
                var sum = 0
                for account in accounts { sum += try db.get(account, as: Int.self) ?? 0 }
                #expect(sum == 300, "seed \(seed)")
              }
            }
          }
        }
        try await group.waitForAll()
      }
    }
  }

  @Test func `a key whose name is new in each run does not keep the closure from finishing`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let names = try await store.transaction { db in
        let names = ["{a}\(UUID())", "{a}\(db.unixMilliseconds)"]
        for name in names { try db.hset(name, field: "f", value: 1) }
        return names
      }
      #expect(try await store.run(.exists(keys: names)) == 2)
      #expect(try await store.run(.dbsize()) == 2)
    }
  }

  @Test func `a count after an upsert has that record once, in its new place`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let stored = try await store.records(Owned.self).insert { Owned(id: $0, owner: "ada", rank: 1) }
      try await store.records(Owned.self).insert(Owned(id: 1, owner: "ada", rank: 2))
      let own = Owned.where(\.owner == "ada")
      for (id, countsFirst) in [(stored.id, false), (1, false), (stored.id, true), (1, true)] {
        try await store.transaction { db in
          if countsFirst { _ = try db.count(of: own) }
          try db.upsert(Owned(id: id, owner: "ada", rank: 9))
          let count = try db.count(of: own)
          #expect(count == 2)
        }
      }
      var next = 100_000
      let count = try await store.transaction { db in
        next += 1
        try db.upsert(Owned(id: next, owner: "ada", rank: 1))
        return try db.count(of: own.where(\.rank < 5))
      }
      #expect(count == 1)
    }
  }

  @Test(.serialized, arguments: testSeeds(1...2))
  func `of several partitions that race for an id, all but one get a duplicate`(seed: UInt64) throws {
    try ModelWorld(seed: seed).run { world in
      var stores: [TernKeyspace] = []
      for _ in 0..<3 { stores.append(try await world.connect().store) }
      for id in 1...10 {
        let codes = await withTaskGroup(of: TernError.Code?.self) { group in
          for (store, owner) in zip(stores, ["ada", "bob", "eve"]) {
            group.addTask {
              do {
                try await store.transaction { db in
                  try db.increment(Partition(owner)["count"])
                  try db.insert(Owned(id: id, owner: owner, rank: 0))
                }
                return nil
              } catch { return (error as? TernError)?.code ?? .other }
            }
          }
          return await group.reduce(into: []) { $0.append($1) }
        }
        #expect(codes.compactMap { $0 } == [.duplicate, .duplicate], "seed \(seed), id \(id)")
      }
    }
  }

  @Test func `a transaction with an id is applied once, whichever reply is lost`() throws {
    try ModelWorld(seed: 1).run { world in
      let (store, process) = try await world.connect()
      for call in 1...12 {
        process.requestsLeft = 1 + call % 4
        world.time.after(2000) { process.requestsLeft = .max }
        #expect(try await store.transaction(once: "{a}call \(call)") { try $0.increment("{a}count") } == call)
        await world.wait(milliseconds: 2100)
      }
    }
  }

  @Test(arguments: [false, true]) func `a transaction is not repeated if its id may have expired or been evicted`(
    evicts: Bool
  ) throws {
    try ModelWorld(seed: 1).run { world in
      if evicts { world.everywhere("CONFIG SET maxmemory-policy volatile-lru") }
      let (store, process) = try await world.connect()
      try await store.transaction { try $0.increment("{a}first") }
      var codes: Set<TernError.Code> = []
      for call in 1...12 {
        process.requestsLeft = 1 + call % 4
        world.time.after(2000) {
          let key = Array("__tern:once:{a}\(call)".utf8)
          if evicts { world.cluster.holder(of: key).call([words("DEL") + [key]]) }
          process.requestsLeft = .max
        }
        do {
          let lifetime: Duration = .seconds(evicts ? 3600 : 1)
          let count = try await store.transaction(once: "{a}\(call)", rememberedFor: lifetime) {
            try $0.increment("{a}count\(call)")
          }
          #expect(count == 1)
        } catch let error as TernError { codes.insert(error.code) }
        await world.wait(milliseconds: 2100)
      }
      #expect(codes == [.outcomeUnknown])
    }
  }

  @Test func `a closure that needs all keys throws, and one may only publish`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      try await store.run(.rpush("{a}list", elements: [2, 1]))
      let closures: [(borrowing Writer) throws -> Void] = [
        { _ = try $0.keys(pattern: "*") }, { $0.removeAll() }, { _ = $0.count },
        { _ = try $0.command("SORT", "{a}list", "BY", "{a}*") },
        { _ = try $0.command("EVAL", "return redis.call('DBSIZE')", 0) },
      ]
      for closure in closures {
        await #expect { try await store.transaction(closure) } throws: { ($0 as? TernError)?.code == .severalSlots }
      }
      #expect(try await store.transaction { try $0.command("SORT", "{a}list") }[0].integer == 1)
      for _ in 0..<6 {
        try await store.transaction { _ = try $0.publish(channel: Partition("pen")["news"], message: "x") }
      }
    }
  }

  @Test func `a hundred records with ids and unique values of their own take a few round trips`() throws {
    try ModelWorld(seed: 1).run { world in
      let (store, process) = try await world.connect()
      let items = store.records(Owned.self)
      try await items.insert(Owned(id: 0, owner: "ada", rank: 0, mail: "m0"))
      let before = process.roundTrips
      try await store.transaction { db in
        for id in 1...100 { try db.insert(Owned(id: id, owner: "ada", rank: 0, mail: "m\(id)")) }
      }
      #expect(process.roundTrips - before <= 4)
      #expect(try await items.get(Array(0...100)).allSatisfy { $0 != nil })
    }
  }
}
