import TernWire

/// A leader's record of the others. It starts over with each leadership.
struct Upkeep: Sendable {
  /// Whether each instance follows closely, and since when.
  var closeness: [MemberName: (isClose: Bool, since: Int64)] = [:]
  /// Since when a member cannot follow before there is a new epoch.
  var stuckSince: Int64?
  var impairedSince: Int64?
  /// Since when the majority is about to leave, and the voter that was removed for that reason.
  var dwindlingSince: Int64?
  var vacated: MemberName?
  /// The earliest time at which the next change of the members may be ordered.
  var nextChangeAt: Int64 = 0
  /// A client waits for the present campaign.
  var isHandoverRequested: Bool = false
}

/// The duties of a leader: it keeps the voters complete, lets members in that need a new epoch, and hands over when it
/// must.
extension Coordinator {
  /// How long a stand-by must have followed before it gets a seat, so that one that flaps gets none.
  private static let steadyMilliseconds: Int64 = 1000
  private static let graceMilliseconds: Int64 = 300

  mutating func lead() {
    noteCloseness()
    guard now >= upkeep.nextChangeAt, now - candidacy.endedAt >= Int64(min(candidacy.failures, 10)) * 200 else {
      return
    }
    if includeStuck() { return }
    upkeep.impairedSince = state.isImpaired ? upkeep.impairedSince ?? now : nil
    let isImpaired: Bool = upkeep.impairedSince.map { now - $0 >= Self.graceMilliseconds } ?? false
    let mustHandOver: Bool = state.isLeaving && !movesSeatsFirst || isImpaired || own.barred.contains(own.run)
    if mustHandOver, let successor = successors.first {
      // If the voters are replaced together, an election of one of them would use up time that the stand-bys need.
      if state.isLeaving, !spares.isEmpty, owesNotice { return }
      log(
        .notice, "Handing over to \(successor): " + (isImpaired ? "this member's disk fails" : "this member is leaving")
      )
      return beginCampaign(favourite: successor)
    }
    guard local.mayChangeMembers else { return }
    // Instances that join later learn the members only from the log.
    if state.report.membership.version.number == 0 { return change(.recordMembers(restoring: nil)) }
    if let barred = state.voters.first(where: { $0 != state.name && isBarred($0) }) {
      return change(.change(.remove(barred)))
    }
    // A new voter looks unsound until it has learned of its seat and stored that, and would be the one to go.
    let isSettled: Bool = !state.voters.contains { name in
      guard upkeep.closeness[name]?.isClose == true, let other = status(of: name)?.state else { return false }
      return other.isLearner || !other.report.isTrusted && state.voters.count > size
    }
    guard isSettled else { return }
    guard let next = plan.next else { return reviewVacancy() }
    guard next == .remove(state.name) else { return change(.change(next)) }
    if let successor = successors.first { beginCampaign(favourite: successor) }
  }

  /// Whether a leader that stops changes the voters first, and hands over afterwards. It does so if other voters stop,
  /// too, and those that stay are no majority yet. Until they are, the cluster would not survive the end of the others,
  /// so that change must not wait for the disk syncs of an election.
  private var movesSeatsFirst: Bool {
    let stayingVoters: Int = state.voters.count { status(of: $0)?.state.isLeaving == false }
    let hasOtherLeavers: Bool = state.voters.contains { $0 != state.name && status(of: $0)?.state.isLeaving == true }
    guard hasOtherLeavers, stayingVoters * 2 <= state.voters.count else { return false }
    guard let next: QuorumMembership.Change = plan.next else { return false }
    return next != .remove(state.name)
  }

  mutating func change(_ action: CoordinatorAction) {
    upkeep.nextChangeAt = now + 20
    actions.append(action)
  }

  mutating func noteCloseness() {
    let names: Set<MemberName> = Set(state.voters + present.map(\.name))
    upkeep.closeness = upkeep.closeness.filter { names.contains($0.key) }
    for name in names {
      let isClose: Bool =
        name == state.name || local.close.contains(name) && status(of: name).map { !$0.state.isImpaired } == true
      if upkeep.closeness[name]?.isClose != isClose { upkeep.closeness[name] = (isClose, now) }
    }
    own.barred = own.barred.filter { run in run == own.run || table.links.contains { $0.status?.run == run } }
  }

