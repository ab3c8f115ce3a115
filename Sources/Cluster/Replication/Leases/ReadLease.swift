package import TernQuorum

/// A follower's read lease (rule 19), which lets it serve linearizable reads without asking the leader. `LeaseHolders`
/// is the leader's side. This value does no I/O, and is guarded by the node's lock. Times are milliseconds on the
/// steady clock.
///
/// Until `end`, no client anywhere has seen a write that is missing from this member's log. A lease is counted from the
/// moment when it was requested, because the grant may have been delayed in the network for any length of time.
///
/// The lease also lets the follower choose new ids for records and jobs. The follower asks for a lease when it answers
/// a heartbeat, so it gets the lease within about 70 ms of its first read or new id. It keeps renewing the lease for a
/// minute after the last read or new id.
package struct ReadLease {
  /// How long a follower keeps asking for leases after its last read.
  private static let wantedMilliseconds: Int64 = 60_000
  /// The milliseconds for which a follower waits before it reports received data in a separate message. The
  /// acknowledgement that follows a disk sync carries the same information, so the separate message is needed only if
  /// the disk is slower than this.
  private static let reportDelay: Int64 = 3

  package private(set) var end: Int64 = .min
  /// The class from which this follower may choose new ids, from the latest grant. nil if the leader that granted the
  /// lease cannot check ids chosen this way.
  package private(set) var idClass: IDClass?
  /// The replication link on which this follower has asked for a lease. nil if it has not asked or has returned the
  /// lease, so that the leader expects no reports from it.
  package private(set) var link: Int?
  private var wantedUntil: Int64 = .min
  /// When this follower last returned its lease. Grants for requests up to this time are ignored, because the leader
  /// may have sent them before it processed the return, and no longer honours them.
  private var returnedAt: Int64 = .min
  private var lastStanding: LeaseStanding = .unasked
  private var reported: Int64 = -1
  /// The time at which to report the received offset to the leader, or nil if no report is pending.
  package private(set) var reportTime: Int64?
  /// The milliseconds by which the leader's clock may be ahead of the clock that this follower uses to expire keys. nil
  /// until the difference has been measured.
  package var clockMargin: Int64?

  package init() {}

  package func standing(now: Int64) -> LeaseStanding {
    if now < end { return .held }
    if now >= wantedUntil { return .unasked }
    // If the leader's last notice granted a lease that has expired since, the leader has failed to renew it.
    return lastStanding == .held ? .unsteadyLeader : lastStanding
  }

  package mutating func noteRead(now: Int64) { wantedUntil = now + Self.wantedMilliseconds }

  package func isWanted(now: Int64) -> Bool { now < wantedUntil }

  package mutating func ask(on stream: Int, received: Int64) {
    link = stream
    noteReport(of: received)
  }

  private mutating func noteReport(of offset: Int64) {
    reported = offset
    reportTime = nil
  }

  /// Takes a notice from the leader, and extends the lease if the notice is a valid grant. Call this only when the log
  /// and the published snapshots contain everything that preceded the notice. For a recall, the caller must also call
  /// `giveUp`.
  package mutating func take(_ notice: LeaseNotice, now: Int64, plants: QuorumPlants = []) {
    lastStanding = notice.standing
    guard link != nil, case .grant(let askedAt, let milliseconds) = notice.order else { return }
    let answersValidRequest: Bool = askedAt > returnedAt && askedAt <= now
    guard answersValidRequest else { return }
    idClass = notice.idClass
    let start: Int64 = plants.has(.countsLeaseFromGrant) ? now : askedAt
    end = max(end, start + min(milliseconds, LeaseHolders.millisecondsMax))
  }

  /// Ends the lease. Returns the link on which the leader must be told, or nil if no lease was requested. The caller
  /// must stop readers from using the lease before it tells the leader.
  package mutating func giveUp(now: Int64) -> Int? {
    if link != nil { reach(LeaseStanding.unasked) }
    end = .min
    returnedAt = now
    reportTime = nil
    return link.take()
  }

  /// Returns whether the follower must now report the offset `received` to the leader in a separate message. Call this
  /// after each event.
  package mutating func takeReport(received: Int64, acknowledged: Int64, now: Int64) -> Bool {
    if acknowledged > reported { noteReport(of: acknowledged) }
    guard received > reported else { return false }
    guard now >= reportTime ?? .max else {
      reportTime = reportTime ?? now + Self.reportDelay
      return false
    }
    noteReport(of: received)
    return true
  }
}
