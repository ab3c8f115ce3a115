package import TernWire

/// The configuration values that a `Coordinator` uses. Times are in milliseconds.
package struct CoordinatorSettings: Sendable {
  package var instance: Instance
  /// `tern-election-timeout`: the milliseconds after which a leader that is silent or commits nothing is replaced. An
  /// allowance for slow links is added. If the value is nil, `PauseRecord` derives a timeout from the voters' recent
  /// pauses.
  package var electionTimeout: Int64?
  /// `tern-lease`: the length of the leader's lease, in milliseconds. The leader sends only three heartbeats during a
  /// lease, so an election timeout that is derived from pauses is never shorter than one lease.
  package var lease: Int64 = 0
  /// The milliseconds of silence after which a connection to another instance is replaced. The election timeout is used
  /// instead if it is longer, and an allowance for slow links is added.
  package var linkTimeout: Int64 = 1400
  /// The longest time, in milliseconds, for which an instance that reports being busy with a long command still counts
  /// as working.
  package var busyMax: Int64 = 30_000
  /// `tern-replace-after`: the milliseconds for which a voter may be absent or lag behind before the leader replaces
  /// it.
  package var replaceAfter: Int64 = 10_000
  /// The arguments of the AUTH command with which this instance logs in to other instances, or nil if it has no
  /// password.
  package var login: [[UInt8]]?
  /// Bugs that the simulator plants on purpose, to prove that its checks find them.
  package var plants: QuorumPlants = []

  package init(_ instance: Instance) { self.instance = instance }
}

/// The current state of this instance's node, which is the input to one step of the `Coordinator`.
package struct LocalState: Sendable {
  package var state: MemberState
  package var outlook: Outlook = Outlook()
  /// The address of the leader that the node has been told to follow, if any.
  package var following: ServerAddress?
  package var stream: Stream = .down
  /// Whether, since the previous step, the replication stream has shown that a quorum answers the leader. It is also
  /// true while that evidence is delayed by a full sync, a long command or input that this node has held back.
  package var hasHeardLeader: Bool = false
  /// Whether any bytes have arrived on the replication stream since the previous step.
  package var hasStreamMoved: Bool = false
  /// Whether bytes of a handshake or a full sync have arrived since the previous step, or the link to the leader is
  /// waiting for this node rather than for the leader.
  package var hasLinkAdvanced: Bool = false
  /// Whether the previous link to the leader was refused or broke before its replication stream began.
  package var isRetryingLink: Bool = false
  /// On a leader, the nodes that follow closely, as their recent acknowledgements show. Empty on other nodes.
  package var close: Set<MemberName> = []
  /// The nodes in `close` that have acknowledged the whole log.
  package var level: Set<MemberName> = []
  /// Whether this node leads, its whole log is committed, and no follower holds a read lease from it.
  package var isDrained: Bool = false
  /// Whether this node leads, and both the first log entry of its epoch (the *marker*) and the latest change of the
  /// members are committed.
  package var mayChangeMembers: Bool = false

  /// The state of the replication link to the leader: not established, waiting for or receiving a full sync, or
  /// streaming writes.
  package enum Stream: Sendable { case down, syncing, up }

  package init(_ state: MemberState) { self.state = state }
}

/// An order from a `Coordinator` to the node that owns it. The node carries out the orders in the sequence in which
/// they are returned.
package enum CoordinatorAction: Hashable, Sendable {
  case log(LogLevel, String)
  /// Look up the addresses of the cluster's instances, and pass them to `Coordinator.discovered`.
  case discover
  /// Connect to the address, and report the outcome by calling `Coordinator.linkOpened` or `Coordinator.linkEnded`.
  case open(link: Int, ServerAddress)
  case send(link: Int, [UInt8])
  case close(link: Int)
  /// Pass on the current leader and members, so that the sentinel can report them to clients.
  case announce(GroupView)

  /// Store this list of members on disk, together with the node's promise (the highest epoch that it has agreed to).
  /// The list applies as long as the node's data contain no list of members.
  case roster(QuorumMembership)
  /// Store the epoch on disk ahead of a planned handover, so that clients need not wait for the disk during the fence.
  case prepare(epoch: UInt64)
  /// Promise the epoch on disk, stop leading or following, and pass the result to `Coordinator.fenceEnded`. `released`
  /// is an epoch whose leader has confirmed that it no longer leads, so that its lease need not be waited for.
  case fence(epoch: UInt64, released: UInt64?)
  /// Become the leader of the epoch. The answer is the vote with which this member won the election.
  case promote(epoch: UInt64, FenceAnswer)
  /// Follow the leader of the epoch, which is at the given address.
  case follow(epoch: UInt64, ServerAddress)
  /// Stop leading or following, for the given reason.
  case resign(String)
  /// Close the link to the leader, and connect again.
  case relink
  /// Pause writes (true) or resume them (false). The log does not grow during the pause, so a successor can catch up
  /// before a handover.
  case drain(Bool)
  /// Add or remove one voter.
  case change(QuorumMembership.Change)
  /// Write the current list of members to the log. If `restoring` names a former voter, add that voter to the list
  /// again, even if it is not following the leader.
  case recordMembers(restoring: MemberName?)
  /// Continue the cluster with this node as its only member, as `TERN RECOVER FORCE` does.
  case recover
  /// Give up the node's cluster of one, which has no data, as `TERN DISCARD` does.
  case discard
  /// Take a new member id, because this instance's directory is a copy of another instance's directory.
  case rename
  /// Report that the handover begun by `Coordinator.handOver` has ended. `failure` is the reason why it failed, or nil
  /// if it succeeded.
  case handedOver(failure: String?)
}
