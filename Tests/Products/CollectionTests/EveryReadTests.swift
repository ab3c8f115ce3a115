import TernEngine
import TernNode
import TernSearch
import TernSimulation
import TernWire
import TestSupport
import Testing

@testable import Tern
@testable import TernServices
@testable import TernTesting

/// Each write gives it a higher version, and moves it to the other shelf.
private struct Register: SearchableRecord {
  var id: Int, name: Int, version: Int = 0, shelf: Int = 0
  /// All versions so far.
  var history: [Int] = [0]
  static let indexes = [index(\.name, \.shelf), index(\.name, \.version)]
  var words: String { "register\(id) shelf\(shelf)" }
  var place: [Float] { [0, 1, 2].map { $0 == id ? 9 : Float(shelf) } }
  static let searchFields = [text(\.words), vector(\.place, dimension: 3)]
}

private struct Answer: Error { let version: Int? }

/// Reads three registers in every public way, beside writes that are under way or will be undone. The reads are
/// linearizable if no version is below one that was returned earlier, and all are in the final histories.
private final class Registers: @unchecked Sendable {
  static let closureWays = 9, ways = 27
  let cluster: SimulatedCluster
  var random: SplitMix64
  var violations: [String] = []
  var seen: [Set<Int>] = [[0], [0], [0]]
  var answeredWays: Set<Int> = []
  var waysOnHolders: Set<Int> = []
  private var version = 0
  /// Each way has its turn before any has another.
  private var deck: [Int] = []
  private var services: [String: Services] = [:]

  init(seed: UInt64) async throws {
    cluster = SimulatedCluster(seed: seed, instances: 3)
    random = SplitMix64(seed: seed)
    for name in cluster.nodeNames { try cluster.setLag(.milliseconds(draw(6)), of: name) }
    for instance in cluster.instances { services[instance.name] = Services(instance.keyspace) }
    for id in 0..<3 {
      try await cluster.keyspace.records(Register.self).insert(Register(id: id, name: id))
      try await cluster.keyspace.transaction { try Self.writeSession(id, version: 0, in: $0) }
    }
    cluster.commandLimit = .milliseconds(300)
  }

  private static func writeSession(_ id: Int, version: Int, in db: borrowing Writer) throws {
    try db.set(ModuleKeys("sessions").key("registers", Bytes("\(id)").digest), version, expiresIn: .seconds(86_400))
  }

  func draw(_ count: Int) -> Int { .random(in: 0..<count, using: &random) }

  /// Returns the new version at once.
  @discardableResult
  func write(_ id: Int, isAwaited: Bool) -> Int? {
    guard let leader = cluster.leadingNode else { return nil }
    version += 1
    return try? cluster.world.perform(in: leader) { [version] core, now in
      if let refusal = core.quorumRefusal { throw refusal }
      try core.transact(writes: true, isUndoable: true, awaitsQuorum: isAwaited, now: now) { engine in
        let db = try Writer(engine, 0, coder: cluster.coder)
        try db.update(Register.self, id: id) {
          $0 = Register(id: id, name: id, version: version, shelf: 1 - $0.shelf, history: $0.history + [version])
        }
        try db.hset("copy:\(id)", field: "version", value: version)
        try Self.writeSession(id, version: version, in: db)
      }
      if isAwaited { core.awaitDurability { [weak self] in if $0 == .durable { self?.seen[id].insert(version) } } }
      return version
    }
  }

  /// Returns when a synchronous write would (rule 20).
  func writeUnawaited(_ id: Int) -> Int? {
    guard let leader = cluster.leadingNode, let version = write(id, isAwaited: false) else { return nil }
    var isWaiting = true
    cluster.world.perform(in: leader) { core, _ in
      if core.recallLeases() { core.awaitHolders { isWaiting = false } } else { isWaiting = false }
    }
    for _ in 0..<1000 where isWaiting { cluster.world.run(for: 1) }
    return version
  }

