// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Adds elements to a HyperLogLog. This is the command `PFADD`.
  @discardableResult public func pfadd(
    _ key: some KeyspaceBytes, elements: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.pfadd(key, elements: elements), fileID: fileID, line: line) }

  /// Estimates how many different elements HyperLogLogs have seen. This is the command `PFCOUNT`.
  public func pfcount(keys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Int
  { try await run(.pfcount(keys: keys), fileID: fileID, line: line) }

  /// Joins HyperLogLogs into one. This is the command `PFMERGE`.
  public func pfmerge(
    destkey: some KeyspaceBytes, sourcekeys: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws { try await run(.pfmerge(destkey: destkey, sourcekeys: sourcekeys), fileID: fileID, line: line) }
}
