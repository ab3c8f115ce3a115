import TernEngine
import TernSimulation
import TernWire
import TestSupport
import Testing

@testable import Tern
@testable import TernTesting

private struct Hold: Record {
  var id: Int, owner: String
  static let indexes = [index(\.owner), unique(\.id, \.owner)]
}

/// The leader prolongs or removes a lifetime shortly before its end. Before that has reached a lagging follower, a
/// transaction there finds the key expired. Only the log may change the follower's data, which the simulator asserts.
@Suite(.long, .timeLimit(.minutes(5))) @MainActor struct ProlongedLifetimeTests {
  private typealias Use = @Sendable (_ id: Int, borrowing Writer) throws -> Void

  /// None of these changes a record or a field that is alive.
  private static let uses: [Use] = [
    { id, db in _ = try db.get(Hold.self, id: id) },
    { id, db in _ = db.exists("hold:\(id)") },
    { id, db in _ = try db.insertIfAbsent(Hold(id: id, owner: "bob")) },
    { id, db in _ = try db.update(Hold.self, id: id) { _ in } },
    { id, db in _ = try db.all(Hold.where(\.owner == "ada" && \.id == id)) },
    { id, db in _ = try db.hget("seats", field: "\(id)", as: String.self) },
    { _, db in _ = try db.hlen("seats") },
    { _, db in _ = try db.keys(pattern: "hold:*") },
    { id, db in
      try db.set("other", id)
      _ = try db.get(Hold.self, id: id)
    },
  ]

  /// Returns what went wrong.
  private func play(seed: UInt64) async throws -> [String] {
    var random = SplitMix64(seed: seed)
    let cluster = SimulatedCluster(seed: seed, instances: 3)
    cluster.commandLimit = .seconds(3)
    for instance in cluster.instances { _ = instance.keyspace.records(Hold.self) }
    let leader = try #require(cluster.instances.first { $0.isLeader })
    let follower = try #require(cluster.instances.filter { !$0.isLeader }.randomElement(using: &random))
    for name in cluster.nodeNames { try cluster.setLag(.milliseconds(name == follower.name ? 150 : 0), of: name) }

    var errors: [String] = []
    for (id, use) in Self.uses.shuffled(using: &random).enumerated() {
      try leader.writeUncommitted { db in
        try db.insert(Hold(id: id, owner: "ada"), expiresIn: .seconds(1))
        _ = try db.hset("seats", field: "\(id)", value: "ada")
        _ = try db.hpexpire("seats", milliseconds: 1000, fields: ["\(id)"])
      }
      let timeLeft = Int.random(in: 1...30, using: &random)
      cluster.advance(by: .milliseconds(try leader.readLocally { try $0.pttl("hold:\(id)") } - timeLeft))
      let lifetime: Duration? = Bool.random(using: &random) ? .seconds(3600) : nil
      try leader.writeUncommitted { db in
        #expect(try db.expire(Hold.self, id: id, in: lifetime))
        _ = try db.hpersist("seats", fields: ["\(id)"])
      }
      cluster.advance(by: .milliseconds(Int.random(in: 60...140, using: &random)))
      do {
        try await follower.keyspace.transaction { try use(id, $0) }
      } catch {
        errors.append("\(error)")
      }
    }

    cluster.advance(by: .seconds(1))
    let holdCount = try follower.readLocally { try $0.count(of: Hold.where(\.owner == "ada")) }
    let losses = holdCount == Self.uses.count ? [] : ["the follower has \(holdCount) holds"]
    return cluster.world.ledger.violations + errors + losses + cluster.disagreements
  }

  @Test(arguments: testSeeds(1...2)) func `a follower keeps what its leader has prolonged`(seed: UInt64) async throws {
    #expect(try await play(seed: seed) == [])
  }

  @Test(.enabled(if: TransactionPlants.areCompiledIn))
  func `the simulator finds a removal by a follower`() async throws {
    let violations = try await TransactionPlants.$planted.withValue(.expiresOnFollower) { try await play(seed: 1) }
    #expect(violations.contains { $0.contains("a call has changed its key 'hold:") })
    #expect(violations.contains { $0.contains("a call has changed its key 'seats'") })
    #expect(violations.contains { $0.contains("raises an alarm") })
  }
}
