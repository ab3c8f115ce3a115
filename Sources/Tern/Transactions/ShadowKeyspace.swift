internal import TernDrivers
internal import TernEngine
internal import TernNode

/// A second keyspace in which a feed runs the log again, to know the values before and after each change. It holds only
/// keys that have changed since the base snapshot: each is copied from there before its first change.
final class ShadowKeyspace {
  private let base: Snapshot
  private let core: NodeCore
  private struct DatabaseKey: Hashable {
    let database: Int
    let key: Bytes
  }
  private var known: Set<DatabaseKey> = []
  /// Databases that no longer need the base snapshot: they were flushed, or everything was copied.
  private var isDetached: Set<Int> = []

  init(_ base: Snapshot) {
    self.base = base
    core = base.owner.readContext.modules.scratchCore(
      databases: base.databaseCount, random: SystemRandomNumberGenerator(), now: base.unixMilliseconds,
      clock: HostClock.system.monotonicReader)
    // Expired keys are removed by the log's DEL, in its order.
    core.engine.expiresKeys = false
  }

  /// Copies the keys that a command is about to read or to change.
  func prepare(_ name: String, _ keys: [(key: Bytes, database: Int)], _ database: Int) {
    // Redis logs this command unchanged, and the keys that it sorts by are not among its arguments.
    if name == "SORT" { bringAll(database) }
    for (key, database) in keys
    where known.insert(DatabaseKey(database: database, key: key)).inserted && !isDetached.contains(database) {
      bring(key, database)
    }
  }

  private func bring(_ key: Bytes, _ database: Int) {
    guard let payload: Bytes = try? base.read(database: database, { try $0.command("DUMP", key).bytes }) else { return }
    run(["RESTORE", key, "0", payload], database)
    if let time = ((try? base.read(database: database) { try $0.command("PEXPIRETIME", key).integer }) ?? nil), time > 0
    {
      run(["PEXPIREAT", key, Bytes(time)], database)
    }
  }

  /// - Parameter name: the command's name, in upper case
  func apply(_ name: String, _ words: [Bytes], _ database: Int) {
    switch name {
    case "FLUSHALL": isDetached.formUnion(0..<base.databaseCount)
    case "FLUSHDB": isDetached.insert(database)
    case "SWAPDB": for word in words.dropFirst() { if let index = word.as(Int.self) { bringAll(index) } }
    default: break
    }
    run(words, database)
  }

  /// Everything has been copied: the base snapshot is no longer needed.
  private func bringAll(_ database: Int) {
    guard isDetached.insert(database).inserted else { return }
    for item in base.items(database: database)
    where known.insert(DatabaseKey(database: database, key: item.key)).inserted {
      bring(item.key, database)
    }
  }

  private func run(_ words: [Bytes], _ database: Int) {
    var request = KeyspaceRequest(word: words.first ?? "")
    for word in words.dropFirst() { request.add(word) }
    _ = try? core.transact(writes: true, isUndoable: false, now: base.unixMilliseconds) { engine in
      try request.run(engine, database: database, mayWrite: true)
    }
  }

  func content(_ key: Bytes, _ database: Int) -> KeyspaceContent? {
    try? core.transact(writes: false, isUndoable: false, now: base.unixMilliseconds) { engine in
      try Reader(engine, database, coder: base.coder).content(of: key)
    }
  }
}
