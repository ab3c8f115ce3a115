internal import TernEngine
internal import TernIndex

/// The state of one consumer of a ``LiveQuery``: an `Observer` whose closure decodes only the records that have
/// changed.
///
/// Consumers of equal queries take their results from a `SharedQuery`, which has one more of these to evaluate it.
///
/// One task uses it at a time, as its iterator cannot be shared.
final class QueryObserver<Value: Record>: @unchecked Sendable {
  private typealias Row = RecordRow
  private typealias Update = LiveQuery<Value>.Update

  /// A result, with the ids in which it may differ from `shown`; nil for any.
  private typealias Evaluation = (rows: [Row], changed: Set<[UInt8]>?)

  /// The result of one run.
  struct Outcome {
    let rows: [RecordRow]
    /// nil if the rows equal the previous ones.
    let update: LiveQuery<Value>.Update?
  }

  private let collection: TernRecords<Value>
  /// nil on a Redis Cluster.
  private let host: (any RecordHost)?
  /// While the records are on a Redis Cluster.
  private var remote: ClusterObserver<Value>?
  private let search: RecordSearch<Value>
  private let limit: Int
  private let site: CallSite
  private var observer: Observer = Observer()
  /// The result that was delivered last, with decoded records; nil before the first.
  private var shown: [Row]?
  /// Empty while `shown` comes from a `SharedQuery`, until it is needed.
  private var shownByID: [[UInt8]: Row] = [:]
  /// With the version of its result that was delivered last.
  private var shared: (query: SharedQuery<Value>, seenVersion: Int)?

  init(_ selection: TernSelection<Value>, limit: Int, at site: CallSite = .unknown) throws {
    self.site = site
    collection = selection.collection
    host = try collection.hostIfAny
    self.limit = limit
    search = try RecordSearch(selection.query, collection.schema)
    guard limit > 0 else {
      throw TernError(
        .invalidQuery, "a live query of '\(collection.schema.layout.name)' cannot have a limit of \(limit)")
    }
  }

  /// For a `SharedQuery`.
  private init(evaluating consumer: QueryObserver) {
    site = consumer.site
    collection = consumer.collection
    host = consumer.host
    limit = consumer.limit
    search = consumer.search
  }

  func next() async throws -> LiveQuery<Value>.Update? {
    while true {
      do {
        return try await collection.withStore { try await $0.nextUpdate(of: self) }
      } catch let error as TernError
        where error.code == .unavailable || error.code == .loading || error.code == .notRunning
      {
        // These errors come after the time limit, or from a node that has stopped.
        guard try await host?.wait(for: nil, round: .max - 1) ?? true else { return nil }
      }
    }
  }

  nonisolated(nonsending) func next(in records: ClusterRecords) async throws -> LiveQuery<Value>.Update? {
    var observer: ClusterObserver<Value> =
      try remote.take().flatMap { $0.cluster === records.cluster ? $0 : nil }
      ?? ClusterObserver(search, limit: limit, records)
    defer { remote = observer }
    self.observer = Observer()
    shared = nil
    while true {
      if let update: Update = try deliver(try await observer.next(), changed: nil) { return update }
    }
  }

  nonisolated(nonsending) func next(on host: any RecordHost) async throws -> LiveQuery<Value>.Update? {
    remote = nil
    if shown == nil, shared == nil { shared = try findSharedQuery(on: host).map { (query: $0, seenVersion: 0) } }
    while let (query, seenVersion) = shared {
      guard let result = try await query.result(after: seenVersion, on: host) else { return nil }
      shared?.seenVersion = result.version
      if result.version == seenVersion + 1 {
        shown = result.rows
        shownByID = [:]
        return result.update
      }
      if let update: Update = try deliver(result.rows, changed: nil) { return update }
    }
    while let outcome: Outcome = try await runOnce(on: host) {
      if let update: Update = outcome.update { return update }
    }
    return nil
  }

  /// Waits for a change that touches the query, and evaluates it. Returns nil if the node has stopped.
  nonisolated(nonsending) func runOnce(on host: any RecordHost) async throws -> Outcome? {
    var result: Evaluation = ([], nil)
    func run(_ db: borrowing Reader, _ ids: ByteStrings?) throws {
      let meter: CallMeter? = collection.meter(.observe, site.file, site.line)
      defer { meter?.end() }
      result = try meter.run(in: db) { try evaluate(after: ids, in: $0) }
    }
    guard try await observer.next(on: host, run) else { return nil }
    return Outcome(rows: result.rows, update: try deliver(result.rows, changed: result.changed))
  }

