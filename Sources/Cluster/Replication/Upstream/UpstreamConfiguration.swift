package import TernWire

/// The settings of redis.conf for a replica. All can change at run time (`UpstreamMachine.configuration`).
package struct UpstreamConfiguration: Hashable, Sendable {
  /// `masteruser`; nil authenticates as the default user.
  package var masterUser: [UInt8]?
  /// `masterauth`; nil sends no AUTH.
  package var masterAuth: [UInt8]?
  /// `replica-announce-port`, or the port that this node listens on.
  package var announcedPort = 6379
  /// `replica-announce-ip`; nil lets the primary take the socket's address.
  package var announcedAddress: String?
  /// `repl-timeout`, for the connect, each answer of the handshake, the transfer, and silence on the live stream.
  package var timeoutMilliseconds: Int64 = 60_000
  /// The pause before the second attempt in a row. It doubles with each further attempt, up to the maximum, which is
  /// Redis's fixed pause. Each pause is shortened at random by up to a half, so that the replicas of a returning
  /// primary do not all connect at the same time.
  package var reconnectDelayMilliseconds: Int64 = 100
  package var reconnectDelayMaxMilliseconds: Int64 = 1000
  /// `REPLCONF ACK` at every `applied(to:)` instead of once a second: a quorum waits for it.
  package var acknowledgesAtOnce = false
  /// `repl-compression`: the primary may send LZ4 (`capa lz4`).
  package var understandsLZ4 = false
  /// The names of this node's optional modules, which the primary learns in the handshake.
  package var modules: [String] = []
  /// This node's acknowledgements count for a quorum. It introduces itself to its primary (`introduceMember`), and the
  /// owner decides what to acknowledge (`acknowledge`).
  package var isMember = false
  /// This node is no member, but would join the quorum of a primary that sentinels watch (`invited`).
  package var offersToJoin: Bool = false
  /// Sentinels may promote this node, but its settings keep it from ever being a member. A primary that has only such
  /// replicas leaves its quorum, since it could not fail over otherwise.
  package var needsRedisRules: Bool = true
  /// That of the users which this member shares with its cluster; nil if it shares none.
  package var usersDigest: UInt64?
  /// Whether the RDB goes through a file first; for the log line only.
  package var loadsFromDisk = false
  /// Bytes that may arrive after the RDB while it is still being loaded. A driver that honours `pauseReading` stays far
  /// below.
  package var earlyBytesMax = 16 << 20

  package init() {}
}

/// Orders to the owner of an `UpstreamMachine`, in sequence. `link` numbers the connection and is part of every event
/// about it, so that late events of an earlier connection can be recognized.
package enum UpstreamAction: Hashable, Sendable {
  case log(LogLevel, String)
  /// Open a connection; answer with `connected` or `connectFailed`.
  case connect(link: Int, host: String, port: Int)
  /// Close it; no `disconnected` is needed.
  case close(link: Int)
  case send(link: Int, [UInt8])
  /// The answer to `usersDigest`; false for a Redis, and for a leader without `tern-join`.
  case primarySharesUsers(Bool)
  /// An RDB begins. Load it next to the current data. `expectedBytes` is nil if the RDB ends with a mark; `replid` is
  /// nil if the primary only supports the old SYNC: then this node starts a new history at `offset`.
  case beginLoad(link: Int, expectedBytes: Int64?, replid: ReplicationID?, offset: Int64)
  /// RDB bytes: this range of the bytes passed to `received`.
  case loadBytes(Range<Int>)
  /// RDB bytes that were held back because they look like the begin of the end mark.
  case loadHeldBytes([UInt8])
  /// The RDB is complete. Put the loaded data in place of the old, let the history adopt the id (`adoptFullResync`),
  /// let the log begin at the offset, drop this node's own replicas, and answer with `loadFinished` or `loadFailed`.
  case endLoad(link: Int)
  /// The link failed during the RDB. Discard what was loaded, and keep the old data.
  case abortLoad
  /// The host is busy with the load, and what follows is for afterwards: let TCP hold it.
  case pauseReading(link: Int)
  case resumeReading(link: Int)
  /// `+CONTINUE`: the stream goes on where it ended. If `replid` is new, the history adopts it (`adoptContinue`) at the
  /// offset applied so far, and this node's own replicas must be dropped.
  case continued(replid: ReplicationID)
  /// Live stream: execute this range of the bytes passed to `received`, after all before it, and append it to the log
  /// as it is. An incomplete command at the end stays with the host until the next range, and is dropped at
  /// `discardPartialCommand`.
  case stream(Range<Int>)
  /// Live stream that came while the host was loading.
  case streamBytes([UInt8])
  /// The stream was interrupted or starts again. Discard an incomplete command.
  case discardPartialCommand
  /// The primary accepts `offersToJoin`. Become a member and call `relink`, or decline with `admitted`.
  case invited(link: Int)

  // For members only (`UpstreamConfiguration.isMember`).
  /// Send `REPLCONF tern-member <name> promise <epoch>`.
  case introduceMember(link: Int)
  /// The primary leads that epoch; its log ended there when it answered. Answer with `admitted` or `turnedAway`.
  case welcomed(
    link: Int, epoch: UInt64, leaderEnd: Int64, leaseMilliseconds: Int64, isLearner: Bool, lineage: String = "")
  /// The primary knows nothing of epochs. Answer with `admitted` or `turnedAway`.
  case metStranger(link: Int, reply: String)
  /// The leader runs a release before 0.7.0. Answer with `turnedAway`.
  case metOutdatedLeader(link: Int)
  /// Everything up to `offset` is applied. Send `REPLCONF ACK` with the offset that this node guarantees, which may be
  /// lower.
  case acknowledge(link: Int, offset: Int64)
}
