/// Directives of Redis 7.4 and 8 and of Valkey 8 and 9, so that Tern starts with their files.
extension Directive {
  /// Newer names for directives of the table.
  static let newerNames: [String: String] = [
    "primaryauth": "masterauth", "primaryuser": "masteruser", "server-cpulist": "server_cpulist",
    "bio-cpulist": "bio_cpulist",
    "aof-rewrite-cpulist": "aof_rewrite_cpulist", "bgsave-cpulist": "bgsave_cpulist",
    "commandlog-execution-slower-than": "slowlog-log-slower-than",
    "commandlog-slow-execution-max-len": "slowlog-max-len",
    "lua-enable-insecure-api": "lua-enable-deprecated-api",
  ]

  static let newer: [Directive] =
    (newerHonoured + newerServer + newerTLS + newerMemory + newerReplication + newerCluster).map { directive in
      var directive = directive
      directive.traits.insert(.newer)
      return directive
    }

  private static let newerHonoured: [Directive] = [
    .string("availability-zone", \.availabilityZone), .string("unixsocketgroup", \.unixsocketgroup, .immutable),
    .integer("commandlog-request-larger-than", \.commandlogRequestLargerThan, -1...Int128(Int64.max)),
    .integer("commandlog-reply-larger-than", \.commandlogReplyLargerThan, -1...Int128(Int64.max)),
    .integer("commandlog-large-request-max-len", \.commandlogLargeRequestMaxLen, natural64),
    .integer("commandlog-large-reply-max-len", \.commandlogLargeReplyMaxLen, natural64),
    .integer("stream-idmp-duration", \.streamIdmpDuration, 1...86_400),
    .integer("stream-idmp-maxsize", \.streamIdmpMaxsize, 1...10_000),
  ]

  private static let newerServer: [Directive] = [
    .ignoredBool("hide-user-data-from-log", default: false),
    .ignoredChoice("log-format", ["legacy", "logfmt", "json"], default: "legacy"),
    .ignoredChoice("log-timestamp-format", ["legacy", "iso8601", "milliseconds"], default: "legacy"),
    .ignoredBool("extended-redis-compatibility", default: false),
    .ignoredBool("enable-debug-assert", default: false, .immutable),
    .ignoredString("debug-context", default: ""),
    .ignoredInteger("max-new-connections-per-cycle", default: 10, 1...1000),
    .ignoredInteger("tcp-keepalive-probes", default: 3, positive32),
    .ignoredBool("mptcp", default: false, .immutable),
    .ignoredString("rdma-bind"),
    .ignoredInteger("rdma-port", default: 0, portRange),
    .ignoredInteger("rdma-rx-size", default: 1 << 20, 64 << 10...16 << 20, .immutable),
    .ignoredInteger("rdma-completion-vector", default: -1, -1...1024, .immutable),
    .ignoredBool("io-threads-always-active", default: false),
    .ignoredInteger("events-per-io-thread", default: 2, natural32),
    .ignoredInteger("prefetch-batch-max-size", default: 16, 0...128),
    .ignoredInteger("min-io-threads-avoid-copy-reply", default: 7, natural32),
    .ignoredInteger("min-string-size-avoid-copy-reply", default: 16_384, natural32),
    .ignoredInteger("min-string-size-avoid-copy-reply-threaded", default: 65_536, natural32),
    .ignoredInteger("lookahead", default: 16, positive32),
    .ignoredInteger("slowlog-entry-max-argc", default: 32, positive32),
    .ignoredInteger("slowlog-entry-max-string-len", default: 128, natural64, in: .memory),
    .ignoredInteger("aof-load-corrupt-tail-max-size", default: 0, natural64, in: .memory),
  ]

  private static let newerMemory: [Directive] = [
    .ignoredString("hash-seed", .immutable),
    .ignoredInteger("active-defrag-cycle-us", default: 500, 0...100_000),
    .ignoredBool("key-memory-histograms", default: false),
    .ignoredBool("lazyexpire-nested-arbitrary-keys", default: true),
    .ignoredInteger("array-slice-size", default: 4096, positive32),
    .ignoredInteger("array-sparse-kmin", default: 5, natural32),
    .ignoredInteger("array-sparse-kmax", default: 10, natural32),
    .ignoredBool("vset-force-single-threaded-execution", default: false),
  ]

  private static let newerReplication: [Directive] = [
    .ignoredBool("dual-channel-replication-enabled", default: false),
    .ignoredBool("repl-rdb-channel", default: false),
    .ignoredBool("repl-mptcp", default: false, .immutable),
    .ignoredInteger("replica-full-sync-buffer-limit", default: 0, natural64, in: .memory),
    .ignoredBool("import-mode", default: false),
    .ignoredChoice("rdb-version-check", ["strict", "relaxed"], default: "strict"),
  ]

  private static let newerCluster: [Directive] = [
    .ignoredInteger("cluster-databases", default: 1, positive32, .immutable),
    .ignoredString("cluster-announce-client-ipv4"),
    .ignoredString("cluster-announce-client-ipv6"),
    .ignoredInteger("cluster-announce-client-port", default: 0, portRange),
    .ignoredInteger("cluster-announce-client-tls-port", default: 0, portRange),
    .ignoredInteger("cluster-blacklist-ttl", default: 60, natural64),
    .ignoredBool("cluster-bus-port-protected-mode", default: false),
    .ignoredInteger("cluster-compatibility-sample-ratio", default: 0, 0...100),
    .ignoredChoice("cluster-config-save-behavior", ["sync", "best-effort"], default: "sync"),
    .ignoredInteger("cluster-manual-failover-timeout", default: 5000, positive32),
    .ignoredInteger("cluster-message-gossip-perc", default: 10, 1...100),
    .ignoredInteger("cluster-ping-interval", default: 0, natural64),
    .ignoredBool("cluster-slot-stats-enabled", default: false),
    .ignoredInteger("cluster-slot-migration-log-max-len", default: 1000, natural64),
    .ignoredInteger("cluster-slot-migration-handoff-max-lag-bytes", default: 1 << 20, natural64, in: .memory),
    .ignoredInteger("cluster-slot-migration-write-pause-timeout", default: 10_000, natural64),
    .ignoredInteger("cluster-slot-migration-sync-buffer-drain-timeout", default: 60_000, natural64),
    .ignoredInteger("cluster-slot-migration-max-archived-tasks", default: 32, natural64),
    .ignoredInteger("slot-migration-max-failover-repl-bytes", default: 0, natural64, in: .memory),
  ]
}
