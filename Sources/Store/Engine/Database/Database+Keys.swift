internal import CTern

/// Operations on keys of any type.
extension Database {
  /// Calls `body` for `count` keys in order. Keys are hashed in groups, and their buckets and entries are prefetched.
  /// With thousands of keys in a command, this hides most of the memory latency.
  @inline(__always)
  func forEachKey(_ count: Int, _ key: (Int) -> KeyView, _ body: (Int, KeyView) -> Void) {
    let groupMax = 32
    withUnsafeTemporaryAllocation(of: KeyView.self, capacity: groupMax) { group in
      guard let keys = group.baseAddress else { return }
      var start = 0
      while start < count {
        let size = min(groupMax, count - start)
        for i in 0..<size {
          (keys + i).initialize(to: key(start + i))
          table.prefetchBucket(keys[i].hash)
        }
        if size > 1 { for i in 0..<size { table.prefetchEntry(keys[i].hash) } }
        for i in 0..<size { body(start + i, keys[i]) }
        start += size
      }
    }
  }

  // MARK: removal

  @discardableResult
  package func remove(_ key: KeyView, isLazy: Bool = false) -> Bool {
    guard let position = locateForWrite(key) else { return false }
    removeCounted(position, key, isLazy: isLazy)
    if effects.isRecording {
      effects.begin(index, 2, isLazy ? "UNLINK" : "DEL")
      effects.argument(key)
    }
    changed(key, .generic, "del")
    return true
  }

  /// Removes `count` keys, and returns how many existed. They are logged as one effect, which is an UNLINK with
  /// `isLazy`.
  @discardableResult
  package func remove(_ count: Int, isLazy: Bool = false, _ key: (Int) -> KeyView) -> Int {
    let isRecording = effects.isRecording
    var removed: [KeyView] = []
    var removedCount = 0
    forEachKey(count, key) { _, key in
      guard let position = locateForWrite(key) else { return }
      removeCounted(position, key, isLazy: isLazy)
      removedCount += 1
      if isRecording { removed.append(key) }
      changed(key, .generic, "del")
    }
    if !removed.isEmpty {
      effects.begin(index, 1 + removed.count, isLazy ? "UNLINK" : "DEL")
      for key in removed { effects.argument(key) }
    }
    return removedCount
  }

  /// Counts lazily freed objects like Redis: UNLINK has removed a value with more than 64 parts. A value that is freed
  /// in steps counts at the end.
  private func removeCounted(_ position: KeyTable.Position, _ key: KeyView, isLazy: Bool) {
    guard isLazy || engine.settings.deletesLazily, position.entry.partCount > 64 else {
      return table.removeKey(position, key.hash)
    }
    let before = table.heap.deferredFreeCount
    table.removeKey(position, key.hash)
    if table.heap.deferredFreeCount == before { engine.reclaimer.noteFreed(1) }
  }

  /// Removes all keys in O(1). As in Redis, this is logged even if there were none.
  package func removeAll(isLazy: Bool = false) {
    hot.pointee.dirty &+= Int64(count)
    engine.flush(index, isLazy: isLazy)
    engine.tracking.invalidateAll()
    if effects.isRecording { effects.begin(index, 1, "FLUSHDB") }
  }

  // MARK: questions

  /// The number of existing keys. A repeated key counts each time. `touching` counts as access.
  package func existing(_ count: Int, touching: Bool = false, _ key: (Int) -> KeyView) -> Int {
    var found = 0
    forEachKey(count, key) { _, key in
      if (touching ? find(key) : examine(key)) != nil { found += 1 }
    }
    return found
  }

  /// A random key; nil if there is none. Expired keys that are found are removed.
  package func randomKey() -> [UInt8]? {
    // All keys of a replica may have expired, and it must not remove them. As in Redis, it returns one of those then.
    var triesLeft = 100
    while checked.listedCount > 0, let entry = table.randomEntry(using: &engine.random) {
      guard !OwnKey.isReceipt(entry.keyBytes) else { continue }
      let bytes = Array(entry.keyBytes)
      guard isOver(entry) else { return bytes }
      if expiresOnRead {
        bytes.withUnsafeBytes { expire(key($0)) }
      } else {
        triesLeft -= 1
        if triesLeft == 0 { return bytes }
      }
    }
    return nil
  }

  /// Calls `body` for all unexpired keys that match, in no particular order.
  func forEachKey(matching pattern: UnsafeRawBufferPointer, _ body: (Entry) -> Void) {
    let matchesAll = pattern.count == 1 && pattern[0] == UInt8(ascii: "*")
    table.tree.forEach { entry in
      guard matchesAll || Glob.matches(pattern, entry.keyBytes, ignoringCase: false),
        OwnKey.isListed(entry.keyBytes, by: pattern), !entry.hasExpiry || !isOver(entry)
      else { return }
      body(entry)
    }
  }