  private static func version(_ id: Int, way: Int, in db: borrowing Reader) throws -> Int? {
    switch way {
    case 0: return try db.get(Register.self, id: id)?.version
    case 1: return try db.hget("copy:\(id)", field: "version") ?? 0
    case 2: return try db.hgetall("copy:\(id)")["version"]?.as(Int.self) ?? 0
    case 3:
      return try db.command("EVAL_RO", "return redis.call('HGET', 'copy:\(id)', 'version')", 0).bytes?.as(Int.self) ?? 0
    case 4: return try db.maximum(\.version, of: Register.where(\.name == id))
    case 5: return try db.best(1, of: Register.search("register\(id)")).first?.record.version
    case 6:
      return try db.best(1, of: Register.nearest(\.place, to: Register(id: id, name: id).place)).first?.record.version
    case 7: return try db.first(Register.where(\.version >= 0 && \.id == id))?.version
    default:
      if let found = try db.first(Register.where(\.name == id && \.shelf == 0)) { return found.version }
      return try db.first(Register.where(\.name == id && \.shelf == 1))?.version
    }
  }

  private func version(_ id: Int, way: Int, on instance: SimulatedInstance) async throws -> Int? {
    let all = instance.keyspace.records(Register.self)
    let one = all.where(\.name == id)
    func anyClosure(_ db: borrowing Reader) throws -> Int? { try Self.version(id, way: draw(Self.closureWays), in: db) }
    switch way {
    case 0..<Self.closureWays: return try await instance.keyspace.read { try Self.version(id, way: way, in: $0) }
    case 9...12: return try await instance.keyspace.read { throw Answer(version: try anyClosure($0)) }
    case 13: return try await all.get(id)?.version
    case 14: return try await all.get([id, 9])[0]?.version
    case 15: return try await one.first()?.version
    case 16: return try await one.sum(\.version)
    case 17: return try await one.page(1, including: .one(Register.self, by: \.id)).first?.related?.version
    case 18: return try await one.stream().first { _ in true }?.version
    case 19: return try await all.search("register\(id)").best(1).first?.record.version
    case 20:
      return try await all.nearest(\.place, to: Register(id: id, name: id).place).best(1).first?.record.version
    case 21: return try await services[instance.name]?.sessions("registers", of: Int.self).use("\(id)")
    case 22: return try cluster.readAndWait(anyClosure)
    case 23: return try await instance.keyspace.transaction { try anyClosure($0.reader) }
    case 24:
      return try await instance.keyspace.run(.command("HVALS", "copy:\(id)")).elements?.first?.bytes?.as(Int.self) ?? 0
    case 25: return try await one.order(by: \.version).page(1).first?.version
    default: return try await instance.keyspace.run(.command("HGET", "copy:\(id)", "version")).bytes?.as(Int.self) ?? 0
    }
  }

  func read(_ id: Int, on instance: SimulatedInstance, atLeast written: Int? = nil) async {
    if deck.isEmpty { deck = (0..<Self.ways).shuffled(using: &random) }
    let (way, least) = (deck.removeLast(), written ?? seen[id].max() ?? 0)
    let isHolder = instance.holdsReadLease
    let found: Int?
    do { found = try await version(id, way: way, on: instance) } catch let answer as Answer {
      found = answer.version
    } catch { return }
    answeredWays.insert(way)
    if isHolder { waysOnHolders.insert(way) }
    seen[id].insert(found ?? -1)
    if found ?? -1 < least { violations.append("way \(way) on \(instance.name) has \(found ?? -1) after \(least)") }
  }

  /// Uses each way once, at any stage of a write.
  func readOnHolders() async throws {
    deck = []
    for _ in 0..<Self.ways {
      let (holder, id) = (try cluster.awaitReadLeases()[draw(2)], draw(3))
      write(id, isAwaited: true)
      cluster.world.run(for: Int64(draw(40)))
      await read(id, on: holder)
    }
  }

