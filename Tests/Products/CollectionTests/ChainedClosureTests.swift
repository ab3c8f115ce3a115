import Foundation
import TernServices
import TestSupport
import Testing

@testable import Tern
@testable import TernTesting

private struct SoldOut: Error, Equatable { let buyer: Int }

private struct Regret: CustomCommand {
  static let name = "TEST.REGRET"
  func run(_ db: borrowing Writer) throws -> Int { throw SoldOut(buyer: try db.increment("regrets")) }
}

extension Writer {
  @discardableResult fileprivate borrowing func tally() throws -> Int {
    try update(Tally.self, id: 1) { $0.count += 1 }?.count ?? 0
  }
}

@Suite(.timeLimit(.minutes(5))) @MainActor struct ChainedClosureTests {
  private let cluster = SimulatedCluster(seed: 1, instances: 3)
  private var leader: SimulatedInstance { cluster.instances.first { $0.isLeader } ?? cluster.instances[0] }
  private var follower: SimulatedInstance { cluster.instances.last { !$0.isLeader } ?? cluster.instances[0] }

  init() async throws {
    for name in cluster.nodeNames { try cluster.setLag(.milliseconds(5), of: name) }
    _ = (Services(cluster.keyspace), cluster.keyspace.records(Slip.self))
    cluster.register(Regret.self)
    try await cluster.keyspace.records(Tally.self).insert(Tally(id: 1))
    cluster.advance(by: .milliseconds(100))
  }

  /// Runs 40 transactions at once. Returns the sorted results of those that succeed.
  private func race(
    on instances: [SimulatedInstance]? = nil, isChained: Bool = true, runsMax: Int = 5,
    _ body: @escaping @MainActor (borrowing Writer, Int) throws -> Int
  ) async throws -> [Int] {
    let (start, instances) = (cluster.elapsed, instances ?? [follower])
    let tasks = (0..<40).map { number in
      Task { () -> Int? in
        var runs = 0
        defer { #expect(runs <= runsMax) }
        do {
          return try await instances[number % instances.count].keyspace.transaction { db in
            runs += 1
            return try body(db, number)
          }
        } catch let error as SoldOut {
          #expect(error.buyer == number)
        } catch let error as TernError where error.serverCode == "NOPERM" {}
        return nil
      }
    }
    var results: [Int?] = []
    for task in tasks { results.append(try await task.value) }
    // In virtual time, one commit after the other takes more than twice as long.
    if isChained { #expect(cluster.elapsed - start < .milliseconds(200)) }
    return results.compactMap { $0 }.sorted()
  }

  @Test func `closures on all instances share their commits`() async throws {
    #expect(try await race(on: cluster.instances) { db, _ in try db.tally() } == Array(1...40))
  }

  @Test func `closures that always compete join their chain before they run`() async throws {
    #expect(try await race { db, _ in try db.tally() } == Array(1...40))
    #expect(try await race(runsMax: 1) { db, _ in try db.tally() } == Array(41...80))
    // The same place in the program now has another hot key.
    #expect(try await race { db, _ in try db.increment("other") } == Array(1...40))
    #expect(try await race(runsMax: 1) { db, number in try db.increment("own:\(number)") }.allSatisfy { $0 == 1 })
  }

  @Test func `closures and updates build on each other, and keep the lifetime`() async throws {
    let tallies = follower.keyspace.records(Tally.self)
    #expect(try await tallies.expire(1, in: .seconds(900)))
    let updates = (0..<5).map { _ in Task { for _ in 0..<3 { try await tallies.update(1) { $0.count += 1 } } } }
    let key = try RecordSchema<Tally>.shared.key(1).name
    #expect(try await Set(race { db, _ in db.lifetime(of: key) == .unlimited ? 0 : try db.tally() }).count == 40)
    for task in updates { try await task.value }
    #expect(try await tallies.get(1)?.count == 55)
  }

  @Test func `an error undoes only its own closure`() async throws {
    let sold = try await race { db, number in
      let count = try db.tally()
      if number % 4 == 1 || count > 20 { throw SoldOut(buyer: number) }
      return count
    }
    #expect(sold == Array(1...20))
  }

  @Test func `a chain takes new ids, adds jobs and passes long values on`() async throws {
    let lengths = try await race { db, _ in
      _ = try (db.insert(Slip.self) { Slip(id: $0) }, db.enqueue(Letter()))
      return try db.append("text", String(repeating: "x", count: 500)) / 500
    }
    #expect(lengths == Array(1...40))
    #expect(try await leader.keyspace.records(Slip.self).with(consistency: .local).count() == 40)
    #expect(try await Services(cluster.keyspace).jobs(Letter.self).counts().waiting == 40)
  }

  @Test(.long, arguments: ["insert", "move", "delete", "id"], [false, true])
  func `a query sees the records of those predecessors that commit`(change: String, refuses: Bool) async throws {
    let isEmptied = ["move", "delete"].contains(change)
    if isEmptied {
      try await follower.keyspace.transaction { db in for id in 0..<40 { try db.insert(Slip(id: id, seat: 1)) } }
    }
    cluster.administer(cluster.nodeNames, "ACL SETUSER default -sadd")
    let counts = try await race(isChained: !refuses, runsMax: refuses ? 8 : 5) { db, number in
      let count = try db.count(of: change == "id" ? Slip.where(.all) : Slip.where(\.seat == 1))
      if change == "delete" {
        try db.delete(Slip.self, id: number)
      } else {
        try db.upsert(Slip(id: number, seat: isEmptied ? 2 : 1))
      }
      if refuses, number % 10 == 5 { try db.sadd("denied:\(number)", members: ["a"]) }
      return isEmptied ? 40 - count : count
    }
    #expect(counts == Array(0..<(refuses ? 36 : 40)))
  }

  @Test func `a range around pending records still notices other instances`() async throws {
    let counts = try await race(on: cluster.instances, isChained: false) { db, number in
      try db.insert(Slip(id: number, seat: 1))
      return try db.count(of: Slip.where(\.seat == 1))
    }
    #expect(counts == Array(1...40))
  }

  @Test func `an error does not count if it comes from a value that the leader refuses`() async throws {
    cluster.administer(cluster.nodeNames, "ACL SETUSER default -sadd")
    var refused: Int?
    let sold = try await race { db, number in
      let count = try db.tally()
      if count > 10 { throw SoldOut(buyer: number) }
      if count == 10, refused == nil { refused = number }
      if refused == number { try db.sadd("denied", members: ["a"]) }
      return count
    }
    #expect(sold == Array(1...10))
  }

  @Test func `closures that share a hash commit one by one, without further runs`() async throws {
    let counts = try await race(isChained: false, runsMax: 2) { db, _ in
      try db.hincrby("hash", field: "n", increment: 1)
    }
    #expect(counts == Array(1...40))
  }

  @Test func `a closure that unexpectedly lists all keys leaves its chain`() async throws {
    let counts = try await race(isChained: false) { db, number in
      try db.set("mark:\(number)", 1)
      let count = try db.tally()
      return count % 10 == 0 ? try db.command("KEYS", "mark:*").elements?.count ?? 0 : count
    }
    #expect(counts == Array(1...40))
  }

  @Test func `a closure in a chain can catch the error of its first command`() async throws {
    let counts = try await race(isChained: false) { db, number in
      if number % 10 == 5 { _ = try? db.command("TEST.REGRET") }
      return try db.tally()
    }
    #expect(try counts == Array(1...40) && leader.readLocally { !$0.exists("regrets") })
  }

  @Test func `a watched key of an optimistic transaction is never taken from a chain`() throws {
    var pending = PendingWrites()
    pending.replace("k", with: "1")
    let watch = KeyTracker()
    try watch.require("k" as Bytes)
    #expect(pending.admits(ClosureReads(watch, footprint: Footprint())))
    watch.dependencies = ["k"]
    #expect(!pending.admits(ClosureReads(watch, footprint: Footprint())))
  }

  @Test func `without a lease, a closure requests exactly the ids that it needs`() async throws {
    var (runs, lastIDs) = ([Int](), [Int]())
    for count in [100, 100, 90, 1] {
      // The follower has not seen this id when it begins.
      _ = try await leader.keyspace.with(durability: .async).transaction { db in
        try db.insert(Slip.self) { Slip(id: $0) }
      }
      var (run, last) = (0, 0)
      try await follower.keyspace.transaction { db in
        run += 1
        for _ in 0..<count { last = try db.insert(Slip.self) { Slip(id: $0) }.id }
      }
      runs.append(run)
      lastIDs.append(last)
    }
    #expect(runs == [2, 2, 2, 2] && lastIDs == [101, 202, 293, 295])
  }
}
