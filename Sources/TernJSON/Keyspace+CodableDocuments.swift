public import Tern

extension KeyspaceReading where Self: ~Copyable {
  /// The first value at a path; by default the whole document. nil if there is no such key, or a path with `$` has no
  /// match.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", as type: Part.Type
  )
    throws(TernError) -> Part?
  {
    try run(.jsonGet(key, path: path, as: type))
  }

  /// All values at a path.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, allAs type: Part.Type
  )
    throws(TernError) -> [Part]
  {
    try run(.jsonGet(key, path: path, allAs: type))
  }

  /// For each key, the first value at a path, or nil.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonMget<Part: Decodable & SendableMetatype>(
    keys: [some KeyspaceBytes], path: some KeyspaceBytes = "$", as type: Part.Type
  )
    throws(TernError) -> [Part?]
  {
    try run(.jsonMget(keys: keys, path: path, as: type))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Sets or adds a value at a path; by default the whole document. Returns false if nothing was set.
  ///
  /// - Throws: `notEncodable`; the command's error reply.
  @discardableResult
  public func jsonSet(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable,
    condition: JSONSET.Condition? = nil
  )
    throws(TernError) -> Bool
  {
    try run(.jsonSet(key, path: path, value: value, condition: condition))
  }

  /// Merges the properties of a value into the objects at a path (RFC 7396).
  ///
  /// - Throws: `notEncodable`; the command's error reply.
  public func jsonMerge(_ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable)
    throws(TernError)
  {
    try run(.jsonMerge(key, path: path, value: value))
  }

  /// Appends values to the arrays at a path, and returns their new lengths.
  ///
  /// - Throws: `notEncodable`; the command's error reply.
  @discardableResult
  public func jsonArrappend(_ key: some KeyspaceBytes, path: some KeyspaceBytes, values: [some Encodable])
    throws(TernError) -> [Int?]
  {
    try run(.jsonArrappend(key, path: path, values: values))
  }
}

extension KeyspaceLeading {
  /// The first value at a path; by default the whole document. nil if there is no such key, or a path with `$` has no
  /// match.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", as type: Part.Type
  )
    async throws -> Part?
  {
    try await run(.jsonGet(key, path: path, as: type))
  }

  /// All values at a path.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, allAs type: Part.Type
  )
    async throws -> [Part]
  {
    try await run(.jsonGet(key, path: path, allAs: type))
  }

  /// For each key, the first value at a path, or nil.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonMget<Part: Decodable & SendableMetatype>(
    keys: [some KeyspaceBytes], path: some KeyspaceBytes = "$", as type: Part.Type
  )
    async throws -> [Part?]
  {
    try await run(.jsonMget(keys: keys, path: path, as: type))
  }

  /// Sets or adds a value at a path; by default the whole document. Returns false if nothing was set.
  ///
  /// - Throws: `notEncodable`; the command's error reply.
  @discardableResult
  public func jsonSet(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable,
    condition: JSONSET.Condition? = nil
  )
    async throws -> Bool
  {
    try await run(.jsonSet(key, path: path, value: value, condition: condition))
  }

  /// Merges the properties of a value into the objects at a path (RFC 7396).
  ///
  /// - Throws: `notEncodable`; the command's error reply.
  public func jsonMerge(_ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable) async throws {
    try await run(.jsonMerge(key, path: path, value: value))
  }

  /// Appends values to the arrays at a path, and returns their new lengths.
  ///
  /// - Throws: `notEncodable`; the command's error reply.
  @discardableResult
  public func jsonArrappend(_ key: some KeyspaceBytes, path: some KeyspaceBytes, values: [some Encodable]) async throws
    -> [Int?]
  {
    try await run(.jsonArrappend(key, path: path, values: values))
  }
}
