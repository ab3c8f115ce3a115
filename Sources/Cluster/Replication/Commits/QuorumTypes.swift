package import TernQuorum
package import TernWire

/// The settings of redis.conf for quorum durability.
package struct QuorumConfiguration: Hashable, Sendable {
  /// `tern-members`: the data nodes, including this one. They count until the log holds a change of them. Empty with
  /// discovery.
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
  /// The measured round trip to the farthest member, in milliseconds.
  package var roundTrip: Int64 = 0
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
  package init(_ configuration: QuorumConfiguration) {
    self.init(names: configuration.members, copies: configuration.copies)
  }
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
  /// The latest leader did not count this node as a member, whatever its own list says. It is not trusted in elections
  /// until one does.
  package var isLearner = false
  /// How far this member's files may have gone before they were lost or cut; nil once they have caught up (rule 12).
  package var owed: QuorumPosition?
  /// With discovery: the members that count while the data have none, such as the founders (rule 13).
  package var roster: QuorumMembership?

  /// The files may lack something that was acknowledged, although the process has ended as if they had everything.
  package mutating func distrustFiles() { acknowledgesDisk = false }

  /// Records that the files may have had data up to `position`.
  package mutating func owe(_ position: QuorumPosition) {
    cleanEnd = nil
    distrustFiles()
    if position.historyEpoch > 0 { owed = max(owed ?? position, position) }
  }

  package struct CleanEnd: Hashable, Sendable {
    package var replid: ReplicationID
    /// The previous id of the same log, if nothing was written since the change: an append-only file gets the new id
    /// with the next write.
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

/// Orders to the owner of a `QuorumMachine`, to be carried out in sequence.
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
  /// Ask the members to renew the lease.
  case sendHeartbeats
  case answer(QuorumRequest, FenceAnswer)
  case accept(QuorumRequest)
  case refuse(QuorumRequest, String)
}