  /// These reads may show uncommitted writes, so they only have a lower bound.
  func readWeakly(_ id: Int, on instance: SimulatedInstance) async throws {
    let way = draw(Self.closureWays)
    for usesToken in [true, false] {
      let written = writeUnawaited(id) ?? 0
      let token = ConsistencyToken(try #require(cluster.leadingNode?.core).notePosition())
      let found = try await instance.keyspace.with(consistency: usesToken ? .after(token) : .atMost(behind: .zero)).read
      {
        try Self.version(id, way: way, in: $0)
      }
      if found ?? -1 < written {
        violations.append("a weak read on \(instance.name) has \(found ?? -1) after \(written)")
      }
    }
    let cache = try #require(services[instance.name]).cache("versions", of: Int.self, lifetime: .seconds(3600))
    try await cache.remove("\(id)")
    let cached = [
      try await cache.value(for: "\(id)") { [version] in version }, try await cache.value(for: "\(id)") { -1 },
    ]
    if cached != [version, version] {
      violations.append("the cache of \(instance.name) has \(cached) after \(version)")
    }
  }

  /// After a write without a transaction, an instance that is up to date shows it to a read without the lock.
  func writeAndReadAlone(on instance: SimulatedInstance) async throws {
    version += 1
    try #require(cluster.instances.first { $0.isLeader }).setAlone("alone", to: version)
    let found = [
      try await instance.keyspace.read { try $0.get("alone", as: Int.self) }, try instance.getAlone("alone"),
    ]
    if found != [version, version] { violations.append("\(instance.name) has \(found) after setting \(version)") }
  }

  /// Follows a register until it has a version. Gives up after some virtual seconds.
  ///
  /// - Parameter act: runs within the closure's first run, and returns that version
  func observe(_ id: Int, on instance: SimulatedInstance, _ act: @escaping @Sendable () -> Int?) async -> Bool {
    let way = draw(Self.closureWays)
    nonisolated(unsafe) var wanted: Int?
    return await Task {
      nonisolated(unsafe) var task = withUnsafeCurrentTask { $0 }
      defer { task = nil }
      cluster.world.after(1500) { _ in task?.cancel() }
      let versions = instance.keyspace.with(consistency: .local).observe { db in
        wanted = wanted ?? act() ?? 0
        return try Self.version(id, way: way, in: db) ?? -1
      }
      do {
        for try await version in versions {
          seen[id].insert(version)
          if version >= wanted ?? 0 { return true }
        }
      } catch {}
      return false
    }.value
  }

  func run() async throws {
    for round in 0..<8 {
      if round % 4 == 1 { try await readOnHolders() }
      for _ in 0..<12 {
        write(draw(3), isAwaited: true)
        let id = draw(3)
        let unawaited = draw(2) == 0 ? writeUnawaited(id) : nil
        await read(draw(3), on: cluster.instances[draw(3)])
        await read(id, on: cluster.instances[draw(3)], atLeast: unawaited)
      }
      let id = draw(3)
      try await readWeakly(id, on: cluster.instances[draw(3)])
      try await writeAndReadAlone(on: cluster.instances[draw(3)])
      if await !observe(id, on: cluster.instances[draw(3)], { self.write(id, isAwaited: true) }) {
        violations.append("an observer missed a write")
      }
      let leader = try #require(cluster.instances.first { $0.isLeader })
      try cluster.isolate(leader.name)
      write(id, isAwaited: false)
      await read((id + 1) % 3, on: leader)
      await read(id, on: leader)
      _ = await observe(id, on: leader) { 0 }
      if round % 3 == 0 { try cluster.crash(leader.name) }
      for _ in 0..<3 {
        cluster.advance(by: .milliseconds(500))
        await read(draw(3), on: cluster.instances[draw(3)])
      }
      cluster.endFaults()
      #expect(cluster.run(for: .seconds(20), untilSettled: true))
      for register in try await cluster.keyspace.records(Register.self).all() {
        for version in seen[register.id].subtracting(register.history) {
          violations.append("version \(version) was undone")
        }
      }
      if !violations.isEmpty { return }
    }
  }
}

@Suite(.long, .timeLimit(.minutes(10))) struct EveryReadTests {
  @Test(arguments: testSeeds(1...2)) func `every way to read is linearizable, and observers miss nothing`(seed: UInt64)
    async throws
  {
    let registers = try await Registers(seed: seed)
    try await registers.run()
    #expect(registers.violations == [] && registers.answeredWays.count == Registers.ways, "\(registers.violations)")
    #expect(registers.waysOnHolders.count == Registers.ways)
  }

  @Test(.enabled(if: TransactionPlants.areCompiledIn), arguments: ReadPlants.Plant.allCases)
  func `the test finds a planted bug`(plant: ReadPlants.Plant) async throws {
    for seed: UInt64 in 1...10 {
      let registers = try await Registers(seed: seed)
      try await ReadPlants.$planted.withValue(plant) { try await registers.run() }
      if !registers.violations.isEmpty { return }
    }
    Issue.record("\(plant) was not found")
  }
}
