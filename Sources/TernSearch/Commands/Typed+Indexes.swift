// Generated from the command table. To update it, run `swift run tern-generate`.

public import Tern

extension KeyspaceReading where Self: ~Copyable {
  /// Lists the indexes.
  ///
  /// This is the command `FT._LIST`, available since Redis's module search 1.0.0. Complexity: O(N) in the indexes.
  public func ftList() throws(TernError) -> [Bytes] { try run(.ftList()) }

  /// Removes a cursor.
  ///
  /// This is the command `FT.CURSOR DEL`, available since Redis's module search 1.0.0. Complexity: O(1).
  public func ftCursorDel(index: some KeyspaceBytes, cursorId: Int) throws(TernError) {
    try run(.ftCursorDel(index: index, cursorId: cursorId))
  }

  /// Returns the next rows of a cursor.
  ///
  /// This is the command `FT.CURSOR READ`, available since Redis's module search 1.0.0. Complexity: O(N) in the rows.
  public func ftCursorRead(index: some KeyspaceBytes, cursorId: Int, count: Int? = nil) throws(TernError)
    -> AggregateRows
  { try run(.ftCursorRead(index: index, cursorId: cursorId, count: count)) }

  /// Shows how a query is understood.
  ///
  /// This is the command `FT.EXPLAIN`, available since Redis's module search 1.0.0. Complexity: O(1).
  public func ftExplain(index: some KeyspaceBytes, query: some KeyspaceBytes, options: [Bytes] = []) throws(TernError)
    -> Bytes
  { try run(.ftExplain(index: index, query: query, options: options)) }

  /// Describes an index.
  ///
  /// This is the command `FT.INFO`, available since Redis's module search 1.0.0. Complexity: O(1).
  public func ftInfo(indexName: some KeyspaceBytes) throws(TernError) -> SearchIndexInfo {
    try run(.ftInfo(indexName: indexName))
  }

  /// Lists the tags of a field.
  ///
  /// This is the command `FT.TAGVALS`, available since Redis's module search 1.0.0. Complexity: O(N) in the tags.
  public func ftTagvals(index: some KeyspaceBytes, fieldName: some KeyspaceBytes) throws(TernError) -> [Bytes] {
    try run(.ftTagvals(index: index, fieldName: fieldName))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Gives an index another name.
  ///
  /// This is the command `FT.ALIASADD`, available since Redis's module search 1.0.0. Complexity: O(1).
  public func ftAliasadd(alias: some KeyspaceBytes, index: some KeyspaceBytes) throws(TernError) {
    try run(.ftAliasadd(alias: alias, index: index))
  }

  /// Removes an alias.
  ///
  /// This is the command `FT.ALIASDEL`, available since Redis's module search 1.0.0. Complexity: O(1).
  public func ftAliasdel(alias: some KeyspaceBytes) throws(TernError) { try run(.ftAliasdel(alias: alias)) }

  /// Makes an alias refer to an index.
  ///
  /// This is the command `FT.ALIASUPDATE`, available since Redis's module search 1.0.0. Complexity: O(1).
  public func ftAliasupdate(alias: some KeyspaceBytes, index: some KeyspaceBytes) throws(TernError) {
    try run(.ftAliasupdate(alias: alias, index: index))
  }

  /// Removes an index, and with DD its documents.
  ///
  /// This is the command `FT.DROPINDEX`, available since Redis's module search 1.0.0. Complexity: O(1), or O(N) in the
  /// deleted documents.
  public func ftDropindex(indexName: some KeyspaceBytes, dd: Bool = false) throws(TernError) {
    try run(.ftDropindex(indexName: indexName, dd: dd))
  }
}

extension KeyspaceCommand {
  /// Lists the indexes. This is the command `FT._LIST`.
  public static func ftList() -> Self where Value == [Bytes] { Self(.init("FT._LIST")) { try $0.asBytesArray() } }
  /// Gives an index another name. This is the command `FT.ALIASADD`.
  public static func ftAliasadd(alias: some KeyspaceBytes, index: some KeyspaceBytes) -> Self where Value == Void {
    Self(.init("FT.ALIASADD").value(alias).value(index)) { _ in }
  }
  /// Removes an alias. This is the command `FT.ALIASDEL`.
  public static func ftAliasdel(alias: some KeyspaceBytes) -> Self where Value == Void {
    Self(.init("FT.ALIASDEL").value(alias)) { _ in }
  }
  /// Makes an alias refer to an index. This is the command `FT.ALIASUPDATE`.
  public static func ftAliasupdate(alias: some KeyspaceBytes, index: some KeyspaceBytes) -> Self where Value == Void {
    Self(.init("FT.ALIASUPDATE").value(alias).value(index)) { _ in }
  }
  /// Removes a cursor. This is the command `FT.CURSOR DEL`.
  public static func ftCursorDel(index: some KeyspaceBytes, cursorId: Int) -> Self where Value == Void {
    Self(.init("FT.CURSOR").word("DEL").value(index).value(cursorId)) { _ in }
  }
  /// Returns the next rows of a cursor. This is the command `FT.CURSOR READ`.
  public static func ftCursorRead(index: some KeyspaceBytes, cursorId: Int, count: Int? = nil) -> Self
  where Value == AggregateRows {
    Self(.init("FT.CURSOR").word("READ").value(index).value(cursorId).part(count, after: "COUNT")) {
      try $0.asAggregateRows(hasCursor: true)
    }
  }
  /// Removes an index, and with DD its documents. This is the command `FT.DROPINDEX`.
  public static func ftDropindex(indexName: some KeyspaceBytes, dd: Bool = false) -> Self where Value == Void {
    Self(.init("FT.DROPINDEX").value(indexName).word("DD", if: dd)) { _ in }
  }
  /// Shows how a query is understood. This is the command `FT.EXPLAIN`.
  public static func ftExplain(index: some KeyspaceBytes, query: some KeyspaceBytes, options: [Bytes] = []) -> Self
  where Value == Bytes { Self(.init("FT.EXPLAIN").value(index).value(query).parts(options)) { try $0.asBytes() } }
  /// Describes an index. This is the command `FT.INFO`.
  public static func ftInfo(indexName: some KeyspaceBytes) -> Self where Value == SearchIndexInfo {
    Self(.init("FT.INFO").value(indexName)) { try $0.asSearchIndexInfo() }
  }
  /// Lists the tags of a field. This is the command `FT.TAGVALS`.
  public static func ftTagvals(index: some KeyspaceBytes, fieldName: some KeyspaceBytes) -> Self
  where Value == [Bytes] { Self(.init("FT.TAGVALS").value(index).value(fieldName)) { try $0.asBytesArray() } }
}

extension TernKeyspace {
  /// Lists the indexes. This is the command `FT._LIST`.
  public func ftList(fileID: StaticString = #fileID, line: UInt = #line) async throws -> [Bytes] {
    try await run(.ftList(), fileID: fileID, line: line)
  }

