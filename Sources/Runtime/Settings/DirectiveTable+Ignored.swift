/// Directives of redis-server without effect in Tern. They concern its threads, allocator, child processes or cluster
/// mode, or a feature that Tern lacks. To implement one, give it a property and move it to the other file.
extension Directive {
  static let ignoredServer: [Directive] = [
    .ignoredBool("set-proc-title", default: true, .immutable),
    .ignoredString("proc-title-template", default: "{title} {listen-addr} {server-mode}") {
      isProcessTitle($0) ? nil : "template format is invalid or contains unknown variables"
    },
    .ignoredBool("crash-memcheck-enabled", default: true),
    .ignoredChoice("enable-module-command", ["no", "yes", "local"], default: "no", .immutable),
    // PING and INFO are always answered while data are loaded.
    .ignoredInteger("loading-process-events-interval-bytes", default: 2 << 20, 1024...Int128(Int32.max), .hidden),
    .ignoredString("ignore-warnings", default: ""),
    // Part of the redis.conf that comes with Redis 7.2.
    .ignoredString("locale-collate", default: ""),
    .ignoredInteger("socket-mark-id", default: 0, 0...Int128(UInt32.max), .immutable),
    .ignoredBool("io-threads-do-reads", default: false, .immutable),
    .ignoredBool("dynamic-hz", default: true),
    .ignoredString("server_cpulist", .immutable),
    .ignoredString("bio_cpulist", .immutable),
    .ignoredString("aof_rewrite_cpulist", .immutable),
    .ignoredString("bgsave_cpulist", .immutable),
    .ignoredBool("disable-thp", default: true, .immutable),
    .ignoredChoice(
      "oom-score-adj", ["no", "yes", "relative", "absolute"], default: "no", synonyms: ["relative": "yes"]),
    .oomScoreAdjValues,
    .ignoredBool("lua-enable-deprecated-api", default: false, [.immutable, .hidden]),
    .ignoredChoice("sanitize-dump-payload", ["no", "yes", "clients"], default: "no"),
    .ignoredBool("rdb-del-sync-files", default: false),
    // A replica always continues when its disk fails, and logs the error.
    .ignoredBool("replica-ignore-disk-write-errors", default: false),
    .ignoredBool("rdb-save-incremental-fsync", default: true),
    .ignoredBool("aof-rewrite-incremental-fsync", default: true),
    .ignoredBool("replica-lazy-flush", default: false, aliases: ["slave-lazy-flush"]),
  ]

  static let ignoredMemory: [Directive] = [
    .ignoredBool("activerehashing", default: true),
    .ignoredBool("jemalloc-bg-thread", default: true),
    .ignoredBool("activedefrag", default: false),
    .ignoredInteger("active-defrag-cycle-min", default: 1, 1...99),
    .ignoredInteger("active-defrag-cycle-max", default: 25, 1...99),
    .ignoredInteger("active-defrag-threshold-lower", default: 10, 0...1000),
    .ignoredInteger("active-defrag-threshold-upper", default: 100, 0...1000),
    .ignoredInteger("active-defrag-max-scan-fields", default: 1000, positive64),
    .ignoredInteger("active-defrag-ignore-bytes", default: 100 << 20, positive64, in: .memory),
    .ignoredBool("lazyfree-lazy-server-del", default: false),
    .ignoredInteger("list-compress-depth", default: 0, natural32),
  ]

  static let ignoredCluster: [Directive] = [
    .ignoredBool("cluster-enabled", default: false, .immutable),
    .ignoredString("cluster-config-file", default: "nodes.conf", .immutable),
    .ignoredInteger("cluster-port", default: 0, portRange, .immutable),
    .ignoredInteger("cluster-node-timeout", default: 15_000, natural64),
    .ignoredString("cluster-announce-ip"),
    .ignoredInteger("cluster-announce-port", default: 0, portRange),
    .ignoredInteger("cluster-announce-tls-port", default: 0, portRange),
    .ignoredInteger("cluster-announce-bus-port", default: 0, portRange),
    .ignoredString("cluster-announce-hostname", validate: complaint(aboutHostname:)),
    .ignoredString("cluster-announce-human-nodename"),
    .ignoredChoice("cluster-preferred-endpoint-type", ["ip", "hostname", "unknown-endpoint"], default: "ip"),
    .ignoredInteger("cluster-link-sendbuf-limit", default: 0, 0...Int128(UInt64.max), in: .memory),
    .ignoredInteger("cluster-migration-barrier", default: 1, natural32),
    .ignoredInteger(
      "cluster-replica-validity-factor", default: 10, natural32, aliases: ["cluster-slave-validity-factor"]),
    .ignoredBool("cluster-replica-no-failover", default: false, aliases: ["cluster-slave-no-failover"]),
    .ignoredBool("cluster-require-full-coverage", default: true),
    .ignoredBool("cluster-allow-reads-when-down", default: false),
    .ignoredBool("cluster-allow-pubsubshard-when-down", default: true),
    .ignoredBool("cluster-allow-replica-migration", default: true),
  ]

  /// Three numbers. redis-server does not treat them as a string, but there is no property for them here.
  private static let oomScoreAdjValues: Directive = {
    let name = "oom-score-adj-values"
    let fallback = "0 200 800"
    let accessor = Accessor<String?>.passive(name, default: fallback)
    return Directive(
      name: name, aliases: [], kind: .special, traits: .multipleArguments, isIgnored: true,
      assign: { (configuration, arguments, _) throws(ConfigurationReason) in
        guard arguments.count == 3 else { throw .wrongNumberOfArguments }
        var values: [String] = []
        for argument in arguments {
          guard let value = ConfigurationNumbers.lenientInteger(cString(argument)), (-2000...2000).contains(value)
          else {
            throw ConfigurationReason("Invalid oom-score-adj-values, elements must be between -2000 and 2000.")
          }
          values.append("\(value)")
        }
        accessor.set(&configuration, values.joined(separator: " "))
      },
      value: { Array((accessor.get($0) ?? "").utf8) },
      lines: { [RewriteLine("\(name) \(accessor.get($0) ?? "")", isForced: accessor.get($0) != fallback)] })
  }()

  private static func complaint(aboutHostname name: String) -> String? {
    guard name.utf8.count < 256 else { return "Hostnames must be less than 256 characters" }
    let isPlain = name.utf8.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"),
        UInt8(ascii: "-"), UInt8(ascii: "."):
        true
      default: false
      }
    }
    return isPlain ? nil : "Hostnames may only contain alphanumeric characters, hyphens or dots"
  }

  /// All `{variable}` names must be valid, and the title must not be empty when optional variables are. `{{` is a
  /// brace.
  private static func isProcessTitle(_ template: String) -> Bool {
    let variables = [
      "title": "", "listen-addr": "*", "server-mode": "", "port": "0", "tls-port": "0", "unixsocket": "",
      "config-file": "",
    ]
    var rest = template[...]
    var title = ""
    while let brace = rest.firstIndex(of: "{") {
      title += rest[..<brace]
      rest = rest[brace...].dropFirst()
      if rest.first == "{" {
        title += "{"
        rest = rest.dropFirst()
      } else if let end = rest.firstIndex(of: "}"), let value = variables[String(rest[..<end])] {
        title += value
        rest = rest[end...].dropFirst()
      } else {
        return false
      }
    }
    return !(title + rest).allSatisfy { $0 == " " }
  }
}
