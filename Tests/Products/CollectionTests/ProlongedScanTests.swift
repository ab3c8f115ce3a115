import TernEngine
import TernNode
import TernSearch
import TernSimulation
import Testing

@testable import Tern
@testable import TernTesting

/// The leader removes a key's lifetime just before its end. A linearizable read that comes across the key without
/// naming it must find it, although its own data still have the lifetime.
@Suite struct ProlongedScanTests {
  enum Scan: CaseIterable {
    case keys, scan, randomKey, sortByPattern, script, search

    func findsKey(in db: borrowing Reader) throws -> Bool {
      switch self {
      case .keys: return try db.keys(pattern: "seat:*") == ["seat:1"]
      case .scan: return "\(try db.command("SCAN", 0, "MATCH", "seat:*"))".contains("seat:1")
      case .randomKey: return try (0..<40).contains { _ in try db.command("RANDOMKEY").string == "seat:1" }
      case .sortByPattern:
        return try db.command("SORT_RO", "ids", "GET", "seat:*->owner").elements?.first?.string == "ada"
      case .script: return try db.command("EVAL_RO", "return #redis.call('KEYS', 'seat:*')", 0).integer == 1
      case .search: return try db.ftSearch(index: "seats", query: "ada").total == 1
      }
    }
  }

  private let cluster = SimulatedCluster(seed: 1, instances: 3, modules: [.search])

  /// Starts a write on the leader, and lets no time pass.
  private func beginWrite(on leader: SimulatedInstance, _ body: (borrowing Writer) throws -> Void) throws {
    _ = try cluster.world.perform(in: try cluster.running(leader.name)) { core, now in
      try core.transact(writes: true, isUndoable: false, awaitsQuorum: true, now: now) { engine in
        try body(try Writer(engine, 0, coder: cluster.coder))
      }
    }
  }

  @Test(arguments: Scan.allCases)
  func `a follower with a read lease finds a key whose lifetime was removed in time`(scan: Scan) async throws {
    for name in cluster.nodeNames { try cluster.setLag(.zero, of: name) }
    let leader = try #require(cluster.instances.first { $0.isLeader })
    try await cluster.keyspace.ftCreate(indexName: "seats", prefix: ["seat:"], schema: [.text("owner")])
    try leader.writeUncommitted { db in
      _ = try db.command("HSET", "seat:1", "owner", "ada")
      _ = try db.command("RPUSH", "ids", 1)
    }
    cluster.advance(by: .seconds(2))
    let follower = try #require(try cluster.awaitReadLeases().first)

    try beginWrite(on: leader) { _ = try $0.command("PEXPIRE", "seat:1", 60) }
    cluster.advance(by: .milliseconds(50))
    try cluster.setLag(.milliseconds(60), of: follower.name)
    try beginWrite(on: leader) { _ = try $0.command("PERSIST", "seat:1") }
    cluster.advance(by: .milliseconds(25))
    try #require(follower.holdsReadLease)
    let isFoundLocally = try await follower.keyspace.with(consistency: .local).read { try scan.findsKey(in: $0) }
    try #require(!isFoundLocally, "the write has arrived too early for this test")

    let isFound = try await follower.keyspace.read { try scan.findsKey(in: $0) }
    #expect(isFound)
  }
}
