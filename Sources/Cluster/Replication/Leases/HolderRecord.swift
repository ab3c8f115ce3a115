/// How much a member has delayed commits lately, and for how long it gets no read lease because of that. Times are
/// steady milliseconds.
struct HolderRecord {
  /// A commit may wait this long for a holder, after a quorum has stored it. A busy scheduler causes such delays.
  static let toleratedDelay: Int64 = 10
  /// Longer delays add up to a debt, which time pays off. A greater debt than this costs the lease.
  private static let debtMax: Int64 = 100
  private static let pauses: ClosedRange<Int64> = 1000...64_000

  private var paidOffAt: Int64 = .min / 2
  private var pause: Int64 = 0
  private var pauseEnd: Int64 = .min / 2
  private var cause: LeaseStanding = .slow

  func refusal(now: Int64) -> LeaseStanding? { now < pauseEnd ? cause : nil }

  /// It has been good for so long that the next pause is the shortest again.
  func isForgiven(now: Int64) -> Bool { now > max(paidOffAt, pauseEnd + Self.pauses.upperBound) }

  /// Delays also count during a pause, so a member that stays slow never gets another try at the writers' expense.
  ///
  /// - Parameter holders: all together may take a tenth of the time
  mutating func charge(delay: Int64, holders: Int, now: Int64) {
    let weight: Int64 = 10 * Int64(max(2, holders))
    let limit: Int64 = now + Self.debtMax * weight
    let end: Int64 = max(paidOffAt, now) + (delay - Self.toleratedDelay) * weight
    paidOffAt = min(end, limit)
    if end > limit { suspend(because: .slow, now: now) }
  }

  mutating func suspend(because reason: LeaseStanding, now: Int64) {
    guard now >= pauseEnd else {
      pauseEnd = max(pauseEnd, now + Self.pauses.lowerBound)
      return
    }
    pause = now > pauseEnd + Self.pauses.upperBound ? Self.pauses.lowerBound : min(2 * pause, Self.pauses.upperBound)
    (pauseEnd, cause) = (now + pause, reason)
  }
}
