// The calls for single values exist three times: here for synchronous code, on `TernKeyspace`, and on
// `KeyspaceCommand` for pipelines. All three have the same overloads, so that a call means the same everywhere:
//
// - A `Key` uses the coder.
// - A `String` uses plain bytes if the value has them, and otherwise the coder. The overload for plain bytes has both
//   constraints, which makes it the more specific one. A string literal could also become a `Key`, but Swift prefers
//   `String` for it.
// - Any other name uses plain bytes. A `Key` is such a name, too, so these overloads are disfavored.

extension KeyspaceReading where Self: ~Copyable {
  /// Returns the string at `key` as a `Value`, or nil if the key does not exist. O(1).
  ///
  /// - Throws: ``TernError/Code/wrongType`` if the key holds another kind of value; ``TernError/Code/notConvertible``
  ///   if its bytes cannot be read as `Value`.
  @inlinable
  public func get<Value: KeyspaceValue & Decodable>(_ key: String, as type: Value.Type = Value.self) throws(TernError)
    -> Value?
  {
    try _string(at: key, as: type)
  }

  /// Returns the string at a key whose name is not a `String`, or nil if the key does not exist.
  @inlinable @_disfavoredOverload
  public func get<Value: KeyspaceValue>(
    _ key: some KeyspaceBytes, as type: Value.Type = Value.self
  ) throws(TernError) -> Value? {
    try _string(at: key, as: type)
  }

  /// Returns the decoded value at `key`, or nil if the key does not exist.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the coder cannot read it; ``TernError/Code/wrongType``.
  public func get<Value: Decodable>(_ key: Key<Value>, as type: Value.Type = Value.self) throws(TernError) -> Value? {
    try key.value(in: try _string(at: key.name, as: Bytes.self), coder: coder)
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Sets `key` to `value`, whatever it held, or removes it for nil. Without `expiresIn`, the key does not expire. The
  /// lifetime is measured in whole milliseconds. O(1).
  ///
  /// - Throws: ``TernError/Code/other`` if `expiresIn` is not positive.
  @inlinable
  public func set<Value: KeyspaceBytes & Encodable>(
    _ key: String, _ value: Value?, expiresIn lifetime: Duration? = nil
  ) throws(TernError) {
    if let value { try _setString(value, at: key, expiresIn: lifetime) } else { try delete(key) }
  }

  /// Sets a key whose name is not a `String` to `value`, or removes it for nil.
  @inlinable @_disfavoredOverload
  public func set<Value: KeyspaceBytes>(
    _ key: some KeyspaceBytes, _ value: Value?, expiresIn lifetime: Duration? = nil
  ) throws(TernError) {
    if let value { try _setString(value, at: key, expiresIn: lifetime) } else { try delete(key) }
  }

  /// Sets `key` to the encoded `value`, or removes it for nil. Without `expiresIn`, the key does not expire.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public func set<Value: Encodable>(
    _ key: Key<Value>, _ value: Value?, expiresIn lifetime: Duration? = nil
  ) throws(TernError) {
    try set(key.name, try key.bytes(of: value, coder: coder), expiresIn: lifetime)
  }

  /// Returns the string at `key` as a `Value`, or nil if there is none, and makes the key expire after `lifetime`.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if its bytes cannot be read as `Value`.
  public func get<Value: KeyspaceValue & Decodable>(
    _ key: String, as type: Value.Type = Value.self, expiresIn lifetime: Duration
  ) throws(TernError) -> Value? {
    try run(.bytes(at: key, expiresIn: lifetime))?.converted(at: key)
  }

  /// Returns the decoded value at `key`, or nil if there is none, and makes the key expire after `lifetime`.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the coder cannot read it.
  public func get<Value: Decodable>(
    _ key: Key<Value>, as type: Value.Type = Value.self, expiresIn lifetime: Duration
  ) throws(TernError) -> Value? {
    try key.value(in: try run(.bytes(at: key, expiresIn: lifetime)), coder: coder)
  }

  /// Reads, changes and writes the string at `key` in one step. If `change` leaves nil, the key is removed. The key
  /// keeps its lifetime. Returns the new value.
  ///
  /// - Throws: errors of `change` and of `get`. The value is unchanged after an error.
  @discardableResult
  public func update<Value: KeyspaceValue & Codable>(_ key: String, _ change: (inout Value?) throws -> Void) throws
    -> Value?
  {
    var value: Value?
    try _updateString(at: Bytes(key)) { try Bytes.updating($0, at: key, into: &value, change) }
    return value
  }

  /// Reads, changes and writes the encoded value at `key` in one step. If `change` leaves nil, the key is removed. The
  /// key keeps its lifetime, and stored fields that `Value` does not know survive (<doc:Evolving>). Returns the new
  /// value.
  ///
  /// - Throws: errors of `change` and of `get`. The value is unchanged after an error.
  @discardableResult
  public func update<Value: Codable>(_ key: Key<Value>, _ change: (inout Value?) throws -> Void) throws -> Value? {
    var value: Value?
    let coder: any ValueCoder = coder
    try _updateString(at: key.name) { try key.updating($0, into: &value, coder: coder, change) }
    return value
  }
}

// MARK: a name with a value that has no plain bytes

extension KeyspaceReading where Self: ~Copyable {
  /// Returns the decoded value at the key with this name, or nil if the key does not exist.
  public func get<Value: Decodable>(_ key: String, as type: Value.Type = Value.self) throws(TernError) -> Value? {
    try get(Key<Value>(plainName: key))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Sets the key with this name to the encoded `value`, or removes it for nil.
  public func set<Value: Encodable>(
    _ key: String, _ value: Value?, expiresIn lifetime: Duration? = nil
  ) throws(TernError) {
    try set(Key<Value>(plainName: key), value, expiresIn: lifetime)
  }

  /// Returns the decoded value at the key with this name, and makes the key expire after `lifetime`.
  public func get<Value: Decodable>(
    _ key: String, as type: Value.Type = Value.self, expiresIn lifetime: Duration
  ) throws(TernError) -> Value? {
    try get(Key<Value>(plainName: key), expiresIn: lifetime)
  }

  /// Reads, changes and writes the encoded value at the key with this name, in one step.
  @discardableResult
  public func update<Value: Codable>(_ key: String, _ change: (inout Value?) throws -> Void) throws -> Value? {
    try update(Key<Value>(plainName: key), change)
  }
}
