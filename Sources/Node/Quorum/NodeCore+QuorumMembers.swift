internal import TernEngine
import TernQuorum
internal import TernReplication

/// Communication between members of a quorum: handshake, acknowledgements and markers, which are also stored in files.
extension NodeCore {
  // MARK: follower

  func introduceToLeader(_ link: Int) {
    guard let quorum, let machine = quorum.machine else { return }
    var words = ["REPLCONF", "tern-member", quorum.configuration.own, "promise", "\(machine.promise.epoch)"]
    // A configured list may differ between members, so the leader must compare it with its own.
    let membership = machine.membership
    if membership.version == .configured, !membership.names.isEmpty {
      words += ["list", "\(membership.copies)", membership.names.joined(separator: ",")]
    }
    sendToPrimary(link, words)
  }

  func welcomed(_ link: Int, _ epoch: UInt64, _ leaderEnd: Int64, _ lease: Int64, isLearner: Bool, _ lineage: Lineage?) {
    guard let quorum else { return }
    // The machine refuses a deposed leader.
    if epoch >= quorum.machine?.promise.epoch ?? 0, let objection = objection(toLeaderWith: lineage) {
      quorum.refusals.latest = objection
      return perform(upstream.turnedAway(link: link, reason: objection, now: steadyTime), Self.noBytes)
    }
    let request = quorum.requests.open(for: .handshake(link: link))
    obey { $0.welcomed(epoch: epoch, leaderEnd: leaderEnd, leaseMilliseconds: lease, isLearner: isLearner, request: request) }
  }

  func metStranger(_ link: Int, _ reply: String) {
    guard let quorum else { return }
    let name = upstream.primary.map { "\($0.host):\($0.port)" } ?? "the primary"
    if case .follower(isElected: true) = role {
      // An elected leader supports epochs. Any other server at this address would replace our data.
      quorum.refusals.latest = "\(name) should lead but does not support epochs (\(reply)): it is not followed"
      return perform(upstream.turnedAway(link: link, reason: quorum.refusals.latest ?? "", now: steadyTime), Self.noBytes)
    }
    followInMixedCompany("the primary \(name) does not support epochs (\(reply))")
    updateGates()
    perform(upstream.admitted(link: link, now: steadyTime), Self.noBytes)
  }

  /// Acknowledges to the primary what this node guarantees, which also grants a lease.
  func acknowledge(_ link: Int, _ applied: Int64) {
    guard let quorum, quorum.machine != nil else { return }
    guard !isMixed else { return sendToPrimary(link, "REPLCONF", "ACK", "\(applied)") }
    let clock = steadyTime
    guard let vouched = quorum.machine?.acknowledgement(now: clock) else { return }
    let offset = min(vouched, applied)
    // Until the disk has finished, applying more data changes nothing.
    let last = quorum.following.lastAcknowledgement
    if quorum.configuration.acknowledgesDisk, offset == last.offset, clock - last.at < 300 { return }
    quorum.following.lastAcknowledgement = (offset, clock)
    sendToPrimary(link, "REPLCONF", "ACK", "\(offset)")
  }

  /// `appendfsync always`: more of the log is on the disk.
  func acknowledgeSynced() {
    guard let quorum, quorum.configuration.acknowledgesDisk, upstream.isConnected, !isMixed,
      case .following? = quorum.machine?.role
    else { return }
    perform(upstream.acknowledgeNow(now: steadyTime), Self.noBytes)
  }

  private func sendToPrimary(_ link: Int, _ words: String...) { sendToPrimary(link, words) }

  private func sendToPrimary(_ link: Int, _ words: [String]) {
    effects.append(.sendPrimary(link: link, RESPCommand.encode(words.map { Array($0.utf8) })))
  }

  // MARK: leader

  /// `REPLCONF ACK` was taken.
  func noteAcknowledgement(_ id: Int) {
    guard let name = memberName(id), let replica = downstream.replica(id), replica.isOnline else { return }
    let offset = replica.acknowledged
    obey { $0.acknowledged(name, offset, now: steadyTime) }
  }

