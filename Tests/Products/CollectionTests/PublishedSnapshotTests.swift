import Foundation
import TernDrivers
import TernNode
import TernSimulation
import TernWire
import TestSupport
import Testing
import VirtualClock

@testable import Tern
@testable import TernEngine
@testable import TernTesting

private struct Memo: Record {
  static let isEvictable = true
  var id: Int, text: String = ""
}

/// A simulated cluster whose leader publishes snapshots.
private struct Publishing {
  let cluster = SimulatedCluster(seed: 1, instances: 3)
  let leader: SimulatedInstance
  let core: NodeCore
  let memos: TernRecords<Memo>
  var localMemos: TernRecords<Memo> { memos.with(consistency: .local) }

  init() async throws {
    leader = try #require(cluster.instances.first { $0.isLeader })
    core = try #require(try cluster.running(leader.name).core)
    memos = leader.keyspace.records(Memo.self)
    _ = try await localMemos.get(0)
    try #require(core.program.snapshots.isPublishing)
  }

  func keepReading(for ticks: Int) async throws {
    for _ in 0..<ticks {
      _ = try await localMemos.get(0)
      cluster.advance(by: .milliseconds(100))
    }
  }
}

@Suite(.timeLimit(.minutes(5))) struct PublishedSnapshotTests {
  @Test(.long, arguments: testSeeds(1...2))
  func `pages agree with a scan while epochs are renewed all the time`(seed: UInt64) async throws {
    let subject = try await Publishing()
    let heap = subject.core.engine.heap
    heap.state.pointee.renewal.threshold = 4
    let tickets = subject.leader.keyspace.records(Ticket.self)
    var random =
      seed % 2 == 0 ? RandomTickets(seed: seed, ids: 0...20, texts: RandomTickets.longTexts) : RandomTickets(seed: seed)
    for _ in 0..<12 {
      for _ in 0..<6 { try await tickets.upsert(random.ticket()) }
      let all = try subject.leader.readLocally(RandomTickets.scan)
      for _ in 0..<20 {
        let query = random.query()
        let selection = TernSelection(collection: tickets, query: query.query)
        let size = 1 + random.below(8)
        let local = TernSelection(collection: tickets.with(consistency: .local), query: query.query)
        var pages = [try await local.page(size)]
        while let next = pages.last?.next, pages.count <= all.count {
          pages.append(try await selection.page(size, after: next))
        }
        #expect(query.normalized(Array(pages.joined())) == query.scan(all), "\(query.text.debugDescription)")
        #expect(try pages[0].next == subject.leader.readLocally { try $0.page(query.query, size: size).next })
      }
    }
    #expect(subject.core.program.snapshots.isPublishing && heap.state.pointee.birthBase > 20)
  }

  @Test func `a record whose lifetime was prolonged in time is never missing`() async throws {
    let subject = try await Publishing()
    let reads: [() async throws -> Bool] = [
      { try await subject.memos.get(1) != nil }, { try await subject.memos.count() == 1 },
      { try await subject.memos.all().count == 1 },
    ]
    for read in reads {
      try await subject.memos.upsert(Memo(id: 1), expiresIn: .seconds(1))
      let left = try subject.leader.readLocally { try $0.command("PTTL", "memo:1").integer } ?? 0
      subject.cluster.advance(by: .milliseconds(left - 2))
      _ = try subject.cluster.world.perform(in: subject.cluster.running(subject.leader.name)) { core, now in
        try core.transact(writes: true, isUndoable: false, awaitsQuorum: true, now: now) {
          try Writer($0, 0, coder: subject.cluster.coder).command("PERSIST", "memo:1")
        }
      }
      subject.cluster.advance(by: .milliseconds(4))
      #expect(try await read())
    }
  }

  @Test func `a local read leaves out an expired record without taking the lock`() async throws {
    let subject = try await Publishing()
    subject.core.engine.settings.activeExpireEnabled = false
    try await subject.memos.insert(Memo(id: 1), expiresIn: .seconds(1))
    try await subject.keepReading(for: 11)
    #expect(try await subject.localMemos.get(1) == nil)
    #expect(try await subject.localMemos.count() == 0)
    #expect(try await subject.localMemos.all().isEmpty)
    #expect(subject.core.engine.expiredKeys == 0, "a read under the lock removes it")
  }

  @Test func `a read counts as an access, and as a hit`() async throws {
    let subject = try await Publishing()
    for id in 1...2 { try await subject.memos.insert(Memo(id: id)) }
    try await subject.keepReading(for: 50)
    let hits = subject.core.engine.keyspaceHits
    _ = try await subject.memos.get(1)
    try await subject.keepReading(for: 1)
    #expect(subject.core.engine.keyspaceHits == hits + 1)
    let idle = try subject.leader.readLocally { db in
      try (1...2).map { try db.command("OBJECT", "IDLETIME", "memo:\($0)").integer ?? 0 }
    }
    #expect(idle[0] <= 1 && idle[1] >= 5)
  }

  @Test func `memory is compacted and freed while reads go on`() async throws {
    let subject = try await Publishing()
    let heap = subject.core.engine.heap
    try subject.leader.writeUncommitted { db in
      for id in 1...10_000 { try db.set("k\(id)", String(repeating: "x", count: 300)) }
    }
    try subject.leader.writeUncommitted { db in for id in 1...10_000 where id % 10 > 0 { db.delete("k\(id)") } }
    for _ in 0..<500 {
      _ = try await subject.localMemos.get(0)
      subject.cluster.advance(by: .milliseconds(10))
      try #require(subject.core.program.snapshots.isPublishing)
    }
    #expect(heap.state.pointee.movedBlocks > 500 && !subject.core.engine.compactor.isMoving)
    try subject.leader.writeUncommitted { db in for id in 1...10_000 { try db.set("k\(id)", id) } }
    try subject.leader.writeUncommitted { db in _ = try db.forcing { try db.command("FLUSHALL") } }
    try await subject.keepReading(for: 10)
    #expect(heap.usedBytes < 1000 && subject.core.program.snapshots.isPublishing)
  }

  @Test func `publishing pauses without reads, and after a long value was copied`() async throws {
    let subject = try await Publishing()
    let publisher = subject.core.program.snapshots
    for number in 0..<300 { try subject.leader.writeUncommitted { try $0.set("n", number) } }
    #expect(!publisher.isPublishing)
    try subject.leader.writeUncommitted { _ = try $0.command("SETBIT", "bits", 8 << 20, 1) }
    try await subject.keepReading(for: 2)
    #expect(publisher.isPublishing)
    try subject.leader.writeUncommitted { _ = try $0.command("SETBIT", "bits", 0, 1) }
    try await subject.keepReading(for: 2)
    #expect(!publisher.isPublishing)
    try await subject.keepReading(for: 40)
    #expect(publisher.isPublishing)
  }

  @Test func `real members show unawaited writes, and read while another thread has the lock`() async throws {
    let trio = try await VirtualTrio()
    let first = try await trio.leader()
    let memos = trio.all.map { $0.keyspace.records(Memo.self) }
    let (leader, other) = (try #require(trio[first]), (first + 1) % 3)
    let follower = try #require(trio[other])
    try await memos[other].insert(Memo(id: 1))
    try await trio.clock.wait(for: "snapshots") {
      memos.count { $0.with(consistency: .local).settledSnapshot != nil } == 3
    }
    let hasty = follower.keyspace.with(durability: .async).records(Memo.self)
    for number in 0..<30 {
      let memo = Memo(id: 1, text: "\(number)")
      if number % 2 == 0 { try leader.localData.write { try $0.upsert(memo) } } else { try await hasty.upsert(memo) }
      try await withThrowingDiscardingTaskGroup { group in
        for reader in 0..<9 {
          group.addTask {
            let seen = try await memos[reader % 3].get(1)
            #expect(seen?.text == memo.text)
          }
        }
      }
    }
    #expect(
      await failure {
        try follower.localData.read { _ in _ = try follower.localData.read { try $0.get(Memo.self, id: 1) } }
      }.hasPrefix("reentrant"))

    let (taken, release) = (AsyncStream<Void>.makeStream(), EndSignal())
    Thread.detachNewThread {
      try? follower.peek { _ in
        taken.continuation.finish()
        release.wait()
      }
    }
    for await _ in taken.stream {}
    let waiting = Task { try await memos[other].get(1) }
    let local = memos[other].with(consistency: .local)
    #expect(try await local.get(1)?.text == "29")
    #expect(try await local.all().count == 1)
    #expect(try await local.count() == 1)
    waiting.cancel()
    await #expect(throws: CancellationError.self) { try await waiting.value }
    release.set()
    await trio.stopAll()
  }
}
