package import TernEngine
internal import TernQuorum
package import TernReplication

// The leader's side of read leases: connects `LeaseHolders` to the replication links and to the clients. A *holder* is
// a follower that has a read lease. All of this runs under the node's lock.
//
// These messages travel on the connection of the replication stream, but are not part of the log. The follower sends
// the first three, and the leader sends the last:
//
//     REPLCONF TERN-HOLD ASK received time IDS                   asks for a lease, after answering a heartbeat
//     REPLCONF TERN-HOLD GOT received                            reports its offset while a slow disk delays the ACK
//     REPLCONF TERN-HOLD END -1                                  returns the lease
//     REPLCONF TERN-HOLD committed standing time milliseconds    a `LeaseNotice`; -1 milliseconds recalls the lease
//
// If the request ends with `IDS`, the leader appends the two numbers of an `IDClass` to a grant.

extension NodeCore {
  func takeHolderMessage(_ call: Call) throws(CommandError) {
    let link: Int = Int(call.session.id)
    guard let quorum, let member: MemberName = quorum.leadership.members[link] else {
      throw ReplicationCommands.notMember
    }
    let received: Int64 = try call.integer(3)
    if call.count > 4, call.is(2, "ASK") {
      let time: Int64 = try call.integer(4)
      let clock: Int64 = steadyTime
      let choosesIDs: Bool = call.count > 5 && call.is(5, "IDS")
      quorum.machine?.leaseRequested(on: link, by: member, choosesIDs: choosesIDs, at: time, now: clock)
    }
    stepQuorum { $0.holderReported(received: received, on: link, returnsLease: call.is(2, "END")) }
  }

  /// Returns the encoded `LeaseNotice` to send next on this link, or no bytes if no notice is due. A notice is sent
  /// only after the whole log, so that a follower has all earlier writes before it uses a lease.
  func takeLeaseNotice(for link: Int) -> [UInt8] {
    guard let quorum, quorum.hasHolders else { return [] }
    let hasSentWholeLog: Bool = inPlace(&downstream) { $0.hasHandedWholeLog(to: link) }
    guard hasSentWholeLog || quorum.plants.has(.grantOvertakesLog) else { return [] }
    let clock: Int64 = steadyTime
    guard let notice: LeaseNotice = quorum.machine?.takeLeaseNotice(for: link, now: clock) else { return [] }
    let order: (time: Int64, milliseconds: Int64) =
      switch notice.order {
      case .none: (0, 0)
      case .grant(let askedAt, let milliseconds): (askedAt, milliseconds)
      case .recall: (0, -1)
      }
    var words: [String] = [
      "REPLCONF", "TERN-HOLD", String(notice.committed), String(notice.standing.rawValue), String(order.time),
      String(order.milliseconds),
    ]
    if let idClass: IDClass = notice.idClass { words += [String(idClass.remainder), String(idClass.modulus)] }
    return RESPCommand.encode(words: words)
  }

  package var leadersIDClass: IDClass { quorum?.machine?.inPlace { $0.holders.leadersIDClass } ?? .all }

  /// Schedules the lease notices that have become due, and releases the replies that no longer wait for a holder.
  /// Called after each step of the `QuorumMachine`.
  func reviewHolders() {
    guard let quorum else { return }
    if quorum.hasHolders {
      let isLeaving: Bool = coordination?.isDraining == true || shutdown.isUnderWay
      let refusal: LeaseStanding? =
        if !quorum.usesReadLeases {
          .disabled
        } else if isLeaving {
          .unsteadyLeader
        } else {
          nil
        }
      let clock: Int64 = steadyTime
      let links: [Int] = quorum.machine?.reviewHolders(refusal: refusal, now: clock) ?? []
      if !links.isEmpty { perform(links.map(DownstreamAction.logAvailable)) }
      // The leader cannot hand over its leadership while a lease is out. Now that none is, let the coordinator take its
      // next step at once.
      if isLeaving, !hasLeasesOut { coordination?.nextStep = .min }
    }
    if !quorum.holderWaits.isEmpty { endHolderWaits(upTo: quorum.receivedByHolders) }
  }

