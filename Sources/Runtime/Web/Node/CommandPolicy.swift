internal import TernEngine

/// Which commands the console passes on to the node. The node then checks the viewer's rights.
struct CommandPolicy: Sendable {
  let table: CommandTable
  let mayWrite: Bool

  /// They would change what the connection is, or make it wait for something else than a reply.
  private static let connectionCommands: Set<String> = [
    "auth", "hello", "quit", "reset", "monitor", "sync", "psync", "replconf", "subscribe", "psubscribe", "ssubscribe",
    "unsubscribe",
    "punsubscribe", "sunsubscribe", "client|reply", "client|tracking",
  ]

  /// Commands that are not marked as reading, but change nothing.
  private static let harmless: Set<String> = [
    "acl|cat", "acl|dryrun", "acl|genpass", "acl|getuser", "acl|help", "acl|list", "acl|log", "acl|users", "acl|whoami",
    "client|getname",
    "client|help", "client|id", "client|info", "client|list", "cluster|info", "config|get", "config|help", "discard",
    "echo", "exec",
    "function|help", "function|list", "function|stats", "info", "lastsave", "latency|doctor", "latency|graph",
    "latency|help",
    "latency|histogram", "latency|history", "latency|latest", "lolwut", "memory|doctor", "memory|help",
    "memory|malloc-stats",
    "memory|stats",
    "module|help", "module|list", "multi", "ping", "pubsub|channels", "pubsub|help", "pubsub|numpat", "pubsub|numsub",
    "pubsub|shardchannels", "pubsub|shardnumsub", "role", "script|exists", "script|help", "select", "sentinel|ckquorum",
    "sentinel|get-master-addr-by-name", "sentinel|get-primary-addr-by-name", "sentinel|help", "sentinel|info-cache",
    "sentinel|master",
    "sentinel|masters", "sentinel|myid", "sentinel|pending-scripts", "sentinel|primaries", "sentinel|primary",
    "sentinel|replicas",
    "sentinel|sentinels", "sentinel|slaves", "slowlog|get", "slowlog|help", "slowlog|len", "tern|doctor", "tern|help",
    "tern|nodes",
    "tern|ready", "tern|members", "tern|status", "records|calls",
    "records|help", "time", "unwatch", "watch",
  ]

  /// Why the command is not passed on; nil if it is.
  func refusal(_ arguments: [[UInt8]]) -> String? {
    // The node explains what is wrong with unknown ones.
    guard let record = find(arguments) else { return nil }
    let name = record.pointee.fullName
    let shown = name.uppercased().split(separator: "|").joined(separator: " ")
    if Self.connectionCommands.contains(name) {
      return "\(shown) would take over the console's connection. Use redis-cli for it."
    }
    if record.pointee.flags.contains(.blocking), waits(name, arguments) {
      return "\(shown) may wait. Use redis-cli for it."
    }
    if !mayWrite, changes(record, arguments) {
      return
        """
        \(shown) may change something, and this console only reads. It can write if the server is started with \
        --console-writes yes.
        """
    }
    return nil
  }

  /// Its reply must wait for the quorum, or a failover could undo what the page has reported as saved.
  func mayChangeKeys(_ arguments: [[UInt8]]) -> Bool {
    guard let flags: CommandFlags = find(arguments)?.pointee.flags else { return false }
    return flags.contains(.write) || flags.contains(.runsScript) && !flags.contains(.readonly)
  }

  private func waits(_ name: String, _ arguments: [[UInt8]]) -> Bool {
    guard name == "xread" || name == "xreadgroup" else { return true }
    return arguments.prefix { !Self.are($0, "STREAMS") }.contains { Self.are($0, "BLOCK") }
  }

  private func changes(_ record: UnsafeMutablePointer<CommandRecord>, _ arguments: [[UInt8]]) -> Bool {
    let flags = record.pointee.flags
    let name = record.pointee.fullName
    if flags.contains(.readonly) || name == "ft.info" || name == "command" || name.hasPrefix("command|") {
      return false
    }
    guard Self.harmless.contains(name) else { return true }
    // ACL LOG RESET, TERN MEMBERS ADD
    return (name == "acl|log" || name == "tern|members") && arguments.count > 2
      && Int(String(decoding: arguments[2], as: UTF8.self)) == nil
  }

  /// For a command with subcommands, the record of the subcommand.
  private func find(_ arguments: [[UInt8]]) -> UnsafeMutablePointer<CommandRecord>? {
    guard let name = arguments.first, !name.isEmpty,
      let record = name.withUnsafeBytes({ bytes in bytes.baseAddress.flatMap { table.find($0, bytes.count) } })
    else { return nil }
    guard record.pointee.hasSubcommands, arguments.count > 1 else { return record }
    return arguments[1].withUnsafeBytes { bytes in
      bytes.baseAddress.flatMap { table.find(subcommand: $0, bytes.count, of: record.pointee.id) }
    }
  }

  static func are(_ argument: [UInt8], _ word: StaticString) -> Bool {
    argument.count == word.utf8CodeUnitCount
      && argument.indices.allSatisfy { (argument[$0] & 0xDF) == (word.utf8Start[$0] & 0xDF) }
  }

  // MARK: scans

  static let scanCountMax: Int64 = 1000

  /// Whether the command is SCAN, HSCAN, SSCAN or ZSCAN.
  static func isScan(_ arguments: [[UInt8]]) -> Bool {
    guard let name = arguments.first else { return false }
    return are(name, "SCAN") || are(name, "HSCAN") || are(name, "SSCAN") || are(name, "ZSCAN")
  }

  /// A scan with at most `scanCountMax` elements for each call.
  static func limited(_ scan: [[UInt8]]) -> [[UInt8]] {
    var scan = scan
    for i in scan.indices.dropFirst() where are(scan[i - 1], "COUNT") {
      if let count = Int64(String(decoding: scan[i], as: UTF8.self)), count > scanCountMax {
        scan[i] = Array("\(scanCountMax)".utf8)
      }
    }
    return scan
  }
}
