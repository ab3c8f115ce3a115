internal import TernEngine
internal import TernIndex

/// Runs searches on a published snapshot, or else so that they hold the node's lock only briefly. They never see an incomplete index.
extension RecordCollection {
  /// Returns nil if it needs more than the budget.
  typealias Search<Result> = @Sendable (IndexView, _ budget: inout Int) throws -> Result?

  /// Enough for some thousand keys.
  private static var buildStepsMax: Int { 32 }

  enum Attempt<Result: Sendable>: Sendable {
    case done(Result)
    /// The indexes are incomplete. The attempt has built a part.
    case building
    /// The search is long, and has to run on this snapshot.
    case long(Snapshot)
  }

  /// The complete indexes; nil after a step of their build.
  func indexes(in db: borrowing Reader) throws -> IndexView? {
    let view: IndexView = try schema.indexes(in: db)
    if view.progress != nil { db.database.engine.derived.build(steps: 1) }
    return view.progress == nil ? view : nil
  }

  func attempt<Result>(_ search: Search<Result>, in db: borrowing Reader, _ host: any RecordHost) throws -> Attempt<Result> {
    guard let view: IndexView = try indexes(in: db) else { return .building }
    var budget: Int = host.takesSnapshots ? RecordSearch<Value>.lockedBudget : .max
    if let result: Result = try search(view, &budget) { return .done(result) }
    return host.snapshot(of: db.database.engine).map(Attempt.long) ?? .building
  }

  /// nil if another attempt is needed.
  func finish<Result>(_ attempt: Attempt<Result>, _ search: Search<Result>) throws -> Result? {
    switch attempt {
    case .done(let result): result
    case .building: nil
    case .long(let snapshot): try snapshot.read { try $0.search(schema, search) }
    }
  }

  /// Searches this instance's data. If the indexes are nearly complete, this thread builds the rest.
  ///
  /// - Parameter isDiagnostic: the program does not need it on a Redis Cluster
  func search<Result: Sendable>(isDiagnostic: Bool = false, _ search: Search<Result>) throws -> Result {
    if let result: Result = try localSnapshot?.search(schema, search) { return result }
    return try searchUnderLock(isDiagnostic: isDiagnostic, search)
  }

  var localSnapshot: RecordSnapshot? { schema.isUsable ? try? hostIfAny?.localSnapshot : nil }

  func searchUnderLock<Result: Sendable>(isDiagnostic: Bool = false, _ search: Search<Result>) throws -> Result {
    let host: any RecordHost = try host
    return try helpingToBuild {
      let attempt: Attempt<Result> = try host.read { db in
        db.exemptCall(of: schema, isSynchronous: !isDiagnostic)
        return try self.attempt(search, in: db, host)
      }
      return try finish(attempt, search)
    }
  }

  /// Repeats an attempt that takes a step of the build and returns nil. The caller's thread is not held for a large collection.
  package func helpingToBuild<Result>(_ attempt: () throws -> Result?) throws -> Result {
    for _ in 0..<Self.buildStepsMax {
      if let result: Result = try attempt() { return result }
    }
    throw TernError(
      line: "\(NotLeading.indexing) the indexes of '\(schema.layout.name)' are being built; a query with a ReadConsistency waits for them")
  }

  /// The rows of a page, from a node or a Redis Cluster.
  func find(
    _ search: RecordSearch<Value>, _ size: Int, after cursor: RecordCursor?, _ consistency: ReadConsistency, within limit: Duration? = nil
  ) async throws
    -> FoundRows
  {
    try await withStore { try await $0.find(search, size, after: cursor, consistency, within: limit) }
  }

  func search<Result: Sendable>(_ consistency: ReadConsistency, _ search: Search<Result>) async throws -> Result {
    var timeLeft: Duration?
    if let result: Result = try await snapshot(consistency, &timeLeft)?.search(schema, search) { return result }
    return try await searchUnderLock(consistency, within: timeLeft, search)
  }

  func searchUnderLock<Result: Sendable>(_ consistency: ReadConsistency, within limit: Duration?, _ search: Search<Result>)
    async throws -> Result
  {
    let host: any RecordHost = try host
    while true {
      let first: Attempt<Result> = try await host.read(consistency, within: limit) { try attempt(search, in: $0, host) }
      if let result: Result = try finish(first, search) { return result }
      // Without asking the leader for each step.
      while try await host.readWhenUnlocked({ try indexes(in: $0) == nil }) { _ = try await host.wait(for: nil, round: 0) }
    }
  }
}
