// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Appends bytes to the string at a key. This is the command `APPEND`.
  @discardableResult public func append(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.append(key, value: value), fileID: fileID, line: line) }

  /// Takes one from the integer at a key. This is the command `DECR`.
  @discardableResult public func decr(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Int
  { try await run(.decr(key), fileID: fileID, line: line) }

  /// Takes from the integer at a key. This is the command `DECRBY`.
  @discardableResult public func decrby(
    _ key: some KeyspaceBytes, decrement: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.decrby(key, decrement: decrement), fileID: fileID, line: line) }

  /// Removes a key, if its string or the digest of it is as required. This is the command `DELEX`.
  @discardableResult public func delex(
    _ key: some KeyspaceBytes, condition: DELEX.Condition? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.delex(key, condition: condition), fileID: fileID, line: line) }

  /// Removes a key if it holds the string that is given. This is the command `DELIFEQ`.
  @discardableResult public func delifeq(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.delifeq(key, value: value), fileID: fileID, line: line) }

  /// Returns a hash of the string at a key, for `IFDEQ` and `IFDNE`. This is the command `DIGEST`.
  public func digest(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Bytes?
  { try await run(.digest(key), fileID: fileID, line: line) }

  /// Returns the string at a key. This is the command `GET`.
  @_disfavoredOverload public func get(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Bytes?
  { try await run(.get(key), fileID: fileID, line: line) }

  /// Returns the string at a key and removes the key. This is the command `GETDEL`.
  @discardableResult public func getdel(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Bytes?
  { try await run(.getdel(key), fileID: fileID, line: line) }

  /// Returns the string at a key, and changes or removes its expiry. This is the command `GETEX`.
  @discardableResult public func getex(
    _ key: some KeyspaceBytes, expiration: GETEX.Expiration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? { try await run(.getex(key, expiration: expiration), fileID: fileID, line: line) }

  /// Returns a part of the string at a key. This is the command `GETRANGE`.
  public func getrange(
    _ key: some KeyspaceBytes, start: Int, end: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes { try await run(.getrange(key, start: start, end: end), fileID: fileID, line: line) }

  /// Adds one to the integer at a key. This is the command `INCR`.
  @discardableResult public func incr(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Int
  { try await run(.incr(key), fileID: fileID, line: line) }

  /// Adds to the integer at a key. This is the command `INCRBY`.
  @discardableResult public func incrby(
    _ key: some KeyspaceBytes, increment: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.incrby(key, increment: increment), fileID: fileID, line: line) }

  /// Adds to the floating-point number at a key. This is the command `INCRBYFLOAT`.
  @discardableResult public func incrbyfloat(
    _ key: some KeyspaceBytes, increment: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes { try await run(.incrbyfloat(key, increment: increment), fileID: fileID, line: line) }

  /// Adds to the number at a key, within bounds, and changes or removes the key's expiry. This is the command `INCREX`.
  @discardableResult public func increx(
    _ key: some KeyspaceBytes, condition: INCREX.Condition? = nil, increment: INCREX.Increment? = nil,
    lowerbound: Bytes? = nil, upperbound: Bytes? = nil, saturate: Bool = false, expiration: INCREX.Expiration? = nil,
    enx: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> BoundedIncrement {
    try await run(
      .increx(
        key, condition: condition, increment: increment, lowerbound: lowerbound, upperbound: upperbound,
        saturate: saturate, expiration: expiration, enx: enx), fileID: fileID, line: line)
  }

  /// Finds the longest subsequence that two strings share. This is the command `LCS`.
  public func lcs(
    key1: some KeyspaceBytes, key2: some KeyspaceBytes, len: Bool = false, idx: Bool = false, minMatchLen: Int? = nil,
    withmatchlen: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> LongestCommonSubsequence {
    try await run(
      .lcs(key1: key1, key2: key2, len: len, idx: idx, minMatchLen: minMatchLen, withmatchlen: withmatchlen),
      fileID: fileID, line: line)
  }

  /// Returns the strings at several keys. This is the command `MGET`.
  public func mget(keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes?]
  { try await run(.mget(keys: keys), fileID: fileID, line: line) }

  /// Returns how many bytes the string at a key has. This is the command `STRLEN`.
  public func strlen(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int
  { try await run(.strlen(key), fileID: fileID, line: line) }

  /// Returns a part of the string at a key. This is the command `SUBSTR`.
  public func substr(
    _ key: some KeyspaceBytes, start: Int, end: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes { try await run(.substr(key, start: start, end: end), fileID: fileID, line: line) }
}
