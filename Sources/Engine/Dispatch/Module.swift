/// A family of commands outside the engine, with the data types that they use.
package struct Module: Sendable {
  /// The name and version under which Redis has the same commands as a module. Libraries look for them in MODULE LIST.
  package struct Listing: Hashable, Sendable {
    package let name: String
    package let version: Int

    package init(_ name: String, version: Int) { (self.name, self.version) = (name, version) }
  }

  package let commands: [CommandSpec]
  package let types: [any DataType.Type]

  /// - Parameter listing: nil for commands that are built into Redis
  package init(_ commands: [CommandSpec], types: [any DataType.Type] = [], listing: Listing? = nil) {
    self.commands = commands.map {
      var spec: CommandSpec = $0
      spec.module = listing
      return spec
    }
    self.types = types
  }
}

extension CommandTable {
  package var modules: [Module.Listing] {
    records.reduce(into: []) { if let module: Module.Listing = $1.spec.module, !$0.contains(module) { $0.append(module) } }
  }

  /// The reply of MODULE LIST.
  package func listModules(_ reply: ReplyBuffer) {
    let modules: [Module.Listing] = modules
    reply.array(modules.count)
    for module in modules {
      reply.map(4)
      reply.bulk("name")
      reply.bulk(module.name)
      reply.bulk("ver")
      reply.integer(module.version)
      reply.bulk("path")
      reply.bulk("")
      reply.bulk("args")
      reply.array(0)
    }
  }
}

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
