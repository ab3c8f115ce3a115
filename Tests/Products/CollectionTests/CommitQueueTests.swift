import Foundation
import TernEngine
import TernNode
import TernServices
import TernSimulation
import TernWire
import TestSupport
import Testing

@testable import Tern
@testable import TernTesting

private struct Stamp: CustomCommand {
  static let name = "TEST.STAMP"
  var date: Date
  func run(_ db: borrowing Writer) throws -> Date {
    try db.increment("stamps")
    return date
  }
}

/// A simulated cluster with 5 ms between its members.
@MainActor private struct Trio {
  let cluster = SimulatedCluster(seed: 1, instances: 3)
  var leader: SimulatedInstance { cluster.instances.first { $0.isLeader } ?? cluster.instances[0] }
  var follower: SimulatedInstance { cluster.instances.last { !$0.isLeader } ?? cluster.instances[0] }

  init() async throws {
    for name in cluster.nodeNames { try cluster.setLag(.milliseconds(5), of: name) }
    _ = (Services(cluster.keyspace), cluster.keyspace.records(Slip.self))
    cluster.register(Bump.self, Stamp.self)
    try await cluster.keyspace.records(Tally.self).insert(Tally(id: 1))
    cluster.advance(by: .milliseconds(100))
  }

  /// The runs of each of four transactions on a follower, while other tasks repeat `load`.
  func runs(
    beside load: @escaping @MainActor (TernKeyspace) async throws -> Void, _ body: (borrowing Writer) throws -> Void
  )
    async throws -> [Int]
  {
    let eager = leader.keyspace.with(durability: .async)
    let busy = Task {
      while !Task.isCancelled {
        try await load(eager)
        cluster.advance(by: .milliseconds(1))
        await Task.yield()
      }
    }
    defer { busy.cancel() }
    var counts: [Int] = []
    for _ in 0..<4 {
      var count = 0
      try await follower.keyspace.transaction { db in
        count += 1
        try body(db)
      }
      counts.append(count)
    }
    busy.cancel()
    _ = await busy.result
    return counts
  }

  func settle() {
    cluster.restartAll()
    #expect(cluster.run(for: .seconds(30), untilSettled: true))
  }
}

