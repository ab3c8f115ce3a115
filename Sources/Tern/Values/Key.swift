/// A key with the type of its value: `let key: Key<Session> = "session:\(id)"`. The node's ``ValueCoder`` encodes the
/// values.
///
/// With the default coder, a plain command such as `GET` returns the value as JSON text. In that text, a `UUID` is
/// enclosed in quotes, and `Data` is encoded as base64.
public struct Key<Value>: Hashable, Sendable, KeyspaceBytes, ExpressibleByStringInterpolation, CustomStringConvertible {
  /// The key's bytes.
  public var name: Bytes

  /// Creates a key whose name is the bytes of `name`.
  @inlinable
  public init(_ name: some KeyspaceBytes) { self.name = Bytes(name) }
  /// Creates a key whose name is the UTF-8 of a string literal.
  public init(stringLiteral value: String) { name = Bytes(value) }

  /// The key's name as text, with the escapes that ``Bytes`` uses for unprintable bytes.
  public var description: String { name.description }

  /// Calls `body` with the bytes of the key's name, which are valid only during the call.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try name.withKeyspaceBytes(body)
  }
}

/// The common prefix of keys in one part of a program: `let sessions = Namespace("shop", "session")`, then
/// `sessions.key(id, holding: Session.self)`.
public struct Namespace: Hashable, Sendable {
  /// The prefix of all keys in this namespace, including its final colon: `shop:session:`.
  public let prefix: Bytes
  private let escapes: Bool

  /// A namespace with these names, the outermost first. A colon in a name is one more separator:
  /// `Namespace("user", "1")["2"]` and `Namespace("user")["1:2"]` are the same key. If names come from users, use
  /// ``init(escaping:)``.
  public init(_ names: String...) { self.init(names, escapes: false) }

  /// A namespace whose keys never collide with those of another: a colon within a name is written as `%3A`, and a
  /// percent sign as `%25`. Names without either give the same keys as ``init(_:)``, so stored data stays readable.
  public init(escaping names: String...) { self.init(names, escapes: true) }

  private init(_ names: [String], escapes: Bool) {
    self.init(prefix: [], escapes: escapes)
    self = names.reduce(self) { $0.namespace($1) }
  }
  private init(prefix: [UInt8], escapes: Bool) {
    self.prefix = Bytes(prefix)
    self.escapes = escapes
  }

  private func name(_ name: some KeyspaceBytes) -> [UInt8] {
    let name = Bytes(name).array
    guard escapes else { return prefix.array + name }
    return name.reduce(into: prefix.array) { all, byte in
      switch byte {
      case UInt8(ascii: ":"): all += Array("%3A".utf8)
      case UInt8(ascii: "%"): all += Array("%25".utf8)
      default: all.append(byte)
      }
    }
  }

  /// A namespace within this one.
  public func namespace(_ name: String) -> Namespace {
    Namespace(prefix: self.name(name) + [UInt8(ascii: ":")], escapes: escapes)
  }

  /// A namespace within this one whose keys share a slot of a Valkey or Redis Cluster, and so can be used together
  /// there (<doc:OnRedisCluster>): `Namespace("cart").tagged("user:7")["items"]` is `cart:{user:7}:items`.
  ///
  /// - Parameter tag: stands for what belongs together, such as a user. It must not be empty. In a key with several
  ///   tags, only the first tag decides the slot.
  public func tagged(_ tag: some KeyspaceBytes) -> Namespace {
    let open = Namespace(prefix: prefix.array + [UInt8(ascii: "{")], escapes: escapes)
    return Namespace(prefix: open.name(tag) + Array("}:".utf8), escapes: escapes)
  }

  /// A key of this namespace, with the type of its value.
  public func key<Value>(_ name: some KeyspaceBytes, holding type: Value.Type = Value.self) -> Key<Value> {
    Key(Bytes(self.name(name)))
  }

  /// A key of this namespace, for values that are not `Codable`.
  public subscript(name: some KeyspaceBytes) -> Bytes { Bytes(self.name(name)) }

  /// A pattern for all keys of this namespace. Special characters in its names are escaped.
  public var pattern: Bytes {
    let special = Array("*?[]^\\-".utf8)
    return Bytes(prefix.array.flatMap { special.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] } + [UInt8(ascii: "*")])
  }
}

