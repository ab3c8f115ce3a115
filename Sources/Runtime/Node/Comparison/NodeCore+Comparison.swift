internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Carries the messages between `ComparisonLeader` and `MemberComparison`, and replaces data that were found wrong.
extension NodeCore {
  private var comparisonConnection: MemberComparison.Connection? {
    if let epoch: UInt64 = leadingEpoch { return .leading(epoch: epoch) }
    return offersQuorum && isConnectedToPrimary ? .following(link: upstream.link) : nil
  }

  /// Asks the leader to compare the members' data. Returns false if this node is not a member of a quorum.
  ///
  /// - Parameter completion: called under the lock
  package func requestComparison(_ completion: @escaping (ComparisonResult) -> Void) -> Bool {
    guard let quorum else { return false }
    quorum.comparison.review(connection: comparisonConnection)
    quorum.comparison.request(as: quorum.configuration.own, completion)
    sendComparisonAnswers()
    return true
  }

  // MARK: events

  /// `REPLCONF TERN-COMPARE payload`, from the leader or from a follower.
  func takeComparisonMessage(_ call: Call) throws(CommandError) {
    let isFromLeader: Bool = call.session.gates.contains(.primaryLink)
    let link: Int = Int(call.session.id)
    guard let quorum, isFromLeader || quorum.leadership.members[link] != nil else {
      throw ReplicationCommands.notMember
    }
    if isFromLeader { stream.hasHeartbeats = true }
    guard offersQuorum, let message: ComparisonMessage = ComparisonMessage(payload: call[2].buffer) else { return }
    if isFromLeader {
      quorum.comparison.take(message, over: .following(link: upstream.link), as: quorum.configuration.own)
      sendComparisonAnswers()
    } else {
      quorum.leadership.comparison.take(message, from: link, now: steadyTime)
    }
  }

  /// The result of `Inspection.digest`.
  ///
  /// - Parameter answer: nil if the job was not completed
  package func digestEnded(_ job: DigestJob, answer: ComparisonMessage?, now: Int64) {
    setTime(now)
    quorum?.comparison.review(connection: comparisonConnection)
    quorum?.comparison.jobEnded(job, answer: answer)
    sendComparisonAnswers()
    afterEvent()
  }

  /// Called at each tick.
  func advanceComparison() {
    guard let quorum, !engine.isExecutingTransaction else { return }
    let member: MemberComparison = quorum.comparison
    member.review(connection: comparisonConnection)
    if member.takeResyncOrder() {
      copyLeadersData(because: "its data differ from those of the leader and the majority")
    }
    if member.holdsSnapshot, !memoryBudget.affordsComparison { member.decline(reason: "is short of memory") }
    member.tick(as: quorum.configuration.own)
    sendComparisonAnswers()
    leadComparison(in: quorum)
    applyFindings()
  }

  /// Called when a full sync has replaced the data, before the quorum machine learns of that.
  func noteCopiedData(ofEpoch epoch: UInt64) {
    guard let quorum, offersQuorum else { return }
    let isFirstSync: Bool = quorum.historyEpoch == 0 && quorum.ancestry.lineage?.firstEpoch == epoch
    let isFounder: Bool = quorum.machine?.promise.roster?.names.contains(quorum.configuration.own) == true
    let isFounding: Bool = isFirstSync && (isFounder || quorum.keyCount == 0) && quorum.comparison.findings.alarm == nil
    quorum.comparison.findings.noteCopy(ofEpoch: epoch, isFounding: isFounding)
    storeStanding()
  }

  /// Whether this member refuses its clients, because the other members have different data.
  var isContradicted: Bool { offersQuorum && quorum?.comparison.findings.isContradicted == true }

  /// Stores the standing of the data, and stops or resumes serving.
  func applyFindings() {
    storeStanding()
    if isContradicted != engine.gates.contains(.contradicted) { updateGates() }
  }

  private func storeStanding() {
    guard let quorum, let stored: DataStanding = quorum.machine?.promise.standing else { return }
    let standing: DataStanding = quorum.comparison.findings.standing
    if standing != stored { stepQuorum { $0.store(standing) } }
  }

