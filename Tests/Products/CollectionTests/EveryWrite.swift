import Foundation
import TernEngine
import TernNode
import TernServices
import TernSimulation
import TernWire
import Testing

@testable import Tern
@testable import TernTesting

struct Tally: Record { var id: Int, count = 0 }
struct Slip: Record {
  var id: Int, seat = 0
  static let indexes = [index(\.seat)]
}
struct Letter: Job { var text = "" }
struct Bump: CustomCommand {
  static let name = "TEST.BUMP"
  func run(_ db: borrowing Writer) throws -> Int { try db.increment("count") }
}

extension TernKeyspace {
  /// Commits encoded commands. Unlike `run`, it stays on the caller's actor, whose tasks then take turns.
  @discardableResult
  nonisolated(nonsending) func commit(_ batch: ForwardedBatch) async throws -> ForwardedBatch.Outcome {
    let instance = try #require(instance)
    return try await instance.commit(CommandWrite(batch, options: commitOptions(on: instance)))
  }
}

/// Keeps the methods that leave the main actor on its queue, so that a seed decides their order.
final class MainQueue: TaskExecutor {
  private static let shared = MainQueue()

  static func task(_ body: @escaping @MainActor () async throws -> Void) -> Task<Void, any Error> {
    Task(executorPreference: shared) { try await body() }
  }

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    DispatchQueue.main.async { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }
}

extension SimulatedCluster {
  /// Runs an operator's command on the nodes that are up.
  func administer(_ names: [String], _ command: String) {
    stateLock.withLock {
      for node in world.nodes where names.contains(node.name) {
        world.perform(in: node) {
          $0.execute(NestedCommands.programSession(), command.split(separator: " ").map { Array($0.utf8) }, now: $1)
        }
      }
    }
  }

  func setMemory(isFull: Bool) { administer(nodeNames, "CONFIG SET maxmemory \(isFull ? 1 : 0)") }
}

/// Draws from every public way to write, on any instance, and checks what each call returns. Some calls are cancelled,
/// and memory is full at times.
@MainActor final class EveryWrite {
  private typealias Way = (name: String, counter: String, run: @MainActor (SimulatedInstance) async throws -> Int)

  /// The results of the calls that count up one number.
  private struct Counter {
    var results: Set<Int> = []
    var unknown = 0
  }

  let cluster: SimulatedCluster
  private(set) var violations: [String] = []
  private(set) var seen: Set<String> = []
  private var random: SplitMix64
  private var counters: [String: Counter] = [:]
  private var serial = 0

  init(_ cluster: SimulatedCluster, seed: UInt64) async throws {
    self.cluster = cluster
    random = SplitMix64(seed: seed)
    _ = (Services(cluster.keyspace), cluster.keyspace.records(Slip.self))
    cluster.register(Bump.self)
    try await cluster.keyspace.records(Tally.self).insert(Tally(id: 1))
    try cluster.setLag(.milliseconds(5), of: cluster.nodeNames[0])
  }

  private func draw(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }

  private func next() -> Int {
    serial += 1
    return serial
  }

  private var ways: [Way] {
    let id = "call:\(next())"
    return [
      ("transaction", "count", { try await $0.keyspace.transaction { try $0.increment("count") } }),
      ("transaction once", "count", { try await $0.keyspace.transaction(once: id) { try $0.increment("count") } }),
      ("command", "count", { try await $0.keyspace.run(.incr("count")) }),
      ("commands", "count", { try await $0.keyspace.pipeline(.incrby("count", increment: 2), .decr("count")).1 }),
      (
        "script", "count",
        { try await $0.keyspace.run(.command("EVAL", "return redis.call('incr', 'count')", 0)).integer ?? 0 }
      ),
      ("custom command", "count", { try await $0.keyspace.run(Bump()) }),
      ("custom command once", "count", { try await $0.keyspace.run(Bump(), once: id, rememberedFor: .seconds(600)) }),
      ("update of a key", "count", { try await $0.keyspace.update(Key<Int>("count")) { $0 = ($0 ?? 0) + 1 } ?? 0 }),
      ("update", "tally", { try await $0.keyspace.records(Tally.self).update(1) { $0.count += 1 }?.count ?? 0 }),
      ("update by query", "tally", updateByQuery),
      (
        "transaction on a hash", "hash",
        { try await $0.keyspace.transaction { try $0.hincrby("hash", field: "count", increment: 1) } }
      ),
      ("new id", "ids", { try await $0.keyspace.records(Slip.self).insert { Slip(id: $0) }.id }),
      (
        "new id in a transaction", "ids",
        { try await $0.keyspace.transaction { try $0.insert(Slip.self) { Slip(id: $0) }.id } }
      ),
      ("job", "jobs", { try await $0.keyspace.run(AddJob(queue: Bytes(Letter.queue), job: "{}")) }),
      ("job in a transaction", "jobs", { try await $0.keyspace.transaction { try $0.enqueue(Letter()) } }),
    ]
  }

  private func updateByQuery(on instance: SimulatedInstance) async throws -> Int {
    var count = 0
    try await instance.keyspace.records(Tally.self).where(\.id == 1).update { tally in
      tally.count += 1
      count = tally.count
    }
    return count
  }

