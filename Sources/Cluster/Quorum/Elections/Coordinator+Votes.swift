/// The voter's side of an election. A vote is the node's answer to a fence, which it gives once for each epoch.
extension Coordinator {
  /// The members according to the newest data (rule 9). Configured lists may differ, and then the longest counts.
  var newestMembership: QuorumMembership {
    let states: [MemberState] = statuses.map(\.state).filter { !$0.voters.isEmpty }
    // A learner's own list says nothing about its group.
    let informed: [MemberState] = states.filter { !$0.isLearner || $0.report.membership.version > .configured }
    let newest: FenceAnswer? = informed.map(\.report).max {
      ($0.position.historyEpoch, $0.membership.version, $0.membership.names.count)
        < ($1.position.historyEpoch, $1.membership.version, $1.membership.names.count)
    }
    return (newest ?? state.report).membership
  }

  /// Joins the campaign with the highest epoch.
  mutating func vote() -> Bool {
    let calls: [(by: PeerStatus, campaign: Campaign)] = statuses.compactMap { status in
      status.campaign.map { (status, $0) }
    }
    if calls.contains(where: { $0.by.run != own.run }) { candidacy.rivalSeenAt = now }
    guard own.instance.votes else { return false }
    guard let (candidate, campaign) = calls.max(by: { $0.campaign.epoch < $1.campaign.epoch }),
      campaign.epoch > state.promise,
      campaign.epoch > own.vote?.epoch ?? 0
    else { return false }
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
    order(.fence(epoch: campaign.epoch, released: candidate.state.report.lastLed), campaign.epoch)
    return true
  }

  /// The result of `.fence`; nil if the node has refused. It also takes the refusal of `.promote`.
  package mutating func fenceEnded(epoch: UInt64, _ answer: FenceAnswer?) {
    guard own.vote?.epoch == epoch else { return }
    invariant(
      answer == nil || own.vote?.answer == nil || own.vote?.answer?.position == answer?.position, "a vote never changes"
    )
    if let answer { own.vote?.answer = answer } else { own.vote = Vote(epoch: epoch, candidate: "-") }
  }

  /// Promotes the node if the candidate that has its vote has chosen it.
  mutating func applyVerdict() -> Bool {
    guard let vote = own.vote, let answer = vote.answer, vote.epoch == state.promise, state.role == .idle,
      state.stored >= state.promise,
      vote.epoch > state.report.lastLed ?? 0,
      statuses.contains(where: {
        $0.run == vote.candidate && $0.campaign?.epoch == vote.epoch && $0.campaign?.winner == own.run
      })
    else { return false }
    watch.begin(with: nil, now: clock.now)
    upkeep = Upkeep(isHandoverRequested: upkeep.isHandoverRequested)
    actions.append(.promote(epoch: vote.epoch, answer))
    return true
  }
}

extension QuorumMembership {
  init(founding campaign: Campaign) {
    self.init(version: Version(epoch: campaign.epoch, number: 0), names: campaign.founders, copies: 0)
  }
}
