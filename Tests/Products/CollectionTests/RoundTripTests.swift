import TernEngine
import TernNode
import TernServices
import TernSimulation
import TernWire
import Testing

@testable import Tern
@testable import TernTesting

private struct Note: Record {
  static let indexes = [index(\.count)]
  var id: Int, count: Int = 0
}

private struct Raise: CustomCommand {
  static let name = "TEST.RAISE"
  func run(_ db: borrowing Writer) throws -> Int { try db.increment("level") }
}

/// Three instances with read leases, in which only the network takes time.
private struct Zones {
  typealias Write = (borrowing Writer) throws -> Void
  static let roundTrip: Int64 = 20
  let cluster = SimulatedCluster(seed: 1, instances: 3)
  let leader: SimulatedInstance, follower: SimulatedInstance, third: SimulatedInstance

  init() async throws {
    cluster.world.faults.latency = Self.roundTrip / 2...Self.roundTrip / 2
    cluster.world.faults.diskLatency = 0...0
    cluster.register(Raise.self)
    for instance in cluster.instances {
      try cluster.setLag(.zero, of: instance.name)
      _ = (Services(instance.keyspace), instance.keyspace.records(Note.self))
    }
    for (id, instance) in zip(1..., cluster.instances) {
      try await instance.keyspace.records(Note.self).insert(Note(id: id))
    }
    let holders = try cluster.awaitReadLeases()
    let leading = cluster.instances.first { $0.isLeader }
    (leader, follower, third) = (try #require(leading), holders[0], holders[1])
    _ = try await leader.keyspace.records(Note.self).get(1)
  }

  /// From now on, the end of the log is always uncommitted.
  func keepWriting(_ write: @escaping Write = { try $0.increment("other") }) {
    if let node = cluster.leadingNode { Self.keepWriting(write, on: node, in: cluster.world) }
  }

  private static func keepWriting(_ write: @escaping Write, on node: SimulatedNode, in world: World) {
    _ = try? world.perform(in: node) { core, now in
      try core.transact(writes: true, isUndoable: false, awaitsQuorum: true, now: now) {
        try write(Writer($0, 0, coder: JSONValueCoder()))
      }
    }
    world.after(7) { keepWriting(write, on: node, in: $0) }
  }

  /// A wait of more than a quarter of a round trip counts as a whole one.
  func trips(of call: () async throws -> Void) async rethrows -> Int64 {
    let start = cluster.world.now
    try await call()
    return (cluster.world.now - start + Self.roundTrip * 3 / 4 - 1) / Self.roundTrip
  }

  /// The most of three calls, on the leader and on a follower.
  func counts(besideLimiter: Bool = false, _ call: (SimulatedInstance) async throws -> Any?) async throws -> [Int64] {
    var counts: [Int64] = [0, 0]
    for turn in 0..<6 {
      cluster.advance(by: .milliseconds(33))
      if besideLimiter { for instance in [third, leader] { _ = try await instance.limiter.take("other") } }
      let count = try await trips { _ = try await call(turn < 3 ? leader : follower) }
      counts[turn / 3] = max(counts[turn / 3], count)
    }
    return counts
  }
}

extension SimulatedInstance {
  fileprivate var notes: TernRecords<Note> { keyspace.records(Note.self) }
  fileprivate var limiter: TernServices.RateLimiter {
    Services(keyspace).rateLimiter("api", .slidingWindow(1000, per: .seconds(60)))
  }
  fileprivate var sessions: Sessions<Int> { Services(keyspace).sessions("web", of: Int.self) }
}

@Suite(.timeLimit(.minutes(5))) struct RoundTripTests {
  @Test(arguments: [false, true]) func `reads take none, and a whole request only that of its limiter`(isLimited: Bool)
    async throws
  {
    let zones = try await Zones()
    let id = try await zones.leader.sessions.begin(7)
    try await zones.leader.keyspace.transaction { try $0.set("k", "v") }
    zones.keepWriting()
    let reads: KeyValuePairs<String, (SimulatedInstance) async throws -> Bool> = [
      "get": { try await $0.notes.get(1) != nil },
      "page": { try await $0.notes.where(\.count == 0).page(2).first != nil },
      "closure": { try await $0.keyspace.read { try $0.get(Note.self, id: 2) != nil && $0.exists("k") } },
      "GET": {
        try zones.cluster.running($0.name).ask(Array("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n".utf8), replies: 1)?.first?.text
          == "v"
      },
      "session": { try await $0.sessions.use(id) == 7 },
    ]
    for (name, read) in reads {
      // The first GET on a node begins the recording of changed keys, and waits once.
      if name == "GET" { _ = try await (read(zones.leader), read(zones.follower)) }
      let counts = try await zones.counts(besideLimiter: isLimited) { instance in
        try await read(instance) ? nil : Issue.record("\(name) has a wrong result")
      }
      #expect(counts == [0, 0], "\(name)")
    }
    let request = try await zones.counts(besideLimiter: isLimited) { instance in
      _ = try await (instance.limiter.take("ada"), instance.sessions.use(id))
      for note in 1...3 { _ = try await instance.notes.get(note) }
      return nil
    }
    #expect(request == [0, 1])
  }

  @Test(arguments: [false, true])
  func `a write takes one on the leader and two on a follower, and a cache miss twice that`(isBusy: Bool)
    async throws
  {
    let zones = try await Zones()
    if isBusy { zones.keepWriting() }
    var ids: [Int] = []
    let inserts = try await zones.counts { ids.append(try await $0.notes.insert { Note(id: $0) }.id) }
    #expect(inserts == [1, 2] && ids == Array(4...9), "\(inserts) \(ids)")
    let updates = try await zones.counts { try await $0.notes.update(1) { $0.count += 1 } }
    let deletes = try await zones.counts { try await $0.notes.delete(ids.removeLast()) }
    let transactions = try await zones.counts {
      try await $0.keyspace.transaction { try $0.update(Note.self, id: 2) { $0.count += 1 } }
    }
    #expect([updates, deletes, transactions] == [[1, 2], [1, 2], [1, 2]])
    func cached(_ key: Int64, on instance: SimulatedInstance) async throws -> Int {
      try await Services(instance.keyspace).cache("c", of: Int.self, lifetime: .seconds(60)).value(
        for: "\(key)", tags: ["t"]
      ) {
        1
      }
    }
    let misses = try await zones.counts { try await cached(zones.cluster.world.now, on: $0) }
    _ = try await cached(0, on: zones.third)
    let hits = try await zones.counts { try await cached(0, on: $0) }
    #expect([misses, hits] == [[2, 4], [0, 0]])
    #expect(try zones.leader.readLocally { try $0.command("KEYS", "*held*") }.elements?.count == 0)
    #expect(zones.follower.holdsReadLease)
  }

  @Test(arguments: [true, false])
  func `beside other inserts, new ids cost a follower no round trip, or one without its lease`(
    hasLease: Bool
  ) async throws {
    let zones = try await Zones()
    if !hasLease { zones.cluster.administer(zones.cluster.nodeNames, "CONFIG SET tern-read-leases no") }
    zones.keepWriting { db in
      try db.enqueue(Letter(text: "\(try db.insert(Note.self) { Note(id: $0) }.id)"))
    }
    var runs = 0
    func transfer(on instance: SimulatedInstance) async throws {
      try await instance.keyspace.transaction { db in
        runs += 1
        try db.enqueue(Letter(text: "\(try db.insert(Note.self) { Note(id: $0) }.id)"))
      }
    }
    // The first collisions tell the instances of each other.
    for _ in 0..<2 { try await transfer(on: zones.follower) }
    runs = 0
    let transfers = try await zones.counts { try await transfer(on: $0) }
    let inserts = try await zones.counts { try await $0.notes.insert { Note(id: $0) } }
    #expect([transfers, inserts] == (hasLease ? [[1, 2], [1, 2]] : [[1, 3], [1, 3]]))
    #expect(runs == (hasLease ? 6 : 9))
  }

  @Test @MainActor func `a closure that runs again keeps its ids, and one that throws leaves no gap`() async throws {
    struct Refusal: Error {}
    let zones = try await Zones()
    var seen: [[Int]] = []
    // The leader's closure runs first, so the follower's has a conflict. The insert takes the next id meanwhile.
    let rivals = MainQueue.task {
      _ = try await zones.leader.keyspace.transaction { try $0.update(Note.self, id: 1) { $0.count += 1 } }
    }
    let rerun = MainQueue.task {
      try await zones.follower.keyspace.transaction { db in
        try db.update(Note.self, id: 1) { $0.count += 1 }
        seen.append(try (0...seen.count).map { _ in try db.insert(Note.self) { Note(id: $0) }.id })
      }
    }
    let insert = MainQueue.task { _ = try await zones.follower.notes.insert { Note(id: $0) } }
    for task in [rivals, rerun, insert] { try await task.value }
    #expect(seen == [[4], [4, 6]])
    await #expect(throws: Refusal.self) { try await zones.follower.notes.insert { _ in throw Refusal() } }
    #expect(try await zones.follower.notes.insert { Note(id: $0) }.id == 7)
  }

  @Test(arguments: [(counter: 4, ids: [4, 5]), (counter: 0, ids: [4, 1])])
  func `a wrong guess of an id costs no more than asking for it`(counter: Int, ids expected: [Int]) async throws {
    let zones = try await Zones()
    zones.cluster.administer([zones.follower.name], "CONFIG SET tern-read-leases no")
    try await zones.follower.notes.delete(1)
    var ids: [Int] = []
    let trips = try await zones.trips {
      try await zones.follower.notes.insert { id in
        if ids.isEmpty {
          let leader = try zones.cluster.running(zones.leader.name)
          leader.core?.engine.derived.checks.isSuspended = true
          leader.take(["SET", "tern:ids:note", "\(counter)"])
          leader.core?.engine.derived.checks.isSuspended = false
        }
        ids.append(id)
        return Note(id: id)
      }
    }
    #expect(trips == 3 && ids == expected, "\(trips) \(ids)")
  }

  @Test(arguments: [Dialect.batches, .plainCommands])
  func `the next leader does not store a guessed id that was used meanwhile`(dialect: Dialect) async throws {
    let zones = try await Zones()
    zones.cluster.deployments.firstDialect = dialect
    let note = try await zones.follower.notes.insert { id in
      if id == 4 {
        try zones.cluster.writeAndWait { try $0.command("INCR", "tern:ids:note") }
        try zones.cluster.crash(zones.leader.name)
        zones.cluster.advance(by: .seconds(5))
      }
      return Note(id: id)
    }
    #expect(note.id > 4)
  }

  @Test func `rate limits and renewals of sessions leave the leases on`() async throws {
    let zones = try await Zones()
    let all = [zones.leader, zones.follower].map {
      ($0.limiter, Services($0.keyspace).sessions("short", of: Int.self, lifetime: .seconds(1)))
    }
    let id = try await all[0].1.begin(7)
    for (limiter, sessions) in (0..<8).map({ all[$0 % 2] }) {
      #expect(try await limiter.take("ada").isAllowed)
      #expect(try await sessions.use(id) == 7)
      zones.cluster.advance(by: .milliseconds(300))
      #expect(zones.follower.holdsReadLease && zones.third.holdsReadLease)
    }
  }

  @Test func `a holder reads each kind of write that has returned before its commit`() async throws {
    let zones = try await Zones()
    var writes: [() async throws -> Any?] = [
      { try zones.leader.writeUncommitted { try $0.increment("level") } },
      { try zones.leader.writeUncommitted { try $0.incr("level") } },
      { try zones.leader.writeUncommitted { try $0.run(Raise()) } },
    ]
    for eager in [zones.leader, zones.third].map({ $0.keyspace.with(durability: .async) }) {
      writes.append { try await eager.increment("level") }
      writes.append { try await eager.run(Raise()) }
      writes.append { try await eager.transaction { try $0.increment("level") } }
      writes.append { try await eager.records(Note.self).update(1) { $0.count += 1 } }
    }
    func level(in db: borrowing Reader) throws -> Int {
      try (db.get("level", as: Int.self) ?? 0) + (db.get(Note.self, id: 1)?.count ?? 0)
    }
    for (number, write) in writes.enumerated() {
      try zones.cluster.awaitReadLeases()
      // The write reaches it after an answer could reach the writer.
      try zones.cluster.setLag(.milliseconds(8), of: zones.follower.name)
      for turn in 1...2 {
        _ = try await write()
        let found = try await zones.follower.keyspace.read(level)
        #expect(found == 2 * number + turn)
      }
      try zones.cluster.setLag(.zero, of: zones.follower.name)
    }
  }
}
