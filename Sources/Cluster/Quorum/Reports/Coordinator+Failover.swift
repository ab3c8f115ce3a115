import TernWire

/// The doctor's findings about the time after a failover. The voter with the longest log wins an election, so each must
/// be able to lead.
extension Coordinator {
  private var votingStatuses: [PeerStatus] { newestMembership.names.compactMap { status(of: $0) } }

  /// The instances that a write needs under the most demanding leader.
  var copiesNeeded: Int { votingStatuses.map(\.instance.copiesMin).reduce(newestMembership.names.count / 2 + 1, max) }

  /// A working follower has no memory for more writes.
  package var seesSavePressure: Bool {
    present.contains { $0.status.outlook.hasSavePressure && $0.status.state.isWorking }
  }

  /// The other voters are healthy, and are a quorum without this instance.
  package var othersCanCommit: Bool {
    let healthy: Int = votingStatuses.count {
      $0.run != own.run && $0.state.isWorking && $0.state.report.isTrusted && $0.state.defect == nil
        && !$0.outlook.hasSavePressure
    }
    return healthy >= copiesNeeded
  }

  /// Some voter could win an election, and then refuse writes or its followers. One whose disk fails would hand over.
  var mayElectUnfitLeader: Bool {
    votingStatuses.contains { $0.lockout != nil || $0.state.refusesWrites && !$0.state.isImpaired }
  }

  /// The voters that would evict keys which the present leader keeps.
  var evictingVoters: [MemberName] {
    func limit(of status: PeerStatus) -> UInt64? {
      status.outlook.values["maxmemory"].flatMap { UInt64($0) }.map { $0 == 0 ? .max : $0 }
    }
    return votingStatuses.filter {
      $0.outlook.exceedsLimit && !$0.state.refusesWrites && limit(of: $0) ?? .max < leading.flatMap(limit) ?? 0
    }.map(\.state.name)
  }

  /// The voters against which the doctor has a finding that matters if they lead.
  var doubtedVoters: Set<MemberName> {
    let unreachable: [String] = votingStatuses.flatMap { $0.lockout?.runs ?? [] }
    let unfit: [PeerStatus] = votingStatuses.filter {
      $0.state.defect != nil || unreachable.contains($0.run) || $0.instance.copiesMin > state.voters.count / 2 + 1
    }
    // What only a canary has is missing on all voters alike.
    let gaps: [ProgramGap] = ProgramGap.all(among: votingStatuses)
    return Set(unfit.map(\.state.name)).union(evictingVoters).union(votersWithUnreadableRecords).union(gaps.map(\.name))
  }

  /// The cluster would take writes, and keep all data, if this process ended now. A stand-by is needed while a voter is
  /// missing.
  package var isExpendable: Bool {
    guard let leading, leading.state.isWorking, state.isWorking else { return false }
    let hasSeat: Bool = newestMembership.names.contains(state.name)
    if !hasSeat, !own.instance.votes || hasNoRedundancy { return true }
    return report.margin > 0 && !leading.isChangingVoters && !votingStatuses.contains(where: \.state.isLearner)
  }

  /// All configured voters work, and a write needs each of them.
  package var hasNoRedundancy: Bool {
    let count: Int = newestMembership.names.count
    return count >= size && count <= copiesNeeded && report.members.count { $0.votes && $0.isUp } == count
  }

  var failoverNotes: [String] {
    let all: [PeerStatus] = everyone.compactMap { status(of: $0) }
    var notes: [String] = evictingVoters.map {
      "\($0) has more data than its maxmemory, and would evict keys as the leader. Raise it."
    }
    for other in all {
      let name: MemberName = other.state.name
      if let lockout = other.lockout {
        let voters: String = all.filter { lockout.runs.contains($0.run) }.map(\.state.name).joined(separator: ", ")
        notes.append(
          "\(name) could not follow \(voters) after an election, since a new connection fails (\(lockout.reason)). "
            + "Check the password, its user, the certificates and the network.")
      }
      if other.instance.votes, other.instance.copiesMin > newestMembership.names.count / 2 + 1 {
        notes.append(
          """
          \(name) has min-replicas-to-write \(other.instance.copiesMin - 1), so it needs more than a majority when \
          it leads.
          """
        )
      }
      if let caution = other.outlook.caution { notes.append("\(name) \(caution).") }
    }
    return notes + differences(among: all.filter(\.instance.votes))
  }

  /// Compares each setting among the instances that name it.
  private func differences(among all: [PeerStatus]) -> [String] {
    guard Set(all.map(\.outlook.settings)).count > 1 else { return [] }
    var holders: [String: [String: [MemberName]]] = [:]
    for other in all {
      for (setting, value) in other.outlook.values {
        holders[setting, default: [:]][value, default: []].append(other.state.name)
      }
    }
    return holders.filter { $0.value.count > 1 }.sorted { $0.key < $1.key }.map { setting, values in
      let groups: [String] = values.sorted { $0.key < $1.key }.enumerated().map { number, group in
        let value: String = !group.key.hasPrefix("#") ? group.key : number == 0 ? "one value" : "another"
        return "\(value) on \(group.value.joined(separator: ", "))"
      }
      return "The instances differ in \(setting), which matters after a failover: \(groups.joined(separator: "; "))."
    }
  }
}
