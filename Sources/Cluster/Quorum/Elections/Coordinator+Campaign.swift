// The candidate's side of an election: when to begin a campaign, and how to bring the campaign to a result.
//
//     orphaned ──────────────────────────▶ voting ─▶ winner chosen ─▶ the winner leads
//     leader ─▶ preparing ─▶ draining ──────┘
//
// A *campaign* is one candidate's request for votes in a new epoch. A member is *orphaned* if it has no working leader.
// A member's *promise* is the highest epoch that it has agreed to. The upper path of the diagram replaces a failed
// leader. The lower path is a planned *handover* by a working leader: the voters first store the new epoch on disk
// (*preparing*), and the leader then pauses writes until its successor has the whole log (*draining*).
//
// Each phase has only a generous time limit, `phaseMillisecondsMax`, so a slow disk delays an election but does not
// prevent it. All state is part of the `Coordinator`, which the node's lock guards.

import TernWire

/// The state that a candidate keeps about its own campaigns, and does not send to other instances. Times are
/// milliseconds of the `RunningClock`.
struct Candidacy: Sendable {
  /// The time since which an election has been both necessary and able to succeed; nil if no election is due.
  var dueSince: Int64?
  /// When this instance last saw a campaign in the status of another instance.
  var rivalSeenAt: Int64 = .min / 2
  /// When this instance's latest campaign ended.
  var endedAt: Int64 = .min / 2
  /// The number of this instance's consecutive campaigns that have failed.
  var failures: Int = 0
  /// The epoch of the latest campaign that this instance has begun.
  var latestEpoch: UInt64 = 0
  /// The highest epoch that this instance has asked its node to store in preparation for a handover.
  var preparedEpoch: UInt64 = 0
  /// When the current phase of the campaign began.
  var phaseSince: Int64 = 0
  /// When the campaign first had enough votes to choose a winner; nil until then.
  var sufficientSince: Int64?
  /// The member that wins if several members have equally recent data. In a handover, this is the intended successor.
  var favourite: MemberName?
  /// Whether this instance, as the leader, has paused writes for a handover.
  var isDraining: Bool = false
  /// How long the favourite of a handover took to store the new epoch, as a measure of how slow its disk is.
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

extension Coordinator {
  typealias Ballot = Election<MemberName>

  /// The delay between the campaigns of two candidates of consecutive rank. It is long enough for the second candidate
  /// to learn of the first candidate's campaign, so that the two do not split the votes.
  private var staggerMilliseconds: Int64 { 200 + 2 * roundTrip }
  /// How long a candidate that has enough votes still waits for the remaining voters, which may have more data.
  private static let lateVoteMilliseconds: Int64 = 50
  /// A campaign fails if one of its phases lasts longer than this, for example because a voter's disk hangs.
  private static let phaseMillisecondsMax: Int64 = 30_000

  // MARK: beginning a campaign

  /// Begins a campaign if enough voters are orphaned for the election to succeed. A member that is merely cut off from
  /// the others therefore never raises the epoch.
  mutating func considerCampaign() {
    let membership: QuorumMembership = newestMembership
    guard own.isOrphaned else {
      candidacy.dueSince = nil
      return
    }
    let voters: [PeerStatus] = membership.names.compactMap { status(of: $0) }.filter {
      $0.isOrphaned && !$0.state.isStopping
    }
    if let objection: String = objection(to: membership, among: voters) {
      candidacy.dueSince = nil
      if shouldReportObjection { wait = ownDiskProblem ?? objection + refusalNote }
      return
    }
    let ranked: [PeerStatus] = voters.filter { !$0.state.isImpaired } + voters.filter(\.state.isImpaired)
    guard let rank: Int = ranked.filter(\.instance.votes).firstIndex(where: { $0.run == own.run }) else { return }
    guard mayCampaign(atRank: rank) else { return }
    guard objection(to: membership, among: confirmedStatuses(among: voters)) == nil else { return }
    let reason: String = monitor.hasHadLeader ? "The leader is gone or commits nothing" : "There is no leader yet"
    let level: LogLevel = monitor.hasHadLeader ? .warning : .notice
    log(level, "\(reason); \(voters.count) of \(membership.names.count) voters agree")
    beginCampaign(favourite: state.isBlank ? membership.names.first : nil)
  }

