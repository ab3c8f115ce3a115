/// Decides when a leader compares the members' data without being asked. Times are steady milliseconds.
///
/// A comparison is due soon after a follower has connected, which covers every upgrade, restart, full sync and
/// election. Later ones follow every minute while the data change, and once in each `tern-check-interval` otherwise.
struct ComparisonSchedule {
  /// Followers usually connect together, and one comparison should cover them all.
  private static let newcomerDelay: Int64 = 5000
  private static let periodWhileChanging: Int64 = 60_000
  /// A snapshot keeps overwritten data in memory, so a round is followed by a pause this many times as long.
  private static let pauseFactor: Int64 = 10
  private static let replacementPauseMax: Int64 = 3_600_000

  /// When the first follower connected that no round has included yet.
  private var newcomerAt: Int64?
  private var periodStart: Int64?
  /// The end of the data in the last round that all participants have completed.
  private var comparedOffset: Int64?
  private var pausedUntil: Int64 = .min
  /// Doubles each time that data are replaced, so that a fault which a copy does not cure causes few full syncs.
  private var replacementPause: Int64 = 0

  mutating func noteNewcomer(now: Int64) {
    newcomerAt = newcomerAt ?? now
    periodStart = periodStart ?? now
  }

  func isDue(_ facts: ComparisonFacts) -> Bool {
    guard facts.now >= pausedUntil else { return false }
    let isEnabled: Bool = facts.checkInterval > 0
    // Only a comparison ends an alarm, so that one happens even if the regular ones are turned off.
    if let newcomerAt, facts.now - newcomerAt >= Self.newcomerDelay, isEnabled || facts.hasAlarm { return true }
    guard isEnabled, let periodStart else { return false }
    let hasChanged: Bool = facts.dataEnd != comparedOffset
    let period: Int64 = hasChanged ? min(facts.checkInterval, Self.periodWhileChanging) : facts.checkInterval
    return facts.now - periodStart >= period
  }

  mutating func noteBeginning(now: Int64) {
    newcomerAt = nil
    periodStart = now
  }

  mutating func noteEnd(of round: ComparisonRound, with result: ComparisonResult, now: Int64) {
    if round.hasAllSums { comparedOffset = round.offset }
    if result.replacesData {
      replacementPause = min(max(Self.newcomerDelay, 2 * replacementPause), Self.replacementPauseMax)
    } else if result.absences.isEmpty {
      replacementPause = 0
    }
    pausedUntil = now + max(Self.pauseFactor * (now - round.beganAt), replacementPause)
  }
}
