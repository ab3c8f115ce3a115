// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension TernKeyspace {
  /// Lets a key expire after some seconds. This is the command `EXPIRE`.
  @discardableResult public func expire(
    _ key: some KeyspaceBytes, seconds: Int, condition: EXPIRE.Condition? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    try await run(.expire(key, seconds: seconds, condition: condition), fileID: fileID, line: line)
  }

  /// Lets a key expire at a time in seconds. This is the command `EXPIREAT`.
  @discardableResult public func expireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: EXPIREAT.Condition? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(.expireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition), fileID: fileID, line: line)
  }

  /// Returns when a key expires, in seconds. This is the command `EXPIRETIME`.
  public func expiretime(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Int
  { try await run(.expiretime(key), fileID: fileID, line: line) }

  /// Removes the expiry of a key. This is the command `PERSIST`.
  @discardableResult public func persist(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Int
  { try await run(.persist(key), fileID: fileID, line: line) }

  /// Lets a key expire after some milliseconds. This is the command `PEXPIRE`.
  @discardableResult public func pexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: PEXPIRE.Condition? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    try await run(.pexpire(key, milliseconds: milliseconds, condition: condition), fileID: fileID, line: line)
  }

  /// Lets a key expire at a time in milliseconds. This is the command `PEXPIREAT`.
  @discardableResult public func pexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: PEXPIREAT.Condition? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(
      .pexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition), fileID: fileID, line: line)
  }

  /// Returns when a key expires, in milliseconds. This is the command `PEXPIRETIME`.
  public func pexpiretime(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Int
  { try await run(.pexpiretime(key), fileID: fileID, line: line) }

  /// Returns the milliseconds until a key expires. This is the command `PTTL`.
  public func pttl(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await run(.pttl(key), fileID: fileID, line: line)
  }

  /// Returns the seconds until a key expires. This is the command `TTL`.
  public func ttl(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await run(.ttl(key), fileID: fileID, line: line)
  }
}
