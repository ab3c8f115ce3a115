import Tern
import TernServices
import TernTesting

/// Instances acquire, renew and release one lock, and write under its protection. Two of them must never believe that
/// they hold it, and a former holder must not write after its successor.
package struct LockTrial {
  /// Mistakes that the trial must find.
  package enum Plant: String, CaseIterable, Sendable {
    /// Others take over before the lease has run out.
    case expiresEarly
    /// The lease counts from the answer instead of the question.
    case countsFromAnswer
    /// The holder continues after its lease has expired.
    case overstays
    /// A holder that overstays does not name its fence.
    case writesWithoutFence
  }

  private struct Instance {
    let clock: OwnClock
    var watch: LeaseTimer
    var owner = Bytes("")
    var fence: Fence?
    var confirmed: Duration = .zero
    var abandoned: LeaseMark?
    var grant: Grant?
  }

  /// The answer that an instance has the lock. It may still be under way.
  private struct Grant {
    let fence: Fence
    /// When the question was sent, by the instance's own clock.
    let sent: Duration
    let arrival: Duration
  }

  private static let lease: Duration = .seconds(2)
  private let plant: Plant?
  private var trial: Trial
  private var instances: [Instance] = []
  private var turn = 0

  package static func run(_ seed: UInt64, _ plant: Plant? = nil) async throws -> [String] {
    var trial = try LockTrial(seed, plant)
    return try await trial.run()
  }

  private init(_ seed: UInt64, _ plant: Plant?) throws {
    self.plant = plant
    trial = try Trial(seed)
    for _ in 0..<3 {
      instances.append(
        Instance(clock: OwnClock(&trial.dice), watch: LeaseTimer(expiryFactor: plant == .expiresEarly ? 0.2 : 1.25)))
    }
  }

  private mutating func run() async throws -> [String] {
    while trial.continues {
      await act(trial.dice.below(instances.count))
      check()
      trial.wait(atMost: 150)
      check()
    }
    trial.heal()
    let log = try trial.cluster.readAndWait { db in try db.lrange("log", start: 0, stop: -1) }.compactMap {
      $0.as(Int.self)
    }
    trial.expect(log == log.sorted(), "a former holder wrote after its successor: \(log)")
    // The last holder is silent from now on, so the lock becomes free.
    for _ in 0..<400 where !isHeld(0) {
      await act(0)
      trial.cluster.advance(by: .milliseconds(20))
    }
    trial.expect(isHeld(0), "the lock cannot be taken again")
    return trial.violations
  }

  private func isHeld(_ i: Int) -> Bool {
    let grace: Double = plant == .overstays || plant == .writesWithoutFence ? 4 : 1
    return instances[i].fence != nil
      && instances[i].clock.time(trial.cluster) < instances[i].confirmed + Self.lease * grace
  }

  private mutating func check() {
    if plant == .writesWithoutFence { return }
    let holders = instances.indices.filter { isHeld($0) }
    trial.expect(holders.count < 2, "the instances \(holders) hold the lock")
  }

  private mutating func act(_ i: Int) async {
    let cluster = trial.cluster
    if !isHeld(i) { instances[i].fence = nil }
    let sent = instances[i].clock.time(cluster)
    guard let fence = instances[i].fence else { return await take(i) }
    switch trial.dice.below(10) {
    case 0:
      // Another instance may get the lock before this call returns.
      instances[i].fence = nil
      _ = await trial.send(FreeLock(lock: "lock", owner: instances[i].owner), from: i)
    case 1...5:
      let isKept = await trial.send(KeepLock(lock: "lock", owner: instances[i].owner), from: i).value
      if isKept == true { instances[i].confirmed = sent }
      if isKept == false, plant != .writesWithoutFence { instances[i].fence = nil }
    default:
      _ = trial.attempt { db in
        if plant != .writesWithoutFence { try db.require(fence) }
        try db.rpush("log", elements: [fence.token])
      }
    }
  }

  private mutating func take(_ i: Int) async {
    if instances[i].grant == nil { await ask(i) }
    guard let grant = instances[i].grant, trial.cluster.elapsed >= grant.arrival else { return }
    instances[i].grant = nil
    instances[i].fence = grant.fence
    instances[i].confirmed = plant == .countsFromAnswer ? instances[i].clock.time(trial.cluster) : grant.sent
  }

  private mutating func ask(_ i: Int) async {
    // After a lost answer, an instance usually asks again under the same name.
    if instances[i].owner.isEmpty || trial.dice.chance(20) {
      turn += 1
      instances[i].owner = Bytes("\(i)-\(turn)")
    }
    let sent = instances[i].clock.time(trial.cluster)
    let command = TakeLock(
      lock: "lock", owner: instances[i].owner, lease: Int(Self.lease / .milliseconds(1)),
      abandoned: instances[i].abandoned)
    guard let state = await trial.send(command, from: i).value else { return }
    let now = instances[i].clock.time(trial.cluster)
    if state.isYours {
      // Some answers arrive after the lease, when another instance may have the lock.
      let isLate = trial.continues && trial.dice.chance(25)
      let delay = isLate ? Self.lease + .milliseconds(trial.dice.below(2000)) : .zero
      instances[i].grant = Grant(
        fence: Fence(lock: "lock", token: state.mark.token), sent: sent, arrival: trial.cluster.elapsed + delay)
      instances[i].abandoned = nil
    } else {
      let isAbandoned = instances[i].watch.isAbandoned("lock", state.mark, lease: .milliseconds(state.lease), at: now)
      instances[i].abandoned = isAbandoned ? state.mark : nil
    }
  }
}
