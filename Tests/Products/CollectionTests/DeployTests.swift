import Tern
import TernTesting
import TernWire
import TestSupport
import Testing

private struct Board: Record { var id: Int }

/// One version of a card. The points of all cards add up to the key `total`.
private protocol Card: Record where ID == Int {
  init(id: Int, board: Int, label: String, weight: Int)
  var weight: Int { get set }
}

extension Card {
  fileprivate static func total(_ db: borrowing Writer) throws -> Int {
    try db.all(Self.where(.all)).reduce(0) { $0 + $1.weight }
  }

  /// Changes that leave the total as it is.
  @MainActor fileprivate static func touch(
    on instance: SimulatedInstance, kind: Int, board: Int, id: Int, label: String
  ) async throws {
    let (cards, weightless) = (
      instance.keyspace.records(Self.self), Self(id: 12 + id % 4, board: board, label: label, weight: 0)
    )
    switch kind {
    case 0: try await cards.insert(weightless)
    case 1: try await cards.upsert(weightless, expiresIn: .seconds(1))
    case 2: try await cards.delete(weightless.id)
    default: try await cards.update(id) { $0 = Self(id: id, board: board, label: label, weight: $0.weight) }
    }
  }

  /// Deletes a board, or changes or adds a card, perhaps on a missing board.
  fileprivate static func change(_ db: borrowing Writer, kind: Int, board: Int, id: Int, label: String) throws {
    if kind == 0 {
      let before = try total(db)
      try db.delete(Board.self, id: board)
      try db.increment("total", by: try total(db) - before)
    } else if try db.update(Self.self, id: id, { $0.weight += 1 }) != nil {
      try db.increment("total")
    } else {
      if kind > 1 { try db.upsert(Board(id: board)) }
      try db.insert(Self(id: id, board: board, label: label, weight: 5))
      try db.increment("total", by: 5)
    }
  }
}

private struct FirstCard: Card {
  static let collectionName = "card"
  static let indexes = [reference(\.board, to: Board.self, onDelete: .cascade), unique(\.label)]
  var id: Int, board: Int, label: String, weight: Int
}

private struct RenamedCard: Card {
  static let collectionName = "card"
  static let indexes = [reference(\.board, to: Board.self, onDelete: .cascade), unique(\.title)]
  enum CodingKeys: String, CodingKey {
    case id, board, weight
    case title = "label"
  }
  var id: Int, board: Int, title: String, weight: Int
  init(id: Int, board: Int, label: String, weight: Int) {
    (self.id, self.board, title, self.weight) = (id, board, label, weight)
  }
}

private struct SplitCard: Card, Versioned {
  static let collectionName = "card"
  static let version = 2
  static let indexes = [reference(\.board, to: Board.self, onDelete: .cascade), unique(\.title)]
  var id: Int, board: Int, title: String, parts: [Int]
  var weight: Int {
    get { parts.reduce(0, +) }
    set { parts = [newValue] }
  }
  init(id: Int, board: Int, label: String, weight: Int) {
    (self.id, self.board, title, parts) = (id, board, label, [weight])
  }
  init(migrating old: RenamedCard) { self.init(id: old.id, board: old.board, label: old.title, weight: old.weight) }
}

private struct Weigh<Version: Card>: CustomCommand {
  static var name: String { "CARDS.WEIGH" }
  func run(_ db: borrowing Writer) throws -> Int { try Version.total(db) }
}

@MainActor private final class Rollout {
  let cluster: SimulatedCluster
  var random: SplitMix64
  var versions: [any Card.Type] = []
  var violations: [String] = []
  var (commits, refusals) = (0, 0)

  init(seed: UInt64) {
    cluster = SimulatedCluster(seed: seed, instances: 3)
    cluster.commandLimit = .seconds(120)
    random = SplitMix64(seed: seed)
    versions = [FirstCard.self, FirstCard.self, FirstCard.self]
    for instance in cluster.instances { declare(FirstCard.self, on: instance) }
  }

  func draw(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }

  func declare<Version: Card>(_ version: Version.Type, on instance: SimulatedInstance) {
    _ = (instance.keyspace.records(Board.self), instance.keyspace.records(version))
    instance.keyspace.register(Weigh<Version>.self)
  }

  func deploy(_ version: any Card.Type, to number: Int) throws {
    try cluster.deploy(SimulatedProgram(), to: cluster.nodeNames[number])
    declare(version, on: cluster.instances[number])
    versions[number] = version
  }

  func request(on number: Int) async throws {
    let (version, kind, board, id, label) = (versions[number], draw(8), draw(3), draw(12), "\(draw(16))")
    if draw(3) == 0 {
      return try await version.touch(on: cluster.instances[number], kind: kind / 2, board: board, id: id, label: label)
    }
    try await cluster.instances[number].keyspace.transaction {
      try version.change($0, kind: kind, board: board, id: id, label: label)
    }
  }

