package import TernEngine
package import TernQuorum
internal import TernReplication

/// Connects the node to its `Coordinator`, the state machine that finds the other instances and runs elections. This
/// extension passes events to the coordinator and carries out the actions that it returns, under the node's lock.
///
/// A member's *promise* is the highest epoch that it has agreed to, which it stores on disk. A *fence* is the request
/// to promise a new epoch.
extension NodeCore {
  /// Whether the members decide failovers themselves, rather than sentinels. It is false while the node loads.
  package var membersElect: Bool { coordination != nil }

  /// Creates the coordinator if the configuration lets the members elect. Called once the node's data and its stored
  /// promise have been loaded.
  func beginCoordination() {
    var observer: MemberObserver = MemberObserver()
    guard configuration.isMember, let local = observer.state(of: self) else { return }
    quorum?.coordination = Coordination(
      Coordinator(configuration.coordinatorSettings, run: process.identity.shortRunID, local))
  }

  /// Plants bugs in the coordinator, and in a quorum that the node joins later, so that the simulator can prove that
  /// its checks find them.
  package func plant(_ plants: QuorumPlants) {
    coordination?.coordinator.settings.plants = plants
    watch.plants = plants
  }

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

  /// Reports that a connection to another instance has closed, or could not be opened.
  ///
  /// - Parameters:
  ///   - isRefused: Whether nothing listens at the address.
  ///   - rejection: The reason why one side did not accept the other's certificate, if that ended the connection.
  package func peerEnded(link: PeerLinkID, isRefused: Bool, rejection: String? = nil, now: Int64) {
    switch link {
    case .coordinator(let id):
      peerEvent(now) { coordination?.coordinator.linkEnded(id, isRefused: isRefused, rejection: rejection) }
    case .relay(let id): peerEvent(now) { relay?.follower.linkEnded(id) }
    }
  }

  /// Reports the addresses that the driver has found in response to `PeerEffect.discover`.
  ///
  /// - Parameter problem: The reason why the list may be incomplete, or nil if the lookup succeeded.
  package func discovered(_ addresses: [ServerAddress], problem: String?, now: Int64) {
    peerEvent(now) { coordination?.coordinator.discovered(addresses, problem: problem) }
  }

  /// Runs `body` as one event of the node. If `steps` is true, the coordinator takes a step afterwards.
  private func peerEvent(_ now: Int64, steps: Bool = true, body: () -> Void) {
    setTime(now)
    body()
    if steps { coordination?.nextStep = .min }
    afterEvent()
  }

  /// Replies to another instance's status message with this instance's status, after the coordinator has acted on the
  /// message.
  func answerStatus(_ session: Session) {
    coordinate()
    let words: [String] = coordination?.coordinator.reply() ?? []
    engine.unblock(session) { $0.lines(words) }
  }

  // MARK: steps

  var coordinationDeadline: Int64? { quorum?.isReady == true ? coordination?.nextStep : nil }

  /// The milliseconds after which this member now gives up on a silent leader; nil unless the members elect.
  package var presentElectionTimeout: Int64? { coordination?.coordinator.baseLeaderSilenceTimeout }

  /// Requests a step of the coordinator if its timer has expired. `coordinate` then takes the step.
  func advanceCoordination() {
    if let coordination, steadyTime >= coordination.nextStep { coordination.nextStep = .min }
  }

  /// Runs the coordinator and carries out its actions, if an event or its timer has requested a step.
  func coordinate() {
    guard let coordination, coordination.isStepDue else { return }
    guard quorum?.isReady == true else { return }
    coordination.isStepping = true
    coordination.preflight.advance(self)
    // The statistics record the epoch at each step, not only at ticks, because several handovers can happen within one
    // tick.
    process.vitals.note(historyEpoch: quorum?.historyEpoch ?? 0)
    // Actions change the node's state, so the coordinator steps again until it has nothing to do. Eight steps are more
    // than a whole election needs, even if the election never has to wait.
    for _ in 0..<8 {
      guard var local = coordination.observer.state(of: self) else { break }
      coordination.preflight.addFindings(to: &local)
      let actions: [CoordinatorAction] = coordination.coordinator.step(local, at: steadyTime)
      for action in actions { perform(action, for: coordination) }
      if actions.isEmpty { break }
    }
    if !coordination.isDraining, engine.pause.isOn(.election) { reviewElectionPause() }
    coordination.nextStep = steadyTime + coordination.coordinator.pause
    coordination.isStepping = false
    reviewObstacles()
    quorum?.machine?.configuration.roundTrip = coordination.coordinator.roundTrip
    clusterWait = coordination.coordinator.wait
    if case .resigning = shutdown.phase { advanceShutdown() }
  }

