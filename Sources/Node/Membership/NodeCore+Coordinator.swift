package import TernEngine
internal import TernMembership
package import TernQuorum
internal import TernReplication

/// An order about connections to other instances. Coordinators number their links from 1 up, and relays from -1 down.
package enum PeerEffect {
  /// Connect, then call `peerOpened` or `peerEnded`.
  case open(link: Int, ServerAddress)
  case send(link: Int, [UInt8])
  case close(link: Int)
  /// Look up `tern-join`, then call `discovered`.
  case discover
  /// For the sentinel in this process.
  case announce(GroupView)
}

/// The `Coordinator` of a node whose members elect, and what it needs between steps.
final class Coordination {
  var coordinator: Coordinator
  /// By the steady clock.
  var nextStep: Int64 = .min
  var isStepping: Bool = false
  /// The log must not grow, so that a successor can catch up.
  var isDraining: Bool = false
  /// The stream at the last step.
  var seen: (movedAt: Int64?, commit: Int64) = (nil, -1)
  /// Clients of this node have taken it for the leader.
  var hasLed: Bool = false
  /// The files are being closed, so the node must not follow again.
  var hasResigned: Bool = false
  var handedOver: ((String?) -> Void)?

  init(_ coordinator: Coordinator) { self.coordinator = coordinator }
}

/// Passes events to the `Coordinator`, and carries out its actions.
extension NodeCore {
  /// Whether the members decide about failovers now, and not the sentinels.
  package var membersElect: Bool { coordination?.coordinator.membersElect ?? false }

  /// Called when the node's promise is loaded.
  func beginCoordination() {
    guard configuration.membersElect, let local = localState() else { return }
    coordination = Coordination(Coordinator(coordinatorSettings, run: String(process.identity.runID.prefix(16)), local))
  }

  package func plant(_ plants: QuorumPlants) { coordination?.coordinator.settings.plants = plants }

  func adoptCoordinatorSettings() {
    guard let coordination else { return }
    var settings: CoordinatorSettings = coordinatorSettings
    settings.plants = coordination.coordinator.settings.plants
    coordination.coordinator.settings = settings
  }

  private var coordinatorSettings: CoordinatorSettings {
    var instance: Instance = Instance(port: configuration.announcedPort)
    (instance.group, instance.host, instance.zone) = (
      configuration.ternCluster, configuration.announcedHost, configuration.availabilityZone
    )
    instance.sentinelPort = configuration.cluster.map { $0.own.port + $0.portDistance } ?? 0
    (instance.size, instance.priority) = (configuration.discovers ? configuration.membership.size : 0, configuration.replicaPriority)
    var settings: CoordinatorSettings = CoordinatorSettings(instance)
    (settings.listed, settings.login, settings.keepsData) = (
      configuration.ternMembers.names, configuration.memberLogin, configuration.keepsData
    )
    (settings.electionTimeout, settings.replaceAfter) = (Int64(configuration.electionTimeout), Int64(configuration.membership.replaceAfter))
    return settings
  }

  // MARK: events

  package func peerOpened(link: Int, now: Int64) {
    peerEvent(now) { if link < 0 { relayOpened(link) } else { coordination?.coordinator.linkOpened(link) } }
  }

  package func peerReceived(link: Int, _ bytes: UnsafeRawBufferPointer, now: Int64) {
    peerEvent(now, steps: link > 0) {
      if link < 0 { relayReceived(link, bytes) } else { coordination?.coordinator.linkReceived(link, bytes) }
    }
  }

