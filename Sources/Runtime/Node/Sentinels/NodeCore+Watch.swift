internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The everyday work of a node that sentinels watch: a primary keeps its members in line with its replicas, and asks
/// the sentinels for epochs. `SentinelWatch` explains the terms.
extension NodeCore {
  /// The code of the error for a follower whose id another node has, because its directory is a copy.
  static let duplicateCode: String = "DUPLICATE"
  /// One scan may have seen a sentinel in the middle of its first commands.
  private static let scansUntilDeparture: Int = 2
  private static let ticksUntilDeparture: Int = 50
  private static let departureDelayMilliseconds: Int64 = 1000
  private static let handoverMilliseconds: Int64 = 10_000

  // MARK: the primary

  /// Called ten times a second.
  func tickWatch() {
    guard watch.statePath != nil else { return }
    let offersToJoin: Bool = mayJoin && configuration.mayFollowAsMember
    if upstream.configuration.offersToJoin != offersToJoin { upstream.configuration.offersToJoin = offersToJoin }
    // The offer may have been withdrawn during a handshake, before it was sent.
    if !offersToJoin { watch.hasOfferedToJoin = false }
    let hasNewOffer: Bool = offersToJoin && !watch.hasOfferedToJoin
    let hasNewNeed: Bool = quorum == nil && upstream.configuration.needsRedisRules != watch.hasAskedForRedisRules
    // Only a handshake can tell the primary of either.
    if hasNewOffer || hasNewNeed, isConnectedToPrimary, watch.sentinelCount > 0 {
      perform(upstream.relink(now: steadyTime))
      updateSource()
    }
    if isWatchedMember, configuration.acknowledgesDisk == aofHoldsCurrentData || !configuration.acknowledgesDisk {
      quorum?.machine?.note(syncsEachWrite: configuration.acknowledgesDisk)
    }
    guard !isReplica else { return reviewOwnSeat() }
    watch.scanForForeignSentinels()
    if leads {
      perform(downstream.disconnectUninvited(now: steadyTime))
      reviewReasonsToLeave()
    }
    if let until: Int64 = watch.handover?.until {
      if steadyTime < until { _ = seekSuccessor() } else { watch.handover = nil }
    }
    tellSentinels()
  }

  /// Called whenever the quorum's timers run.
  func reviewMembers() {
    guard let quorum, quorum.configuration.isWatched, leads else { return }
    let connected: Set<MemberName> = Set(quorum.leadership.members.values)
    let isBusy: Bool = quorum.busyTime.stretch(1, now: steadyTime) > 1
    stepQuorum { $0.reviewMembers(connected: connected, isBusy: isBusy, now: steadyTime) }
    tellSentinels()
  }

  /// What this primary needs from its sentinels, or nil if nothing.
  var sentinelRequest: SentinelWatch.Request? {
    guard let machine: QuorumMachine = quorum?.machine else { return wantsFounding ? .founding : nil }
    guard machine.configuration.isWatched, machine.isLeading else { return nil }
    return machine.wantsRenewal ? .renewal : machine.hasUndiscoveredFollower ? .discovery : nil
  }

  /// Without a replica there can be no failover, so a quorum would only add its costs.
  private var wantsFounding: Bool {
    guard mayJoin, !isReplica, inPlace(&downstream, { $0.hasReplicaThatJoins }) else { return false }
    guard watch.sentinelCount > 0, watch.scansWithForeignSentinel == 0, watch.recentVisitors.isEmpty else {
      return false
    }
    let lacksData: Bool = safeStart.reason != nil || safeStart.waitingReason != nil
    return !lacksData && failover == nil && !shutdown.isLeaving && (!configuration.appendonly || aofHoldsCurrentData)
  }

  private func tellSentinels() {
    // Sentinels adopt the record of a leader only after its first commit.
    let epoch: UInt64 = quorum?.committed == nil ? 0 : leadingEpoch ?? 0
    if watch.takeNews(request: sentinelRequest, epoch: epoch) { _ = notifySentinels("tern-look") }
  }

  private func reviewReasonsToLeave() {
    guard let machine: QuorumMachine = quorum?.machine, !machine.isLeaving else { return }
    if watch.scansWithForeignSentinel >= Self.scansUntilDeparture {
      return beginDeparture(.primary(reason: "one of its sentinels runs Redis or an earlier release of Tern"))
    }
    let knowsOtherMember: Bool =
      machine.promise.watch?.nodes.entries.contains { $0.name != machine.configuration.own } == true
    let isAlone: Bool = machine.membership.names.count == 1 && !knowsOtherMember && machine.learners.isEmpty
    let hasOnlyPlainReplicas: Bool = isAlone && inPlace(&downstream, { $0.hasReplicaThatNeedsRedisRules })
    watch.ticksWithOnlyPlainReplicas = hasOnlyPlainReplicas ? watch.ticksWithOnlyPlainReplicas + 1 : 0
    guard watch.ticksWithOnlyPlainReplicas >= Self.ticksUntilDeparture else { return }
    beginDeparture(.primary(reason: "none of its replicas can be a member"))
  }

  /// Begins a new epoch, or the first one, without a change of the role (rule 29). The log simply continues, so it
  /// keeps its replication id, and the held replies are answered when the new marker is committed.
  func renewLeadership(_ epoch: UInt64) {
    guard let quorum else { return }
    enter(.leader(epoch: epoch))
    // Each member must promise the new epoch before it gets any of its log.
    perform(downstream.disconnect(members: quorum.leadership.members.keys.sorted(), now: steadyTime))
    perform(downstream.disconnectUninvited(now: steadyTime))
    quorum.leadership = Leadership()
    beginEpoch(epoch)
  }

