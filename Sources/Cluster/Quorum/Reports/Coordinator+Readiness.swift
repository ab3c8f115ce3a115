import TernWire

/// How closely a follower keeps up with its leader.
struct CatchUp: Sendable {
  /// The end of the leader's log at some time, until the own log has reached it.
  var target: (offset: Int64, at: Int64)?
  /// The own log has everything that the leader had then.
  var levelAt: Int64 = .min / 2
  /// The strict probe has passed. A later failure of another voter must not make all instances look unhealthy.
  var hasSettled: Bool = false
  /// This instance has started without its cluster's data.
  var hasStartedEmpty: Bool = false
  /// When this instance last had no data; nil once a majority has answered its leader after that.
  var emptyAt: Int64?

  /// Moves on to `latest` once the own log, which ends at `offset`, has reached the present target.
  mutating func advance(to offset: Int64, latest: (offset: Int64, at: Int64)) {
    for next in [target ?? latest, latest] {
      guard offset >= next.offset else {
        target = next
        return
      }
      levelAt = next.at
    }
    target = nil
  }

  mutating func loseLeader() {
    levelAt = .min / 2
    target = nil
  }
}

/// The answers to probes.
///
/// An instance that waits for others cannot tell whether they have yet to be started, or run where it cannot find them.
/// If it has the cluster's data, it is ready then, because an ordered start depends on that. If it has started empty,
/// it may be part of a deploy that discards the old directories, so it first becomes ready inside a working cluster.
/// The *strict* probe always asks for a working cluster.
extension Coordinator {
  private static let lagBytesMax: Int64 = 16 << 20

  mutating func reviewCatchUp() {
    if let leader, state.role == .follower, state.isWorking,
      state.report.position.historyEpoch == leader.status.state.epoch
    {
      catchUp.advance(
        to: state.report.position.offset, latest: (leader.status.state.report.position.offset, leader.askedAt))
    } else {
      catchUp.loseLeader()
    }
    if state.isBlank {
      catchUp.hasStartedEmpty = true
      catchUp.emptyAt = now
    } else if let emptyAt = catchUp.emptyAt, hasMajorityAnswered(since: emptyAt) {
      catchUp.emptyAt = nil
    }
    own.isNewcomer = catchUp.emptyAt != nil
    if !catchUp.hasSettled { catchUp.hasSettled = unfitness == nil && unsettledness == nil }
  }

  /// A leader counts as working for a while after it has lost its majority, which is long enough for a small full sync.
  private func hasMajorityAnswered(since time: Int64) -> Bool {
    guard state.role != .leader else { return state.isWorking }
    return leader.map { $0.status.state.isWorking && $0.askedAt - $0.status.state.silence >= time } ?? false
  }

  /// Why a deploy should not go on to the next instance; nil if it may.
  ///
  /// - Parameters:
  ///   - isStrict: the instance must be part of a working cluster, even if it has started with data
  ///   - time: as for `step`
  package func unreadiness(isStrict: Bool, at time: Int64) -> String? {
    if state.isLeaving { return "this instance is stopping" }
    if !own.instance.votes, newestMembership.names.contains(state.name) {
      return "this instance \(Self.seatedNonvoterText)"
    }
    if state.role == .follower, clock.gap(until: time) > gapMax { return "this instance has been paused" }
    if catchUp.emptyAt != nil, knowsCluster, !settings.plants.has(.isReadyWhileEmpty) {
      return
        """
        this instance has started empty, and has not joined its cluster yet: \
        \(unfitness ?? "it waits for a majority of the voters")
        """
    }
    let hasStartedEmpty: Bool = catchUp.hasStartedEmpty && !settings.plants.has(.isReadyWhileEmpty)
    let hasData: Bool = !hasStartedEmpty || catchUp.hasSettled
    let mayWait: Bool = !isStrict && hasData || settings.plants.has(.isReadyWhileWaiting)
    if let unfitness { return mayWait && awaitsStarts ? nil : unfitness }
    // A non-voter replaces nobody, so it need not wait for a missing voter.
    let mayReplaceVoter: Bool = hasStartedEmpty && own.instance.votes
    return (isStrict || mayReplaceVoter) && !catchUp.hasSettled ? unsettledness : nil
  }

  /// There is a cluster with data, or there was one. If a newcomer were ready beside it, a deploy would go on to
  /// discard the last copy.
  private var knowsCluster: Bool {
    founding.existing != nil || !founding.outsiders.isEmpty || state.promise > 0 && state.voters.isEmpty
      || state.report.owed?.offset ?? 0 > 0
  }

  /// Why this instance is not a working part of a cluster.
  private var unfitness: String? {
    guard let leading, leading.state.isWorking || leading.run != own.run && state.isWorking else {
      return wait ?? "there is no leader yet"
    }
    // If all have the same defect, they can still serve reads.
    let isCommonDefect: Bool = !present.isEmpty && present.allSatisfy(\.status.state.isImpaired)
    if state.isImpaired, !isCommonDefect { return "the disk of this instance fails" }
    guard leading.run != own.run else { return nil }
    let isLevel: Bool =
      catchUp.levelAt >= max(clock.resumedAt, now - max(peerResponseTimeout, 1000))
      && leading.state.report.position.offset - state.report.position.offset <= Self.lagBytesMax
    return isLevel && (state.report.isTrusted || state.isLearner)
      ? nil : "this instance has not caught up with the leader"
  }

  /// Why the cluster could not spare a voter, or could not give its seat to this instance.
  private var unsettledness: String? {
    for name in newestMembership.names where name != state.name {
      guard let voter = status(of: name), voter.state.isWorking, voter.state.report.isTrusted, !voter.state.isLeaving
      else {
        return "the voter \(name) is not working, and has not been replaced yet"
      }
      guard voter.reachablePeers.contains(where: { $0.run == own.run }) else {
        return "the voter \(name) does not reach this instance"
      }
    }
    let voters: [MemberName] = newestMembership.names
    let standbys: Int = statuses.count { other in
      other.instance.size > 0 && !voters.contains(other.state.name) && !other.state.isLeaving && !other.state.isImpaired
        && leading?.barred.contains(other.run) != true
    }
    let grows: Bool = SeatPlan.grows(from: voters.count, to: size, standbys: standbys)
    return grows ? "the cluster has \(voters.count) of \(size) voters, and is adding more" : nil
  }

  /// There is no leader because instances are missing, and nothing suggests that they are running.
  private var awaitsStarts: Bool {
    guard wait != nil, leader == nil, table.discoveryProblem == nil, rivals.isEmpty else { return false }
    let absent: [PeerLink] = namedLinks.filter { !isAlive($0) }
    // A voter that this instance has lost must have left discovery, as a deleted pod does.
    guard absent.allSatisfy({ !monitor.hasHadLeader && $0.trouble == .gone }) else { return false }
    if !absent.isEmpty || eligible.count < size { return true }
    // Newcomers have replaced the voters that this instance has lost, so no further start is due.
    if monitor.hasHadLeader, eligible.contains(where: \.isNewcomer) { return false }
    return newestMembership.names.contains { status(of: $0) == nil }
  }
}
