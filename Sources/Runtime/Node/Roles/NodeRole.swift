/// What a node is in relation to other nodes, such as a primary or a replica. `NodeCore+Roles.swift` has the
/// transitions.
package enum NodeRole: Hashable, Sendable {
  case primary
  case replica
  /// A member of a quorum that neither leads nor follows: it takes no writes and answers no reads.
  case idle
  case leader(epoch: UInt64)
  case follower

  /// Accepts no writes from clients, except with `replica-read-only no`.
  var isReplica: Bool {
    switch self {
    case .primary, .leader: false
    case .replica, .idle, .follower: true
    }
  }
}
