extension KeyspaceLeading {
  /// Runs a closure as one transaction, once for the cluster: see ``KeyspaceTransacting/migrate(_:fileID:line:_:)``. On
  /// a Redis Cluster, the name needs the hash tag of the closure's keys.
  @discardableResult
  public nonisolated(nonsending) func migrate(
    _ name: String, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Void
  ) async throws -> Bool {
    let migration = MigrationKey(name: name, operation: "transaction")
    return try await transaction(fileID: fileID, line: line) { db in
      guard try migration.read(in: db.reader).map(migration.decode) == nil else { return false }
      try body(db)
      try migration.write(BatchMark(operation: migration.operation).finished, in: db)
      return true
    }
  }
}

extension KeyspaceTransacting {
  /// Runs a closure as one transaction, once for the cluster. The name is stored with the changes and never expires, so
  /// every instance can call this at every start. A closure that has thrown runs again. For many records, see
  /// <doc:LargeChanges#Migrations>.
  ///
  /// - Returns: whether this call has applied the closure.
  /// - Throws: the errors of ``transaction(database:within:durability:fileID:line:_:)``;
  ///   ``TernError/Code/configuration`` if the name belongs to a change in batches. After
  ///   ``TernError/Code/outcomeUnknown``, call again.
  @discardableResult
  public nonisolated(nonsending) func migrate(
    _ name: String, fileID: StaticString = #fileID, line: UInt = #line, _ body: (borrowing Writer) throws -> Void
  ) async throws -> Bool {
    try await leader().migrate(name, fileID: fileID, line: line, body)
  }
}
