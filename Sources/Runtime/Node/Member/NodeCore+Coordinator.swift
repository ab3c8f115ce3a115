package import TernEngine
package import TernQuorum
internal import TernReplication

/// Passes events to the `Coordinator`, and carries out its actions.
extension NodeCore {
  /// Whether the members decide about failovers now, and not the sentinels.
  package var membersElect: Bool { coordination?.coordinator.membersElect ?? false }

  /// Called when the node's promise is loaded.
  func beginCoordination() {
    var observer: MemberObserver = MemberObserver()
    guard configuration.membersElect, let local = observer.state(of: self) else { return }
    quorum?.coordination = Coordination(
      Coordinator(configuration.coordinatorSettings, run: process.identity.shortRunID, local))
  }

  package func plant(_ plants: QuorumPlants) { coordination?.coordinator.settings.plants = plants }

  // MARK: events

  package func peerOpened(link: PeerLinkID, now: Int64) {
    switch link {
    case .coordinator(let id): peerEvent(now) { coordination?.coordinator.linkOpened(id) }
    case .relay(let id): peerEvent(now) { relay?.follower.linkOpened(id) }
    }
  }

  package func peerReceived(link: PeerLinkID, _ bytes: UnsafeRawBufferPointer, now: Int64) {
    switch link {
    case .coordinator(let id): peerEvent(now) { coordination?.coordinator.linkReceived(id, bytes) }
    case .relay(let id): peerEvent(now, steps: false) { relay?.follower.linkReceived(id, bytes) }
    }
  }

  /// See `Coordinator.linkEnded`.
  package func peerEnded(link: PeerLinkID, isRefused: Bool, rejection: String? = nil, now: Int64) {
    switch link {
    case .coordinator(let id):
      peerEvent(now) { coordination?.coordinator.linkEnded(id, isRefused: isRefused, rejection: rejection) }
    case .relay(let id): peerEvent(now) { relay?.follower.linkEnded(id) }
    }
  }

  /// - Parameter problem: why the answer may be incomplete
  package func discovered(_ addresses: [ServerAddress], problem: String?, now: Int64) {
    peerEvent(now) { coordination?.coordinator.discovered(addresses, problem: problem) }
  }

  private func peerEvent(_ now: Int64, steps: Bool = true, _ body: () -> Void) {
    setTime(now)
    body()
    if steps { coordination?.nextStep = .min }
    afterEvent()
  }

  func answerStatus(_ session: Session) {
    coordinate()
    let words: [String] = coordination?.coordinator.reply() ?? []
    engine.unblock(session) { $0.lines(words) }
  }

  // MARK: steps

  var coordinationDeadline: Int64? { quorum?.isReady == true ? coordination?.nextStep : nil }

  func advanceCoordination() {
    if let coordination, steadyTime >= coordination.nextStep { coordination.nextStep = .min }
  }

  /// Lets the coordinator act if anything has happened that concerns it.
  func coordinate() {
    guard let coordination, coordination.nextStep == .min, !coordination.isStepping, quorum?.isReady == true else {
      return
    }
    coordination.isStepping = true
    coordination.preflight.advance(self)
    // Handovers can follow each other within one tick.
    process.vitals.note(historyEpoch: quorum?.historyEpoch ?? 0)
    // An election in which nothing waits has fewer steps.
    for _ in 0..<8 {
      guard var local = coordination.observer.state(of: self) else { break }
      coordination.preflight.addFindings(to: &local)
      let actions: [CoordinatorAction] = coordination.coordinator.step(local, at: steadyTime)
      for action in actions { perform(action, coordination) }
      if actions.isEmpty { break }
    }
    if !coordination.isDraining, engine.pause.isOn(.election) { reviewElectionPause() }
    coordination.nextStep = steadyTime + coordination.coordinator.pause
    coordination.isStepping = false
    reviewObstacles()
    quorum?.machine?.configuration.roundTrip = coordination.coordinator.roundTrip
    if coordination.coordinator.membersElect { clusterWait = coordination.coordinator.wait }
    if case .resigning = shutdown.phase { advanceShutdown() }
  }

  private func perform(_ action: CoordinatorAction, _ coordination: Coordination) {
    guard let quorum else { return }
    switch action {
    case .log(let level, let text): log(level, text)
    case .discover: effects.append(.peer(.discover))
    case .open(let link, let address): effects.append(.peer(.open(link: .coordinator(link), address)))
    case .send(let link, let bytes): effects.append(.peer(.send(link: .coordinator(link), bytes)))
    case .close(let link): effects.append(.peer(.close(link: .coordinator(link))))
    case .announce(let view): effects.append(.peer(.announce(view)))
    case .roster(let members): quorum.machine?.adopt(roster: members)
    case .prepare(let epoch): stepQuorum { $0.prepare(epoch, request: 0) }
    case .fence(let epoch, let released):
      let request: QuorumRequest = quorum.requests.open(for: .coordinator(epoch: epoch))
      if leads { coordination.hasLed = true }
      stepQuorum { $0.fence(epoch, released: released, now: steadyTime, request: request) }
    case .promote(let epoch, let answer):
      let request: QuorumRequest = quorum.requests.open(for: .coordinator(epoch: epoch))
      stepQuorum {
        $0.promote(
          epoch, answered: answer.position, boots: answer.boots, isLoading: data.isOnlyInFiles, request: request)
      }
    case .follow(let epoch, let address):
      let hasLed: Bool = coordination.hasLed || leads
      coordination.hasLed = false
      stepQuorum { $0.follow(epoch, host: address.host, port: address.port, request: nil) }
      if hasLed, !configuration.membership.forwards { dismissClients() }
    case .resign(let reason): stepQuorum { $0.resign(reason) }
    case .relink:
      perform(upstream.relink(now: steadyTime))
      updateSource()
    case .drain(let isOn):
      coordination.isDraining = isOn
      reviewHolders()
      if isOn { engine.startPause(.election, until: .max, allCommands: false) }
      reviewElectionPause()
    case .change(let change):
      if case .success(let new)? = quorum.machine?.membership(after: change, now: steadyTime) { append(new) { _ in } }
    case .recordMembers(let former): recordMembers(restoring: former)
    case .recover: recover(now: now) { _ in }
    case .rename:
      quorum.configuration.own = Self.memberID(using: &engine.random)
      stepQuorum { $0.rename(quorum.configuration.own) }
    case .handedOver(let failure):
      coordination.handedOver?(failure.map { "ERR the handover has failed: \($0)" })
      coordination.handedOver = nil
    }
  }

