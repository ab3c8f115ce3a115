internal import TernEngine
internal import TernNode
internal import TernSharding

extension MirrorKey {
  /// The key's entry in the node, even if its time is over.
  func entry(in core: NodeCore) -> Entry? {
    guard database < core.engine.databaseCount else { return nil }
    let database: Database = core.engine.database(database)
    return name.withUnsafeBytes { database.peek(database.key($0)) }
  }
}
