import TernEngine
import TernNode
import TernSimulation
import Testing

@testable import Tern
@testable import TernServices
@testable import TernTesting

/// Brings three instances to the moment at which one condition of a shortcut matters. Each race returns whether the
/// calls have kept their promise.
struct ShortcutRaces {
  /// The shortcuts of a linearizable read.
  enum Way: CaseIterable { case get, page, closure }

  enum Race: CaseIterable {
    case uncommittedWrite(Way), prolongedRecord(Way), leadersClockIsAhead(Way), unknownOutcome(Way)
    case openQuestion, commandAboutNode, commandAfterUnknownOutcome
    case readOnIsolatedLeader, outdatedValue
    case changedCounter, undoneSkip, unleasedID
    case expiredKey, fullMemory
    case sessionInUse, invalidatedTag, releasedLock

    static var allCases: [Race] {
      let reads: [(Way) -> Race] = [uncommittedWrite, prolongedRecord, leadersClockIsAhead, unknownOutcome]
      let others: [Race] = [
        .openQuestion, .commandAboutNode, .commandAfterUnknownOutcome, .readOnIsolatedLeader, .outdatedValue,
        .changedCounter,
        .undoneSkip, .unleasedID, .expiredKey, .fullMemory, .sessionInUse, .invalidatedTag, .releasedLock,
      ]
      return reads.flatMap { Way.allCases.map($0) } + others
    }
  }

  private let cluster: SimulatedCluster
  private let leader: SimulatedInstance
  private let follower: SimulatedInstance
  private let other: SimulatedInstance

  init(seed: UInt64) async throws {
    let cluster = SimulatedCluster(seed: seed, instances: 3)
    self.cluster = cluster
    for name in cluster.nodeNames { try cluster.setLag(.zero, of: name) }
    try await cluster.keyspace.records(Slip.self).insert(Slip(id: 1, seat: 1))
    leader = try #require(cluster.instances.first { $0.isLeader })
    follower = try #require(cluster.instances.first { !$0.isLeader })
    other = try #require(cluster.instances.last { !$0.isLeader })
  }

  func keepsPromise(in race: Race) async throws -> Bool {
    switch race {
    case .uncommittedWrite(let way): try await uncommittedWrite(way)
    case .prolongedRecord(let way): try await prolongedRecord(way)
    case .leadersClockIsAhead(let way): try await leadersClockIsAhead(way)
    case .unknownOutcome(let way): try await unknownOutcome(way)
    case .openQuestion: try await openQuestion()
    case .commandAboutNode: try await commandAboutNode()
    case .commandAfterUnknownOutcome: try await commandAfterUnknownOutcome()
    case .readOnIsolatedLeader: try await readOnIsolatedLeader()
    case .changedCounter: try await clientTakesSkippedID(isUndone: false)
    case .undoneSkip: try await clientTakesSkippedID(isUndone: true)
    case .unleasedID: try await unleasedID()
    case .outdatedValue: try await outdatedValue()
    case .expiredKey: try await expiredKey()
    case .fullMemory: fullMemory()
    case .sessionInUse: try await sessionInUse()
    case .invalidatedTag: try await invalidatedTag()
    case .releasedLock: try await releasedLock()
    }
  }

  private func seat(on instance: SimulatedInstance, by way: Way) async throws -> Int? {
    let slips = instance.keyspace.records(Slip.self)
    return switch way {
    case .get: try await slips.get(1)?.seat
    case .page: try await slips.order(by: \.seat).page(1).first?.seat
    case .closure: try await instance.keyspace.read { try $0.get(Slip.self, id: 1)?.seat }
    }
  }

  /// Starts a write on the leader, and lets no time pass. Returns the leader's time of day.
  @discardableResult
  private func beginUpsert(seat: Int, expiresIn lifetime: Duration? = nil) throws -> Int64 {
    let time = try cluster.world.perform(in: try cluster.running(leader.name)) { core, now in
      try core.transact(writes: true, isUndoable: true, awaitsQuorum: true, now: now) { engine in
        try Writer(engine, 0, coder: cluster.coder).upsert(Slip(id: 1, seat: seat), expiresIn: lifetime)
        return now
      }
    }
    return try #require(time)
  }

