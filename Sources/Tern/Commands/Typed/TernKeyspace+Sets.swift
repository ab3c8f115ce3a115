// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Adds members to a set. This is the command `SADD`.
  @discardableResult public func sadd(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.sadd(key, members: members), fileID: fileID, line: line) }

  /// Counts the members of a set. This is the command `SCARD`.
  public func scard(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await run(.scard(key), fileID: fileID, line: line)
  }

  /// Returns the members of the first set that no other has. This is the command `SDIFF`.
  public func sdiff(keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes]
  { try await run(.sdiff(keys: keys), fileID: fileID, line: line) }

  /// Keeps the members of the first set that no other has. This is the command `SDIFFSTORE`.
  @discardableResult public func sdiffstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.sdiffstore(destination: destination, keys: keys), fileID: fileID, line: line) }

  /// Returns the members that all sets have. This is the command `SINTER`.
  public func sinter(keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes]
  { try await run(.sinter(keys: keys), fileID: fileID, line: line) }

  /// Counts the members that all sets have. This is the command `SINTERCARD`.
  public func sintercard(
    keys: [some KeyspaceBytes], limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.sintercard(keys: keys, limit: limit), fileID: fileID, line: line) }

  /// Keeps the members that all sets have. This is the command `SINTERSTORE`.
  @discardableResult public func sinterstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(.sinterstore(destination: destination, keys: keys), fileID: fileID, line: line)
  }

  /// Tells whether a set has a member. This is the command `SISMEMBER`.
  public func sismember(
    _ key: some KeyspaceBytes, member: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.sismember(key, member: member), fileID: fileID, line: line) }

  /// Returns all members of a set. This is the command `SMEMBERS`.
  public func smembers(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes]
  { try await run(.smembers(key), fileID: fileID, line: line) }

  /// Tells which of the given members a set has. This is the command `SMISMEMBER`.
  public func smismember(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] { try await run(.smismember(key, members: members), fileID: fileID, line: line) }

  /// Moves a member from a set to another. This is the command `SMOVE`.
  @discardableResult public func smove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, member: some KeyspaceBytes,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(.smove(source: source, destination: destination, member: member), fileID: fileID, line: line)
  }

  /// Takes members of a set by chance. This is the command `SPOP`.
  @discardableResult public func spop(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes] { try await run(.spop(key, count: count), fileID: fileID, line: line) }

  /// Returns members of a set by chance. This is the command `SRANDMEMBER`.
  public func srandmember(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes] { try await run(.srandmember(key, count: count), fileID: fileID, line: line) }

  /// Removes members of a set. This is the command `SREM`.
  @discardableResult public func srem(
    _ key: some KeyspaceBytes, members: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.srem(key, members: members), fileID: fileID, line: line) }

  /// Walks over the members of a set in steps. This is the command `SSCAN`.
  public func sscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> ScanPage<[Bytes]> {
    try await run(.sscan(key, cursor: cursor, pattern: pattern, count: count), fileID: fileID, line: line)
  }

  /// Returns the members that any of the sets has. This is the command `SUNION`.
  public func sunion(keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes]
  { try await run(.sunion(keys: keys), fileID: fileID, line: line) }

  /// Keeps the members that any of the sets has. This is the command `SUNIONSTORE`.
  @discardableResult public func sunionstore(
    destination: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(.sunionstore(destination: destination, keys: keys), fileID: fileID, line: line)
  }
}
