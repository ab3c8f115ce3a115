// The settings, the durable state and the outputs of `QuorumMachine`, whose own comment defines the terms used here.

package import TernQuorum
package import TernWire

/// The settings from redis.conf that control quorum durability.
package struct QuorumConfiguration: Hashable, Sendable {
  /// This node's member id.
  package var own: MemberName
  /// `tern-quorum-timeout`: how long a reply waits for a quorum before the client gets `-UNCERTAIN` instead.
  package var timeoutMilliseconds: Int64 = 5000
  /// `tern-lease`: how long a member stays out of elections after each acknowledgement that it sends to its leader.
  package var leaseMilliseconds: Int64 = 500
  package static let leaseMillisecondsMax: Int64 = 60_000
  /// How long a silent member still counts as present after its lease has ended. This applies only to decisions on
  /// which no safety guarantee depends.
  package var graceMilliseconds: Int64 = 0
  /// The measured round trip to the farthest member, in milliseconds.
  package var roundTrip: Int64 = 0
  /// Whether a member acknowledges log entries only after they are on its disk, as with `appendfsync always`.
  package var acknowledgesDisk: Bool = false
  /// Whether the member has persistence. If so, an empty directory does not prove that the member is new, because the
  /// volume with its data may merely not be mounted.
  package var keepsData: Bool = false
  /// Whether sentinels watch the group, whose members then follow the primary's replicas (rules 24 to 30).
  package var isWatched: Bool = false

  package init(own: MemberName) { self.own = own }
}

/// The reason why a leader refuses a membership change, worded as an error reply for the client.
package struct MembershipRefusal: Error, Hashable, Sendable {
  package let text: String
  init(_ text: String) { self.text = text }
}

/// The election state that a member must not lose in a crash. It is synced to disk before any message that depends on
/// it leaves the node.
package struct QuorumPromise: Hashable, Sendable {
  /// The highest epoch that this member has promised. The member never follows the leader of a lower epoch.
  package var epoch: UInt64 = 0
  /// The number of times that this node has started. It identifies answers to a fence that were given before a restart.
  package var boots: UInt64 = 0
  /// Where the log ended at the last shutdown, if the whole log was on disk then. It is nil while the node is running,
  /// and after a crash.
  package var cleanEnd: CleanEnd?
  /// Whether everything that the member has acknowledged is on its disk, so that the member can be trusted even after a
  /// crash.
  package var acknowledgesDisk: Bool = false
  /// Whether the latest leader treated this node as a learner rather than a member, regardless of the node's own list
  /// of members. A learner is not trusted in elections until a leader counts it as a member.
  package var isLearner: Bool = false
  /// The position that this member's files may have reached before they were lost or truncated (rule 12). It is nil
  /// once the member has caught up and the data are on disk again.
  package var owed: QuorumPosition?
  /// With `tern-join`, the membership that applies while the data contain no membership entry, such as the
  /// list of founders (rule 13). In a group that sentinels watch, the newest membership that the node has seen.
  package var roster: QuorumMembership?
  /// Set only in a group that sentinels watch.
  package var watch: WatchedGroup?
  package var standing: DataStanding = DataStanding()

  /// Records that the files may lack acknowledged writes, even though the previous process synced each write before
  /// acknowledging it.
  package mutating func distrustFiles() { acknowledgesDisk = false }

  /// Records that the files may once have held data up to `position`, and that the member is not to be trusted at its
  /// next start.
  package mutating func owe(_ position: QuorumPosition) {
    cleanEnd = nil
    distrustFiles()
    if position.historyEpoch > 0 { owed = max(owed ?? position, position) }
  }

  /// What a node remembers about a group that sentinels watch.
  package struct WatchedGroup: Hashable, Sendable {
    /// The newest winner of an election that has counted this node's answer (rule 28).
    package var latestWinner: EpochWinner?
    package var nodes: KnownNodes = KnownNodes()
    /// The address at which this node has last followed an elected primary.
    package var primary: ServerAddress?
    /// The node has returned to Redis's rules. Of the promise, only the epoch still matters (rule 30).
    package var hasLeft: Bool = false

    package init() {}
  }

  /// The replication id and the end offset of the log at a clean shutdown.
  package struct CleanEnd: Hashable, Sendable {
    package var replid: ReplicationID
    /// The log's previous replication id, if nothing has been written since the id changed. An append-only file records
    /// a new id only with the next write, so the file may still have the previous id.
    package var formerID: ReplicationID?
    package var offset: Int64
    package init(replid: ReplicationID, formerID: ReplicationID? = nil, offset: Int64) {
      self.replid = replid
      self.formerID = formerID
      self.offset = offset
    }

    /// Whether loaded data with this replication id and end offset are exactly the data that the node had at its
    /// shutdown.
    func matches(replid id: ReplicationID, end: Int64) -> Bool {
      let isSameLog: Bool = id == replid || id == formerID
      return end == offset && isSameLog
    }
  }

  package init() {}
}

/// The number by which the owner of a `QuorumMachine` identifies a request, so that a later action can answer the
/// request.
package typealias QuorumRequest = Int

/// An instruction to the owner of a `QuorumMachine`. The owner must carry out the actions in the order in which they
/// are returned.
package enum QuorumAction: Hashable, Sendable {
  case log(LogLevel, String)
  /// Write the promise to disk and sync it. Then call `persisted` or `persistFailed`.
  case persist(QuorumPromise)
  /// Stop leading or following, and refuse writes. Close the links to the primary and to all replicas.
  case standDown(reason: String)
  /// Replace the replies that are waiting for a commit with this error, because the outcome of their writes is unknown.
  case failHeld(reason: String)
  /// Become the leader: take a new replication id, append this epoch's marker before any other log entry, and then call
  /// `markerAppended`.
  case lead(epoch: UInt64)
  /// Go on as the primary in a new epoch: keep the clients and their held replies, disconnect the members, append the
  /// epoch's marker, and then call `markerAppended`.
  case renew(epoch: UInt64)
  /// Append this membership to the log, and then call `membershipAppended`.
  case changeMembers(QuorumMembership)
  /// The node's departure from its group is on disk. Discard the machine.
  case leave
  /// Replicate from the primary at this address, and send the promised epoch in the handshake.
  case follow(host: String, port: Int)
  /// The log is committed up to this offset. Send the replies that were waiting for that part of the log.
  case release(upTo: Int64)
  /// Send a heartbeat to the members, whose answers renew the leader's lease.
  case sendHeartbeats
  case answer(QuorumRequest, FenceAnswer)
  case accept(QuorumRequest)
  case refuse(QuorumRequest, String)
}
