// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Takes members from the first sorted set that has any, and waits if none has. This is the command `BZMPOP`. See
  /// <doc:Messages#Wait-for-elements>.
  @discardableResult public func bzmpop(
    timeout: Double, keys: [some KeyspaceBytes], `where`: BZMPOP.Where, count: Int? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<[KeyspaceContent.Scored]>? {
    try await executeWaiting(
      .init("BZMPOP").value(timeout).value(keys.count).values(keys).part(`where`).part(count, after: "COUNT"),
      fileID: fileID, line: line
    ).asPoppedMembers()
  }

  /// Takes the member of the highest score from the first sorted set that has any, and waits if none has. This is the
  /// command `BZPOPMAX`. See <doc:Messages#Wait-for-elements>.
  @discardableResult public func bzpopmax(
    keys: [some KeyspaceBytes], timeout: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<KeyspaceContent.Scored>? {
    try await executeWaiting(.init("BZPOPMAX").values(keys).value(timeout), fileID: fileID, line: line).asPoppedMember()
  }

  /// Takes the member of the lowest score from the first sorted set that has any, and waits if none has. This is the
  /// command `BZPOPMIN`. See <doc:Messages#Wait-for-elements>.
  @discardableResult public func bzpopmin(
    keys: [some KeyspaceBytes], timeout: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<KeyspaceContent.Scored>? {
    try await executeWaiting(.init("BZPOPMIN").values(keys).value(timeout), fileID: fileID, line: line).asPoppedMember()
  }

  /// Adds members to a sorted set, or changes their scores. This is the command `ZADD`.
  @discardableResult public func zadd(
    _ key: some KeyspaceBytes, condition: ZADD.Condition? = nil, comparison: ZADD.Comparison? = nil,
    change: Bool = false, increment: Bool = false, data: [ZADD.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> ScoreChange {
    try await run(
      .zadd(key, condition: condition, comparison: comparison, change: change, increment: increment, data: data),
      fileID: fileID, line: line)
  }

  /// Counts the members of a sorted set. This is the command `ZCARD`.
  public func zcard(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await run(.zcard(key), fileID: fileID, line: line)
  }

  /// Counts the members with a score in a range. This is the command `ZCOUNT`.
  public func zcount(
    _ key: some KeyspaceBytes, min: Double, max: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.zcount(key, min: min, max: max), fileID: fileID, line: line) }

  /// Adds to the score of a member. This is the command `ZINCRBY`.
  @discardableResult public func zincrby(
    _ key: some KeyspaceBytes, increment: Double, member: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Double {
    try await run(.zincrby(key, increment: increment, member: member), fileID: fileID, line: line)
  }

  /// Counts the members in a range of names. This is the command `ZLEXCOUNT`.
  public func zlexcount(
    _ key: some KeyspaceBytes, min: some KeyspaceBytes, max: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int { try await run(.zlexcount(key, min: min, max: max), fileID: fileID, line: line) }

  /// Takes members from the first sorted set that has any. This is the command `ZMPOP`.
  @discardableResult public func zmpop(
    keys: [some KeyspaceBytes], `where`: ZMPOP.Where, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Popped<[KeyspaceContent.Scored]>? {
    try await run(.zmpop(keys: keys, where: `where`, count: count), fileID: fileID, line: line)
  }

  /// Returns the scores of several members. This is the command `ZMSCORE`.
  public func zmscore(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Double?] { try await run(.zmscore(key, members: members), fileID: fileID, line: line) }

  /// Takes the members of the highest scores. This is the command `ZPOPMAX`.
  @discardableResult public func zpopmax(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [KeyspaceContent.Scored] { try await run(.zpopmax(key, count: count), fileID: fileID, line: line) }

  /// Takes the members of the lowest scores. This is the command `ZPOPMIN`.
  @discardableResult public func zpopmin(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [KeyspaceContent.Scored] { try await run(.zpopmin(key, count: count), fileID: fileID, line: line) }

  /// Returns members of a sorted set by chance. This is the command `ZRANDMEMBER`.
  public func zrandmember(
    _ key: some KeyspaceBytes, options: ZRANDMEMBER.Options? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> SortedSetMembers { try await run(.zrandmember(key, options: options), fileID: fileID, line: line) }

  /// Returns the rank of a member, counted from the lowest score. This is the command `ZRANK`.
  public func zrank(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, withscore: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> MemberRank? {
    try await run(.zrank(key, member: member, withscore: withscore), fileID: fileID, line: line)
  }

  /// Removes members of a sorted set. This is the command `ZREM`.
  @discardableResult public func zrem(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.zrem(key, members: members), fileID: fileID, line: line) }

  /// Returns the rank of a member, counted from the highest score. This is the command `ZREVRANK`.
  public func zrevrank(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, withscore: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> MemberRank? {
    try await run(.zrevrank(key, member: member, withscore: withscore), fileID: fileID, line: line)
  }

  /// Walks over the members of a sorted set in steps. This is the command `ZSCAN`.
  public func zscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> ScanPage<[KeyspaceContent.Scored]> {
    try await run(.zscan(key, cursor: cursor, pattern: pattern, count: count), fileID: fileID, line: line)
  }

  /// Returns the score of a member. This is the command `ZSCORE`.
  public func zscore(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Double? { try await run(.zscore(key, member: member), fileID: fileID, line: line) }
}
