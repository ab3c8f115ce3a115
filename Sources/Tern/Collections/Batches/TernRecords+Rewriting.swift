internal import TernEngine
internal import TernIndex

extension TernRecords {
  /// Stores the records of older versions in the present form, and returns how many there were. Afterwards their
  /// migrations can be deleted, unless an old instance still writes. It works in short transactions
  /// (<doc:LargeChanges>), so it can run in a task beside the service, and can be called again after an
  /// error. On a Redis Cluster, it updates one record after the other.
  ///
  /// - Throws: the errors of a query and of a transaction; `CancellationError`;
  ///   ``TernError/Code/notFinal`` while a ``Reversible`` type is stored in an old form.
  @discardableResult
  public func rewriteOldRecords() async throws -> Int {
    guard try await storedVersion() == schema.version else {
      throw TernError(.notFinal, "'\(schema.layout.name)' is still stored in an old form: call finalizeVersion() first")
    }
    var run = try BatchRun("rewrite", self, migration: nil, at: CallSite(#fileID, #line))
    run.hasClusterFallback = true
    do {
      return try await run.finish(
        try OldRecordSource(self), { _ in }, apply: { id, db in try db.update(Value.self, id: id) { _ in } != nil })
    } catch let error as TernError
      where error.code == TernError.noBatches.code || error.code == TernError.noTransactions.code
    {
      return try await run.completed + rewriteOneByOne()
    }
  }

  private func rewriteOneByOne() async throws -> Int {
    var source = try OldRecordSource(self)
    var count: Int = 0
    while !source.hasEnded {
      try Task.checkCancellation()
      for id in try await source.nextIDs() where try await update(id, { _ in }) != nil { count += 1 }
    }
    return count
  }
}

/// The ids of the records whose stored form is not the present one.
private struct OldRecordSource<Value: Record>: BatchSource {
  private let collection: TernRecords<Value>
  private let everything: RecordSearch<Value>
  private var cursor: RecordCursor?
  private var pending: ArraySlice<BatchItem<Value.ID>> = []
  private(set) var hasEnded: Bool = false

  init(_ collection: TernRecords<Value>) throws {
    self.collection = collection
    everything = try RecordSearch(Value.where(.all), collection.schema)
  }

  nonisolated(nonsending) mutating func items(after mark: inout BatchMark) async throws -> (
    ArraySlice<BatchItem<Value.ID>>, areLast: Bool
  ) {
    if let done: Int = pending.firstIndex(where: { $0.position == mark.position }) { pending = pending[(done + 1)...] }
    while pending.isEmpty, !hasEnded {
      try Task.checkCancellation()
      await Task.yield()
      let ids: [Value.ID] = try await nextIDs()
      pending = try ids.map { BatchItem(element: $0, position: try collection.schema.key($0).id) }[...]
    }
    return (pending, hasEnded)
  }

  /// Reads one page of the collection.
  nonisolated(nonsending) mutating func nextIDs() async throws -> [Value.ID] {
    let (schema, size): (RecordSchema<Value>, Int) = (collection.schema, BatchPace.recordsMax)
    let found: FoundRows = try await collection.withStore { [self] in
      try await $0.latestRows(of: everything, size, after: cursor)
    }
    let page: RecordPage<Value> = try everything.page(size, of: found)
    cursor = page.next
    hasEnded = cursor == nil
    return try zip(page, found.rows).compactMap { record, row in
      let stored: Bytes = Bytes(row.json)
      try schema.versions.checkFieldsAreFinal(in: record)
      return try schema.encode(record, at: try schema.key(record.id), final: schema.version, replacing: stored)
        == stored ? nil : record.id
    }
  }
}
