import TernWire

/// A candidate's private state.
struct Candidacy: Sendable {
  /// Since when an election is needed and could succeed.
  var dueSince: Int64?
  var rivalSeenAt: Int64 = .min / 2
  var endedAt: Int64 = .min / 2
  /// Campaigns in a row without a leader.
  var failures: Int = 0
  var latestEpoch: UInt64 = 0
  var preparedEpoch: UInt64 = 0
  /// When the present campaign's phase began, and when it had enough votes.
  var phaseSince: Int64 = 0
  var sufficientSince: Int64?
  /// It wins among equals.
  var favourite: MemberName?
  var isDraining: Bool = false
  /// How long the favourite of a handover has taken to store the new epoch, which tells how slow its disk is.
  var preparationMilliseconds: Int64?

  mutating func begin(epoch: UInt64, favourite: MemberName?, at now: Int64) {
    latestEpoch = epoch
    self.favourite = favourite
    phaseSince = now
    dueSince = nil
    sufficientSince = nil
    preparationMilliseconds = nil
  }

  mutating func beginDraining(at now: Int64) {
    isDraining = true
    phaseSince = now
  }

  mutating func end(hasFailed: Bool, at now: Int64) {
    isDraining = false
    failures = hasFailed ? failures + 1 : 0
    endedAt = now
  }
}

/// The candidate's side of an election.
///
///     orphaned ──────────────────────────▶ voting ─▶ verdict ─▶ the winner leads
///     leader ─▶ preparing ─▶ draining ──────┘
///
/// A campaign has no deadline while its voters answer, so a slow disk delays an election but cannot prevent it.
extension Coordinator {
  typealias Ballot = Election<MemberName>

  /// The distance between the turns of two candidates, within which the second one learns of the first one's campaign.
  private var turnMilliseconds: Int64 { 200 + 2 * roundTrip }
  /// How long the remaining voters may take after enough others have answered; one of them may have more data.
  private static let graceMilliseconds: Int64 = 50
  /// The limit for a phase in which something hangs.
  private static let phaseMillisecondsMax: Int64 = 30_000

  /// Begins a campaign if enough voters are orphaned to win it. A member that is merely cut off raises no epoch.
  mutating func considerCampaign() {
    let membership: QuorumMembership = newestMembership
    guard own.isOrphaned else {
      candidacy.dueSince = nil
      return
    }
    let voters: [PeerStatus] = membership.names.compactMap { status(of: $0) }.filter {
      $0.isOrphaned && !$0.state.isStopping
    }
    if let objection = objection(to: membership, among: voters) {
      candidacy.dueSince = nil
      // The others usually follow within moments.
      guard now - watch.contactAt > min(timeout, 500) || !watch.hasHadLeader && table.isSettled else { return }
      wait = diskObstacle ?? objection + refusalNote
      return
    }
    let order: [PeerStatus] = voters.filter { !$0.state.isImpaired } + voters.filter(\.state.isImpaired)
    guard let turn = order.filter(\.instance.votes).firstIndex(where: { $0.run == own.run }), isTurn(turn) else {
      return
    }
    guard objection(to: membership, among: confirmedStatuses(among: voters)) == nil else { return }
    let reason: String = watch.hasHadLeader ? "The leader is gone or commits nothing" : "There is no leader yet"
    log(watch.hasHadLeader ? .warning : .notice, "\(reason); \(voters.count) of \(membership.names.count) voters agree")
    beginCampaign(favourite: state.isBlank ? membership.names.first : nil)
  }

  /// The statuses that were confirmed after the election became due. An instance that wakes from a pause, or whose
  /// network heals, first reads old statuses. Those may call for an election that has been held in the meantime.
  private mutating func confirmedStatuses(among voters: [PeerStatus]) -> [PeerStatus] {
    let dueSince: Int64 = candidacy.dueSince ?? now
    var confirmedRuns: Set<String> = [own.run]
    for peer in present where confirmStatus(of: peer, since: dueSince) { confirmedRuns.insert(peer.status.run) }
    return voters.filter { confirmedRuns.contains($0.run) }
  }

  /// Whether the candidates before this one have had their time.
  mutating func isTurn(_ turn: Int) -> Bool {
    let since: Int64 = candidacy.dueSince ?? now
    candidacy.dueSince = since
    let rest: Int64 = turnMilliseconds << min(max(candidacy.failures - 1, 0), 3)
    return now >= max(since, candidacy.rivalSeenAt + turnMilliseconds, candidacy.endedAt + rest) + Int64(turn) * rest
  }

