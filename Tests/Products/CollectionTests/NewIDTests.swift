import Foundation
import TernEngine
import TernNode
import TernReplication
import TernServices
import TernSimulation
import TernWire
import TestSupport
import Testing

@testable import Tern
@testable import TernTesting

private struct Refusal: Error {}

private struct TakeSlip: CustomCommand {
  static let name = "TEST.TAKESLIP"
  var fails: Bool

  func run(_ db: borrowing Writer) throws -> Int {
    let id = try db.insert(Slip.self) { Slip(id: $0, seat: 0) }.id
    if fails { throw TernError(.other, "NOPE", serverCode: "NOPE") }
    return id
  }
}

/// Tasks on three voters and a stand-by take ids in every way, while leases and leaders come and go. The records expire
/// at once, so that only the counter keeps an id from being given again.
@MainActor private final class IDWorkload {
  let cluster: SimulatedCluster
  private var random: SplitMix64
  private(set) var violations: [String] = []
  private(set) var returned: Set<Int> = []
  private var highest = 0

  init(seed: UInt64) throws {
    cluster = SimulatedCluster(seed: seed, instances: 4)
    cluster.commandLimit = .seconds(120)
    random = SplitMix64(seed: seed)
    cluster.register(TakeSlip.self)
    for instance in cluster.instances {
      _ = instance.keyspace.records(Slip.self)
      try cluster.setLag(.zero, of: instance.name)
    }
    try cluster.awaitReadLeases()
  }

  private func draw(_ count: Int) -> Int { Int.random(in: 0..<count, using: &random) }

  private func take(on instance: SimulatedInstance) async throws -> [Int] {
    let store = instance.keyspace
    let life: Duration = .milliseconds(1)
    switch draw(16) {
    case 0..<5: return [try await store.records(Slip.self).insert(expiresIn: life) { Slip(id: $0) }.id]
    case 5..<11:
      let (count, isHot, fails) = (1 + draw(3), draw(3) == 0, draw(6) == 0)
      return try await store.transaction { db in
        if isHot { try db.increment("hot") }
        let ids = try (0..<count).map { _ in try db.insert(Slip.self, expiresIn: life) { Slip(id: $0) }.id }
        if fails { throw Refusal() }
        return ids
      }
    case 11, 12: return [try await store.run(TakeSlip(fails: draw(3) == 0))]
    case 13: return [try await store.increment("tern:ids:slip")]
    case 14:
      // Far enough ahead that no call under way has chosen it.
      let id = highest + 3000
      let lines = AsyncStream<String> { lines in
        lines.yield(#"{"id":\#(id),"seat":1}"#)
        lines.finish()
      }
      do { try await store.records(Slip.self).importJSONLines(lines) } catch let error as TernError
        where error.code == .duplicate
      {}
      highest = max(highest, id)
      return []
    default:
      // It returns before its commit, so the leader recalls all leases.
      if draw(8) == 0 { try await store.with(durability: .async).set("unawaited", 1) }
      return []
    }
  }

  private func step() async throws {
    let (before, instance) = (highest, cluster.instances[draw(4)])
    do {
      let ids = try await take(on: instance)
      if ids != ids.sorted() || ids.contains(where: { $0 <= before }) { violations.append("\(ids) after \(before)") }
      for id in ids where !returned.insert(id).inserted { violations.append("\(id) was given twice") }
      highest = max(highest, ids.last ?? 0)
    } catch is Refusal {
    } catch let error as TernError where error.isOutcomeUnknown || error.code == .notRunning {
    } catch let error as TernError where error.serverCode == "NOPE" {}
  }

  /// Delays the messages to a member by more than the lease, for two seconds. The delay must end by itself: a leader
  /// that never gets its lease serves no read, so every task could be waiting for it.
  private func slowDown(_ name: String) throws {
    try cluster.setLag(.milliseconds(250), of: name)
    cluster.stateLock.withLock {
      cluster.world.after(2000) { world in world.lags = world.lags.filter { $0.value < 250 } }
    }
  }

  private func disturb() throws {
    cluster.restartAll()
    let name = cluster.nodeNames[draw(4)]
    switch draw(120) {
    case 0: cluster.crashBeforeNextAcknowledgement()
    case 1: cluster.failover()
    case 2: try slowDown(name)
    case 3..<12: try cluster.setLag(.milliseconds(draw(4)), of: name)
    // Without a lease, a member sends what one of 0.6.0 does: guesses and requests.
    case 12: cluster.administer([name], "CONFIG SET tern-read-leases no")
    case 13..<20: cluster.administer([name], "CONFIG SET tern-read-leases yes")
    default: break
    }
  }

  func run(steps: Int) async throws {
    let tasks = (0..<8).map { _ in
      MainQueue.task { [self] in
        for _ in 0..<steps where violations.isEmpty {
          try await step()
          try disturb()
        }
      }
    }
    for task in tasks { try await task.value }
  }
}

/// New ids are never given twice, and rise in real time.
@Suite(.long, .timeLimit(.minutes(30))) @MainActor struct NewIDTests {
  @Test(arguments: testSeeds(1...2)) func `ids are unique and rise through every fault`(seed: UInt64) async throws {
    let workload = try IDWorkload(seed: seed)
    try await workload.run(steps: 30)
    #expect(workload.violations == [], "\(workload.cluster.faultLog)")
    #expect(workload.returned.count > 100)
  }

  @Test(.enabled(if: TransactionPlants.areCompiledIn), arguments: [true, false])
  func `the test finds a leader that checks no id, and a follower that needs no lease`(isLeader: Bool) async throws {
    for seed: UInt64 in 1...60 {
      let workload = try IDWorkload(seed: seed)
      try await TransactionPlants.$planted.withValue(isLeader ? .trustsIDs : nil) {
        try await ShortcutPlants.$planted.withValue(isLeader ? nil : .choosesWithoutLease) {
          try await workload.run(steps: 30)
        }
      }
      if !workload.violations.isEmpty { return }
    }
    Issue.record("the bug was not found")
  }
}

@Suite struct IDPartTests {
  private let second = IDClass(member: 1, of: 3)