  // MARK: messages

  private func sendComparisonAnswers() {
    guard let quorum, !quorum.comparison.outbox.isEmpty else { return }
    for message in exchange(&quorum.comparison.outbox, with: []) {
      if leads {
        quorum.leadership.comparison.take(message, from: ComparisonLink.ownID, now: steadyTime)
      } else {
        effects.append(.sendPrimary(link: upstream.link, message.command))
      }
    }
  }

  private func leadComparison(in quorum: QuorumNode) {
    guard let epoch: UInt64 = leadingEpoch, let committed: Int64 = quorum.committed else { return }
    // The log must have all changes of the data, so that the followers' snapshots equal the leader's.
    engine.effects.commit()
    afterCommands()
    let facts: ComparisonFacts = comparisonFacts(in: quorum, committed: committed)
    let deliveries: [ComparisonLeader.Delivery] = quorum.leadership.comparison.step(facts)
    for delivery in deliveries where delivery.link != ComparisonLink.ownID {
      perform(downstream.insert(delivery.message.command, intoStreamOf: delivery.link))
    }
    for delivery in deliveries where delivery.link == ComparisonLink.ownID {
      quorum.comparison.take(delivery.message, over: .leading(epoch: epoch), as: quorum.configuration.own)
    }
  }

  private func comparisonFacts(in quorum: QuorumNode, committed: Int64) -> ComparisonFacts {
    var facts: ComparisonFacts = ComparisonFacts(
      links: [ComparisonLink(id: ComparisonLink.ownID, member: quorum.configuration.own, address: "")],
      voters: quorum.machine?.membership.names ?? [], dataEnd: dataEnd, committed: committed, keyCount: quorum.keyCount,
      hasAlarm: quorum.comparison.findings.alarm != nil, standing: quorum.comparison.findings.standing,
      checkInterval: Int64(configuration.ternCheckInterval) * 1000, time: now, now: steadyTime)
    // The newest link comes first, in case an earlier one of the same member has not been closed yet.
    for replica in downstream.replicas.reversed() where replica.streams {
      guard let member: MemberName = quorum.leadership.members[replica.id] else { continue }
      guard !facts.links.contains(where: { $0.member == member }) else { continue }
      // The connection may come from another address than the one on which the member listens.
      let address: String = coordination?.coordinator.address(of: member)?.description ?? replica.name
      facts.links.append(ComparisonLink(id: replica.id, member: member, address: address))
    }
    return facts
  }

  // MARK: replacing the data

  /// `TERN DISCARD`, after a comparison without a majority. The operator thereby chooses the leader's data, so this
  /// member's next copy of them is a second opinion. Returns false unless this member follows, and has either differed
  /// or is a copy of disputed data.
  func discardDifferingData() -> Bool {
    guard let quorum, case .following? = comparisonConnection else { return false }
    let findings: ComparisonFindings = quorum.comparison.findings
    let hasDiffered: Bool = findings.unresolved?.hasDifference(at: quorum.configuration.own) == true
    let isDisputedCopy: Bool = findings.standing.isCopy && findings.standing.isDisputed
    guard hasDiffered || isDisputedCopy else { return false }
    quorum.comparison.findings.chosenEpoch = quorum.machine?.epoch
    copyLeadersData(because: "the members' data differ, and TERN DISCARD has chosen those of the leader")
    return true
  }

  /// Stops serving, and connects to the leader again for a full sync, which sets the present files aside.
  private func copyLeadersData(because reason: String) {
    guard let leader: ServerAddress = upstream.primary, let epoch: UInt64 = quorum?.machine?.epoch else { return }
    diverge(because: reason)
    syncs.hidesData = true
    // This member and the leader may hold the only copies of some writes, so it owes its position (rule 12).
    quorum?.machine?.dataDropped(trustedAgainAt: nil)
    stepQuorum { $0.resign(reason) }
    stepQuorum { $0.follow(epoch, host: leader.host, port: leader.port, request: nil) }
    updateGates()
  }
}