  /// Set if the others have a leader, and only this member's own disk keeps it from following.
  private var diskObstacle: String? {
    guard leader != nil, state.stored < state.promise, let defect: String = state.defect else { return nil }
    return "this member cannot follow the new leader, because it \(defect)"
  }

  /// A member that refuses the password seems unreachable, which alone would suggest a fault of the network.
  private var refusalNote: String {
    for link in namedLinks {
      if case .stranger(let reason)? = link.trouble { return "; \(link.address) refuses this instance: \(reason)" }
    }
    return ""
  }

  /// Why an election among these voters would fail, judging by their statuses.
  func objection(to membership: QuorumMembership, among voters: [PeerStatus]) -> String? {
    guard !membership.names.isEmpty else {
      return "no instance knows the members of these data. Start once with the former tern-members, next to tern-join"
    }
    let choice: Ballot.Choice = choose(membership, favourite: nil) { name in
      guard let voter = voters.first(where: { $0.state.name == name }) else {
        return status(of: name).map { _ in .refused("it has a leader") }
      }
      var answer: FenceAnswer = voter.state.report
      if voter.state.role == .leader { answer.lastLed = voter.state.epoch }
      if voter.state.promise == 0, voter.state.isBlank, settings.instance.keepsData {
        answer.owed = QuorumPosition(historyEpoch: nextEpoch, offset: 0)
      }
      return .answered(answer)
    }
    if case .insufficient(let reason) = choice { return reason }
    return nil
  }

  private var nextEpoch: UInt64 { max(candidacy.latestEpoch, statuses.map(\.state.promise).max() ?? 0) + 1 }

  mutating func beginCampaign(favourite: MemberName?, founders: [MemberName] = []) {
    let epoch: UInt64 = nextEpoch
    invariant(epoch > max(state.promise, candidacy.latestEpoch), "each campaign has a new epoch")
    own.campaign = Campaign(epoch: epoch, isPreparing: state.role == .leader && state.isWorking, founders: founders)
    candidacy.begin(epoch: epoch, favourite: favourite, at: now)
    log(.notice, "Asking for votes in epoch \(epoch)")
  }

  mutating func advanceCampaign() -> Bool {
    guard let campaign = own.campaign else { return false }
    if let winner = statuses.first(where: { $0.state.role == .leader && $0.state.epoch >= campaign.epoch }) {
      let isOther: Bool = upkeep.isHandoverRequested && winner.state.name != candidacy.favourite
      // Writes that have waited must find the new leader.
      if winner.run != own.run, followLeader() { return true }
      endCampaign(failure: isOther ? "\(winner.state.name) was elected instead" : nil)
    } else if statuses.contains(where: { $0.state.promise > campaign.epoch }) {
      endCampaign(failure: "a later election has begun")
    } else if now - candidacy.phaseSince > Self.phaseMillisecondsMax {
      endCampaign(failure: "the voters did not answer in time")
    } else if campaign.isPreparing {
      return drain(campaign)
    } else if let winner = campaign.winner {
      guard
        !statuses.contains(where: { $0.run == winner && $0.vote?.answer != nil && $0.vote?.epoch == campaign.epoch })
      else {
        return false
      }
      endCampaign(failure: "the chosen member cannot be promoted")
    } else {
      return count(campaign)
    }
    return true
  }

  /// A leader stands down only when the disks have the epoch and its successor has the whole log. Then no reply is
  /// uncertain, and clients wait for round trips only.
  private mutating func drain(_ campaign: Campaign) -> Bool {
    let age: Int64 = now - candidacy.phaseSince
    guard state.role == .leader, let favourite = candidacy.favourite else {
      endCampaign(failure: "this member no longer leads")
      return true
    }
    if favourite != state.name, !spares.isEmpty, status(of: favourite)?.state.isLeaving == true {
      endCampaign(failure: "\(favourite) is stopping")
      return true
    }
    guard candidacy.isDraining else {
      let isFavouritePrepared: Bool = status(of: favourite)?.state.stored ?? 0 >= campaign.epoch
      if isFavouritePrepared, candidacy.preparationMilliseconds == nil { candidacy.preparationMilliseconds = age }
      let voters: [MemberState] = eligible.map(\.state).filter { state.voters.contains($0.name) }
      guard age > 2000 || voters.allSatisfy({ $0.stored >= campaign.epoch || $0.isImpaired || $0.isStopping }) else {
        return false
      }
      candidacy.beginDraining(at: now)
      actions.append(.drain(true))
      return true
    }
    let isReady: Bool = local.isDrained && (favourite == state.name || local.level.contains(favourite))
    // The preparation has taken the favourite two disk syncs. Draining takes up to three, so it gets time for four.
    let diskTime: Int64 = 2 * (candidacy.preparationMilliseconds ?? 0)
    let drainLimit: Int64 = max(min(500, timeout / 2), diskTime) + 2 * roundTrip
    guard isReady || age > drainLimit else { return false }
    if !isReady, favourite != state.name {
      endCampaign(failure: "\(favourite) did not catch up in time")
      return true
    }
    own.campaign?.isPreparing = false
    candidacy.phaseSince = now
    return vote()
  }

