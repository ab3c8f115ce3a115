/// Tracks how much a follower with a read lease has delayed commits lately, and suspends its leases if the delays are
/// too long. Times are milliseconds on the steady clock.
///
/// The accounting is a leaky bucket. Each delay beyond `toleratedDelay` adds to a penalty, which drains as time passes.
/// When the bucket overflows, a suspension begins. Repeated suspensions double in length.
struct HolderRecord {
  /// How long a commit may wait for a lease holder without a penalty, counted from when a quorum has stored the write.
  /// A busy operating system scheduler alone causes delays of this length.
  static let toleratedDelay: Int64 = 10
  /// The capacity of the bucket: how many milliseconds of delay beyond `toleratedDelay` may accumulate before the
  /// member's leases are suspended.
  private static let excessDelayMax: Int64 = 100
  private static let suspensionLengths: ClosedRange<Int64> = 1000...64_000

  /// The time at which the accumulated penalty will have drained completely.
  private var penaltyEnd: Int64 = .min / 2
  private var suspensionLength: Int64 = 0
  private var suspensionEnd: Int64 = .min / 2
  private var cause: LeaseStanding = .slow

  func refusal(now: Int64) -> LeaseStanding? { now < suspensionEnd ? cause : nil }

  /// Whether the record can be discarded: the penalty has drained, and the last suspension is so long ago that the next
  /// suspension would have the minimum length anyway.
  func isForgiven(now: Int64) -> Bool { now > max(penaltyEnd, suspensionEnd + Self.suspensionLengths.upperBound) }

  /// Records that the member received a write `delay` milliseconds after a quorum had stored it. Delays also count
  /// during a suspension and extend it, so a member that stays slow gets no new lease with which to delay the writers.
  ///
  /// - Parameter holders: the number of followers that hold or want a lease. Together they may delay commits for a
  ///   tenth of the time.
  mutating func charge(delay: Int64, holders: Int, now: Int64) {
    let weight: Int64 = 10 * Int64(max(2, holders))
    let limit: Int64 = now + Self.excessDelayMax * weight
    let end: Int64 = max(penaltyEnd, now) + (delay - Self.toleratedDelay) * weight
    penaltyEnd = min(end, limit)
    if end > limit { suspend(because: .slow, now: now) }
  }

  mutating func suspend(because reason: LeaseStanding, now: Int64) {
    guard now >= suspensionEnd else {
      suspensionEnd = max(suspensionEnd, now + Self.suspensionLengths.lowerBound)
      return
    }
    let isFirstInLongTime: Bool = now > suspensionEnd + Self.suspensionLengths.upperBound
    if isFirstInLongTime {
      suspensionLength = Self.suspensionLengths.lowerBound
    } else {
      suspensionLength = min(2 * suspensionLength, Self.suspensionLengths.upperBound)
    }
    suspensionEnd = now + suspensionLength
    cause = reason
  }
}
