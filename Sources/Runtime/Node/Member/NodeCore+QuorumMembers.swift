internal import TernEngine
package import TernQuorum
internal import TernReplication

/// Handles what the members of a quorum say to each other: the handshake, acknowledgements, election commands, and the
/// internal log entries that are also read back from files. It also carries out `TERN DISCARD` and `TERN RECOVER`.
/// Everything here runs under the node's lock.
///
/// A member's *promise* is the highest epoch that it has agreed to, which it stores on disk. A *fence* is the request
/// to promise a new epoch. A *marker* is the first log entry of an epoch.
extension NodeCore {
  // MARK: follower

  /// Handles a leader's acceptance of this member's handshake. The member follows unless that would destroy
  /// acknowledged writes, or the leader's epoch is lower than the member's promise.
  func welcomed(
    on link: Int, epoch: UInt64, leaderEnd: Int64, leaseMilliseconds: Int64, isLearner: Bool, lineage: Lineage?
  ) {
    guard let quorum else { return }
    // A deposed leader must not raise the alarm, so its lineage is not examined. The machine refuses that leader below.
    let isDeposed: Bool = epoch < (quorum.machine?.promise.epoch ?? 0)
    if !isDeposed, let objection = quorum.objection(toLeaderWith: lineage) {
      quorum.refusals.latest = objection
      updateGates()
      return perform(upstream.turnedAway(link: link, reason: objection, now: steadyTime))
    }
    let budget: MemoryBudget = memoryBudget
    quorum.following.pressure.linkBegan(budget, logEnd: engine.log.endOffset, leaderEnd: leaderEnd)
    let request: QuorumRequest = quorum.requests.open(for: .handshake(link: link))
    stepQuorum {
      $0.welcomed(
        epoch: epoch, leaderEnd: leaderEnd, leaseMilliseconds: leaseMilliseconds, isLearner: isLearner, request: request
      )
    }
  }

  /// Handles a primary whose `reply` to the handshake shows that it does not support epochs.
  func metStranger(on link: Int, reply: String) {
    guard let quorum else { return }
    let name: String = upstream.primary.map { "\($0.host):\($0.port)" } ?? "the primary"
    if isWatchedMember { return metPlainPrimary(named: name, on: link, reply: reply) }
    // An elected leader always supports epochs, so another server must have taken over its address. Following that
    // server would replace this member's data (rule 11).
    let reason: String = "\(name) should lead but does not support epochs (\(reply)): it is not followed"
    quorum.refusals.latest = reason
    perform(upstream.turnedAway(link: link, reason: reason, now: steadyTime))
  }

  /// Refuses to follow a leader of a release before 0.7.0, whose protocol this member does not support.
  func refuseOutdatedLeader(on link: Int) {
    let reason: String = TernVersion.refusal(of: "the leader", by: "this member")
    quorum?.refusals.latest = reason
    perform(upstream.turnedAway(link: link, reason: reason, now: steadyTime))
  }

  /// Sends an acknowledgement to the leader at once, if this node follows an epoch. Called when more of the log has
  /// reached the disk, and for the first acknowledgement on a new link.
  func acknowledgeFile() {
    let hasLinkToLeader: Bool = inPlace(&upstream, { $0.isConnected })
    guard hasLinkToLeader, case .following? = quorum?.machine?.role else { return }
    perform(upstream.acknowledgeNow(now: steadyTime))
  }

  // MARK: leader

  /// Passes the offset that the replica `id` has just acknowledged with `REPLCONF ACK` to the quorum machine. Replicas
  /// that are not members, or are not online yet, are ignored.
  func noteAcknowledgement(_ id: Int) {
    guard let name: MemberName = quorum?.memberName(id) else { return }
    guard let replica = inPlace(&downstream, { $0.replica(id) }), replica.isOnline else { return }
    let offset: Int64 = replica.acknowledged
    quorum?.machine?.note(received: offset, on: id)
    stepQuorum { $0.acknowledged(name, upTo: offset, now: steadyTime) }
  }

  // MARK: commands, after their batch

  /// Executes the quorum commands that were queued during a batch of client commands, and then lets the coordinator and
  /// the relay act. Called at the end of each event.
  func handleQuorumRequests() {
    guard let quorum else { return }
    let isNestedCall: Bool = quorum.requests.isExecuting || relay?.isSettling == true
    guard !isNestedCall else { return }
    quorum.requests.isExecuting = true
    repeat {
      while !quorum.requests.commands.isEmpty {
        let (id, command, isAnswered) = quorum.requests.commands.removeFirst()
        guard let session = engine.sessions[id] else { continue }
        perform(command, from: session, isAnswered: isAnswered)
      }
      coordinate()
      settleRelay()
    } while !quorum.requests.commands.isEmpty
    quorum.requests.isExecuting = false
    reviewReadLease()
  }

