internal import Synchronization
package import Tern

/// Changes with every sign of life of a lease's holder.
package struct LeaseMark: Codable, Hashable, Sendable {
  /// Differs from holder to holder.
  package var token: Int
  /// Grows with every renewal.
  package var beat: Int
  package init(token: Int, beat: Int) {
    self.token = token
    self.beat = beat
  }
}

/// Decides when a lease has run out, without comparing the clocks of two machines: wall clocks jump. A holder gives up
/// when it has not been able to renew for one lease, by its own steady clock. Others take over when they have seen
/// nothing change for `expiryFactor` leases, by theirs. As they began to look after the last renewal was sent, the
/// holder has given up first, unless its clock is a fifth slower.
package struct LeaseTimer: Sendable {
  private struct Observation {
    var mark: LeaseMark
    var since: Duration
  }
  private var observations: [Bytes: Observation] = [:]
  /// When there are more, all are forgotten, and waiting for a silent holder starts again.
  private static let observationsMax = 4096
  private let expiryFactor: Double

  package init(expiryFactor: Double = 1.25) { self.expiryFactor = expiryFactor }

  /// Records a mark, and returns whether it has stayed the same for `expiryFactor` leases.
  ///
  /// - Parameter now: by the observer's own steady clock.
  package mutating func isAbandoned(_ name: Bytes, _ mark: LeaseMark, lease: Duration, at now: Duration) -> Bool {
    if let observation = observations[name], observation.mark == mark {
      return now - observation.since >= lease * expiryFactor
    }
    if observations.count >= Self.observationsMax { observations = [:] }
    observations[name] = Observation(mark: mark, since: now)
    return false
  }

  package mutating func forget(_ name: Bytes) { observations[name] = nil }
  package mutating func forget(allBut names: Set<Bytes>) {
    observations = observations.filter { names.contains($0.key) }
  }
}

/// Shared by all tasks of a program, so that a task that asks only occasionally still notices an expired lease.
final class LeaseTimers: Sendable {
  private let timer = Mutex(LeaseTimer())

  func isAbandoned(_ name: Bytes, _ mark: LeaseMark, lease: Duration, at now: Duration) -> Bool {
    timer.withLock { $0.isAbandoned(name, mark, lease: lease, at: now) }
  }

  func forget(_ name: Bytes) { timer.withLock { $0.forget(name) } }
}
