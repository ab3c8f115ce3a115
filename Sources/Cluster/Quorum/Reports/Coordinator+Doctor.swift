package import TernWire

/// The doctor's verdict. The simulator holds it to this: if it says that the cluster can lose N voters, writes go on
/// without any N; if it says that the cluster is down, no instance takes writes.
extension Coordinator {
  static let seatedNonvoterText: String = "has tern-votes no, but still has a seat. Start an instance that can take it"

  package var report: ClusterReport {
    var report: ClusterReport = ClusterReport(size: size)
    let (voters, leading): ([MemberName], PeerStatus?) = (newestMembership.names, leading)
    var sound: [PeerStatus] = []
    for name in everyone {
      let other: PeerStatus? = status(of: name)
      let isUp: Bool =
        other.map { $0.state.isWorking && !$0.isOrphaned && $0.state.epoch == leading?.state.epoch } ?? false
      let unseated: ClusterReport.Member.Role = other?.instance.votes == false ? .nonvoter : isUp ? .standby : .learner
      let role: ClusterReport.Member.Role =
        name == leading?.state.name ? .leader : voters.contains(name) ? .voter : unseated
      let known: (address: ServerAddress, status: PeerStatus?)? = addressAndStatus(of: name)
      var member: ClusterReport.Member = .init(
        name: name, address: known?.address, zone: known?.status?.instance.zone ?? "", role: role, isUp: isUp)
      member.problem =
        other.map(problem)
        ?? (isReachableFromPeer(name) ? "cannot be reached from this instance. Check the network" : nil)
      member.offset = other?.state.report.position.offset
      report.members.append(member)
      if let other, isUp, member.votes, member.problem == nil { sound.append(other) }
    }
    let (connected, cuts): (Int, [String]) = largestGroup(among: sound)
    let rivals: [String] = hasRivalFounders ? [] : rivals + strays
    report.hasRivals = !rivals.isEmpty
    if let leading, leading.state.isWorking {
      let margin: Int = mayElectUnfitLeader ? 0 : max(0, connected - copiesNeeded)
      report.margin = margin
      report.unsyncedVoters = voters.filter { status(of: $0).map(Self.skipsSyncs) == true }
      report.hasBackupFailure = leading.outlook.hasBackupFailure
      if report.hasRivals {
        report.hazard = "there are instances under its name that are not part of it"
      } else if margin > 0, !evictingVoters.isEmpty {
        report.hazard = "the next failover can evict keys"
      }
      let tolerance: Int = report.hazard == nil ? margin : 0
      report.verdict =
        leading.state.refusesWrites
        ? .down("the leader \(leading.state.defect ?? "refuses them")") : .up(tolerance: tolerance)
    } else if let leading, !leading.isOrphaned, sound.count + 1 >= leading.state.report.membership.copies {
      // The first commit of a new leader can overtake its status.
      report.verdict = .unknown("a majority follows a leader that has not reported a commit yet")
    } else {
      report.verdict =
        isCertainlyLeaderless
        ? .leaderless(wait ?? "no leader has a majority") : .unknown(wait ?? "it reaches no leader")
    }
    report.notes = cuts + rivals + failoverNotes + notes
    return report
  }

  /// The doctor's line about the election timeout in force.
  package var electionTimeoutText: String {
    let source: String = settings.electionTimeout == nil ? "derived from measured pauses" : "as configured"
    let slowLinks: String = roundTrip > 0 ? ", and \(2 * roundTrip) ms more for round trips" : ""
    return "Election timeout: \(baseLeaderSilenceTimeout) ms, \(source)\(slowLinks)."
  }

  /// An instance that answers and has the cluster's data, if this one has none.
  package var holderOfMissingData: ServerAddress? {
    state.isBlank ? present.first { !$0.status.state.isBlank }?.address : nil
  }

  /// The address at which this instance reaches another one.
  package func address(of name: MemberName) -> ServerAddress? { present.first { $0.name == name }?.address }

  /// Why the cluster cannot count on an instance that answers.
  private func problem(of other: PeerStatus) -> String? {
    let state: MemberState = other.state
    if !settings.plants.has(.countsDefectiveVoters),
      let defect = state.defect ?? (state.isImpaired ? "has a disk that fails" : nil)
    {
      return defect
    }
    if state.isLeaving { return "is stopping" }
    if !other.instance.votes { return newestMembership.names.contains(state.name) ? Self.seatedNonvoterText : nil }
    guard state.isWorking, !state.isLearner, !state.report.isTrusted else { return nil }
    return "is catching up. Do not stop another voter before it has"
  }