  private mutating func count(_ campaign: Campaign) -> Bool {
    let isFounding: Bool = !campaign.founders.isEmpty
    func reply(of name: MemberName) -> Ballot.Reply? {
      guard let voter = status(of: name), !voter.state.isStopping, voter.state.role != .mixed else { return nil }
      guard let vote = voter.vote, vote.epoch == campaign.epoch else {
        let hesitates: Bool = isFounding && voter.view == 0
        return voter.state.promise < campaign.epoch && !hesitates ? .awaited : .refused("it does not take part")
      }
      guard vote.candidate == own.run else { return .refused("it has not voted for this member") }
      guard var answer = vote.answer else { return .awaited }
      // A new cluster needs all of its founders.
      if isFounding { answer.isTrusted = false }
      return .answered(answer)
    }
    let membership: QuorumMembership = isFounding ? QuorumMembership(founding: campaign) : newestMembership
    switch choose(membership, favourite: candidacy.favourite, reply) {
    case .open: return false
    case .insufficient(let reason): endCampaign(failure: reason)
    case .winner(let name, let answer, let grounds, let isComplete):
      let since: Int64 = candidacy.sufficientSince ?? now
      candidacy.sufficientSince = since
      let awaitsFavourite: Bool = candidacy.favourite.map { reply(of: $0) == .awaited } ?? false
      guard isComplete || now - since >= (awaitsFavourite ? 500 + roundTrip : Self.graceMilliseconds) else {
        return false
      }
      let run: String? = status(of: name)?.run
      invariant(campaign.winner == nil, "a campaign has one winner")
      invariant(status(of: name)?.vote?.candidate == own.run, "the winner has voted in this campaign")
      own.campaign?.winner = run
      candidacy.phaseSince = now
      let caveat: String =
        grounds == .disaster
        ? ". Too few members remember for certain; writes since the last sync to disk may be lost" : ""
      log(.warning, "\(name) is elected for epoch \(campaign.epoch), with offset \(answer.position.offset)" + caveat)
    }
    return true
  }

  /// Needs a majority even where fewer answers would include all writes, since nothing else keeps two candidates from
  /// using one epoch.
  private func choose(_ membership: QuorumMembership, favourite: MemberName?, _ reply: (MemberName) -> Ballot.Reply?)
    -> Ballot.Choice
  {
    func choose(among membership: QuorumMembership) -> Ballot.Choice {
      let candidates: [Ballot.Candidate] = membership.names.enumerated().map { index, name in
        let status: PeerStatus? = status(of: name)
        let isUnfit: Bool =
          status.map { $0.state.isLeaving || $0.state.isImpaired || own.barred.contains($0.run) } ?? true
        return Ballot.Candidate(
          id: name, name: name, priority: isUnfit ? 0 : status?.instance.priority ?? 0, runID: "\(100 + index)",
          isPrimary: name == favourite,
          reply: status?.instance.votes == false ? .refused("it has tern-votes no") : reply(name))
      }
      return Ballot.choose(
        candidates, members: membership.names.count, copies: membership.copies, version: .init(epoch: 1, number: 0),
        keepsPrimary: true,
        latestEpoch: statuses.map(\.state.report.position.historyEpoch).max() ?? 0)
    }
    let choice: Ballot.Choice = choose(among: membership)
    guard case .winner(let name, let answer, .quorum, let isComplete) = choice,
      !answer.membership.counts(as: membership)
    else {
      return choice
    }
    // The winner will lead with the members in its own data, so it must win among those, too.
    if case .winner(_, let best, .quorum, _) = choose(among: answer.membership), best.position <= answer.position {
      return choice
    }
    return isComplete
      ? .insufficient("\(name) has the most data, but too few of its members (\(answer.membership.text)) answer")
      : .open
  }

  mutating func endCampaign(failure: String?) {
    guard let campaign = own.campaign else { return }
    if let failure { log(.notice, "The election of epoch \(campaign.epoch) has ended: \(failure)") }
    if candidacy.isDraining { actions.append(.drain(false)) }
    if upkeep.isHandoverRequested { actions.append(.handedOver(failure: failure)) }
    own.campaign = nil
    upkeep.isHandoverRequested = false
    candidacy.end(hasFailed: failure != nil, at: now)
  }
}
