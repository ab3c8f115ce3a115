package import TernWire

/// A cluster as one of its instances sees it, for people.
package struct ClusterReport: Hashable, Sendable {
  package struct Member: Hashable, Sendable {
    package enum Role: String, Sendable { case leader, voter, standby = "stand-by", learner, nonvoter = "non-voter" }

    package var name: MemberName
    package var address: ServerAddress?
    package var zone: String
    package var role: Role
    /// It answers, and leads or follows.
    package var isUp: Bool
    /// Why the cluster cannot count on it, as a predicate such as "is stopping".
    package var problem: String?
    /// The end of its log in its latest status; nil if it does not answer.
    package var offset: Int64?

    var votes: Bool { role == .leader || role == .voter }
    var title: String { Self.title(name, address) }

    static func title(_ name: MemberName, _ address: ServerAddress?) -> String {
      address.map { "\($0)" == name ? name : "\(name) (\($0))" } ?? name
    }
  }

  enum Verdict: Hashable, Sendable {
    /// It takes writes, and would without any `tolerance` of its voters.
    case up(tolerance: Int)
    /// Its leader refuses writes.
    case down(String)
    case leaderless(String)
    /// This instance reaches no leader, but others may.
    case unknown(String)
  }

  package var members: [Member] = []
  /// `tern-size`
  var size: Int = 0
  var verdict: Verdict = .up(tolerance: 0)
  /// How many more voters may fail before writes stop, whatever the `hazard`.
  var margin: Int = 0
  /// A risk other than a stop of writes.
  var hazard: String?
  /// Instances under the cluster's name are not part of it. The `notes` name them.
  var hasRivals: Bool = false
  /// The voters that acknowledge writes which are not on their disks yet. The loss of all processes can lose those.
  var unsyncedVoters: [MemberName] = []
  /// The leader cannot write its backup. This does not change the verdict, which is about writes.
  var hasBackupFailure: Bool = false
  /// Other findings.
  var notes: [String] = []

  /// How many more voters may fail before writes stop; nil if they have, or if this instance cannot know.
  package var tolerance: Int? { if case .up(let tolerance) = verdict { tolerance } else { nil } }
  /// This instance reaches a leader that has a majority.
  package var hasLeader: Bool {
    switch verdict {
    case .up, .down: true
    case .leaderless, .unknown: false
    }
  }
  /// The other instances may be working without this one.
  package var isUnknown: Bool { if case .unknown = verdict { true } else { false } }

  /// Adds what the comparisons of the members' data have found.
  package mutating func add(comparisonNotes: [String], dataDiffer: Bool) {
    notes = comparisonNotes + notes
    guard dataDiffer, tolerance != nil else { return }
    hazard = "the data of its members differ"
    verdict = .up(tolerance: 0)
  }

  /// The verdict, and then one line for each finding. The first word is SAFE, AT RISK, DOWN or UNKNOWN.
  package var diagnosis: [String] {
    let voters: [Member] = members.filter(\.votes)
    let standbys: Int = members.count { $0.role == .standby }
    var lines: [String] = []
    switch verdict {
    case .unknown(let reason):
      lines = [
        "UNKNOWN: this instance cannot tell whether the cluster takes writes: \(reason).",
        "The others may be working without it. Ask another instance, and check the network and the passwords.",
      ]
    case .down(let reason): lines = ["DOWN: the cluster takes no writes: \(reason)."]
    case .leaderless(let reason):
      lines = ["DOWN: the cluster takes no writes: \(reason)."]
      // TERN RECOVER would make a second leader under the name, perhaps from the wrong data.
      if !voters.isEmpty, hasRivals {
        lines.append(
          "Instances that are not part of it run under its name. If this one has the wrong directory, restart it "
            + "with the right one or an empty one. Otherwise stop those, and ask again.")
      } else if voters.contains(where: { $0.offset == nil }) {
        lines.append("Start the missing instances with their directories. If most are lost for good, see TERN RECOVER.")
      }
    case .up(let tolerance):
      let margin: String =
        tolerance == 0
        ? "the next failure of a voter can stop them" : "it can lose \(tolerance) of \(voters.count) voters now"
      let backup: String = hasBackupFailure ? " Its backup is failing." : ""
      let isSynced: Bool = unsyncedVoters.isEmpty
      let word: String = tolerance > 0 && isSynced ? "SAFE" : "AT RISK"
      let unsynced: String = isSynced ? "" : " It can lose acknowledged writes if all voters crash together."
      lines = ["\(word): the cluster takes writes, and \(hazard ?? margin).\(unsynced)\(backup)"]
      lines += unsyncedVoters.map {
        "\($0) acknowledges writes before they are on its disk. Set 'appendonly yes' and 'appendfsync always'."
      }
      for voter in voters where !voter.isUp && voter.problem == nil {
        // Fewer than three voters survive no failure.
        let start: String = "Start it or a new instance" + (size > 3 ? ", or lower tern-size." : ".")
        let remedy: String = size == 0 ? "Start it again." : standbys > 0 ? "A stand-by will replace it." : start
        lines.append("\(voter.title) does not follow. \(remedy)")
      }
      if voters.count < size {
        lines.append("There are \(voters.count) of \(size) voters. Start more instances.")
      } else if voters.count < 3 {
        lines.append(
          "Three voters are needed to survive a failure. "
            + (size > 0 ? "Set tern-size 3, and start more instances." : "Add members."))
      }
      lines += zoneAdvice(voters)
    }
    lines += members.compactMap { member in member.problem.map { "\(member.title) \($0)." } }
    return lines + notes + members.map(line)
  }

  private func line(about member: Member) -> String {
    let zone: String = member.zone.isEmpty ? "" : " in \(member.zone)"
    // Without a leader no member works, and the reader needs to know which ones to start.
    let condition: String = member.isUp ? "" : !hasLeader && member.offset != nil ? ", running" : ", not working"
    return "\(member.role.rawValue) \(member.title)\(zone)\(condition)"
  }

  private func zoneAdvice(_ voters: [Member]) -> [String] {
    let zones: Set<String> = Set(voters.map(\.zone)).subtracting([""])
    return zones.sorted().filter { zone in voters.count > 1 && voters.count { $0.zone != zone } <= voters.count / 2 }
      .map { "A failure of the zone \($0) would stop writes. Run instances in three zones." }
  }
}