  private func perform(_ command: QuorumRequests.Command, from session: Session, isAnswered: Bool) {
    guard let quorum else { return }
    switch command {
    case .prepare, .fence, .promote, .follow, .record, .prepareRenewal, .renew:
      guard quorum.machine?.isLeaving != true else {
        return engine.unblock(session) { $0.error("ERR this node is leaving its quorum") }
      }
      // Election commands are refused once the final save has begun. Later changes would be missing from that save, and
      // a new promise that had not reached the disk would make the shutdown unclean.
      guard !shutdown.isUnderWay else {
        return engine.unblock(session) { $0.error("ERR this member is shutting down") }
      }
    default: break
    }
    switch command {
    case .prepare(let epoch):
      let request: QuorumRequest = quorum.requests.open(for: .session(session.id))
      stepQuorum { $0.prepare(epoch, request: request) }
    case .fence(let epoch, let released):
      let request: QuorumRequest = quorum.requests.open(for: .session(session.id))
      stepQuorum { $0.fence(epoch, released: released, now: steadyTime, request: request) }
    case .promote(let epoch, let position, let boots, let members):
      let request: QuorumRequest = quorum.requests.open(for: .session(session.id))
      stepQuorum {
        $0.promote(
          epoch, answered: position, boots: boots, members: members, isLoading: data.isOnlyInFiles, request: request)
      }
    case .record(let winner):
      let request: QuorumRequest = quorum.requests.open(for: .session(session.id))
      stepQuorum { $0.record(winner, request: request) }
    case .prepareRenewal(let epoch):
      let request: QuorumRequest = quorum.requests.open(for: .session(session.id))
      stepQuorum { $0.prepareRenewal(epoch, request: request) }
    case .renew(let epoch):
      engine.effects.commit()
      holdNewOutput()
      let request: QuorumRequest = quorum.requests.open(for: .session(session.id))
      stepQuorum { $0.renew(epoch, request: request) }
    case .unwatched: beginDeparture(.primary(reason: "no sentinel watches it any more"))
    case .follow(let epoch, let host, let port):
      let request: QuorumRequest = quorum.requests.open(for: .session(session.id))
      stepQuorum { $0.follow(epoch, host: host, port: port, request: request) }
    case .memberArrived(let name, let promise, let list):
      guard downstream.isSupportedMember(Int(session.id)) else {
        let reason: String = TernVersion.refusal(of: "the member \(printable(name.utf8))", by: "its leader")
        quorum.refusals.latest = reason
        return engine.unblock(session) { $0.error("NOMEMBER \(reason)") }
      }
      quorum.machine?.forgetLearners(besides: Set(quorum.leadership.members.values))
      var hello = QuorumMachine.Hello.refused("NOLEADER this member does not lead an epoch")
      stepQuorum {
        let (answer, actions) = $0.memberArrived(name, promise: promise, list: list)
        hello = answer
        return actions
      }
      switch hello {
      case .welcome(let epoch, let end, let lease, let isLearner):
        quorum.leadership.members[Int(session.id)] = name
        downstream.noteMember(name, on: Int(session.id))
        if users != nil { downstream.entitleToUsers(Int(session.id)) }
        let lineage: String = quorum.ancestry.lineage.map { " lineage=\($0.text)" } ?? ""
        let learner: String = isLearner ? " learner" : ""
        let welcome: String = "TERN \(epoch) \(end) \(lease)\(learner)\(lineage) release=\(TernVersion.current)"
        engine.unblock(session) { $0.simple(welcome) }
      case .refused(let text):
        quorum.refusals.latest = "\(name): \(text)"
        engine.unblock(session) { $0.error(text) }
      }
    case .order(let order): perform(order, completion: completion(answering: session))
    case .status: answerStatus(session)
    case .recover: recover(now: now, completion: completion(answering: session))
    case .discard:
      let isDiscarded: Bool = discardOwnData() || discardDifferingData()
      let answer: (String?) -> Void = completion(answering: session)
      answer(isDiscarded ? nil : "ERR this member has no alarm about its own data, and nothing to discard")
    case .replicaOf(let host, let port):
      let isSame: Bool = upstream.isReplica(of: host, port)
      followWithoutEpoch(host, port, session.address)
      if !isAnswered {
        engine.unblock(session) { $0.simple(isSame ? "OK Already connected to specified master" : "OK") }
      }
    case .replicaOfNobody: leadWithoutSentinels(for: session, isAnswered: isAnswered)
    }
  }

