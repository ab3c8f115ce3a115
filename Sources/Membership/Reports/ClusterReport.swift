package import TernQuorum
package import TernWire

/// A cluster as one of its instances sees it, for people.
package struct ClusterReport: Hashable, Sendable {
  package struct Member: Hashable, Sendable {
    package enum Role: String, Sendable { case leader, voter, standby = "stand-by", learner }

    package var name: MemberName
    package var address: ServerAddress?
    package var zone: String
    package var role: Role
    /// It answers, and leads or follows.
    package var isUp: Bool
    /// Its answer counts in an election.
    package var isTrusted: Bool

    var votes: Bool { role == .leader || role == .voter }
    var title: String { address.map { "\($0)" == name ? name : "\(name) (\($0))" } ?? name }
  }

  package var members: [Member] = []
  /// `tern-size`; 0 with a fixed list.
  var size: Int = 0
  /// Why there is no working leader; nil if there is one.
  var outage: String?
  /// Other findings.
  var notes: [String] = []

  /// How many more voters may fail before writes stop; -1 if they have.
  package var tolerance: Int {
    let voters: [Member] = members.filter(\.votes)
    return outage == nil ? max(0, voters.count { $0.isUp && $0.isTrusted } - voters.count / 2 - 1) : -1
  }

  /// The verdict, and then one line for each finding. The first word is SAFE, AT RISK or DOWN.
  package var diagnosis: [String] {
    let voters: [Member] = members.filter(\.votes)
    let standbys: Int = members.count { $0.role == .standby }
    var lines: [String] = []
    if let outage {
      lines = ["DOWN: the cluster takes no writes: \(outage)."]
      if !voters.isEmpty {
        lines.append("Start the missing instances with their directories. If most are lost for good, see TERN RECOVER.")
      }
    } else {
      let margin: String =
        tolerance == 0 ? "the next failure of a voter can stop them" : "it can lose \(tolerance) of \(voters.count) voters now"
      lines = ["\(tolerance == 0 ? "AT RISK" : "SAFE"): the cluster takes writes, and \(margin)."]
      for voter in voters where !voter.isUp {
        let remedy: String =
          size == 0 ? "Start it again." : standbys > 0 ? "A stand-by will replace it." : "Start it or a new instance, or lower tern-size."
        lines.append("\(voter.title) does not follow. \(remedy)")
      }
      lines += voters.filter { $0.isUp && !$0.isTrusted }.map { "\($0.title) is catching up. Do not stop another voter before it has." }
      if voters.count < size {
        lines.append("There are \(voters.count) of \(size) voters. Start more instances.")
      } else if voters.count < 3 {
        lines.append(
          "Three voters are needed to survive a failure. " + (size > 0 ? "Set tern-size 3, and start more instances." : "Add members."))
      }
      lines += zoneAdvice(voters)
    }
    return lines + notes
      + members.map { "\($0.role.rawValue) \($0.title)" + ($0.zone.isEmpty ? "" : " in \($0.zone)") + ($0.isUp ? "" : ", not working") }
  }

  private func zoneAdvice(_ voters: [Member]) -> [String] {
    let zones: Set<String> = Set(voters.map(\.zone)).subtracting([""])
    return zones.sorted().filter { zone in voters.count > 1 && voters.count { $0.zone != zone } <= voters.count / 2 }
      .map { "A failure of the zone \($0) would stop writes. Run instances in three zones." }
  }
}
