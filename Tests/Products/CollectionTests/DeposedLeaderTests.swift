import TernEngine
import TernNode
import TernSimulation
import Testing

@testable import Tern
@testable import TernTesting

@Suite(.timeLimit(.minutes(5))) struct DeposedLeaderTests {
  private struct Seat: Record, Equatable {
    static let indexes: [RecordIndex<Self>] = [unique(\.holder)]
    var id: Int, holder: String
  }

  @Test func `a deposed leader keeps its indexes, without the entries of its last writes`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let old = try #require(cluster.instances.first { $0.isLeader })
    let seats = old.keyspace.records(Seat.self).with(consistency: .local)
    let committed = [Seat(id: 1, holder: "a"), Seat(id: 2, holder: "b")]
    for seat in committed { try await seats.upsert(seat) }
    let node = try cluster.running(old.name)
    let generation = node.core?.engine.derived.generation
    try cluster.isolate(old.name)
    node.take(["DEL", "seat:1"])
    node.take(["SET", "seat:2", #"{"id":2,"holder":"a"}"#])
    #expect(try await seats.where(\.holder == "a").all().map(\.id) == [2])
    cluster.advance(by: .seconds(5))
    cluster.heal()
    cluster.advance(by: .seconds(3))
    #expect(try await seats.where(\.holder >= "a").all() == committed)
    #expect(node.core?.engine.derived.generation == generation)
  }
}