  /// Whether to report why no election can succeed. Just after a leader has failed, such a report would be premature,
  /// because the other voters usually become orphaned a moment later.
  private var shouldReportObjection: Bool {
    if now - monitor.contactAt > min(peerResponseTimeout, 500) { return true }
    return !monitor.hasHadLeader && table.isSettled
  }

  /// Returns the voters that have confirmed their status since the election became due, and asks the other peers for a
  /// fresh status. An instance that wakes from a pause, or whose network heals, first reads outdated statuses, which
  /// may call for an election that has already been held.
  private mutating func confirmedStatuses(among voters: [PeerStatus]) -> [PeerStatus] {
    let dueSince: Int64 = candidacy.dueSince ?? now
    var confirmedRuns: Set<String> = [own.run]
    for peer in present where confirmStatus(of: peer, since: dueSince) { confirmedRuns.insert(peer.status.run) }
    return voters.filter { confirmedRuns.contains($0.run) }
  }

  /// Records that an election is due, and returns whether this instance has waited long enough to begin its campaign.
  /// The wait gives the candidates ahead of this instance time to begin theirs. It grows after repeated failures.
  ///
  /// - Parameter rank: The number of candidates that are ahead of this instance.
  mutating func mayCampaign(atRank rank: Int) -> Bool {
    let dueSince: Int64 = candidacy.dueSince ?? now
    candidacy.dueSince = dueSince
    let backoff: Int64 = staggerMilliseconds << min(max(candidacy.failures - 1, 0), 3)
    let earliest: Int64 = max(dueSince, candidacy.rivalSeenAt + staggerMilliseconds, candidacy.endedAt + backoff)
    return now >= earliest + Int64(rank) * backoff
  }

  /// An explanation for the operator if a leader exists, but this member cannot follow it because the member's own disk
  /// has not stored the promise. It is nil in all other cases.
  private var ownDiskProblem: String? {
    guard leader != nil, state.stored < state.promise else { return nil }
    guard let defect: String = state.defect else { return nil }
    return "this member cannot follow the new leader, because it \(defect)"
  }

  /// A suffix for messages that names the first address which refuses this instance, or an empty string. Without the
  /// suffix, a member that rejects the password would seem unreachable, and the operator would suspect the network.
  private var refusalNote: String {
    for link in namedLinks {
      if case .stranger(let reason)? = link.trouble { return "; \(link.address) refuses this instance: \(reason)" }
    }
    return ""
  }

