import Synchronization
import TestSupport
import Testing

@testable import Tern
@testable import TernTesting

/// Concurrent inserts share transactions, and no caller can tell.
@Suite(.timeLimit(.minutes(5))) struct InsertBatchTests {
  private struct Member: Record {
    static let indexes = [unique(\.email)]
    var id: Int, email: String
  }

  private func members(in cluster: SimulatedCluster, onLeader: Bool) throws -> RecordCollection<Member> {
    for instance in cluster.instances { _ = instance.collection(Member.self) }
    let members = try #require(cluster.instances.last { $0.isLeader == onLeader }).collection(Member.self)
    // As if others were under way, so that even the first insert is part of a batch.
    for _ in 0..<8 { members.batches.begin() }
    return members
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

  @Test func `calls share a batch up to its limit, and get their own answers`() async throws {
    let batcher = Batcher<Int, Int>(countMax: 8, lateCancellation: CancellationError())
    let sizes = Mutex<[Int]>([])
    let log: @Sendable (Int) -> Void = { size in sizes.withLock { $0.append(size) } }
    let results = await concurrently(500) { number in
      try await batcher.answer(to: number) { items in
        log(items.count)
        return items.map { -$0 }
      } == -number
    }
    #expect(try results.allSatisfy { try $0.get() })
    #expect(sizes.withLock { $0.reduce(0, +) == 500 && $0.allSatisfy { $0 <= 8 } })
  }

  @Test func `a cancelled caller returns at once, and learns whether its item has left`() async throws {
    let batcher = Batcher<Int, Int>(countMax: 8, lateCancellation: TernError(.outcomeUnknown, "late"))
    let (begun, release) = (AsyncStream<Void>.makeStream(), AsyncStream<Void>.makeStream())
    let late = Task {
      try await batcher.answer(to: 1) { items in
        begun.continuation.finish()
        for await _ in release.stream {}
        return items
      }
    }
    for await _ in begun.stream {}
    late.cancel()
    await #expect(throws: TernError.self) { try await late.value }
    release.continuation.finish()
    let early = Task {
      withUnsafeCurrentTask { $0?.cancel() }
      return try await batcher.answer(to: 2) { items in
        Issue.record("a cancelled item has left")
        return items
      }
    }
    await #expect(throws: CancellationError.self) { try await early.value }
  }
}
