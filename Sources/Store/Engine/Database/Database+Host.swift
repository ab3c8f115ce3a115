/// Single operations for the embedding program. Each is one call, since calls between modules are expensive.
extension Database {
  /// The string at a key. Its bytes are valid until the next change of the database.
  package func string(at name: UnsafeRawBufferPointer) throws(CommandError) -> StringView? {
    guard let entry = find(key(name)) else { return nil }
    guard let string = entry.string else { throw .wrongType }
    return string
  }

  package func set(_ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, expiry: Int64?) throws(CommandError)
  {
    try checkSize(name, value)
    setString(key(name), value, expiry: expiry)
  }

  /// Like `set`, but the key's expiry stays.
  package func setKeepingExpiry(_ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(CommandError) {
    try checkSize(name, value)
    setStringKeepingExpiry(key(name), value)
  }

  package func increment(_ name: UnsafeRawBufferPointer, by amount: Int64) throws(CommandError) -> Int64 {
    try checkSize(name, name)
    return try increment(key(name), by: amount)
  }

  package func hashField(_ name: UnsafeRawBufferPointer, _ field: UnsafeRawBufferPointer) throws(CommandError)
    -> ListpackElement?
  {
    guard let (view, horizon) = try hashView(key(name)) else { return nil }
    return view.value(field, horizon: horizon)
  }

  package func setHashField(
    _ name: UnsafeRawBufferPointer, _ field: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer
  ) throws(CommandError) -> Int {
    try checkSize(name.count > field.count ? name : field, value)
    return try setFields(key(name), 1) { _ in (field, value) }
  }

  package func score(_ name: UnsafeRawBufferPointer, _ member: UnsafeRawBufferPointer) throws(CommandError) -> Double? {
    try collection(key(name), .sortedSet).flatMap { SortedSetView($0).score(member) }
  }

  package func setScore(
    _ name: UnsafeRawBufferPointer, _ member: UnsafeRawBufferPointer, _ score: Double
  ) throws(CommandError) -> (added: Int, updated: Int) {
    try checkSize(name, member)
    guard !score.isNaN else { throw .notFloat }
    return try addScored(key(name), ScoreCondition(), 1) { _ in (member, score) }
  }

  package func isMember(_ name: UnsafeRawBufferPointer, _ member: UnsafeRawBufferPointer) throws(CommandError) -> Bool {
    guard let entry = try collection(key(name), .set) else { return false }
    return SetView(entry).contains(member)
  }

  /// Like `Engine.willChange`, for a change of only this key.
  package func willChange(_ name: UnsafeRawBufferPointer) {
    guard engine.hostTransaction.isUndoable, !table.heap.state.pointee.isTracking else { return }
    let key: KeyView = key(name)
    Unmanaged.passUnretained(engine)._withUnsafeGuaranteedRef { $0.noteChange(key, in: index) }
  }

  /// See `HostTransaction.loans`.
  package func countLoan(_ change: Int) { engine.hostTransaction.loans += change }

  /// Throws if a write of the embedding program is too large for an entry, which stores lengths in 32 bits, or for the
  /// memory. Input from clients is checked when it is parsed.
  @inline(__always)
  package func checkSize(_ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(CommandError) {
    // Short writes need no check until there are so many that the transaction has switched from its `KeyJournal` to a
    // savepoint of the heap, which `isTracking` shows.
    if name.count | value.count > 1024 || table.heap.state.pointee.isTracking {
      try WriteLimit.check(max(name.count, value.count), in: self)
    }
  }
}
