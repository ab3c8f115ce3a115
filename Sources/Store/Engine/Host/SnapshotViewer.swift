/// Runs commands on database 0 of one snapshot after another, without the node's lock. One thread uses it at a time.
package final class SnapshotViewer {
  private static let groups: Set<CommandGroup> = [.string, .bitmap, .hash, .list, .set, .sortedSet, .geo]
  private static let others: Set<String> = ["exists", "type", "ttl", "pttl", "expiretime", "pexpiretime", "xlen", "xrange", "xrevrange"]
  /// Their cursors and orders differ between members, and callers may combine the results of several calls. LCS depends on a setting.
  private static let exceptions: Set<String> = ["hscan", "sscan", "zscan", "hkeys", "hvals", "lcs"]

  private let engine: Engine

  /// - Parameter snapshot: any of the node's
  package init(
    like snapshot: Snapshot, table: CommandTable, random: some RandomNumberGenerator, monotonicNanoseconds: @escaping @Sendable () -> Int64
  ) {
    engine = Engine(databases: 1, table: table, hash: snapshot.hash, random: random, now: 0, monotonicNanoseconds: monotonicNanoseconds)
    engine.becomeView()
  }

  package var table: CommandTable { engine.table }
  /// False if a command has left temporary values, which the frozen heap never frees.
  package var isReusable: Bool { engine.heap.usedBytes == 0 }

  /// The positions of a command's keys, if its reply depends on nothing else; otherwise nil.
  package static func keys(of arguments: UnsafeBufferPointer<ArgumentView>, in table: CommandTable) -> [Int]? {
    guard let record: UnsafeMutablePointer<CommandRecord> = try? table.hostCommand(arguments), let first = arguments.baseAddress,
      record.pointee.flags.contains(.readonly), !exceptions.contains(record.pointee.fullName),
      groups.contains(record.pointee.spec.group) || others.contains(record.pointee.fullName)
    else { return nil }
    return KeyReference.find(record.pointee.spec, first, arguments.count).map(\.index)
  }

  /// Whether the key, or one of its fields, has expired by this time and has not been removed yet.
  package static func hasExpired(_ key: UnsafeRawBufferPointer, in snapshot: Snapshot, at now: Int64) -> Bool {
    guard let entry: Entry = snapshot.reader(of: 0).entry(key) else { return false }
    return entry.isExpired(at: now) || entry.holdsTimedFields && HashView(entry).nextExpiry ?? .max <= now
  }

  /// Also returns the numbers of keys that were found and missed.
  package func view<Value>(_ snapshot: Snapshot, at now: Int64, _ body: (Engine) -> Value) -> (value: Value, hits: Int64, misses: Int64) {
    engine.showTables(of: snapshot)
    engine.hot.pointee.now = now
    let value: Value = body(engine)
    return (value, exchange(&engine.hot.pointee.hits, with: 0), exchange(&engine.hot.pointee.misses, with: 0))
  }
}
