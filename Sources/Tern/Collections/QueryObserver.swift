internal import TernEngine
internal import TernIndex
internal import TernNode

/// The state of one consumer of a ``LiveQuery``. Writers only note ids in its `RangeWatch`; all other work is the consumer's.
///
/// ```
/// idle ── a watched record changes ──► evaluate at log position P ──► pending ── P is committed ──► deliver, if it differs ──► idle
///                                               ▲────────── a failover has lost P ───┘
/// ```
///
/// One task uses it at a time, as its iterator cannot be shared.
final class QueryObserver<Value: Record>: @unchecked Sendable {
  private typealias Row = RecordRow
  private typealias Update = LiveQuery<Value>.Update

  /// What was read under the lock.
  private enum Reading {
    case whole(RecordCollection<Value>.Attempt<[Row]>)
    /// The records that may have changed, by id; nil for those that are gone.
    case changes([[UInt8]: [UInt8]?])
  }

  private enum Step {
    case read(Reading, HistoryPosition, isCommitted: Bool)
    case deliver
    /// Without the signal: for a moment.
    case wait(WakeSignal?)
  }

  private let collection: RecordCollection<Value>
  /// nil on a Redis Cluster.
  private let host: (any RecordHost)?
  /// While the records are on a Redis Cluster.
  private var remote: ClusterObserver<Value>?
  private let search: RecordSearch<Value>
  private let limit: Int
  private let watch: RangeWatch = RangeWatch()
  /// The indexes that have the watch.
  private var watched: IndexSet?
  /// The next evaluation must run the whole query.
  private var isOutdated: Bool = true
  /// The result that was delivered last, with decoded records; nil before the first.
  private var shown: [Row]?
  private var shownByID: [[UInt8]: Row] = [:]
  /// A result that waits for its commit, with the ids in which it may differ from `shown`; nil for any.
  private var pending: (rows: [Row], changed: Set<[UInt8]>?, position: HistoryPosition)?

  init(_ selection: RecordSelection<Value>, limit: Int) throws {
    collection = selection.collection
    host = try collection.hostIfAny
    self.limit = limit
    search = try RecordSearch(selection.query, collection.schema)
    guard limit > 0 else {
      throw TernError(.invalidQuery, "a live query of '\(collection.schema.layout.name)' cannot have a limit of \(limit)")
    }
  }

  deinit { if let watched { host?.underLock { [watch] in watched.watches.remove(watch) } } }

  func next() async throws -> LiveQuery<Value>.Update? {
    while true {
      do {
        return try await collection.withStore { try await $0.nextUpdate(of: self) }
      } catch let error as TernError where error.code == .unavailable || error.code == .loading || error.code == .notRunning {
        // These errors come after the time limit, or from a node that has stopped.
        guard try await host?.wait(for: nil, round: .max - 1) ?? true else { return nil }
      }
    }
  }

  nonisolated(nonsending) func next(in records: ClusterRecords) async throws -> LiveQuery<Value>.Update? {
    var observer: ClusterObserver<Value> =
      remote.take().flatMap { $0.cluster === records.cluster ? $0 : nil } ?? ClusterObserver(search, limit: limit, records)
    defer { remote = observer }
    (pending, isOutdated) = (nil, true)
    while true {
      if let update: Update = try deliver(try await observer.next(), changed: nil) { return update }
    }
  }

  nonisolated(nonsending) func next(on host: any RecordHost) async throws -> LiveQuery<Value>.Update? {
    remote = nil
    var round: Int = 0
    while true {
      try Task.checkCancellation()
      let step: Step
      do { step = try await host.readWhenUnlocked { try self.step(in: $0) } } catch let error as TernError where Self.passes(error) {
        step = .wait(nil)
      }
      switch step {
      case .read(let reading, let position, let isCommitted):
        // Until the result is delivered, the changes that were taken from the watch are only here.
        isOutdated = true
        guard let (rows, changed) = try evaluate(reading) else { continue }
        (pending, isOutdated) = ((rows, changed, position), false)
        try search.checkEntries()
        if isCommitted, let update: Update = try deliver() { return update }
      case .deliver:
        if let update: Update = try deliver() { return update }
      case .wait(let signal):
        guard try await host.wait(for: signal, round: round) else { return nil }
        round += 1
      }
    }
  }

  /// The node starts, loads, or has lost its primary.
  private static func passes(_ error: TernError) -> Bool { [.notRunning, .loading, .refused, .unavailable].contains(error.code) }

