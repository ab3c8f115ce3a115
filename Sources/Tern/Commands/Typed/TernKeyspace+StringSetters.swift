// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Sets a key and returns what it held. `GETSET`.
  @discardableResult public func getset(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? { try await run(.getset(key, value: value), fileID: fileID, line: line) }

  /// Sets several keys at once. `MSET`.
  public func mset(data: [MSET.Data], fileID: StaticString = #fileID, line: UInt = #line) async throws {
    try await run(.mset(data: data), fileID: fileID, line: line)
  }

  /// Sets several keys at once, with an expiry for all of them, and if all or none of them exist. `MSETEX`.
  @discardableResult public func msetex(
    data: [MSETEX.Data], condition: MSETEX.Condition? = nil, expiration: MSETEX.Expiration? = nil,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    try await run(.msetex(data: data, condition: condition, expiration: expiration), fileID: fileID, line: line)
  }

  /// Sets several keys at once, if none of them exists. `MSETNX`.
  @discardableResult public func msetnx(data: [MSETNX.Data], fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Int
  {
    try await run(.msetnx(data: data), fileID: fileID, line: line)
  }

  /// Sets a key to a string that expires after some milliseconds. `PSETEX`.
  public func psetex(
    _ key: some KeyspaceBytes, milliseconds: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws { try await run(.psetex(key, milliseconds: milliseconds, value: value), fileID: fileID, line: line) }

  /// Sets a key to a string, whatever it held. `SET`.
  @discardableResult public func set(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, condition: SET.Condition? = nil, get: Bool = false,
    expiration: SET.Expiration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? {
    try await run(
      .set(key, value: value, condition: condition, get: get, expiration: expiration), fileID: fileID, line: line)
  }

  /// Sets a key to a string that expires after some seconds. `SETEX`.
  public func setex(
    _ key: some KeyspaceBytes, seconds: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  )
    async throws
  { try await run(.setex(key, seconds: seconds, value: value), fileID: fileID, line: line) }

  /// Sets a key to a string, if it does not exist. `SETNX`.
  @discardableResult public func setnx(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.setnx(key, value: value), fileID: fileID, line: line) }

  /// Overwrites a part of the string at a key, padding it with zero bytes. `SETRANGE`.
  @discardableResult public func setrange(
    _ key: some KeyspaceBytes, offset: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int { try await run(.setrange(key, offset: offset, value: value), fileID: fileID, line: line) }
}
