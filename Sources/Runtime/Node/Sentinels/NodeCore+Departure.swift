internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Returns a member of a watched group to Redis's rules (rule 30). `SentinelWatch` explains the terms.
extension NodeCore {
  /// The word by which a member recognizes a primary that has left their quorum on purpose. Its epoch follows.
  static let departureWord: String = "LEFT"

  /// Begins to leave the quorum. The node stays a member until its departure is on disk.
  func beginDeparture(_ departure: SentinelWatch.Departure) {
    // REPLICAOF NO ONE is answered after the departure, so no later reason to leave as a replica may undo it.
    if case .primary? = watch.departure, case .replica = departure { return }
    watch.departure = departure
    if quorum?.machine?.isLeaving == false { stepQuorum { $0.leave() } }
  }

  /// Handles REPLICAOF NO ONE, which is the way out when the sentinels are gone for good.
  func leadWithoutSentinels(for session: Session, isAnswered: Bool) {
    guard data.isComplete else {
      if !isAnswered { engine.unblock(session) { $0.error("LOADING Redis is loading the dataset in memory") } }
      return
    }
    if !isAnswered { watch.departureWaiters.append(session.id) }
    beginDeparture(.primary(reason: "REPLICAOF NO ONE of \(session.address)"))
  }

  /// Handles a primary without an epoch. The member follows it if an operator has chosen that primary, or has made it
  /// leave the quorum. Otherwise it may be an empty server at the leader's address, which must not erase these data.
  ///
  /// - Parameter reply: the primary's refusal of this member's introduction
  func metPlainPrimary(named name: String, on link: Int, reply: String) {
    let words: [Substring] = reply.split(separator: " ")
    let leftEpoch: UInt64? = words.count > 2 && words[1] == Self.departureWord ? UInt64(words[2]) : nil
    let hasLeftWithData: Bool = leftEpoch.map { $0 >= quorum?.historyEpoch ?? 0 } ?? false
    let isCopy: Bool = reply.hasPrefix("-" + Self.duplicateCode)
    if watch.source != .elected || hasLeftWithData || isCopy, data.isComplete {
      return beginDeparture(.replica(reason: isCopy ? "another node has its id" : "the primary \(name) has no epoch"))
    }
    let reason: String = "\(name) should lead, but has no epoch. To follow it all the same, repeat REPLICAOF"
    quorum?.refusals.latest = reason
    perform(upstream.turnedAway(link: link, reason: reason, now: steadyTime))
  }

  /// The departure is on disk.
  func finishDeparture() {
    guard let quorum, let epoch: UInt64 = quorum.machine?.promise.epoch else { return }
    engine.effects.commit()
    afterCommands()
    let wasLeader: Bool = leads
    var departure: SentinelWatch.Departure = watch.departure.take() ?? .replica(reason: "its departure was stored")
    // The role may have changed during the write.
    if case .replica(let reason) = departure, !upstream.isReplica { departure = .primary(reason: reason) }
    endReadLease()
    // The holders are about to be disconnected, so nothing else would end these waits.
    endHolderWaits(upTo: .max)
    quorum.relay?.end(reason: "this node has left its quorum")
    quorum.comparison.close(as: quorum.configuration.own)
    for case .session(let id) in quorum.requests.closeAll() {
      quorum.answer(session: id) { $0.error("ERR this node has left its quorum") }
    }
    for (id, _, isAnswered) in exchange(&quorum.requests.commands, with: []) where !isAnswered {
      quorum.answer(session: id) { $0.error("TRYAGAIN this node has just left its quorum") }
    }
    // A follower's held messages wait for a commit that it will not hear of.
    if !wasLeader { holding.release(upTo: .max) }
    syncs.rejoining.checkpoints.removeAll(engine)
    syncs.rejoining.link = nil
    watch.formerRelay = quorum.relay
    watch.leftEpoch = epoch
    watch.handover = nil
    perform(downstream.disconnect(members: quorum.leadership.members.keys.sorted(), now: steadyTime))
    self.quorum = nil
    takePlainRole(after: departure, wasLeader: wasLeader)
    effects.append(.aofSettingsChanged)
    for id in exchange(&watch.departureWaiters, with: []) {
      if let session: Session = engine.sessions[id] { engine.unblock(session) { $0.ok() } }
    }
  }

  private func takePlainRole(after departure: SentinelWatch.Departure, wasLeader: Bool) {
    let consequence: String = "It follows Redis's rules, so a failover can lose acknowledged writes"
    switch departure {
    case .primary(let reason):
      log(.warning, "This primary has left its quorum: \(reason). \(consequence)")
      if wasLeader {
        enter(.primary)
      } else {
        nameOwnHistory()
        takeWrites(as: .primary)
      }
      // A marker of epoch 0 tells a later membership that the rest of the log belongs to no epoch.
      appendMessage("0 \(history.replid)", on: QuorumNode.epochChannel)
      applySettings()
    case .replica(let reason):
      log(.notice, "This replica has left its quorum: \(reason)")
      enter(.replica)
      applySettings()
      perform(upstream.relink(now: steadyTime))
    }
  }
}
