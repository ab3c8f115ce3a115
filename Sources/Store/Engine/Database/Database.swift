/// A handle for one of the numbered databases, with the operations of commands and of the typed API.
package struct Database {
  package let index: Int
  let table: KeyTable
  /// The engine's state that every operation needs. A reference to the engine would have to be counted, which takes as
  /// long as finding a key.
  let hot: UnsafeMutablePointer<Engine.Hot>
  package var engine: Engine { @inline(__always) get { hot.pointee.engine } }
  package var effects: Effects { @inline(__always) get { hot.pointee.effects } }
  /// A copy of the engine's.
  var byteHash: ByteHash { @inline(__always) get { table.state.pointee.hash } }

  @inline(__always) init(index: Int, table: KeyTable, hot: UnsafeMutablePointer<Engine.Hot>) {
    self.index = index
    self.table = table
    self.hot = hot
  }

  /// Expired keys count until they are removed.
  package var count: Int { table.count }
  package var expiryCount: Int { table.expiryCount }
  /// Hashes that have, or once had, expiring fields.
  var timedHashCount: Int { table.timedHashCount }
  package var now: Int64 { @inline(__always) get { hot.pointee.now &+ hot.pointee.leaderClockOffset } }
  var accessClock: UInt32 { @inline(__always) get { hot.pointee.accessClock } }

  @inline(__always)
  package func key(_ bytes: UnsafeRawBufferPointer) -> KeyView {
    let base = bytes.baseAddress ?? emptyBytes
    return KeyView(bytes: base, count: bytes.count, hash: table.hash(base, bytes.count))
  }

  // MARK: lookup

  /// The position of the key for a command that writes. An expired key is removed first, and logged if this node
  /// decides about expiry. This also happens on a replica that accepts writes, since the hidden entry would become a
  /// duplicate. The position is valid until the next change of the table, which looking up another key for writing may
  /// cause.
  @inline(__always)
  func locateForWrite(_ key: KeyView) -> KeyTable.Position? {
    guard let position = table.locate(key.hash, key.bytes, key.count) else {
      if hot.pointee.accessMode != .clock { hot.pointee.noteNewKey() }
      return nil
    }
    if position.entry.hasExpiry, removesExpired(position.entry, key) {
      if hot.pointee.accessMode != .clock { hot.pointee.noteNewKey() }
      return nil
    }
    if hot.pointee.accessMode != .clock { hot.pointee.noteWriteAccess(position.entry) }
    return position
  }

  @inline(never)
  private func removesExpired(_ entry: Entry, _ key: KeyView) -> Bool {
    guard isOver(entry) else { return false }
    expire(key)
    return true
  }

  /// Looks up the key for a command that reads. Counts a hit or a miss, and notes the access.
  @inline(__always)
  package func find(_ key: KeyView) -> Entry? {
    guard let position = table.locate(key.hash, key.bytes, key.count),
      !position.entry.hasExpiry || !isExpired(position.entry, key)
    else {
      noteMiss(key)
      return nil
    }
    hot.pointee.hits &+= 1
    if hot.pointee.accessMode == .clock {
      position.entry.access = hot.pointee.accessClock
    } else {
      hot.pointee.noteAccess(position.entry)
    }
    return position.entry
  }

  @inline(__always)
  func noteMiss(_ key: KeyView) {
    hot.pointee.misses &+= 1
    if hot.pointee.notifies { engine.notify(.miss, "keymiss", key, in: index) }
  }

  /// Like `find`, but does not count as access. For EXISTS, TYPE, TTL, OBJECT and similar commands.
  package func examine(_ key: KeyView, notifyingMiss: Bool = true) -> Entry? {
    guard let entry = peek(key) else {
      if notifyingMiss { noteMiss(key) } else { hot.pointee.misses &+= 1 }
      return nil
    }
    hot.pointee.hits &+= 1
    return entry
  }

  /// Like `find`, without any side effect.
  package func peek(_ key: KeyView) -> Entry? {
    guard let position = table.locate(key.hash, key.bytes, key.count),
      !position.entry.hasExpiry || !isExpired(position.entry, key)
    else { return nil }
    return position.entry
  }

  /// Whether the entry has expired for the present caller.
  func isOver(_ entry: Entry) -> Bool {
    guard entry.isExpired(at: now), !hot.pointee.sparesExpired, engine.settings.lazyExpireEnabled else { return false }
    _ = engine.hostTransaction.expiredKeyListener?(entry.keyBytes)
    return true
  }

  /// Whether reading removes expired keys. Replicas do not, and nothing may change during CLIENT PAUSE.
  /// A rehearsal only hides them, too: the leader may have prolonged the key, and a removal by a read is not undone.
  var expiresOnRead: Bool {
    hot.pointee.expiresKeys && !engine.gates.contains(.paused) && !engine.hostTransaction.isRehearsal
  }

  /// Whether the entry has expired. If this node decides about expiry, the key is removed.
  @inline(never)
  private func isExpired(_ entry: Entry, _ key: KeyView) -> Bool {
    guard isOver(entry) else { return false }
    if expiresOnRead { expire(key) }
    return true
  }

  /// Removes an expired key, and logs a DEL.
  func expire(_ key: KeyView) {
    engine.willChangeBeside()
    guard let position = table.locate(key.hash, key.bytes, key.count) else { return }
    table.removeKey(position, key.hash)
    hot.pointee.expired &+= 1
    if effects.isRecording, hot.pointee.expiresKeys {
      effects.beginRemoval(index, 2, engine.settings.expiresLazily ? "UNLINK" : "DEL", event: "expired")
      effects.argument(key)
    }
    signal(key, .expired, "expired")
  }

  // MARK: change

  /// Must follow every change of a key. Counts it, breaks watches and sends notifications.
  @inline(__always)
  package func changed(_ key: KeyView, _ kind: KeyEventKind, _ event: StaticString) {
    hot.pointee.dirty &+= 1
    signal(key, kind, event)
  }

  /// Like `changed`, for the second key of a change.
  @inline(__always)
  func signal(_ key: KeyView, _ kind: KeyEventKind, _ event: StaticString) {
    if hot.pointee.isObserved { signalObserved(key, kind, event) }
  }

  /// Derived data follow at once, within the transaction. Notifications wait for its commit.
  @inline(never)
  private func signalObserved(_ key: KeyView, _ kind: KeyEventKind, _ event: StaticString) {
    if hot.pointee.followedKeys & (key.count > 1 ? DerivedData.bit(key.bytes) : 1) != 0, index == 0 {
      engine.derived.follow(key, after: kind, event)
    }
    if hot.pointee.recordsChanges { engine.derived.changes.note(key) }
    if hot.pointee.isObservedByClients { engine.tellObservers(kind, event, key, in: index) }
  }

  /// Announces a new key. The event for its value follows.
  @inline(__always)
  package func added(_ key: KeyView) {
    if hot.pointee.notifies { engine.notify(.new, "new", key, in: index) }
  }
}

/// The classes of keyspace notifications.
package enum KeyEventKind: UInt8, Sendable {
  case generic, string, list, set, hash, sortedSet, expired, evicted, stream, module, miss, new
}

/// A valid address for empty buffers.
nonisolated(unsafe) let emptyBytes = UnsafeRawPointer(UnsafeMutableRawPointer.allocate(byteCount: 16, alignment: 16))
