internal import TernEngine
internal import TernIndex

/// Runs searches of the indexes as reads. They never see an incomplete index.
extension RecordCollection {
  /// Gets a search whose subqueries are resolved.
  typealias Run<Result> = @Sendable (RecordSearch<Value>, IndexView) throws -> Result

  /// Runs a query on this instance's data.
  func run<Result>(
    _ search: RecordSearch<Value>, as kind: CallKind, _ fileID: StaticString, _ line: UInt, _ body: Run<Result>
  ) throws
    -> Result
  {
    try query(kind, fileID, line) { db in
      db.exemptCall(of: schema, isSynchronous: true)
      return try db.run(search, needing: .all, body)
    }
  }

  nonisolated(nonsending) func run<Result: Sendable>(
    _ search: RecordSearch<Value>, _ consistency: ReadConsistency, meter: CallMeter? = nil, _ body: Run<Result>
  )
    async throws -> Result
  {
    try await host.query(consistency) { db in
      db.exemptCall(of: schema)
      return try meter.run(in: db) { try $0.run(search, needing: .all, body) }
    }
  }

  /// A local read that the program does not need on a Redis Cluster.
  func diagnose<Result>(_ body: (borrowing Reader) throws -> Result) throws -> Result {
    try host.query { db in
      db.exemptCall(of: schema)
      return try body(db)
    }
  }

  /// An awaited read that the program does not need on a Redis Cluster.
  nonisolated(nonsending) func diagnose<Result: Sendable>(
    _ consistency: ReadConsistency, _ body: (borrowing Reader) throws -> Result
  ) async throws -> Result {
    try await host.query(consistency) { db in
      db.exemptCall(of: schema)
      return try body(db)
    }
  }

  nonisolated(nonsending) func search(_ consistency: ReadConsistency, _ body: (IndexView) throws -> Void) async throws {
    try await host.query(consistency) { try $0.search(schema, body) }
  }
}
