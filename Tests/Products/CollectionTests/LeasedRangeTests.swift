import TernEngine
import TernIndex
import TernNode
import TernQuorum
import TernSimulation
import Testing

@testable import Tern
@testable import TernTesting

/// Two holders count an index range in turn, while only the first has received a write.
@Suite(.timeLimit(.minutes(5))) struct LeasedRangeTests {
  /// - Parameter seats: where the write finds the record and where it leaves it; nil deletes it
  private func goesBackInTime(_ seats: (old: Int, new: Int?), isPlanted: Bool = false) async throws -> Bool {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    for name in cluster.nodeNames { try cluster.setLag(.zero, of: name) }
    try await cluster.keyspace.records(Slip.self).insert(Slip(id: 1, seat: seats.old))
    let holders = try cluster.awaitReadLeases()
    func count(on holder: SimulatedInstance) async throws -> Int {
      try await holder.keyspace.read { try $0.count(of: Slip.where(\.seat == 1)) }
    }
    let before = try await count(on: holders[0])
    let engine = try #require(cluster.running(holders[0].name).core).engine
    for case let set as IndexSet in engine.derived.followers { set.reportsOnlyNewEntries = isPlanted }
    try cluster.isolate(holders[1].name)
    _ = try cluster.world.perform(in: try #require(cluster.leadingNode)) { core, now in
      try core.transact(writes: true, isUndoable: true, awaitsQuorum: true, now: now) { engine in
        let db = try Writer(engine, 0, coder: cluster.coder)
        if let seat = seats.new { try db.upsert(Slip(id: 1, seat: seat)) } else { try db.delete(Slip.self, id: 1) }
        return true
      }
    }
    cluster.advance(by: .milliseconds(20))
    try #require(holders[1].holdsReadLease)
    #expect(try await count(on: holders[0]) != before)
    cluster.commandLimit = .milliseconds(100)
    return (try? await count(on: holders[1])) == before
  }

  @Test func `a holder waits for the commit of a record that enters or leaves its range`() async throws {
    for seats: (Int, Int?) in [(2, 1), (1, 2), (1, nil)] { #expect(try await !goesBackInTime(seats), "\(seats)") }
  }

  @Test(.enabled(if: QuorumPlants.areCompiledIn)) func `a change without its old entries lets a read go back in time`()
    async throws
  {
    #expect(try await goesBackInTime((1, 2), isPlanted: true))
  }
}
