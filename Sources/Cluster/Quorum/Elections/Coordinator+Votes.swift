// The voter's side of an election.
//
// To vote, the coordinator *fences* its own node: it asks the node to *promise* the campaign's epoch, which means to
// store the epoch on disk and to stop leading or following in earlier epochs. The node answers a fence once for each
// epoch, and the coordinator publishes the answer as its vote.
//
// All state is part of the `Coordinator`, which the node's lock guards.

extension Coordinator {
  /// The membership reported by the instance with the newest data (rule 9). If the instances come from a fixed list
  /// of members, and their lists differ, the longest list is used.
  var newestMembership: QuorumMembership {
    let states: [MemberState] = statuses.map(\.state).filter { !$0.voters.isEmpty }
    // A learner's former list is ignored, because it need not describe the group that the learner follows.
    let informed: [MemberState] = states.filter { !$0.isLearner || $0.report.membership.version > .configured }
    let newest: FenceAnswer? = informed.map(\.report).max {
      ($0.position.historyEpoch, $0.membership.version, $0.membership.names.count)
        < ($1.position.historyEpoch, $1.membership.version, $1.membership.names.count)
    }
    return (newest ?? state.report).membership
  }

  /// Votes in the campaign with the highest epoch, or only stores that epoch if the campaign is still preparing a
  /// handover. Returns whether it has ordered the node to do either.
  mutating func vote() -> Bool {
    let campaigns: [(candidate: PeerStatus, campaign: Campaign)] = statuses.compactMap { status in
      status.campaign.map { (status, $0) }
    }
    if campaigns.contains(where: { $0.candidate.run != own.run }) { candidacy.rivalSeenAt = now }
    guard own.instance.votes else { return false }
    guard let (candidate, campaign) = campaigns.max(by: { $0.campaign.epoch < $1.campaign.epoch }) else { return false }
    guard campaign.epoch > state.promise, campaign.epoch > own.vote?.epoch ?? 0 else { return false }
    if campaign.founders.isEmpty {
      guard newestMembership.names.contains(state.name) else { return false }
    } else {
      guard mayFound(with: campaign.founders) else { return false }
      actions.append(.roster(QuorumMembership(founding: campaign)))
    }
    if campaign.isPreparing {
      guard campaign.epoch > candidacy.preparedEpoch else { return false }
      candidacy.preparedEpoch = campaign.epoch
      actions.append(.prepare(epoch: campaign.epoch))
      return true
    }
    invariant(campaign.epoch > max(own.vote?.epoch ?? 0, state.promise), "a member votes once in each epoch")
    own.vote = Vote(epoch: campaign.epoch, candidate: candidate.run)
    order(.fence(epoch: campaign.epoch, released: candidate.state.report.lastLed), promising: campaign.epoch)
    return true
  }

  /// Receives the node's result for a `.fence` action, and publishes the result as this instance's vote.
  ///
  /// - Parameter answer: The node's answer, or nil if the node has refused a `.fence` or a `.promote` action. After a
  ///   refusal, the vote for this epoch counts for no candidate.
  package mutating func fenceEnded(epoch: UInt64, answer: FenceAnswer?) {
    guard own.vote?.epoch == epoch else { return }
    invariant(
      answer == nil || own.vote?.answer == nil || own.vote?.answer?.position == answer?.position, "a vote never changes"
    )
    if let answer {
      own.vote?.answer = answer
    } else {
      own.vote = Vote(epoch: epoch, candidate: "-")
    }
  }

  /// Orders the node's promotion if the candidate that this instance voted for has named this instance as the winner.
  /// Returns whether it has ordered the promotion.
  mutating func promoteIfElected() -> Bool {
    guard let vote: Vote = own.vote, let answer: FenceAnswer = vote.answer else { return false }
    let isStillFenced: Bool = vote.epoch == state.promise && state.role == .idle
    guard isStillFenced, state.stored >= state.promise else { return false }
    guard vote.epoch > state.report.lastLed ?? 0 else { return false }
    let isElected: Bool = statuses.contains { status in
      let namesThisInstance: Bool = status.campaign?.epoch == vote.epoch && status.campaign?.winner == own.run
      return status.run == vote.candidate && namesThisInstance
    }
    guard isElected else { return false }
    monitor.begin(with: nil, now: clock.now)
    upkeep = Upkeep(isHandoverRequested: upkeep.isHandoverRequested)
    actions.append(.promote(epoch: vote.epoch, answer))
    return true
  }
}

extension QuorumMembership {
  /// Creates the first membership of a new cluster from the campaign's founders. A write needs a majority of them.
  init(founding campaign: Campaign) {
    self.init(version: Version(epoch: campaign.epoch, number: 0), names: campaign.founders, copies: 0)
  }
}
