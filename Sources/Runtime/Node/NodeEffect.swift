package import TernEngine
internal import TernFormats
internal import TernReplication

/// An order from the node to its driver. The driver takes the list with `NodeCore.takeEffects` after every call, and
/// carries it out in this order, without the lock.
package enum NodeEffect {
  case log(LogLevel, String)

  // The link to the primary. `link` is the number of the connection, which every event about it repeats.
  case connectPrimary(link: Int, host: String, port: Int)
  case closePrimary(link: Int)
  case sendPrimary(link: Int, [UInt8])
  /// Stop reading, so that TCP holds what the primary sends until `resumePrimary`.
  case pausePrimary(link: Int)
  case resumePrimary(link: Int)

  case peer(PeerEffect)

  // Replicas.
  /// `NodeCore.takeStream` has new bytes for this replica.
  case pump(Session)
  /// Encode the snapshot, and write preamble, RDB and trailer to the session's connection as fast as the replica reads.
  /// Call `transferMoved` for progress and `transferCompleted` at the end.
  case transfer(Transfer)
  /// Encode the snapshot to count its bytes, then call `snapshotSized`.
  case measure(group: Int, RDBJob)

  // Files. Each order runs on a background thread, which then calls the named method.
  /// Write an RDB file, then call `saveFinished`.
  case save(RDBJob)
  /// Begin to write an AOF, with a rewrite first. `appendonly` was switched on, or the data were replaced.
  case startAOF
  /// Write and sync the present log, then stop.
  case stopAOF
  /// Rewrite the AOF. Its thread takes the snapshot with `beginAOFRewrite`, and calls `aofRewriteFinished` at the end.
  case rewriteAOF
  /// Load the AOF up to this offset without changing it, then call `reloaded`.
  case reloadLog(upTo: Int64)
  /// `appendfsync` or a similar setting has changed.
  case aofSettingsChanged
  /// Replace the file with the node's promises, sync it and its directory, then call `quorumStateStored`.
  case storeQuorumState([UInt8])
  case inspect(Inspection)
  /// Rewrite the configuration file, then call `completeHostWait`.
  case rewriteConfiguration(Session)
  /// Write `settledRole` to the node's directory, for its next start.
  case saveRole
  /// Save the data and load them again, then call `completeHostWait`.
  case reload(Session, DebugReload)

  /// MIGRATE: send the values to another server, then call `migrationFinished`.
  case migrate(Migration)
  /// Answer `TERN MIRROR` by calling `completeHostWait` for this session.
  case mirror(sessionID: Int64, [[UInt8]])
  /// Answer a command, such as those of sentinels, by calling `completeHostWait` for this session.
  case command(sessionID: Int64, [[UInt8]])

  // The process.
  /// The listening addresses, or settings of connections, have changed.
  case configurationChanged([String])
  /// `port` or `bind` has changed. Open the new addresses, then call `listened`.
  indirect case listen(Relisten)
  /// Everything is saved. Stop, and exit with `status` if this is a process of its own.
  case shutdown(status: Int32)
  /// Runs the read in another thread.
  case readOnSnapshot(PendingRead)
  /// DEBUG SLEEP: make the server unresponsive for this time.
  case sleep(milliseconds: Int64)
  /// DEBUG SEGFAULT, PANIC and similar commands. Ignored if the process belongs to another program.
  case crash(String)
  /// DEBUG RESTART and CRASH-AND-RECOVER: run the program again in this process. `isClean` closes the files properly
  /// first.
  case restart(milliseconds: Int64, isClean: Bool)

  /// A full sync to one replica.
  package struct Transfer {
    package let session: Session
    package let group: Int
    package let job: RDBJob
    package let preamble: [UInt8]
    package let trailer: [UInt8]
  }

  /// A CONFIG SET of listening addresses.
  package struct Relisten {
    /// The client that waits for the result; nil within a transaction.
    package let session: Session?
    /// Restored if the new addresses cannot be opened.
    package let old: Configuration
    /// The names of all changed directives.
    package let changed: [String]

    /// The reply if the new addresses cannot be opened.
    var error: ConfigurationSetError {
      for name in ["port", "tls-port"] where changed.contains(name) {
        return .failed(name, "Unable to listen on this port. Check server logs.")
      }
      if changed.contains("bind") { return .failed("bind", "Failed to bind to specified addresses.") }
      let name = changed.first(where: Directive.concernsTLS) ?? "tls-cert-file"
      return .failed(name, "Unable to update TLS configuration. Check server logs.")
    }
  }

  package enum DebugReload: Hashable, Sendable {
    case rdb(save: Bool, flush: Bool, merge: Bool)
    case aof
  }
}

/// A snapshot to encode as an RDB, with the facts for its header. The node releases the snapshot when the job has
/// ended.
package struct RDBJob: Sendable {
  package let id: Int
  package let snapshot: Snapshot
  /// nil if there is no log, so that the data have no offset.
  package let replicationID: String?
  package let streamDatabase: Int
  package let usedMemoryBytes: Int64
  package let isAOFBase: Bool
  package let checksum: Bool
  package let compression: Bool
  /// The file contains only functions, or nothing (`redis-cli --functions-rdb`).
  package let excludesData: Bool
  /// The sources of function libraries.
  package var functions: [[UInt8]] = []
  /// The replica supports the LZ4 format.
  package var isCompressed = false
  /// Those that save the definitions in the snapshot.
  package var modules: [Module] = []
  /// The format for the expiry times of hash fields.
  var fieldExpiries = RDBWriter.FieldExpiries.redis
  package var access = KeyAccessForm.none
  /// The epoch of the data; 0 outside a group with a quorum.
  package var historyEpoch: UInt64 = 0
  /// The members of the quorum, if the log has changed them.
  package var membership: String?
  /// `Ancestry.text`
  var ancestry: String?
  /// The users that the cluster shares. Only files and members get them.
  var users: UserTable?
  /// The histories that the log has continued. Members have their `ancestry` instead.
  var formerHistories: [FormerHistory] = []
  /// The header names the format for expiring hash fields even if the data have none, to test a replica.
  var declaresFieldExpiries: Bool = false
  /// Keys of database 0 that are left out.
  package var omittedKeys: [[UInt8]] = []
  /// Set when the file is no longer needed. Its writer then stops with an error.
  package let isCancelled = Flag()

  var hasFormatOfFieldExpiries: Bool { snapshot.holdsFieldExpiries || declaresFieldExpiries }
}
