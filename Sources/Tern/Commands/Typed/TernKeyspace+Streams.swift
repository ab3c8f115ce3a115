// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Appends an entry to a stream. This is the command `XADD`.
  @discardableResult public func xadd(
    _ key: some KeyspaceBytes, nomkstream: Bool = false, idmp: XADD.Idmp? = nil, trim: XADD.Trim? = nil,
    idSelector: XADD.IdSelector, data: [XADD.Data], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? {
    try await run(
      .xadd(key, nomkstream: nomkstream, idmp: idmp, trim: trim, idSelector: idSelector, data: data), fileID: fileID,
      line: line)
  }

  /// Sets how long a stream remembers the messages of a producer, and how many. This is the command `XCFGSET`.
  public func xcfgset(
    _ key: some KeyspaceBytes, idmpDuration: Int? = nil, idmpMaxsize: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    try await run(.xcfgset(key, idmpDuration: idmpDuration, idmpMaxsize: idmpMaxsize), fileID: fileID, line: line)
  }

  /// Removes entries of a stream. This is the command `XDEL`.
  @discardableResult public func xdel(
    _ key: some KeyspaceBytes, ids: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.xdel(key, ids: ids), fileID: fileID, line: line) }

  /// Removes entries of a stream, with or without what consumer groups remember of them. This is the command `XDELEX`.
  @discardableResult public func xdelex(
    _ key: some KeyspaceBytes, condition: XDELEX.Condition? = nil, ids: [some KeyspaceBytes],
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] { try await run(.xdelex(key, condition: condition, ids: ids), fileID: fileID, line: line) }

  /// Describes a stream. This is the command `XINFO STREAM`.
  public func xinfoStream(
    _ key: some KeyspaceBytes, fullBlock: XINFOSTREAM.FullBlock? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> StreamInfo { try await run(.xinfoStream(key, fullBlock: fullBlock), fileID: fileID, line: line) }

  /// Counts the entries of a stream. This is the command `XLEN`.
  public func xlen(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await run(.xlen(key), fileID: fileID, line: line)
  }

  /// Returns the entries with ids in a range. This is the command `XRANGE`.
  public func xrange(
    _ key: some KeyspaceBytes, start: some KeyspaceBytes, end: some KeyspaceBytes, count: Int? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [KeyspaceContent.Entry] {
    try await run(.xrange(key, start: start, end: end, count: count), fileID: fileID, line: line)
  }

  /// Returns stream entries after the given ids, optionally waiting for them. This is the command `XREAD`.
  public func xread(count: Int? = nil, streams: XREAD.Streams, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> [StreamEntries]
  { try await run(.xread(count: count, streams: streams), fileID: fileID, line: line) }

  /// Returns stream entries after the given ids, optionally waiting for them. This is the command `XREAD`. See
  /// <doc:Messages#Wait-for-elements>.
  public func xread(
    count: Int? = nil, milliseconds: Int, streams: XREAD.Streams, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [StreamEntries] {
    try await executeWaiting(
      .init("XREAD").part(count, after: "COUNT").value(milliseconds, after: "BLOCK").part(streams, after: "STREAMS"),
      fileID: fileID, line: line
    ).asStreams()
  }

  /// Returns the entries with ids in a range, backwards. This is the command `XREVRANGE`.
  public func xrevrange(
    _ key: some KeyspaceBytes, end: some KeyspaceBytes, start: some KeyspaceBytes, count: Int? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [KeyspaceContent.Entry] {
    try await run(.xrevrange(key, end: end, start: start, count: count), fileID: fileID, line: line)
  }

  /// Sets the last id of a stream, for replication. This is the command `XSETID`.
  public func xsetid(
    _ key: some KeyspaceBytes, lastId: some KeyspaceBytes, entriesAdded: Int? = nil, maxDeletedId: Bytes? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await run(
      .xsetid(key, lastId: lastId, entriesAdded: entriesAdded, maxDeletedId: maxDeletedId), fileID: fileID, line: line)
  }

  /// Removes old entries of a stream. This is the command `XTRIM`.
  @discardableResult public func xtrim(
    _ key: some KeyspaceBytes, trim: XTRIM.Trim, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.xtrim(key, trim: trim), fileID: fileID, line: line) }
}
