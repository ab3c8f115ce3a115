internal import TernEngine
package import TernQuorum
internal import TernReplication

/// Communication between members of a quorum: handshake, acknowledgements and markers, which are also stored in files.
extension NodeCore {
  // MARK: follower

  func welcomed(_ link: Int, _ epoch: UInt64, _ leaderEnd: Int64, _ lease: Int64, isLearner: Bool, _ lineage: Lineage?)
  {
    guard let quorum else { return }
    // The machine refuses a deposed leader.
    if epoch >= quorum.machine?.promise.epoch ?? 0, let objection = quorum.objection(toLeaderWith: lineage) {
      quorum.refusals.latest = objection
      updateGates()
      return perform(upstream.turnedAway(link: link, reason: objection, now: steadyTime))
    }
    let budget: MemoryBudget = memoryBudget
    quorum.following.pressure.linkBegan(budget, logEnd: engine.log.endOffset, leaderEnd: leaderEnd)
    let request = quorum.requests.open(for: .handshake(link: link))
    stepQuorum {
      $0.welcomed(epoch: epoch, leaderEnd: leaderEnd, leaseMilliseconds: lease, isLearner: isLearner, request: request)
    }
  }

  func metStranger(_ link: Int, _ reply: String) {
    guard let quorum else { return }
    let name = upstream.primary.map { "\($0.host):\($0.port)" } ?? "the primary"
    if case .follower(isElected: true) = role {
      // An elected leader supports epochs. Any other server at this address would replace our data.
      quorum.refusals.latest = "\(name) should lead but does not support epochs (\(reply)): it is not followed"
      return perform(upstream.turnedAway(link: link, reason: quorum.refusals.latest ?? "", now: steadyTime))
    }
    guard !data.isOnlyInFiles else {
      return perform(upstream.turnedAway(link: link, reason: "this member is loading", now: steadyTime))
    }
    followInMixedCompany("the primary \(name) does not support epochs (\(reply))")
    updateGates()
    perform(upstream.admitted(link: link, now: steadyTime))
  }

  /// More of the log is on disk.
  func acknowledgeFile() {
    guard inPlace(&upstream, { $0.isConnected }), !isMixed, case .following? = quorum?.machine?.role else { return }
    perform(upstream.acknowledgeNow(now: steadyTime))
  }

  // MARK: leader

  /// `REPLCONF ACK` was taken.
  func noteAcknowledgement(_ id: Int) {
    guard let name = quorum?.memberName(id), let replica = inPlace(&downstream, { $0.replica(id) }), replica.isOnline
    else { return }
    let offset = replica.acknowledged
    quorum?.machine?.note(received: offset, on: id)
    stepQuorum { $0.acknowledged(name, upTo: offset, now: steadyTime) }
  }

  // MARK: commands, after their batch

  func handleQuorumRequests() {
    guard let quorum, !quorum.requests.isExecuting, relay?.isSettling != true else { return }
    quorum.requests.isExecuting = true
    repeat {
      while !quorum.requests.commands.isEmpty {
        let (id, command, isAnswered) = quorum.requests.commands.removeFirst()
        guard let session = engine.sessions[id] else { continue }
        perform(command, session, isAnswered)
      }
      coordinate()
      settleRelay()
    } while !quorum.requests.commands.isEmpty
    quorum.requests.isExecuting = false
    reviewReadLease()
  }

