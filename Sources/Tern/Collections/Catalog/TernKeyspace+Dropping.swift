internal import TernEngine

extension TernKeyspace {
  private static var keysPerBatch: Int { 500 }

  /// Deletes the records of a collection that your program no longer has, and removes it from the catalog with its
  /// rules. Returns the number of deleted records. See <doc:Evolving>.
  ///
  /// Call it when no instance declares the type any more, since such an instance would add the collection again. The
  /// records are deleted in batches, so repeat the call if it throws. The counter of ids stays.
  ///
  /// - Parameter name: the former type's ``Record/collectionName``. The call does nothing if the catalog lacks it.
  /// - Throws: ``TernError/Code/refused`` if this instance declares the collection, if another collection refers to it,
  ///   or on a Redis Cluster, which has no catalog; the errors of a transaction.
  @discardableResult
  public func dropCollection(named name: String, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int
  {
    guard database == 0 else { throw TernError.collectionOutsideDatabase0 }
    guard instance != nil, node?.successor.cluster == nil else {
      throw TernError(.refused, "a Redis Cluster has no catalog: call deleteInBatches() on the type's records instead")
    }
    let site = CallSite(fileID, line)
    // Without its rules, the records can be deleted in any order.
    let found: Catalog.Collection? = try await transaction(at: site) { db in
      try db.checkDrop(of: name)
      db.removeFromCatalog(name) { CatalogRule($0) != nil }
      return db.database.engine.derived.checks.stored.collection(named: name)
    }
    guard let collection: Catalog.Collection = found else { return 0 }
    let pattern: [UInt8] = collection.prefix.flatMap { [UInt8(ascii: "\\"), $0] } + "*".utf8
    var count: Int = 0
    var cursor: Bytes = "0"
    repeat {
      let page: Reply = try await run(.command("SCAN", cursor, "MATCH", Bytes(pattern), "COUNT", Self.keysPerBatch))
      cursor = page[0].bytes ?? "0"
      let keys: [Bytes] = (page[1].elements ?? []).compactMap(\.bytes).filter { $0.withKeyspaceBytes(collection.owns) }
      if !keys.isEmpty { count += try await transaction(at: site) { $0.deleteRecords(at: keys, of: collection) } }
    } while cursor != "0"
    try await transaction(at: site) { $0.removeFromCatalog(name) { _ in true } }
    return count
  }
}

extension Writer {
  fileprivate borrowing func checkDrop(of name: String) throws(TernError) {
    // A follower's transaction then depends on the catalog.
    _ = exists(Bytes(OwnKey.catalogKey))
    let checks: RecordChecks = database.engine.derived.checks
    if let own: Catalog.Collection = checks.declared.collection(named: name) {
      throw TernError(.refused, "'\(name)' cannot be dropped, because this instance declares \(own.typeName)")
    }
    let rules: [CatalogRule] = (checks.stored.collections + checks.declared.collections).flatMap(\.rules)
    guard let rule: CatalogRule = rules.first(where: { $0.target == name && $0.collection != name }) else { return }
    throw TernError(
      .refused, "'\(name)' cannot be dropped, because '\(rule.collection)' has the rule '\(rule.name)': drop that first"
    )
  }

  fileprivate borrowing func removeFromCatalog(_ name: String, where isRemoved: (CatalogLine) -> Bool) {
    _ = exists(Bytes(OwnKey.catalogKey))
    let subject = CatalogLine.Subject(.collection, name)
    let lines: [CatalogLine] = database.engine.derived.checks.stored.lines.filter {
      $0.subject == subject && isRemoved($0)
    }
    CatalogChange(adding: [], removing: lines).apply(in: database.engine)
  }

  /// Leaves out keys with other values than records, and those of a collection with a longer name, such as `user:cart`.
  fileprivate borrowing func deleteRecords(at keys: [Bytes], of collection: Catalog.Collection) -> Int {
    let longer: [Catalog.Collection] = database.engine.derived.checks.stored.collections.filter {
      $0.prefix.count > collection.prefix.count
    }
    var count: Int = 0
    for key in keys where !longer.contains(where: { key.withKeyspaceBytes($0.owns) }) {
      if exists(key), database.checked.record(at: key.array) != nil, delete(key) { count += 1 }
    }
    return count
  }
}
