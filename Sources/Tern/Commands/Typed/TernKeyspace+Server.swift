// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension TernKeyspace {
  /// Counts the keys of the selected database. This is the command `DBSIZE`.
  public func dbsize(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await run(.dbsize(), fileID: fileID, line: line)
  }

  /// Removes all keys of all databases. This is the command `FLUSHALL`.
  public func flushall(flushType: FLUSHALL.FlushType? = nil, fileID: StaticString = #fileID, line: UInt = #line)
    async throws
  { try await run(.flushall(flushType: flushType), fileID: fileID, line: line) }

  /// Removes all keys of the selected database. This is the command `FLUSHDB`.
  public func flushdb(flushType: FLUSHDB.FlushType? = nil, fileID: StaticString = #fileID, line: UInt = #line)
    async throws
  { try await run(.flushdb(flushType: flushType), fileID: fileID, line: line) }

  /// Figures and facts about this server, by section. This is the command `INFO`.
  public func info(sections: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bytes {
    try await run(.info(sections: sections), fileID: fileID, line: line)
  }

  /// Draws a piece of art, and tells the version. This is the command `LOLWUT`.
  public func lolwut(version: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bytes {
    try await run(.lolwut(version: version), fileID: fileID, line: line)
  }

  /// Estimates the bytes that a key and its value take. This is the command `MEMORY USAGE`.
  public func memoryUsage(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int? { try await run(.memoryUsage(key, count: count), fileID: fileID, line: line) }

  /// Exchanges two databases. This is the command `SWAPDB`.
  public func swapdb(index1: Int, index2: Int, fileID: StaticString = #fileID, line: UInt = #line) async throws {
    try await run(.swapdb(index1: index1, index2: index2), fileID: fileID, line: line)
  }

  /// Answers the time of day. This is the command `TIME`.
  public func time(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Date {
    try await run(.time(), fileID: fileID, line: line)
  }
}
