/// Operations that all collections share.
extension Database {
  /// The position of a collection of this type, for writing; nil if the key does not exist.
  @inline(__always)
  func collectionForWrite(_ key: KeyView, _ type: ValueType) throws(CommandError) -> KeyTable.Position? {
    guard let position = locateForWrite(key) else { return nil }
    guard position.entry.type == type else { throw .wrongType }
    return position
  }

  /// A collection of this type, for reading; nil if the key does not exist.
  @inline(__always)
  func collection(_ key: KeyView, _ type: ValueType) throws(CommandError) -> Entry? {
    guard let entry = find(key) else { return nil }
    guard entry.type == type else { throw .wrongType }
    return entry
  }

  /// Replaces the key's value with a built collection. The caller records the effect and the event.
  package func setCollectionValue(_ key: KeyView, _ value: CollectionValue, expiry: Int64?) {
    let position = locateForWrite(key)
    table.putCollection(key, at: position, value, expiry: expiry, access: accessClock)
    if position == nil { added(key) }
  }

  /// Removes a key whose collection has become empty. The event for the last element must come first.
  func removeEmptied(_ key: KeyView) {
    guard let position = table.locate(key.hash, key.bytes, key.count) else { return }
    table.removeKey(position, key.hash)
    signal(key, .generic, "del")
  }
}
