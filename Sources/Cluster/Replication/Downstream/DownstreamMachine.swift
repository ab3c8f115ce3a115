/// The primary's side of replication, for all replicas of this node (also those of a node that is a replica itself).
///
///     REPLCONF … ─▶ candidate ── PSYNC/SYNC ──▶ waiting ── snapshotTaken ──▶ preparing
///                       │                                                        │ released, and for
///                       │ PSYNC, decision: continue                              ▼ $<length> also sized
///                       └────────────────────▶ online ◀── transferCompleted ── transferring
///
/// The machine stores no part of the log. Each replica has two positions in it: `handed` (given to the driver by
/// `takeRange`) and `sent` (written to the socket). They keep the log from being trimmed (`retainFrom`), beginning with
/// the snapshot's offset, so that a replica can continue without a gap even if it takes long to load.
///
/// Redis's replicas look for the end mark only at the end of each read. So after an RDB with an end mark, nothing is
/// sent until the first `REPLCONF ACK`.
package struct DownstreamMachine {
  package var configuration: DownstreamConfiguration
  /// Where the log comes from. A PSYNC is answered accordingly.
  package var source: Source = .none
  package internal(set) var replicas: [Replica] = []
  package internal(set) var backlogIsActive = false
  /// The position that the log has reached.
  package internal(set) var logEnd: Int64
  /// For INFO stats: `sync_full`, `sync_partial_ok`, `sync_partial_err`.
  package internal(set) var fullSyncs = 0
  package internal(set) var partialSyncsAccepted = 0
  package internal(set) var partialSyncsRefused = 0
  /// The accepted ones that began in the append-only file.
  package internal(set) var partialSyncsFromDisk = 0
  /// Why the full syncs were needed.
  package internal(set) var fullSyncReasons: [FullResyncReason.Kind: Int] = [:]
  package internal(set) var lastFullSyncReason: String?
  /// Replicas that were disconnected because they lagged too far.
  package internal(set) var lagDrops = 0
  /// The part of the log that is in the append-only file, as last reported; nil without one. A replica that lags far
  /// can be served from there and then needs no memory.
  package var onDisk: DiskLog?
  /// Why the host keeps a replica waiting; for INFO.
  package var refusal: String?
  /// Replicas that gave up an RDB with the expiries of hashes' fields, by name, and when: see
  /// `fieldExpiries(for:now:)`.
  var oldReplicas: [String: Int64] = [:]
  /// The names of replicas that have loaded an RDB in that format.
  var provenReplicas: Set<String> = []
  /// The names of replicas whose next sync must be a full one, to show whether they load that format.
  var replicasToTest: Set<String> = []
  /// Replicas outside the quorum get nothing after this position.
  package internal(set) var releasedEnd: Int64 = .max
  /// The totals of output over compressed links so far.
  package internal(set) var compression = LinkCompressionCounts()

  /// Connections that have sent REPLCONF and are not replicas yet.
  var candidates: [Int: Candidate] = [:]
  var groups: [Group] = []
  var nextGroup = 1
  var random: any RandomNumberGenerator & Sendable
  var pingedAt: Int64?
  /// When the members that wait for a snapshot have last got a sign of life.
  var membersPingedAt: Int64 = .min / 2
  /// Since when there has been no replica; nil while there is one.
  var aloneSince: Int64?

  package enum Source: Hashable, Sendable {
    /// This node is a primary.
    case none
    case connected
    /// This node is a replica without a working link; a full sync from it would spread stale data as if it were good.
    case disconnected
  }

  package init(configuration: DownstreamConfiguration, logEnd: Int64, random: any RandomNumberGenerator & Sendable) {
    self.configuration = configuration
    self.logEnd = logEnd
    self.random = random
  }

  /// The REPLCONF settings of a connection.
  struct Candidate {
    var listeningPort = 0
    var announcedAddress = ""
    var understandsEndMark = false
    var understandsPSYNC2 = false
    var understandsLZ4 = false
    /// How the replica reads hashes with expiring fields from an RDB; nil if the handshake does not show it.
    var fieldExpiries: FieldExpiryForm?
    /// The replica has no keys, whatever its offset is.
    var holdsNothing = false
    var isReturning: Bool = false
    var past: ReplicaPast?
    var reclaims: Bool = false
    var comparesData: Bool = false
    /// It would join a quorum of this primary, and has the right to.
    var offersToJoin: Bool = false
    /// See `UpstreamConfiguration.needsRedisRules`. Redis and earlier releases do not say, and always need them.
    var needsRedisRules: Bool = true
    var wasInvited: Bool = false
    /// Its name in the quorum, once this leader has welcomed it.
    var member: String?
    var users: UserExchange = UserExchange()
    /// The optional modules of a Tern replica, in lower case.
    var modules: [String] = []
    var rdbOnly = false
    var filter = SnapshotFilter.everything
    var version: String?

    func name(at address: String) -> String {
      let host: String = announcedAddress.isEmpty ? address : announcedAddress
      let port: String = listeningPort == 0 ? "<unknown-replica-port>" : String(listeningPort)
      return "\(host):\(port)"
    }
  }

  package struct Replica {
    package let id: Int
    /// The socket's peer address.
    let address: String
    var candidate: Candidate
    package internal(set) var phase: Phase
    /// Next position to give to the driver. From the snapshot on: `sent <= handed <= logEnd`.
    var handed: Int64
    package internal(set) var sent: Int64
    package internal(set) var acknowledged: Int64 = 0
    /// The offset up to which its append-only file is on disk (REPLCONF ACK … FACK); -1 without a file.
    package internal(set) var synced: Int64 = -1
    /// The time of the last REPLCONF ACK or newline. A sync counts as one, or a new replica would be late before it
    /// could answer.
    var acknowledgedAt: Int64
    /// When it began to wait, or when the transfer last moved.
    var movedAt: Int64
    /// It uses the old SYNC, without offsets and ACKs. Its silence is normal.
    let isPrePSYNC: Bool
    /// The time since which its lag has exceeded the soft limit.
    var overSoftLimitSince: Int64?
    var isHeartbeatDue: Bool = false
    /// In the order of their offsets, which are never before `handed`.
    var inserts: [Insert] = []
    /// Only pings in the log keep its link alive.
    var needsPings: Bool = true

    package enum Phase: Hashable, Sendable {
      case waiting
      case preparing(group: Int)
      case transferring(group: Int, framing: SnapshotFraming)
      /// `streams` is false until the first ACK after an end mark.
      case online(streams: Bool)
      /// It requested only the RDB (`redis-cli --rdb`), and has it.
      case transmitted
    }

    package var listeningPort: Int { candidate.listeningPort }
    /// Where clients and sentinels find it.
    package var shownAddress: String { candidate.announcedAddress.isEmpty ? address : candidate.announcedAddress }
    /// As Redis's log lines name it.
    package var name: String { candidate.name(at: address) }
    package var version: String? { candidate.version }
    package var isOnline: Bool { if case .online = phase { true } else { false } }
    package var streams: Bool { phase == .online(streams: true) }
    var isMember: Bool { candidate.member != nil }
    package var group: Int? {
      switch phase {
      case .preparing(let group), .transferring(let group, _): group
      case .waiting, .online, .transmitted: nil
      }
    }
    /// Nothing of the RDB is on the wire yet, so an empty line cannot be taken for a part of it.
    var awaitsSnapshot: Bool { if case .preparing = phase { true } else { phase == .waiting } }
    /// Whether its full sync has shown progress lately. While it loads, a replica sends a newline each second. A
    /// snapshot that is written to a file first shows no progress, and counts until `repl-timeout`.
    func isSyncMoving(now: Int64, timeout: Int64) -> Bool {
      now - max(movedAt, acknowledgedAt) <= (awaitsSnapshot ? timeout : 3000)
    }
    var holdsLog: Bool {
      switch phase {
      case .waiting, .transmitted: false
      case .preparing, .transferring, .online: true
      }
    }
    var framing: SnapshotFraming = .length
    /// The contents that its RDB should have.
    var filter = SnapshotFilter.everything
    /// Its RDB has hashes with expiring fields, and it may be too old to read them. Its first ACK will show.
    var isOnTrial = false
    /// nil if it has the commands for expiring fields, or keeps no copy.
    var fieldExpiryFilter: FieldExpiryFilter?
    /// The number of pieces of its RDB that were sent.
    var piecesSent = 0
    /// The RDB that it is being sent has been produced to the end.
    var isEncoded = false
    /// The live stream goes through LZ4.
    package internal(set) var isCompressed = false
    package internal(set) var compression = LinkCompressionCounts()
  }

  /// A snapshot and the replicas that share it. It lives as long as one of them needs it.
  struct Group {
    let number: Int
    let framing: SnapshotFraming
    let filter: SnapshotFilter
    /// nil until the snapshot is taken.
    var offset: Int64?
    /// Milliseconds.
    var takenAt: Int64 = .min / 2
    /// The length of its RDB, once it has been counted.
    var byteCount: Int64?
    var isSized: Bool { byteCount != nil }
    /// Some hash in it has fields that expire.
    var holdsFieldExpiries = false
  }

  package struct LinkCompressionCounts: Hashable, Sendable {
    package var rawBytes: Int64 = 0
    package var wireBytes: Int64 = 0
    /// The part of the raw bytes that was sent uncompressed, as it did not shrink.
    package var bypassedBytes: Int64 = 0
  }

  package func replica(_ id: Int) -> Replica? { replicas.first { $0.id == id } }

  package func isCompressed(_ id: Int) -> Bool { index(of: id).map { replicas[$0].isCompressed } ?? false }

  /// The name that a connection from `address` would have as a replica.
  package func candidateName(_ id: Int, address: String) -> String { (candidates[id] ?? Candidate()).name(at: address) }
  /// Whether the connection is from Tern, which alone sends both a version and Redis's form of expiry times.
  package func isTern(_ id: Int) -> Bool {
    candidates[id].map { $0.version != nil && $0.fieldExpiries == .redis } ?? false
  }
  package func hasModule(_ name: String, _ id: Int) -> Bool {
    candidates[id]?.modules.contains(name.lowercased()) ?? false
  }
  /// Whether the connection is from a server that keeps a copy, unlike tools that fetch an RDB or only observe the
  /// stream.
  package func isServer(_ id: Int) -> Bool { candidates[id].map { $0.listeningPort != 0 && !$0.rdbOnly } ?? false }
  package func saysItIsEmpty(_ id: Int) -> Bool { candidates[id]?.holdsNothing ?? false }
  package func saysItReturns(_ id: Int) -> Bool { candidates[id]?.isReturning ?? false }
  package func past(of id: Int) -> ReplicaPast? { candidates[id]?.past }

  /// The lowest position that any replica or the backlog needs. The log may be trimmed before it.
  package var retainFrom: Int64 {
    var lowest = backlogIsActive ? max(0, logEnd - max(0, configuration.backlogBytes)) : logEnd
    for index in replicas.indices where replicas[index].sent < lowest && replicas[index].holdsLog {
      lowest = min(lowest, neededFromMemory(replicas[index].sent))
    }
    return lowest
  }

  private func neededFromMemory(_ position: Int64) -> Int64 {
    guard logEnd - position > max(configuration.backlogBytes, configuration.memoryLagBytesMax), let onDisk,
      onDisk.start <= position
    else {
      return position
    }
    return max(position, min(onDisk.end, logEnd))
  }

  /// The lowest position that a replica still has to be sent: files from there on are kept. nil without replicas.
  package var lowestCursor: Int64? {
    var lowest: Int64?
    for index in replicas.indices where replicas[index].holdsLog { lowest = min(lowest ?? .max, replicas[index].sent) }
    return lowest
  }

  /// How many more replicas may be sent an RDB now. A snapshot on order will have one replica at least.
  var freeFullSyncs: Int {
    max(1, configuration.concurrentFullSyncsMax) - replicas.count { $0.group != nil }
      - groups.count { $0.offset == nil }
  }

  /// How many bytes the slowest replica still has to be sent.
  package var lagBytesMax: Int64 {
    replicas.reduce(0) { $1.holdsLog ? max($0, logEnd - $1.sent) : $0 }
  }

  /// The lag that back pressure bounds. A replica in its full sync counts unless the files keep its part of the log.
  package func backpressureLag(now: Int64) -> ReplicaLag {
    var lag: ReplicaLag = ReplicaLag()
    for index in replicas.indices where replicas[index].holdsLog {
      let bytes: Int64 = logEnd - replicas[index].sent
      if replicas[index].streams {
        lag.bytes = max(lag.bytes, bytes)
      } else if !isKeptInFiles(from: replicas[index].sent),
        replicas[index].isSyncMoving(now: now, timeout: configuration.timeoutMilliseconds)
      {
        lag.bytes = max(lag.bytes, bytes)
        lag.syncingBytes = max(lag.syncingBytes, bytes)
      }
    }
    return lag
  }

  /// How many bytes of the log the slowest replicas still have to be sent.
  package struct ReplicaLag: Hashable, Sendable {
    package var bytes: Int64 = 0
    /// The greatest lag of a replica whose full sync makes progress. It cannot read the log until its sync ends.
    package var syncingBytes: Int64 = 0

    package init() {}
  }

  /// For a node that starts with a history on disk: replicas may request what is logged from now on.
  package mutating func activateBacklog(now: Int64) {
    backlogIsActive = true
    aloneSince = replicas.isEmpty ? now : nil
  }

  func index(of id: Int) -> Int? {
    for index in replicas.indices where replicas[index].id == id { return index }
    return nil
  }
}
