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

  private func members(in cluster: SimulatedCluster, onLeader: Bool) throws -> RecordCollection<Member> {
    for instance in cluster.instances { _ = instance.collection(Member.self) }
    return try #require(cluster.instances.last { $0.isLeader == onLeader }).collection(Member.self)
  }

  private func concurrently<Value: Sendable>(_ count: Int, _ body: @escaping @Sendable (Int) async throws -> Value) async
    -> [Result<Value, any Error>]
  {
    await withTaskGroup { group in
      for number in 0..<count {
        group.addTask { do { return Result<Value, any Error>.success(try await body(number)) } catch { return .failure(error) } }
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
    #expect(try members.count() == 100)
  }

  @Test func `the leader's tasks give up its reserved ids when a client raises the counter`() async throws {
    let cluster = SimulatedCluster(seed: 3, instances: 3)
    let members = try members(in: cluster, onLeader: true)
    @Sendable func insert() async throws -> Int { try await members.insert { Member(id: $0, email: "\($0)") }.id }
    let last = try await concurrently(100) { _ in try await insert() }.map { try $0.get() }.max()
    let reserved = try #require(try cluster.get("tern:ids:member", as: Int.self))
    try #require(last == 100 && reserved > 101)
    #expect(try await insert() == 101)
    #expect(try cluster.increment("tern:ids:member") == reserved + 1)
    let ids = try await concurrently(5) { _ in try await insert() }.map { try $0.get() }
    #expect(ids.sorted() == Array(reserved + 2...reserved + 6))
  }

  @Test(arguments: [Dialect.batches, .singleCommits])
  func `a reserved id is given up if another leader takes over before it is sent`(dialect: Dialect) async throws {
    let cluster = SimulatedCluster(seed: 3, instances: 3)
    let members = try members(in: cluster, onLeader: true)
    _ = await concurrently(100) { _ in try await members.insert { Member(id: $0, email: "\($0)") } }
    let reserved = try #require(try cluster.get("tern:ids:member", as: Int.self))
    try #require(reserved > 101)
    cluster.deployments.firstDialect = dialect
    var ids: [Int] = []
    let late = try await members.insert { id in
      if ids.isEmpty {
        try #require(cluster.isolatePrimary())
        cluster.advance(by: .seconds(6))
        cluster.heal()
      }
      ids.append(id)
      return Member(id: id, email: "late")
    }
    #expect(ids == [101, reserved + 1] && late.id == reserved + 1)
    #expect(try members.count() == 101)
  }

  @Test func `an id from before a flush raises the new sequence, also within a reserved range`() async throws {
    let cluster = SimulatedCluster(seed: 4, instances: 3)
    // The follower then asks for its id.
    cluster.slotCheck = .warn
    let members = try members(in: cluster, onLeader: false)
    let leader = try #require(cluster.instances.first { $0.isLeader })
    try await members.insert(Member(id: 40, email: "first"))
    let late = try await members.insert { id in
      try leader.write { _ = try $0.command("FLUSHALL") }
      let core = try #require(try cluster.running(leader.name).core)
      try leader.write { db in _ = try Referee.of(core).sequences.advance("tern:ids:member", spare: 100, in: db) { $0 + 1 } }
      return Member(id: id, email: "late")
    }
    #expect(late.id == 41)
    #expect(try await members.insert { Member(id: $0, email: "next") }.id == 42)
  }

  @Test(arguments: [true, false]) func `a duplicate fails alone`(onLeader: Bool) async throws {
    let members = try members(in: SimulatedCluster(seed: 2, instances: 3), onLeader: onLeader)
    // Numbers from 50 on repeat an id or an address.
    let results = await concurrently(70) {
      try await members.insert(Member(id: $0 < 60 ? $0 % 50 : $0, email: "\($0 < 60 ? $0 : $0 - 40)"))
    }
    let codes = results.compactMap { result in if case .failure(let error) = result { (error as? TernError)?.code ?? .other } else { nil } }
    #expect(codes == Array(repeating: .duplicate, count: 20))
    #expect(try members.count() == 50 && members.problems().isEmpty)
  }

  @Test(arguments: testSeeds(1...3)) func `a failover applies each insert of a batch once`(seed: UInt64) async throws {
    let cluster = SimulatedCluster(seed: seed, instances: 3)
    let members = try members(in: cluster, onLeader: false)
    cluster.crashBeforeNextAcknowledgement()
    _ = try await concurrently(60) { try await members.insert(Member(id: $0, email: "\($0)")) }.map { try $0.get() }
    #expect(try await members.all(.leader).map(\.id) == Array(0..<60) && !cluster.crashesNext)
  }
}
