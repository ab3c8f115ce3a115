// How a replica comes to join the quorum of a primary that sentinels watch. It names `joinCapability` in its handshake,
// and a primary that leads an epoch answers with `invitation`. Any other server ignores the capability.
extension DownstreamMachine {
  /// What a replica's offer to join means on this connection.
  package enum Joining: Sendable {
    /// The connection's user may not speak as a member.
    case forbidden
    /// The primary has no quorum yet, and only notes the offer.
    case noted
    case invited
  }

  static let joinCapability: String = "tern-joins"
  static let redisRulesDeclinedCapability: String = "tern-keeps-quorum"
  static let invitation: String = "+OK join"

  /// Whether a replica that has all data would join a quorum.
  package var hasReplicaThatJoins: Bool { replicas.contains { $0.isOnline && $0.candidate.offersToJoin } }

  /// Whether a replica that has all data could take over under Redis's rules, but never as a member.
  package var hasReplicaThatNeedsRedisRules: Bool { replicas.contains { $0.isOnline && $0.candidate.needsRedisRules } }

  /// Disconnects the replicas that offered to join before this primary had a quorum, so that they repeat their
  /// handshake.
  package mutating func disconnectUninvited(now: Int64) -> [DownstreamAction] {
    var actions: [DownstreamAction] = []
    for replica in replicas where replica.isOnline && replica.candidate.offersToJoin && !replica.candidate.wasInvited {
      actions += drop(replica.id, now: now)
    }
    return actions
  }

  /// Closes the connections of these members, even those that have not sent PSYNC yet.
  package mutating func disconnect(members ids: [Int], now: Int64) -> [DownstreamAction] {
    var actions: [DownstreamAction] = []
    for id in ids { actions += replica(id) == nil ? [.close(id)] : drop(id, now: now) }
    return actions
  }

  /// The address at which the node on this connection listens, as far as its handshake has told.
  ///
  /// - Parameter host: the socket's peer
  package func listeningAddress(of id: Int, host: String) -> String {
    replica(id)?.name ?? candidateName(id, address: host)
  }
}