  /// A step of SCAN: visits about `count` entries from `cursor` on. Returns matching keys, and the next cursor, which
  /// is 0 at the end. Any number is a valid cursor. Matching keys that have expired are removed. As in Redis, a filter
  /// by type counts hits and misses.
  package func scan(
    from cursor: UInt64, count: Int, matching: (UnsafeRawBufferPointer) -> Bool = { _ in true },
    ofType isOfType: ((_ name: StaticString) -> Bool)? = nil
  ) -> (cursor: UInt64, keys: [[UInt8]]) {
    var found: [(key: [UInt8], type: StaticString, isOver: Bool)] = []
    let next = table.scan(from: cursor, count: count) { entry in
      guard matching(entry.keyBytes) else { return }
      found.append((Array(entry.keyBytes), entry.typeName, entry.hasExpiry && isOver(entry)))
    }
    var keys: [[UInt8]] = []
    for item in found {
      if item.isOver {
        item.key.withUnsafeBytes { bytes in
          let key = key(bytes)
          if isOfType != nil { noteMiss(key) }
          if expiresOnRead { expire(key) }
        }
        continue
      }
      if let isOfType {
        hot.pointee.hits &+= 1
        if !isOfType(item.type) { continue }
      }
      keys.append(item.key)
    }
    return (next, keys)
  }

  // MARK: renaming, copying and moving

  /// Renames `source` to `destination`, whose old value is lost. Returns false if `replacing` is false and
  /// `destination` exists. Throws if `source` does not exist.
  package func rename(_ source: KeyView, to destination: KeyView, replacing: Bool = true) throws(CommandError) -> Bool {
    guard locateForWrite(source) != nil else { throw .noSuchKey }
    if source.hasSameBytes(as: destination) { return replacing }
    if let taken = locateForWrite(destination) {
      guard replacing else { return false }
      table.removeKey(taken, destination.hash)
    }
    // Looked up again, since removing the other key may have moved it.
    guard let from = table.locate(source.hash, source.bytes, source.count) else { throw .noSuchKey }
    table.adopt(destination, from: from, source.hash, of: table)
    if effects.isRecording {
      effects.begin(index, 3, "RENAME")
      effects.argument(source)
      effects.argument(destination)
    }
    added(destination)
    changed(source, .generic, "rename_from")
    signal(destination, .generic, "rename_to")
    return true
  }

  /// Copies the value at `source` with its expiry to `destination` in `target`. Returns false if `source` does not
  /// exist, or if `destination` exists and `replacing` is false.
  package func copy(_ source: KeyView, to destination: KeyView, in target: Database, replacing: Bool)
    throws(CommandError) -> Bool
  {
    if target.index == index, source.hasSameBytes(as: destination) { throw .sameObject }
    guard let original: Entry = find(source) else { return false }
    let bytes: Int = GrowthGuard.size(of: original, in: self)
    let taken = target.locateForWrite(destination)
    guard taken == nil || replacing else { return false }
    try GrowthGuard(engine).checkRoom(for: bytes, growth: taken == nil ? bytes : 0)
    if let taken { target.table.removeKey(taken, destination.hash) }
    guard let from = table.locate(source.hash, source.bytes, source.count) else { return false }
    target.table.insertCopy(destination, of: from.entry, access: accessClock)
    if effects.isRecording {
      effects.begin(index, 3 + (target.index == index ? 0 : 2) + (replacing ? 1 : 0), "COPY")
      effects.argument(source)
      effects.argument(destination)
      if target.index != index {
        effects.argument("DB")
        effects.argument(Int64(target.index))
      }
      if replacing { effects.argument("REPLACE") }
    }
    target.added(destination)
    target.changed(destination, .generic, "copy_to")
    return true
  }

  /// Moves the key to another database. Returns false if it does not exist here, or already exists there.
  package func move(_ key: KeyView, to target: Database) throws(CommandError) -> Bool {
    if target.index == index { throw .sameObject }
    guard locateForWrite(key) != nil, target.locateForWrite(key) == nil,
      let from = table.locate(key.hash, key.bytes, key.count)
    else { return false }
    target.table.adopt(key, from: from, key.hash, of: table)
    if effects.isRecording {
      effects.begin(index, 3, "MOVE")
      effects.argument(key)
      effects.argument(Int64(target.index))
    }
    target.added(key)
    changed(key, .generic, "move_from")
    target.signal(key, .generic, "move_to")
    return true
  }

  // MARK: RESTORE

  package enum RestoredValue {
    case bytes([UInt8])
    case integer(Int64)
    case collection(CollectionValue)
  }

  /// Whether the key exists for a command that writes.
  package func existsForWrite(_ key: KeyView) -> Bool { locateForWrite(key) != nil }

  /// Replaces the key's value. The caller records the effect. `access` is the state for LRU or LFU; nil means just
  /// used.
  package func restore(_ key: KeyView, _ value: RestoredValue, expiry: Int64?, access: UInt32?) {
    let position = locateForWrite(key)
    let access = access ?? accessClock
    switch value {
    case .bytes(let bytes):
      bytes.withUnsafeBytes { table.setString(key, at: position, $0, expiry: expiry, access: access) }
    case .integer(let integer): table.setInteger(key, at: position, integer, expiry: expiry, access: access)
    case .collection(let collection): table.putCollection(key, at: position, collection, expiry: expiry, access: access)
    }
    // As in Redis, a replaced key is removed without an event, and counts as new.
    added(key)
    changed(key, .generic, "restore")
    if index == 0, !hot.pointee.sparesExpired, OwnKey(key.buffer) == .catalog {
      engine.derived.checks.catalogWasRestored(in: engine)
    }
  }
}

extension KeyView {
  func hasSameBytes(as other: KeyView) -> Bool {
    hash == other.hash && count == other.count && tern_memcmp(bytes, other.bytes, count) == 0
  }
}
