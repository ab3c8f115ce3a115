// Generated from the command table. To update it, run `swift run tern-generate`.

public import Tern

extension KeyspaceReading where Self: ~Copyable {
  /// Finds a JSON value in the arrays at a path.
  ///
  /// This is the command `JSON.ARRINDEX`, available since Redis's module ReJSON 1.0.0. Complexity: O(N) in the searched
  /// elements.
  public func jsonArrindex(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, jsonScalar: some KeyspaceBytes, start: Int = 0, end: Int? = nil
  ) throws(TernError) -> [Int?] {
    try run(.jsonArrindex(key, path: path, jsonScalar: jsonScalar, start: start, end: end))
  }

  /// Returns the lengths of the arrays at a path.
  ///
  /// This is the command `JSON.ARRLEN`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N) for each
  /// match, with N siblings.
  public func jsonArrlen(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") throws(TernError) -> [Int?] {
    try run(.jsonArrlen(key, path: path))
  }

  /// With MEMORY, estimates the bytes of the JSON values at a path.
  ///
  /// This is the command `JSON.DEBUG`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N) for each
  /// match, with N siblings.
  public func jsonDebug(subcommandArguments: [some KeyspaceBytes]) throws(TernError) -> Reply {
    try run(.jsonDebug(subcommandArguments: subcommandArguments))
  }

  /// Returns the values at paths as JSON text.
  ///
  /// This is the command `JSON.GET`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  public func jsonGet(
    _ key: some KeyspaceBytes, indent: Bytes? = nil, newline: Bytes? = nil, space: Bytes? = nil, paths: [Bytes] = []
  ) throws(TernError) -> Bytes? { try run(.jsonGet(key, indent: indent, newline: newline, space: space, paths: paths)) }

  /// Returns the values at a path in several keys as JSON text.
  ///
  /// This is the command `JSON.MGET`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  public func jsonMget(keys: [some KeyspaceBytes], path: some KeyspaceBytes) throws(TernError) -> [Bytes?] {
    try run(.jsonMget(keys: keys, path: path))
  }

  /// Returns the names in the objects at a path.
  ///
  /// This is the command `JSON.OBJKEYS`, available since Redis's module ReJSON 1.0.0. Complexity: O(N) in the names.
  public func jsonObjkeys(_ key: some KeyspaceBytes, path: Bytes? = nil) throws(TernError) -> [[String]?] {
    try run(.jsonObjkeys(key, path: path))
  }

  /// Counts the members of the objects at a path.
  ///
  /// This is the command `JSON.OBJLEN`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N) for each
  /// match, with N siblings.
  public func jsonObjlen(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") throws(TernError) -> [Int?] {
    try run(.jsonObjlen(key, path: path))
  }

  /// Returns the JSON values at a path as nested replies.
  ///
  /// This is the command `JSON.RESP`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N + M) for each
  /// match, with N siblings and a value of size M.
  public func jsonResp(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") throws(TernError) -> Reply {
    try run(.jsonResp(key, path: path))
  }

  /// Returns the lengths in bytes of the strings at a path.
  ///
  /// This is the command `JSON.STRLEN`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N) for each
  /// match, with N siblings.
  public func jsonStrlen(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") throws(TernError) -> [Int?] {
    try run(.jsonStrlen(key, path: path))
  }

  /// Returns the types of the JSON values at a path.
  ///
  /// This is the command `JSON.TYPE`, available since Redis's module ReJSON 1.0.0. Complexity: O(log N) for each match,
  /// with N siblings.
  public func jsonType(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") throws(TernError) -> [String] {
    try run(.jsonType(key, path: path))
  }
}

