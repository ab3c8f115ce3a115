/// Hash fields that expire.
extension Database {
  /// The number of expired fields that a command removes first. The rest stays hidden, and is removed later.
  static let fieldsExpiredAtOnce = 1000
  /// The number of segments of a large hash in which a command searches for them. Each one costs a cache miss.
  private static let segmentsExpiredAtOnce = 64
  private static let segmentsExpiredByCycle = 4096
  /// The maximum number of fields in a logged HDEL.
  private static let fieldsPerEffect = 512

  /// Fields with this time or an earlier one are hidden from the present caller. Streams and files see all fields, as
  /// they contain the deletions.
  var fieldHorizon: Int64 { hot.pointee.sparesExpired || !engine.settings.lazyExpireEnabled ? .min : now }

  /// The position of the hash for a command that writes the given fields. Those of them that had expired are gone.
  @inline(__always)
  func hashForWrite(
    _ key: KeyView, _ count: Int, _ field: (Int) -> UnsafeRawBufferPointer
  ) throws(CommandError) -> KeyTable.Position? {
    guard let position = try collectionForWrite(key, .hash) else { return nil }
    guard position.entry.holdsTimedFields else { return position }
    return timedHashForWrite(key, position, count, field)
  }

  @inline(never)
  private func timedHashForWrite(
    _ key: KeyView, _ position: KeyTable.Position, _ count: Int, _ field: (Int) -> UnsafeRawBufferPointer
  ) -> KeyTable.Position? {
    let horizon = fieldHorizon
    guard let next = HashView(position.entry).nextExpiry, next <= now else { return position }
    if !hot.pointee.expiresKeys { settleBound(key, position) }
    guard next <= horizon else { return table.locate(key.hash, key.bytes, key.count) }
    if hot.pointee.expiresKeys { _ = expireFields(key, horizon: horizon, limit: Self.fieldsExpiredAtOnce) }
    guard let rest = table.locate(key.hash, key.bytes, key.count) else { return nil }
    // Too many fields were due, or this is a replica that accepts writes.
    var editor = hashEditor(rest.entry)
    var over: [UnsafeRawBufferPointer] = []
    for i in 0..<count {
      guard let time = editor.view.field(field(i))?.expiry, time <= horizon, editor.remove(field(i)) else { continue }
      over.append(field(i))
    }
    guard !over.isEmpty else { return rest }
    store(&editor, key, at: rest)
    noteExpired(key, over.count, isEmpty: editor.count == 0) { over[$0] }
    return table.locate(key.hash, key.bytes, key.count)
  }

  /// For replicas, whose primary removes expired fields.
  private func settleBound(_ key: KeyView, _ position: KeyTable.Position) {
    var editor = hashEditor(position.entry)
    editor.settleBound(horizon: now, segments: Self.segmentsExpiredAtOnce)
    table.setCollection(key, at: position, editor.layout, editor.block, access: position.entry.access)
  }

  /// Removes about `limit` expired fields, and logs HDELs. An empty hash is removed. Returns the number of fields.
  func expireFields(_ key: KeyView, horizon: Int64, limit: Int, segments: Int = Self.segmentsExpiredAtOnce) -> Int {
    engine.willChangeBeside()
    guard let position = table.locate(key.hash, key.bytes, key.count), position.entry.holdsTimedFields else { return 0 }
    var editor = hashEditor(position.entry)
    var due: [[UInt8]] = []
    _ = editor.removeDue(horizon: horizon, limit: limit, segments: segments) { due.append(Array($0)) }
    // Does not count as access, since the expiry of fields must not make the hash look recently used.
    editor = editor.withoutUnusedTimes
    table.setCollection(key, at: position, editor.layout, editor.block, access: position.entry.access)
    if !due.isEmpty {
      let flat = due.flatMap { $0 }
      flat.withUnsafeBytes { bytes in
        var views: [UnsafeRawBufferPointer] = []
        var start = 0
        for field in due {
          views.append(UnsafeRawBufferPointer(rebasing: bytes[start..<start + field.count]))
          start += field.count
        }
        noteExpired(key, views.count, isEmpty: editor.count == 0) { views[$0] }
      }
    }
    noteTimes(key)
    return due.count
  }

  private func noteExpired(_ key: KeyView, _ count: Int, isEmpty: Bool, _ field: (Int) -> UnsafeRawBufferPointer) {
    if effects.isRecording, hot.pointee.expiresKeys {
      for start in stride(from: 0, to: count, by: Self.fieldsPerEffect) {
        recordRemoval(key, min(Self.fieldsPerEffect, count - start), event: start == 0 ? "hexpired" : "") {
          field(start + $0)
        }
      }
    }
    engine.statistics.expiredFields += Int64(count)
    signal(key, .hash, "hexpired")
    if isEmpty { removeEmptied(key) }
  }

