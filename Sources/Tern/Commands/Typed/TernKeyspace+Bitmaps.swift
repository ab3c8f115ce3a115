// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Counts the bits that are set in a string, or in a part of it. This is the command `BITCOUNT`.
  public func bitcount(
    _ key: some KeyspaceBytes, range: BITCOUNT.Range? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.bitcount(key, range: range), fileID: fileID, line: line) }

  /// Reads and writes integers of any width inside a string. This is the command `BITFIELD`.
  @discardableResult public func bitfield(
    _ key: some KeyspaceBytes, operations: [BITFIELD.Operation] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int?] { try await run(.bitfield(key, operations: operations), fileID: fileID, line: line) }

  /// Reads integers of any width inside a string. This is the command `BITFIELD_RO`.
  public func bitfieldRo(
    _ key: some KeyspaceBytes, getBlocks: [BITFIELDRO.GetBlock] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] { try await run(.bitfieldRo(key, getBlocks: getBlocks), fileID: fileID, line: line) }

  /// Joins strings bit by bit and keeps the result. This is the command `BITOP`.
  @discardableResult public func bitop(
    operation: BITOP.Operation, destkey: some KeyspaceBytes, keys: [some KeyspaceBytes], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    try await run(.bitop(operation: operation, destkey: destkey, keys: keys), fileID: fileID, line: line)
  }

  /// Finds the first bit that is set, or clear. This is the command `BITPOS`.
  public func bitpos(
    _ key: some KeyspaceBytes, bit: Int, range: BITPOS.Range? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.bitpos(key, bit: bit, range: range), fileID: fileID, line: line) }

  /// Returns one bit of a string. This is the command `GETBIT`.
  public func getbit(_ key: some KeyspaceBytes, offset: Int, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Int
  { try await run(.getbit(key, offset: offset), fileID: fileID, line: line) }

  /// Sets or clears one bit of a string, and returns what it was. This is the command `SETBIT`.
  @discardableResult public func setbit(
    _ key: some KeyspaceBytes, offset: Int, value: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.setbit(key, offset: offset, value: value), fileID: fileID, line: line) }
}