  private func perform(_ action: CoordinatorAction, for coordination: Coordination) {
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
      if case .success(let membership)? = quorum.machine?.membership(after: change, now: steadyTime) {
        append(membership) { _ in }
      }
    case .recordMembers(let former): recordMembers(restoring: former)
    case .recover: recover(now: now) { _ in }
    case .discard: giveUpData(because: "This member's cluster of one has no data, so it joins the other instances")
    case .rename:
      quorum.configuration.own = Self.memberID(using: &engine.random)
      stepQuorum { $0.rename(quorum.configuration.own) }
    case .handedOver(let failure):
      coordination.handedOver?(failure.map { "ERR the handover has failed: \($0)" })
      coordination.handedOver = nil
    }
  }

  /// Resumes the writers that were paused for a handover, unless they must go on waiting.
  ///
  /// A member that is shutting down can win the election of its own handover if the other members are stopping too. Its
  /// writers then stay paused until it has committed in the new epoch, because no member may be left to commit their
  /// writes.
  private func reviewElectionPause() {
    let mayBeAlone: Bool = leads && shutdown.phase != .none && quorum?.committed == nil
    if coordination?.isDraining == false, !mayBeAlone { engine.endPause(.election) }
    // Ending the pause executes the waiting writes, whose replies must now be held until they are committed.
    holdNewOutput()
  }

  /// Disconnects the idle clients of a former leader that does not forward writes. Clients that use sentinels ask for
  /// the leader's address only when they connect, so they would otherwise stay with this node.
  private func dismissClients() {
    for session in engine.sessions.inOrder {
      let usesQuorum: Bool = session.deferral != nil && !session.isAsynchronous
      let isIdle: Bool = session.held == nil && session.blocked == nil && session.reply.count == 0
      guard usesQuorum, isIdle else { continue }
      let belongsToTern: Bool =
        session.name.starts(with: "tern-".utf8) || session.libraryName.starts(with: "tern-".utf8)
      guard !belongsToTern, !replicas.contains(session) else { continue }
      engine.kill(session)
    }
  }

  /// Returns a random member id of hexadecimal digits. The top bit is set so that the number always has enough digits.
  static func memberID(using random: inout some RandomNumberGenerator) -> MemberName {
    String(String(random.next() | 1 << 63, radix: 16).suffix(MemberNames.idCount))
  }

  // MARK: orders of operators

  /// Carries out an operator's order to add a member, remove a member or hand over the leadership.
  ///
  /// - Parameter completion: Receives an error, or nil once the change is committed. It is called under the node's
  ///   lock.
  package func perform(_ order: ClusterOrder, now: Int64, completion: @escaping (String?) -> Void) {
    setTime(now)
    perform(order, completion: completion)
    afterEvent()
  }

  func perform(_ order: ClusterOrder, completion: @escaping (String?) -> Void) {
    guard let quorum else { return completion(QuorumCommands.asynchronous.line) }
    guard leads else { return completion(engine.settings.notLeaderText) }
    func id(_ text: String) -> MemberName { coordination?.coordinator.member(called: text) ?? text }
    switch order {
    case .add(let text):
      if let refusal: String = coordination?.coordinator.refusal(toSeat: id(text)) {
        return completion("ERR \(refusal)")
      }
      change(.add(id(text)), of: id(text), completion: completion)
    case .remove(let text) where id(text) == quorum.configuration.own && membersElect:
      // A leader does not remove itself. It hands over the leadership and marks itself as barred from voting, so that
      // its successor removes it.
      guard handOver(to: nil, completion) else { return }
      coordination?.coordinator.setBarred(id(text), true)
    case .remove(let text): change(.remove(id(text)), of: id(text), completion: completion)
    case .handOver(let text) where text.map(id) == quorum.configuration.own: completion(nil)
    case .handOver(let text): handOver(to: text.map(id), completion)
    }
  }

  private func change(_ change: QuorumMembership.Change, of name: MemberName, completion: @escaping (String?) -> Void) {
    guard let machine = quorum?.machine else { return }
    switch machine.membership(after: change, now: steadyTime) {
    case .failure(let refusal): completion(refusal.text)
    case .success(let membership):
      coordination?.coordinator.setBarred(name, change == .remove(name))
      append(membership, completion: completion)
      coordination?.nextStep = .min
    }
  }

  /// Begins to hand the leadership to the named member, or to any suitable member if `name` is nil. Returns false if
  /// the handover is refused. `completion` receives an error, or nil once the handover has succeeded.
  @discardableResult
  func handOver(to name: MemberName?, _ completion: @escaping (String?) -> Void) -> Bool {
    let refusal: String? =
      if let coordination {
        coordination.coordinator.handOver(to: name)
      } else {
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

  /// Writes the current list of members to the log as a new version. Until the first such entry, only the founders
  /// know the list.
  ///
  /// - Parameter former: A former voter to add to the list again, if any.
  func recordMembers(restoring former: MemberName? = nil) {
    guard let machine = quorum?.machine, machine.mayChangeMembers else { return }
    let old: QuorumMembership = machine.membership
    let version: QuorumMembership.Version = .init(epoch: machine.epoch, number: old.version.number + 1)
    let names: [MemberName] = old.names + (former.map { [$0] } ?? [])
    append(QuorumMembership(version: version, names: names, copies: old.copies)) { _ in }
  }

  /// The state of the whole cluster as this member sees it, or nil if this node is not configured for elections by the
  /// members.
  package var clusterReport: ClusterReport? {
    guard let quorum, let coordination else { return nil }
    var report: ClusterReport = coordination.coordinator.report(own: status.collections)
    let findings: ComparisonFindings = quorum.comparison.findings
    report.add(comparisonNotes: findings.notes(steadyTime: steadyTime), dataDiffer: findings.alarm != nil)
    return report
  }
}
