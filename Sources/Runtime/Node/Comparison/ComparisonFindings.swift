internal import TernQuorum

/// What a member has learned from the comparisons since its start, and how it reports that.
///
/// A difference raises the *alarm* on every member. It lasts until a comparison shows that the members concerned agree.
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

  /// Returns a line for the log, if the result is news.
  mutating func note(_ result: ComparisonResult, time: Int64, steadyTime: Int64) -> String? {
    latest = result
    latestTime = time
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
    return !agreement.equal.isEmpty && !agreement.absences.contains { concerned.contains($0.member) }
  }

  package var alarm: String? {
    guard let unresolved else { return nil }
    let consequence: String =
      unresolved.replacesData
      ? "A member that differs sets its files aside, and copies the leader's data"
      : "No majority agrees with that leader, so nothing is erased. To keep its data, send TERN DISCARD to the members "
        + "that differ. To keep theirs, TERN HANDOVER to one of them. Decide soon: any other change of the leader "
        + "has the effect of that handover"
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
