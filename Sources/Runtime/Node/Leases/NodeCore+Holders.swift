package import TernEngine
internal import TernQuorum
package import TernReplication

/// Connects a leader's `LeaseHolders` with its links and its clients. These messages travel on the stream's connection,
/// outside of the log:
///
///     REPLCONF TERN-HOLD ASK received time IDS                   after the answer to a heartbeat
///     REPLCONF TERN-HOLD GOT received                            if the acknowledgement waits for a slow disk
///     REPLCONF TERN-HOLD END -1                                  returns the lease
///     REPLCONF TERN-HOLD committed standing time milliseconds    the `LeaseNotice`; -1 milliseconds are a recall
///
/// If the request ends with `IDS`, which 0.6.0 leaves out, a grant ends with the two numbers of an `IDClass`.
///
/// A follower only asks a leader that has offered leases in the greeting of the `Relay`, so earlier releases get none
/// of them.
extension NodeCore {
  func takeHolderMessage(_ call: Call) throws(CommandError) {
    let link: Int = Int(call.session.id)
    guard let quorum, let member: MemberName = quorum.leadership.members[link] else {
      throw ReplicationCommands.notMember
    }
    let received: Int64 = try call.integer(3)
    if call.count > 4, call.is(2, "ASK") {
      let (time, clock): (Int64, Int64) = (try call.integer(4), steadyTime)
      let choosesIDs: Bool = call.count > 5 && call.is(5, "IDS")
      quorum.machine?.leaseRequested(on: link, by: member, choosesIDs: choosesIDs, at: time, now: clock)
    }
    stepQuorum { $0.holderReported(received: received, on: link, returnsLease: call.is(2, "END")) }
  }

  /// The next part of a member's stream, if a notice is due.
  func takeLeaseNotice(for link: Int) -> [UInt8] {
    guard let quorum, quorum.hasHolders,
      inPlace(&downstream, { $0.hasHandedWholeLog(to: link) }) || quorum.plants.has(.grantOvertakesLog),
      case let clock = steadyTime, let notice: LeaseNotice = quorum.machine?.takeLeaseNotice(for: link, now: clock)
    else { return [] }
    let (time, milliseconds): (Int64, Int64) =
      switch notice.order {
      case .none: (0, 0)
      case .grant(let askedAt, let milliseconds): (askedAt, milliseconds)
      case .recall: (0, -1)
      }
    var words: [String] = [
      "REPLCONF", "TERN-HOLD", String(notice.committed), String(notice.standing.rawValue), String(time),
      String(milliseconds),
    ]
    if let idClass: IDClass = notice.idClass { words += [String(idClass.remainder), String(idClass.modulus)] }
    return RESPCommand.encode(words: words)
  }

  package var leadersIDClass: IDClass { quorum?.machine?.inPlace { $0.holders.leadersIDClass } ?? .all }

  /// Called after each step of the `QuorumMachine`.
  func reviewHolders() {
    guard let quorum else { return }
    if quorum.hasHolders {
      let isLeaving: Bool = coordination?.isDraining == true || shutdown.isUnderWay
      let (obstacle, clock): (LeaseStanding?, Int64) = (
        !quorum.usesReadLeases ? .disabled : isLeaving ? .unsteadyLeader : nil, steadyTime
      )
      let links: [Int] = quorum.machine?.reviewHolders(obstacle: obstacle, now: clock) ?? []
      if !links.isEmpty { perform(links.map(DownstreamAction.logAvailable)) }
      // A handover waits for the last holder.
      if isLeaving, !hasLeasesOut { coordination?.nextStep = .min }
    }
    if !quorum.holderWaits.isEmpty { endHolderWaits(upTo: quorum.receivedByHolders) }
  }

  func endHolderWaits(upTo offset: Int64) {
    for completion in quorum?.holderWaits.take(upTo: offset) ?? [] { completion() }
  }

  // MARK: replies that precede a commit (rule 20)

  /// Other members read without asking this one.
  package var hasLeasesOut: Bool { quorum?.receivedByHolders ?? .max < .max }

  /// The latest write is to return before its commit. Returns whether it must use `awaitHolders` first; the next ones
  /// then need not.
  package func recallLeases() -> Bool {
    guard let quorum, quorum.hasHolders, case let clock = steadyTime else { return false }
    quorum.machine?.holders.noteUnawaitedWrite(now: clock)
    guard hasLeasesOut else { return false }
    reviewHolders()
    return true
  }

  /// Calls `completion` when no linearizable read can miss the log up to `offset`, or the present data. That takes at
  /// most a lease.
  package func awaitHolders(upTo offset: Int64? = nil, _ completion: @escaping () -> Void) {
    guard let quorum, offset ?? dataEnd > quorum.receivedByHolders else { return completion() }
    quorum.holderWaits.add(offset ?? dataEnd, completion)
  }

  /// Holds the session's unsent and later replies until all holders have the present data.
  package func holdForHolders(_ session: Session) {
    guard let quorum, dataEnd > quorum.receivedByHolders else { return }
    let gap: HeldOutput.Part = holding.heldOutput(of: session).add(
      UnsafeRawBufferPointer(start: nil, count: 0), offset: .max, isPush: true)
    awaitHolders { [unowned quorum, holding] in
      session.held?.settle(gap)
      holding.release(session, upTo: quorum.point.committed)
    }
  }

  /// Precedes `Holding.holdOutput` on a leader with holders.
  func holdEarlyReplies(_ inputs: UnsafeMutableBufferPointer<Engine.Input>?) {
    if let inputs { for input in inputs { holdEarlyReply(of: input.session, mayHaveSubscribed: true) } }
    for session in engine.sessions.touched { holdEarlyReply(of: session, mayHaveSubscribed: false) }
  }

  private func holdEarlyReply(of session: Session, mayHaveSubscribed: Bool) {
    // `CommitCommand` sees to the calls of other programs.
    guard session.reply.count > 0, session.deferral != nil || session.gates.contains(.forwarded),
      !session.gates.contains(.program)
    else { return }
    if session.isAsynchronous, session.mayHaveWritten {
      // Sentinels publish all the time.
      if session.hasRunWrite { _ = recallLeases() }
      return holdForHolders(session)
    }
    guard !session.hasTouchedData || session.isAsynchronous else { return }
    // WATCH, SUBSCRIBE and broadcast tracking only report later changes, so the next read must have the earlier ones.
    let mayHaveWatched: Bool =
      session.transaction.watchCount > 0 && !session.reply.bytes.elementsEqual("+QUEUED\r\n".utf8)
    let listens: Bool = !session.subscriptions.isEmpty || session.tracking?.isBroadcasting == true
    if mayHaveWatched || mayHaveSubscribed && listens { holdForHolders(session) }
  }
}
