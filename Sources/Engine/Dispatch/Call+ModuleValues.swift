/// Access to the value at the first key of a command, for the commands of a `DataType`.
extension Call {
  /// The root, for reading; nil if the key does not exist.
  package func value(of type: any DataType.Type) throws(CommandError) -> ValueBlock? {
    guard let entry: Entry = database.find(key(1)) else { return nil }
    guard entry.holds(type) else { throw .wrongType }
    return entry.valueBlock
  }

  /// Creates or changes the value. After a change, the call is logged as it was received, so it must have the same result on a replica.
  ///
  /// - Parameter body: gets the root, or nil if the key does not exist. Returns the root after a change, and otherwise nil. It may throw
  ///   only before its first change
  package func changeValue(
    of type: any DataType.Type, _ body: (ValueBlock?, ValueHeap) throws(CommandError) -> ValueBlock?
  ) throws(CommandError) {
    let (database, key): (Database, KeyView) = (database, key(1))
    let position: KeyTable.Position? = database.locateForWrite(key)
    if let position, !position.entry.holds(type) { throw .wrongType }
    guard let root: ValueBlock = try body(position?.entry.valueBlock, ValueHeap(database.table.heap)) else {
      position?.entry.access = database.accessClock
      return
    }
    if let position {
      database.table.setCollection(key, at: position, .tree, root, access: database.accessClock)
    } else {
      database.table.insertCollection(key, CollectionValue(.module, .tree, root), access: database.accessClock)
      database.added(key)
    }
    if database.effects.isRecording { database.effects.verbatim(self, database: database.index) }
    database.changed(key, .module, "")
  }
}

extension Entry {
  @inline(__always)
  fileprivate func holds(_ wanted: any DataType.Type) -> Bool {
    type == .module && ObjectIdentifier(ValueHeap.type(of: valueBlock)) == ObjectIdentifier(wanted)
  }
}
