internal import TernQuorum

/// What a member has learned from the comparisons, and how it reports that. Only `standing` survives a restart.
///
/// A difference raises the *alarm* on every member. It lasts until a comparison shows that the members concerned agree.
/// A difference without a majority is also a *dispute*, which only a majority ends, whoever has left in the meantime.
package struct ComparisonFindings {
  /// The doctor mentions a resolved difference for a day.
  private static let noteMilliseconds: Int64 = 86_400_000

  /// The result that keeps the alarm up.
  package private(set) var unresolved: ComparisonResult?
  private(set) var latest: ComparisonResult?
  /// When `latest` has arrived, in milliseconds since 1970.
  private(set) var latestTime: Int64?
  /// How often the alarm was raised.
  private(set) var alarmCount: Int = 0
  /// The latest result with differences, and the steady time of its arrival.
  private var lastDifference: (result: ComparisonResult, at: Int64)?

  private(set) var standing: DataStanding
  /// Whether this member must not serve, because a dispute is open and no second member confirms its data.
  private(set) var isContradicted: Bool
  /// The epoch whose leader's data an operator has chosen by sending TERN DISCARD to this member.
  var chosenEpoch: UInt64?

  init(standing: DataStanding = DataStanding()) {
    self.standing = standing
    isContradicted = standing.isDisputed
  }

  /// The leader has reported a dispute, which may have begun before this member joined.
  mutating func noteDispute() {
    if !standing.isDisputed, standing.isCopy { isContradicted = true }
    standing.isDisputed = true
  }

  /// A full sync has replaced this member's data by those of the leader of `epoch`.
  ///
  /// - Parameter isFounding: Whether these are the data with which this member and the leader have begun the cluster.
  mutating func noteCopy(ofEpoch epoch: UInt64, isFounding: Bool) {
    let isChosen: Bool = chosenEpoch.take() == epoch
    standing.isCopy = !isChosen && !isFounding
    isContradicted = standing.isDisputed
  }

  private mutating func updateStanding(of own: MemberName, after result: ComparisonResult) {
    if result.isDisputed { standing.isDisputed = true }
    if result.hasMajority { standing.isDisputed = false }
    guard result.equal.contains(own) else { return }
    isContradicted = result.contradictsLeader
    if result.hasMajority { standing.isCopy = false }
  }

  /// Returns a line for the log, if the result is news.
  mutating func note(_ result: ComparisonResult, as own: MemberName, time: Int64, steadyTime: Int64) -> String? {
    latest = result
    latestTime = time
    updateStanding(of: own, after: result)
    guard !result.differences.isEmpty else {
      guard let earlier: ComparisonResult = unresolved, Self.resolves(earlier, result) else { return nil }
      unresolved = nil
      return "The members' data agree again"
    }
    let isKnown: Bool = !result.replacesData && lastDifference?.result.differences == result.differences && alarm != nil
    // A member that differed stays in the alarm while it is absent, since it has not been compared again.
    let unchecked: [ComparisonResult.Difference] = (unresolved?.differences ?? []).filter { earlier in
      result.absences.contains { $0.member == earlier.member }
    }
    unresolved = result
    unresolved?.differences += unchecked
    lastDifference = (result, steadyTime)
    guard !isKnown else { return nil }
    alarmCount += 1
    return alarm.map { "ALARM: \($0)" }
  }

  private static func resolves(_ earlier: ComparisonResult, _ agreement: ComparisonResult) -> Bool {
    let concerned: [MemberName] = earlier.equal.prefix(1) + earlier.differences.map(\.member)
    guard !agreement.equal.isEmpty, !agreement.isDisputed else { return false }
    return !agreement.absences.contains { concerned.contains($0.member) }
  }

  package var alarm: String? {
    guard let unresolved else {
      guard standing.isDisputed else { return nil }
      return "the members' data have differed, and no majority has agreed with the leader since. Start the members "
        + "that are down, and send TERN CHECK. If those that differed are gone for good, accept the leader's data by "
        + "sending TERN DISCARD to its followers"
    }
    let consequence: String =
      standing.isDisputed
      ? "No majority agrees with that leader, not counting recent copies of its data, so nothing is erased. To keep "
        + "its data, send TERN DISCARD to the members that differ, or to the other followers if those are gone. To "
        + "keep theirs, TERN HANDOVER to one of them, and send TERN DISCARD to the members that still differ then. "
        + "Decide soon: any other change of the leader has the effect of that handover"
      : "A member that differs sets its files aside, and copies the leader's data"
    return "the members' data differ: \(unresolved.differencesText). \(consequence)"
  }

  /// For the doctor.
  func notes(steadyTime: Int64) -> [String] {
    if let alarm { return ["ALARM: \(alarm)."] }
    guard let (result, at) = lastDifference, steadyTime - at < Self.noteMilliseconds else { return [] }
    return ["The members' data agree again, but \(result.differencesText). Replaced files are in tern-aside."]
  }

  /// For INFO, with the prefix `tern_check_`. The last differences stay after they are resolved.
  var fields: [(String, String)] {
    guard let latest else { return [] }
    var fields: [(String, String)] = [
      ("members", latest.summary), ("differing_members", "\(unresolved?.differences.count ?? 0)"),
    ]
    for (number, difference) in (lastDifference?.result.differences ?? []).enumerated() {
      fields.append(("difference\(number)", "\(difference.member) \(difference.keysText)"))
    }
    return fields
  }
}
