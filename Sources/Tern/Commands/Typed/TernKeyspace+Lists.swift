// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Moves an element between lists, and waits for one if there is none. This is the command `BLMOVE`. See
  /// <doc:Messages#Wait-for-elements>.
  @discardableResult public func blmove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, wherefrom: BLMOVE.Wherefrom, whereto: BLMOVE.Whereto,
    timeout: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? {
    try await executeWaiting(
      .init("BLMOVE").value(source).value(destination).part(wherefrom).part(whereto).value(timeout), fileID: fileID,
      line: line
    ).asOptionalBytes()
  }

  /// Takes elements from the first list that has any, and waits if none has. This is the command `BLMPOP`. See
  /// <doc:Messages#Wait-for-elements>.
  @discardableResult public func blmpop(
    timeout: Double, keys: [some KeyspaceBytes], `where`: BLMPOP.Where, count: Int? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<[Bytes]>? {
    try await executeWaiting(
      .init("BLMPOP").value(timeout).value(keys.count).values(keys).part(`where`).part(count, after: "COUNT"),
      fileID: fileID, line: line
    ).asPoppedElements()
  }

  /// Takes the first element of the first list that has any, and waits if none has. This is the command `BLPOP`. See
  /// <doc:Messages#Wait-for-elements>.
  @discardableResult public func blpop(
    keys: [some KeyspaceBytes], timeout: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<Bytes>? {
    try await executeWaiting(.init("BLPOP").values(keys).value(timeout), fileID: fileID, line: line).asPoppedElement()
  }

  /// Takes the last element of the first list that has any, and waits if none has. This is the command `BRPOP`. See
  /// <doc:Messages#Wait-for-elements>.
  @discardableResult public func brpop(
    keys: [some KeyspaceBytes], timeout: Double, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Popped<Bytes>? {
    try await executeWaiting(.init("BRPOP").values(keys).value(timeout), fileID: fileID, line: line).asPoppedElement()
  }

  /// Moves the last element of a list to the head of another, and waits for one if there is none. This is the command
  /// `BRPOPLPUSH`. See <doc:Messages#Wait-for-elements>.
  @discardableResult public func brpoplpush(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, timeout: Double, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Bytes? {
    try await executeWaiting(
      .init("BRPOPLPUSH").value(source).value(destination).value(timeout), fileID: fileID, line: line
    ).asOptionalBytes()
  }

  /// Returns the element at an index. This is the command `LINDEX`.
  public func lindex(_ key: some KeyspaceBytes, index: Int, fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Bytes?
  { try await run(.lindex(key, index: index), fileID: fileID, line: line) }

  /// Puts an element before or after another. This is the command `LINSERT`.
  @discardableResult public func linsert(
    _ key: some KeyspaceBytes, `where`: LINSERT.Where, pivot: some KeyspaceBytes, element: some KeyspaceBytes,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(.linsert(key, where: `where`, pivot: pivot, element: element), fileID: fileID, line: line)
  }

  /// Counts the elements of a list. This is the command `LLEN`.
  public func llen(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await run(.llen(key), fileID: fileID, line: line)
  }

  /// Moves an element from an end of a list to an end of another. This is the command `LMOVE`.
  @discardableResult public func lmove(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, wherefrom: LMOVE.Wherefrom, whereto: LMOVE.Whereto,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? {
    try await run(
      .lmove(source: source, destination: destination, wherefrom: wherefrom, whereto: whereto), fileID: fileID,
      line: line)
  }

  /// Takes elements from the first list that has any. This is the command `LMPOP`.
  @discardableResult public func lmpop(
    keys: [some KeyspaceBytes], `where`: LMPOP.Where, count: Int? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Popped<[Bytes]>? {
    try await run(.lmpop(keys: keys, where: `where`, count: count), fileID: fileID, line: line)
  }

  /// Takes elements from the head of a list. This is the command `LPOP`.
  @discardableResult public func lpop(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes] { try await run(.lpop(key, count: count), fileID: fileID, line: line) }

  /// Finds where elements are in a list. This is the command `LPOS`.
  public func lpos(
    _ key: some KeyspaceBytes, element: some KeyspaceBytes, rank: Int? = nil, numMatches: Int? = nil, len: Int? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] {
    try await run(
      .lpos(key, element: element, rank: rank, numMatches: numMatches, len: len), fileID: fileID, line: line)
  }

  /// Puts elements at the head of a list. This is the command `LPUSH`.
  @discardableResult public func lpush(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.lpush(key, elements: elements), fileID: fileID, line: line) }

  /// Puts elements at the head of a list, if it exists. This is the command `LPUSHX`.
  @discardableResult public func lpushx(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.lpushx(key, elements: elements), fileID: fileID, line: line) }

  /// Returns a part of a list. This is the command `LRANGE`.
  public func lrange(
    _ key: some KeyspaceBytes, start: Int, stop: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes] { try await run(.lrange(key, start: start, stop: stop), fileID: fileID, line: line) }

  /// Removes the elements that equal a value. This is the command `LREM`.
  @discardableResult public func lrem(
    _ key: some KeyspaceBytes, count: Int, element: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int { try await run(.lrem(key, count: count, element: element), fileID: fileID, line: line) }

  /// Replaces the element at an index. This is the command `LSET`.
  public func lset(
    _ key: some KeyspaceBytes, index: Int, element: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws { try await run(.lset(key, index: index, element: element), fileID: fileID, line: line) }

  /// Removes all but a part of a list. This is the command `LTRIM`.
  public func ltrim(
    _ key: some KeyspaceBytes, start: Int, stop: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws { try await run(.ltrim(key, start: start, stop: stop), fileID: fileID, line: line) }

  /// Takes elements from the tail of a list. This is the command `RPOP`.
  @discardableResult public func rpop(
    _ key: some KeyspaceBytes, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes] { try await run(.rpop(key, count: count), fileID: fileID, line: line) }

  /// Moves the last element of a list to the head of another. This is the command `RPOPLPUSH`.
  @discardableResult public func rpoplpush(
    source: some KeyspaceBytes, destination: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? {
    try await run(.rpoplpush(source: source, destination: destination), fileID: fileID, line: line)
  }

  /// Puts elements at the tail of a list. This is the command `RPUSH`.
  @discardableResult public func rpush(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.rpush(key, elements: elements), fileID: fileID, line: line) }

  /// Puts elements at the tail of a list, if it exists. This is the command `RPUSHX`.
  @discardableResult public func rpushx(
    _ key: some KeyspaceBytes, elements: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.rpushx(key, elements: elements), fileID: fileID, line: line) }
}
