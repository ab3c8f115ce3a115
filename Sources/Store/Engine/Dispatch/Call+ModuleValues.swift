/// Access to values for the commands of a `DataType`. `index` is the position of the key among the arguments.
extension Call {
  /// The root, for reading; nil if the key does not exist.
  package func value(of type: any DataType.Type, at index: Int = 1) throws(CommandError) -> ValueBlock? {
    guard let entry: Entry = database.find(key(index)) else { return nil }
    guard let root: ValueBlock = entry.value(of: type) else { throw .wrongType }
    return root
  }

  /// Creates or changes the value. After a change, the call is logged as it was received, so it must have the same
  /// result on a replica.
  ///
  /// - Parameters:
  ///   - event: for keyspace notifications
  ///   - isLogged: false for all changes of one call but the first
  ///   - body: gets the root, or nil if the key does not exist. Returns the root after a change, and otherwise nil. It
  ///     may throw only before its first change
  package func changeValue(
    of type: any DataType.Type, at index: Int = 1, event: StaticString = "", isLogged: Bool = true,
    _ body: (ValueBlock?, ValueHeap) throws(CommandError) -> ValueBlock?
  ) throws(CommandError) {
    let (database, key): (Database, KeyView) = (database, key(index))
    let position: KeyTable.Position? = database.locateForWrite(key)
    if let position, position.entry.value(of: type) == nil { throw .wrongType }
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
    if isLogged, database.effects.isRecording { database.effects.verbatim(self, database: database.index) }
    database.changed(key, .module, event)
  }

  /// Removes the first key, and logs the call as it was received. Returns false if the key does not exist.
  package func removeValue(of type: any DataType.Type, event: StaticString) throws(CommandError) -> Bool {
    let (database, key): (Database, KeyView) = (database, key(1))
    guard let position: KeyTable.Position = database.locateForWrite(key) else { return false }
    guard position.entry.value(of: type) != nil else { throw .wrongType }
    database.table.removeKey(position, key.hash)
    if database.effects.isRecording { database.effects.verbatim(self, database: database.index) }
    database.changed(key, .module, event)
    return true
  }
}

extension Entry {
  /// The root; nil if the value has another type.
  @inline(__always)
  package func value(of wanted: any DataType.Type) -> ValueBlock? {
    type == .module && ValueHeap.typeID(of: valueBlock) == ObjectIdentifier(wanted) ? valueBlock : nil
  }
}
