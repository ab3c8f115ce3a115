import Tern
import TernEngine
import TernServices
import TernTesting

/// Random numbers of a seed.
package struct Dice {
  private var random: SplitMix64
  package init(_ seed: UInt64) { random = SplitMix64(seed: seed &* 0x9E37_79B9_7F4A_7C15) }

  package mutating func below(_ limit: Int) -> Int { Int(random.next() % UInt64(max(1, limit))) }
  package mutating func chance(_ percent: Int) -> Bool { below(100) < percent }
}

/// Three instances with random faults, whose program a test plays. Their own clocks run up to 4 % fast or slow.
struct Trial {
  let cluster: SimulatedCluster
  var dice: Dice
  var violations: [String] = []
  private var end: Duration
  private var isHealed = false
  private let recovery: Duration

  /// - Parameters:
  ///   - length: for how long there are faults.
  ///   - recovery: for how long `goesOn` continues without them.
  init(
    _ seed: UInt64, for length: Duration = .seconds(20), recovery: Duration = .seconds(10),
    _ faults: SimulatedCluster.Faults = .mixed
  ) throws {
    self.recovery = recovery
    cluster = SimulatedCluster(seed: seed, instances: 3)
    // Registers the commands.
    _ = Services(cluster.keyspace)
    dice = Dice(seed)
    guard cluster.run(for: .seconds(30), untilSettled: true) else {
      throw TernError(.other, "the cluster did not start")
    }
    cluster.commandLimit = .seconds(2)
    cluster.sufferFaults(faults, for: length)
    end = cluster.elapsed + length
  }

  /// Whether the time of the faults is not over, and nothing has been violated yet.
  var continues: Bool { violations.isEmpty && cluster.elapsed < end }

  /// Whether to go on: while there are faults, and then for a time without them, so that every seed shows whether the
  /// module recovers.
  mutating func goesOn() -> Bool {
    if !continues, !isHealed, violations.isEmpty {
      heal()
      isHealed = true
      end = cluster.elapsed + recovery
    }
    return continues
  }

  /// Lets some time pass.
  mutating func wait(atMost milliseconds: Int) { cluster.advance(by: .milliseconds(dice.below(milliseconds))) }

  /// Ends the faults, and lets calls wait as long as a failover needs.
  func heal() {
    cluster.endFaults()
    cluster.commandLimit = .seconds(60)
    _ = cluster.run(for: .seconds(120), untilSettled: true)
    // A disk that was full is tried again a little later.
    for _ in 0..<120 {
      if attempt({ db in try db.set("healed", 1) }).value != nil { return }
      cluster.advance(by: .seconds(1))
    }
  }

  mutating func expect(_ isRight: Bool, _ text: @autoclosure () -> String) {
    if !isRight, violations.count < 5 { violations.append("\(cluster.elapsed): \(text())") }
  }

  /// Sends a command from an instance to its leader, as the services do. If it fails, returns nil, and
  /// whether it may have been applied.
  func send<Command: CustomCommand>(
    _ command: Command, from instance: Int
  ) async -> (value: Command.Output?, isUnknown: Bool) {
    do { return (try await cluster.instances[instance].keyspace.run(command), false) } catch {
      return (nil, Self.mayBeApplied(after: error))
    }
  }

  /// Runs a closure on the leader. If it fails, returns nil, and whether it may have been applied.
  func attempt<Value: Sendable>(_ body: (borrowing Writer) throws -> Value) -> (value: Value?, isUnknown: Bool) {
    do { return (try cluster.writeAndWait(body), false) } catch { return (nil, Self.mayBeApplied(after: error)) }
  }

  private static func mayBeApplied(after error: any Error) -> Bool { (error as? TernError)?.isOutcomeUnknown ?? false }
}

/// A steady clock that is a little fast or slow.
struct OwnClock {
  private let rate: Double
  init(_ dice: inout Dice) { rate = 1 + Double(dice.below(81) - 40) / 1000 }
  func time(_ cluster: SimulatedCluster) -> Duration { cluster.elapsed * rate }
}
