import TernQuorum

/// Whether a follower holds a read lease, or why it does not. The raw values are sent between members, so they must not
/// change.
package enum LeaseStanding: Int64, CoveredCase {
  case held = 0
  /// The follower has not asked for a lease, because it has had no reads lately or cannot reach its leader.
  case unasked
  /// Leases are turned off with `tern-read-leases no`.
  case disabled
  /// The leader has no valid lease of its own, or is handing over its leadership.
  case unsteadyLeader
  /// Leases are off for now, because the program has recently made writes that return before they are committed.
  case unawaitedWrites
  /// The follower's round trip to the leader takes much longer than the quorum's, so a lease would slow down every
  /// write.
  case distant
  /// The follower's leases are suspended because it has repeatedly delayed commits.
  case slow
  /// The follower's leases are suspended because it stopped responding, and commits had to wait until its lease
  /// expired.
  case silent
  /// The leases of all stand-bys are suspended, because another stand-by stopped responding and commits had to wait
  /// until its lease expired.
  case silentStandBy
}

/// A leader's message to a follower that has asked for a read lease. It reports the commit offset, and may grant or
/// recall the lease. In the replication stream it comes after everything that the leader has logged so far.
package struct LeaseNotice: Equatable, Sendable {
  package enum Order: Equatable, Sendable {
    case none
    /// Grants a lease that lasts for `milliseconds` from `askedAt`, which is the timestamp from the follower's request,
    /// on the follower's clock.
    case grant(askedAt: Int64, milliseconds: Int64)
    case recall
  }

  package let committed: Int64
  package let standing: LeaseStanding
  package let order: Order
  /// The class from which the follower may choose new ids. It is set only in a grant.
  package let idClass: IDClass?

  package init(committed: Int64, standing: LeaseStanding, order: Order, idClass: IDClass? = nil) {
    self.committed = committed
    self.standing = standing
    self.order = order
    self.idClass = idClass
  }
}
