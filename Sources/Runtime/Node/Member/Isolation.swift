package import TernEngine
internal import TernReplication

/// Detects that a leader has not heard from a quorum for an election timeout.
///
/// Such an *isolated* leader has probably been replaced. It therefore refuses new writes, instead of accepting them and
/// leaving their outcome unknown. It keeps its role, and accepts writes again as soon as a quorum answers.
///
/// The node's lock guards this state.
struct Isolation {
  /// The most that one gap between two ticks adds to the silence. A longer gap means that this process was paused. It
  /// sent no heartbeats in that time, so it could not expect answers.
  private static let gapMillisecondsMax: Int64 = 250

  static var refusal: CommandError {
    CommandError("NOQUORUM this leader has not heard from a quorum for an election timeout")
  }

  private var tickedAt: Int64?
  /// The milliseconds without an answer from a quorum, counting only time in which this node was leading and not
  /// paused.
  private var countedSilence: Int64 = 0
  private(set) var refusesWrites: Bool = false

  /// Updates `refusesWrites`. All arguments are in milliseconds.
  ///
  /// - Parameter silence: The time since a quorum last answered, not counting the time in which members were busy.
  mutating func tick(silence: Int64, timeout: Int64, now: Int64) {
    let sinceLastTick: Int64 = min(now - (tickedAt ?? now), Self.gapMillisecondsMax)
    countedSilence = min(silence, countedSilence + sinceLastTick)
    tickedAt = now
    refusesWrites = countedSilence >= timeout
  }
}

extension QuorumNode {
  /// Returns the error to show to the embedding program for a refused write.
  ///
  /// An isolated leader refuses writes with NOREPLICAS, which Redis clients know from a primary with too few replicas.
  /// The program gets NOQUORUM instead, which names the real cause. Other errors are returned unchanged.
  package func explain(_ refusal: CommandError) -> CommandError {
    isIsolated && refusal.code == "NOREPLICAS" ? Isolation.refusal : refusal
  }

  /// Checks whether this leader is isolated, and returns true if it must refuse writes. Call this only on a leader.
  func reviewIsolation(electionTimeout: Int64, now: Int64) -> Bool {
    guard let (silence, roundTrip) = machine?.inPlace({ ($0.silence(now: now), $0.configuration.roundTrip) }) else {
      return false
    }
    // The timeout is at least as long as the lease. With a long lease, heartbeats are rare, and no other leader can be
    // elected before the lease has ended.
    let timeout: Int64 =
      max(electionTimeout, configuration.leaseMilliseconds + configuration.graceMilliseconds) + 2 * roundTrip
    leadership.isolation.tick(silence: busyTime.shorten(silence, now: now), timeout: timeout, now: now)
    return leadership.isolation.refusesWrites
  }
}