  /// Makes `runOnce` evaluate the query without a change. Any task may call this.
  func requestRun(on host: any RecordHost) {
    if let reads: any ReadHost = try? host.reads { observer.requestRun(on: reads) }
  }

  /// A task with an executor of its own, as in a simulation, must not run the rounds that other tasks wait for.
  private func findSharedQuery(on host: any RecordHost) throws -> SharedQuery<Value>? {
    guard host is NodeRecordHost, SlotLocks.isTaskInPool else { return nil }
    guard let key: SharedQueries.Key = SharedQueries.Key(search, limit: limit, site: site) else { return nil }
    let registry: SharedQueries = try host.reads.context.sharedQueries
    return registry.query(for: key) { SharedQuery(evaluator: QueryObserver(evaluating: self), key: key, in: registry) }
  }

  private func evaluate(after ids: ByteStrings?, in db: borrowing Reader) throws -> Evaluation {
    db.exemptCall()
    return try db.run(search, needing: .all) { resolved, view in
      let run = SearchRun(resolved, in: view)
      // If a record leaves a full result, only the index knows which one follows. A subquery can change any row.
      guard !search.hasSubqueries, let changed: Set<[UInt8]> = ids.map({ ids in Set((0..<ids.count).map { ids[$0] }) }),
        shown?.count != limit || !changed.contains(where: { shownByID[$0] != nil })
      else { return (try rows(of: run), nil) }
      let result: Evaluation = apply(changed, in: view)
      resolved.tally.add(returned: result.rows.count)
      run.query.noteFootprint(through: result.rows.count == limit ? result.rows.last?.sortKey : nil)
      try search.checkResult(in: view)
      return result
    }
  }

  private func rows(of run: SearchRun<Value>) throws -> [Row] {
    let rows: [Row] = try run.rows(limit: limit)
    run.search.tally.add(returned: rows.count)
    return try rows.map { row in
      if let known: Row = shownByID[row.id], known.json == row.json { return known }
      return Row(sortKey: row.sortKey, id: row.id, json: row.json, decoded: Row.Decoded(try run.search.record(in: row)))
    }
  }

  private func apply(_ ids: Set<[UInt8]>, in view: IndexView) -> Evaluation {
    var rows: [Row] = shown ?? []
    var changed: Set<[UInt8]> = ids
    for id in ids {
      if let old: Row = shownByID[id] { rows.remove(at: rows.position(of: old)) }
      let new: Row? = id.withUnsafeBytes { id in view.value(of: id)?.withUnsafeBytes { search.row(id: id, json: $0) } }
      if let new { rows.insert(new, at: rows.position(of: new)) }
    }
    while rows.count > limit, let dropped: Row = rows.popLast() { changed.insert(dropped.id) }
    return (rows, changed)
  }

  /// Makes the rows the shown ones. Returns nil if they are equal.
  ///
  /// - Parameter changed: the ids in which the rows may differ from the shown ones; nil for any
  private func deliver(_ rows: [Row], changed: Set<[UInt8]>?) throws -> Update? {
    if shownByID.isEmpty { for row in shown ?? [] { shownByID[row.id] = row } }
    var left: [[UInt8]: Row] =
      changed.map { ids in Dictionary(uniqueKeysWithValues: ids.compactMap { shownByID[$0] }.map { ($0.id, $0) }) }
      ?? shownByID
    var (inserted, updated): ([Value], [Value]) = ([], [])
    for row in rows where changed?.contains(row.id) ?? true {
      let old: Row? = left.removeValue(forKey: row.id)
      shownByID[row.id] = row
      guard old?.json != row.json else { continue }
      let record: Value = try search.record(in: row)
      if old == nil { inserted.append(record) } else { updated.append(record) }
    }
    for id in left.keys { shownByID[id] = nil }
    defer { shown = rows }
    guard shown == nil || !inserted.isEmpty || !updated.isEmpty || !left.isEmpty else { return nil }
    let removed: [Value] = try left.values.sorted { $0.sortKey.precedes($1.sortKey) }.map(search.record)
    return Update(records: try rows.map(search.record), inserted: inserted, updated: updated, removed: removed)
  }
}
