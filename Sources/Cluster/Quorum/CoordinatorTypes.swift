package import TernWire

/// The directives that a `Coordinator` reads. Times are milliseconds.
package struct CoordinatorSettings: Sendable {
  package var instance: Instance
  /// `tern-members`, for a fixed list.
  package var listed: [MemberName] = []
  /// `tern-election-timeout`: a leader that is silent or commits nothing for this long is replaced. Slow links add to
  /// it. If it is nil, a `PauseRecord` decides.
  package var electionTimeout: Int64?
  /// `tern-lease`. The leader's heartbeats come three times in a lease, so a derived timeout is never shorter than one.
  package var lease: Int64 = 0
  /// A connection that is silent for this long is replaced. Slow links and a longer election timeout add to it.
  package var linkTimeout: Int64 = 1400
  /// An instance that says that it is busy counts as working for at most this long.
  package var busyMax: Int64 = 30_000
  /// `tern-replace-after`
  package var replaceAfter: Int64 = 10_000
  /// The words after AUTH for other instances.
  package var login: [[UInt8]]?
  /// `requirepass` is set.
  package var hasPassword: Bool = false
  package var plants: QuorumPlants = []

  package init(_ instance: Instance) { self.instance = instance }
}

/// The node's present state, for one step.
package struct LocalState: Sendable {
  package var state: MemberState
  package var outlook: Outlook = Outlook()
  /// The leader that the node is told to follow.
  package var following: ServerAddress?
  package var stream: Stream = .down
  /// Since the last step, the stream has shown that its leader commits, or a full sync has moved.
  package var hasHeardLeader: Bool = false
  /// Since the last step, the stream has had any bytes.
  package var hasStreamMoved: Bool = false
  /// Since the last step, bytes of a handshake or a full sync have arrived, or the link has waited for this node
  /// itself.
  package var hasLinkAdvanced: Bool = false
  /// The leader has refused or closed the previous link before its stream began.
  package var isRetryingLink: Bool = false
  /// Leader: the nodes that have acknowledged lately, and those that have the whole log.
  package var close: Set<MemberName> = []
  package var level: Set<MemberName> = []
  /// Leader: the whole log is committed.
  package var isDrained: Bool = false
  /// Leader: its marker and the latest change of the members are committed.
  package var mayChangeMembers: Bool = false

  package enum Stream: Sendable { case down, syncing, up }

  package init(_ state: MemberState) { self.state = state }
}

/// Orders to the owner of a `Coordinator`, to be carried out in sequence.
package enum CoordinatorAction: Hashable, Sendable {
  case log(LogLevel, String)
  /// Look up the instances, and call `discovered`.
  case discover
  /// Connect, and call `linkOpened` or `linkEnded`.
  case open(link: Int, ServerAddress)
  case send(link: Int, [UInt8])
  case close(link: Int)
  case announce(GroupView)

  /// Store these members with the promise. They count while the data have none.
  case roster(QuorumMembership)
  case prepare(epoch: UInt64)
  /// Call `fenceEnded` with the result.
  case fence(epoch: UInt64, released: UInt64?)
  case promote(epoch: UInt64, FenceAnswer)
  case follow(epoch: UInt64, ServerAddress)
  /// Stop leading or following, for this reason.
  case resign(String)
  /// Close the link to the leader, and connect again.
  case relink
  /// While this is on, writes wait and the log does not grow.
  case drain(Bool)
  case change(QuorumMembership.Change)
  /// Write the present members to the log, and with them a former voter, which need not follow.
  case recordMembers(restoring: MemberName?)
  /// Continue the cluster alone, as by `TERN RECOVER FORCE`.
  case recover
  /// Continue under a new id.
  case rename
  /// The end of `handOver`.
  case handedOver(failure: String?)
}