extension KeyspaceCommand {
  /// Finds a JSON value in the arrays at a path. This is the command `JSON.ARRINDEX`.
  public static func jsonArrindex(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, jsonScalar: some KeyspaceBytes, start: Int = 0, end: Int? = nil
  ) -> Self where Value == [Int?] {
    Self(.init("JSON.ARRINDEX").value(key).value(path).value(jsonScalar).value(start).part(end)) {
      try $0.asJSONIntegers()
    }
  }
  /// Returns the lengths of the arrays at a path. This is the command `JSON.ARRLEN`.
  public static func jsonArrlen(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") -> Self
  where Value == [Int?] { Self(.init("JSON.ARRLEN").value(key).value(path)) { try $0.asJSONIntegers() } }
  /// With MEMORY, estimates the bytes of the JSON values at a path. This is the command `JSON.DEBUG`.
  public static func jsonDebug(subcommandArguments: [some KeyspaceBytes]) -> Self where Value == Reply {
    Self(.init("JSON.DEBUG").values(subcommandArguments)) { $0 }
  }
  /// Returns the values at paths as JSON text. This is the command `JSON.GET`.
  public static func jsonGet(
    _ key: some KeyspaceBytes, indent: Bytes? = nil, newline: Bytes? = nil, space: Bytes? = nil, paths: [Bytes] = []
  ) -> Self where Value == Bytes? {
    Self(
      .init("JSON.GET").value(key).part(indent, after: "INDENT").part(newline, after: "NEWLINE").part(
        space, after: "SPACE"
      ).parts(paths)
    ) { try $0.asOptionalBytes() }
  }
  /// Returns the values at a path in several keys as JSON text. This is the command `JSON.MGET`.
  public static func jsonMget(keys: [some KeyspaceBytes], path: some KeyspaceBytes) -> Self where Value == [Bytes?] {
    Self(.init("JSON.MGET").values(keys).value(path)) { try $0.asOptionalBytesArray() }
  }
  /// Returns the names in the objects at a path. This is the command `JSON.OBJKEYS`.
  public static func jsonObjkeys(_ key: some KeyspaceBytes, path: Bytes? = nil) -> Self where Value == [[String]?] {
    Self(.init("JSON.OBJKEYS").value(key).part(path)) { try $0.asJSONNames(at: path) }
  }
  /// Counts the members of the objects at a path. This is the command `JSON.OBJLEN`.
  public static func jsonObjlen(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") -> Self
  where Value == [Int?] { Self(.init("JSON.OBJLEN").value(key).value(path)) { try $0.asJSONIntegers() } }
  /// Returns the JSON values at a path as nested replies. This is the command `JSON.RESP`.
  public static func jsonResp(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") -> Self where Value == Reply {
    Self(.init("JSON.RESP").value(key).value(path)) { $0 }
  }
  /// Returns the lengths in bytes of the strings at a path. This is the command `JSON.STRLEN`.
  public static func jsonStrlen(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") -> Self
  where Value == [Int?] { Self(.init("JSON.STRLEN").value(key).value(path)) { try $0.asJSONIntegers() } }
  /// Returns the types of the JSON values at a path. This is the command `JSON.TYPE`.
  public static func jsonType(_ key: some KeyspaceBytes, path: some KeyspaceBytes = ".") -> Self
  where Value == [String] { Self(.init("JSON.TYPE").value(key).value(path)) { try $0.asJSONTypes() } }
}

extension TernKeyspace {
  /// Finds a JSON value in the arrays at a path. This is the command `JSON.ARRINDEX`.
  public func jsonArrindex(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, jsonScalar: some KeyspaceBytes, start: Int = 0,
    end: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int?] {
    try await run(
      .jsonArrindex(key, path: path, jsonScalar: jsonScalar, start: start, end: end), fileID: fileID, line: line)
  }

  /// Returns the lengths of the arrays at a path. This is the command `JSON.ARRLEN`.
  public func jsonArrlen(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int?] { try await run(.jsonArrlen(key, path: path), fileID: fileID, line: line) }

  /// With MEMORY, estimates the bytes of the JSON values at a path. This is the command `JSON.DEBUG`.
  public func jsonDebug(subcommandArguments: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line)
    async throws -> Reply
  { try await run(.jsonDebug(subcommandArguments: subcommandArguments), fileID: fileID, line: line) }

  /// Returns the values at paths as JSON text. This is the command `JSON.GET`.
  public func jsonGet(
    _ key: some KeyspaceBytes, indent: Bytes? = nil, newline: Bytes? = nil, space: Bytes? = nil, paths: [Bytes] = [],
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bytes? {
    try await run(
      .jsonGet(key, indent: indent, newline: newline, space: space, paths: paths), fileID: fileID, line: line)
  }

  /// Returns the values at a path in several keys as JSON text. This is the command `JSON.MGET`.
  public func jsonMget(
    keys: [some KeyspaceBytes], path: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Bytes?] { try await run(.jsonMget(keys: keys, path: path), fileID: fileID, line: line) }

  /// Returns the names in the objects at a path. This is the command `JSON.OBJKEYS`.
  public func jsonObjkeys(
    _ key: some KeyspaceBytes, path: Bytes? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [[String]?] { try await run(.jsonObjkeys(key, path: path), fileID: fileID, line: line) }

  /// Counts the members of the objects at a path. This is the command `JSON.OBJLEN`.
  public func jsonObjlen(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int?] { try await run(.jsonObjlen(key, path: path), fileID: fileID, line: line) }

  /// Returns the JSON values at a path as nested replies. This is the command `JSON.RESP`.
  public func jsonResp(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Reply { try await run(.jsonResp(key, path: path), fileID: fileID, line: line) }

  /// Returns the lengths in bytes of the strings at a path. This is the command `JSON.STRLEN`.
  public func jsonStrlen(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int?] { try await run(.jsonStrlen(key, path: path), fileID: fileID, line: line) }

  /// Returns the types of the JSON values at a path. This is the command `JSON.TYPE`.
  public func jsonType(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = ".", fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [String] { try await run(.jsonType(key, path: path), fileID: fileID, line: line) }
}
