import Tern
import TernTesting
import TernWire
import TestSupport
import Testing

/// Clients on every instance, behind a load balancer that drains an instance before it stops. Any error fails the test.
@MainActor private final class Service {
  let cluster: SimulatedCluster
  private var random: SplitMix64
  private var patrons: [(id: Int, email: String)] = []
  private var emailCount = 0
  private var visits = 0
  private var requestsInFlight = 0
  /// The requests that were in flight during a restart, a crash or a handover.
  private(set) var disturbedRequests = 0

  init(seed: UInt64) {
    cluster = SimulatedCluster(seed: seed, instances: 3)
    random = SplitMix64(seed: seed)
    for instance in cluster.instances {
      _ = instance.keyspace.records(Patron1.self)
      instance.keyspace.register(VisitPatron<Patron1>.self)
    }
  }

  private func draw(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }

  private func request<Version: Patron>(_ version: Version.Type, on instance: SimulatedInstance) async throws {
    let collection = instance.keyspace.records(version)
    guard draw(4) > 0, let (id, email) = patrons.randomElement(using: &random) else {
      emailCount += 1
      let email = "\(emailCount)@example.com"
      let patron = try await collection.insert { Version(id: $0, email: email, name: "Ada King") }
      return patrons.append((patron.id, email))
    }
    switch draw(5) {
    case 0: try await collection.update(id) { $0.visits += 1 }
    case 1: _ = try await instance.keyspace.transaction { db in try db.update(version, id: id) { $0.visits += 1 } }
    case 2:
      #expect(
        try await instance.keyspace.run(VisitPatron(patron: Version(id: id, email: "", name: "")))?.name == "Ada King")
    case 3: return #expect(try await collection.where(Version.having(email: email)).all().map { $0.id } == [id])
    default:
      return #expect(
        await failure { try await collection.upsert(Version(id: 0, email: email, name: "")) }.hasPrefix("duplicate"))
    }
    visits += 1
  }

  /// Runs `event` among the requests of all instances but the drained one.
  func underLoad(draining drained: String? = nil, _ event: () async throws -> Void) async throws {
    let tasks = cluster.instances.filter { $0.name != drained }.map { instance in
      MainQueue.task { [self] in
        requestsInFlight += 1
        defer { requestsInFlight -= 1 }
        let version: any Patron.Type = instance.declares(Patron2.self) ? Patron2.self : Patron1.self
        for _ in 0..<4 { try await request(version, on: instance) }
      }
    }
    for _ in 0...draw(12) { await Task.yield() }
    disturbedRequests += requestsInFlight
    try await event()
    for task in tasks { try await task.value }
  }

  func deploy(_ program: SimulatedProgram) async throws {
    for name in cluster.nodeNames.shuffled(using: &random) {
      try await underLoad(draining: name) { try cluster.deploy(program, to: name) }
      if draw(2) == 0 { try await crashLeader() } else { try await underLoad { cluster.failover(within: .seconds(1)) } }
    }
  }

  func crashLeader() async throws {
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let leader = try #require(cluster.leader)
    try await underLoad(draining: leader) { try cluster.crash(leader) }
    cluster.restartAll()
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    cluster.advance(by: .milliseconds(500))
  }

  /// Checks that each write was applied once, and returns the number of records that have the old form.
  func audit() throws -> Int {
    try cluster.readAndWait { [patrons, visits] db in
      let stored = try patrons.compactMap { try db.get(Patron2.self, id: $0.id) }
      #expect(stored.map(\.email) == patrons.map(\.email) && stored.reduce(0) { $0 + $1.visits } == visits)
      return patrons.count { (try? db.get(Patron1.self, id: $0.id)) != nil }
    }
  }

  func run() async throws {
    try await underLoad {}
    for program in [Patron2.program, Patron1.program, Patron2.program] {
      try await deploy(program)
      #expect(try audit() == patrons.count)
    }
    let collection = cluster.instances[draw(3)].keyspace.records(Patron2.self)
    try await underLoad { try await collection.finalizeVersion() }
    try await crashLeader()
    #expect(try audit() < patrons.count)
    try await underLoad { try await collection.rewriteOldRecords() }
    #expect(try audit() == 0)
    #expect(disturbedRequests > 20 && visits > 20)
  }
}

@Suite(.timeLimit(.minutes(10))) @MainActor struct RollbackTests {
  @Test(.long, arguments: testSeeds(1...1))
  func `no request fails while a version is deployed, rolled back, deployed again and made final`(seed: UInt64)
    async throws
  {
    try await MainQueue.task { try await Service(seed: seed).run() }.value
  }
}
