// Generated from the command table. To update it, run `swift run tern-generate`.

extension TernKeyspace {
  /// Runs a script. This is the command `EVAL`.
  @discardableResult public func eval(
    script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Reply { try await run(.eval(script: script, keys: keys, args: args), fileID: fileID, line: line) }

  /// Runs a script that only reads. This is the command `EVAL_RO`.
  public func evalRo(
    script: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Reply { try await run(.evalRo(script: script, keys: keys, args: args), fileID: fileID, line: line) }

  /// Runs a script that the server has, by its SHA1. This is the command `EVALSHA`.
  @discardableResult public func evalsha(
    sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Reply { try await run(.evalsha(sha1: sha1, keys: keys, args: args), fileID: fileID, line: line) }

  /// Runs a script that the server has and that only reads, by its SHA1. This is the command `EVALSHA_RO`.
  public func evalshaRo(
    sha1: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Reply { try await run(.evalshaRo(sha1: sha1, keys: keys, args: args), fileID: fileID, line: line) }

  /// Calls a function. This is the command `FCALL`.
  @discardableResult public func fcall(
    function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Reply {
    try await run(.fcall(function: function, keys: keys, args: args), fileID: fileID, line: line)
  }

  /// Calls a function that only reads. This is the command `FCALL_RO`.
  public func fcallRo(
    function: some KeyspaceBytes, keys: [Bytes] = [], args: [Bytes] = [], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Reply {
    try await run(.fcallRo(function: function, keys: keys, args: args), fileID: fileID, line: line)
  }

  /// Removes a library. This is the command `FUNCTION DELETE`.
  public func functionDelete(libraryName: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line)
    async throws
  { try await run(.functionDelete(libraryName: libraryName), fileID: fileID, line: line) }

  /// All libraries as bytes for `FUNCTION RESTORE`. This is the command `FUNCTION DUMP`.
  public func functionDump(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Bytes {
    try await run(.functionDump(), fileID: fileID, line: line)
  }

  /// Removes all libraries. This is the command `FUNCTION FLUSH`.
  public func functionFlush(
    flushType: FUNCTIONFLUSH.FlushType? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws { try await run(.functionFlush(flushType: flushType), fileID: fileID, line: line) }

  /// Lists the libraries. This is the command `FUNCTION LIST`.
  public func functionList(
    libraryNamePattern: Bytes? = nil, withcode: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [FunctionLibraryInfo] {
    try await run(.functionList(libraryNamePattern: libraryNamePattern, withcode: withcode), fileID: fileID, line: line)
  }

  /// Adds a library. This is the command `FUNCTION LOAD`.
  @discardableResult public func functionLoad(
    replace: Bool = false, functionCode: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes {
    try await run(.functionLoad(replace: replace, functionCode: functionCode), fileID: fileID, line: line)
  }

  /// Adds the libraries of a dump. This is the command `FUNCTION RESTORE`.
  public func functionRestore(
    serializedValue: some KeyspaceBytes, policy: FUNCTIONRESTORE.Policy? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    try await run(.functionRestore(serializedValue: serializedValue, policy: policy), fileID: fileID, line: line)
  }

  /// Says which scripts the server has. This is the command `SCRIPT EXISTS`.
  public func scriptExists(sha1s: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Int]
  { try await run(.scriptExists(sha1s: sha1s), fileID: fileID, line: line) }

  /// Forgets all scripts. This is the command `SCRIPT FLUSH`.
  public func scriptFlush(flushType: SCRIPTFLUSH.FlushType? = nil, fileID: StaticString = #fileID, line: UInt = #line)
    async throws
  { try await run(.scriptFlush(flushType: flushType), fileID: fileID, line: line) }

  /// Keeps a script under its SHA1. This is the command `SCRIPT LOAD`.
  public func scriptLoad(script: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Bytes
  { try await run(.scriptLoad(script: script), fileID: fileID, line: line) }

  /// The text of a script that the server has, by its SHA1. This is the command `SCRIPT SHOW`.
  public func scriptShow(sha1: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Bytes
  { try await run(.scriptShow(sha1: sha1), fileID: fileID, line: line) }
}
