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

  /// Each transaction deletes a guest, and then tries to write three others.
  private static func answers(seed: UInt64, on store: any KeyspaceLeading) async throws -> [String] {
    let guests = store.collection(Guest.self)
    var random = SplitMix64(seed: seed)
    var answers: [String] = []
    func number(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }
    for _ in 0..<40 {
      let event = number(2)
      let ids = (1...6).map { 100 * event + $0 }.shuffled(using: &random)
      let new = ids.suffix(3).map { Guest(id: $0, event: event, seat: number(8), badge: number(16)) }
      let answer: [String] = try await store.transaction { db in
        try db.delete(Guest.self, id: ids[0])
        var results: [String] = []
        for guest in new {
          do {
            if try db.update(Guest.self, id: guest.id, { $0 = guest }) == nil { try db.insert(guest) }
            results.append("written")
          } catch let error as TernError where error.code == .duplicate { results.append("duplicate") }
        }
        return results
      }
      answers += answer
    }
    return answers + ["\(try await guests.all(.leader))"]
  }

  private func expect(_ answers: [String], asOnNode seed: UInt64) async throws {
    let node = try Node(configuration: Node.Configuration())
    try node.start()
    defer { node.stop() }
    #expect(try await Self.answers(seed: seed, on: node.leader) == answers, "seed \(seed)")
    #expect(answers.contains("duplicate") && answers.contains("written"))
  }

  @Test(.serialized, arguments: testSeeds(1...2))
  func `on the model`(seed: UInt64) async throws {
    nonisolated(unsafe) var answers: [String] = []
    try ModelWorld(seed: seed).run { answers = try await Self.answers(seed: seed, on: try await $0.connect().store) }
    try await expect(answers, asOnNode: seed)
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
      #expect(try await store.collection(Guest.self).count(.leader) == 10)
    }
  }

  @Test func `on a single server`() async throws {
    let server = try RedisServer(port: try FreePorts.one())
    try await expect(try await Self.answers(seed: 3, on: try await RedisClusterKeyspace(["127.0.0.1:\(server.port)"])), asOnNode: 3)
    withExtendedLifetime(server) {}
  }
}
