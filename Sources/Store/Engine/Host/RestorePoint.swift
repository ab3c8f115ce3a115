/// A snapshot that the engine can return to: its keys, indexes and functions. The time for that depends neither on the
/// size of the data nor on what has changed (`Heap+Rewind.swift`). The log stays as it is.
package struct RestorePoint {
  /// An index that was created after the snapshot is updated key by key if at most this many keys have changed.
  /// Otherwise it is rebuilt.
  private static let correctedKeysMax: Int = 50_000

  /// The owner of this restore point must release the snapshot, even after `restore`.
  package let snapshot: Snapshot
  private let tables: [KeyTable.State]
  private let backlog: Reclaimer.Backlog
  private let libraries: [[UInt8]]

  /// Call this between commands, and while no `StagedKeyspace` has keys.
  package init(_ engine: Engine) {
    snapshot = engine.takeSnapshot()
    tables = engine.tables.map(\.state.pointee)
    backlog = engine.reclaimer.backlog
    libraries = engine.scripting.librarySources
  }

  /// False after any point was restored, and after the renewal of epochs has begun.
  package func isUsable(in engine: Engine) -> Bool { engine.heap.canRewind(to: snapshot.number) }

  /// Call this between commands. Returns false, and changes nothing, unless the point is usable.
  package func restore(in engine: Engine) -> Bool {
    let indexes: RestoredFollowers = RestoredFollowers(present: engine.derived.state, saved: snapshot.derived) {
      changedKeys(in: engine)
    }
    guard engine.reclaimer.rewind(to: snapshot, backlog, abandoning: Array(engine.tables), indexes.abandoned) else {
      return false
    }
    let all: Set<Int> = Set(tables.indices)
    engine.watches.breakAll(inDatabases: all)
    engine.derived.adopt(indexes.state)
    // All changed keys leave the indexes first, so that no two records share a unique value in between.
    engine.tables[0].becomeUnused()
    indexes.followChanges(in: engine.derived)
    for (table, state) in zip(engine.tables, tables) { table.state.pointee = state }
    indexes.followChanges(in: engine.derived)
    engine.derived.resumeAfterRewind()
    // The search for expired fields has moved on, so its present round proves nothing about these tables.
    for table in engine.tables { table.state.pointee.walkedFieldExpiry = .min }
    if engine.scripting.librarySources != libraries { engine.scripting.replaceLibraries(libraries) }
    engine.dirty += 1
    engine.watches.breakAll(inDatabases: all)
    engine.tracking.invalidateAll()
    engine.noteChanges(inDatabases: all)
    return true
  }

  /// The keys of database 0 that may differ from the snapshot; nil if there are too many.
  private func changedKeys(in engine: Engine) -> [[UInt8]]? {
    var keys: [[UInt8]] = []
    let isComplete: Bool = snapshot.forEachTouchedKey(of: 0, in: engine) { old, new in
      if let entry: Entry = old ?? new { keys.append(Array(entry.keyBytes)) }
      return keys.count <= Self.correctedKeysMax
    }
    return isComplete ? keys : nil
  }
}
