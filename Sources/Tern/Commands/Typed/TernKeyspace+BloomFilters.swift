// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Adds an item to a Bloom filter, which is created if needed. This is the command `BF.ADD`.
  @discardableResult public func bfAdd(
    _ key: some KeyspaceBytes, item: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool { try await run(.bfAdd(key, item: item), fileID: fileID, line: line) }

  /// Counts the items that a Bloom filter has taken as new. This is the command `BF.CARD`.
  public func bfCard(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int
  { try await run(.bfCard(key), fileID: fileID, line: line) }

  /// Describes the sub-filters of a Bloom filter. This is the command `BF.DEBUG`.
  public func bfDebug(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Bytes]
  { try await run(.bfDebug(key), fileID: fileID, line: line) }

  /// Tells whether an item may have been added to a Bloom filter. This is the command `BF.EXISTS`.
  public func bfExists(
    _ key: some KeyspaceBytes, item: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool { try await run(.bfExists(key, item: item), fileID: fileID, line: line) }

  /// Describes a Bloom filter. This is the command `BF.INFO`.
  public func bfInfo(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> BloomFilterInfo
  { try await run(.bfInfo(key), fileID: fileID, line: line) }

  /// Adds items to a Bloom filter, which is created with these options if needed. This is the command `BF.INSERT`.
  @discardableResult public func bfInsert(
    _ key: some KeyspaceBytes, capacity: Int? = nil, error: Double? = nil, expansion: Int? = nil,
    nocreate: Bool = false, nonscaling: Bool = false, items: [some KeyspaceBytes], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Bool] {
    try await run(
      .bfInsert(
        key, capacity: capacity, error: error, expansion: expansion, nocreate: nocreate, nonscaling: nonscaling,
        items: items), fileID: fileID, line: line)
  }

  /// Restores a chunk that BF.SCANDUMP has returned. This is the command `BF.LOADCHUNK`.
  public func bfLoadchunk(
    _ key: some KeyspaceBytes, iterator: Int, data: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws { try await run(.bfLoadchunk(key, iterator: iterator, data: data), fileID: fileID, line: line) }

  /// Adds items to a Bloom filter, which is created if needed. This is the command `BF.MADD`.
  @discardableResult public func bfMadd(
    _ key: some KeyspaceBytes, items: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bool] { try await run(.bfMadd(key, items: items), fileID: fileID, line: line) }

  /// Tells which items may have been added to a Bloom filter. This is the command `BF.MEXISTS`.
  public func bfMexists(
    _ key: some KeyspaceBytes, items: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bool] { try await run(.bfMexists(key, items: items), fileID: fileID, line: line) }

  /// Creates an empty Bloom filter. This is the command `BF.RESERVE`.
  public func bfReserve(
    _ key: some KeyspaceBytes, errorRate: Double, capacity: Int, expansion: Int? = nil, nonscaling: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await run(
      .bfReserve(key, errorRate: errorRate, capacity: capacity, expansion: expansion, nonscaling: nonscaling),
      fileID: fileID, line: line)
  }

  /// Returns the next chunk of a Bloom filter. This is the command `BF.SCANDUMP`.
  public func bfScandump(_ key: some KeyspaceBytes, iterator: Int, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> BloomFilterChunk?
  { try await run(.bfScandump(key, iterator: iterator), fileID: fileID, line: line) }
}
