internal import TernEngine
internal import TernIndex

/// The records of a query in its order, as they were when the loop asked for the first one. See
/// <doc:Recipes#Export-records>.
///
/// Each loop reads its own snapshot in small pages, so it delays no other call, and later writes, expiry and failovers
/// do not affect it. Until the loop ends, the node keeps the old version of everything that is overwritten. Unless an
/// index has the query's condition and order, the loop may also hold the ids and sorted values of all matches.
public struct RecordStream<Value: Record>: AsyncSequence, Sendable {
  let selection: TernSelection<Value>
  let site: CallSite

  /// Creates an iterator. It takes its snapshot at the first call of `next`.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(state: .unopened(self)) }

  fileprivate enum State: Sendable {
    case unopened(RecordStream)
    case reading(SnapshotPager<Value>)
    case ended
  }

  /// An iterator over the records of one snapshot. It releases the snapshot when the records end or an error is thrown.
  public struct AsyncIterator: AsyncIteratorProtocol, Sendable {
    fileprivate var state: State
    fileprivate var page: ArraySlice<Value> = []

    /// The next record; nil after the last one.
    ///
    /// - Throws: the errors of a query; ``TernError/Code/severalSlots`` on a Redis
    ///   Cluster; `CancellationError`, so that a cancelled export does not look complete.
    public mutating func next() async throws -> Value? {
      while page.isEmpty {
        switch exchange(&state, with: .ended) {
        case .unopened(let stream): state = .reading(try await stream.pager())
        case .reading(var pager):
          await Task.yield()
          try Task.checkCancellation()
          page = try pager.nextPage()[...]
          if !page.isEmpty { state = .reading(pager) }
        case .ended: return nil
        }
      }
      return page.popFirst()
    }
  }

  func pager() async throws -> SnapshotPager<Value> {
    let search: RecordSearch<Value> = try RecordSearch(selection.query, selection.collection.schema)
    selection.collection.obstacles?.note(
      "a loop over a query", of: Value.collectionName, advice: "use page(_:after:)")
    return try await selection.collection.keyspace.onInstance(otherwise: .noCommonMoment) { _ in
      let (search, snapshot): (RecordSearch<Value>, RecordSnapshot) = try await snapshot(for: search)
      let meter: CallMeter? = selection.collection.meter(.stream, site.file, site.line)
      defer { meter?.end() }
      var pager: SnapshotPager<Value> = try meter.run { try SnapshotPager(search, snapshot) }
      if let meter, let callSites: CallSiteTable = selection.collection.callSites {
        pager.payer = (meter.callSite, callSites.profile)
      }
      return pager
    }
  }

  private func snapshot(for search: RecordSearch<Value>) async throws -> (resolved: RecordSearch<Value>, RecordSnapshot)
  {
    try await selection.collection.host.query(selection.collection.consistency) { db in
      db.direct.tracker?.note(obstacle: TernError.noCommonMoment.message)
      try selection.collection.schema.indexes(in: db).complete().noteAllDocuments()
      return (try search.resolved(in: db), try Node.result(db.trace?.snapshot))
    }
  }
}

extension TernError {
  fileprivate static let noCommonMoment: TernError = TernError(
    .severalSlots,
    "a Redis Cluster cannot read a collection at one moment: use page(_:after:) instead of a loop over the query")
}
