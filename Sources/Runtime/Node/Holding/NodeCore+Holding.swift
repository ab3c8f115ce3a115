internal import TernBackup
package import TernEngine
internal import TernQuorum
internal import TernReplication

// Decides what replies wait for: the disk (`appendfsync always`), a quorum, or, on a follower, the leader's report of a
// commit. `Holding` stores the waiting output. This file also connects the node to its `Relay`. Everything here runs
// under the node's lock.
extension NodeCore {
  /// Whether this node leads but its lease has expired at the steady time `clock`. No quorum has confirmed the node
  /// recently, so another member may have become the leader.
  func lacksLease(_ clock: Int64) -> Bool { leads && clock >= quorum?.leadership.leaseEnd ?? .max }

  /// Whether some of the session's output is being held back.
  @inline(__always)
  package func holdsReplies(of session: Session) -> Bool { session.held?.isWaiting ?? false }

  /// The offset up to which the log is durable. Replies that depend on later log bytes are held. It is `.max` if this
  /// node does not hold replies.
  package var releasedOffset: Int64 { holding.releasedOffset }

  package func takeReleased(of session: Session) -> [UInt8] { holding.takeReleased(of: session) }
  package func takeOutput(of session: Session) -> [UInt8] { holding.takeOutput(of: session) }

  /// The log offset at which the data end. It excludes trailing messages to replicas, because no reply depends on them:
  /// PING, GETACK, and the beats by which a leader logs its commit offset.
  var dataEnd: Int64 {
    let tail: Range<Int64> = quorum?.leadership.beats ?? holding.ownTail
    return tail.upperBound == engine.log.endOffset ? tail.lowerBound : engine.log.endOffset
  }

  /// Holds the replies and push messages that depend on a part of the log that is not durable yet. The node calls this
  /// after every event while `Holding.isOn` is true.
  func holdOutput(_ inputs: UnsafeMutableBufferPointer<Engine.Input>?) {
    engine.tracking.sendBroadcasts()
    if backup.isOn, leads { stampLog() }
    let clock: Int64 = steadyTime
    let skipsReads: Bool = quorum?.plants.has(.answersReadsAtOnce) ?? false
    if leads, quorum?.hasHolders == true { holdEarlyReplies(inputs) }
    // This is safe on a new leader, too. Until the first log entry of its epoch (its marker) is committed, its
    // `releasedOffset` precedes all changes, so none of them counts as committed.
    if let inputs, mayExemptReads(at: clock) {
      holding.exemptReads(inputs, changes: program.snapshots.changes)
    }
    let written: Int64 = dataEnd
    let outcome: Holding.Outcome = holding.holdOutput(
      inputs, written: written, lacksLease: lacksLease(clock), skipsReads: skipsReads, at: clock)
    if outcome.asksForBarrier { askForBarrier(clock) }
    if outcome.hasUnawaitedWrite { noteUnawaitedWrite(upTo: written) }
  }

  /// Whether this node is a leader that has uncommitted writes and holds its lease. Reads of other keys then need not
  /// wait for those writes.
  @inline(__always)
  private func mayExemptReads(at clock: Int64) -> Bool {
    leads && dataEnd > holding.releasedOffset && !lacksLease(clock)
  }

  /// On a follower, holds the push messages caused by writes that the leader has not committed yet, and releases the
  /// output whose writes are now committed. The node calls this after applying a part of the replication stream.
  func holdMessages() {
    guard let quorum else { return }
    engine.tracking.sendBroadcasts()
    guard !engine.sessions.touched.isEmpty || holding.heldSessionCount > 0 else { return }
    holdReads()
    holding.holdMessages(beyond: quorum.point.committed)
    holding.release(upTo: quorum.point.committed)
    relay?.follower.held.release(upTo: quorum.point.committed)
  }

  /// Records that the log is durable up to `offset`, and releases everything that was waiting for that part of the log.
  func release(upTo offset: Int64) {
    holding.releasedOffset = offset
    // Replicas come before clients, so that a failover finds each acknowledged write on its way to them.
    releaseToReplicas()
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

  /// Calls `completion` when the data that the embedding program has just written or read are durable. If this node
  /// guarantees no durability, the call happens immediately.
  ///
  /// - Parameter deadline: The time, in milliseconds of `steadyTime`, at which the wait ends with `.uncertain`. The
  ///   quorum's own timeout can end the wait earlier.
  package func awaitDurability(until deadline: Int64 = .max, _ completion: @escaping (WriteOutcome) -> Void) {
    let clock: Int64 = steadyTime
    // Without the lease, wait for the commit of a future log entry, which proves that this node was still the leader.
    // `Holding.holdOutput` does the same for replies to clients.
    let lacksLease: Bool = lacksLease(clock)
    let offset: Int64 = lacksLease ? engine.log.endOffset + 1 : dataEnd
    guard offset > holding.releasedOffset else { return completion(.durable) }
    if let quorum, deadline - clock < quorum.configuration.timeoutMilliseconds {
      holding.wait(for: offset, since: clock, completion: program.positions.limit(completion, until: deadline))
    } else {
      holding.wait(for: offset, since: clock, completion: completion)
    }
    if lacksLease { askForBarrier(clock) }
  }

  /// The error that explains why the embedding program cannot wait for a quorum on this node now, or nil if it can.
  package var quorumRefusal: CommandError? {
    guard quorum != nil else { return CommandError("ERR this node's tern-durability is async") }
    return leads ? nil : CommandError(engine.settings.notLeaderText)
  }

  func fileIsWritten(for session: Session) {
    let isFollowerWithHeldReads: Bool = offersQuorum && !leads && relay?.follower.held.isEmpty == false
    let durableOffset: Int64 = isFollowerWithHeldReads ? quorum?.point.committed ?? -1 : holding.releasedOffset
    holding.fileIsWritten(for: session, durable: durableOffset)
  }

  /// Recomputes the offset up to which the log is durable, and releases output accordingly.
  ///
  /// Without a quorum, `appendfsync always` makes replies wait until their writes are on disk. While the disk is
  /// failing, the node refuses writes immediately, so no replies need to be held.
  func updateHolding() {
    if quorum != nil { return updateQuorumHolding() }
    let mayWaitForDisk: Bool = aof.isOn && aof.lastWriteSucceeded && !isReplica
    let roleSaveLimit: Int64 = process.roleSaves.heldFrom ?? .max
    guard mayWaitForDisk else { return release(upTo: roleSaveLimit) }
    release(upTo: min(roleSaveLimit, configuration.appendfsync == .always ? aof.syncedOffset : aof.heldFrom ?? .max))
  }

  private func updateQuorumHolding() {
    guard let quorum else { return }
    noteSynced()
    if leads {
      release(upTo: quorum.point.committed)
    } else if quorum.configuration.acknowledgesDisk {
      acknowledgeFile()
    }
  }

  // MARK: the relay

  /// Makes a follower's replies to reads, and pub/sub messages for the embedding program, wait until the writes that
  /// they reflect are committed.
  func holdReads() {
    relay?.follower.holdReads()
    if program.subscriptions.isWaiting { deliverMessages() }
  }

  func settleRelay() { relay?.settle(holdOutput: holdNewOutput) }

  /// The name of the blocked state of a session whose forwarded command, such as BLPOP, may wait forever. A driver
  /// checks for this state when a client disconnects, so that the command does not take an element that nobody will
  /// receive.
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
