/// Operations for families of commands in other modules that keep their data in strings.
extension Database {
  /// A string that a command has looked up for writing. It is valid until the next change of the database.
  package struct StringSlot {
    fileprivate let position: KeyTable.Position
    package var entry: Entry { position.entry }
  }

  /// nil if the key does not exist.
  package func stringSlot(_ key: KeyView) throws(CommandError) -> StringSlot? {
    try stringForWrite(key).map(StringSlot.init)
  }

  /// The string's bytes, to be changed in place. The caller records the effect and the event.
  package func editBytes(_ key: KeyView, at slot: StringSlot) -> UnsafeMutableRawBufferPointer {
    table.editableString(key, at: slot.position, count: slot.entry.stringCount, access: accessClock)
  }

  /// Replaces or creates the string, and keeps its expiry. The caller records the effect and the event.
  package func replaceBytes(_ key: KeyView, at slot: StringSlot?, with bytes: UnsafeRawBufferPointer) {
    table.setByteString(key, at: slot?.position, bytes, isRaw: true, expiry: slot?.entry.expiry, access: accessClock)
  }

  /// Whether a command that reads may store a result: on a primary, and for commands from a primary or a file.
  package var mayCacheResults: Bool { hot.pointee.expiresKeys || hot.pointee.sparesExpired }

  /// Counts a change that has no event, and invalidates every WATCH of its key.
  package func changedQuietly(_ key: KeyView) {
    hot.pointee.dirty &+= 1
    engine.derived.changes.note(key)
    if hot.pointee.watchers > 0 { engine.watches.breakAll(of: key, in: index) }
  }
}
