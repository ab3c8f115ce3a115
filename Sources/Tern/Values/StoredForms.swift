// The two forms in which a single value is stored: as plain bytes under a name, or by the coder under a `Key`.

extension Bytes {
  /// These bytes as a `Value`.
  ///
  /// - Parameter key: the key that holds them, for the error
  package func converted<Value: KeyspaceValue>(at key: some KeyspaceBytes) throws(TernError) -> Value {
    guard let value: Value = self.as(Value.self) else { throw Search.notConvertible(Bytes(key), "\(Value.self)") }
    return value
  }

  /// Applies `change` to the plain value in `old`, and leaves the result in `value`. Returns the bytes to store, or nil
  /// to remove the key.
  static func updating<Value: KeyspaceValue>(
    _ old: Bytes?, at key: String, into value: inout Value?, _ change: (inout Value?) throws -> Void
  ) throws -> Bytes? {
    value = try old?.converted(at: key)
    try change(&value)
    return value.map { Bytes($0) }
  }
}

extension Key where Value: Decodable {
  func value(in bytes: Bytes?, coder: any ValueCoder) throws(TernError) -> Value? {
    guard let bytes else { return nil }
    guard let plainType else { return try coder.value(Value.self, in: bytes, at: name) }
    guard let plain: any KeyspaceValue = bytes.array.withUnsafeBytes({ plainType.init(keyspaceBytes: $0) }),
      let value: Value = plain as? Value
    else { throw Search.notConvertible(name, "\(Value.self)") }
    return value
  }
}

extension Key where Value: Encodable {
  func bytes(of value: Value?, coder: any ValueCoder) throws(TernError) -> Bytes? {
    guard let value, !removesKey(value) else { return nil }
    if let plain: Bytes = plainBytes(of: value) { return plain }
    return try coder.bytes(of: value)
  }
}

extension Key where Value: Codable {
  /// Applies `change` to the encoded value in `old`, and leaves the result in `value`. Returns the bytes to store, or
  /// nil to remove the key.
  func updating(
    _ old: Bytes?, into value: inout Value?, coder: any ValueCoder, _ change: (inout Value?) throws -> Void
  ) throws -> Bytes? {
    value = try self.value(in: old, coder: coder)
    try change(&value)
    guard let value, !removesKey(value) else { return nil }
    return try plainBytes(of: value) ?? coder.bytes(of: value, replacing: old, at: name)
  }
}

/// Under a name, generic code must store what the overloads for plain bytes store, also if its `Value` is optional.
extension Key {
  /// The type whose plain bytes are stored, or nil if the coder is used.
  fileprivate var plainType: (any KeyspaceValue.Type)? {
    guard isPlainName else { return nil }
    let stored: Any.Type = (Value.self as? any AnyOptional.Type)?.wrappedType ?? Value.self
    return stored as? any KeyspaceValue.Type
  }

  fileprivate func plainBytes(of value: Value) -> Bytes? {
    guard plainType != nil, let plain = value as? any KeyspaceValue else { return nil }
    return plain.withKeyspaceBytes { Bytes(keyspaceBytes: $0) }
  }

  fileprivate func removesKey(_ value: Value) -> Bool {
    isPlainName && Value.self is any AnyOptional.Type && (value as? any AnyOptional)?.isNil == true
  }
}

private protocol AnyOptional {
  static var wrappedType: Any.Type { get }
  var isNil: Bool { get }
}

extension Optional: AnyOptional {
  fileprivate static var wrappedType: Any.Type { Wrapped.self }
  fileprivate var isNil: Bool { self == nil }
}
