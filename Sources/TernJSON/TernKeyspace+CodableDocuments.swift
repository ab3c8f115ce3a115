public import Tern

extension TernKeyspace {
  /// The first value at a path; by default the whole document. nil if the key is missing, or a `$` path has no match.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", as type: Part.Type, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Part? {
    try await run(.jsonGet(key, path: path, as: type), fileID: fileID, line: line)
  }

  /// All values at a path.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, allAs type: Part.Type, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Part] {
    try await run(.jsonGet(key, path: path, allAs: type), fileID: fileID, line: line)
  }

  /// For each key, the first value at a path, or nil.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonMget<Part: Decodable & SendableMetatype>(
    keys: [some KeyspaceBytes], path: some KeyspaceBytes = "$", as type: Part.Type, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Part?] {
    try await run(.jsonMget(keys: keys, path: path, as: type), fileID: fileID, line: line)
  }

  /// Sets or adds a value at a path; by default the whole document. Returns false if nothing was set.
  ///
  /// - Throws: `notEncodable`; the command's error reply.
  @discardableResult
  public func jsonSet(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable,
    condition: JSONSET.Condition? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Bool {
    try await run(.jsonSet(key, path: path, value: value, condition: condition), fileID: fileID, line: line)
  }

  /// Merges the properties of a value into the objects at a path (RFC 7396).
  ///
  /// - Throws: `notEncodable`; the command's error reply.
  public func jsonMerge(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws {
    try await run(.jsonMerge(key, path: path, value: value), fileID: fileID, line: line)
  }

  /// Appends values to the arrays at a path, and returns their new lengths.
  ///
  /// - Throws: `notEncodable`; the command's error reply.
  @discardableResult
  public func jsonArrappend(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, values: [some Encodable], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Int?] {
    try await run(.jsonArrappend(key, path: path, values: values), fileID: fileID, line: line)
  }
}
