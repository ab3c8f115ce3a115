import Synchronization
import Tern
import TernTesting
import TestSupport
import Testing

private struct Row: Record, Equatable {
  var id: Int, rank: Int = 0, changes: Int = 0
  static let indexes = [index(\.rank)]
}

private struct Stop: Error {}

private final class Barrier: Sendable {
  private let arrivals: Atomic<Int> = Atomic(0)

  func wait(for count: Int) async throws {
    arrivals.add(1, ordering: .relaxed)
    try await waitUntil("the other tasks") { arrivals.load(ordering: .relaxed) == count }
  }
}

@Suite(.timeLimit(.minutes(5))) struct BatchTests {
  private func rows(_ count: Int, on node: Node) throws -> TernRecords<Row> {
    try node.standalone().write { db in for id in 1...count { try db.insert(Row(id: id, rank: id % 3)) } }
    return node.keyspace.records(Row.self)
  }

  @Test(arguments: 0..<5) func `an interrupted migration changes each match once, also in the field of its query`(
    number: Int
  ) async throws {
    let cases: [(RecordCondition<Row>, Set<Int>)] = [
      (.all, [0, 1, 2]), (\.rank == 1, [1]), (\.rank >= 1, [1, 2]), (.satisfies { $0.rank != 1 }, [0, 2]),
      (\.rank == 9, []),
    ]
    let (condition, ranks): (RecordCondition<Row>, Set<Int>) = cases[number]
    let node: Node = try runningNode()
    defer { node.stop() }
    let rows: TernRecords<Row> = try rows(780, on: node)
    var count: Int?
    for stops in [true, true, false, false] {
      do {
        count = try await rows.where(condition).order(by: \.rank).updateInBatches(migration: "m") { _ in
          if stops { throw Stop() }
        } _: {
          $0.rank += 3
          $0.changes += 1
        }
      } catch is Stop {}
    }
    #expect(count == 260 * ranks.count)
    #expect(try await rows.all().allSatisfy { $0.changes == (ranks.contains($0.id % 3) ? 1 : 0) })
  }

  @Test func `a call that another one finishes returns the whole count`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let rows: TernRecords<Row> = try rows(300, on: node)
    let count: Int = try await rows.updateInBatches(migration: "m") { _ in
      try await rows.updateInBatches(migration: "m") { $0.changes += 1 }
    } _: {
      $0.changes += 1
    }
    #expect(count == 300)
    #expect(try await rows.count(by: \.changes) == [1: 300])
  }

  @Test func `a range that is too long to sort is read by id`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    try node.standalone().write { db in
      for id in 1...10_100 { try db.set("row:\(id)", #"{"id":\#(id),"rank":\#(-id),"changes":0}"#) }
    }
    var ids: [Int] = []
    try await node.keyspace.records(Row.self).where(\.rank < -1 && .satisfies { $0.id % 2500 < 2 }).updateInBatches {
      ids.append($0.id)
    }
    #expect(ids == [2500, 2501, 5000, 5001, 7500, 7501, 10_000, 10_001])
  }

  @Test func `three instances apply the same migrations once`() async throws {
    let cluster = SimulatedCluster(seed: 2, instances: 3)
    let all: [TernRecords<Row>] = cluster.instances.map { $0.keyspace.records(Row.self) }
    let barrier = Barrier()
    try await withThrowingDiscardingTaskGroup { group in
      for (instance, rows) in zip(cluster.instances, all) {
        group.addTask {
          let (numbers, feed) = AsyncStream<Int>.makeStream()
          for number in 1...600 { feed.yield(number) }
          feed.finish()
          // All three have found no mark before any of them commits.
          let input = numbers.map { number in
            if number == 1 { try await barrier.wait(for: 3) }
            return number
          }
          #expect(try await rows.insertInBatches(input, migration: "a") { Row(id: $0, rank: $1) } == 600)
          #expect(try await rows.updateInBatches(migration: "b") { $0.changes += 1 } == 600)
          try await instance.keyspace.migrate("c") { db in
            try db.increment("sum", by: db.sum(\.changes, of: Row.where(.all)))
          }
        }
      }
    }
    #expect(try await all[0].where(\.changes == 1).all().map(\.rank) == Array(1...600))
    #expect(try await cluster.keyspace.transaction { try $0.get("sum", as: Int.self) } == 600)
  }

  @Test func `an overtaken instance takes over when the other one stops`() async throws {
    let cluster = SimulatedCluster(seed: 3, instances: 3)
    let all: [TernRecords<Row>] = cluster.instances.map { $0.keyspace.records(Row.self) }
    try await all[0].insertInBatches((1...600).map { Row(id: $0) })
    var reports: [Int] = []
    try await all[1].updateInBatches(migration: "m") { progress in
      reports.append(progress.completed)
      if reports.count == 1 {
        _ = try? await all[2].updateInBatches(migration: "m", progress: { _ in throw Stop() }, { $0.changes += 10 })
      }
    } _: {
      $0.changes += 1
    }
    #expect(reports == [256, 512, 600])
    #expect(try await all[0].count(by: \.changes) == [1: 344, 10: 256])
  }

  @Test(arguments: [false, true]) func `a batch whose answer is lost in a crash is applied once`(callerLeads: Bool)
    async throws
  {
    let cluster = SimulatedCluster(seed: 4, instances: 3)
    try await cluster.keyspace.records(Row.self).insertInBatches((1...600).map { Row(id: $0) })
    let caller: TernRecords<Row> = try #require(cluster.instances.first { $0.isLeader == callerLeads }).keyspace
      .records(Row.self)
    let survivor: TernRecords<Row> = try #require(cluster.instances.last { !$0.isLeader }).keyspace.records(Row.self)
    let outcome: String = await failure {
      try await caller.updateInBatches(migration: "m") {
        if $0.completed == 256 { cluster.crashBeforeNextAcknowledgement() }
      } _: {
        $0.changes += 1
      }
    }
    #expect(outcome.hasPrefix(callerLeads ? "outcomeUnknown" : "no error"))
    #expect(try await survivor.updateInBatches(migration: "m") { $0.changes += 1 } == 600)
    #expect(try await survivor.count(by: \.changes) == [1: 600])
  }

  @Test func `writes between the batches are respected, and new records do not prolong the change`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let rows: TernRecords<Row> = try rows(510, on: node)
    var reports: [RecordProgress] = []
    let count: Int = try await rows.where(\.changes == 0).deleteInBatches { progress in
      reports.append(progress)
      guard reports.count == 1 else { return }
      try await rows.update(300) { $0.changes = 1 }
      try await rows.delete(301)
      try await rows.insert(Row(id: 999))
    }
    #expect(count == 508)
    #expect(try await rows.all().map(\.id) == [300, 999])
    #expect(reports.first?.total == nil && reports.last?.total == 508)
  }

  @Test func `cancellation keeps exactly the reported batches`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let rows: TernRecords<Row> = try rows(300, on: node)
    let (outcome, last): (String, RecordProgress?) = await Task {
      var last: RecordProgress?
      let outcome: String = await failure {
        try await rows.deleteInBatches { progress in
          last = progress
          withUnsafeCurrentTask { $0?.cancel() }
        }
      }
      return (outcome, last)
    }.value
    #expect(outcome == "CancellationError()")
    #expect(last?.total == 300)
    #expect(try await last?.completed == 300 - rows.count())
  }

  @Test func `a cancelled input does not finish its migration`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let rows: TernRecords<Row> = node.keyspace.records(Row.self)
    let input = AsyncStream<Row>(unfolding: {
      withUnsafeCurrentTask { $0?.cancel() }
      return nil
    })
    await #expect(throws: CancellationError.self) {
      try await Task { try await rows.insertInBatches(input, migration: "m") }.value
    }
    #expect(try await rows.insertInBatches([Row(id: 1)], expiresIn: .seconds(900), migration: "m") == 1)
    #expect(try node.standalone().read { $0.lifetime(of: "row:1") } != .unlimited)
  }

  @Test func `an import continues after an error, but only with the same input`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let rows: TernRecords<Row> = node.keyspace.records(Row.self)
    let input: [Row] = (1...300).map { Row(id: $0) }
    try await rows.insert(Row(id: 290))
    let error: TernError? = await #expect(throws: TernError.self) {
      try await rows.insertInBatches(input, migration: "m")
    }
    #expect(error?.code == .duplicate && error?.isOutcomeUnknown == true)
    try await rows.delete(290)
    for other in [Array(input.prefix(5)), [Row(id: 777)] + input.dropFirst()] {
      #expect(
        await failure { try await rows.insertInBatches(other, migration: "m") }.contains(
          "the input does not begin with"))
    }
    #expect(try await rows.insertInBatches(input, migration: "m") == 300)
    #expect(try await rows.all() == input)
  }

  @Test func `a reused name, a damaged mark and an unreadable record are errors`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    try node.standalone().set("row:9", "{}")
    let rows: TernRecords<Row> = try rows(3, on: node)
    #expect(await failure { try await rows.updateInBatches(migration: "m") { _ in } }.contains("'row:9'"))
    #expect(try await rows.skippingUnreadable().updateInBatches(migration: "m") { _ in } == 3)
    #expect(await failure { try await rows.deleteInBatches(migration: "m") }.contains("was used for 'update row'"))
    #expect(await failure { try await node.keyspace.migrate("m") { _ in } }.hasPrefix("configuration"))
    try node.standalone().set("__tern:once:migration:m", "7")
    #expect(await failure { try await node.keyspace.migrate("m") { _ in } }.hasPrefix("notConvertible"))
    await #expect(throws: Stop.self) { try await node.keyspace.migrate("n") { _ in throw Stop() } }
    #expect(try await node.keyspace.migrate("n") { _ in })
  }

  @Test func `text ids are deleted in batches while memory is full`() async throws {
    let node: Node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let accounts: TernRecords<PlainAccount> = node.keyspace.records(PlainAccount.self)
    let email = String(repeating: "x", count: 20_000)
    try await accounts.insertInBatches(
      (0..<40).map { PlainAccount(id: String(repeating: "é", count: $0), email: email) })
    try TestClient(port: try #require(node.port)).expectOK("CONFIG", "SET", "maxmemory", "1")
    #expect(
      await failure { try await accounts.insertInBatches([PlainAccount(id: "a", email: email)]) }.hasPrefix(
        "refused: OOM"))
    #expect(try await accounts.deleteInBatches(migration: "m") == 40)
  }
}
