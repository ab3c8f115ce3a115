internal import TernEngine
import TernQuorum
internal import TernReplication

/// The work of a member that needs no other part of its node.
extension QuorumNode {
  static let epochChannel = "__tern:epoch"
  static let beatChannel = "__tern:beat"
  static let membersChannel = "__tern:members"

  // MARK: start

  /// Returns the stored promise as far as the loaded data support it.
  ///
  /// - Parameter formerMembers: the configured list of a node that has changed to discovery
  func reconcile(_ stored: QuorumPromise?, as name: MemberName?, formerMembers: [MemberName]) -> QuorumPromise? {
    var stored = stored
    if let name { configuration.own = name }
    // The former list counts until the log has the members.
    if stored?.roster == nil, formerMembers.contains(configuration.own) {
      stored?.roster = QuorumMembership(names: formerMembers, copies: 0)
    }
    // A promise is stored before any data of its epoch, so this file is from another time.
    if stored?.epoch ?? .max < loaded.epoch { stored = nil }
    if let sealed = loaded.sealed, sealed > QuorumPosition(historyEpoch: loaded.epoch, offset: engine.log.endOffset) {
      log(
        .warning,
        "This member has lost data: its log once reached offset \(sealed.offset) of epoch \(sealed.historyEpoch).")
      stored?.owe(sealed)
    }
    // Files without an offset may be from another time.
    if !loaded.isPositionKnown { stored?.distrustFiles() }
    return stored
  }

  func start(_ stored: QuorumPromise?, replid: ReplicationID) {
    let machine = QuorumMachine(
      configuration: configuration, stored: stored, replid: replid,
      position: .init(historyEpoch: loaded.epoch, offset: engine.log.endOffset), membership: loaded.membership,
      plants: plants)
    self.machine = machine
    point.adopt(settled: loaded.point.settled)
    let doubt: String =
      stored == nil ? "this node is new" : "this node has not caught up yet, or may have lost acknowledged writes"
    let trust: String = machine.isTrusted ? "trusted" : "not trusted: \(doubt)"
    let members: QuorumMembership = machine.membership
    let group: String =
      members.names.isEmpty ? "" : " of \(members.names.count) (a write needs \(members.copies) of them)"
    log(
      .notice,
      "Member \(configuration.own)\(group) has promised epoch \(machine.promise.epoch); its data are of epoch "
        + "\(machine.historyEpoch), offset \(machine.logEnd), \(trust). It waits for an election.")
  }

  /// An auxiliary field of an RDB file that is being loaded.
  func noteField(_ name: String, _ value: [UInt8]) {
    guard machine == nil || name == "tern-members" else { return }
    let text: String = String(decoding: value, as: UTF8.self)
    switch name {
    case "tern-history-epoch": loaded.epoch = UInt64(text) ?? loaded.epoch
    case "tern-members": loaded.membership = QuorumMembership(text: text)
    case "tern-lineage": adopt(Ancestry(text: text))
    default: break
    }
  }

  // MARK: leader

  /// Begins an epoch, and returns its marker. The id is needed when the log is loaded from a file.
  func marker(_ epoch: UInt64, _ replid: ReplicationID) -> String {
    invariant(epoch == 0 || epoch > historyEpoch, "the epochs of the markers in a log increase")
    markers.note(epochBefore: historyEpoch)
    let data: QuorumPosition = QuorumPosition(historyEpoch: historyEpoch, offset: engine.log.endOffset)
    var random: SplitMix64 = SplitMix64(seed: engine.random.next())
    // A cluster begins with its second member: empty ones that join a single node have lost nothing.
    let isAlone: Bool = machine.map { $0.membership.names.count == 1 && $0.membership.version == .configured } ?? false
    let lineage: Lineage? =
      epoch == 0 || isAlone
      ? nil
      : Lineage(
        continuing: ancestry.lineage, epoch: epoch, data: data, random: "\(ReplicationID.random(using: &random))")
    ancestry.noteMarker(of: epoch, replid, lineage)
    ancestry.alarm = nil
    return "\(epoch) \(replid)" + (lineage.map { " " + $0.text } ?? "")
  }

