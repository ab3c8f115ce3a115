import Tern
import TernServices
import TernTesting

/// Clients are limited, and use their sessions, while leaders come and go. A limit that waits for the quorum is exact,
/// and a session that is in use never ends.
package struct ClientTrial {
  /// Mistakes that the trial must find.
  package enum Plant: String, CaseIterable, Sendable {
    /// The oldest part of the window is not counted.
    case forgetsEarly
    /// Using a session does not prolong it.
    case forgetsUse
  }

  package static func run(_ seed: UInt64, _ plant: Plant? = nil) async throws -> [String] {
    var faults = SimulatedCluster.Faults.mixed
    // Limits and lifetimes are measured by the leader's clock.
    faults.clockJumpPeriod = nil
    faults.clockDriftMax = 0
    var trial = try Trial(seed, for: .seconds(30), faults)
    let (limit, window, lifetime) = (5, Duration.seconds(4), Duration.seconds(8))
    let rule = RateLimit.slidingWindow(limit, per: plant == .forgetsEarly ? window * 0.7 : window)
    /// When each request was sent and answered.
    var allowed: [(sent: Duration, answered: Duration)] = []
    let key = Bytes("session")
    var used: Duration?
    while trial.goesOn() {
      let i = trial.dice.below(3)
      let sent = trial.cluster.elapsed
      let command = TakeRate(limiter: "api", client: "ada", rule: rule)
      let decision = await trial.send(command, from: i).value
      if decision?.isAllowed == true {
        let answered = trial.cluster.elapsed
        allowed.append((sent, answered))
        let count = allowed.count { $0.sent > answered - window }
        trial.expect(count <= limit, "\(count) requests within \(window)")
      }
      if trial.dice.chance(20) {
        let sent = trial.cluster.elapsed
        if let began = used {
          let isShort = plant == .forgetsUse
          let value = trial.attempt { db in
            isShort
              ? try db.get(key, as: Bytes.self)
              : try UseSession(key: key, lifetime: Int(lifetime / .milliseconds(1))).run(db)
          }
          let answered = trial.cluster.elapsed
          if let found = value.value {
            trial.expect(
              found != nil || answered >= began + lifetime, "a session ended \(answered - began) after its last use")
            used = found == nil ? nil : sent
          }
        } else if await trial.send(WriteSession(key: key, value: "ada", lifetime: 8000, isNew: true), from: i).value
          != nil
        {
          used = sent
        }
      }
      trial.wait(atMost: 500)
    }
    trial.expect(!trial.violations.isEmpty || allowed.count > limit, "hardly anything was allowed")
    return trial.violations
  }
}
