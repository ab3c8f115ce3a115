internal import TernBackup
package import TernEngine
internal import TernQuorum
internal import TernReplication

/// Decides how long replies wait: for the disk (`appendfsync always`), for a quorum, or on a follower for the leader.
extension NodeCore {
  /// Another member may be the leader now, since no quorum has answered within the lease.
  func lacksLease(_ clock: Int64) -> Bool { leads && clock >= quorum?.leadership.leaseEnd ?? .max }

  /// Whether output of this session waits.
  @inline(__always)
  package func holdsReplies(of session: Session) -> Bool { session.held?.isWaiting ?? false }

  /// Replies that depend on log bytes after this offset are held; `.max` if none are.
  package var releasedOffset: Int64 { holding.releasedOffset }

  package func takeReleased(of session: Session) -> [UInt8] { holding.takeReleased(of: session) }
  package func takeOutput(of session: Session) -> [UInt8] { holding.takeOutput(of: session) }

  /// The end of the log without trailing messages to replicas (PING, GETACK, beats of a leader), as no reply depends on
  /// those.
  var dataEnd: Int64 {
    let tail = quorum?.leadership.beats ?? holding.ownTail
    return tail.upperBound == engine.log.endOffset ? tail.lowerBound : engine.log.endOffset
  }

  /// Called after every event. Holds replies, and messages to others, that depend on a part of the log that is not
  /// durable yet.
  func holdOutput(_ inputs: UnsafeMutableBufferPointer<Engine.Input>?) {
    engine.tracking.sendBroadcasts()
    if backup.isOn, leads { stampLog() }
    let clock = steadyTime
    let skipsReads: Bool = quorum?.plants.has(.answersReadsAtOnce) ?? false
    if leads, quorum?.hasHolders == true { holdEarlyReplies(inputs) }
    // A new leader's `releasedOffset` precedes all changes until its marker is committed.
    if let inputs, leads, dataEnd > holding.releasedOffset, !lacksLease(clock) {
      holding.exemptReads(inputs, program.snapshots.changes)
    }
    let written: Int64 = dataEnd
    let outcome: Holding.Outcome = holding.holdOutput(
      inputs, written: written, lacksLease: lacksLease(clock), skipsReads: skipsReads, clock)
    if outcome.asksForBarrier { askForBarrier(clock) }
    if outcome.hasUnawaitedWrite { noteUnawaitedWrite(upTo: written) }
  }

  /// A follower may have applied writes that the leader has not committed yet. Messages that they caused wait for the
  /// commit.
  func holdMessages() {
    guard let quorum, !isMixed else { return }
    engine.tracking.sendBroadcasts()
    guard !engine.sessions.touched.isEmpty || holding.sessions > 0 else { return }
    holdReads()
    holding.holdMessages(beyond: quorum.point.committed)
    holding.release(upTo: quorum.point.committed)
    relay?.follower.held.release(upTo: quorum.point.committed)
  }

  /// The log up to `offset` is durable.
  func release(upTo offset: Int64) {
    holding.releasedOffset = offset
    publishStanding()
    if quorum != nil { holding.noteCommittedCounts(dataEnd: leads ? dataEnd : nil) }
    if program.feeds.isUsed { program.feeds.wakeAll() }
    if !program.positions.wakes.isEmpty { program.positions.wakeAll() }
    if program.subscriptions.isWaiting { deliverMessages(stamps: false) }
    if leads { relay?.follower.held.release(upTo: offset) }
    if let start = holding.queue.start(upTo: offset), offset != .max {
      process.vitals.commits.note(microseconds: (steadyTime - start) * 1000)
    }
    holding.release(upTo: offset)
  }

  /// Reports when the embedding program's latest write or read is durable, which is immediately if no durability is
  /// promised.
  ///
  /// - Parameter deadline: in `steadyTime`. Then the outcome is uncertain, or earlier if the quorum's timeout ends.
  package func awaitDurability(until deadline: Int64 = .max, _ completion: @escaping (WriteOutcome) -> Void) {
    let clock = steadyTime
    // As for clients' replies in `holdOutput`.
    let lacksLease = lacksLease(clock)
    let offset = lacksLease ? engine.log.endOffset + 1 : dataEnd
    guard offset > holding.releasedOffset else { return completion(.durable) }
    if let quorum, deadline - clock < quorum.configuration.timeoutMilliseconds {
      holding.wait(for: offset, since: clock, program.positions.limit(completion, until: deadline))
    } else {
      holding.wait(for: offset, since: clock, completion)
    }
    if lacksLease { askForBarrier(clock) }
  }

  /// The reason why the embedding program cannot wait for a quorum now; nil if it can.
  package var quorumRefusal: CommandError? {
    guard quorum != nil else { return CommandError("ERR this node's tern-durability is async") }
    if let mixedCompany { return CommandError("NOLEADER mixed company: \(mixedCompany)") }
    return leads ? nil : CommandError(engine.settings.notLeaderText)
  }

  func fileIsWritten(for session: Session) {
    let followsCommit: Bool = offersQuorum && !leads && relay?.follower.held.isEmpty == false
    holding.fileIsWritten(for: session, durable: followsCommit ? quorum?.point.committed ?? -1 : holding.releasedOffset)
  }

  /// With `appendfsync always`, acknowledged writes are on disk. While the disk fails, writes are refused at once, so
  /// replies are not held.
  func updateHolding() {
    if quorum != nil { return updateQuorumHolding() }
    guard aof.isOn, aof.lastWriteSucceeded, !isReplica else { return release(upTo: .max) }
    release(upTo: configuration.appendfsync == .always ? aof.syncedOffset : aof.heldFrom ?? .max)
  }

  private func updateQuorumHolding() {
    guard let quorum else { return }
    noteSynced()
    if leads {
      release(upTo: quorum.point.committed)
    } else {
      if isMixed { relay?.follower.failReads() }
      if quorum.configuration.acknowledgesDisk { acknowledgeFile() }
    }
  }

  // MARK: the relay

  /// Lets replies of reads, and messages for the program, wait for the commit of what they have seen.
  func holdReads() {
    relay?.follower.holdReads()
    if program.subscriptions.isWaiting { deliverMessages() }
  }

  func settleRelay() { relay?.settle(holdOutput: holdNewOutput) }

  /// A client that has disconnected must not take an element out of a list. Its driver knows the state by this name.
  package static let endlessRelay: String = Relay.endlessWait
}

extension NodeCore: FollowerContext, LeaderContext {
  package var runID: String { process.identity.runID }
  package var streamLink: Int { upstream.link }
  var isSyncing: Bool { inPlace(&upstream) { $0.isSyncing } }
  var isReady: Bool { status.unreadiness(isStrict: false) == nil }
  var isStopping: Bool { shutdown.isUnderWay }

  func confirmPosition(_ completion: @escaping (_ position: [Int64], _ isCommitted: Bool) -> Void) {
    guard let epoch = leadingEpoch else { return completion([], false) }
    afterCommands()
    let position: [Int64] = [Int64(clamping: epoch), dataEnd, engine.log.endOffset]
    awaitDurability { completion(position, $0 == .durable) }
  }

  func holdNewOutput() {
    afterCommands()
    if holding.isOn { holdOutput(nil) }
  }

  func forgetWaits(of session: Session) {
    waits.forget(session)
    reads.cancel(for: session)
    holding.dropHeld(of: session)
  }
}
