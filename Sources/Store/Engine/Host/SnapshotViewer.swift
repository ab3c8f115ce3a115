/// An engine that shows one snapshot after another, without the node's lock. One thread uses it at a time.
package final class SnapshotViewer {
  private static let groups: Set<CommandGroup> = [.string, .bitmap, .hash, .list, .set, .sortedSet, .geo]
  private static let others: Set<String> = [
    "exists", "type", "ttl", "pttl", "expiretime", "pexpiretime", "xlen", "xrange", "xrevrange",
  ]
  /// Their cursors and orders differ between members, and callers may combine the results of several calls. LCS depends
  /// on a setting.
  private static let exceptions: Set<String> = ["hscan", "sscan", "zscan", "hkeys", "hvals", "lcs"]

  package let engine: Engine
  private var shown: UInt64?

  /// - Parameter snapshot: any of the node's
  package init(
    like snapshot: Snapshot, table: CommandTable, random: some RandomNumberGenerator,
    monotonicNanoseconds: @escaping @Sendable () -> Int64
  ) {
    engine = Engine(
      databases: snapshot.databases.count, table: table, hash: snapshot.hash, random: random, now: 0,
      monotonicNanoseconds: monotonicNanoseconds)
    engine.becomeView()
    engine.beginHostTransaction(isUndoable: false)
  }

  package var table: CommandTable { engine.table }
  /// False if a command has left temporary values, which the frozen heap never frees.
  package var isReusable: Bool { engine.heap.usedBytes == 0 }

  /// Whether a command's reply depends on nothing but its keys.
  package static func isSameOnAllMembers(_ arguments: UnsafeBufferPointer<ArgumentView>, in table: CommandTable) -> Bool
  {
    guard let record: UnsafeMutablePointer<CommandRecord> = try? table.hostCommand(arguments) else { return false }
    return record.pointee.flags.contains(.readonly) && !exceptions.contains(record.pointee.fullName)
      && (groups.contains(record.pointee.spec.group) || others.contains(record.pointee.fullName))
  }

  /// Whether the key, or one of its fields, has expired by this time and has not been removed yet.
  package static func hasExpired(_ key: UnsafeRawBufferPointer, in snapshot: Snapshot, database: Int = 0, at now: Int64)
    -> Bool
  {
    let keys: KeyReader = snapshot.reader(of: database)
    guard keys.tree.expiryCount > 0 || keys.tree.timedHashCount > 0, let entry: Entry = keys.entry(key) else {
      return false
    }
    return entry.isExpired(at: now) || entry.holdsTimedFields && HashView(entry).nextExpiry ?? .max <= now
  }

  /// The engine must not be used after the snapshot is released, until it shows another.
  package func show(_ snapshot: Snapshot, at now: Int64) {
    engine.hot.pointee.now = now
    guard shown != snapshot.number else { return }
    shown = snapshot.number
    engine.showTables(of: snapshot)
    engine.derived.show(snapshot.derived)
  }

  /// The numbers of keys that were found and missed since the last call.
  package func takeCounts() -> (hits: Int64, misses: Int64) {
    (exchange(&engine.hot.pointee.hits, with: 0), exchange(&engine.hot.pointee.misses, with: 0))
  }
}
