// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Returns the members of the first sorted set that no other has. This is the command `ZDIFF`.
  public func zdiff(
    keys: [some KeyspaceBytes], withscores: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> SortedSetMembers {
    try await run(.zdiff(keys: keys, withscores: withscores), fileID: fileID, line: line)
  }

  /// Keeps the members of the first sorted set that no other has. This is the command `ZDIFFSTORE`.
  @discardableResult public func zdiffstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.zdiffstore(destination: destination, keys: keys), fileID: fileID, line: line) }

  /// Returns the members that all sorted sets have. This is the command `ZINTER`.
  public func zinter(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZINTER.Aggregate? = nil, withscores: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> SortedSetMembers {
    try await run(
      .zinter(keys: keys, weights: weights, aggregate: aggregate, withscores: withscores), fileID: fileID, line: line)
  }

  /// Counts the members that all sorted sets have. This is the command `ZINTERCARD`.
  public func zintercard(
    keys: [some KeyspaceBytes], limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.zintercard(keys: keys, limit: limit), fileID: fileID, line: line) }

  /// Keeps the members that all sorted sets have. This is the command `ZINTERSTORE`.
  @discardableResult public func zinterstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZINTERSTORE.Aggregate? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(
      .zinterstore(destination: destination, keys: keys, weights: weights, aggregate: aggregate), fileID: fileID,
      line: line)
  }

  /// Returns the members that any of the sorted sets has. This is the command `ZUNION`.
  public func zunion(
    keys: [some KeyspaceBytes], weights: [Int] = [], aggregate: ZUNION.Aggregate? = nil, withscores: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> SortedSetMembers {
    try await run(
      .zunion(keys: keys, weights: weights, aggregate: aggregate, withscores: withscores), fileID: fileID, line: line)
  }

  /// Keeps the members that any of the sorted sets has. This is the command `ZUNIONSTORE`.
  @discardableResult public func zunionstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], weights: [Int] = [],
    aggregate: ZUNIONSTORE.Aggregate? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(
      .zunionstore(destination: destination, keys: keys, weights: weights, aggregate: aggregate), fileID: fileID,
      line: line)
  }
}
