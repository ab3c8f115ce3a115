/// The checks of commands that replace whole databases.
extension RecordChecks {
  /// SWAPDB checks this many keys and kilobytes of records, which takes a few milliseconds.
  private static let swapBudget: Int = 2000

  /// Runs `body`, which empties or exchanges databases, and then repairs what that has done to Tern's own keys.
  ///
  /// The catalog is stored again. Each database that has lost receipts gets `OwnKey.flushMark`, so that nobody takes
  /// the absence of a receipt for proof that a write was not applied. Both are ordinary writes, which replicas repeat.
  ///
  /// - Parameter call: nil for the program's own method
  package func keepingOwnKeys(
    of databases: some Collection<Int>, for call: Call?, in engine: Engine, _ body: () -> Void
  ) {
    // The repairs are in the stream or file that the command comes from. For a rehearsal, the leader makes them.
    guard !engine.hot.pointee.sparesExpired, !engine.hostTransaction.isRehearsal else { return body() }
    var kept = CatalogChange()
    let isForced: Bool = call.map { sender(of: $0) == .trusted } ?? isSuspended
    if !isForced, databases.contains(0), let entry: Entry = engine.database(0).checked.entry(at: OwnKey.catalogKey),
      entry.type == .set
    {
      entry.forEachMember { kept.added.append(Array($0)) }
      kept.added.sort { $0.lexicographicallyPrecedes($1) }
    }
    let marked: [Int] = databases.filter { engine.tables[$0].receiptCount > 0 }
    // Each flush needs a number of its own, also after the sweeper has removed the mark.
    let last: Int = marked.compactMap { engine.database($0).checked.counter(at: OwnKey.flushMark) }.max() ?? 0
    let number: [UInt8] = Array("\(max(last &+ 1, Int(engine.now)))".utf8)
    body()
    if !isForced, isInstalled, databases.contains(0) {
      // SWAPDB may have brought another value.
      OwnKey.catalogKey.withUnsafeBytes { _ = engine.database(0).remove(engine.database(0).key($0)) }
      catalogMayHaveChanged(in: engine)
    }
    if !kept.isEmpty { kept.apply(in: engine) }
    for database in marked.map(engine.database) {
      OwnKey.flushMark.withUnsafeBytes { name in number.withUnsafeBytes { database.setString(database.key(name), $0) } }
    }
  }

  /// Throws unless all keys of a database may move to database 0. The indexes would only read them after the command.
  func checkSwap(bringing database: Database, by call: Call) throws(CommandError) {
    let derived: DerivedData = call.engine.derived
    let sender: Sender = sender(of: call)
    let checksValues: Bool = sender == .client && derived.followers.contains { $0 is any RecordGuard }
    guard sender != .trusted, checksValues || call.engine.hot.pointee.ruledKeys != 0 else { return }
    var budget: Int = Self.swapBudget - database.count
    var hasRuledRecord: Bool = false
    if budget >= 0, database.count > 0 {
      database.table.tree.forEach { entry in
        hasRuledRecord = hasRuledRecord || isRuled(entry.keyBytes)
        guard checksValues else { return }
        derived.forEachGuard(of: entry.keyBytes) { follower, _ in
          if entry.type == .string { budget -= entry.stringCount >> 10 }
          guard budget >= 0, !database.isOver(entry), let reason: String = follower.objection(to: entry) else { return }
          refuse(entry.keyBytes, reason)
        }
      }
    }
    if let refusal: CommandError = refusal.take() { throw refusal }
    if hasRuledRecord {
      throw CommandError(
        "ERR SWAPDB cannot check the records of database \(database.index) against their rules. \(Self.advice)")
    }
    if budget < 0 {
      throw CommandError("ERR database \(database.index) is too large to check for unreadable records. \(Self.advice)")
    }
  }
}
