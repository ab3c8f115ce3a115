import TernNode

/// The page that lists the directives that Redis does not have.
enum DirectiveDocument {
  static var problems: [String] {
    Set(Inputs.directives.map(\.name)).symmetricDifference(meanings.keys).sorted().map {
      "DirectiveDocument.meanings lacks \($0), or the table does"
    }
  }

  static var text: String {
    let rows: [String] = Inputs.directives.sorted { $0.name < $1.name }.compactMap { directive in
      guard let (meaning, page) = meanings[directive.name] else { return nil }
      let restartMark: String = directive.traits.contains(.immutable) ? "†" : ""
      return "| [`\(directive.name)`][\(page)]\(restartMark) | \(defaultText(directive)) | \(meaning) |\n"
    }
    return """
      # Directives

      The settings that Tern adds to those of Redis.

      ## Overview

      Write a directive as a line of redis.conf, as an argument such as `--tern-size 5`, or in \
      ``Node/Configuration/text``. Those
      marked † need a restart; `CONFIG SET` changes the others. Each name links to the page on its subject.

      `swift run tern-generate` writes this page.

      | directive | default | meaning |
      |---|---|---|

      """ + rows.joined()
  }

  private static func defaultText(_ directive: Directive) -> String {
    let value: String = String(decoding: directive.defaultValue, as: UTF8.self)
    guard let number = Int64(value), number > 0, number.isMultiple(of: 1 << 20) else {
      return value.isEmpty ? "none" : "`\(value)`"
    }
    return number.isMultiple(of: 1 << 30) ? "`\(number >> 30)gb`" : "`\(number >> 20)mb`"
  }

  /// With the article that explains each.
  private static let meanings: [String: (meaning: String, page: String)] = [
    "mirror-auth": ("Password for the mirror's target", "Growing"),
    "mirror-to": ("`host:port` of the servers that receive the mirrored data", "Growing"),
    "mirror-user": ("User for the mirror's target", "Growing"),
    "repl-compression": ("`lz4` compresses full syncs and the stream, as in Valkey", "Replication"),
    "save-rate-limit": ("Snapshot bytes written or sent per second; 0: no limit", "Persistence"),
    "tern-aof-checksums": ("Protects the append-only file with checksums and a seal", "Persistence"),
    "tern-aside-size": ("Bytes of damaged or replaced files kept in `tern-aside`", "Persistence"),
    "tern-backup-dir": ("Folder or rclone remote of the continuous backup", "Backups"),
    "tern-backup-keep": ("History to keep, in seconds or like `7d`; 0: no limit", "Backups"),
    "tern-backup-replaces": (
      "The existing backup that this node may take over; the error message gives the value", "Troubleshooting"
    ),
    "tern-backup-size": ("Bytes beyond which the oldest history is removed; 0: no limit", "Backups"),
    "tern-backup-verify-interval": (
      "Seconds between verifications of the backup; 0: only after each snapshot", "Backups"
    ),
    "tern-check-interval": ("Maximum seconds between checks of the data; 0: never", "Persistence"),
    "tern-check-rate": ("Bytes that a check reads per second; 0: no limit", "Persistence"),
    "tern-cluster": ("The cluster's name; with it, each member runs a sentinel", "Replication"),
    "tern-console": ("Port, or address and port, of the web console", "Console"),
    "tern-console-writes": ("Lets viewers of the console change data and settings", "Console"),
    "tern-durability": ("Whether replies wait for a quorum; `auto`: if Tern's sentinels watch the node", "Replication"),
    "tern-election-timeout": (
      "Milliseconds until a silent leader is replaced; 0: adaptive, at least 600", "Durability"
    ),
    "tern-forward": ("Followers pass their clients' writes on to the leader", "Clients"),
    "tern-join": ("Names or addresses by which the instances find each other", "Clusters"),
    "tern-keep-seat": ("When most voters stop, the cluster waits for them to return with their data", "Deploying"),
    "tern-lease": ("Milliseconds of the leader's lease, during which no election can begin", "Durability"),
    "tern-read-leases": ("With a quorum, followers read the latest data without asking the leader", "Durability"),
    "tern-member": ("The `host:port` at which the other members reach this one", "Deploying"),
    "tern-quorum-timeout": ("Milliseconds that a client waits for a quorum or a leader", "Clients"),
    "tern-repl-backpressure": ("Bytes a replica may lag before writers wait; 0: they never wait", "Replication"),
    "tern-repl-backpressure-timeout": ("Milliseconds that a writer waits for a slow replica at most", "Replication"),
    "tern-repl-disk-backlog-size": ("Bytes of superseded log files kept so that replicas can resume", "Replication"),
    "tern-repl-full-syncs-max": ("Full syncs at a time; other replicas wait", "Replication"),
    "tern-replace-after": ("Milliseconds until a stand-by replaces an absent voter", "Clusters"),
    "tern-restore": (
      "Backup, RDB file or directory from which an empty node starts, instead of its own backup", "Backups"
    ),
    "tern-restore-read-only": ("Serves the restored data read-only, and writes no files", "Backups"),
    "tern-restore-timeline": ("The timeline to restore, if the backup has several", "Settings"),
    "tern-restore-to": ("The time to restore, instead of the latest", "Backups"),
    "tern-safe-start": ("Keeps a primary that has lost writes from erasing them on its replicas", "Replication"),
    "tern-script-memory-limit": ("Bytes for all scripts and their values", "Limits"),
    "tern-script-time-limit": (
      "Milliseconds until a script is stopped and undone; 0: no limit, or 10 s with several members", "Scripts"
    ),
    "tern-file-permissions": ("The mode of new data files, backups and log files", "Access"),
    "tern-script-undo-on-error": ("Undoes the writes of every script that fails", "Scripts"),
    "tern-sentinel-down-after": ("Milliseconds of silence until a node counts as down", "Replication"),
    "tern-sentinel-failover-timeout": ("Milliseconds that the steps of a sentinel's failover may take", "Replication"),
    "tern-sentinel-port": ("Port of the member's sentinel; 0: the node's port plus 20000", "Replication"),
    "tern-sentinel-quorum": ("Sentinels that must find the primary down; 0: more than half", "Replication"),
    "tern-sentinel-state": ("Where a sentinel stores its state", "Replication"),
    "tern-size": ("The number of voters with `tern-join`; must be odd", "Clusters"),
    "tern-tls-check-names": ("Which servers' certificates must match their host name or address", "Settings"),
    "tern-tls-system-ca": ("Also trusts the system's authorities for servers' certificates", "Settings"),
    "tern-votes": ("Whether this instance may vote and lead", "Clusters"),
  ]
}
