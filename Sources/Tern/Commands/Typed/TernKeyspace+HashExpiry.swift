// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension TernKeyspace {
  /// Lets fields of a hash expire after some seconds. This is the command `HEXPIRE`.
  @discardableResult public func hexpire(
    _ key: some KeyspaceBytes, seconds: Int, condition: HEXPIRE.Condition? = nil, fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] {
    try await run(.hexpire(key, seconds: seconds, condition: condition, fields: fields), fileID: fileID, line: line)
  }

  /// Lets fields of a hash expire at a time in seconds. This is the command `HEXPIREAT`.
  @discardableResult public func hexpireat(
    _ key: some KeyspaceBytes, unixTimeSeconds: Date, condition: HEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] {
    try await run(
      .hexpireat(key, unixTimeSeconds: unixTimeSeconds, condition: condition, fields: fields), fileID: fileID,
      line: line)
  }

  /// Returns when fields of a hash expire, in seconds. This is the command `HEXPIRETIME`.
  public func hexpiretime(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] { try await run(.hexpiretime(key, fields: fields), fileID: fileID, line: line) }

  /// Removes the expiry of fields of a hash. This is the command `HPERSIST`.
  @discardableResult public func hpersist(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] { try await run(.hpersist(key, fields: fields), fileID: fileID, line: line) }

  /// Lets fields of a hash expire after some milliseconds. This is the command `HPEXPIRE`.
  @discardableResult public func hpexpire(
    _ key: some KeyspaceBytes, milliseconds: Int, condition: HPEXPIRE.Condition? = nil, fields: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] {
    try await run(
      .hpexpire(key, milliseconds: milliseconds, condition: condition, fields: fields), fileID: fileID, line: line)
  }

  /// Lets fields of a hash expire at a time in milliseconds. This is the command `HPEXPIREAT`.
  @discardableResult public func hpexpireat(
    _ key: some KeyspaceBytes, unixTimeMilliseconds: Date, condition: HPEXPIREAT.Condition? = nil,
    fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] {
    try await run(
      .hpexpireat(key, unixTimeMilliseconds: unixTimeMilliseconds, condition: condition, fields: fields),
      fileID: fileID, line: line)
  }

  /// Returns when fields of a hash expire, in milliseconds. This is the command `HPEXPIRETIME`.
  public func hpexpiretime(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] { try await run(.hpexpiretime(key, fields: fields), fileID: fileID, line: line) }

  /// Returns the milliseconds until fields of a hash expire. This is the command `HPTTL`.
  public func hpttl(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] { try await run(.hpttl(key, fields: fields), fileID: fileID, line: line) }

  /// Returns the seconds until fields of a hash expire. This is the command `HTTL`.
  public func httl(
    _ key: some KeyspaceBytes, fields: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] { try await run(.httl(key, fields: fields), fileID: fileID, line: line) }
}
