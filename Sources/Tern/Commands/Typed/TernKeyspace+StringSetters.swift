// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Sets a key and returns what it held. This is the command `GETSET`.
  @discardableResult public func getset(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? { try await run(.getset(key, value: value), fileID: fileID, line: line) }

  /// Sets several keys at once. This is the command `MSET`.
  public func mset(data: [MSET.Data], fileID: StaticString = #fileID, line: UInt = #line) async throws {
    try await run(.mset(data: data), fileID: fileID, line: line)
  }

  /// Sets several keys at once, with an expiry for all of them, and if all or none of them exist. This is the command
  /// `MSETEX`.
  @discardableResult public func msetex(
    data: [MSETEX.Data], condition: MSETEX.Condition? = nil, expiration: MSETEX.Expiration? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(.msetex(data: data, condition: condition, expiration: expiration), fileID: fileID, line: line)
  }

  /// Sets several keys at once, if none of them exists. This is the command `MSETNX`.
  @discardableResult public func msetnx(data: [MSETNX.Data], fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Int
  { try await run(.msetnx(data: data), fileID: fileID, line: line) }

  /// Sets a key to a string that expires after some milliseconds. This is the command `PSETEX`.
  public func psetex(
    _ key: some KeyspaceBytes, milliseconds: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws { try await run(.psetex(key, milliseconds: milliseconds, value: value), fileID: fileID, line: line) }

  /// Sets a key to a string, whatever it held. This is the command `SET`.
  @discardableResult public func set(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, condition: SET.Condition? = nil, get: Bool = false,
    expiration: SET.Expiration? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? {
    try await run(
      .set(key, value: value, condition: condition, get: get, expiration: expiration), fileID: fileID, line: line)
  }

  /// Sets a key to a string that expires after some seconds. This is the command `SETEX`.
  public func setex(
    _ key: some KeyspaceBytes, seconds: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws { try await run(.setex(key, seconds: seconds, value: value), fileID: fileID, line: line) }

  /// Sets a key to a string, if it does not exist. This is the command `SETNX`.
  @discardableResult public func setnx(
    _ key: some KeyspaceBytes, value: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.setnx(key, value: value), fileID: fileID, line: line) }

  /// Overwrites a part of the string at a key, padding it with zero bytes. This is the command `SETRANGE`.
  @discardableResult public func setrange(
    _ key: some KeyspaceBytes, offset: Int, value: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int { try await run(.setrange(key, offset: offset, value: value), fileID: fileID, line: line) }
}