  // MARK: under the lock

  private func step(in db: borrowing Reader) throws -> Step {
    guard let core: NodeCore = db.database.engine.delegate as? NodeCore, let view: IndexView = try collection.indexes(in: db) else {
      return .wait(nil)
    }
    if view.set !== watched {
      // A simulated node has restarted, or another one leads.
      watched?.watches.remove(watch)
      (watched, pending, isOutdated) = (view.set, nil, true)
    }
    try search.checkResult(in: view)
    let signal: WakeSignal = WakeSignal()
    switch pending.map({ core.hasCommitted($0.position) }) {
    case true?: return .deliver
    case false?:
      core.program.positions.awaitMovement { signal.set() }
      return .wait(signal)
    case .some(nil): (pending, isOutdated) = (nil, true)
    case nil: break
    }
    let ids: ByteStrings? = watch.takeChanges()
    guard isOutdated || ids?.count != 0 else {
      watch.wake = { signal.set() }
      return .wait(signal)
    }
    let position: HistoryPosition = core.position
    return .read(try read(isOutdated ? nil : ids, in: db, view), position, isCommitted: core.hasCommitted(position) == true)
  }

  private func read(_ ids: ByteStrings?, in db: borrowing Reader, _ view: IndexView) throws -> Reading {
    let plan: Plan = search.plan(limit: limit, in: view)
    /// Records after the last of a full result do not matter.
    func watchPlan(through rows: [Row]?) {
      let last: Row? = rows?.count == limit ? rows?.last : nil
      view.set.watches.set(watch, plan.sources.map { source in last.map { source.part(.through, $0.sortKey) } ?? source })
    }
    let changed: Set<[UInt8]>? = ids.map { ids in Set((0..<ids.count).map { ids[$0] }) }
    // If a record leaves a full result, only the index knows which one follows.
    if let changed, shown?.count != limit || !changed.contains(where: { shownByID[$0] != nil }) {
      watchPlan(through: shown)
      return .changes(Dictionary(uniqueKeysWithValues: changed.map { ($0, $0.withUnsafeBytes(view.value)) }))
    }
    search.review(plan, limit: limit, in: view)
    let attempt: RecordCollection<Value>.Attempt<[Row]> = try collection.attempt(rows, in: db, try collection.host)
    if case .done(let rows) = attempt { watchPlan(through: rows) } else { watchPlan(through: nil) }
    return .whole(attempt)
  }

  private var rows: RecordCollection<Value>.Search<[Row]> {
    { [search, limit] in search.rows(search.plan(limit: limit, in: $0), limit: limit, after: nil, budget: &$1, in: $0) }
  }

  // MARK: without the lock

  private func evaluate(_ reading: Reading) throws -> (rows: [Row], changed: Set<[UInt8]>?)? {
    switch reading {
    case .whole(let attempt):
      return try collection.finish(attempt, rows).map { rows in
        let decoded: [Row] = try rows.map { row in
          if let known: Row = shownByID[row.id], known.json == row.json { return known }
          return Row(sortKey: row.sortKey, id: row.id, json: row.json, decoded: Row.Decoded(try search.record(in: row)))
        }
        return (decoded, nil)
      }
    case .changes(let values):
      var rows: [Row] = shown ?? []
      var changed: Set<[UInt8]> = Set(values.keys)
      for (id, json) in values {
        if let old: Row = shownByID[id] { rows.remove(at: rows.position(of: old)) }
        let new: Row? = id.withUnsafeBytes { id in json?.withUnsafeBytes { search.row(id: id, json: $0) } }
        if let new { rows.insert(new, at: rows.position(of: new)) }
      }
      while rows.count > limit, let dropped: Row = rows.popLast() { changed.insert(dropped.id) }
      return (rows, changed)
    }
  }

  /// Makes the pending result the shown one. Returns nil if they are equal.
  private func deliver() throws -> Update? {
    try pending.take().flatMap { try deliver($0.rows, changed: $0.changed) }
  }

  /// - Parameter changed: the ids in which the rows may differ from the shown ones; nil for any
  private func deliver(_ rows: [Row], changed: Set<[UInt8]>?) throws -> Update? {
    var left: [[UInt8]: Row] =
      changed.map { ids in Dictionary(uniqueKeysWithValues: ids.compactMap { shownByID[$0] }.map { ($0.id, $0) }) } ?? shownByID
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