  func appendBeat() {
    let start = engine.log.endOffset
    invariant(machine?.logEnd == start, "the machine knows the end of its leader's log")
    engine.log.append(RESPCommand.encode("PUBLISH", Self.beatChannel, "\(point.takeBeat())"))
    leadership.beats =
      (leadership.beats.upperBound == start ? leadership.beats.lowerBound : start)..<engine.log.endOffset
    leadership.needsBarrier = false
  }

  func refreshLease() {
    guard machine?.inPlace({ $0.isLeading }) == true else { return }
    // Each read compares the time with the end of the lease.
    leadership.leaseEnd = machine?.inPlace { $0.committed == nil ? nil : $0.leaseEnd() } ?? .min
  }

  func memberName(_ id: Int) -> MemberName? {
    if let name = leadership.members[id] { return name }
    guard plants.has(.countsObservers) else { return nil }
    return machine?.membership.names.last { $0 != configuration.own }
  }

  /// A connection has become a replica.
  func noteReplica(_ id: Int, _ replica: DownstreamMachine.Replica) {
    guard leadership.members[id] == nil,
      refusals.notedReplicas.insert(replica.shownAddress).inserted, refusals.notedReplicas.count < 64
    else { return }
    log(
      .warning,
      """
      Replica \(replica.name) has not introduced itself as a member of the quorum: it is served, and counts for \
      nothing.
      """
    )
  }

  /// How long a client waits for the quorum or the leader. The time in which a member was busy does not count.
  func timeout(at clock: Int64) -> Int64 { busyTime.stretch(configuration.timeoutMilliseconds, now: clock) }

  /// Called at each tick of a leader or a connected follower. Returns whether a large write is on its way to the
  /// quorum.
  ///
  /// - Parameter arriving: the size of the incomplete command or transaction in the stream
  func noteBacklog(arriving: Int) -> Bool {
    let logged: Int64 = point.settled < 0 ? 0 : engine.log.endOffset - point.settled
    return busyTime.note(uncommittedBytes: logged + Int64(arriving), now: steadyTime)
  }

  /// How long after the end of the lease the program's writes are still accepted.
  func grace(at clock: Int64) -> Int64 { busyTime.stretch(configuration.graceMilliseconds, now: clock) }

  /// By the steady clock.
  func nextDeadline(oldestHeld: Int64?, leads: Bool) -> Int64? {
    guard hasStarted else { return nil }
    var next: Int64? = machine?.inPlace { $0.nextDeadline }
    let clock = steadyTime
    if let oldest = oldestHeld, leads { next = min(next ?? .max, oldest + timeout(at: clock)) }
    if let time: Int64 = readLease.reportTime { next = min(next ?? .max, time) }
    if leadership.needsBarrier { next = min(next ?? .max, clock + 1) }
    // The gate for the program's writes shuts then.
    let leaseEnd = leadership.leaseEnd
    if leads, leaseEnd != .max, !engine.gates.contains(.noLease) {
      next = min(next ?? .max, max(leaseEnd + grace(at: clock), clock))
    }
    return next
  }

  /// This node stops leading. Clients that wait for an acknowledgement will get an error.
  func noteUnacknowledged(_ count: Int, atEnd reason: String) {
    guard count > 0 else { return }
    let text =
      """
      \(count) held replies were not acknowledged when this node stopped leading (\(reason)): their writes may or \
      may not survive
      """
    refusals.unacknowledgedAtEnd = text
    refusals.unacknowledgedReplies += count
    log(.warning, text)
  }

  func noteUnacknowledged(_ count: Int) {
    guard count > 0, let machine else { return }
    let text =
      "\(count) replies were not acknowledged by \(machine.membership.copies) of \(machine.membership.names.count) "
      + "members within \(configuration.timeoutMilliseconds) ms: the log ends at \(machine.logEnd), committed up to "
      + "\(max(point.settled, 0)), the others have \(machine.progressText)"
    refusals.latest = text
    refusals.unacknowledgedReplies += count
    guard refusals.unacknowledgedLoggedAt == .min || steadyTime - refusals.unacknowledgedLoggedAt >= 60_000 else {
      return
    }
    refusals.unacknowledgedLoggedAt = steadyTime
    log(.warning, text)
  }

  // MARK: follower

  /// The stream has named the leader's commit offset.
  func takeReport(committed: Int64, leaseEnd: Int64? = nil) {
    following.note(committed: committed, after: point.committed, leaseEnd: leaseEnd)
    point.takeReport(committed)
  }

