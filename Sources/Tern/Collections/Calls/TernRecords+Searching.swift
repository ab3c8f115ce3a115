internal import TernEngine
internal import TernIndex

/// Runs searches of the indexes as reads. They never see an incomplete index.
extension TernRecords {
  /// Gets a search whose subqueries are resolved.
  typealias Run<Result> = @Sendable (RecordSearch<Value>, IndexView) throws -> Result

  nonisolated(nonsending) func run<Result: Sendable>(
    _ search: RecordSearch<Value>, _ consistency: ReadConsistency, meter: CallMeter? = nil, _ body: Run<Result>
  )
    async throws -> Result
  {
    try await host.query(consistency) { db in
      db.exemptCall()
      return try meter.run(in: db) { try $0.run(search, needing: .all, body) }
    }
  }

  /// A read that the program does not need on a Redis Cluster.
  nonisolated(nonsending) func diagnose<Result: Sendable>(
    _ body: (borrowing Reader) throws -> Result
  ) async throws -> Result {
    try await host.query(consistency) { db in
      db.exemptCall()
      return try body(db)
    }
  }

  nonisolated(nonsending) func search(_ consistency: ReadConsistency, _ body: (IndexView) throws -> Void) async throws {
    try await host.query(consistency) { try $0.search(schema, body) }
  }
}
