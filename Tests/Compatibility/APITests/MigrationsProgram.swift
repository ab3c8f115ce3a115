import Tern
import TernTesting
import Testing

/// Batches, migrations and reversible types. See `NodeProgram`.
@Suite(.timeLimit(.minutes(5))) struct MigrationsProgram {
  struct Team: Record { var id: Int }

  struct Player: Record {
    var id: Int, score: Int
    var team: Int?
    static let indexes = [reference(\.team, to: Team.self, onDelete: .setNull), index(\.score)]
  }

  struct CoachV1: Record {
    var id: Int, name: String
    static let collectionName = "coach"
  }

  struct Coach: Record, Reversible {
    var id: Int, names: [String]
    static let version = 2
    init(migrating old: CoachV1) { (id, names) = (old.id, [old.name]) }
    func reverted() -> CoachV1 { CoachV1(id: id, name: names.joined()) }
  }

  private func stream<Element: Sendable>(of element: Element) -> AsyncStream<Element> {
    AsyncStream {
      $0.yield(element)
      $0.finish()
    }
  }

  @Test func `records are changed in batches, and read as streams`() async throws {
    let node = try Node()
    let players = node.keyspace.records(Player.self)
    try node.start()
    defer { node.stop() }
    var reports: Set<RecordProgress> = []
    let report: RecordProgress.Handler = { reports.insert($0) }
    try await players.insertInBatches(
      [Player(id: 1, score: 1)], expiresIn: .seconds(3600), migration: "first", progress: report)
    check(reports.contains { $0.completed == 1 && $0.total == 1 })
    try await players.insertInBatches(stream(of: Player(id: 2, score: 2)))
    try await players.insertInBatches([3]) { id, score in Player(id: id, score: score) }
    try await players.insertInBatches(stream(of: 4)) { id, score in Player(id: id, score: score) }
    check(try await players.updateInBatches(migration: "tenfold") { $0.score *= 10 } == 4)
    check(try await players.where(\.score > 30).deleteInBatches() == 1)

    var scores: [Int] = []
    for try await player in players.order(by: \.score) { scores.append(player.score) }
    check(scores == [10, 20, 30])
    var iterator: RecordStream<Player>.AsyncIterator = players.stream().makeAsyncIterator()
    check(try await iterator.next()?.id == 1)
  }

  @Test func `transactions and migrations run once`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let store: TernKeyspace = node.keyspace
    let patient = store.with(database: 0).with(timeLimit: .seconds(60)).with(durability: .configured)
    for isFirst in [true, false] {
      check(try await store.transaction(once: "a") { db in try db.increment("runs") } == 1)
      check(
        try await store.transaction(once: "b", rememberedFor: .seconds(3600)) { db in try db.increment("runs") } == 2)
      try await patient.transaction(once: "c") {
        _ = try $0.increment("runs")
      }
      try await store.transaction(once: Partition(1)["d"]) { db in _ = try db.increment("runs") }
      check(try await store.migrate("e") { db in try db.increment("runs") } == isFirst)
      check(try await store.migrate("f") { db in try db.increment("runs") } == isFirst)
    }
    check(try await store.get("runs") == 6)
  }

  @Test func `records are summed by group, replaced and removed`() async throws {
    let node = try Node()
    let (teams, players) = (node.keyspace.records(Team.self), node.keyspace.records(Player.self))
    try node.start()
    defer { node.stop() }
    try await teams.insert(Team(id: 1))
    try await players.insert(Player(id: 1, score: 1, team: 1))
    let best = Player.where(\.score > 1)
    try await node.keyspace.transaction { db in
      try db.update(Player(id: 1, score: 5, team: 1))
      check(try db.exists(best))
    }
    check(try await node.keyspace.read { db in try db.exists(best) })
    check(try await node.keyspace.read { db in try db.sum(\.score, by: \.team, of: best) } == [1: 5])
    check(try await players.sum(\.score, by: \.team) == [1: 5])
    check(try await node.keyspace.transaction { db in try db.delete(Team(id: 1)) })
    check(try await players.sum(\.score, by: \.team) == [nil: 5])
    let error = await #expect(throws: TernError.self) {
      try await node.keyspace.transaction { db in try db.update(Team(id: 1)) }
    }
    check(error?.code == .notFound)
    check(try await players.where(\.score == 5).update { $0.score = 6 } == 1)
    check(try await players.where(\.score == 5).delete() == 0)
    check(try await players.delete(1))
  }

  @Test func `a reversible type keeps its old form until its version is final`() async throws {
    let node = try Node()
    let coaches = node.keyspace.records(Coach.self)
    try node.start()
    defer { node.stop() }
    try await coaches.insert(Coach(migrating: CoachV1(id: 1, name: "Ada")))
    let error = await #expect(throws: TernError.self) { try await coaches.update(1) { $0.names.append("King") } }
    check(error?.code == .notFinal)
    try await coaches.finalizeVersion(1, force: true)
    check(try await coaches.storedVersion() == 1)
    try await coaches.finalizeVersion()
    check(try await coaches.storedVersion() == 2)
  }

  static func deploy(on cluster: SimulatedCluster) throws {
    try cluster.deploy(SimulatedProgram(records: [CoachV1.self]))
    try cluster.deploy(SimulatedProgram(records: [Coach.self], commands: []))
    for instance in cluster.instances where instance.declares(Coach.self) { let _: Node.Health = try instance.health }
  }

  static func switchAndReturn(_ mirror: Node.Mirror, _ status: Node.Mirror.Status) async throws {
    let _: ([String], String?, String?) = (status.obstacles, status.dataLoss, status.switchSnapshot)
    let _: Node.Mirror.Switch = try await mirror.switchOver(force: true)
    let _: Duration = try await mirror.returnHere(holding: .seconds(1), acceptingLoss: true)
  }
}
