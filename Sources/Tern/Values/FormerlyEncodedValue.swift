/// A `Codable` type that was not a ``KeyspaceValue`` in earlier releases, such as `Data`.
///
/// A string literal is also a ``Key``, so `set("a", data)` used to store JSON, and `let data: Data? = get("a")` decoded
/// it. Both now mean plain bytes. The overloads in this file keep such a `get` from returning stored JSON as the value.
public protocol _FormerlyEncodedValue: KeyspaceValue, Decodable {}

extension _FormerlyEncodedValue {
  fileprivate init(encodedOrPlain bytes: Bytes, at key: String, coder: any ValueCoder) throws(TernError) {
    if let decoded: Self = try? coder.decode(Self.self, from: bytes.array) {
      self = decoded
    } else {
      self = try bytes.converted(at: key)
    }
  }
}

extension Node {
  @_documentation(visibility: internal)
  @available(*, deprecated, message: "pass as: for plain bytes, or use a Key<Value> for encoded values")
  public func get<Value: _FormerlyEncodedValue>(_ key: String) throws(TernError) -> Value? {
    guard let bytes: Bytes = try get(key, as: Bytes.self) else { return nil }
    return try Value(encodedOrPlain: bytes, at: key, coder: coder)
  }
}

extension Reader {
  @_documentation(visibility: internal)
  @available(*, deprecated, message: "pass as: for plain bytes, or use a Key<Value> for encoded values")
  public borrowing func get<Value: _FormerlyEncodedValue>(_ key: String) throws(TernError) -> Value? {
    guard let bytes: Bytes = try get(key, as: Bytes.self) else { return nil }
    return try Value(encodedOrPlain: bytes, at: key, coder: coder)
  }
}

extension Writer {
  @_documentation(visibility: internal)
  @available(*, deprecated, message: "pass as: for plain bytes, or use a Key<Value> for encoded values")
  public borrowing func get<Value: _FormerlyEncodedValue>(_ key: String) throws(TernError) -> Value? {
    guard let bytes: Bytes = try get(key, as: Bytes.self) else { return nil }
    return try Value(encodedOrPlain: bytes, at: key, coder: coder)
  }
}

extension Snapshot {
  @_documentation(visibility: internal)
  @available(*, deprecated, message: "pass as: for plain bytes, or use a Key<Value> for encoded values")
  public func get<Value: _FormerlyEncodedValue>(_ key: String) throws -> Value? {
    guard let bytes: Bytes = try get(key, as: Bytes.self) else { return nil }
    return try Value(encodedOrPlain: bytes, at: key, coder: coder)
  }
}

extension KeyspaceReading where Self: ~Copyable {
  @_documentation(visibility: internal)
  @available(*, deprecated, message: "pass as: for plain bytes, or use a Key<Value> for encoded values")
  public func get<Value: _FormerlyEncodedValue>(_ key: String) throws(TernError) -> Value? {
    guard let bytes: Bytes = try get(key, as: Bytes.self) else { return nil }
    return try Value(encodedOrPlain: bytes, at: key, coder: coder)
  }
}

extension KeyspaceLeading {
  @_documentation(visibility: internal)
  @available(*, deprecated, message: "pass as: for plain bytes, or use a Key<Value> for encoded values")
  public func get<Value: _FormerlyEncodedValue>(_ key: String) async throws -> Value? {
    guard let bytes: Bytes = try await get(key, as: Bytes.self) else { return nil }
    return try Value(encodedOrPlain: bytes, at: key, coder: coder)
  }
}