  private func delayFollowers(by lag: Duration) throws {
    for instance in [follower, other] { try cluster.setLag(lag, of: instance.name) }
  }

  // MARK: reads

  /// Only one of two lease holders has received a write. Once it has returned the new value, the second holder must not
  /// return the old value.
  private func uncommittedWrite(_ way: Way) async throws -> Bool {
    try cluster.awaitReadLeases()
    try cluster.isolate(other.name)
    try beginUpsert(seat: 2)
    cluster.advance(by: .milliseconds(20))
    try #require(other.holdsReadLease)
    try #require(try await seat(on: follower, by: way) == 2)
    cluster.commandLimit = .milliseconds(100)
    return (try? await seat(on: other, by: way)) != 1
  }

  /// The leader removes a lifetime just before its end, and a holder gets that write after it.
  private func prolongedRecord(_ way: Way) async throws -> Bool {
    try cluster.awaitReadLeases()
    try beginUpsert(seat: 1, expiresIn: .milliseconds(60))
    cluster.advance(by: .milliseconds(50))
    try cluster.setLag(.milliseconds(60), of: follower.name)
    try beginUpsert(seat: 1)
    cluster.advance(by: .milliseconds(25))
    try #require(follower.holdsReadLease)
    return try await seat(on: follower, by: way) == 1
  }

  /// The leader's clock is set forward by less than a holder can measure, so a record expires there first.
  private func leadersClockIsAhead(_ way: Way) async throws -> Bool {
    try delayFollowers(by: .milliseconds(12))
    try cluster.moveClock(of: leader.name, by: .milliseconds(10))
    cluster.advance(by: .milliseconds(500))
    try cluster.awaitReadLeases()
    try beginUpsert(seat: 1, expiresIn: .milliseconds(100))
    cluster.advance(by: .milliseconds(104))
    try #require(follower.holdsReadLease)
    return try await seat(on: follower, by: way) == nil
  }

  /// A caller reads to find out whether its write, which is still under way, was applied.
  private func unknownOutcome(_ way: Way) async throws -> Bool {
    try #require(try await seat(on: leader, by: way) == 1)
    try delayFollowers(by: .milliseconds(60))
    let slips = leader.keyspace.with(timeLimit: .milliseconds(10)).records(Slip.self)
    let error = await #expect(throws: TernError.self) { try await slips.upsert(Slip(id: 1, seat: 2)) }
    try #require(error?.isOutcomeUnknown == true)
    return try await seat(on: leader, by: way) == 2
  }

  /// A write is acknowledged while the answer to an earlier read's question is on its way.
  private func openQuestion() async throws -> Bool {
    cluster.administer(cluster.nodeNames, "CONFIG SET tern-read-leases no")
    try #require(try await seat(on: follower, by: .closure) == 1)
    try cluster.setLag(.milliseconds(100), of: follower.name)
    let earlier = try? await follower.keyspace.with(timeLimit: .milliseconds(10)).read { $0.exists("any") }
    try #require(earlier == nil)
    try await leader.keyspace.records(Slip.self).upsert(Slip(id: 1, seat: 2))
    return try await seat(on: follower, by: .closure) == 2
  }

  // MARK: commands for the leader

  private func commandAboutNode() async throws -> Bool {
    try cluster.awaitReadLeases()
    let info = try? await follower.keyspace.run(.command("INFO", "replication")).bytes?.as(String.self)
    return info?.contains("connected_slaves:2") == true
  }

