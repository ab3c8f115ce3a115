internal import TernEngine
internal import TernQuorum
package import TernReplication

/// Connects a follower's `ReadLease` with its stream and its readers. NodeCore+Holders.swift has the messages.
extension NodeCore {
  /// A member that leaves, or that does not apply its stream, would only delay the writers.
  private var mayHoldLease: Bool {
    guard let quorum, quorum.usesReadLeases, quorum.readLease.clockMargin != nil,
      let link: RelayLink = relay?.follower.current
    else { return false }
    return link.offersLeases && link.stream == upstream.link && isConnectedToPrimary && stream.held.pieces.isEmpty
      && !shutdown.isUnderWay
  }

  /// nil unless this member follows.
  package var readLeaseStanding: LeaseStanding? {
    guard let quorum, offersQuorum, !leads else { return nil }
    let isOffered: Bool = relay?.follower.current.map { $0.offersLeases || $0.phase != .ready } ?? true
    return quorum.usesReadLeases && isOffered ? quorum.readLease.standing(now: steadyTime) : .disabled
  }

  /// The class from which this member may choose a new id now; nil if its data may lack an id that has returned.
  /// It counts as a read, so that a follower asks for a lease.
  package func claimIDClass() -> IDClass? {
    if leaderAddress == .here { return leadersIDClass }
    guard let quorum, quorum.usesReadLeases, case let clock = steadyTime else { return nil }
    quorum.readLease.noteRead(now: clock)
    return clock < quorum.readLease.end ? quorum.readLease.idClass : nil
  }

  /// Follows the answer to a heartbeat; empty if no lease is wanted.
  func makeLeaseRequest() -> [UInt8] {
    guard let quorum, case let clock = steadyTime else { return [] }
    if program.snapshots.board.takeFreshRead() { quorum.readLease.noteRead(now: clock) }
    guard quorum.readLease.isWanted(now: clock), mayHoldLease else {
      endReadLease()
      return []
    }
    quorum.readLease.ask(on: upstream.link, received: engine.log.endOffset)
    return RESPCommand.encode("REPLCONF", "TERN-HOLD", "ASK", String(engine.log.endOffset), String(clock), "IDS")
  }

  /// The commands before it have run, but are neither in the log nor in a snapshot. So `applyLeaseNotices` does the
  /// rest.
  func readLeaseNotice(_ call: Call) throws(CommandError) {
    guard let quorum else { return }
    stream.hasHeartbeats = true
    let (committed, milliseconds): (Int64, Int64) = (try call.integer(2), try call.integer(5))
    let order: LeaseNotice.Order =
      milliseconds > 0
      ? .grant(askedAt: try call.integer(4), milliseconds: milliseconds) : milliseconds < 0 ? .recall : .none
    let standing: LeaseStanding = LeaseStanding(rawValue: try call.integer(3)) ?? .disabled
    quorum.takeReport(committed: committed)
    if order != .none || standing != .held {
      let idClass: IDClass? =
        call.count >= 8 ? IDClass(member: Int(try call.integer(6)), of: Int(try call.integer(7))) : nil
      stream.leaseNotices.append(LeaseNotice(committed: committed, standing: standing, order: order, idClass: idClass))
    }
  }

  func applyLeaseNotices() {
    guard let quorum, !stream.leaseNotices.isEmpty, case let clock = steadyTime else { return }
    for notice in exchange(&stream.leaseNotices, with: []) {
      quorum.readLease.take(notice, now: clock, plants: quorum.plants)
      if notice.order == .recall { endReadLease() }
    }
    publishStanding()
  }

  func endReadLease() {
    guard let quorum, quorum.readLease.link != nil, case let clock = steadyTime,
      let link: Int = quorum.readLease.giveUp(now: clock)
    else { return }
    program.snapshots.board.endFollowerLease()
    // The log may have been cut, so it names no offset.
    effects.append(.sendPrimary(link: link, RESPCommand.encode("REPLCONF", "TERN-HOLD", "END", "-1")))
  }

  /// Called after each event.
  func reviewReadLease() {
    guard let quorum, let link: Int = quorum.readLease.link else { return }
    guard link == upstream.link, mayHoldLease else { return endReadLease() }
    let (received, clock): (Int64, Int64) = (engine.log.endOffset, steadyTime)
    guard
      quorum.readLease.takeReport(
        received: received, acknowledged: quorum.following.lastAcknowledgement.offset, now: clock)
    else { return }
    effects.append(.sendPrimary(link: link, RESPCommand.encode("REPLCONF", "TERN-HOLD", "GOT", String(received))))
  }
}