  /// Appends a new list of members to the log. The list takes effect as soon as it is appended, before it is committed
  /// (rule 9).
  ///
  /// - Parameter completion: Receives an error, or nil once the entry is committed.
  func append(_ membership: QuorumMembership, completion: @escaping (String?) -> Void) {
    engine.effects.commit()
    afterCommands()
    engine.log.append(RESPCommand.encode("PUBLISH", QuorumNode.membersChannel, membership.text))
    if membership.sets.count < 2 {
      let nodes: KnownNodes = quorum?.machine?.promise.watch?.nodes ?? KnownNodes()
      let names: String = membership.names.map(nodes.describe).joined(separator: " ")
      log(
        isWatchedMember ? .notice : .warning,
        "Members are now \(names) (\(membership.copies) copies), version \(membership.version)")
    }
    holding.wait(for: engine.log.endOffset, since: steadyTime) {
      if case .uncertain(let text) = $0 {
        completion(text)
      } else {
        completion(nil)
      }
    }
    stepQuorum { $0.membershipAppended(membership, end: engine.log.endOffset, now: steadyTime) }
    logGrew()
  }

  /// Returns a completion that answers the blocked session with the given error, or with OK for nil. The completion
  /// does nothing if the session has closed by then.
  private func completion(answering session: Session) -> (String?) -> Void {
    { [unowned self, id = session.id] failure in
      quorum?.answer(session: id) { reply in
        if let failure {
          reply.error(failure)
        } else {
          reply.ok()
        }
      }
    }
  }

  // MARK: markers

  /// Handles an internal log entry, which is a PUBLISH on one of Tern's reserved channels. The entry comes either from
  /// the leader's replication stream or from a file that is being loaded.
  func noteReserved(_ session: Session, channel: UnsafeRawBufferPointer, message: UnsafeRawBufferPointer) {
    guard let quorum else { return }
    if channel.elementsEqual(QuorumNode.beatChannel.utf8) {
      guard let committed = Decimal.parse(message) else { return }
      if session.gates.contains(.primaryLink) {
        quorum.takeReport(committed: committed)
      } else {
        quorum.point.settle(upTo: committed)
      }
      return
    }
    if channel.elementsEqual(Relay.writerChannel.utf8) { return relay?.follower.noteWriter(message) ?? () }
    if channel.elementsEqual(UserChange.channel.utf8) { return users?.noteEntry(message, from: session) ?? () }
    if channel.elementsEqual(WriteSignature.receiptChannel.utf8) {
      return relay?.lostReplies.noteReceipt(message) ?? ()
    }
    if channel.elementsEqual(Self.timeChannel.utf8) {
      if !configuration.backup.directory.isEmpty { noteStamp(message) }
      return
    }
    if channel.elementsEqual(QuorumNode.membersChannel.utf8) {
      guard let membership = QuorumMembership(text: String(decoding: message, as: UTF8.self)) else { return }
      return note(membership, from: session)
    }
    guard channel.elementsEqual(QuorumNode.epochChannel.utf8) else { return }
    // The text of a marker is `<epoch> <replication id>`, optionally followed by the lineage. In a group that
    // sentinels watch, the members follow that.
    let words: [String] = String(decoding: message, as: UTF8.self).split(separator: " ").map(String.init)
    guard words.count >= 2 else { return }
    guard let epoch = UInt64(words[0]), epoch <= UInt64(Int64.max) else { return }
    let lineage: Lineage? = words.count > 2 ? Lineage(words[2]) : nil
    quorum.ancestry.noteMarker(of: epoch, replid: ReplicationID(words[1]), lineage: lineage)
    if let members = QuorumMembership(text: words.dropFirst(3).joined(separator: " ")) {
      note(members, from: session)
    } else if session.gates.contains(.loader), quorum.loaded.membership?.sets.isEmpty == false {
      quorum.loaded.membership = nil
    }
    if session.gates.contains(.loader) {
      quorum.loaded.epoch = epoch
      quorum.loaded.replid = words[1]
    } else {
      quorum.markers.note(epochBefore: quorum.historyEpoch)
      stepQuorum {
        $0.markerApplied(epoch)
        return []
      }
    }
  }

  /// Adopts the members that a log entry names.
  private func note(_ membership: QuorumMembership, from session: Session) {
    if session.gates.contains(.loader) {
      quorum?.loaded.membership = membership
    } else {
      // This follower's read lease depends on a quorum of the previous members, so the follower returns it. That is
      // early enough, because the change is not committed until all lease holders have received it (rule 19).
      endReadLease()
      stepQuorum { $0.membershipApplied(membership) }
    }
  }

