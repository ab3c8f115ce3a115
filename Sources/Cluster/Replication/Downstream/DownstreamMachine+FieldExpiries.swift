import TernWire

// Finds out which replicas can read hashes with expiring fields from an RDB.
//
// Valkey sends its version; Redis 8 and Tern send a capability. Redis 7.0, 7.2 and 7.4 have identical handshakes, but
// only 7.4 can read such hashes. So the RDB declares the format of 7.4 in its first bytes. An older Redis stops reading
// there, closes the connection and asks again. Then it gets the hashes without the times.
extension DownstreamMachine {
  /// The capability of a Tern replica that reads them as Redis does. Redis ignores unknown capabilities.
  static let fieldExpiryCapability = "hash-field-expiry"
  /// Redis 8 can receive the RDB on a separate connection. Older versions do not send this capability.
  static let redis8Capability = "rdb-channel-repl"
  /// The capability of a Tern replica without keys.
  static let emptyCapability = "tern-empty"
  /// The replica has lost its link, and connects to the same address again.
  static let returningCapability: String = "tern-returning"
  /// Sent by a primary that takes its data back from a replica.
  static let reclaimCapability: String = "tern-reclaim"
  /// Followed by the name of a module that a Tern replica has.
  static let moduleCapability: String = "tern-module-"

  /// How long a replica is considered old. Afterwards it may have been upgraded.
  static let oldReplicaMilliseconds: Int64 = 3_600_000
  /// An old replica that parses the RDB while receiving it has given up after at most this many pieces.
  static let refusalPiecesMax = 32

  func fieldExpiries(for replica: Replica, now: Int64) -> FieldExpiryForm {
    if let known = replica.candidate.fieldExpiries { return known }
    guard let refusedAt = oldReplicas[replica.name], now - refusedAt < Self.oldReplicaMilliseconds else {
      return .redis
    }
    return .omitted
  }

  /// The replica has closed the connection. This shows whether it could not read the RDB.
  mutating func noteFailedLoad(_ replica: Replica, now: Int64) -> [DownstreamAction] {
    guard replica.isOnTrial else { return [] }
    switch replica.phase {
    case .online: break
    // A large RDB that breaks off in its midst was cut off by something else.
    case .transferring where replica.piecesSent <= Self.refusalPiecesMax: break
    case .waiting, .preparing, .transferring, .transmitted: return []
    }
    oldReplicas = oldReplicas.filter { now - $0.value < Self.oldReplicaMilliseconds }
    oldReplicas[replica.name] = now
    return [
      .log(
        .notice,
        """
        Replica \(replica.name) did not load an RDB with hashes whose fields expire. It seems to be older than \
        Redis 7.4, and now receives them without the expiry times.
        """
      )
    ]
  }
}
