package import TernQuorum
package import TernWire

/// The settings of redis.conf for quorum durability.
package struct QuorumConfiguration: Hashable, Sendable {
  /// `tern-members`: the data nodes, including this one. They count until the log holds a change of them. Empty with discovery.
  package var members: [MemberName]
  /// `tern-member`: this node's own name.
  package var own: MemberName
  /// `tern-copies`: members that must hold a write before it is acknowledged, the leader included; more than half.
  package var copies: Int
  /// `tern-quorum-timeout`: how long a reply is held before the client gets `-UNCERTAIN`.
  package var timeoutMilliseconds: Int64 = 5000
  /// `tern-lease`: after an acknowledgement, a member takes part in no election for this long.
  package var leaseMilliseconds: Int64 = 500
  package static let leaseMillisecondsMax: Int64 = 60_000
  /// How long after the end of a lease a silent member still counts as present, where no guarantee depends on it.
  package var graceMilliseconds: Int64 = 0
  /// `appendfsync always`: an acknowledgement means "on disk".
  package var acknowledgesDisk = false
  /// The member has persistence, so an empty directory may stand in for one with data.
  package var keepsData: Bool = false

  package init(members: [MemberName], own: MemberName, copies: Int? = nil) {
    self.members = members
    self.own = own
    self.copies = max(copies ?? 0, members.count / 2 + 1)
  }
}

extension QuorumMembership {
  package init(_ configuration: QuorumConfiguration) { self.init(names: configuration.members, copies: configuration.copies) }
}

/// The reason why a leader refuses to change the members, as a reply to a client.
package struct MembershipRefusal: Error, Hashable, Sendable {
  package let text: String
  init(_ text: String) { self.text = text }
}

/// State that a member must not lose. It is synced to disk before anything that depends on it leaves the node.
package struct QuorumPromise: Hashable, Sendable {
  /// The highest epoch that this member has promised. It follows no leader of a lower one.
  package var epoch: UInt64 = 0
  /// Counts the starts of this node, so that an answer from before a restart can be recognized.
  package var boots: UInt64 = 0
  /// The end of the log at a shutdown with everything on disk; nil while the node is running, and after a crash.
  package var cleanEnd: CleanEnd?
  /// Since this start, acknowledged data have been on disk, so a restart forgets nothing.
  package var acknowledgesDisk = false
  /// The latest leader did not count this node as a member, whatever its own list says. It is not trusted in elections until one does.
  package var isLearner = false
  /// How far this member's files may have gone before they were lost or cut; nil once they have caught up (rule 12).
  package var owed: QuorumPosition?
  /// With discovery: the members that count while the data have none, such as the founders (rule 13).
  package var roster: QuorumMembership?

  /// Records that the files may have had data up to `position`.
  package mutating func owe(_ position: QuorumPosition) {
    cleanEnd = nil
    acknowledgesDisk = false
    if position.historyEpoch > 0 { owed = max(owed ?? position, position) }
  }

  package struct CleanEnd: Hashable, Sendable {
    package var replid: ReplicationID
    /// The previous id of the same log, if nothing was written since the change: an append-only file gets the new id with the next write.
    package var formerID: ReplicationID?
    package var offset: Int64
    package init(replid: ReplicationID, formerID: ReplicationID? = nil, offset: Int64) {
      self.replid = replid
      self.formerID = formerID
      self.offset = offset
    }

    /// Whether the loaded data are complete.
    func holds(_ id: ReplicationID, _ end: Int64) -> Bool { end == offset && (id == replid || id == formerID) }
  }

  package init() {}
}

/// The driver's number for a request that is answered later.
package typealias QuorumRequest = Int

/// What the owner of a `QuorumMachine` must do, in this order.
package enum QuorumAction: Hashable, Sendable {
  case log(LogLevel, String)
  /// Write and sync; answer with `persisted` or `persistFailed`.
  case persist(QuorumPromise)
  /// Stop leading or following, and refuse writes. Close the links to the primary and to all replicas.
  case standDown(reason: String)
  /// Answer held requests with this error, since their outcome is unknown.
  case failHeld(reason: String)
  /// Take a new replication id, append the marker of this epoch before anything else, and call `markerAppended`.
  case lead(epoch: UInt64)
  /// Follow this primary, and send the epoch in the handshake.
  case follow(host: String, port: Int)
  /// Send the replies that depend on the log up to here.
  case release(upTo: Int64)
  /// Append a PING to the log. Acknowledging it renews the lease.
  case appendPing
  case answer(QuorumRequest, FenceAnswer)
  case accept(QuorumRequest)
  case refuse(QuorumRequest, String)
}