/// Single values of the program's own types.
extension Node {
  /// The value at `key`, nil if there is none.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the ``ValueCoder`` cannot read it, ``TernError/Code/wrongType``.
  public func get<Value: Decodable>(_ key: Key<Value>) throws(TernError) -> Value? {
    let bytes: Bytes? = try get(key, as: Bytes.self)
    guard let bytes else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// Sets `key` to `value`. Encoding happens before the lock is taken.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public func set<Value: Encodable>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) {
    try set(key.name, coder.bytes(of: value), expiresIn: lifetime, fileID: fileID, line: line)
  }

  /// Sets `key` to an encoded value of a type that could also be stored as plain bytes. With a typed ``Key``, the value
  /// is encoded like any other.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public func set<Value: Encodable & KeyspaceBytes>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws(TernError) {
    try set(key.name, coder.bytes(of: value), expiresIn: lifetime, fileID: fileID, line: line)
  }

  /// Reads, changes and writes the value at `key` as one transaction. If `change` leaves nil, the key is removed. The
  /// key keeps its lifetime. Returns the new value. Stored fields that `Value` does not know survive (<doc:Evolving>).
  ///
  /// - Throws: errors of `change`, ``get(_:)`` and ``write(database:fileID:line:_:)-q74t``. Nothing is changed after an
  ///   error.
  @discardableResult
  public func update<Value: Codable>(
    _ key: Key<Value>, fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value?) throws -> Void
  ) throws -> Value? {
    try write(fileID: fileID, line: line) { db in try db.update(key, change) }
  }
}

extension Reader {
  /// The decoded value at `key`, or nil if there is none. See ``Node/get(_:)``.
  public borrowing func get<Value: Decodable>(_ key: Key<Value>) throws(TernError) -> Value? {
    let bytes: Bytes? = try get(key, as: Bytes.self)
    guard let bytes else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }
}

extension Writer {
  /// The decoded value at `key`, or nil if there is none. The result includes what the closure has written so far. See
  /// ``Reader/get(_:)``.
  public borrowing func get<Value: Decodable>(_ key: Key<Value>) throws(TernError) -> Value? {
    let bytes: Bytes? = try get(key, as: Bytes.self)
    guard let bytes else { return nil }
    return try coder.value(Value.self, in: bytes, at: key.name)
  }

  /// Sets `key` to an encoded value.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public borrowing func set<Value: Encodable>(_ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil)
    throws(TernError)
  {
    try set(key, coder.bytes(of: value), expiresIn: lifetime)
  }

  /// Sets `key` to an encoded value of a type that could also be stored as plain bytes. With a typed ``Key``, the value
  /// is encoded like any other.
  ///
  /// - Throws: ``TernError/Code/notEncodable``.
  public borrowing func set<Value: Encodable & KeyspaceBytes>(
    _ key: Key<Value>, _ value: Value, expiresIn lifetime: Duration? = nil
  ) throws(TernError) {
    try set(key.name, coder.bytes(of: value), expiresIn: lifetime)
  }

  /// Stores an optional as JSON, because a string literal is also a `Key<Value?>`. Earlier programs depend on that.
  @_documentation(visibility: internal)
  @available(*, deprecated, message: "this stores JSON, and null for nil: unwrap the optional, or use a Key<Value?>")
  public borrowing func set<Value: Encodable & KeyspaceBytes>(
    _ key: String, _ value: Value?, expiresIn lifetime: Duration? = nil
  ) throws(TernError) {
    try set(Key<Value?>(key), value, expiresIn: lifetime)
  }

  /// Reads, changes and writes the value at `key`. If `change` leaves nil, the key is removed. The key keeps its
  /// lifetime. Returns the new value. Stored fields that `Value` does not know survive (<doc:Evolving>).
  ///
  /// - Throws: errors of `change` and ``get(_:)``. The value is unchanged after an error.
  @discardableResult
  public borrowing func update<Value: Codable>(_ key: Key<Value>, _ change: (inout Value?) throws -> Void) throws
    -> Value?
  {
    let old: Bytes? = try get(key, as: Bytes.self)
    var value: Value?
    if let old { value = try coder.value(Value.self, in: old, at: key.name) }
    try change(&value)
    guard let value else {
      delete(key)
      return nil
    }
    let bytes = try coder.bytes(of: value, replacing: old, at: key.name)
    try key.withKeyspaceBytes { (key) throws(TernError) in
      try bytes.withKeyspaceBytes { (bytes) throws(TernError) in try changing(key).replace(key, bytes) }
    }
    return value
  }
}
