import TernWire

// Finds out which replicas can read hashes with expiring fields from an RDB.
//
// Valkey sends its version; Redis 8 and Tern send a capability. Redis 7.0, 7.2 and 7.4 have identical handshakes, but
// only 7.4 can read such hashes. So the RDB declares the format of 7.4 in its first bytes. An older Redis stops reading
// there, closes the connection and asks again. Then it gets the hashes without the times.
//
// The stream has the same problem, which `FieldExpiryFilter` describes. A replica whose version is still unknown is
// disconnected before the first transaction that an old one would discard, and is tested with a full sync.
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

  /// A bound for the sets of names, which peers choose.
  private static let namesMax: Int = 1000

  func needsFieldExpiryTest(_ replica: Replica, now: Int64) -> Bool {
    replicasToTest.contains(replica.name) && makeFieldExpiryFilter(for: replica, now: now)?.replacesCommands == false
  }

  func makeFieldExpiryFilter(for replica: Replica, now: Int64) -> FieldExpiryFilter? {
    guard replica.listeningPort != 0, !replica.candidate.rdbOnly else { return nil }
    if fieldExpiries(for: replica, now: now) == .omitted { return FieldExpiryFilter(replacesCommands: true) }
    let hasCommands: Bool = replica.candidate.fieldExpiries != nil || provenReplicas.contains(replica.name)
    return hasCommands ? nil : FieldExpiryFilter(replacesCommands: false)
  }

  /// Adapts the next bytes of the replica's stream. Returns no actions unless the replica must be disconnected, and
  /// then the bytes must not be sent.
  package mutating func filterFieldExpiries(in bytes: inout [UInt8], for id: Int, now: Int64) -> [DownstreamAction] {
    guard let index: Int = index(of: id), replicas[index].fieldExpiryFilter?.pass(&bytes) == false else { return [] }
    let name: String = replicas[index].name
    if replicasToTest.count >= Self.namesMax { replicasToTest = [] }
    replicasToTest.insert(name)
    let text: String = """
      Replica \(name) is disconnected: a transaction changes the expiry of a hash field, and a Redis older than 7.4 \
      would discard it. A full sync shows whether this replica is that old.
      """
    return [.log(.notice, text)] + drop(id, now: now)
  }

  /// The replica has acknowledged an RDB in the format for expiring fields.
  mutating func notePassedTrial(at index: Int) {
    replicas[index].isOnTrial = false
    if provenReplicas.count >= Self.namesMax { provenReplicas = [] }
    provenReplicas.insert(replicas[index].name)
    replicasToTest.remove(replicas[index].name)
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
    replicasToTest.remove(replica.name)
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