  /// Predicts an election in which only `voters` take part, from their latest statuses. Returns the reason why the
  /// election would fail, or nil if it could succeed.
  func objection(to membership: QuorumMembership, among voters: [PeerStatus]) -> String? {
    guard !membership.names.isEmpty else {
      return "the data do not record the cluster's voters. If it used tern-members, name all those entries in "
        + "tern-join. Set tern-size to their number, or to one less if that is even (3 for two)"
    }
    let choice: Ballot.Choice = choose(membership, favourite: nil) { name in
      guard let voter: PeerStatus = voters.first(where: { $0.state.name == name }) else {
        return status(of: name).map { _ in .refused("it has a leader") }
      }
      var answer: FenceAnswer = voter.state.report
      if voter.state.role == .leader { answer.lastLed = voter.state.epoch }
      let awaitsFirstFence: Bool = voter.state.promise == 0 && voter.state.isBlank
      if awaitsFirstFence, settings.instance.keepsData {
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

  // MARK: running a campaign

  /// Takes the next step of this instance's campaign, if it has one. Returns whether the step has changed anything.
  mutating func advanceCampaign() -> Bool {
    guard let campaign: Campaign = own.campaign else { return false }
    if let winner = statuses.first(where: { $0.state.role == .leader && $0.state.epoch >= campaign.epoch }) {
      let isUnintendedWinner: Bool = upkeep.isHandoverRequested && winner.state.name != candidacy.favourite
      // Follow the winner before ending the campaign. The end resumes the writes that were paused for the handover,
      // and those writes must be sent to the new leader.
      if winner.run != own.run, followLeader() { return true }
      endCampaign(failure: isUnintendedWinner ? "\(winner.state.name) was elected instead" : nil)
    } else if statuses.contains(where: { $0.state.promise > campaign.epoch }) {
      endCampaign(failure: "a later election has begun")
    } else if now - candidacy.phaseSince > Self.phaseMillisecondsMax {
      endCampaign(failure: "the voters did not answer in time")
    } else if campaign.isPreparing {
      return advanceHandover(campaign)
    } else if let winnerRun: String = campaign.winner {
      let mayStillBePromoted: Bool = statuses.contains { status in
        let hasAnswered: Bool = status.vote?.answer != nil && status.vote?.epoch == campaign.epoch
        return status.run == winnerRun && hasAnswered
      }
      if mayStillBePromoted { return false }
      endCampaign(failure: "the chosen member cannot be promoted")
    } else {
      return countVotes(in: campaign)
    }
    return true
  }

  /// Takes a handover through preparing and draining, and returns whether anything has changed.
  ///
  /// The leader stands down only after the voters have the new epoch on disk and the successor has the whole log. So no
  /// client gets `-UNCERTAIN`, and the election itself makes clients wait only for round trips, not for disks.
  private mutating func advanceHandover(_ campaign: Campaign) -> Bool {
    let phaseAge: Int64 = now - candidacy.phaseSince
    guard state.role == .leader, let favourite: MemberName = candidacy.favourite else {
      endCampaign(failure: "this member no longer leads")
      return true
    }
    let isFavouriteAnotherMember: Bool = favourite != state.name
    let isFavouriteReplaceable: Bool = isFavouriteAnotherMember && !spares.isEmpty
    if isFavouriteReplaceable, status(of: favourite)?.state.isLeaving == true {
      endCampaign(failure: "\(favourite) is stopping")
      return true
    }
    guard candidacy.isDraining else {
      let isFavouritePrepared: Bool = status(of: favourite)?.state.stored ?? 0 >= campaign.epoch
      if isFavouritePrepared, candidacy.preparationMilliseconds == nil { candidacy.preparationMilliseconds = phaseAge }
      let voters: [MemberState] = eligible.map(\.state).filter { state.voters.contains($0.name) }
      let healthyVoters: [MemberState] = voters.filter { !$0.isImpaired && !$0.isStopping }
      guard phaseAge > 2000 || healthyVoters.allSatisfy({ $0.stored >= campaign.epoch }) else { return false }
      candidacy.beginDraining(at: now)
      actions.append(.drain(true))
      return true
    }
    let hasFavouriteWholeLog: Bool = !isFavouriteAnotherMember || local.level.contains(favourite)
    let isReady: Bool = local.isDrained && hasFavouriteWholeLog
    // The preparation cost the favourite two disk syncs, and draining costs up to three. Twice the preparation's
    // duration allows for four syncs.
    let diskTime: Int64 = 2 * (candidacy.preparationMilliseconds ?? 0)
    let drainLimit: Int64 = max(min(500, peerResponseTimeout / 2), diskTime) + 2 * roundTrip
    guard isReady || phaseAge > drainLimit else { return false }
    if !isReady, isFavouriteAnotherMember {
      endCampaign(failure: "\(favourite) did not catch up in time")
      return true
    }
    own.campaign?.isPreparing = false
    candidacy.phaseSince = now
    return vote()
  }

  /// Names the winner once the votes suffice, or ends the campaign if they never can. Returns false while the campaign
  /// is still waiting for votes.
  private mutating func countVotes(in campaign: Campaign) -> Bool {
    let isFounding: Bool = !campaign.founders.isEmpty
    func reply(of name: MemberName) -> Ballot.Reply? {
      guard let voter: PeerStatus = status(of: name) else { return nil }
      guard !voter.state.isStopping else { return nil }
      guard let vote: Vote = voter.vote, vote.epoch == campaign.epoch else {
        let declinesFounding: Bool = isFounding && voter.view == 0
        let mayStillVote: Bool = voter.state.promise < campaign.epoch && !declinesFounding
        return mayStillVote ? .awaited : .refused("it does not take part")
      }
      guard vote.candidate == own.run else { return .refused("it has not voted for this member") }
      guard var answer: FenceAnswer = vote.answer else { return .awaited }
      // A new cluster needs the votes of all its founders. If no answer is trusted, `Election` waits for every member.
      if isFounding { answer.isTrusted = false }
      if lacksFoundingData(voter) {
        answer.position.offset = 0
        answer.keys = 0
      }
      return .answered(answer)
    }
    let membership: QuorumMembership = isFounding ? QuorumMembership(founding: campaign) : newestMembership
    switch choose(membership, favourite: candidacy.favourite, replyOf: reply) {
    case .open: return false
    case .insufficient(let reason): endCampaign(failure: reason)
    case .winner(let name, let answer, let grounds, let isComplete):
      let sufficientSince: Int64 = candidacy.sufficientSince ?? now
      candidacy.sufficientSince = sufficientSince
      let awaitsFavourite: Bool = candidacy.favourite.map { reply(of: $0) == .awaited } ?? false
      let lateVoteLimit: Int64 = awaitsFavourite ? 500 + roundTrip : Self.lateVoteMilliseconds
      guard isComplete || now - sufficientSince >= lateVoteLimit else { return false }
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

  /// Runs `Election` on the replies of the members.
  private func choose(
    _ membership: QuorumMembership, favourite: MemberName?, replyOf reply: (MemberName) -> Ballot.Reply?
  ) -> Ballot.Choice {
    func isUnfitToLead(_ status: PeerStatus) -> Bool {
      status.state.isLeaving || status.state.isImpaired || own.barred.contains(status.run)
    }
    func choose(among membership: QuorumMembership) -> Ballot.Choice {
      let candidates: [Ballot.Candidate] = membership.names.enumerated().map { index, name in
        let status: PeerStatus? = status(of: name)
        let isUnfit: Bool = status.map(isUnfitToLead) ?? true
        return Ballot.Candidate(
          id: name, name: name, priority: isUnfit ? 0 : status?.instance.priority ?? 0, runID: "\(100 + index)",
          isPrimary: name == favourite,
          reply: status?.instance.votes == false ? .refused("it has tern-votes no") : reply(name))
      }
      return Ballot.choose(
        candidates, members: membership.names.count, copies: membership.copies, keepsPrimary: true,
        latestEpoch: statuses.map(\.state.report.position.historyEpoch).max() ?? 0, plants: settings.plants)
    }
    let choice: Ballot.Choice = choose(among: membership)
    guard case .winner(let name, let answer, .quorum, let isComplete) = choice else { return choice }
    if answer.membership.counts(as: membership) { return choice }
    // The winner's data name a different set of members. The winner will lead that set, so it must win among that set
    // as well.
    if case .winner(_, let best, .quorum, _) = choose(among: answer.membership), best.position <= answer.position {
      return choice
    }
    return isComplete
      ? .insufficient("\(name) has the most data, but too few of its members (\(answer.membership.text)) answer")
      : .open
  }

  /// Ends this instance's campaign, if it has one, and resumes any writes that were paused for a handover.
  ///
  /// - Parameter failure: The reason why the campaign has failed, or nil if it has succeeded.
  mutating func endCampaign(failure: String?) {
    guard let campaign: Campaign = own.campaign else { return }
    if let failure { log(.notice, "The election of epoch \(campaign.epoch) has ended: \(failure)") }
    if candidacy.isDraining { actions.append(.drain(false)) }
    if upkeep.isHandoverRequested { actions.append(.handedOver(failure: failure)) }
    own.campaign = nil
    upkeep.isHandoverRequested = false
    candidacy.end(hasFailed: failure != nil, at: now)
  }
}