  private func perform(_ command: QuorumRequests.Command, _ session: Session, _ isAnswered: Bool) {
    guard let quorum else { return }
    switch command {
    case .prepare, .fence, .promote, .follow:
      // The last save has begun. Later changes would be missing in it, and a promise that is not on disk would make the
      // shutdown unclean.
      guard !shutdown.isUnderWay else {
        return engine.unblock(session) { $0.error("ERR this member is shutting down") }
      }
    default: break
    }
    switch command {
    case .prepare(let epoch):
      let request = quorum.requests.open(for: .session(session.id))
      stepQuorum { $0.prepare(epoch, request: request) }
    case .fence(let epoch, let released):
      // A fence ends mixed company.
      if isMixed, epoch > quorum.machine?.promise.epoch ?? 0 {
        stepQuorum { _ in [.standDown(reason: "fenced by a sentinel of Tern's")] }
      }
      let request = quorum.requests.open(for: .session(session.id))
      stepQuorum { $0.fence(epoch, released: released, now: steadyTime, request: request) }
    case .promote(let epoch, let position, let boots):
      let request = quorum.requests.open(for: .session(session.id))
      stepQuorum {
        $0.promote(epoch, answered: position, boots: boots, isLoading: data.isOnlyInFiles, request: request)
      }
    case .follow(let epoch, let host, let port):
      let request = quorum.requests.open(for: .session(session.id))
      stepQuorum { $0.follow(epoch, host: host, port: port, request: request) }
    case .memberArrived(let name, let promise, let list):
      // In mixed company this node behaves like a Redis primary, so others may follow it.
      if let mixedCompany {
        return engine.unblock(session) { $0.error("ERR no epoch is led here. Mixed company: \(mixedCompany)") }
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
        engine.unblock(session) { $0.simple("TERN \(epoch) \(end) \(lease)" + (isLearner ? " learner" : "") + lineage) }
      case .refused(let text):
        quorum.refusals.latest = "\(name): \(text)"
        engine.unblock(session) { $0.error(text) }
      }
    case .order(let order): perform(order, answering(session))
    case .status: answerStatus(session)
    case .recover: recover(now: now, answering(session))
    case .discard:
      let isDiscarded: Bool = discardOwnData() || discardDifferingData()
      answering(session)(isDiscarded ? nil : "ERR this member has no alarm about its own data, and nothing to discard")
    case .replicaOf(let host, let port):
      let isSame = upstream.isReplica(of: host, port)
      followWithoutEpoch(host, port, session.address)
      if !isAnswered {
        engine.unblock(session) { $0.simple(isSame ? "OK Already connected to specified master" : "OK") }
      }
    case .replicaOfNobody:
      leadWithoutEpoch(session.address)
      if !isAnswered { engine.unblock(session) { $0.ok() } }
    }
  }

  /// The entry counts from when it is in the log.
  ///
  /// - Parameter completion: takes an error, or nil when the entry is committed
  func append(_ membership: QuorumMembership, _ completion: @escaping (String?) -> Void) {
    engine.effects.commit()
    afterCommands()
    engine.log.append(RESPCommand.encode("PUBLISH", QuorumNode.membersChannel, membership.text))
    log(
      .warning,
      """
      Members are now \(membership.names.joined(separator: " ")) (\(membership.copies) copies), version \
      \(membership.version)
      """
    )
    holding.wait(for: engine.log.endOffset, since: steadyTime) {
      if case .uncertain(let text) = $0 { completion(text) } else { completion(nil) }
    }
    stepQuorum { $0.membershipAppended(membership, end: engine.log.endOffset, now: steadyTime) }
    logGrew()
  }

  /// Answers a waiting session with an error or OK, if it is still open then.
  private func answering(_ session: Session) -> (String?) -> Void {
    { [unowned self, id = session.id] failure in
      quorum?.answer(session: id) { if let failure { $0.error(failure) } else { $0.ok() } }
    }
  }

  // MARK: markers

  /// A PUBLISH on a reserved channel, in the stream or in a file.
  func noteReserved(_ session: Session, _ channel: UnsafeRawBufferPointer, _ message: UnsafeRawBufferPointer) {
    guard let quorum else { return }
    if channel.elementsEqual(QuorumNode.beatChannel.utf8) {
      guard let committed = Decimal.parse(message) else { return }
      return session.gates.contains(.primaryLink)
        ? quorum.takeReport(committed: committed) : quorum.point.settle(upTo: committed)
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
      if session.gates.contains(.loader) {
        quorum.loaded.membership = membership
      } else if !isMixed {
        // The lease rests on a quorum of the former members. This change is not committed before all holders have it.
        endReadLease()
        stepQuorum { $0.membershipApplied(membership) }
      }
      return
    }
    guard channel.elementsEqual(QuorumNode.epochChannel.utf8) else { return }
    let words = String(decoding: message, as: UTF8.self).split(separator: " ").map(String.init)
    guard words.count >= 2, let epoch = UInt64(words[0]), epoch <= UInt64(Int64.max) else { return }
    quorum.ancestry.noteMarker(
      of: epoch, ReplicationID(words[1]), words.count > 2 && !isMixed ? Lineage(words[2]) : nil)
    if session.gates.contains(.loader) {
      quorum.loaded.epoch = epoch
      quorum.loaded.replid = words[1]
    } else if !isMixed {
      quorum.markers.note(epochBefore: quorum.historyEpoch)
      stepQuorum {
        $0.markerApplied(epoch)
        return []
      }
    }
  }

