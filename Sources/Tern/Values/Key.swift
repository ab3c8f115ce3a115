/// A key with the type of its value: `let key: Key<Session> = "session:\(id)"`. The node's ``ValueCoder`` encodes the
/// values.
///
/// With the default coder, a plain command such as `GET` returns the value as JSON text. In that text, a `UUID` is
/// enclosed in quotes, and `Data` is encoded as base64.
public struct Key<Value>: Hashable, Sendable, KeyspaceBytes, ExpressibleByStringInterpolation, CustomStringConvertible {
  /// The key's bytes.
  public var name: Bytes
  /// The program has passed a `String`, so a value that has plain bytes is stored as those. In generic code, the
  /// compiler cannot tell whether it has.
  var isPlainName: Bool = false

  init(plainName: String) {
    name = Bytes(plainName)
    isPlainName = true
  }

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
