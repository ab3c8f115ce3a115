internal import TernEngine
internal import TernNode

/// A key with its database.
struct MirrorKey: Hashable, Comparable, Sendable, CustomStringConvertible {
  let database: Int
  let name: [UInt8]

  init(_ name: [UInt8], database: Int = 0) {
    self.name = name
    self.database = database
  }

  var slot: Int { HashSlot.of(name) }
  var description: String { database == 0 ? "'\(printable(name))'" : "'\(printable(name))' in database \(database)" }

  static func < (a: MirrorKey, b: MirrorKey) -> Bool {
    a.database == b.database ? a.name.lexicographicallyPrecedes(b.name) : a.database < b.database
  }

  /// The key's entry in the node, even if its time is over.
  func entry(in core: NodeCore) -> Entry? {
    guard database < core.engine.databaseCount else { return nil }
    let database: Database = core.engine.database(database)
    return name.withUnsafeBytes { database.peek(database.key($0)) }
  }
}