  /// - Parameter isRefused: nothing listens at the address
  package func peerEnded(link: Int, isRefused: Bool, now: Int64) {
    peerEvent(now) { if link < 0 { relayEnded(link) } else { coordination?.coordinator.linkEnded(link, isRefused: isRefused) } }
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

  /// `REPLCONF TERN-PEER key=value …`. The reply comes after the next step.
  func takeStatus(_ call: Call) throws(CommandError) {
    guard configuration.membersElect else { throw CommandError("ERR this node leaves its elections to sentinels") }
    guard let coordination, quorum?.isReady == true else { throw CommandError("LOADING this member is starting") }
    let ownHost: String = ServerAddress(call.session.localAddress)?.host ?? "127.0.0.1"
    guard coordination.coordinator.received((2..<call.count).map { call.text($0) }, from: call.session.peerHost, at: ownHost) else {
      throw CommandError("ERR this is not the status of a member")
    }
    call.session.isAsynchronous = true
    coordination.nextStep = .min
    try QuorumCommands.enqueue(call, .status)
  }

  func answerStatus(_ session: Session) {
    coordinate()
    let words: [String] = coordination?.coordinator.reply() ?? []
    engine.unblock(session) { reply in
      reply.array(words.count)
      for word in words { reply.bulk(word) }
    }
  }

  // MARK: steps

  var coordinationDeadline: Int64? { quorum?.isReady == true ? coordination.map { wallTime(ofSteady: max($0.nextStep, 0)) } : nil }

  func advanceCoordination() { if let coordination, steadyTime >= coordination.nextStep { coordination.nextStep = .min } }

  /// Lets the coordinator act if anything has happened that concerns it.
  func coordinate() {
    guard let coordination, coordination.nextStep == .min, !coordination.isStepping, quorum?.isReady == true else { return }
    coordination.isStepping = true
    // An election in which nothing waits has fewer steps.
    for _ in 0..<8 {
      guard let local = localState() else { break }
      let actions: [CoordinatorAction] = coordination.coordinator.step(local, at: steadyTime)
      for action in actions { perform(action, coordination) }
      if actions.isEmpty { break }
    }
    coordination.nextStep = steadyTime + coordination.coordinator.pause
    coordination.isStepping = false
    if coordination.coordinator.membersElect { clusterWait = coordination.coordinator.wait }
    if case .resigning = shutdown.phase { advanceShutdown() }
  }

  private func localState() -> LocalState? {
    guard let quorum, let machine = quorum.machine else { return nil }
    var state: MemberState = MemberState(name: quorum.configuration.own, report: completed(machine.report))
    (state.epoch, state.promise, state.stored, state.isLearner) = (
      machine.epoch, machine.promise.epoch, machine.storedEpoch, machine.promise.isLearner
    )
    switch machine.role {
    // REPLICAOF may have named a server without epochs.
    case _ where isMixed, .idle where role == .follower(isElected: false): state.role = .mixed
    case .idle: break
    case .following: (state.role, state.isWorking) = (.follower, upstream.isConnected)
    case .leading:
      (state.role, state.silence) = (.leader, machine.silence(now: steadyTime))
      state.isWorking = machine.committed != nil && state.silence <= max(quorum.configuration.leaseMilliseconds, 500)
    }
    (state.isImpaired, state.isLeaving, state.isStopping) = (
      engine.gates.contains(.diskError), shutdown.phase != .none, shutdown.isUnderWay || coordination?.hasResigned == true
    )
    var local: LocalState = LocalState(state)
    local.following = upstream.primary.map { ServerAddress(host: $0.host, port: $0.port) }
    local.stream = upstream.isConnected ? .up : upstream.awaitsData ? .syncing : .down
    noteStream(in: &local, commit: quorum.following.knownCommit)
    (local.close, local.level) = machine.followers(now: steadyTime)
    (local.isDrained, local.mayChangeMembers) = (machine.committed == engine.log.endOffset, machine.mayChangeMembers)
    return local
  }

  /// Bytes alone are not enough: a leader that does not get the acknowledgements goes on sending.
  private func noteStream(in local: inout LocalState, commit: Int64) {
    guard let coordination else { return }
    let movedAt: Int64? = upstream.lastIO ?? upstream.transferProgress?.movedAt
    local.hasStreamMoved = movedAt != nil && movedAt != coordination.seen.movedAt
    // The next beat comes after a long command, or after this node's own pause.
    let isBusy: Bool = local.hasStreamMoved && (upstream.isSyncing || !stream.pending.isEmpty || !stream.unlogged.isEmpty)
    let isHeldUp: Bool = upstream.isLoading || !stream.held.pieces.isEmpty
    local.hasHeardLeader = isBusy || isHeldUp || upstream.isConnected && commit > coordination.seen.commit
    coordination.seen = (movedAt, commit)
  }

  private func perform(_ action: CoordinatorAction, _ coordination: Coordination) {
    guard let quorum else { return }
    switch action {
    case .log(let level, let text): log(level, text)
    case .discover: effects.append(.peer(.discover))
    case .open(let link, let address): effects.append(.peer(.open(link: link, address)))
    case .send(let link, let bytes): effects.append(.peer(.send(link: link, bytes)))
    case .close(let link): effects.append(.peer(.close(link: link)))
    case .announce(let view): effects.append(.peer(.announce(view)))
    case .roster(let members): quorum.machine?.adopt(roster: members)
    case .prepare(let epoch): obey { $0.prepare(epoch, request: 0) }
    case .fence(let epoch, let released):
      let request: QuorumRequest = quorum.requests.open(for: .coordinator(epoch: epoch))
      if leads { coordination.hasLed = true }
      obey { $0.fence(epoch, released: released, now: steadyTime, request: request) }
    case .promote(let epoch, let answer):
      let request: QuorumRequest = quorum.requests.open(for: .coordinator(epoch: epoch))
      obey { $0.promote(epoch, answer.position, boots: answer.boots, request: request) }
    case .follow(let epoch, let address):
      let hasLed: Bool = coordination.hasLed || leads
      coordination.hasLed = false
      obey { $0.follow(epoch, host: address.host, port: address.port, request: nil) }
      if hasLed, !configuration.membership.forwards { dismissClients() }
    case .relink:
      perform(upstream.relink(now: steadyTime), Self.noBytes)
      updateSource()
      abandonRelay()
    case .drain(let isOn):
      coordination.isDraining = isOn
      if isOn { engine.startPause(.election, until: .max, allCommands: false) } else { engine.endPause(.election) }
      afterCommands()
    case .change(let change):
      if case .success(let new)? = quorum.machine?.membership(after: change, now: steadyTime) { append(new) { _ in } }
    case .recordMembers: recordMembers()
    case .rename:
      quorum.configuration.own = Self.memberID(using: &engine.random)
      obey { $0.rename(quorum.configuration.own) }
    case .handedOver(let failure):
      coordination.handedOver?(failure.map { "ERR the handover has failed: \($0)" })
      coordination.handedOver = nil
    }
  }

  /// Clients that use sentinels ask for the leader only when they connect.
  private func dismissClients() {
    for session in engine.sessionsInOrder where session.deferral != nil && !session.isAsynchronous && session.held == nil {
      let isOwn: Bool = session.name.starts(with: "tern-".utf8) || session.libraryName.starts(with: "tern-".utf8)
      guard !isOwn, session.blocked == nil, session.reply.count == 0, replicaSessions[Int(session.id)] == nil else { continue }
      engine.kill(session)
    }
  }

  static func memberID(using random: inout some RandomNumberGenerator) -> MemberName {
    String(String(random.next() | 1 << 63, radix: 16).suffix(MemberNames.idCount))
  }
}