  private nonisolated func stored(_ counter: String, in db: borrowing Reader) throws -> Int {
    switch counter {
    case "tally": try db.get(Tally.self, id: 1)?.count ?? 0
    case "hash": try db.hget("hash", field: "count", as: Int.self) ?? 0
    case "ids": try db.count(of: Slip.where(\.seat == 0))
    case "jobs": try db.hlen("{tern:jobs}:data:\(Letter.queue)")
    default: try db.get(counter, as: Int.self) ?? 0
    }
  }

  func step() async {
    let isFull = draw(12) == 0
    if isFull { cluster.setMemory(isFull: true) }
    defer { if isFull { cluster.setMemory(isFull: false) } }
    let instance = cluster.instances[draw(3)]
    // A paused follower gets its answers before the log.
    if draw(15) == 0 { cluster.administer([instance.name], "CLIENT PAUSE 120 WRITE") }
    switch draw(8) {
    case 0: await attempt("life of a record", on: instance) { try await self.live(on: instance) }
    case 1: await attempt("expiry", on: instance) { try await self.confirmOrResell(on: instance) }
    default:
      // Calls that begin together share a batch.
      let way = draw(ways.count)
      for task in (0...draw(2)).map({ _ in Task { await count(ways[way], on: instance) } }) { await task.value }
    }
  }

  /// Returns whether the outcome is unknown. That needs a cancellation, or a crash of the caller's own instance.
  @discardableResult
  private func attempt(
    _ name: String, on instance: SimulatedInstance, _ body: @escaping @MainActor () async throws -> Void
  ) async -> Bool {
    let crashes = { self.cluster.faultLog.count { $0.hasSuffix("crash \(instance.name)") } }
    let before = crashes()
    let task = MainQueue.task(body)
    if draw(10) == 0 {
      for _ in 0..<draw(8) { await Task.yield() }
      task.cancel()
    }
    do {
      try await task.value
      seen.insert(name)
    } catch is CancellationError where task.isCancelled {
      seen.insert("cancelled")
    } catch let error as TernError where error.isOutcomeUnknown && (task.isCancelled || crashes() > before) {
      return true
    } catch let error as TernError where error.serverCode == "OOM" {
      seen.insert("full")
    } catch let error as TernError where error.code == .notRunning {
      return error.isOutcomeUnknown
    } catch {
      if crashes() == before { violations.append("\(name): \(error)") }
    }
    return false
  }

  private func count(_ way: Way, on instance: SimulatedInstance) async {
    let before = counters[way.counter, default: Counter()].results
    let isUnknown = await attempt(way.name, on: instance) { [self] in
      let result = try await way.run(instance)
      let isNew = counters[way.counter, default: Counter()].results.insert(result).inserted
      if !isNew || result <= before.max() ?? 0 {
        violations.append("\(way.name) returned \(result) after \(before.max() ?? 0)")
      }
      if let shown = try? instance.readLocally({ try stored(way.counter, in: $0) }), shown <= before.count {
        violations.append("\(way.name) is not shown")
      }
      if way.name.hasSuffix("once"), let again = try? await way.run(cluster.instances[draw(3)]), again != result {
        violations.append("\(way.name) ran twice")
      }
    }
    if isUnknown { counters[way.counter, default: Counter()].unknown += 1 }
  }

  /// A second run of one of these calls would have another result.
  private func live(on instance: SimulatedInstance) async throws {
    let (slips, id) = (instance.keyspace.records(Slip.self), -next())
    try await slips.insert(Slip(id: id, seat: id))
    try await slips.upsert(Slip(id: id, seat: id), expiresIn: .seconds(3600))
    do {
      let hasChanged = try await slips.expire(id, in: nil)
      let isDeleted = try await draw(2) == 0 ? slips.delete(id) : slips.where(\.seat == id).delete() == 1
      if !hasChanged || !isDeleted { violations.append("slip \(id): changed \(hasChanged), deleted \(isDeleted)") }
    } catch let error as TernError where error.serverCode == "OOM" {
      violations.append("a full store cannot be emptied")
    }
  }

  /// A seat is confirmed while it is held, or sold again afterwards, but never both.
  private func confirmOrResell(on instance: SimulatedInstance) async throws {
    let seat = next()
    let held = Slip.where(\.seat == seat)
    let end = try await instance.keyspace.transaction { db in
      try db.insert(Slip(id: -seat, seat: seat), expiresIn: .milliseconds(200))
      return db.unixMilliseconds + 200
    }
    cluster.advance(
      by: .milliseconds(end - (try cluster.read(on: instance.name) { $0.unixMilliseconds }) - Int64(1 + draw(4))))
    func resell() async throws -> Bool {
      cluster.advance(by: .milliseconds(4))
      return try await cluster.keyspace.transaction { db in
        try db.first(held) == nil && !db.exists("confirmed:\(seat)") && db.increment("resold:\(seat)") > 0
      }
    }
    var resale: Task<Bool, any Error>?
    let isConfirmed = try? await instance.keyspace.transaction { db in
      // It begins here, so that it falls between the first run and its commit.
      resale = resale ?? Task { try await resell() }
      return try db.first(held) != nil && db.increment("confirmed:\(seat)") > 0
    }
    if try await resale?.value == true, isConfirmed == true {
      violations.append("seat \(seat) was confirmed and sold again")
    }
  }

  /// Compares the data with the calls that have returned.
  func conclude() throws {
    for (name, counter) in counters {
      let total = try cluster.readAndWait { try stored(name, in: $0) }
      if !(0...counter.unknown).contains(total - counter.results.count) {
        violations.append("\(name): \(total) after \(counter.results.count) calls")
      }
    }
  }
}
