import TernWire

/// Voters that stop in good order, and may never return (rule 18).
///
///     voters    a b c  ─▶  a b  ─▶  a b d  ─▶  a b d e  ─▶  a d e
///     running   a b        a        a d        a d e        a d e
///     copies    2          2        2          3            2
///
/// Alone, `a` could not commit a fourth voter. So `b` stays until the seat of `c` is removed. A write still needs two
/// copies, but `a` and any newcomer are a majority of the next three. To take the last words of `b` and `c` as their
/// votes instead would not be safe: they might return with their files, and elect each other.
///
/// So either `a` can go on with newcomers, or `b` with `c`, but never both. No instance can tell whether its directory
/// will outlive it, so the former needs `tern-keep-seat no`.
extension Coordinator {
  /// If the whole cluster stops, the leader is asked within this time, too, and the seats stay as they are.
  private static let vacancyDelayMilliseconds: Int64 = 500
  /// How long a departing voter waits for the leader to remove its seat. Slow links add to this, since two handovers
  /// may come first.
  private static let vacancyMillisecondsMax: Int64 = 5000
  private static let noticeMillisecondsMax: Int64 = 300

  /// The voters that stay are one short of a quorum, and the others may lose their files. Without persistence, see
  /// `isStranded`.
  private var isDwindling: Bool {
    // A voter without a status has left before this instance came, or a newcomer has its address.
    let known: [PeerStatus] = state.voters.compactMap { addressAndStatus(of: $0)?.status }
    let leaving: [PeerStatus] = known.filter(\.state.isLeaving)
    return settings.instance.keepsData && state.voters.count > 1
      && known.count - leaving.count == state.voters.count / 2
      && (state.voters.count.isMultiple(of: 2) || !leaving.allSatisfy(\.instance.keepsSeat))
  }

  // MARK: the leader

  /// If the leader stops as well, it gives the seat back, so that it can restart with any of the others.
  private var voterToRestore: MemberName? {
    guard state.role == .leader, local.mayChangeMembers, state.voters.count.isMultiple(of: 2), state.voters.count < size
    else { return nil }
    return upkeep.vacated.flatMap { state.voters.contains($0) ? nil : $0 }
  }

  mutating func reviewVacancy() {
    if state.isLeaving, let name: MemberName = voterToRestore { return change(.recordMembers(restoring: name)) }
    guard isDwindling, let name: MemberName = plan.vacancy else {
      upkeep.dwindlingSince = nil
      return
    }
    let since: Int64 = upkeep.dwindlingSince ?? now
    upkeep.dwindlingSince = since
    guard now - since >= Self.vacancyDelayMilliseconds else { return }
    if upkeep.vacated != name {
      log(.warning, "Most voters are stopping, so writes will wait. The next instance gets the seat of \(name).")
    }
    upkeep.vacated = name
    change(.change(.remove(name)))
  }

  /// A leader with exactly half of its voters seats one more. Returns whether it has ordered a change.
  mutating func regainQuorum() -> Bool {
    guard canRegainQuorum, now >= upkeep.nextChangeAt else { return false }
    noteCloseness()
    if state.isLeaving, let name: MemberName = voterToRestore {
      change(.recordMembers(restoring: name))
      return true
    }
    guard case .add(let name)? = plan.next else { return false }
    change(.change(.add(name)))
    return true
  }

  var canRegainQuorum: Bool {
    state.role == .leader && local.mayChangeMembers && state.voters.count < size
      && state.voters.count { status(of: $0) != nil } * 2 == state.voters.count
  }

  // MARK: the instance that stops

  /// Another voter may not know yet that this one stops. Of two that stop together, at least one thus learns of the
  /// other.
  var owesNotice: Bool {
    let voters: [Peer] = present.filter { state.voters.contains($0.name) && !$0.status.state.isStopping }
    guard let leavingSince else { return !voters.isEmpty }
    return now - leavingSince < Self.noticeMillisecondsMax + 2 * roundTrip
      && voters.contains { $0.askedAt < leavingSince }
  }

  /// The leader needs this voter to commit the removal of a seat.
  private var awaitsVacancy: Bool {
    guard isDwindling, now - (leavingSince ?? now) < Self.vacancyMillisecondsMax + 20 * roundTrip,
      objection(to: state.report.membership, among: statuses.filter { !$0.state.isStopping }) == nil
    else { return false }
    guard state.voters.count.isMultiple(of: 2), let leading else { return true }
    return leading.isChangingVoters || leading.state.report.membership != state.report.membership
  }

  /// The whole cluster stops, and the leader needs this voter to commit its last writes.
  private var awaitsLeader: Bool {
    guard state.role == .follower, state.isWorking, let leading, leading.state.isLeaving else { return false }
    return !state.voters.contains { $0 != state.name && status(of: $0).map(isFit) == true }
  }

  /// This instance leads, and another voter answers that may be able to take over soon.
  package var expectsSuccessor: Bool {
    state.role == .leader && state.voters.contains { $0 != state.name && status(of: $0).map(isFit) == true }
  }

  /// Whether an instance that was asked to stop should wait until others have taken its leadership or its seat.
  package var awaitsRelief: Bool {
    if own.campaign != nil || state.role == .leader && !successors.isEmpty { return true }
    guard state.voters.contains(state.name) else { return false }
    if owesNotice || awaitsLeader || awaitsVacancy || voterToRestore != nil { return true }
    // A member that ends while it stores an epoch cannot record its clean end.
    if state.stored < max(state.promise, candidacy.preparedEpoch), state.defect == nil { return true }
    // Between two leaders, as when the leader was asked to stop at the same time, the next one will move the seat.
    // No election could succeed while a new voter catches up, but its leader must stay.
    let isLed: Bool = leader != nil || state.role == .leader && !own.isOrphaned
    guard isLed || objection(to: state.report.membership, among: statuses.filter { !$0.state.isStopping }) == nil else {
      return false
    }
    let count: Int = state.voters.count
    let others: Int = state.voters.count { $0 != state.name && status(of: $0).map(isFit) == true }
    return !spares.isEmpty || others > 0 && (count > size || others * 2 > count && count.isMultiple(of: 2))
  }
}
