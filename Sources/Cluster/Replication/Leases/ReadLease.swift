package import TernQuorum

/// A follower's read lease (rule 19), without I/O. `LeaseHolders` is the leader's end. Times are steady milliseconds.
///
/// Until `end`, nobody has seen a write that is missing from this member's log. A lease counts from its request, since
/// the grant may have been under way for any time.
package struct ReadLease {
  /// A member asks for leases for this long after a read.
  private static let wantedMilliseconds: Int64 = 60_000
  /// The acknowledgement after a sync also says what has been received. Only a slower disk needs a message of its own.
  private static let reportDelay: Int64 = 3

  package private(set) var end: Int64 = .min
  /// From the latest grant; nil if that leader cannot check ids that were chosen under a lease.
  package private(set) var idClass: IDClass?
  /// The stream on which it has asked; nil if the leader expects nothing from this member.
  package private(set) var link: Int?
  private var wantedUntil: Int64 = .min
  /// Grants for earlier requests are void, since the leader may have taken the lease back after it sent them.
  private var returnedAt: Int64 = .min
  private var answer: LeaseStanding = .unasked
  private var reported: Int64 = -1
  /// When to tell the leader what has been received.
  package private(set) var reportTime: Int64?
  /// By how much the leader's clock may be ahead of the time by which keys expire here; nil until it is measured.
  package var clockMargin: Int64?

  package init() {}

  package func standing(now: Int64) -> LeaseStanding {
    now < end ? .held : now >= wantedUntil ? .unasked : answer == .held ? .unsteadyLeader : answer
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

  /// Call this when the log and the snapshots have all that preceded the notice. A recall needs `giveUp`.
  package mutating func take(_ notice: LeaseNotice, now: Int64, plants: QuorumPlants = []) {
    answer = notice.standing
    guard link != nil, case .grant(let askedAt, let milliseconds) = notice.order, askedAt > returnedAt, askedAt <= now
    else { return }
    idClass = notice.idClass
    end = max(
      end, (plants.has(.countsLeaseFromGrant) ? now : askedAt) + min(milliseconds, LeaseHolders.millisecondsMax))
  }

  /// Returns the stream on which to tell the leader, after all readers know.
  package mutating func giveUp(now: Int64) -> Int? {
    if link != nil { reach(LeaseStanding.unasked) }
    end = .min
    returnedAt = now
    reportTime = nil
    return link.take()
  }

  /// Call this after each event. Returns whether to report the end of the log now.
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