  private func memberName(_ id: Int) -> MemberName? {
    guard let quorum else { return nil }
    if let name = quorum.leadership.members[id] { return name }
    guard quorum.plants.has(.countsObservers) else { return nil }
    return quorum.machine?.membership.names.last { $0 != quorum.configuration.own }
  }

  /// A connection has become a replica.
  func noteReplica(_ id: Int) {
    guard let quorum, leads, quorum.leadership.members[id] == nil, let replica = downstream.replica(id),
      quorum.refusals.notedReplicas.insert(replica.shownAddress).inserted, quorum.refusals.notedReplicas.count < 64
    else { return }
    log(.warning, "Replica \(replica.name) has not introduced itself as a member of the quorum: it is served, and counts for nothing.")
  }

  // MARK: commands, after their batch

  func obeyQuorumRequests() {
    guard let quorum, !quorum.requests.isExecuting, relay?.isSettling != true else { return }
    quorum.requests.isExecuting = true
    repeat {
      while !quorum.requests.commands.isEmpty {
        let (id, command, isAnswered) = quorum.requests.commands.removeFirst()
        guard let session = engine.sessions[id] else { continue }
        obey(command, session, isAnswered)
      }
      coordinate()
      settleRelay()
    } while !quorum.requests.commands.isEmpty
    quorum.requests.isExecuting = false
  }

