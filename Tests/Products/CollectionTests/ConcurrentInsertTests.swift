import TernNode
import TernSimulation
import TestSupport
import Testing

@testable import Tern
@testable import TernTesting

/// Concurrent inserts share transactions, and no caller can tell.
@Suite(.long, .timeLimit(.minutes(5))) struct ConcurrentInsertTests {
  private struct Member: Record {
    static let indexes = [unique(\.email)]
    var id: Int, email: String
  }

  private func members(in cluster: SimulatedCluster, onLeader: Bool) throws -> TernRecords<Member> {
    for instance in cluster.instances { _ = instance.keyspace.records(Member.self) }
    return try #require(cluster.instances.last { $0.isLeader == onLeader }).keyspace.records(Member.self)
  }

  private func concurrently<Value: Sendable>(_ count: Int, _ body: @escaping @Sendable (Int) async throws -> Value)
    async
    -> [Result<Value, any Error>]
  {
    await withTaskGroup { group in
      for number in 0..<count {
        group.addTask {
          do { return Result<Value, any Error>.success(try await body(number)) } catch { return .failure(error) }
        }
      }
      return await group.reduce(into: []) { $0.append($1) }
    }
  }

  @Test(arguments: [true, false]) func `ids have no gaps, and each caller gets a token`(onLeader: Bool) async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    cluster.slotCheck = .refuse
    let members = try members(in: cluster, onLeader: onLeader)
    let results = try await concurrently(100) { number in
      try await ConsistencyToken.ofWrites { try await members.insert { Member(id: $0, email: "\(number)") } }
    }.map { try $0.get() }
    #expect(results.map(\.value.id).sorted() == Array(1...100) && results.allSatisfy { $0.token != nil })
    #expect(try await members.with(consistency: .local).count() == 100)
  }

  @Test(arguments: [true, false]) func `inserts continue after a client's id`(onLeader: Bool) async throws {
    let cluster = SimulatedCluster(seed: 3, instances: 3)
    for name in cluster.nodeNames { try cluster.setLag(.zero, of: name) }
    let members = try members(in: cluster, onLeader: onLeader)
    try cluster.awaitReadLeases()
    @Sendable func insert() async throws -> Int { try await members.insert { Member(id: $0, email: "\($0)") }.id }
    #expect(try await concurrently(100) { _ in try await insert() }.map { try $0.get() }.sorted() == Array(1...100))
    #expect(try await cluster.keyspace.increment("tern:ids:member") == 101)
    #expect(try await concurrently(5) { _ in try await insert() }.map { try $0.get() }.sorted() == Array(102...106))
  }

  @Test func `a deposed leader's id is given up, although its successor has skipped it`() async throws {
    let cluster = SimulatedCluster(seed: 3, instances: 3)
    let members = try members(in: cluster, onLeader: true)
    try await members.insert { Member(id: $0, email: "first") }
    var ids: [Int] = []
    let late = try await members.insert { id in
      if ids.isEmpty {
        try #require(cluster.isolatePrimary())
        cluster.advance(by: .seconds(6))
        let successor = try #require(cluster.world.workingLeader)
        let core = try #require(successor.core)
        let use = IDUse(counter: "tern:ids:member", last: 3, source: .lease(step: 3))
        try SimulatedInstance(cluster: cluster, name: successor.name).writeUncommitted {
          Referee.of(core).sequences.markUsed(use, in: $0)
        }
        cluster.heal()
      }
      ids.append(id)
      return Member(id: id, email: "late")
    }
    #expect(ids == [2, 4] && late.id == 4)
  }

  @Test func `an id from before a flush raises the new sequence`() async throws {
    let cluster = SimulatedCluster(seed: 4, instances: 3)
    for name in cluster.nodeNames { try cluster.setLag(.zero, of: name) }
    let members = try members(in: cluster, onLeader: false)
    try await members.insert(Member(id: 40, email: "first"))
    try cluster.awaitReadLeases()
    let late = try await members.insert { id in
      try cluster.writeUncommitted { _ = try $0.command("FLUSHALL") }
      return Member(id: id, email: "late")
    }
    #expect(late.id == 41)
    #expect(try await members.insert { Member(id: $0, email: "next") }.id == 42)
    try await cluster.keyspace.run(.command("FLUSHALL"))
    #expect(try await members.insert { Member(id: $0, email: "again") }.id == 1)
  }

  @Test(arguments: [true, false]) func `a duplicate fails alone`(onLeader: Bool) async throws {
    let members = try members(in: SimulatedCluster(seed: 2, instances: 3), onLeader: onLeader)
    // Numbers from 50 on repeat an id or an address.
    let results = await concurrently(70) {
      try await members.insert(Member(id: $0 < 60 ? $0 % 50 : $0, email: "\($0 < 60 ? $0 : $0 - 40)"))
    }
    let codes = results.compactMap { result in
      if case .failure(let error) = result { (error as? TernError)?.code ?? .other } else { nil }
    }
    #expect(codes == Array(repeating: .duplicate, count: 20))
    #expect(try await members.with(consistency: .local).count() == 50)
    #expect(try await members.with(consistency: .local).problems().isEmpty)
  }

  @Test(arguments: testSeeds(1...3)) func `a failover applies each insert of a batch once`(seed: UInt64) async throws {
    let cluster = SimulatedCluster(seed: seed, instances: 3)
    let members = try members(in: cluster, onLeader: false)
    cluster.crashBeforeNextAcknowledgement()
    _ = try await concurrently(60) { try await members.insert(Member(id: $0, email: "\($0)")) }.map { try $0.get() }
    #expect(try await members.all().map(\.id) == Array(0..<60) && !cluster.crashesNext)
  }
}
