public import Tern

extension KeyspaceReading where Self: ~Copyable {
  /// Decodes the first JSON value at `path`, which by default is the whole document. Returns `nil` if the key does not
  /// exist, or if a path that begins with `$` matches nothing.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", as type: Part.Type
  )
    throws(TernError) -> Part?
  {
    try run(.jsonGet(key, path: path, as: type))
  }

  /// Decodes all JSON values that match `path`. Returns an empty array if the key does not exist.
  ///
  /// - Throws: `notConvertible` or `newerVersion` if a value cannot be decoded; the command's error reply.
  public func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, allAs type: Part.Type
  )
    throws(TernError) -> [Part]
  {
    try run(.jsonGet(key, path: path, allAs: type))
  }

  /// Decodes the first JSON value at `path` in each of `keys`. Returns one element for each key, which is `nil` if the
  /// key has no such value.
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
  /// Encodes `value` as JSON and sets or adds it at `path`, which by default is the whole document. Returns false if
  /// nothing was set, for example because `condition` was not met.
  ///
  /// - Throws: `notEncodable` if a value cannot be encoded as JSON; the command's error reply.
  @discardableResult
  public func jsonSet(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable,
    condition: JSONSET.Condition? = nil
  )
    throws(TernError) -> Bool
  {
    try run(.jsonSet(key, path: path, value: value, condition: condition))
  }

  /// Merges the properties of `value` into the JSON objects at `path` (RFC 7396).
  ///
  /// - Throws: `notEncodable` if a value cannot be encoded as JSON; the command's error reply.
  public func jsonMerge(_ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable)
    throws(TernError)
  {
    try run(.jsonMerge(key, path: path, value: value))
  }

  /// Appends `values` to each JSON array at `path`, and returns the new length of each array.
  ///
  /// - Throws: `notEncodable` if a value cannot be encoded as JSON; the command's error reply.
  @discardableResult
  public func jsonArrappend(_ key: some KeyspaceBytes, path: some KeyspaceBytes, values: [some Encodable])
    throws(TernError) -> [Int?]
  {
    try run(.jsonArrappend(key, path: path, values: values))
  }
}
