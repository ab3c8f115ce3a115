package import TernEngine
internal import TernReplication

/// Tells when a leader has not heard from a quorum for an election timeout. It has then probably been replaced, so it
/// refuses new writes instead of leaving their outcome unknown. It keeps its role, and takes writes again with the
/// first answer of a quorum.
struct Isolation {
  /// A longer gap between ticks is a pause of this process, in which it has not asked anybody.
  private static let gapMillisecondsMax: Int64 = 250

  static var refusal: CommandError {
    CommandError("NOQUORUM this leader has not heard from a quorum for an election timeout")
  }

  private var tickedAt: Int64?
  /// The part of the silence in which this node has led and run.
  private var milliseconds: Int64 = 0
  private(set) var refusesWrites: Bool = false

  /// - Parameter silence: without the time in which members were busy
  mutating func tick(silence: Int64, timeout: Int64, now: Int64) {
    milliseconds = min(silence, milliseconds + min(now - (tickedAt ?? now), Self.gapMillisecondsMax))
    tickedAt = now
    refusesWrites = milliseconds >= timeout
  }
}

extension QuorumNode {
  /// Clients get Redis's error for a primary without its replicas. The program gets the cause.
  package func explain(_ refusal: CommandError) -> CommandError {
    isIsolated && refusal.code == "NOREPLICAS" ? Isolation.refusal : refusal
  }

  /// For a leader. Returns whether it refuses writes.
  func reviewIsolation(electionTimeout: Int64, now: Int64) -> Bool {
    guard let (silence, roundTrip) = machine?.inPlace({ ($0.silence(now: now), $0.configuration.roundTrip) }) else {
      return false
    }
    // With a long lease, heartbeats are rare, and nobody is elected before its end.
    let timeout: Int64 =
      max(electionTimeout, configuration.leaseMilliseconds + configuration.graceMilliseconds) + 2 * roundTrip
    leadership.isolation.tick(silence: busyTime.shorten(silence, now: now), timeout: timeout, now: now)
    return leadership.isolation.refusesWrites
  }
}