/// Planted bugs: each breaks a single rule, and the simulator must find it. They exist only in builds with `TERN_PLANTED_BUGS`.
package struct QuorumPlants: OptionSet, Hashable, Sendable {
  package let rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  #if TERN_PLANTED_BUGS
    package static let areCompiledIn = true
    package func has(_ plant: Self) -> Bool { contains(plant) }
  #else
    package static let areCompiledIn = false
    /// The optimizer removes what depends on it.
    @inlinable package func has(_ plant: Self) -> Bool { false }
  #endif

  package static let acknowledgesBeforeQuorum = Self(rawValue: 1 << 0)
  package static let skipsFence = Self(rawValue: 1 << 1)
  package static let followsLower = Self(rawValue: 1 << 2)
  package static let raisesHistoryEarly = Self(rawValue: 1 << 3)
  package static let forgetsPromise = Self(rawValue: 1 << 4)
  package static let trustsAmnesiac = Self(rawValue: 1 << 5)
  package static let servesWithoutLease = Self(rawValue: 1 << 6)
  package static let resumesLeadership = Self(rawValue: 1 << 7)
  package static let promotesRestarted = Self(rawValue: 1 << 8)
  package static let commitsBeforeMarker = Self(rawValue: 1 << 9)
  package static let answersWithinLease = Self(rawValue: 1 << 10)
  /// Any connection that acknowledges counts as a member.
  package static let countsObservers = Self(rawValue: 1 << 11)
  /// Replies that were held when the leadership ended are released, as if their writes had been acknowledged.
  package static let keepsHeldReplies = Self(rawValue: 1 << 12)
  /// Replies to reads are not held, whatever they may have seen.
  package static let answersReadsAtOnce = Self(rawValue: 1 << 13)
  /// With `appendfsync always`, received data are acknowledged before they are on disk.
  package static let acknowledgesUnsynced = Self(rawValue: 1 << 14)
  /// What members acknowledged to an earlier leadership counts in the next.
  package static let keepsProgress = Self(rawValue: 1 << 15)
  /// The lease is counted from when the acknowledgement came, and without a margin.
  package static let countsLeaseFromAnswer = Self(rawValue: 1 << 16)
  /// A reply that no quorum has acknowledged in time is let go.
  package static let releasesAtTimeout = Self(rawValue: 1 << 17)
  /// Reads are answered by members that do not lead.
  package static let servesWithoutLeading = Self(rawValue: 1 << 18)
  /// A new leader continues logs that went on beyond its own beginning.
  package static let continuesForked = Self(rawValue: 1 << 19)
  /// A member without a past vouches for its emptiness.
  package static let trustsBlank = Self(rawValue: 1 << 20)
  /// A fence is answered before the promise is on the disk.
  package static let answersBeforeDisk = Self(rawValue: 1 << 21)
  /// A member that may have lost data counts as trusted as soon as it follows a leader.
  package static let regainsTrustEarly = Self(rawValue: 1 << 22)
  /// A member that was not trusted is, after another restart.
  package static let forgetsDistrust = Self(rawValue: 1 << 24)
  /// Commits are counted by redis.conf's members, whatever changes of them the log holds.
  package static let countsByOldMembership = Self(rawValue: 1 << 25)
  /// A member without a promise obeys any order to follow.
  package static let followsUnfenced = Self(rawValue: 1 << 23)
  /// A member that has cut its damaged log is as trusted as before.
  package static let trustsRepaired = Self(rawValue: 1 << 26)
  /// A follower reads without waiting for its leader's position.
  package static let readsBehindLeader: Self = Self(rawValue: 1 << 27)
  /// A follower's replies do not wait until what they have seen is committed.
  package static let showsUncommitted: Self = Self(rawValue: 1 << 28)
  /// A forwarded write without a reply is sent again.
  package static let repeatsForwarded: Self = Self(rawValue: 1 << 29)
}