  /// Updates when the table checks this hash again: a field now expires earlier, or only some of the expired fields
  /// were removed.
  func noteTimes(_ key: KeyView) {
    guard let position = table.locate(key.hash, key.bytes, key.count), position.entry.holdsTimedFields else { return }
    table.noteFieldExpiry(position.segment, position.entry)
  }

  /// Removes the key if it has expired, or up to `fieldsMax` expired fields. Returns how many were removed.
  func expireDue(_ key: KeyView, fieldsMax: Int) -> Int {
    guard let position = table.locate(key.hash, key.bytes, key.count) else { return 1 }
    if position.entry.isExpired(at: now) {
      expire(key)
      return 1
    }
    return max(1, expireFields(key, horizon: now, limit: fieldsMax, segments: Self.segmentsExpiredByCycle))
  }

  // MARK: commands

  package enum FieldExpiryResult: Int, Sendable {
    case noField = -2
    case conditionNotMet = 0
    case set = 1
    /// The time has passed, so the field was removed.
    case removed = 2
  }

  func recordExpiry(
    _ key: KeyView, _ time: Int64, _ count: Int, event: StaticString? = nil, _ field: (Int) -> UnsafeRawBufferPointer
  ) {
    effects.begin(index, 5 + count, "HPEXPIREAT", event: event)
    effects.argument(key)
    effects.argument(time)
    effects.argument("FIELDS")
    effects.argument(Int64(count))
    for i in 0..<count { effects.argument(field(i)) }
  }

  /// Logs the expiry times of the fields, after the hash was logged without them. Does nothing for other values.
  package func recordFieldExpiries(of entry: Entry, at key: KeyView) {
    guard entry.type == .hash, entry.nextFieldExpiry != nil else { return }
    entry.forEachField { field, _, expiry in
      if let expiry { recordExpiry(key, expiry, 1, event: "") { _ in field } }
    }
  }

  /// Sets the expiry of `count` fields to `time` (ms since 1970), if they meet the condition. `body` gets the result
  /// for each field. If that time has passed, the fields are removed.
  package func setFieldExpiry(
    _ key: KeyView, at time: Int64, if condition: ExpiryCondition, _ count: Int,
    _ field: (Int) -> UnsafeRawBufferPointer,
    _ body: (FieldExpiryResult) -> Void
  ) throws(CommandError) {
    guard let position = try hashForWrite(key, count, field) else {
      for _ in 0..<count { body(.noField) }
      return
    }
    // Replicas, and commands from a stream, do not remove expired fields. An HDEL will follow.
    let isOver = time <= now && hot.pointee.expiresKeys && !hot.pointee.sparesExpired
    var editor = hashEditor(position.entry)
    var updated: [UnsafeRawBufferPointer] = []
    var removed: [UnsafeRawBufferPointer] = []
    for i in 0..<count {
      guard let old = editor.view.field(field(i)) else {
        body(.noField)
        continue
      }
      guard condition.holds(now: old.expiry, new: time) else {
        body(.conditionNotMet)
        continue
      }
      if isOver {
        _ = editor.remove(field(i))
        removed.append(field(i))
        body(.removed)
      } else {
        editor.setExpiry(field(i), time)
        updated.append(field(i))
        body(.set)
      }
    }
    store(&editor, key, at: position)
    if !updated.isEmpty {
      noteTimes(key)
      if effects.isRecording { recordExpiry(key, time, updated.count) { updated[$0] } }
      hot.pointee.dirty &+= Int64(updated.count - 1)
      changed(key, .hash, "hexpire")
    }
    if !removed.isEmpty {
      if effects.isRecording { recordRemoval(key, removed.count) { removed[$0] } }
      hot.pointee.dirty &+= Int64(removed.count - 1)
      changed(key, .hash, "hdel")
      if editor.count == 0 { removeEmptied(key) }
    }
  }

  /// Removes the expiry of `count` fields. `body` gets -2 for a missing field, -1 for one without an expiry, and
  /// otherwise 1.
  package func removeFieldExpiry(
    _ key: KeyView, _ count: Int, _ field: (Int) -> UnsafeRawBufferPointer, _ body: (Int) -> Void
  ) throws(CommandError) {
    guard let position = try hashForWrite(key, count, field) else {
      for _ in 0..<count { body(-2) }
      return
    }
    var editor = hashEditor(position.entry)
    var persisted: [UnsafeRawBufferPointer] = []
    for i in 0..<count {
      guard let old = editor.view.field(field(i)) else {
        body(-2)
        continue
      }
      guard old.expiry != nil else {
        body(-1)
        continue
      }
      editor.setExpiry(field(i), nil)
      persisted.append(field(i))
      body(1)
    }
    guard !persisted.isEmpty else { return }
    store(&editor, key, at: position)
    if effects.isRecording {
      effects.begin(index, 4 + persisted.count, "HPERSIST")
      effects.argument(key)
      effects.argument("FIELDS")
      effects.argument(Int64(persisted.count))
      for field in persisted { effects.argument(field) }
    }
    hot.pointee.dirty &+= Int64(persisted.count - 1)
    changed(key, .hash, "hpersist")
  }
}