@Suite(.long, .timeLimit(.minutes(5))) @MainActor struct CommitQueueTests {
  @Test func `each kind of write returns its exact result if the leader fails before it answers`() async throws {
    let trio = try await Trio()
    let date = Date(timeIntervalSinceReferenceDate: 800_000_000.0.nextUp)
    let calls: [@MainActor (SimulatedInstance) async throws -> Bool] = [
      { try await $0.keyspace.records(Slip.self).upsert(Slip(id: 1), expiresIn: .seconds(900)) == () },
      { try await $0.keyspace.records(Slip.self).expire(1, in: nil) },
      { try await $0.keyspace.records(Slip.self).delete(1) },
      { try await $0.keyspace.increment("n") == 1 },
      { try await $0.keyspace.run(Stamp(date: date)) == date && $0.readLocally { try $0.get("stamps") } == 1 },
      {
        try await $0.keyspace.transaction(once: "a") { _ in date }
          == $0.keyspace.transaction(once: "a") { _ in Date.distantPast }
      },
    ]
    for (number, call) in calls.enumerated() {
      trio.cluster.crashBeforeNextAcknowledgement()
      #expect(try await call(trio.follower) && !trio.cluster.crashesNext, "call \(number)")
      trio.settle()
    }
  }

  @Test func `without a lease, new ids and jobs cost one more run at most`() async throws {
    let trio = try await Trio()
    func add(_ db: borrowing Writer) throws {
      let slip = try db.insert(Slip.self) { Slip(id: $0) }
      try db.enqueue(Letter(), unique: "\(slip.id)")
    }
    #expect(try await trio.runs(beside: { try await $0.transaction(add) }, add) == [2, 2, 2, 2])
    #expect(
      try await Services(trio.cluster.keyspace).jobs(Letter.self).counts().waiting
        == trio.cluster.keyspace.records(Slip.self).with(consistency: .local).count())
  }

  @Test func `a job is found although a worker has emptied its queue since the rehearsal`() async throws {
    let trio = try await Trio()
    let keys = ["waiting:0", "priorities"].map { "{tern:jobs}:\($0):\(Letter.queue)" }
    try await trio.follower.keyspace.transaction { try $0.enqueue(Letter()) }
    try trio.cluster.setLag(.milliseconds(100), of: trio.follower.name)
    #expect(try trio.leader.writeUncommitted { try $0.del(keys: keys) } == 2)
    try await trio.follower.keyspace.transaction { try $0.enqueue(Letter()) }
    #expect(try await Services(trio.cluster.keyspace).jobs(Letter.self).counts().waiting == 1)
  }

  @Test func `an id of the program's own is not given again`() async throws {
    let trio = try await Trio()
    for (base, instance) in [(100, trio.leader), (200, trio.follower)] {
      let slips = instance.keyspace.records(Slip.self)
      try await slips.insert(Slip(id: base))
      try await slips.delete(base)
      #expect(try await slips.insert { Slip(id: $0) }.id == base + 1)
      try await instance.keyspace.transaction { db in
        for id in [base + 50, .max] { try db.upsert(Slip(id: id)) }
        try db.delete(Slip.self, id: base + 50)
      }
      #expect(try await slips.insert { Slip(id: $0) }.id == base + 51)
    }
  }

  @Test func `megabytes of unrelated writes cause no second run`() async throws {
    let trio = try await Trio()
    try await trio.follower.keyspace.transaction { try $0.hset("hash", field: "n", value: 0) }
    try trio.cluster.setLag(.milliseconds(150), of: trio.leader.name)
    var left = 0
    let runs = try await trio.runs(
      beside: {
        left -= 1
        if left > 0 { try await $0.transaction { try $0.set("picture", Bytes(Array(repeating: 0, count: 700_000))) } }
      },
      { db in
        left = 5
        _ = try (db.hincrby("hash", field: "n", increment: 1), db.all(Tally.where(.all)))
      })
    #expect(runs == [1, 1, 1, 1])
  }

  @Test func `a transaction commits within five runs beside writers whose keys are not known in advance`() async throws
  {
    let trio = try await Trio()
    func bump(_ store: TernKeyspace) async throws {
      try await store.commit(ForwardedBatch(Bump(), once: nil, trio.cluster.commands))
    }
    let runs = try await trio.runs(beside: bump) { try $0.increment("count") }
    #expect((4...5).contains(runs.max() ?? 0), "\(runs)")
  }

  @Test func `a cancelled transaction ends the pause of all other writers`() async throws {
    let trio = try await Trio()
    let engine = try #require(trio.cluster.leadingNode?.core?.engine)
    try trio.cluster.setLag(.milliseconds(80), of: trio.follower.name)
    let doomed = Task {
      try await trio.runs(
        beside: { try await $0.commit(ForwardedBatch(Bump(), once: nil, trio.cluster.commands)) },
        { try $0.increment("count") })
    }
    while !engine.pause.isOn(.turn), !Task.isCancelled { await Task.yield() }
    // The verdict is still under way. By itself, the pause would last for 450 ms.
    doomed.cancel()
    await #expect(throws: (any Error).self) { try await doomed.value }
    #expect(engine.pause.isOn(.turn))
    try await trio.leader.keyspace.with(timeLimit: .milliseconds(250)).set("other", 1)
  }

  @Test(arguments: [3, 5]) func `without a quorum for an election timeout, no write is applied`(size: Int) async throws
  {
    let cluster = SimulatedCluster(seed: 1, instances: size)
    cluster.register(Bump.self)
    try await cluster.keyspace.records(Tally.self).insert(Tally(id: 1))
    let all = cluster.instances.filter(\.isLeader) + cluster.instances.filter { !$0.isLeader }
    let engine = try #require(cluster.leadingNode?.core?.engine)
    for lost in all[(size / 2)...] { try cluster.crash(lost.name) }
    cluster.advance(by: .seconds(2))
    cluster.commandLimit = .milliseconds(300)
    let changes = engine.dirty
    let writes: [@MainActor (SimulatedInstance) async throws -> Void] = [
      { try await $0.keyspace.transaction { try $0.set("a", 1) } },
      { try await $0.keyspace.records(Tally.self).update(1) { $0.count += 1 } },
      { try await $0.keyspace.records(Tally.self).insert { Tally(id: $0) } },
      { try await $0.keyspace.increment("n") },
      { try await $0.keyspace.with(durability: .async).increment("n") },
      { try await $0.keyspace.run(Bump()) },
    ]
    for instance in all[..<(size / 2)] {
      for (number, write) in writes.enumerated() {
        let text = await failure { try await write(instance) }
        #expect(text.hasPrefix("unavailable"), "write \(number) on \(instance.name): \(text)")
      }
    }
    #expect(await failure { try all[0].writeUncommitted { try $0.set("a", "1") } }.hasPrefix("unavailable"))
    #expect(engine.dirty == changes)
  }

  @Test func `updates of one record on all instances share their commits`() async throws {
    let trio = try await Trio()
    let start = trio.cluster.elapsed
    let tasks = (0..<60).map { number in
      Task {
        var runs = 0
        try await trio.cluster.instances[number % 3].keyspace.records(Tally.self).update(1) { tally in
          runs += 1
          tally.count += 1
        }
        return runs
      }
    }
    for task in tasks { #expect(try await task.value <= 3) }
    // In virtual time, one commit after the other would take a second.
    #expect(trio.cluster.elapsed - start < .milliseconds(300))
    #expect(try await trio.cluster.keyspace.records(Tally.self).with(consistency: .local).get(1)?.count == 60)
  }

  @Test func `a receipt in the log settles a conflict, but a result waits for the commit`() async throws {
    let trio = try await Trio()
    var queue = CommitQueue(name: "test")
    queue.leader.observe(
      try #require(trio.cluster.world.nodes.compactMap(\.core).first { $0.isConnectedToPrimary }), assuming: .batches,
      now: 0)
    let call = queue.begin(CommitOptions(database: 0, limit: .seconds(5), durability: nil))
    queue.submit(.joinKeyQueue("k"), of: call)
    for verdict in [Verdict.conflict("k", time: nil), .applied([])] {
      _ = queue.start(call)
      queue.submit(.send(KeyChange(key: "k", action: .set("b"), condition: .equal("a")).entry), of: call)
      _ = queue.takeDepartures()
      queue.readReceipts(logEnd: 100) { _, _ in [verdict] }
      queue.release(queue.takeCaughtUp { _ in true })
      #expect(call.isRunning == !verdict.isFinal)
    }
    #expect(call.isSent && queue.keyQueues.isEmpty, "the next update of the key need not wait")

    let other = queue.begin(call.options)
    queue.submit(.send(KeyChange(key: "other", action: .delete).entry), of: other)
    for departure in queue.takeDepartures() { queue.receive(.verdicts([.wait("")], nil), for: departure.flight) }
    #expect("\(other.failure)".contains("goes first"), "waiting for the turn of another call is not a conflict")
  }

  @Test(arguments: [(20, 16), (50, 25), (500, 64)])
  func `a batch is full when half of the calls are ready, within bounds`(callCount: Int, size: Int) {
    var queue = CommitQueue(name: "test")
    let calls = (0..<callCount).map { _ in queue.begin(CommitOptions(database: 0, limit: .seconds(5), durability: nil))
    }
    for call in calls where !queue.hasFullBatch {
      queue.submit(.send(KeyChange(key: "k", action: .delete).entry), of: call)
    }
    #expect(queue.takeDepartures().map(\.batch.entries.count) == [size])
  }

  @Test func `an update that waits for a turn runs again when its key changes, but only three times`() async throws {
    var queue = CommitQueue(name: "test")
    let call = queue.begin(CommitOptions(database: 0, limit: .seconds(5), durability: nil))
    queue.submit(.joinKeyQueue("k"), of: call)
    for run in 1...4 {
      _ = queue.start(call)
      queue.submit(.send(KeyChange(key: "k", action: .set("b"), condition: .equal("a")).entry), of: call)
      #expect(queue.hasFullBatch == (run > 1), "others wait for a rerun, so it leaves at once")
      let answer = Flight.Answer.verdicts([.wait("k", value: 1)], HistoryPosition(replid: "", offset: 100))
      for departure in queue.takeDepartures() { queue.receive(answer, for: departure.flight) }
      queue.rerunAfterChanges(logEnd: 90) { _, _ in 0 }
      queue.rerunAfterChanges(logEnd: 110) { _, _ in 1 }
      #expect(!call.isRunning)
      queue.rerunAfterChanges(logEnd: 120) { _, _ in 2 }
      #expect(call.isRunning == (run < 4))
    }
    #expect(call.claimLevel == .everything)
  }

  @Test(arguments: [0, 5]) func `updates of one record on all instances commit within five runs`(lag: Int) async throws
  {
    let trio = try await Trio()
    for name in trio.cluster.nodeNames { try trio.cluster.setLag(.milliseconds(lag), of: name) }
    let tasks = (trio.cluster.instances + trio.cluster.instances).map { instance in
      Task {
        for _ in 0..<15 {
          var runs = 0
          try await instance.keyspace.records(Tally.self).update(1) { tally in
            runs += 1
            tally.count += 1
          }
          #expect(runs <= 5)
        }
      }
    }
    for task in tasks { try await task.value }
    #expect(try await trio.leader.keyspace.records(Tally.self).get(1)?.count == 90)
  }

  @Test func `in an outage, each call ends at its own deadline or when it is cancelled`() async throws {
    let trio = try await Trio()
    let left = trio.follower
    for name in trio.cluster.nodeNames where name != left.name { try trio.cluster.crash(name) }
    trio.cluster.advance(by: .seconds(3))
    let (tallies, start) = (left.keyspace.with(timeLimit: .seconds(2)).records(Tally.self), trio.cluster.elapsed)
    let tasks = (0..<8).map { _ in Task { try await tallies.update(1) { $0.count += 1 } } }
    for _ in 0..<3 { await Task.yield() }
    for cancelled in [tasks[7], tasks[0]] {
      cancelled.cancel()
      await #expect(throws: CancellationError.self) { try await cancelled.value }
    }
    #expect(trio.cluster.elapsed - start < .seconds(1.5))
    for task in tasks[1..<7] { #expect(await failure { _ = try await task.value }.hasPrefix("unavailable")) }
    #expect(trio.cluster.elapsed - start < .seconds(2.1))
  }

  @Test func `a full store only refuses what needs more memory`() async throws {
    let trio = try await Trio()
    try await trio.leader.keyspace.transaction { db in for id in 1...20 { try db.insert(Slip(id: id, seat: id)) } }
    trio.cluster.setMemory(isFull: true)
    for (id, instance) in [(1, trio.leader), (11, trio.follower)] {
      let slips = instance.keyspace.records(Slip.self)
      #expect(await failure { try await slips.insert(Slip(id: 50)) }.contains("OOM"))
      #expect(await failure { try await instance.keyspace.transaction { try $0.set("a", 1) } }.contains("OOM"))
      #expect(await failure { try await instance.keyspace.run(Bump()) }.contains("OOM"))
      #expect(try await instance.keyspace.transaction { try $0.count(of: Slip.where(\.seat == id)) } == 1)
      #expect(try await [slips.delete(id), slips.where(\.seat == id + 1).delete() == 1] == [true, true])
    }
    #expect(try await trio.leader.keyspace.records(Slip.self).with(consistency: .local).count() == 16)
  }

  @Test func `a long reply does not stay in its receipt`() async throws {
    let trio = try await Trio()
    for instance in [trio.leader, trio.follower] {
      try await instance.keyspace.set("picture", Bytes(Array(repeating: 1, count: 50_000)))
      #expect(try await instance.keyspace.run(.getdel("picture"))?.count == 50_000)
      trio.cluster.advance(by: .milliseconds(100))
      let lengths = try trio.leader.readLocally { db in
        try db.keys(pattern: "__tern:commit:*").map { try db.strlen($0) }
      }
      #expect(!lengths.isEmpty && lengths.allSatisfy { $0 < 100 })
    }
  }

  @Test func `a follower without the right to commit still writes, and uses the right when it gets it`() async throws {
    let trio = try await Trio()
    let follower = trio.follower
    trio.cluster.administer(trio.cluster.nodeNames, "ACL SETUSER default -tern.commit")
    #expect(try await follower.keyspace.increment("n") == 1)
    #expect(try await follower.keyspace.records(Tally.self).update(1) { $0.count += 1 }?.count == 1)
    #expect(await failure { try await follower.keyspace.transaction { try $0.set("n", 0) } }.contains("NOPERM"))
    trio.cluster.administer(trio.cluster.nodeNames, "ACL SETUSER default +tern.commit")
    trio.cluster.advance(by: .seconds(3))
    #expect(trio.cluster.transcript.count { $0.contains("Transactions fail") } == 1)
    trio.cluster.crashBeforeNextAcknowledgement()
    #expect(try await follower.keyspace.increment("n") == 2)
  }
}
