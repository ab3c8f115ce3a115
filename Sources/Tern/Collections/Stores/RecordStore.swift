internal import TernEngine

/// The awaited calls of a collection, for one location of its records: `NodeRecordStore` or
/// `ClusterRecordStore`.
///
/// A mirror's switch can move the records at any time, so a store only lasts for one call.
protocol RecordStore<Value> {
  associatedtype Value: Record

  // MARK: reads

  nonisolated(nonsending) func records(_ ids: [Value.ID], _ consistency: ReadConsistency) async throws -> [Value?]
  nonisolated(nonsending) func page(
    of search: RecordSearch<Value>, _ size: Int, after cursor: RecordCursor?, _ consistency: ReadConsistency
  )
    async throws -> RecordPage<Value>
  /// A page with the stored JSON.
  nonisolated(nonsending) func latestRows(of search: RecordSearch<Value>, _ size: Int, after cursor: RecordCursor?)
    async throws
    -> FoundRows
  nonisolated(nonsending) func count(_ search: RecordSearch<Value>, _ consistency: ReadConsistency) async throws -> Int
  nonisolated(nonsending) func aggregate<Result>(
    _ aggregate: RecordAggregate<Value, Result>, _ consistency: ReadConsistency
  ) async throws
    -> Result
  nonisolated(nonsending) func page<Page: Collection<Value>, Related>(
    _ wanted: RecordAggregate<Value, Page>, including relation: RecordRelation<Value, Related>,
    _ consistency: ReadConsistency
  ) async throws -> (page: Page, related: [Related])
  nonisolated(nonsending) func nextUpdate(of observer: QueryObserver<Value>) async throws -> LiveQuery<Value>.Update?

  // MARK: writes

  /// Returns false if the id of a new record is taken.
  nonisolated(nonsending) func put(_ record: Value, isNew: Bool, _ lifetime: Duration?) async throws -> Bool
  /// - Parameter make: gets a new id
  nonisolated(nonsending) func insert(_ lifetime: Duration?, _ make: (Int) throws -> Value) async throws -> Value
  nonisolated(nonsending) func update(_ id: Value.ID, _ change: (inout Value) throws -> Void) async throws -> Value?
  /// For a type to which no other refers.
  nonisolated(nonsending) func delete(_ id: Value.ID) async throws -> Bool
  nonisolated(nonsending) func expire(_ id: Value.ID, in lifetime: Duration?) async throws -> Bool
  nonisolated(nonsending) func update(
    _ query: RecordQuery<Value>, at site: CallSite, _ change: (inout Value) throws -> Void
  ) async throws
    -> Int
  nonisolated(nonsending) func delete(_ query: RecordQuery<Value>, at site: CallSite) async throws -> Int

  // MARK: versions

  nonisolated(nonsending) func finalVersion() async throws -> Int
  /// Why not all instances are known to read this version; nil if they do.
  nonisolated(nonsending) func obstacle(toVersion version: Int) async throws -> String?
  nonisolated(nonsending) func raiseFinalVersion(to version: Int) async throws
}

extension TernRecords {
  /// The only function that chooses a store. After a switch or a return during the call, `body` runs again with the
  /// other one.
  ///
  /// - Parameter meter: ends with the call
  nonisolated(nonsending) func withStore<Result>(
    meter: CallMeter? = nil, _ body: nonisolated(nonsending) (any RecordStore<Value>) async throws -> Result
  )
    async throws -> Result
  {
    defer { withExtendedLifetime(self) { meter?.end() } }
    // `route` would begin in the same way, with three more asynchronous frames.
    if let instance: any Instance = try unswitchedInstance {
      do { return try await body(NodeRecordStore(collection: self, instance: instance, meter: meter)) } catch let error
        as TernError
        where error.isRedirection
      {
      }
    }
    return try await withRoutedStore(meter, body)
  }

  @inline(never)
  private nonisolated(nonsending) func withRoutedStore<Result>(
    _ meter: CallMeter?, _ body: nonisolated(nonsending) (any RecordStore<Value>) async throws -> Result
  )
    async throws -> Result
  {
    try await keyspace.route { instance in
      try await body(NodeRecordStore(collection: self, instance: instance, meter: meter))
    } there: { cluster in
      try await body(ClusterRecordStore<Value>(records: try await cluster.records(schema)))
    }
  }
}