  /// Gives an index another name. This is the command `FT.ALIASADD`.
  public func ftAliasadd(
    alias: some KeyspaceBytes, index: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws { try await run(.ftAliasadd(alias: alias, index: index), fileID: fileID, line: line) }

  /// Removes an alias. This is the command `FT.ALIASDEL`.
  public func ftAliasdel(alias: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws {
    try await run(.ftAliasdel(alias: alias), fileID: fileID, line: line)
  }

  /// Makes an alias refer to an index. This is the command `FT.ALIASUPDATE`.
  public func ftAliasupdate(
    alias: some KeyspaceBytes, index: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws { try await run(.ftAliasupdate(alias: alias, index: index), fileID: fileID, line: line) }

  /// Removes a cursor. This is the command `FT.CURSOR DEL`.
  public func ftCursorDel(index: some KeyspaceBytes, cursorId: Int, fileID: StaticString = #fileID, line: UInt = #line)
    async throws
  { try await run(.ftCursorDel(index: index, cursorId: cursorId), fileID: fileID, line: line) }

  /// Returns the next rows of a cursor. This is the command `FT.CURSOR READ`.
  public func ftCursorRead(
    index: some KeyspaceBytes, cursorId: Int, count: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> AggregateRows {
    try await run(.ftCursorRead(index: index, cursorId: cursorId, count: count), fileID: fileID, line: line)
  }

  /// Removes an index, and with DD its documents. This is the command `FT.DROPINDEX`.
  public func ftDropindex(
    indexName: some KeyspaceBytes, dd: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws { try await run(.ftDropindex(indexName: indexName, dd: dd), fileID: fileID, line: line) }

  /// Shows how a query is understood. This is the command `FT.EXPLAIN`.
  public func ftExplain(
    index: some KeyspaceBytes, query: some KeyspaceBytes, options: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Bytes {
    try await run(.ftExplain(index: index, query: query, options: options), fileID: fileID, line: line)
  }

  /// Describes an index. This is the command `FT.INFO`.
  public func ftInfo(indexName: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> SearchIndexInfo
  { try await run(.ftInfo(indexName: indexName), fileID: fileID, line: line) }

  /// Lists the tags of a field. This is the command `FT.TAGVALS`.
  public func ftTagvals(
    index: some KeyspaceBytes, fieldName: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes] {
    try await run(.ftTagvals(index: index, fieldName: fieldName), fileID: fileID, line: line)
  }
}
