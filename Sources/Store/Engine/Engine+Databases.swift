/// Operations on whole databases, and the periodic work on them.
extension Engine {
  /// Empties a database in O(1). `reclaim` frees the memory. With `isLazy`, even few keys count as lazily freed.
  package func flush(_ index: Int, isLazy: Bool = false) {
    let table: KeyTable = tables[index]
    guard table.count > 0 else { return index == 0 ? derived.restart(stored: []) : () }
    watches.breakAll(inDatabases: [index])
    let isSmall: Bool = table.state.pointee.segmentCount <= 8
    let tree: KeyTree = table.takeTree()
    if index == 0 { derived.restart(stored: []) }
    noteChanges(inDatabases: [index], areRemovals: true)
    // A transaction of the embedding program may still be rolled back, so the data must be kept.
    if isSmall, !hot.pointee.keepsNotices {
      // Many small flushes would pile up faster than they are freed.
      var position: UInt64? = 0
      while position != nil { table.dismantle(tree, from: &position) }
      if isLazy { reclaimer.noteFreed(tree.count) }
    } else {
      reclaimer.add(tree, of: table)
      if reclaimer.mark > 16 { reclaim(steps: 2_000) }
    }
  }

  /// Removes all keys of all databases in O(1). `database` is the one that the log entry selects.
  package func removeAll(from database: Database, isLazy: Bool = false) {
    for i in 0..<databaseCount {
      dirty += Int64(self.database(i).count)
      flush(i, isLazy: isLazy)
    }
    tracking.invalidateAll()
    if effects.isRecording { effects.begin(database.index, 1, "FLUSHALL") }
  }

  /// Exchanges two databases. Clients of one see the other's keys from then on.
  package func swap(_ a: Int, _ b: Int, from database: Database) {
    if a != b {
      watches.breakAll(bySwapping: a, b)
      // The contents move, not the handles: a closure of the program keeps its handle while it runs.
      Swift.swap(&tables[a].state.pointee, &tables[b].state.pointee)
      // Expiry must not continue in the middle of another table.
      expiry.cursor = (0, 0)
      if a == 0 || b == 0 { derived.restart() }
      noteChanges(inDatabases: [a, b])
    }
    dirty += 1
    guard effects.isRecording else { return }
    effects.begin(database.index, 3, "SWAPDB")
    effects.argument(Int64(a))
    effects.argument(Int64(b))
  }

  package func stageKeyspace() -> StagedKeyspace { StagedKeyspace(self) }

  /// Replaces all databases with the staged ones. The old data are freed in steps. O(databases).
  package func install(_ staged: StagedKeyspace) {
    guard let new: [KeyTable] = staged.takeTables() else { return }
    watches.breakAll(inDatabases: Set(tables.indices))
    tracking.invalidateAll()
    expiry.forgetLocalKeys()
    for (i, table) in new.enumerated() {
      // Frees reserved space that was not used, since an empty table has no tree.
      if table.count == 0, table.tree.root != nil { table.mergeIfThin(0) }
      retire(tables[i], successor: new[0])
      tables[i] = table
    }
    reclaimer.replaceTables(by: new[0])
    derived.restart(stored: staged.followers)
    // Keys that only exist in the new data have changed, too.
    watches.breakAll(inDatabases: Set(tables.indices))
    noteChanges(inDatabases: Set(tables.indices))
  }

  package func discard(_ staged: StagedKeyspace) {
    for table in staged.takeTables() ?? [] { retire(table, successor: tables[0]) }
  }

  private func retire(_ table: KeyTable, successor: KeyTable) {
    let tree: KeyTree = table.takeTree()
    if tree.root != nil { reclaimer.add(tree, of: successor) }
    table.destroy()
  }

  /// Frees a part of removed data. Returns whether there is more.
  @discardableResult
  package func reclaim(steps: Int) -> Bool { hot.pointee.keepsNotices || reclaimer.reclaim(steps: steps) }

  /// Removes expired keys until the monotonic time `end`: see `ActiveExpiry.cycle`.
  @discardableResult
  package func expireCycle(segments: Int, until end: Int64 = .max) -> Int {
    guard expiresKeys, settings.activeExpireEnabled, !holdsStill, !pause.isOn(.turn), !gates.contains(.loading) else {
      return 0
    }
    return expiry.cycle(segments: segments) { end != .max && monotonicNanoseconds() >= end }
  }

  /// Removes expired keys that clients of this replica have set. Checks up to `limit` keys.
  package func expireLocalKeys(limit: Int) {
    guard expiry.localCount > 0, gates.isDisjoint(with: [.paused, .loading]) else { return }
    // A primary removes all expired keys itself.
    if expiresKeys {
      expiry.forgetLocalKeys()
    } else if settings.activeExpireEnabled {
      expiry.expireLocalKeys(limit: limit)
    }
  }

  /// The counts of the databases that have keys.
  package var keyCounts: [KeyCounts] {
    tables.indices.filter { database($0).checked.listedCount > 0 }.map {
      KeyCounts(
        database: $0, keys: database($0).checked.listedCount, expiring: tables[$0].expiryCount,
        timedHashes: tables[$0].timedHashCount)
    }
  }

  /// In all databases.
  package var expiringKeyCount: Int { tables.reduce(0) { $0 + $1.expiryCount } }

  /// Covers all databases. For tests, as its time grows with the data.
  package func datasetDigest() -> [UInt8] { DatasetDigest(databases).bytes }
}