  private static func skipsSyncs(_ other: PeerStatus) -> Bool {
    let values: [String: String] = other.outlook.values
    return !other.instance.keepsData || values["appendonly"] == "no" || values["appendfsync"] ?? "always" != "always"
  }

  private func isReachableFromPeer(_ name: MemberName) -> Bool {
    present.contains { $0.status.reachablePeers.contains { $0.name == name } }
  }

  /// The size of a group whose members all reach each other, and the links that are missing. It may underestimate the
  /// largest group.
  private func largestGroup(among voters: [PeerStatus]) -> (count: Int, cuts: [String]) {
    func reaches(_ a: PeerStatus, _ b: PeerStatus) -> Bool {
      a.run == b.run || a.run == own.run || a.reachablePeers.contains { $0.run == b.run }
    }
    let cuts: [String] = voters.flatMap { a in
      voters.filter { !reaches(a, $0) }.map {
        "\(a.state.name) cannot reach \($0.state.name). Check the network and the passwords."
      }
    }
    var group: [PeerStatus] = voters
    while true {
      let missing: [Int] = group.map { a in group.count { !reaches(a, $0) || !reaches($0, a) } }
      guard let worst = missing.indices.max(by: { missing[$0] < missing[$1] }), missing[worst] > 0 else { break }
      group.remove(at: worst)
    }
    return (group.count, Array(cuts.prefix(8)))
  }

  /// Instances under this cluster's name that are not part of it. Clients that use the name may get other data there.
  var rivals: [String] {
    namedLinks.compactMap { link in
      if case .stranger(let reason)? = link.trouble {
        return "\(link.address) refuses this instance, and may be in another cluster: \(reason)"
      }
      guard isAlive(link), let status = link.status, status.instance.group == settings.instance.group else {
        return nil
      }
      let advice: String = status.isMisplaced ? "Check its directory" : "Check tern-join"
      return difference(from: status).map { "\(link.address) \($0). \(advice)." }
    }
  }

  /// Instances that discovery does not name, and that look for another cluster at this one's addresses. They were away
  /// at its founding.
  private var strays: [String] {
    table.links.compactMap { link in
      guard !state.isBlank, isAlive(link), table.discovered?.contains(link.address) == false, let status = link.status,
        table.isSought(by: status), let difference: String = difference(from: status)
      else { return nil }
      return "\(link.address) \(difference), and looks for it at these addresses. It may have the last copy: "
        + "stop it and keep its directory. With an empty directory, it joins this cluster."
    }
  }

  /// Most voters say so, or all other instances have ended. From a cut-off instance, a working cluster looks like one
  /// that is down.
  private var isCertainlyLeaderless: Bool {
    guard
      !statuses.contains(where: { $0.state.role == .follower && $0.state.isWorking && !$0.isOrphaned && leading == nil }
      )
    else {
      return false
    }
    let voters: [MemberName] = newestMembership.names
    if voters.count(where: { status(of: $0) != nil }) * 2 > voters.count { return true }
    let relevant: [PeerLink] = namedLinks + table.links.filter { voters.contains($0.status?.state.name ?? "") }
    let seesOnlyItself: Bool = !voters.isEmpty && relevant.allSatisfy { $0.status?.run == own.run }
    return table.isSettled && table.discoveryProblem == nil && !seesOnlyItself
      && relevant.allSatisfy { isAlive($0) || $0.isRefused }
  }

  private var notes: [String] {
    var notes: [String] = []
    if canRegainQuorum { notes.append("Writes go on as soon as one more instance runs, even with an empty directory.") }
    if Set(eligible.map(\.instance.size)).count > 1 {
      notes.append("The instances differ in tern-size. The largest counts.")
    }
    if let problem = table.discoveryProblem { notes.append("Discovery fails: \(problem).") }
    let otherGroups: [PeerLink] = namedLinks.filter {
      isAlive($0) && $0.status?.instance.group != settings.instance.group
    }
    return notes
      + otherGroups.compactMap { link in
        link.status.flatMap(difference).map { "\(link.address) \($0). Check tern-join." }
      }
  }
}