  /// A stopping member can win its own handover when the others stop, too. It must not run writes that nobody is left
  /// to commit.
  private func reviewElectionPause() {
    let mayBeAlone: Bool = leads && shutdown.phase != .none && quorum?.committed == nil
    if coordination?.isDraining == false, !mayBeAlone { engine.endPause(.election) }
    // The end of the pause executes the writes that waited.
    holdNewOutput()
  }

  /// Clients that use sentinels ask for the leader only when they connect.
  private func dismissClients() {
    for session in engine.sessions.inOrder
    where session.deferral != nil && !session.isAsynchronous && session.held == nil {
      let isOwn: Bool = session.name.starts(with: "tern-".utf8) || session.libraryName.starts(with: "tern-".utf8)
      guard !isOwn, session.blocked == nil, session.reply.count == 0, !replicas.contains(session) else { continue }
      engine.kill(session)
    }
  }

  static func memberID(using random: inout some RandomNumberGenerator) -> MemberName {
    String(String(random.next() | 1 << 63, radix: 16).suffix(MemberNames.idCount))
  }

  // MARK: orders of operators

  /// - Parameter completion: takes an error, or nil when the change is committed; called under the lock
  package func perform(_ order: ClusterOrder, now: Int64, _ completion: @escaping (String?) -> Void) {
    setTime(now)
    perform(order, completion)
    afterEvent()
  }

  func perform(_ order: ClusterOrder, _ completion: @escaping (String?) -> Void) {
    guard let quorum else { return completion(QuorumCommands.asynchronous.line) }
    guard leads else { return completion(engine.settings.notLeaderText) }
    func id(_ text: String) -> MemberName { coordination?.coordinator.member(called: text) ?? text }
    switch order {
    case .add(let text):
      if let refusal: String = coordination?.coordinator.refusal(toSeat: id(text)) {
        return completion("ERR \(refusal)")
      }
      change(.add(id(text)), of: id(text), completion)
    case .remove(let text) where id(text) == quorum.configuration.own && membersElect:
      // Its successor removes it.
      guard handOver(to: nil, completion) else { return }
      coordination?.coordinator.setBarred(id(text), true)
    case .remove(let text): change(.remove(id(text)), of: id(text), completion)
    case .handOver(let text) where text.map(id) == quorum.configuration.own: completion(nil)
    case .handOver(let text): handOver(to: text.map(id), completion)
    }
  }

  private func change(_ change: QuorumMembership.Change, of name: MemberName, _ completion: @escaping (String?) -> Void)
  {
    guard let machine = quorum?.machine else { return }
    switch machine.membership(after: change, now: steadyTime) {
    case .failure(let refusal): completion(refusal.text)
    case .success(let membership):
      coordination?.coordinator.setBarred(name, change == .remove(name))
      append(membership, completion)
      coordination?.nextStep = .min
    }
  }

  @discardableResult
  func handOver(to name: MemberName?, _ completion: @escaping (String?) -> Void) -> Bool {
    let refusal: String? =
      if let coordination { coordination.coordinator.handOver(to: name) } else {
        "the sentinels hold the elections: use SENTINEL FAILOVER"
      }
    if let refusal {
      completion("ERR \(refusal)")
      return false
    }
    coordination?.handedOver = completion
    coordination?.nextStep = .min
    return true
  }

  /// Writes the configured members, or the founders, to the log.
  ///
  /// - Parameter former: a voter that gets its seat back
  func recordMembers(restoring former: MemberName? = nil) {
    guard let machine = quorum?.machine, machine.mayChangeMembers else { return }
    let old: QuorumMembership = machine.membership
    let version: QuorumMembership.Version = .init(epoch: machine.epoch, number: old.version.number + 1)
    append(QuorumMembership(version: version, names: old.names + (former.map { [$0] } ?? []), copies: old.copies)) {
      _ in
    }
  }

  /// nil unless the members elect.
  package var clusterReport: ClusterReport? {
    guard let quorum, let coordination else { return nil }
    var report: ClusterReport = coordination.coordinator.report(own: status.collections)
    let findings: ComparisonFindings = quorum.comparison.findings
    report.add(comparisonNotes: findings.notes(steadyTime: steadyTime), dataDiffer: findings.unresolved != nil)
    return report
  }
}
