package import TernWire

/// The settings of redis.conf for a primary. All can change at run time (`DownstreamMachine.configuration`).
package struct DownstreamConfiguration: Hashable, Sendable {
  /// `repl-diskless-sync`: stream the RDB with an end mark to replicas that can (`capa eof`); else its length goes
  /// first.
  package var disklessSync = true
  /// `repl-diskless-sync-delay`: how long the first waiting replica waits for others to share the snapshot.
  package var disklessSyncDelayMilliseconds: Int64 = 5000
  /// `repl-diskless-sync-max-replicas`: the delay ends when this many replicas are waiting; 0 means never.
  package var disklessSyncReplicasMax = 0
  /// Snapshots that are being transferred at the same time. Bounds the memory that copy-on-write pins, and the load of
  /// a storm of full syncs; more than one, so that a slow replica does not keep the others waiting.
  package var concurrentSnapshotsMax = 3
  /// `tern-repl-full-syncs-max`: how many replicas receive an RDB at the same time. When a rack or a primary comes
  /// back, the other replicas wait in a queue, and get an empty line at each ping as a sign of life.
  package var concurrentFullSyncsMax = 4
  /// A replica that lags by less than this is served from memory, even beyond the backlog's size, since reading files
  /// would cost more.
  package var memoryLagBytesMax: Int64 = 16 << 20
  /// `tern-repl-disk-backlog-size`: this much of the files that a rewrite has superseded is kept for replicas.
  package var diskBacklogBytes: Int64 = 0
  /// `repl-compression`: links to replicas that say `capa lz4` are compressed.
  package var compressesLinks = false
  /// `repl-backlog-size`.
  package var backlogBytes: Int64 = 1 << 20
  /// `repl-backlog-ttl`; 0 means that the backlog is kept for ever.
  package var backlogTTLMilliseconds: Int64 = 3_600_000
  /// `repl-ping-replica-period`.
  package var pingPeriodMilliseconds: Int64 = 10_000
  /// `repl-timeout`.
  package var timeoutMilliseconds: Int64 = 60_000
  /// `min-replicas-to-write`; 0 switches it off.
  package var minReplicasToWrite = 0
  /// `min-replicas-max-lag`; 0 switches it off.
  package var minReplicasMaxLagSeconds: Int64 = 10
  /// `client-output-buffer-limit replica <hard> <soft> <seconds>`, as bytes of the log that are not yet written to the
  /// replica's socket; 0 switches a limit off.
  package var lagHardBytesMax: Int64 = 256 << 20
  package var lagSoftBytesMax: Int64 = 64 << 20
  package var lagSoftSeconds: Int64 = 60
  /// `tern-join`: the log has the changes of users.
  package var sharesUsers: Bool = false

  package init() {}
}

/// The format in which a snapshot is sent.
package enum SnapshotFraming: Hashable, Sendable {
  /// `$EOF:<40 bytes>\r\n`, the RDB, the same 40 bytes again: nothing needs to know the length.
  case endMark
  /// `$<length>\r\n`, the RDB.
  case length
}

/// The contents that a replica requests for its RDB (`REPLCONF rdb-filter-only`; redis-cli's `--functions-rdb`).
package struct SnapshotFilter: Hashable, Sendable {
  package var excludesData = false
  package var excludesFunctions = false
  /// Only for members, as the users have the hashes of passwords.
  package var includesUsers: Bool = false
  /// The RDB goes out in an LZ4 envelope (`capa lz4`).
  package var isCompressed = false
  package var fieldExpiries = FieldExpiryForm.redis
  /// The RDB has the format for expiring hash fields even if no field expires, so that an older Redis refuses it.
  package var declaresFieldExpiries: Bool = false
  /// Members get their RDB before its writes are committed, so they share none with other replicas.
  package var isForMembers: Bool = false
  package init() {}
  package static let everything = SnapshotFilter()
}

/// How a replica reads hashes whose fields expire from an RDB.
package enum FieldExpiryForm: Hashable, Sendable {
  /// It cannot read them, and gets hashes whose fields do not expire.
  case omitted
  /// As Redis writes them since 7.4.
  case redis
  /// As Valkey writes them since 9.0.
  case valkey
}

/// Orders to the owner of a `DownstreamMachine`, to be carried out in sequence.
package enum DownstreamAction: Hashable, Sendable {
  case log(LogLevel, String)
  /// Write these bytes to the connection.
  case send(Int, [UInt8])
  /// Close the connection after all earlier output is written. The machine has forgotten it, so `disconnected` is not
  /// needed.
  case close(Int)
  /// Nothing was logged so far: log from here on. The history has just got a new id.
  case startLogging
  /// The backlog is no longer needed: the log may be trimmed to its end, and logging may stop (then pass `log: nil` to
  /// `psync`).
  case releaseBacklog
  /// Take a snapshot at the end of the log, and call `snapshotTaken` or `snapshotFailed`. A SELECT must precede the
  /// next write in the log, since a replica that loads the RDB does not know the current database.
  case takeSnapshot(group: Int, framing: SnapshotFraming, filter: SnapshotFilter)
  /// Write `preamble`, the group's RDB and `trailer` to the replica, then call `transferCompleted`. The replica gets
  /// nothing from the log before that. Each replica of a group has its own pace.
  case transfer(Int, group: Int, preamble: [UInt8], trailer: [UInt8])
  /// This snapshot is no longer needed.
  case releaseSnapshot(group: Int)
  /// `takeRange` has something for this replica, where it had nothing before.
  case logAvailable(Int)
  /// Append this command to the log.
  case append([UInt8])
  /// `PSYNC … FAILOVER`: our primary hands its role to us. Promote this node, then call `psync` again without the third
  /// argument.
  case promote(requestedBy: Int)
}
