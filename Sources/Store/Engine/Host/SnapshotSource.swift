/// What a part that keeps taking snapshots needs to know about the engine. Used under the node's lock.
package struct SnapshotSource {
  private let engine: Engine

  package init(_ engine: Engine) { self.engine = engine }

  /// False while the program's reads are refused, or must announce their misses.
  package var allowsReads: Bool { engine.gates.isDisjoint(with: .hostReads) && !announcesMisses }
  package var announcesMisses: Bool {
    engine.hot.pointee.notifies && engine.settings.notifications?.includes(.miss) == true
  }
  /// Whether eviction must hear of the keys that are read.
  package var countsAccesses: Bool { engine.settings.memory.policy.order != .none }
  @inline(__always) package var recordsChanges: Bool { engine.hot.pointee.recordsChanges }
  /// False if MONITOR must show each command, or if the leader must see each access to choose keys for eviction.
  package var allowsCommands: Bool { !engine.gates.contains(.monitors) && !countsAccesses }
  /// The data are exactly those of the log's end, and no savepoint is open.
  package var isQuiescent: Bool {
    !engine.isExecutingTransaction && !engine.effects.isPending && !engine.effects.isSuspended
  }
  /// Includes the copies that snapshots have caused.
  package var longValueBytes: Int { engine.heap.state.pointee.large.liveBytes }

  /// Whether compaction waits until this snapshot is replaced.
  package func delaysCompaction(_ snapshot: Snapshot) -> Bool { engine.compactor.isWaiting(for: snapshot.number) }

  /// Whether the databases and indexes are still those of a live snapshot. Any change copies a root.
  package func isCurrent(_ snapshot: Snapshot) -> Bool {
    snapshot.databases.elementsEqual(engine.tables) { $0.root == $1.state.pointee.root }
      && engine.derived.hasRoots(of: snapshot.derived)
  }

  /// Frees some blocks of released snapshots.
  package func reclaim() { engine.heap.reclaim(steps: 2000) }

  /// Adds reads of snapshots to the engine's statistics.
  package func count(reads: Int64, hits: Int64, misses: Int64) {
    engine.hot.pointee.programCalls &+= reads
    engine.hot.pointee.hits &+= hits
    engine.hot.pointee.misses &+= misses
  }

  /// Sends the keyspace event for a read that has not found its key.
  package func announceMiss(of key: [UInt8], in database: Int) {
    key.withUnsafeBytes { engine.notify(.miss, "keymiss", engine.database(database).key($0), in: database) }
  }

  /// Tells eviction that a key was read.
  package func noteAccess(to key: [UInt8], in database: Int = 0) {
    guard let entry: Entry = engine.databases.entry(key, in: database) else { return }
    if engine.hot.pointee.accessMode == .clock {
      entry.access = engine.hot.pointee.accessClock
    } else {
      engine.hot.pointee.noteAccess(entry)
    }
  }
}