  private func obey(_ command: QuorumRequests.Command, _ session: Session, _ isAnswered: Bool) {
    guard let quorum else { return }
    switch command {
    case .prepare, .fence, .promote, .follow:
      // The last save has begun. Later changes would be missing in it, and a promise that is not on disk would make the shutdown unclean.
      guard !shutdown.isUnderWay else { return engine.unblock(session) { $0.error("ERR this member is shutting down") } }
    default: break
    }
    switch command {
    case .prepare(let epoch):
      let request = quorum.requests.open(for: .session(session.id))
      obey { $0.prepare(epoch, request: request) }
    case .fence(let epoch, let released):
      if isMixed, epoch > quorum.machine?.promise.epoch ?? 0 { leaveStrangers() }
      let request = quorum.requests.open(for: .session(session.id))
      obey { $0.fence(epoch, released: released, now: steadyTime, request: request) }
    case .promote(let epoch, let position, let boots):
      let request = quorum.requests.open(for: .session(session.id))
      obey { $0.promote(epoch, position, boots: boots, request: request) }
    case .follow(let epoch, let host, let port):
      let request = quorum.requests.open(for: .session(session.id))
      obey { $0.follow(epoch, host: host, port: port, request: request) }
    case .memberArrived(let name, let promise, let list):
      // In mixed company this node behaves like a Redis primary, so others may follow it.
      if let mixedCompany {
        return engine.unblock(session) { $0.error("ERR no epoch is led here. Mixed company: \(mixedCompany)") }
      }
      quorum.machine?.forgetLearners(besides: Set(quorum.leadership.members.values))
      var hello = QuorumMachine.Hello.refused("NOLEADER this member does not lead an epoch")
      obey {
        let (answer, actions) = $0.memberArrived(name, promise: promise, list: list)
        hello = answer
        return actions
      }
      switch hello {
      case .welcome(let epoch, let end, let lease, let isLearner):
        quorum.leadership.members[Int(session.id)] = name
        let lineage: String = quorum.ancestry.lineage.map { " lineage=\($0.text)" } ?? ""
        engine.unblock(session) { $0.simple("TERN \(epoch) \(end) \(lease)" + (isLearner ? " learner" : "") + lineage) }
      case .refused(let text):
        quorum.refusals.latest = "\(name): \(text)"
        engine.unblock(session) { $0.error(text) }
      }
    case .order(let order): obey(order, answering(session))
    case .status: answerStatus(session)
    case .recover: recover(now: now, answering(session))
    case .discard: answering(session)(discardOwnData() ? nil : "ERR this member has no alarm, and nothing to discard")
    case .replicaOf(let host, let port):
      let isSame = upstream.isReplica(of: host, port)
      followWithoutEpoch(host, port, session.address)
      if !isAnswered { engine.unblock(session) { $0.simple(isSame ? "OK Already connected to specified master" : "OK") } }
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
    if engine.log.endOffset != downstream.logEnd { logGrew() }
    engine.log.append(RESPCommand.encode("PUBLISH", Self.membersChannel, membership.text))
    log(.warning, "Members are now \(membership.names.joined(separator: " ")) (\(membership.copies) copies), version \(membership.version)")
    holding.queue.append(
      .write { outcome in
        switch outcome {
        case .durable: completion(nil)
        case .uncertain(let text): completion(text)
        }
      }, offset: engine.log.endOffset, since: steadyTime)
    obey { $0.membershipAppended(membership, end: engine.log.endOffset, now: steadyTime) }
    logGrew()
  }

  /// Answers a waiting session with an error or OK, if it is still open then.
  private func answering(_ session: Session) -> (String?) -> Void {
    { [unowned self, id = session.id] failure in
      guard let session = engine.sessions[id] else { return }
      engine.unblock(session) { if let failure { $0.error(failure) } else { $0.ok() } }
    }
  }

  /// A fence ends mixed company.
  private func leaveStrangers() { obey { _ in [.standDown(reason: "fenced by a sentinel of Tern's")] } }

  // MARK: markers

  /// A PUBLISH on a reserved channel, in the stream or in a file.
  func noteReserved(_ session: Session, _ channel: UnsafeRawBufferPointer, _ message: UnsafeRawBufferPointer) {
    guard let quorum else { return }
    if channel.elementsEqual(Self.beatChannel.utf8) {
      guard let committed = Decimal.parse(message) else { return }
      if session.gates.contains(.primaryLink) { quorum.following.knownCommit = committed }
      quorum.ancestry.committed = max(quorum.ancestry.committed, committed)
      return
    }
    if channel.elementsEqual(Self.timeChannel.utf8) { return noteStamp(message) }
    if channel.elementsEqual(Self.checkChannel.utf8), session.gates.contains(.primaryLink) {
      return noteCheckMessage(String(decoding: message, as: UTF8.self))
    }
    if channel.elementsEqual(Self.membersChannel.utf8) {
      guard let membership = QuorumMembership(text: String(decoding: message, as: UTF8.self)) else { return }
      if session.gates.contains(.loader) {
        quorum.loaded.membership = membership
      } else if !isMixed {
        obey { $0.membershipApplied(membership) }
      }
      return
    }
    guard channel.elementsEqual(Self.epochChannel.utf8) else { return }
    let words = String(decoding: message, as: UTF8.self).split(separator: " ").map(String.init)
    guard words.count >= 2, let epoch = UInt64(words[0]), epoch <= UInt64(Int64.max) else { return }
    quorum.ancestry.lineage = words.count > 2 && !isMixed ? Lineage(words[2]) : nil
    if session.gates.contains(.loader) {
      quorum.loaded.epoch = epoch
      quorum.loaded.replid = words[1]
    } else if !isMixed {
      quorum.markers.note(epochBefore: quorum.historyEpoch)
      obey {
        $0.markerApplied(epoch)
        return []
      }
    }
  }

  /// An auxiliary field of an RDB file that is being loaded.
  package func noteQuorumField(_ name: String, _ value: [UInt8]) {
    guard let quorum, quorum.machine == nil else { return }
    let text: String = String(decoding: value, as: UTF8.self)
    switch name {
    case "tern-history-epoch": quorum.loaded.epoch = UInt64(text) ?? quorum.loaded.epoch
    case "tern-members": quorum.loaded.membership = QuorumMembership(text: text)
    case "tern-lineage": quorum.ancestry = Ancestry(text: text)
    default: break
    }
  }

  /// The append-only file was loaded and ends at `offset`.
  package func adoptLoggedHistory(epoch: UInt64, id: String, offset: Int64, streamDatabase: Int) {
    guard let quorum, quorum.machine == nil, offset >= 0 else {
      return adoptSavedHistory(id: id, offset: offset, streamDatabase: streamDatabase)
    }
    quorum.loaded.isPositionKnown = true
    // A marker in the file is at least as new as this line.
    if quorum.loaded.replid == nil { quorum.loaded.epoch = epoch }
    adoptSavedHistory(id: quorum.loaded.replid ?? id, offset: offset, streamDatabase: streamDatabase)
  }
}