  /// A member cannot follow if it has promised more than this epoch, or if it is a voter that has lost its promise.
  private mutating func includeStuck() -> Bool {
    let stuck: Peer? = present.first { peer in
      let other: MemberState = peer.status.state
      return other.role == .idle && !other.isStopping
        && (other.promise > state.epoch || other.promise == 0 && state.voters.contains(peer.name))
    }
    upkeep.stuckSince = stuck == nil || statuses.contains { $0.campaign != nil } ? nil : upkeep.stuckSince ?? now
    guard let stuck, let since = upkeep.stuckSince,
      now - since >= max(Self.graceMilliseconds, peerResponseTimeout / 2) || !state.isWorking,
      objection(to: state.report.membership, among: statuses.filter { !$0.state.isStopping }) == nil
    else { return false }
    // After a pause of this leader, the promise may belong to a successor whose status has not been read yet.
    var areAllConfirmed: Bool = true
    for peer in present where !confirmStatus(of: peer, since: since) { areAllConfirmed = false }
    guard areAllConfirmed else { return false }
    log(.notice, "A new epoch is needed: \(stuck.name) has promised epoch \(stuck.status.state.promise)")
    beginCampaign(favourite: state.name)
    return true
  }

  /// The largest size that any instance asks for. So a deploy grows the cluster with its first instance, and shrinks it
  /// with its last.
  var size: Int { eligible.filter { !$0.state.isLeaving }.map(\.instance.size).max() ?? settings.instance.size }

  var plan: SeatPlan {
    let voters: [SeatPlan.Seat] = state.voters.map { name in
      let (isClose, since): (Bool, Int64) = upkeep.closeness[name] ?? (false, now)
      let other: MemberState? = status(of: name)?.state
      let latest: PeerStatus? = addressAndStatus(of: name)?.status
      let votes: Bool = latest?.instance.votes != false
      let isOverdue: Bool = !isClose && now - since >= settings.replaceAfter && !settings.plants.has(.keepsAbsentVoters)
      return SeatPlan.Seat(
        name: name, zone: latest?.instance.zone ?? "",
        isSound: isClose && votes && other?.report.isTrusted == true && other?.isStopping == false,
        isUnwanted: isOverdue || !votes || other?.isLeaving == true, isLeader: name == state.name,
        hasGivenNotice: latest?.state.isLeaving != false)
    }
    let isUrgent: Bool = own.isOrphaned || state.voters.contains { status(of: $0)?.state.isLeaving == true }
    let standbys: [SeatPlan.Seat] = spares.compactMap { peer in
      guard let (isClose, since) = upkeep.closeness[peer.name], isClose,
        isUrgent || now - since >= Self.steadyMilliseconds
      else {
        return nil
      }
      return SeatPlan.Seat(name: peer.name, zone: peer.status.instance.zone)
    }
    return SeatPlan(voters: voters, standbys: standbys, size: size)
  }

  /// The instances that may get a seat.
  var spares: [Peer] {
    present.filter { !state.voters.contains($0.name) && $0.status.instance.size > 0 && isFit($0.status) }.sorted {
      $0.name < $1.name
    }
  }

  func isFit(_ status: PeerStatus) -> Bool {
    status.instance.votes && !status.state.isLeaving && !status.state.isImpaired && !own.barred.contains(status.run)
  }
  private func isBarred(_ name: MemberName) -> Bool { status(of: name).map { own.barred.contains($0.run) } ?? false }

  /// The voters that could take over now, the best first.
  var successors: [MemberName] {
    guard objection(to: state.report.membership, among: statuses.filter { !$0.state.isStopping }) == nil else {
      return []
    }
    let fit: [PeerStatus] = state.voters.filter { $0 != state.name && local.close.contains($0) }.compactMap {
      status(of: $0)
    }
    .filter { isFit($0) && $0.state.report.isTrusted }
    let doubted: Set<MemberName> = doubtedVoters
    func rank(_ status: PeerStatus) -> (Int, UInt, Int, MemberName) {
      let name: MemberName = status.state.name
      return (
        doubted.contains(name) ? 1 : 0, UInt(status.instance.priority) &- 1, status.outlook.caution == nil ? 0 : 1, name
      )
    }
    return fit.sorted { rank($0) < rank($1) }.map(\.state.name)
  }

  // MARK: requests

  /// Begins a planned change of the leader, which ends with `.handedOver`. Returns the reason if it cannot begin.
  package mutating func handOver(to name: MemberName?) -> String? {
    guard own.campaign == nil, state.isWorking else { return "an election is under way" }
    if let refusal: String = name.flatMap(refusal(toSeat:)) { return refusal }
    guard let successor = successors.first(where: { $0 == name ?? $0 }) else {
      return name.map { "\($0) is not a voter that is up to date" } ?? "no other voter is up to date"
    }
    upkeep.isHandoverRequested = true
    beginCampaign(favourite: successor)
    return nil
  }

  /// Why an operator can make the instance neither a voter nor the leader.
  package func refusal(toSeat name: MemberName) -> String? {
    addressAndStatus(of: name)?.status?.instance.votes == false
      ? "\(name) has tern-votes no, so it neither votes nor leads" : nil
  }

  /// An operator has removed or added the instance. The former lasts until it restarts.
  package mutating func setBarred(_ name: MemberName, _ isBarred: Bool) {
    guard let run = status(of: name)?.run else { return }
    own.barred = own.barred.filter { $0 != run } + (isBarred ? [run] : [])
  }
}
