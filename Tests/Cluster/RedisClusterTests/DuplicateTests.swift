import Tern
import TernEngine
import TestSupport
import Testing

@testable import MirrorTrials

/// A closure catches a duplicate on a Redis Cluster as it does on a node.
@Suite struct DuplicateTests {
  private struct Guest: Record {
    static let indexes = [partition(\.event), unique(\.event, \.seat), unique(\.badge)]
    var id: Int, event: Int, seat: Int, badge: Int
  }

  private struct Refusal: Error { let results: [String] }

  private static func isWritten(_ write: () throws -> Void) throws -> Bool {
    do { try write() } catch let error as TernError where error.code == .duplicate { return false }
    return true
  }

  /// Each transaction deletes a guest, and then tries to write three. It may remove them again, count, or throw.
  private static func answers(seed: UInt64, on store: TernKeyspace) async throws -> [String] {
    let guests = store.records(Guest.self)
    var random = SplitMix64(seed: seed)
    var answers: [String] = []
    func number(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }
    for _ in 0..<60 {
      let event = number(2)
      let own = Guest.where(\.event == event)
      let steps = (0..<3).map { _ in
        (number(5), Guest(id: 1 + number(24), event: event, seat: number(8), badge: number(16)))
      }
      let (leaving, isRefused) = (number(8), number(3) == 0)
      do {
        answers += try await store.transaction { db in
          try db.delete(own.where(\.seat == leaving))
          var results: [String] = []
          for (kind, guest) in steps {
            let isWritten = try isWritten {
              switch kind {
              case 0: try db.update(own.where(\.seat == guest.seat)) { $0.badge = guest.badge }
              case 1:
                try db.upsert(
                  Guest(id: 100 + guest.id % 3 * 2 + event, event: event, seat: guest.seat, badge: guest.badge))
              default: try db.insert(guest)
              }
              if kind == 2 { try db.delete(guest) }
            }
            results.append(isWritten ? "written" : "duplicate")
            guard kind % 2 == 1 else { continue }
            let count = try db.count(of: own.where(\.seat == guest.seat))
            #expect(count <= 1, "seed \(seed)")
            results.append("\(count)")
          }
          if isRefused { throw Refusal(results: results) }
          return results
        }
      } catch let refusal as Refusal { answers += refusal.results }
    }
    return answers + ["\(try await guests.all())"]
  }

  private func expect(_ answers: [String], asOnNode seed: UInt64) async throws {
    var configuration = Node.Configuration()
    configuration.slotCheck = .refuse
    let node = try Node(configuration: configuration)
    try node.start()
    defer { node.stop() }
    #expect(try await Self.answers(seed: seed, on: node.keyspace) == answers, "seed \(seed)")
    #expect(answers.contains("duplicate") && answers.contains("written"))
  }

  @Test(.serialized, arguments: testSeeds(1...2))
  func `on the model`(seed: UInt64) async throws {
    nonisolated(unsafe) var answers: [String] = []
    try ModelWorld(seed: seed).run { answers = try await Self.answers(seed: seed, on: try await $0.connect().store) }
    try await expect(answers, asOnNode: seed)
  }

  @Test func `a duplicate names its index, and a taken id is skipped on request`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      let guests = store.records(Guest.self)
      #expect(try await guests.insertIfAbsent(Guest(id: 1, event: 1, seat: 1, badge: 1)))
      for (id, event, seat, badge) in [(1, 1, 2, 2), (1, 2, 2, 2), (2, 1, 1, 2), (2, 2, 2, 1)] {
        let guest = Guest(id: id, event: event, seat: seat, badge: badge)
        let direct = try await #require(throws: TernError.self) { try await guests.insert(guest) }
        let inClosure = try await #require(throws: TernError.self) {
          try await store.transaction { try $0.insert(guest) }
        }
        for error in [direct, inClosure] {
          let answers = [
            error.isDuplicate(of: \Guest.id), error.isDuplicate(of: \Guest.event, \.seat),
            error.isDuplicate(of: \Guest.badge),
          ]
          #expect(answers == [id, seat, badge].map { $0 == 1 }, "\(error)")
        }
        guard id == 1 else { continue }
        #expect(try await !guests.insertIfAbsent(guest))
        #expect(try await store.transaction { try $0.insertIfAbsent(guest) } == false)
      }
    }
  }

  @Test func `a pair with braces is stored once, and indexed`() throws {
    struct Wish: Record {
      static let indexes = [index(\.dish)]
      var guest: Int, dish: String
      var id: PairID<Int, String> { PairID(guest, dish) }
    }
    try ModelWorld(seed: 1).run { world in
      let wishes = try await world.connect().store.records(Wish.self)
      for isNew in [true, false] { #expect(try await wishes.insertIfAbsent(Wish(guest: 1, dish: "{soup}")) == isNew) }
      #expect(try await wishes.where(\.dish == "{soup}").all().map(\.id) == [PairID(1, "{soup}")])
    }
  }

  @Test func `a repeated count does not include a duplicate`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      try await store.records(Guest.self).insert(Guest(id: 1, event: 1, seat: 1, badge: 1))
      for (id, seat, badge) in [(1, 2, 2), (2, 1, 2), (2, 2, 1)] {
        try await store.transaction { db in
          for _ in 0..<2 {
            let count = try db.count(of: Guest.where(\.event == 1))
            #expect(count == 1)
            _ = try Self.isWritten { try db.insert(Guest(id: id, event: 1, seat: seat, badge: badge)) }
          }
        }
      }
    }
  }

  @Test func `an import learns of all its duplicates in a few runs`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      for n in 0..<80 where n % 4 < 3 {
        let rival = Guest(
          id: n % 4 == 0 ? n : 1000 + n, event: n % 4 == 1 ? 1 : 2, seat: n, badge: n % 4 == 2 ? n : 1000 + n)
        try await store.records(Guest.self).insert(rival)
      }
      var runs = 0
      let written = try await store.transaction { db in
        runs += 1
        return try (0..<80).filter { n in
          try Self.isWritten { try db.insert(Guest(id: n, event: 1, seat: n, badge: n)) }
        }
      }
      #expect(written == (0..<80).filter { $0 % 4 == 3 } && runs <= 5)
    }
  }

  @Test func `of many partitions that race for the same values, one wins`() throws {
    try ModelWorld(seed: 1).run { world in
      let store = try await world.connect().store
      try await withThrowingTaskGroup(of: Void.self) { group in
        for event in 0..<10 {
          group.addTask {
            do {
              try await store.transaction { db in
                for n in 0..<10 { try db.insert(Guest(id: 100 * event + n, event: event, seat: n, badge: n)) }
              }
            } catch let error as TernError { #expect(error.code == .duplicate) }
          }
        }
        try await group.waitForAll()
      }
      #expect(try await store.records(Guest.self).count() == 10)
    }
  }

  @Test func `on a single server`() async throws {
    let server = try RedisServer(port: try FreePorts.one())
    try await expect(
      try await Self.answers(seed: 3, on: try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"]).keyspace),
      asOnNode: 3)
    withExtendedLifetime(server) {}
  }
}
