/// The type of a key's value, as `TYPE` names it. Later versions add types, so a `switch` over it needs a `default`.
public struct KeyspaceType: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
  /// The reply of `TYPE`.
  public let rawValue: String

  /// The type with this name.
  public init(rawValue: String) { self.rawValue = rawValue }

  /// Bytes, or a number. Bitmaps and HyperLogLogs are strings, too.
  public static let string: KeyspaceType = KeyspaceType(rawValue: "string")
  /// Elements in order.
  public static let list: KeyspaceType = KeyspaceType(rawValue: "list")
  /// Members, each once.
  public static let set: KeyspaceType = KeyspaceType(rawValue: "set")
  /// Members with scores. Geographic indexes are sorted sets, too.
  public static let sortedSet: KeyspaceType = KeyspaceType(rawValue: "zset")
  /// Fields with values.
  public static let hash: KeyspaceType = KeyspaceType(rawValue: "hash")
  /// Entries with ids.
  public static let stream: KeyspaceType = KeyspaceType(rawValue: "stream")
  /// See <doc:BloomFilters>.
  public static let bloomFilter: KeyspaceType = KeyspaceType(rawValue: "MBbloom--")

  /// The same as a ``ValueKind``; nil for a type that is not one of those.
  public var kind: ValueKind? { ValueKind(rawValue: rawValue) }
  /// The reply of `TYPE`.
  public var description: String { rawValue }
}

extension KeyspaceReading where Self: ~Copyable {
  /// The type of the value at `key`; nil if there is none.
  public func valueType(of key: some KeyspaceBytes) throws(TernError) -> KeyspaceType? {
    let name: String = String(try type(key))
    return name == "none" ? nil : KeyspaceType(rawValue: name)
  }
}