  /// Handles the command FAILOVER, by asking the sentinels for a handover.
  func requestHandover(to target: DownstreamMachine.Replica?, timeout: Int64?) throws(CommandError) {
    let successor: MemberName? = target.flatMap { quorum?.leadership.members[$0.id] }
    let members: [MemberName] = quorum?.machine?.membership.names ?? []
    guard target == nil ? members.count > 1 : members.contains(successor ?? "") else {
      throw CommandError("ERR FAILOVER needs a replica that is a member of the quorum. TERN DOCTOR says more")
    }
    guard watch.sentinelCount > 0 else { throw CommandError("ERR FAILOVER needs the sentinels, and none is connected") }
    watch.handover = (successor, steadyTime + min(max(timeout ?? 0, Self.handoverMilliseconds), .max / 2))
    _ = notifySentinels("tern-look")
    _ = seekSuccessor()
  }

  // MARK: followers

  /// Whether this follower should count. One that is about to stop gives up its seat first, so that no write waits.
  private var wantsSeat: Bool { configuration.mayFollowAsMember && !shutdown.isLeaving }

  /// Whether a stop of this follower would make writes wait, because it still has its seat.
  var holdsWatchedSeat: Bool { isWatchedMember && isConnectedToPrimary && quorum?.machine?.isMember == true }

  /// Returns the message that tells the leader whether this follower wants a seat, or no bytes if the leader knows.
  func takeSeatMessage() -> [UInt8] {
    guard isWatchedMember, watch.toldSeat.map({ $0 != (upstream.link, wantsSeat) }) ?? true else { return [] }
    watch.toldSeat = (upstream.link, wantsSeat)
    return RESPCommand.encode("REPLCONF", "TERN-SEAT", wantsSeat ? "1" : "0")
  }

  /// Handles `REPLCONF TERN-SEAT` on the leader.
  func takeSeatMessage(_ call: Call) throws(CommandError) {
    guard let member: MemberName = quorum?.leadership.members[Int(call.session.id)] else { return }
    quorum?.machine?.note(member, wantsSeat: try call.integer(2) != 0)
  }

  /// A follower whose settings no longer suit a member leaves, when it is sure that its leader has removed it. Its id
  /// ends with the departure, so an election that still counted it would wait for ever.
  private func reviewOwnSeat() {
    guard let quorum, isWatchedMember, !configuration.mayFollowAsMember, isConnectedToPrimary, !holdsWatchedSeat else {
      watch.pendingDeparture = nil
      return
    }
    // The removal may not be committed yet, and an entry that adds this node may still be on its way.
    guard let pendingDeparture = watch.pendingDeparture,
      steadyTime - pendingDeparture.since > Self.departureDelayMilliseconds
    else {
      watch.pendingDeparture = (watch.pendingDeparture?.since ?? steadyTime, engine.log.endOffset)
      return
    }
    guard quorum.point.settled > pendingDeparture.logEnd else { return }
    watch.pendingDeparture = nil
    beginDeparture(.replica(reason: "its settings do not suit a member"))
  }

  /// This member has a new primary.
  func noteWatchedPrimary() {
    watch.handover = nil
    guard exchange(&watch.isFormerPrimary, with: false), watch.source == .elected else { return }
    if case .resigning = shutdown.phase { log(.notice, "The primary's role is handed over.") }
    watch.dismissClients(besides: replicas)
  }

  // MARK: introductions

  /// Checks the introduction of a node that wants to follow this one as a member of a watched group. Throws the reason
  /// why it cannot, unless that is for the `QuorumMachine` to say.
  func checkWatchedFollower(_ name: MemberName, source: SentinelWatch.Source, on session: Session) throws(CommandError)
  {
    let address: String = downstream.listeningAddress(of: Int(session.id), host: session.peerHost)
    if source == .elected, !leads, let parsed = ServerAddress(address) { watch.note(visitor: name, at: parsed) }
    guard let quorum else { throw refusal(ofMemberFrom: source) }
    guard quorum.configuration.isWatched else { throw CommandError("ERR this node's cluster elects its own leader") }
    if source == .directed, upstream.isReplica { throw CommandError("ERR this node is a replica itself") }
    guard leads else { return }
    let isInUse: Bool = quorum.leadership.members.contains { id, member in
      member == name && downstream.replica(id).map { $0.name != address } == true
    }
    guard name == quorum.configuration.own || isInUse && quorum.machine?.hasHeard(name, now: steadyTime) == true else {
      return
    }
    throw CommandError("\(Self.duplicateCode) another node has the id \(name)")
  }

  /// The answer of a plain node to a member.
  private func refusal(ofMemberFrom source: SentinelWatch.Source) -> CommandError {
    guard !isReplica else { return CommandError("ERR this node is a replica itself") }
    if let epoch: UInt64 = watch.leftEpoch, epoch > 0 {
      return CommandError("ERR \(Self.departureWord) \(epoch) this primary has left its quorum")
    }
    // This is probably the member's leader, which has lost its directory. A failover would undo any write here.
    if source == .elected, holdsNothing { beginJoining(for: .waiting) }
    return CommandError("ERR this primary leads no epoch")
  }
}
