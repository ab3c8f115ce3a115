internal import TernEngine
import TernQuorum
internal import TernReplication

/// The operations of a member that need only its own state and the engine, and no other part of the node. They run
/// under the node's lock. The head of `QuorumNode` defines the terms *promise*, *marker* and *beat*.
extension QuorumNode {
  /// The reserved channel on which a marker is published in the log.
  static let epochChannel: String = "__tern:epoch"
  /// The reserved channel on which a beat is published in the log.
  static let beatChannel: String = "__tern:beat"
  /// The reserved channel on which a new list of members is published in the log.
  static let membersChannel: String = "__tern:members"

  // MARK: start

  /// Compares the promise that was read from disk with the loaded data, and returns the promise to start with. The
  /// result claims no more than the data support, and is nil if the stored promise is missing or outdated.
  ///
  /// - Parameters:
  ///   - name: The member id that was stored with the promise.
  ///   - formerMembers: See `Configuration.formerMembers`.
  func reconcile(_ stored: QuorumPromise?, as name: MemberName?, formerMembers: [MemberName]) -> QuorumPromise? {
    var stored = stored
    if let name { configuration.own = name }
    // A directory from a fixed list has an address as its id. That list is valid until the log records the members,
    // and an operator can correct it until then.
    let hasRecordedMembers: Bool = loaded.membership != nil || stored?.roster?.version ?? .configured > .configured
    if !hasRecordedMembers, formerMembers.contains(configuration.own) {
      stored?.roster = QuorumMembership(names: formerMembers, copies: 0)
      log(.warning, "This directory had a fixed list. Its voters are now \(formerMembers.joined(separator: " "))")
    }
    // A member stores its promise before it accepts any data of that epoch. So a promise that is lower than the epoch
    // of the data comes from an outdated file, and is ignored.
    if (stored?.epoch ?? .max) < loaded.epoch { stored = nil }
    if configuration.isWatched, stored?.watch == nil {
      stored = QuorumPromise()
      stored?.watch = QuorumPromise.WatchedGroup()
    }
    if let sealed = loaded.sealed, sealed > QuorumPosition(historyEpoch: loaded.epoch, offset: engine.log.endOffset) {
      log(
        .warning,
        "This member has lost data: its log once reached offset \(sealed.offset) of epoch \(sealed.historyEpoch).")
      stored?.owe(sealed)
    }
    // Data files that do not state their end offset may be outdated, so they may lack acknowledged writes.
    if !loaded.isPositionKnown { stored?.distrustFiles() }
    return stored
  }

  /// Forgets the epochs in the loaded files if they come from a time before this membership, after which the node may
  /// have taken writes by Redis's rules. Returns whether it has.
  func forgetEarlierMembership(stored: QuorumPromise?) -> Bool {
    let isOfWatchedGroup: Bool = loaded.membership?.sets.isEmpty == false
    guard configuration.isWatched ? stored?.roster == nil && loaded.epoch > 0 : isOfWatchedGroup else { return false }
    loaded = Loaded(isPositionKnown: loaded.isPositionKnown, isRestored: loaded.isRestored)
    adopt(Ancestry())
    return true
  }

  /// Creates the `QuorumMachine` from the stored promise and the loaded data, and logs the state in which it starts.
  func start(_ stored: QuorumPromise?, replid: ReplicationID) {
    let machine = QuorumMachine(
      configuration: configuration, stored: stored, replid: replid,
      position: .init(historyEpoch: loaded.epoch, offset: engine.log.endOffset), membership: loaded.membership,
      plants: plants)
    self.machine = machine
    comparison.findings = ComparisonFindings(standing: machine.promise.standing)
    point.adopt(settled: loaded.point.settled)
    let distrustReason: String =
      stored == nil ? "this node is new" : "this node has not caught up yet, or may have lost acknowledged writes"
    let trust: String = machine.isTrusted ? "trusted" : "not trusted: \(distrustReason)"
    let members: QuorumMembership = machine.membership
    let group: String =
      members.names.isEmpty ? "" : " of \(members.names.count) (a write needs \(members.copies) of them)"
    guard !configuration.isWatched || machine.historyEpoch > 0 else { return }
    log(
      .notice,
      "Member \(configuration.own)\(group) has promised epoch \(machine.promise.epoch); its data are of epoch "
        + "\(machine.historyEpoch), offset \(machine.logEnd), \(trust). It waits for an election.")
  }

