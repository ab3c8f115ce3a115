/// What a part that keeps taking snapshots needs to know about the engine. Used under the node's lock.
package struct SnapshotSource {
  private let engine: Engine

  package init(_ engine: Engine) { self.engine = engine }

  /// False while the program's reads are refused, or must announce their misses.
  package var allowsReads: Bool { engine.gates.isDisjoint(with: .hostReads) && engine.settings.notifications?.includes(.miss) != true }
  /// False if MONITOR must show each command, or if the leader must see each access to choose keys for eviction.
  package var allowsCommands: Bool { !engine.gates.contains(.monitors) && engine.settings.memory.policy.order == .none }
  /// The data are exactly those of the log's end, and no savepoint is open.
  package var isAtRest: Bool { !engine.isExecutingTransaction && !engine.effects.isPending && !engine.effects.isSuspended }
  /// Includes the copies that snapshots have caused.
  package var longValueBytes: Int { engine.heap.state.pointee.large.liveBytes }

  /// Whether compaction waits until this snapshot is replaced.
  package func delaysCompaction(_ snapshot: Snapshot) -> Bool { engine.compactor.isWaiting(for: snapshot.number) }

  /// Whether database 0 and its indexes are still those of a live snapshot. Any change copies a root.
  package func isCurrent(_ snapshot: Snapshot) -> Bool {
    snapshot.databases[0].root == engine.tables[0].tree.root && snapshot.derived.roots == engine.derived.state.roots
  }

  /// Frees some blocks of released snapshots.
  package func reclaim() { engine.heap.reclaim(steps: 2000) }

  /// Adds reads of snapshots to the engine's statistics.
  package func count(reads: Int64, hits: Int64, misses: Int64) {
    engine.hot.pointee.programCalls &+= reads
    engine.hot.pointee.hits &+= hits
    engine.hot.pointee.misses &+= misses
  }

  /// Tells eviction that a key of database 0 was read.
  package func noteAccess(to key: [UInt8]) {
    guard let entry: Entry = engine.databases.entry(key, in: 0) else { return }
    if engine.hot.pointee.accessMode == .clock {
      entry.access = engine.hot.pointee.accessClock
    } else {
      engine.hot.pointee.noteAccess(entry)
    }
  }
}