  /// Records an auxiliary field of an RDB file that is being loaded, if it concerns other nodes or shared users.
  package func noteQuorumField(_ name: String, value: [UInt8]) {
    if name == UserTable.fieldName {
      users?.noteStored(value)
    } else if name == FormerHistory.fieldName {
      persistence.loaded.ancestors = FormerHistory.list(from: String(decoding: value, as: UTF8.self))
    } else {
      quorum?.noteField(name, value: value)
    }
  }

  /// Adopts the replication history that the append-only file records, after that file has been loaded. The file's base
  /// snapshot corresponds to the log offset `start`, and the file ends at `offset`.
  package func adoptLoggedHistory(epoch: UInt64, id: String, start: Int64, offset: Int64, streamDatabase: Int) {
    aof.rewriting.baseOffset = start
    let isStartingAtKnownOffset: Bool = quorum?.machine == nil && offset >= 0
    guard let quorum, isStartingAtKnownOffset else {
      return adoptSavedHistory(id: id, offset: offset, streamDatabase: streamDatabase)
    }
    quorum.loaded.isPositionKnown = true
    // `epoch` comes from an annotation in the file. A marker in the loaded log is at least as new as that annotation,
    // so the marker's epoch takes precedence.
    if quorum.loaded.replid == nil { quorum.loaded.epoch = epoch }
    adoptSavedHistory(id: quorum.loaded.replid ?? id, offset: offset, streamDatabase: streamDatabase)
  }

  // MARK: lost data

  /// The id of the cluster that this member's data come from, or nil if they belong to no cluster yet.
  package var clusterID: String? { quorum?.ancestry.lineage?.cluster }

  /// Records that this member's log on disk once reached `position`. If the loaded data end before that position, the
  /// files are outdated or come from another member, so this member has lost data.
  package func noteSealed(_ position: QuorumPosition) { quorum?.loaded.sealed = position }

  /// Carries out `TERN DISCARD`: the member stops protecting its own data, so that its leader's data can replace them.
  /// Returns false, and does nothing, if the member has raised no alarm.
  func discardOwnData() -> Bool {
    guard let quorum, quorum.alarm != nil else { return false }
    giveUpData(because: "TERN DISCARD: this member's data will be replaced by its leader's")
    return true
  }

  /// Makes this member count as empty. Its data stay in memory and on disk until a full sync sets them aside.
  func giveUpData(because message: String) {
    guard let quorum else { return }
    log(.warning, message)
    quorum.adopt(Ancestry())
    quorum.ancestry.isDiscarded = true
    quorum.outsideDigest = nil
    stepQuorum { $0.leaveHistory("its data were discarded") }
    coordination?.nextStep = .min
  }

  /// Carries out `TERN RECOVER`, by which one member continues the cluster alone after the majority is lost for good.
  /// The member first fences itself into a much higher epoch (rule 12), and `leadAlone` then completes the recovery.
  ///
  /// - Parameter completion: Receives an error, or nil once this member leads. It is called under the node's lock.
  package func recover(now: Int64, completion: @escaping (String?) -> Void) {
    setTime(now)
    do throws(CommandError) {
      // The report is not needed, but making it throws if a recovery is not allowed.
      _ = try status.recoveryReport()
    } catch {
      return completion(error.line)
    }
    guard let quorum, let machine = quorum.machine else { return }
    let request: QuorumRequest = quorum.requests.open(for: .recovery(completion))
    let epoch: UInt64 = min(machine.promise.epoch + Lineage.recoveryEpochs, UInt64(Int64.max))
    stepQuorum { $0.fence(epoch, now: steadyTime, request: request) }
    afterEvent()
  }

  /// Completes a recovery once its new promise is on disk: promotes this member, and makes it the cluster's only
  /// member.
  func leadAlone(_ answer: FenceAnswer, completion: @escaping (String?) -> Void) {
    guard let quorum, let epoch = quorum.machine?.promise.epoch else { return }
    // The only surviving node may be a stand-by, which is not a voter. It must become a voter before it can be
    // promoted.
    if quorum.machine?.isMember == false { quorum.machine?.joinForRecovery() }
    stepQuorum {
      $0.promote(epoch, answered: answer.position, boots: answer.boots, isLoading: data.isOnlyInFiles, request: 0)
    }
    guard leads else { return completion("ERR this member could not be promoted; try again") }
    log(.warning, "TERN RECOVER: this member continues the cluster alone. Writes that only the others had are lost.")
    // A recovery chooses this member's data, which ends any dispute about them.
    quorum.comparison.findings = ComparisonFindings()
    applyFindings()
    let version: QuorumMembership.Version = .init(epoch: epoch, number: answer.membership.version.number + 1)
    append(QuorumMembership(version: version, names: [quorum.configuration.own], copies: 1), completion: completion)
  }
}
