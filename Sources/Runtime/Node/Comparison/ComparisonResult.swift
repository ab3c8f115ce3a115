package import TernQuorum

/// What one comparison of the members' data has found. The leader sends it to all members.
package struct ComparisonResult: Hashable, Sendable {
  package struct DifferingKey: Hashable, Sendable {
    enum Kind: String {
      case missing, extra
      case changed = "other value or expiry"
    }

    package let name: KeyName
    let kind: Kind

    var text: String { "\(name.text) (\(kind.rawValue))" }
  }

  /// A follower whose data are not the leader's.
  package struct Difference: Hashable, Sendable {
    package let member: MemberName
    let address: String
    /// Some of the keys that differ. Empty if the members could not list them.
    package let keys: [DifferingKey]

    var keysText: String { keys.isEmpty ? "unknown keys" : keys.map(\.text).joined(separator: ", ") }
  }

  /// A member whose data were not compared.
  package struct Absence: Hashable, Sendable {
    package let member: MemberName
    /// A predicate, such as "does not answer".
    let reason: String
  }

  /// The position in the log at which the data were compared.
  var offset: Int64 = 0
  /// The leader, and then the members that have the same data. Empty if the comparison has failed.
  package var equal: [MemberName] = []
  package var differences: [Difference] = []
  package var absences: [Absence] = []
  /// Whether `equal` includes more than half of the voters, not counting unconfirmed copies.
  var hasMajority: Bool = false
  /// This or an earlier comparison has found a difference, and no majority has agreed with a leader since.
  var isDisputed: Bool = false
  /// The data are disputed, and nobody but its copies agrees with the leader. The members in `equal` stop serving.
  var contradictsLeader: Bool = false

  static func failure(of member: MemberName, reason: String) -> ComparisonResult {
    ComparisonResult(absences: [Absence(member: member, reason: reason)])
  }

  /// Whether the followers that differ must copy the leader's data. Two followers can share a fault, so a majority
  /// without the leader proves nothing.
  package var replacesData: Bool { hasMajority && !differences.isEmpty }

  func hasDifference(at member: MemberName) -> Bool { differences.contains { $0.member == member } }

  /// One line, which begins with `ok` if all members that were compared agree.
  package var summary: String {
    let reasons: String = absences.map { "\($0.member) \($0.reason)" }.joined(separator: "; ")
    if differences.isEmpty, equal.count < 2, !absences.isEmpty { return "not compared: \(reasons)" }
    let agreement: String = isDisputed ? "equal, but not confirmed by a majority" : "ok"
    let finding: String = differences.isEmpty ? agreement : differencesText
    return absences.isEmpty ? finding : "\(finding) (not compared: \(reasons))"
  }

  var differencesText: String {
    let leader: String = "the leader \(equal.first ?? "")"
    let reference: String = hasMajority ? "\(leader) and the majority" : leader
    let sentences: [String] = differences.map { difference in
      let address: String = difference.address == difference.member ? "" : " (\(difference.address))"
      return "\(difference.member)\(address) differed from \(reference) in \(difference.keysText)"
    }
    return "at offset \(offset), " + sentences.joined(separator: "; ")
  }
}