  @Test func `ids are consecutive until a collision, and again when the others have stopped`() {
    let chooser = IDChooser()
    func take(stored: Int, at now: Int64) -> Int? { chooser.take(from: "n", stored: stored, in: second, now: now)?.id }
    #expect([take(stored: 0, at: 0), take(stored: 1, at: 0), take(stored: 7, at: 0)] == [1, 2, 8])
    chooser.noteRefusal(of: IDUse(counter: "n", last: 8, source: .guess), chosenAt: 0)
    #expect(take(stored: 8, at: 1) == 9 && chooser.refusesGuesses(of: "n", now: 1))
    chooser.noteRefusal(of: IDUse(counter: "n", last: 9, source: .lease(step: 1)), chosenAt: 1)
    // Another writer has taken 11 and 14.
    #expect([take(stored: 11, at: 4000), take(stored: 14, at: 8000), take(stored: 16, at: 12_000)] == [13, 16, 19])
    #expect(take(stored: 19, at: 13_000) == 20 && !chooser.refusesGuesses(of: "n", now: 13_000))
    #expect(take(stored: .max, at: 13_000) == nil && take(stored: -5, at: 13_000) == nil)
  }

  @Test func `an id is reserved while its call is open, unless the counter falls`() {
    let chooser = IDChooser()
    func take(stored: Int) -> Int? { chooser.take(from: "n", stored: stored, in: second, opensCall: true, now: 0)?.id }
    #expect([take(stored: 50), take(stored: 50), take(stored: 0)] == [51, 52, 1])
    for _ in 0..<3 { chooser.closeCall(of: "n") }
    #expect(take(stored: 0) == 1)
  }

  @Test(arguments: testSeeds(1...3)) func `skipped ids agree with a set, within their window`(seed: UInt64) {
    var random = SplitMix64(seed: seed)
    let skipped = SkippedIDs(counter: 5)
    var free: Set<Int> = []
    var highest = 5
    for _ in 0..<300 {
      let (before, skips) = (skipped.counter, Bool.random(using: &random))
      let value = before + Int.random(in: 1...(random.next() % 40 == 0 ? 20_000 : 200), using: &random)
      skipped.raise(to: value, skips: skips)
      highest = max(highest, value)
      if random.next() % 5 == 0 {
        skipped.lower(to: before)
      } else if skips {
        free.formUnion(before + 1...value)
        let first = value - 3 * Int.random(in: 0...min(100, (value - 1) / 3), using: &random)
        skipped.remove(IDUse(counter: "n", first: first, last: value, source: .lease(step: 3)))
        free.subtract(stride(from: first, through: value, by: 3))
      }
      for power in 0..<20 {
        let id = Int.random(in: max(1, skipped.counter - (1 << power))...skipped.counter, using: &random)
        #expect(skipped.contains(id) == (free.contains(id) && id > highest - SkippedIDs.window))
      }
    }
  }

  @Test func `ids under a lease are packed as 0.7.0 reads them`() throws {
    var (new, old) = (PackedWriter(), PackedWriter())
    new.add(IDUse(counter: "n", first: 4, last: 10, source: .lease(step: 3)))
    old.add(Array("n".utf8))
    for number in [10, 1, 4, 3, 1, 4] { old.add(number) }
    #expect(new.bytes == old.bytes)
  }

  @Test func `a grant and a guess in one use are both checked`() throws {
    var old = PackedWriter()
    old.add(Array("n".utf8))
    for number in [12, 1, 4, 987_654_321, 1, 9] { old.add(number) }
    var reader = PackedReader(old.bytes)
    var uses: [IDUse] = []
    try reader.readIDUse(into: &uses)
    #expect(uses.map(\.source) == [.grant(term: 987_654_321), .guess] && uses.map(\.first) == [4, 9])
  }
}