  package func noteQuorumField(_ name: String, _ value: [UInt8]) {
    if name == UserTable.fieldName { users?.noteStored(value) } else { quorum?.noteField(name, value) }
  }

  /// The append-only file was loaded. Its base is at `start`, and it ends at `offset`.
  package func adoptLoggedHistory(epoch: UInt64, id: String, start: Int64, offset: Int64, streamDatabase: Int) {
    aof.rewriting.baseOffset = start
    guard let quorum, quorum.machine == nil, offset >= 0 else {
      return adoptSavedHistory(id: id, offset: offset, streamDatabase: streamDatabase)
    }
    quorum.loaded.isPositionKnown = true
    // A marker in the file is at least as new as this line.
    if quorum.loaded.replid == nil { quorum.loaded.epoch = epoch }
    adoptSavedHistory(id: quorum.loaded.replid ?? id, offset: offset, streamDatabase: streamDatabase)
  }

  // MARK: lost data

  /// The identity of the cluster that the data are from.
  package var clusterID: String? { quorum?.ancestry.lineage?.cluster }

  /// The log was once on disk up to here. If the loaded data end before that, they are from another time or another
  /// member.
  package func noteSealed(_ position: QuorumPosition) { quorum?.loaded.sealed = position }

  /// `TERN DISCARD`. Returns false if there is no alarm.
  func discardOwnData() -> Bool {
    guard let quorum, quorum.alarm != nil else { return false }
    log(.warning, "TERN DISCARD: this member's data will be replaced by its leader's")
    quorum.adopt(Ancestry())
    stepQuorum { $0.leaveHistory("its data were discarded") }
    coordination?.nextStep = .min
    return true
  }

  /// `TERN RECOVER`: one member continues the cluster alone, after the majority is lost for good.
  ///
  /// - Parameter completion: takes an error, or nil when this member leads; called under the lock
  package func recover(now: Int64, _ completion: @escaping (String?) -> Void) {
    setTime(now)
    do throws(CommandError) { _ = try status.recoveryReport() } catch { return completion(error.line) }
    guard let quorum, let machine = quorum.machine else { return }
    let request: QuorumRequest = quorum.requests.open(for: .recovery(completion))
    let epoch: UInt64 = min(machine.promise.epoch + Lineage.recoveryEpochs, UInt64(Int64.max))
    stepQuorum { $0.fence(epoch, now: steadyTime, request: request) }
    afterEvent()
  }

  /// The fence of a recovery is on disk.
  func leadAlone(_ answer: FenceAnswer, _ completion: @escaping (String?) -> Void) {
    guard let quorum, let epoch = quorum.machine?.promise.epoch else { return }
    // A stand-by may be all that is left.
    if quorum.machine?.isMember == false { quorum.machine?.joinForRecovery() }
    stepQuorum {
      $0.promote(epoch, answered: answer.position, boots: answer.boots, isLoading: data.isOnlyInFiles, request: 0)
    }
    guard leads else { return completion("ERR this member could not be promoted; try again") }
    log(.warning, "TERN RECOVER: this member continues the cluster alone. Writes that only the others had are lost.")
    let version: QuorumMembership.Version = .init(epoch: epoch, number: answer.membership.version.number + 1)
    append(QuorumMembership(version: version, names: [quorum.configuration.own], copies: 1), completion)
  }
}