  /// A command that reads must not hide a write that is under way, even in a copy whose writes do not wait.
  private func commandAfterUnknownOutcome() async throws -> Bool {
    try #require(try await seat(on: leader, by: .closure) == 1)
    try delayFollowers(by: .milliseconds(60))
    let error = await #expect(throws: TernError.self) {
      try await leader.keyspace.with(timeLimit: .milliseconds(10)).run(.incr("count"))
    }
    try #require(error?.isOutcomeUnknown == true)
    try await leader.keyspace.with(durability: .async).run(.command("EXISTS", "any"))
    return try await leader.keyspace.read { $0.exists("count") }
  }

  // MARK: writes

  private func readOnIsolatedLeader() async throws -> Bool {
    try cluster.isolate(leader.name)
    try beginUpsert(seat: 2)
    cluster.commandLimit = .milliseconds(100)
    return (try? await leader.keyspace.transaction { try $0.get(Slip.self, id: 1)?.seat }) != 2
  }

  /// Has the leader apply an entry with the id 3, which skips the id 2.
  private func skipID(isUndone: Bool = false) throws {
    struct Undo: Error {}
    let core = try #require(try cluster.running(leader.name).core)
    do {
      try leader.writeUncommitted { db in
        Referee.of(core).sequences.markUsed(IDUse(counter: "tern:ids:slip", last: 3, source: .lease(step: 3)), in: db)
        if isUndone { throw Undo() }
      }
    } catch is Undo {}
  }

  /// A follower has chosen the id 2. Before its entry arrives, the counter goes back to 1, and a client takes that id.
  private func clientTakesSkippedID(isUndone: Bool) async throws -> Bool {
    try cluster.awaitReadLeases()
    let slip = try await follower.keyspace.records(Slip.self).insert { id in
      guard id == 2 else { return Slip(id: id) }
      try skipID(isUndone: isUndone)
      try leader.writeUncommitted { db in
        try db.set("tern:ids:slip", 1)
        try db.increment("tern:ids:slip", by: isUndone ? 2 : 1)
      }
      return Slip(id: id)
    }
    return slip.id != 2
  }

  /// The id 3 has returned, and a follower without a lease still has the counter at 1.
  private func unleasedID() async throws -> Bool {
    try cluster.setLag(.milliseconds(300), of: follower.name)
    cluster.advance(by: .seconds(1))
    try skipID()
    return try await follower.keyspace.records(Slip.self).insert { Slip(id: $0) }.id > 3
  }

  /// An update begins with the value in a follower's newest snapshot, which lacks the previous update.
  private func outdatedValue() async throws -> Bool {
    try #require(try await follower.keyspace.with(consistency: .local).read { try $0.get(Slip.self, id: 1) } != nil)
    try cluster.setLag(.milliseconds(100), of: follower.name)
    try await leader.keyspace.records(Slip.self).update(1) { $0.seat += 1 }
    try #require(follower.keyspace.instance?.newestSnapshot != nil)
    return try await follower.keyspace.records(Slip.self).update(1) { $0.seat += 1 }?.seat == 3
  }

  // MARK: single operations

  /// A follower keeps an expired key until its leader removes it.
  private func expiredKey() async throws -> Bool {
    try await leader.keyspace.set("key", 1, expiresIn: .milliseconds(100))
    cluster.advance(by: .milliseconds(20))
    try #require(try follower.getAlone("key") == 1)
    try cluster.setLag(.milliseconds(200), of: follower.name)
    cluster.advance(by: .milliseconds(120))
    return try follower.getAlone("key") == nil
  }

  private func fullMemory() -> Bool {
    cluster.setMemory(isFull: true)
    return (try? leader.setAlone("key", to: 1)) == nil
  }

  // MARK: services

  private func sessionInUse() async throws -> Bool {
    let services = cluster.instances.map { Services($0.keyspace) }
    let sessions = services[0].sessions("web", of: Int.self, lifetime: .milliseconds(500))
    let id = try await sessions.begin(1)
    cluster.advance(by: .milliseconds(300))
    try #require(try await sessions.use(id) == 1)
    cluster.advance(by: .milliseconds(300))
    return try await sessions.use(id) == 1
  }

  private func invalidatedTag() async throws -> Bool {
    let prices = Services(leader.keyspace).cache("prices", of: Int.self, lifetime: .seconds(3600))
    try #require(try await prices.value(for: "pen", tags: ["shop"]) { 1 } == 1)
    try await prices.invalidate(tag: "shop")
    return try await prices.value(for: "pen", tags: ["shop"]) { 2 } == 2
  }

  /// A follower's own data still show the holder of a lock that is free.
  private func releasedLock() async throws -> Bool {
    let services = Services(follower.keyspace)
    try await Services(leader.keyspace).withLock("report") { _ in
      cluster.advance(by: .milliseconds(20))
      try cluster.setLag(.milliseconds(100), of: follower.name)
    }
    return (try? await services.withLock("report", waiting: .zero) { _ in true }) == true
  }
}
