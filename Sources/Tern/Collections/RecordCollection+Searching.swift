internal import TernEngine
internal import TernIndex

/// Runs searches of the indexes as reads. They never see an incomplete index.
extension RecordCollection {
  /// Returns nil if it needs more than the budget.
  typealias Search<Result> = @Sendable (IndexView, _ budget: inout Int) throws -> Result?

  /// Searches this instance's data.
  ///
  /// - Parameter isDiagnostic: the program does not need it on a Redis Cluster
  func search<Result: Sendable>(isDiagnostic: Bool = false, _ search: Search<Result>) throws -> Result {
    try host.query { db in
      db.exemptCall(of: schema, isSynchronous: !isDiagnostic)
      return try db.search(schema, search)
    }
  }

  nonisolated(nonsending) func search<Result: Sendable>(_ consistency: ReadConsistency, _ search: Search<Result>) async throws -> Result {
    try await host.query(consistency) { try $0.search(schema, search) }
  }
}
