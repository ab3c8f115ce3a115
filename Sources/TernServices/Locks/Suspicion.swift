package import Tern

/// How strongly a leading task is suspected of crashing its process. Nothing tells a trap from a kill, except that it
/// recurs, and soon.
///
///     free ─▶ running ──died, or was interrupted as a suspect──▶ parked ──the cluster can lose the instance──▶ running
///                                                                  └─ stays so with `pointsMax`
///
/// It is part of the owner in the task's lock. So it changes atomically with the holder.
package struct Suspicion: Hashable, Sendable {
  /// No other suspect starts during this part of a run, so a death within it counts threefold.
  package static let trial: Duration = .seconds(10)
  /// A run of this length clears the task.
  package static let probation: Duration = .seconds(600)
  static let pointsMax: Int = 9
  static let pointsOfEarlyDeath: Int = 3

  private var points: Int = 0
  /// The lock only keeps this value, and nobody runs the task.
  package private(set) var isParked: Bool = false

  package init() {}

  /// Any other owner is not a suspect.
  package init(owner: Bytes) {
    let words: [Substring] = String(decoding: owner.array, as: UTF8.self).split(separator: ":")
    guard words.count == 3, words[0] == "parked" || words[0] == "suspect", let number = Int(words[1]) else { return }
    points = min(max(1, number), Self.pointsMax)
    isParked = words[0] == "parked"
  }

  package var isSuspect: Bool { points > 0 }
  package var isStopped: Bool { points >= Self.pointsMax }

  package func owner(_ unique: Bytes, isParked: Bool) -> Bytes {
    isSuspect ? Bytes(Array("\(isParked ? "parked" : "suspect"):\(points):".utf8) + unique.array) : unique
  }

  /// The number of renewals tells how long the run has lasted.
  package func afterDeath(renewals: Int, lease: Duration) -> Suspicion {
    let interval: Duration = max(lease, .milliseconds(1)) / HeldLock.renewalsPerLease
    let wasCleared: Bool = Double(renewals) >= Self.probation / interval
    let wasEarly: Bool = renewals == 0 || Double(renewals) + 1 <= Self.trial / interval
    var next = Suspicion()
    next.points = Self.points(afterDeathWith: points, wasEarly: wasEarly, wasCleared: wasCleared)
    return next
  }

  /// - Parameters:
  ///   - wasEarly: the run was shorter than `trial`
  ///   - wasCleared: the run has lasted for `probation`
  static func points(afterDeathWith points: Int, wasEarly: Bool, wasCleared: Bool) -> Int {
    (wasCleared ? 0 : points) + (wasEarly ? pointsOfEarlyDeath : 1)
  }
}
