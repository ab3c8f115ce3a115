// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Returns the members in a range of ranks, scores or names. This is the command `ZRANGE`.
  public func zrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, stop: some KeyspaceBytes, sortby: ZRANGE.Sortby? = nil,
    rev: Bool = false, limit: ZRANGE.Limit? = nil, withscores: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> SortedSetMembers {
    try await run(
      .zrange(key, start: start, stop: stop, sortby: sortby, rev: rev, limit: limit, withscores: withscores),
      fileID: fileID, line: line)
  }

  /// Returns the members in a range of names. This is the command `ZRANGEBYLEX`.
  public func zrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, limit: ZRANGEBYLEX.Limit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes] {
    try await run(.zrangebylex(key, min: min, max: max, limit: limit), fileID: fileID, line: line)
  }

  /// Returns the members with a score in a range. This is the command `ZRANGEBYSCORE`.
  public func zrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, withscores: Bool = false, limit: ZRANGEBYSCORE.Limit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> SortedSetMembers {
    try await run(
      .zrangebyscore(key, min: min, max: max, withscores: withscores, limit: limit), fileID: fileID, line: line)
  }

  /// Keeps the members in a range of ranks, scores or names. This is the command `ZRANGESTORE`.
  @discardableResult public func zrangestore(
    dst: some KeyspaceBytes, src: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes,
    sortby: ZRANGESTORE.Sortby? = nil, rev: Bool = false, limit: ZRANGESTORE.Limit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(
      .zrangestore(dst: dst, src: src, min: min, max: max, sortby: sortby, rev: rev, limit: limit), fileID: fileID,
      line: line)
  }

  /// Removes the members in a range of names. This is the command `ZREMRANGEBYLEX`.
  @discardableResult public func zremrangebylex(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int { try await run(.zremrangebylex(key, min: min, max: max), fileID: fileID, line: line) }

  /// Removes the members in a range of ranks. This is the command `ZREMRANGEBYRANK`.
  @discardableResult public func zremrangebyrank(
    _ key: some KeyspaceBytes, start: Int, stop: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.zremrangebyrank(key, start: start, stop: stop), fileID: fileID, line: line) }

  /// Removes the members with a score in a range. This is the command `ZREMRANGEBYSCORE`.
  @discardableResult public func zremrangebyscore(
    _ key: some KeyspaceBytes, min: Double, max: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.zremrangebyscore(key, min: min, max: max), fileID: fileID, line: line) }

  /// Returns the members in a range of ranks, from the highest score down. This is the command `ZREVRANGE`.
  public func zrevrange(
    _ key: some KeyspaceBytes, start: Int, stop: Int, withscores: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> SortedSetMembers {
    try await run(.zrevrange(key, start: start, stop: stop, withscores: withscores), fileID: fileID, line: line)
  }

  /// Returns the members in a range of names, backwards. This is the command `ZREVRANGEBYLEX`.
  public func zrevrangebylex(
    _ key: some KeyspaceBytes, max: some KeyspaceBytes, min: some KeyspaceBytes, limit: ZREVRANGEBYLEX.Limit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes] {
    try await run(.zrevrangebylex(key, max: max, min: min, limit: limit), fileID: fileID, line: line)
  }

  /// Returns the members with a score in a range, from the highest down. This is the command `ZREVRANGEBYSCORE`.
  public func zrevrangebyscore(
    _ key: some KeyspaceBytes, max: Double, min: Double, withscores: Bool = false, limit: ZREVRANGEBYSCORE.Limit? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> SortedSetMembers {
    try await run(
      .zrevrangebyscore(key, max: max, min: min, withscores: withscores, limit: limit), fileID: fileID, line: line)
  }
}
