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
  static let roundTrip: Int64 = 20
  let cluster = SimulatedCluster(seed: 1, instances: 3)
  let leader: SimulatedInstance, follower: SimulatedInstance, third: SimulatedInstance

  init() async throws {
    cluster.world.faults.latency = Self.roundTrip / 2...Self.roundTrip / 2
    cluster.world.faults.diskLatency = 0...0
    cluster.register(Raise.self)
    for instance in cluster.instances {
      try cluster.setLag(.zero, of: instance.name)
      _ = (Services(instance), instance.collection(Note.self))
    }
    for (id, instance) in zip(1..., cluster.instances) { try await instance.collection(Note.self).insert(Note(id: id)) }
    let holders = try cluster.awaitReadLeases()
    let leading = cluster.instances.first { $0.isLeader }
    (leader, follower, third) = (try #require(leading), holders[0], holders[1])
    _ = try await leader.collection(Note.self).get(1, .leader)
  }

  /// From now on, the end of the log is always uncommitted.
  func keepWriting() { if let node = cluster.leadingNode { Self.keepWriting(on: node, in: cluster.world) } }

  private static func keepWriting(on node: SimulatedNode, in world: World) {
    _ = try? world.perform(in: node) { core, now in
      try core.transact(writes: true, isUndoable: false, awaitsQuorum: true, now: now) {
        try Writer($0, 0, coder: JSONValueCoder()).increment("other")
      }
    }
    world.after(7) { keepWriting(on: node, in: $0) }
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
  fileprivate var notes: RecordCollection<Note> { collection(Note.self) }
  fileprivate var limiter: TernServices.RateLimiter { Services(self).rateLimiter("api", .slidingWindow(1000, per: .seconds(60))) }
  fileprivate var sessions: Sessions<Int> { Services(self).sessions("web", of: Int.self) }
}

@Suite(.timeLimit(.minutes(5))) struct RoundTripTests {
  @Test(arguments: [false, true]) func `reads take none, and a whole request only that of its limiter`(isLimited: Bool) async throws {
    let zones = try await Zones()
    let id = try await zones.leader.sessions.begin(7)
    try await zones.leader.transaction { try $0.set("k", "v") }
    zones.keepWriting()
    let reads: KeyValuePairs<String, (SimulatedInstance) async throws -> Bool> = [
      "get": { try await $0.notes.get(1, .leader) != nil },
      "page": { try await $0.notes.where(\.count == 0).page(2, .leader).first != nil },
      "closure": { try await $0.read(.leader) { try $0.get(Note.self, id: 2) != nil && $0.exists("k") } },
      "GET": { try zones.cluster.running($0.name).ask(Array("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n".utf8), replies: 1)?.first?.text == "v" },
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
      for note in 1...3 { _ = try await instance.notes.get(note, .leader) }
      return nil
    }
    #expect(request == [0, 1])
  }

  @Test(arguments: [false, true]) func `a write takes one on the leader and two on a follower, and a cache miss twice that`(isBusy: Bool)
    async throws
  {
    let zones = try await Zones()
    if isBusy { zones.keepWriting() }
    var ids: [Int] = []
    let inserts = try await zones.counts { ids.append(try await $0.notes.insert { Note(id: $0) }.id) }
    #expect(inserts == [1, 2] && ids == Array(4...9), "\(inserts) \(ids)")
    let updates = try await zones.counts { try await $0.notes.update(1) { $0.count += 1 } }
    let deletes = try await zones.counts { try await $0.notes.delete(ids.removeLast()) }
    let transactions = try await zones.counts { try await $0.transaction { try $0.update(Note.self, id: 2) { $0.count += 1 } } }
    #expect([updates, deletes, transactions] == [[1, 2], [1, 2], [1, 2]])
    func cached(_ key: Int64, on instance: SimulatedInstance) async throws -> Int {
      try await Services(instance).cache("c", of: Int.self, lifetime: .seconds(60)).value(for: "\(key)", tags: ["t"]) { 1 }
    }
    let misses = try await zones.counts { try await cached(zones.cluster.world.now, on: $0) }
    _ = try await cached(0, on: zones.third)
    let hits = try await zones.counts { try await cached(0, on: $0) }
    #expect([misses, hits] == [[2, 4], [0, 0]])
    #expect(try zones.leader.command("KEYS", "*held*").elements?.count == 0)
    #expect(zones.follower.holdsReadLease)
  }

  @Test(arguments: [(counter: 4, ids: [4, 5]), (counter: 0, ids: [4, 1])])
  func `a wrong guess of an id costs no more than asking for it`(counter: Int, ids expected: [Int]) async throws {
    let zones = try await Zones()
    try await zones.follower.notes.delete(1)
    var ids: [Int] = []
    let trips = try await zones.trips {
      try await zones.follower.notes.insert { id in
        if ids.isEmpty { try zones.cluster.running(zones.leader.name).take(["SET", "tern:ids:note", "\(counter)"]) }
        ids.append(id)
        return Note(id: id)
      }
    }
    #expect(trips == 3 && ids == expected && zones.follower.holdsReadLease, "\(trips) \(ids)")
  }

  @Test(arguments: [Dialect.batches, .singleCommits, .plainCommands])
  func `the next leader does not store a guessed id that was used meanwhile`(dialect: Dialect) async throws {
    let zones = try await Zones()
    zones.cluster.deployments.firstDialect = dialect
    let note = try await zones.follower.notes.insert { id in
      if id == 4 {
        try zones.leader.leader().run(.command("INCR", "tern:ids:note"))
        try zones.cluster.crash(zones.leader.name)
        zones.cluster.advance(by: .seconds(5))
      }
      return Note(id: id)
    }
    #expect(note.id == 5)
  }

  @Test func `ids are guessed only by lone inserts, and while others take few`() {
    var guesses = IDGuesses()
    func insert(stored: Int, at now: Int64) -> Int? {
      defer { guesses.endInsert("n") }
      return guesses.beginInsert("n") ? guesses.guess("n", stored: stored, now: now) : nil
    }
    let own = (0..<100).map { insert(stored: $0, at: 0) }
    #expect(own == Array(1...100))
    let steps: [(Int, Int64)] = [(103, 10), (1127, 20), (1127, 1000), (1127, 2020), (.max, 9000), (.min, 20_000)]
    let shared = steps.map { insert(stored: $0.0, at: $0.1) }
    #expect(shared == [104, nil, nil, 1128, nil, Int.min + 1])
    _ = guesses.beginInsert("n")
    #expect(insert(stored: .min, at: 90_000) == nil)
  }

  @Test func `rate limits and renewals of sessions leave the leases on`() async throws {
    let zones = try await Zones()
    let all = [zones.leader, zones.follower].map { ($0.limiter, Services($0).sessions("short", of: Int.self, lifetime: .seconds(1))) }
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
      { try zones.leader.write { try $0.increment("level") } }, { try zones.leader.incr("level") }, { try zones.leader.run(Raise()) },
    ]
    for eager in [zones.leader, zones.third].map({ $0.leader(durability: .async) }) {
      writes.append { try await eager.increment("level") }
      writes.append { try eager.run(Raise()) }
      writes.append { try await eager.transaction { try $0.increment("level") } }
      writes.append { try await eager.collection(Note.self).update(1) { $0.count += 1 } }
    }
    func level(in db: borrowing Reader) throws -> Int { try (db.get("level", as: Int.self) ?? 0) + (db.get(Note.self, id: 1)?.count ?? 0) }
    for (number, write) in writes.enumerated() {
      try zones.cluster.awaitReadLeases()
      // The write reaches it after an answer could reach the writer.
      try zones.cluster.setLag(.milliseconds(8), of: zones.follower.name)
      for turn in 1...2 {
        _ = try await write()
        let found = try await zones.follower.read(.leader, level)
        #expect(found == 2 * number + turn)
      }
      try zones.cluster.setLag(.zero, of: zones.follower.name)
    }
  }
}
