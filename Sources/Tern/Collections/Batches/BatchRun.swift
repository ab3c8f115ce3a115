struct BatchItem<Element> {
  let element: Element
  /// Tells its source where to continue after this item.
  let position: [UInt8]
}

extension BatchItem: Sendable where Element: Sendable {}

/// Supplies the work of a `BatchRun`, outside of its transactions.
protocol BatchSource {
  associatedtype Element

  /// Some of the items after the mark, perhaps none, and whether they are the last. It adds the bounds of the work to a
  /// new mark.
  nonisolated(nonsending) mutating func items(after mark: inout BatchMark) async throws -> (
    ArraySlice<BatchItem<Element>>, areLast: Bool
  )
}

/// Applies a large change as a series of short transactions.
///
/// A migration's batch commits only if the stored mark is still the one that it continues from. That alone applies each
/// item once, however many instances run it, so there is no lock or lease. An instance that loses this race stands by
/// while the mark moves, because repeated conflicts would make the leader pause all writers.
struct BatchRun {
  private static let pollInterval: Duration = .milliseconds(100)
  /// A waiting instance takes over after this many polls without progress, which is two seconds.
  private static let idlePollsMax: Int = 20

  private let keyspace: TernKeyspace
  private let site: CallSite
  private let migration: MigrationKey?
  private var mark: BatchMark
  /// The value of the migration's key when this run last read or wrote it.
  private var stored: Bytes?
  private var pace: BatchPace = BatchPace()
  /// The caller does the work in another way on a Redis Cluster, so this does not block a mirror's switch.
  var hasClusterFallback: Bool = false

  var completed: Int { mark.completed }

  init<Value>(_ verb: String, _ collection: TernRecords<Value>, migration name: String?, at site: CallSite) throws {
    _ = try collection.hostIfAny
    let operation: String = "\(verb) \(Value.collectionName)"
    keyspace = collection.keyspace
    self.site = site
    migration = name.map { MigrationKey(name: $0, operation: operation) }
    mark = BatchMark(operation: operation)
  }

  /// - Parameter apply: returns whether it has written or removed a record
  /// - Returns: the number of these records, including those of a migration's earlier runs
  nonisolated(nonsending) mutating func finish<Source: BatchSource>(
    _ source: consuming Source, _ progress: RecordProgress.Handler,
    apply: (Source.Element, borrowing Writer) throws -> Bool
  ) async throws -> Int {
    // Unlike a read, a transaction waits for a node that is still starting.
    if let migration { try adopt(try await keyspace.transaction(at: site) { try migration.read(in: $0.reader) }) }
    do {
      while !mark.isFinished {
        try Task.checkCancellation()
        let (items, areLast): (ArraySlice<BatchItem<Source.Element>>, Bool) = try await source.items(after: &mark)
        if items.isEmpty, !areLast {
          try await keyspace.pause(for: pace.pause(after: .zero, now: keyspace.batchTime))
        } else if let work: Duration = try await commit(items, areLast: areLast, apply) {
          try await progress(mark.progress)
          if !mark.isFinished { try await keyspace.pause(for: pace.pause(after: work, now: keyspace.batchTime)) }
        } else {
          try await standBy(progress)
        }
      }
    } catch let error as TernError {
      throw error.after(write: mark.completed > 0)
    }
    return mark.completed
  }

  /// Commits as many items as fit into a slice, and returns the time under the lock; nil if another run has moved the
  /// mark.
  private nonisolated(nonsending) mutating func commit<Element>(
    _ items: ArraySlice<BatchItem<Element>>, areLast: Bool, _ apply: (Element, borrowing Writer) throws -> Bool
  ) async throws -> Duration? {
    let submitted: Duration = keyspace.batchTime
    var limit: Int = BatchPace.recordsMax
    var work: Duration = .zero
    var changes: (before: Int64, after: Int64) = (0, 0)
    let result: (mark: BatchMark, stored: Bytes?)? = try await transaction { [self] db in
      let tracker: KeyTracker? = db.reader.direct.tracker
      if hasClusterFallback { tracker?.isExempt = true } else { tracker?.note(obstacle: TernError.noBatches.message) }
      changes.before = db.changeCount
      defer { changes.after = db.changeCount + db.commitChangeCount }
      guard try migration?.read(in: db.reader) == stored else { return nil }
      let began: Duration = keyspace.batchTime
      var next: BatchMark = mark
      var taken: Int = 0
      for item in items.prefix(limit) {
        if try apply(item.element, db) { next.completed += 1 }
        next.position = item.position
        taken += 1
        if keyspace.batchTime - began >= pace.slice { break }
      }
      work += keyspace.batchTime - began
      // After a conflict, a smaller batch is more likely to commit, and claims fewer keys.
      limit = max(1, taken / 2)
      if areLast, taken == items.count { next = next.finished }
      return (next, try migration?.write(next, in: db))
    }
    guard let result else { return nil }
    mark = result.mark
    stored = result.stored
    pace.note(commitWait: keyspace.batchTime - submitted - work)
    pace.note(changes: changes, now: keyspace.batchTime)
    return work
  }

  private nonisolated(nonsending) func transaction<Result>(_ body: (borrowing Writer) throws -> Result) async throws
    -> Result
  {
    try await keyspace.onInstance(otherwise: .noBatches) { instance in
      try await instance.commitClosure(keyspace.commitOptions(on: instance), at: site, body: body)
    }
  }

  /// Follows another run of the migration until it finishes or stalls.
  private nonisolated(nonsending) mutating func standBy(_ progress: RecordProgress.Handler) async throws {
    guard let migration, let host: any RecordHost = keyspace.instance?.recordHost(timeLimit: keyspace.options.timeLimit)
    else { throw TernError.noBatches }
    var idlePolls: Int = 0
    while !mark.isFinished, idlePolls < Self.idlePollsMax {
      try await keyspace.pause(for: Self.pollInterval)
      let latest: Bytes? = try await host.read(.leader) { try migration.read(in: $0) }
      idlePolls += 1
      guard latest != stored else { continue }
      idlePolls = 0
      try adopt(latest)
      try await progress(mark.progress)
    }
  }

  private mutating func adopt(_ latest: Bytes?) throws(TernError) {
    guard let migration, latest != stored else { return }
    guard let latest else { throw TernError(.other, "'\(migration.key)' was removed while its migration was running") }
    mark = try migration.decode(latest)
    stored = latest
  }
}

extension TernError {
  static let noBatches: TernError = TernError(
    .severalSlots,
    """
    a Redis Cluster cannot commit a batch of records: use insert, or a query's update or delete, which go record \
    by record
    """
  )
}