  func endHolderWaits(upTo offset: Int64) {
    for completion in quorum?.holderWaits.take(upTo: offset) ?? [] { completion() }
  }

  // MARK: replies that precede a commit (rule 20)

  /// Whether any follower holds a read lease from this node, and so serves linearizable reads without asking it.
  package var hasLeasesOut: Bool { quorum?.receivedByHolders ?? .max < .max }

  /// Recalls all read leases, because the latest write will return before it is committed. Returns true if leases are
  /// still out, so that this write must first wait with `awaitHolders`. Leases then stay off for a while, so that
  /// further such writes need not wait.
  package func recallLeases() -> Bool {
    guard let quorum, quorum.hasHolders else { return false }
    let clock: Int64 = steadyTime
    quorum.machine?.holders.noteUnawaitedWrite(now: clock)
    guard hasLeasesOut else { return false }
    reviewHolders()
    return true
  }

  /// Calls `completion` once every holder has received the log up to `offset`, or has lost its lease. From then on, no
  /// linearizable read can miss that part of the log. The wait lasts at most the length of a lease.
  ///
  /// - Parameter offset: a log offset, or nil for the end of the current data
  package func awaitHolders(upTo offset: Int64? = nil, _ completion: @escaping () -> Void) {
    guard let quorum, offset ?? dataEnd > quorum.receivedByHolders else { return completion() }
    quorum.holderWaits.add(offset ?? dataEnd, completion)
  }

  /// Holds back the session's unsent replies, and its later replies, until every holder has received the current data.
  package func holdForHolders(_ session: Session) {
    guard let quorum, dataEnd > quorum.receivedByHolders else { return }
    let gap: HeldOutput.Part = holding.heldOutput(of: session).add(
      UnsafeRawBufferPointer(start: nil, count: 0), offset: .max, isPush: true)
    awaitHolders { [unowned quorum, holding] in
      session.held?.settle(gap)
      holding.release(session, upTo: quorum.point.committed)
    }
  }

  /// Holds back the replies that do not wait for a commit, but must not be sent before the holders have caught up. A
  /// leader with holders calls this before `Holding.holdOutput`.
  func holdEarlyReplies(_ inputs: UnsafeMutableBufferPointer<Engine.Input>?) {
    if let inputs { for input in inputs { holdEarlyReply(of: input.session, mayHaveSubscribed: true) } }
    for session in engine.sessions.touched { holdEarlyReply(of: session, mayHaveSubscribed: false) }
  }

  private func holdEarlyReply(of session: Session, mayHaveSubscribed: Bool) {
    // Sessions that carry the calls of a follower's program are skipped, because `CommitCommand` holds their replies
    // itself.
    guard session.reply.count > 0, !session.gates.contains(.program) else { return }
    // The clients of a watched group have no deferral.
    let isPlainClient: Bool = isWatchedMember && !session.isSentinel && !replicas.contains(session)
    let servesClient: Bool = session.deferral != nil || session.gates.contains(.forwarded) || isPlainClient
    guard servesClient else { return }
    if session.isAsynchronous, session.mayHaveWritten {
      // Only a real write recalls the leases, and PUBLISH does not. Sentinels publish all the time, which would keep
      // leases off for good.
      if session.hasRunWrite { _ = recallLeases() }
      return holdForHolders(session)
    }
    guard !session.hasTouchedData || session.isAsynchronous else { return }
    // WATCH, SUBSCRIBE and broadcast tracking report only later changes. So the client's next read must include all
    // earlier changes, even if a holder serves that read.
    let mayHaveWatched: Bool =
      session.transaction.watchCount > 0 && !session.reply.bytes.elementsEqual("+QUEUED\r\n".utf8)
    let listens: Bool = !session.subscriptions.isEmpty || session.tracking?.isBroadcasting == true
    let mayHaveBegunListening: Bool = mayHaveSubscribed && listens
    if mayHaveWatched || mayHaveBegunListening { holdForHolders(session) }
  }
}