  /// Records an auxiliary field of an RDB file that is being loaded. Once the machine has started, only the list of
  /// members is still taken from such a file.
  func noteField(_ name: String, value: [UInt8]) {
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

  /// Records the start of `epoch` in the ancestry, and returns the text of the epoch's marker. The marker includes the
  /// replication id, so that a node can recover the id when it loads the log from a file.
  func marker(_ epoch: UInt64, replid: ReplicationID) -> String {
    invariant(epoch > historyEpoch, "the epochs of the markers in a log increase")
    markers.note(epochBefore: historyEpoch)
    let data: QuorumPosition = QuorumPosition(historyEpoch: historyEpoch, offset: engine.log.endOffset)
    var random: SplitMix64 = SplitMix64(seed: engine.random.next())
    let lineage = Lineage(
      continuing: ancestry.lineage, epoch: epoch, data: data, random: "\(ReplicationID.random(using: &random))")
    ancestry.noteMarker(of: epoch, replid: replid, lineage: lineage)
    ancestry.alarm = nil
    // The members are part of the marker, so that no log has the epoch of a lone primary with the earlier members.
    let members: String? = configuration.isWatched ? machine?.membership.text : nil
    return ["\(epoch) \(replid)", lineage.text, members].compactMap(\.self).joined(separator: " ")
  }

  /// Appends a beat with the current commit offset to the log.
  func appendBeat() {
    let start: Int64 = engine.log.endOffset
    invariant(machine?.logEnd == start, "the machine knows the end of its leader's log")
    engine.log.append(RESPCommand.encode("PUBLISH", Self.beatChannel, "\(point.takeBeat())"))
    let followsBeat: Bool = leadership.beats.upperBound == start
    let firstBeatStart: Int64 = followsBeat ? leadership.beats.lowerBound : start
    leadership.beats = firstBeatStart..<engine.log.endOffset
    leadership.needsBarrier = false
  }

  /// Copies the end of this leader's lease from the machine. A leader has no lease until its marker is committed.
  func refreshLease() {
    guard machine?.inPlace({ $0.isLeading }) == true else { return }
    // The end of the lease is cached because every read compares the current time with it.
    leadership.leaseEnd = machine?.inPlace { $0.committed == nil ? nil : $0.leaseEnd() } ?? .min
  }

  /// Returns the name of the member that follows on the connection `id`, or nil if that replica is not a member.
  func memberName(_ id: Int) -> MemberName? {
    if let name = leadership.members[id] { return name }
    guard plants.has(.countsObservers) else { return nil }
    return machine?.membership.names.last { $0 != configuration.own }
  }

  /// Called when the connection `id` becomes a replica of this leader. If the replica is not a member, this logs a
  /// warning, once for each address and for fewer than 64 addresses in all.
  func noteReplica(_ id: Int, replica: DownstreamMachine.Replica) {
    guard leadership.members[id] == nil, !configuration.isWatched else { return }
    // The limit bounds both the log and the set.
    guard refusals.notedReplicas.count < 63, refusals.notedReplicas.insert(replica.shownAddress).inserted else {
      return
    }
    log(
      .warning,
      """
      Replica \(replica.name) has not introduced itself as a member of the quorum: it is served, and counts for \
      nothing.
      """
    )
  }

  /// Returns how many milliseconds a client may wait for the quorum or for the leader. This is the configured timeout,
  /// extended by the recent time in which a member was busy.
  func timeout(at clock: Int64) -> Int64 { busyTime.stretch(configuration.timeoutMilliseconds, now: clock) }

  /// Returns whether a large write is on its way to the quorum, and extends the timeouts if so. Called at each tick on
  /// a leader or a connected follower.
  ///
  /// - Parameter arriving: The size in bytes of the command or transaction that is still arriving from the leader.
  func noteBacklog(arriving: Int) -> Bool {
    let uncommittedInLog: Int64 = point.settled < 0 ? 0 : engine.log.endOffset - point.settled
    return busyTime.note(uncommittedBytes: uncommittedInLog + Int64(arriving), now: steadyTime)
  }

  /// Returns for how many milliseconds after the end of its lease a leader still accepts the embedding program's
  /// writes. Recent time in which a member was busy extends this period.
  func grace(at clock: Int64) -> Int64 { busyTime.stretch(configuration.graceMilliseconds, now: clock) }

  /// Returns the time on the steady clock at which the quorum next needs `NodeCore.advanceQuorum`, or nil if no timer
  /// is running.
  ///
  /// - Parameter oldestHeld: The time since which the oldest held reply has been waiting, if any reply is held.
  func nextDeadline(oldestHeld: Int64?, leads: Bool) -> Int64? {
    guard hasStarted else { return nil }
    var next: Int64? = machine?.inPlace { $0.nextDeadline }
    let clock: Int64 = steadyTime
    if let oldest = oldestHeld, leads { next = min(next ?? .max, oldest + timeout(at: clock)) }
    if let time: Int64 = readLease.reportTime { next = min(next ?? .max, time) }
    if leadership.needsBarrier { next = min(next ?? .max, clock + 1) }
    // When the lease and its grace period have ended, the node must wake up to start refusing the program's writes.
    let leaseEnd: Int64 = leadership.leaseEnd
    let hasFiniteLease: Bool = leads && leaseEnd != .max
    if hasFiniteLease, !engine.gates.contains(.noLease) {
      next = min(next ?? .max, max(leaseEnd + grace(at: clock), clock))
    }
    return next
  }

  /// Records and logs that this node has stopped leading while `count` replies were still waiting for the quorum. The
  /// clients of those replies will get an error.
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

  /// Records that `count` held replies have timed out while waiting for the quorum. Logs a warning at most once a
  /// minute.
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

  /// Records the commit offset that the leader has reported in a beat or a heartbeat. Only a heartbeat also reports
  /// `leaseEnd`.
  func takeReport(committed: Int64, leaseEnd: Int64? = nil) {
    following.note(committed: committed, after: point.committed, leaseEnd: leaseEnd)
    point.takeReport(committed)
  }

  /// Sends the handshake command that tells the primary this member's name and promise.
  ///
  /// - Parameter source: Who has named that primary, which matters only in a group that sentinels watch.
  func introduce(on link: Int, source: SentinelWatch.Source) {
    guard let machine else { return }
    var words: [String] = ["REPLCONF", "tern-member", configuration.own, "promise", "\(machine.promise.epoch)"]
    // A former fixed list comes from the configuration, and may differ between nodes. So the leader compares it with
    // its own list.
    let membership: QuorumMembership = machine.membership
    if configuration.isWatched {
      words += ["watched", source.rawValue]
    } else if membership.version == .configured, !membership.names.isEmpty {
      words += ["list", "\(membership.copies)", membership.names.joined(separator: ",")]
    }
    sendToPrimary(words, on: link)
  }

  /// Sends `REPLCONF ACK` with the log offset that this member can vouch for. The acknowledgement also grants the
  /// leader a lease.
  ///
  /// - Parameters:
  ///   - applied: The offset up to which this node has applied the primary's stream.
  ///   - synced: The offset up to which the append-only file is synced to disk, if there is such a file.
  func acknowledge(_ applied: Int64, synced: Int64?, on link: Int) {
    guard hasStarted else { return }
    let clock: Int64 = steadyTime
    guard let vouched: Int64 = machine?.acknowledgement(now: clock) else { return }
    let offset: Int64 = min(vouched, applied)
    invariant(offset <= engine.log.endOffset, "a follower acknowledges only what is in its log")
    // If acknowledgements mean "on disk", the offset stays the same until the next sync, however much is applied. An
    // unchanged offset is repeated at most every 300 ms.
    let last: (offset: Int64, at: Int64) = following.lastAcknowledgement
    let awaitsDisk: Bool = configuration.acknowledgesDisk && offset == last.offset
    if awaitsDisk, clock - last.at < 300 { return }
    following.lastAcknowledgement = (offset: offset, at: clock)
    // The primary needs the synced offset (FACK) for WAITAOF. It is sent only if it has changed, which it has not for
    // most acknowledgements.
    guard let onDisk: Int64 = synced.map({ min($0, offset) }), (link, onDisk) != following.lastSynced else {
      return sendToPrimary(["REPLCONF", "ACK", "\(offset)"], on: link)
    }
    following.lastSynced = (link: link, offset: onDisk)
    sendToPrimary(["REPLCONF", "ACK", "\(offset)", "FACK", "\(onDisk)"], on: link)
  }

  private func sendToPrimary(_ words: [String], on link: Int) {
    effects.append(.sendPrimary(link: link, RESPCommand.encode(words: words)))
  }

  /// Appends the operator's next steps to `absence`, which explains why the cluster has no leader.
  static func addingRemedy(to absence: String) -> String {
    "\(absence). If instances are missing, start them or correct their addresses. TERN DOCTOR says more"
  }

  /// Updates the NOLEADER error with which this node refuses commands while it does not lead.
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
    let epoch: UInt64 = leader == nil ? 0 : machine?.epoch ?? 0
    // This method may run after any input from the leader, so it rebuilds the text only if the facts have changed.
    if let named = following.namedLeader {
      let isUnchanged: Bool = named.leader == leader && named.epoch == epoch && named.absence == absence
      if isUnchanged { return }
    }
    following.namedLeader = (leader: leader, epoch: epoch, absence: absence)
    engine.settings.leaderAbsence = absence.map { "this member has no leader: \(Self.addingRemedy(to: $0))" }
    if let explanation: String = engine.settings.leaderAbsence {
      engine.settings.notLeaderText = "NOLEADER \(explanation)"
      return
    }
    if configuration.isWatched, leader == nil {
      let situation: String = "this node takes no commands until the sentinels have chosen a primary"
      engine.settings.leaderAbsence = "\(situation). \(NodeStatus.wayOut)"
      engine.settings.notLeaderText = "NOLEADER \(situation). \(NodeStatus.wayOut)"
      return
    }
    let situation: String =
      leader.map { "it follows \($0.host):\($0.port) in epoch \(epoch)" } ?? "it waits for an election"
    engine.settings.notLeaderText =
      "NOLEADER this member is not the leader (\(situation)), and a failover may revert its data. "
      + "Ask the leader, try again after an election, or use CLIENT DURABILITY async"
  }

  // MARK: answers

  /// Completes the machine's answer to a fence (the request to promise a new epoch) with the facts that the machine
  /// does not know: the number of keys, the cluster's identity, and whether the cluster is known to have committed
  /// anything.
  func completed(_ answer: FenceAnswer) -> FenceAnswer {
    var answer: FenceAnswer = answer
    let userCount: Int = (engine.access.authority as? SharedUsers)?.snapshot?.entries.count ?? 0
    answer.keys = ancestry.isDiscarded ? 0 : Int64(keyCount + engine.definitionCount + userCount)
    answer.cluster = answer.position.historyEpoch > 0 ? ancestry.lineage?.cluster : nil
    // Only commits after the start of the lineage count, which excludes those that a single node made before other
    // members joined it.
    answer.knowsCommit = answer.cluster != nil && point.settled > ancestry.lineage?.firstOffset ?? .max
    return answer
  }

  /// Unblocks the session `id` with the reply that `body` writes. Does nothing if the session has closed.
  func answer(session id: Int64, body: (ReplyBuffer) -> Void) {
    if let session = engine.sessions[id] { engine.unblock(session, body) }
  }
}
