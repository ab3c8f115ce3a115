// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Removes fields of a hash. This is the command `HDEL`.
  @discardableResult public func hdel(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.hdel(key, fields: fields), fileID: fileID, line: line) }

  /// Tells whether a hash has a field. This is the command `HEXISTS`.
  public func hexists(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.hexists(key, field: field), fileID: fileID, line: line) }

  /// Returns the value of a field. This is the command `HGET`.
  public func hget(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? { try await run(.hget(key, field: field), fileID: fileID, line: line) }

  /// Returns all fields of a hash with their values. This is the command `HGETALL`.
  public func hgetall(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes: Bytes]
  { try await run(.hgetall(key), fileID: fileID, line: line) }

  /// Returns the values of fields and removes them. This is the command `HGETDEL`.
  @discardableResult public func hgetdel(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes?] { try await run(.hgetdel(key, fields: fields), fileID: fileID, line: line) }

  /// Returns the values of fields, and lets them expire or not. This is the command `HGETEX`.
  @discardableResult public func hgetex(
    _ key: some KeyspaceBytes, expiration: HGETEX.Expiration? = nil, fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes?] {
    try await run(.hgetex(key, expiration: expiration, fields: fields), fileID: fileID, line: line)
  }

  /// Adds to the integer in a field. This is the command `HINCRBY`.
  @discardableResult public func hincrby(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Int, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int { try await run(.hincrby(key, field: field, increment: increment), fileID: fileID, line: line) }

  /// Adds to the floating-point number in a field. This is the command `HINCRBYFLOAT`.
  @discardableResult public func hincrbyfloat(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, increment: Double, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Bytes {
    try await run(.hincrbyfloat(key, field: field, increment: increment), fileID: fileID, line: line)
  }

  /// Returns the names of all fields of a hash. This is the command `HKEYS`.
  public func hkeys(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes]
  { try await run(.hkeys(key), fileID: fileID, line: line) }

  /// Counts the fields of a hash. This is the command `HLEN`.
  public func hlen(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await run(.hlen(key), fileID: fileID, line: line)
  }

  /// Returns the values of several fields. This is the command `HMGET`.
  public func hmget(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes?] { try await run(.hmget(key, fields: fields), fileID: fileID, line: line) }

  /// Sets several fields of a hash. This is the command `HMSET`.
  public func hmset(_ key: some KeyspaceBytes, data: [HMSET.Data], fileID: StaticString = #fileID, line: UInt = #line)
    async throws
  { try await run(.hmset(key, data: data), fileID: fileID, line: line) }

  /// Returns fields of a hash by chance. This is the command `HRANDFIELD`.
  public func hrandfield(
    _ key: some KeyspaceBytes, options: HRANDFIELD.Options? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> HashFields { try await run(.hrandfield(key, options: options), fileID: fileID, line: line) }

  /// Walks over the fields of a hash in steps. This is the command `HSCAN`.
  public func hscan(
    _ key: some KeyspaceBytes, cursor: Int, pattern: Bytes? = nil, count: Int? = nil, novalues: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> ScanPage<HashFields> {
    try await run(
      .hscan(key, cursor: cursor, pattern: pattern, count: count, novalues: novalues), fileID: fileID, line: line)
  }

  /// Sets fields of a hash. This is the command `HSET`.
  @discardableResult public func hset(
    _ key: some KeyspaceBytes, data: [HSET.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.hset(key, data: data), fileID: fileID, line: line) }

  /// Sets fields of a hash, and when they expire. This is the command `HSETEX`.
  @discardableResult public func hsetex(
    _ key: some KeyspaceBytes, keyCondition: HSETEX.KeyCondition? = nil, fieldsCondition: HSETEX.FieldsCondition? = nil,
    expiration: HSETEX.Expiration? = nil, fieldsData: [HSETEX.FieldsData], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    try await run(
      .hsetex(
        key, keyCondition: keyCondition, fieldsCondition: fieldsCondition, expiration: expiration,
        fieldsData: fieldsData), fileID: fileID, line: line)
  }

  /// Sets a field of a hash, if it does not exist. This is the command `HSETNX`.
  @discardableResult public func hsetnx(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int { try await run(.hsetnx(key, field: field, value: value), fileID: fileID, line: line) }

  /// Returns how many bytes the value of a field has. This is the command `HSTRLEN`.
  public func hstrlen(
    _ key: some KeyspaceBytes, field: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.hstrlen(key, field: field), fileID: fileID, line: line) }

  /// Returns the values of all fields of a hash. This is the command `HVALS`.
  public func hvals(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes]
  { try await run(.hvals(key), fileID: fileID, line: line) }
}