  func introduce(on link: Int) {
    guard let machine else { return }
    var words = ["REPLCONF", "tern-member", configuration.own, "promise", "\(machine.promise.epoch)"]
    // A configured list may differ between members, so the leader must compare it with its own.
    let membership = machine.membership
    if membership.version == .configured, !membership.names.isEmpty {
      words += ["list", "\(membership.copies)", membership.names.joined(separator: ",")]
    }
    sendToPrimary(link, words)
  }

  /// Acknowledges to the primary what this node guarantees, which also grants a lease.
  func acknowledge(_ applied: Int64, synced: Int64?, on link: Int, isMixed: Bool) {
    guard hasStarted else { return }
    guard !isMixed else { return sendToPrimary(link, "REPLCONF", "ACK", "\(applied)") }
    let clock = steadyTime
    guard let vouched = machine?.acknowledgement(now: clock) else { return }
    let offset = min(vouched, applied)
    invariant(offset <= engine.log.endOffset, "a follower acknowledges only what is in its log")
    // Until the disk has finished, applying more data changes nothing.
    let last = following.lastAcknowledgement
    if configuration.acknowledgesDisk, offset == last.offset, clock - last.at < 300 { return }
    following.lastAcknowledgement = (offset, clock)
    // For WAITAOF. Most acknowledgements have no news about the disk.
    guard let onDisk: Int64 = synced.map({ min($0, offset) }), (link, onDisk) != following.lastSynced else {
      return sendToPrimary(link, "REPLCONF", "ACK", "\(offset)")
    }
    following.lastSynced = (link, onDisk)
    sendToPrimary(link, "REPLCONF", "ACK", "\(offset)", "FACK", "\(onDisk)")
  }

  private func sendToPrimary(_ link: Int, _ words: String...) { sendToPrimary(link, words) }

  private func sendToPrimary(_ link: Int, _ words: [String]) {
    effects.append(.sendPrimary(link: link, RESPCommand.encode(words: words)))
  }

  /// Appends the operator's next steps to `absence`, which explains why the cluster has no leader.
  static func addingRemedy(to absence: String) -> String {
    "\(absence). If instances are missing, start them or correct their addresses. TERN DOCTOR says more"
  }

  /// The reply of a node that does not lead.
  ///
  /// - Parameter absence: The reason that the cluster has no leader, or nil if it has one or the reason is unknown.
  func updateNotLeaderText(leader: ServerAddress?, absence: String?) {
    guard alarm == nil else {
      following.namedLeader = nil
      engine.settings.leaderAbsence = nil
      engine.settings.notLeaderText =
        "NOLEADER this member has raised an alarm, and does not follow the leader. See tern_alarm in INFO"
      return
    }
    let epoch = leader == nil ? 0 : machine?.epoch ?? 0
    // Everything that the leader sends can change it.
    if let named = following.namedLeader, named.leader == leader, named.epoch == epoch, named.absence == absence {
      return
    }
    following.namedLeader = (leader, epoch, absence)
    engine.settings.leaderAbsence = absence.map { "this member has no leader: \(Self.addingRemedy(to: $0))" }
    if let explanation: String = engine.settings.leaderAbsence {
      engine.settings.notLeaderText = "NOLEADER \(explanation)"
      return
    }
    let place = leader.map { "it follows \($0.host):\($0.port) in epoch \(epoch)" } ?? "it waits for an election"
    engine.settings.notLeaderText =
      "NOLEADER this member is not the leader (\(place)), and a failover may revert its data. "
      + "Ask the leader, try again after an election, or use CLIENT DURABILITY async"
  }

  // MARK: answers

  /// Adds what the machine does not know.
  func completed(_ answer: FenceAnswer) -> FenceAnswer {
    var answer: FenceAnswer = answer
    let userCount: Int = (engine.access.authority as? SharedUsers)?.snapshot?.entries.count ?? 0
    answer.keys = Int64(keyCount + engine.definitionCount + userCount)
    answer.cluster = answer.position.historyEpoch > 0 ? ancestry.lineage?.cluster : nil
    // Commits of a single node before it got its peers do not count.
    answer.knowsCommit = answer.cluster != nil && point.settled > ancestry.lineage?.firstOffset ?? .max
    return answer
  }

  func answer(session id: Int64, _ body: (ReplyBuffer) -> Void) {
    if let session = engine.sessions[id] { engine.unblock(session, body) }
  }
}
