internal import TernEngine
internal import TernQuorum
package import TernReplication

// The follower's side of read leases: connects its `ReadLease` to the replication stream and to its readers. All of
// this runs under the node's lock. NodeCore+Holders.swift lists the messages.

extension NodeCore {
  /// Whether this follower may ask for a read lease or keep one. A member that is shutting down, or that is not
  /// applying its replication stream, may not: commits wait for every lease holder, so it would only delay the writers.
  private var mayHoldLease: Bool {
    guard let quorum, quorum.usesReadLeases else { return false }
    guard quorum.readLease.clockMargin != nil, let link: RelayLink = relay?.follower.current else { return false }
    guard link.stream == upstream.link else { return false }
    let appliesStream: Bool = isConnectedToPrimary && stream.held.pieces.isEmpty
    return appliesStream && !shutdown.isUnderWay
  }

  /// Whether this follower holds a read lease, or why it does not. nil if the node leads, or is not a member of a
  /// quorum.
  package var readLeaseStanding: LeaseStanding? {
    guard let quorum, offersQuorum, !leads else { return nil }
    return quorum.usesReadLeases ? quorum.readLease.standing(now: steadyTime) : .disabled
  }

  /// Returns the class of ids from which this member may choose a new id now. Returns nil on a follower without a read
  /// lease, because its data may lack an id that another call has already returned. The call counts as a read, so that
  /// the follower asks for a lease.
  package func claimIDClass() -> IDClass? {
    if leaderAddress == .here { return leadersIDClass }
    guard let quorum, quorum.usesReadLeases else { return nil }
    let clock: Int64 = steadyTime
    quorum.readLease.noteRead(now: clock)
    return clock < quorum.readLease.end ? quorum.readLease.idClass : nil
  }

  /// Returns the encoded lease request, which the follower sends right after its answer to a heartbeat. If it does not
  /// want a lease or may not hold one, it gives up any lease that it has, and returns no bytes.
  func makeLeaseRequest() -> [UInt8] {
    guard let quorum else { return [] }
    let clock: Int64 = steadyTime
    if program.snapshots.board.takeFreshRead() { quorum.readLease.noteRead(now: clock) }
    guard quorum.readLease.isWanted(now: clock), mayHoldLease else {
      endReadLease()
      return []
    }
    quorum.readLease.ask(on: upstream.link, received: engine.log.endOffset)
    return RESPCommand.encode("REPLCONF", "TERN-HOLD", "ASK", String(engine.log.endOffset), String(clock), "IDS")
  }

  /// Parses a lease notice from the replication stream, and queues it for `applyLeaseNotices`. The lease cannot start
  /// yet: the commands before the notice have run, but are not yet in this node's log or in a published snapshot.
  func readLeaseNotice(_ call: Call) throws(CommandError) {
    guard let quorum else { return }
    stream.hasHeartbeats = true
    let committed: Int64 = try call.integer(2)
    let milliseconds: Int64 = try call.integer(5)
    let order: LeaseNotice.Order
    if milliseconds > 0 {
      order = .grant(askedAt: try call.integer(4), milliseconds: milliseconds)
    } else {
      order = milliseconds < 0 ? .recall : .none
    }
    let standing: LeaseStanding = LeaseStanding(rawValue: try call.integer(3)) ?? .disabled
    quorum.takeReport(committed: committed)
    if order != .none || standing != .held {
      let idClass: IDClass? =
        call.count >= 8 ? IDClass(member: Int(try call.integer(6)), of: Int(try call.integer(7))) : nil
      stream.leaseNotices.append(LeaseNotice(committed: committed, standing: standing, order: order, idClass: idClass))
    }
  }

  func applyLeaseNotices() {
    guard let quorum, !stream.leaseNotices.isEmpty else { return }
    let clock: Int64 = steadyTime
    for notice in exchange(&stream.leaseNotices, with: []) {
      quorum.readLease.take(notice, now: clock, plants: quorum.plants)
      if notice.order == .recall { endReadLease() }
    }
    publishStanding()
  }

  func endReadLease() {
    guard let quorum, quorum.readLease.link != nil else { return }
    let clock: Int64 = steadyTime
    guard let link: Int = quorum.readLease.giveUp(now: clock) else { return }
    program.snapshots.board.endFollowerLease()
    // The message reports -1 instead of a received offset, because this node's log may have been truncated.
    effects.append(.sendPrimary(link: link, RESPCommand.encode("REPLCONF", "TERN-HOLD", "END", "-1")))
  }

  /// Gives the lease back to the leader if this follower may no longer hold it. Otherwise tells the leader how much of
  /// the log has arrived, if such a report is due. Called after each event.
  func reviewReadLease() {
    guard let quorum, let link: Int = quorum.readLease.link else { return }
    guard link == upstream.link, mayHoldLease else { return endReadLease() }
    let received: Int64 = engine.log.endOffset
    let clock: Int64 = steadyTime
    let isReportDue: Bool = quorum.readLease.takeReport(
      received: received, acknowledged: quorum.following.lastAcknowledgement.offset, now: clock)
    guard isReportDue else { return }
    effects.append(.sendPrimary(link: link, RESPCommand.encode("REPLCONF", "TERN-HOLD", "GOT", String(received))))
  }
}