  /// Reads the keys as the newest version does, without any instance's indexes.
  func check() throws {
    try cluster.readAndWait { db in
      let cards = try (0..<16).compactMap { try db.get(SplitCard.self, id: $0) }
      if try cards.reduce(0, { $0 + $1.weight }) != db.get("total", as: Int.self) ?? 0 {
        violations.append("the sum differs")
      }
      if Set(cards.map(\.title)).count < cards.count { violations.append("a title is taken twice") }
      for card in cards where try db.get(Board.self, id: card.board) == nil {
        violations.append("card \(card.id) has no board")
      }
    }
  }

  /// - Parameter refuses: whether an instance may meet a version that it cannot read
  func load(refuses: Bool, _ writes: EveryWrite) async throws {
    if draw(2) == 0 { cluster.failover() }
    let tasks = (0..<3).map { number in
      MainQueue.task { [self] in
        for _ in 0..<8 {
          do {
            try await request(on: number)
            commits += 1
          } catch let error as TernError
            where (error.code == .newerVersion && refuses || error.code == .noIndex)
            && versions[number] != SplitCard.self
          {
            refusals += 1
          } catch let error as TernError
            where error.code == .duplicate || error.code == .reference || error.serverCode == "OOM"
          {}
          try check()
        }
      }
    }
    for _ in 0..<8 { await writes.step() }
    for task in tasks { try await task.value }
  }

  func run() async throws {
    let writes = try await EveryWrite(cluster, seed: random.next())
    try await load(refuses: false, writes)
    let steps: [(version: any Card.Type, instances: [Int], refuses: Bool)] = [
      (RenamedCard.self, [0, 1], false), (FirstCard.self, [1], false), (RenamedCard.self, [1, 2], false),
      (SplitCard.self, [2, 1], true),
      (RenamedCard.self, [1], true), (SplitCard.self, [0, 1], true),
    ]
    for step in steps {
      for number in step.instances {
        try deploy(step.version, to: number)
        try await load(refuses: step.refuses, writes)
      }
    }
    try writes.conclude()
    violations += writes.violations
  }
}

@Suite(.long, .timeLimit(.minutes(10))) @MainActor struct DeployTests {
  @Test(arguments: testSeeds(1...2))
  func `sums, references and unique values hold through a rename, a new version and their rollbacks`(seed: UInt64)
    async throws
  {
    let rollout = Rollout(seed: seed)
    try await rollout.run()
    #expect(rollout.violations == [], "\(rollout.cluster.faultLog)")
    #expect(rollout.commits > 100 && rollout.refusals > 0)
  }

  @Test(.enabled(if: TransactionPlants.areCompiledIn))
  func `the test finds queries that skip what they cannot read`() async throws {
    for seed: UInt64 in 1...20 {
      let rollout = Rollout(seed: seed)
      try await TransactionPlants.$planted.withValue(.skipsUnreadable) { try await rollout.run() }
      if !rollout.violations.isEmpty { return }
    }
    Issue.record("the planted bug was not found")
  }

  @Test func `a new instance takes over without a failed request, also after an old one was elected`() async throws {
    let rollout = Rollout(seed: 3)
    let (cluster, followers) = (
      rollout.cluster, rollout.cluster.instances.indices.filter { !rollout.cluster.instances[$0].isLeader }
    )
    try rollout.deploy(SplitCard.self, to: followers[0])
    let (new, old) = (cluster.instances[followers[0]], cluster.instances[followers[1]])
    cluster.run(for: .seconds(2))
    #expect(new.isLeader)
    try await new.keyspace.records(Board.self).insert(Board(id: 1))
    try await new.keyspace.records(SplitCard.self).insert(SplitCard(id: 1, board: 1, label: "a", weight: 7))
    #expect(try await old.keyspace.run(Weigh<FirstCard>()) == 7)

    try cluster.crash(new.name)
    cluster.run(for: .seconds(5))
    await #expect { try await old.keyspace.run(Weigh<FirstCard>()) } throws: {
      ($0 as? TernError)?.code == .newerVersion
    }
    cluster.restartAll()
    cluster.run(for: .seconds(10))
    #expect(try await old.keyspace.run(Weigh<FirstCard>()) == 7 && new.isLeader)
  }

  @Test func `a command that follows the new version's first write at once waits for the takeover`() async throws {
    let rollout = Rollout(seed: 4)
    let number = try #require(rollout.cluster.instances.firstIndex { !$0.isLeader })
    try rollout.deploy(SplitCard.self, to: number)
    let new = rollout.cluster.instances[number]
    try await new.keyspace.transaction { try SplitCard.change($0, kind: 2, board: 1, id: 1, label: "a") }
    #expect(try await new.keyspace.run(Weigh<SplitCard>()) == 5 && new.isLeader)
  }

  @Test func `the role stays where it is if neither of two versions reads all that the other does`() throws {
    struct OldBoard: Codable { var id: Int }
    struct NewBoard: Record, Versioned {
      static let collectionName = "board"
      static let version = 2
      var id: Int
      init(migrating old: OldBoard) { id = old.id }
    }
    let cluster = SimulatedCluster(seed: 5, instances: 3)
    let leader = try #require(cluster.instances.first { $0.isLeader })
    _ = leader.keyspace.records(SplitCard.self)
    for instance in cluster.instances where !instance.isLeader { _ = instance.keyspace.records(NewBoard.self) }
    cluster.run(for: .seconds(5))
    #expect(leader.isLeader)
  }
}
