/// The type of a key's value, as `TYPE` names it. Later versions add types, so a `switch` over it needs a `default`.
public struct KeyspaceType: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
  /// The type's name, as the command `TYPE` returns it.
  public let rawValue: String

  /// Creates the type that the command `TYPE` calls `rawValue`.
  public init(rawValue: String) { self.rawValue = rawValue }

  /// A string, which holds bytes or a number. Bitmaps and HyperLogLogs are strings, too.
  public static let string: KeyspaceType = KeyspaceType(rawValue: "string")
  /// A list, which holds elements in order.
  public static let list: KeyspaceType = KeyspaceType(rawValue: "list")
  /// A set, which holds each member once.
  public static let set: KeyspaceType = KeyspaceType(rawValue: "set")
  /// A sorted set, which holds members with scores. Geographic indexes are sorted sets, too.
  public static let sortedSet: KeyspaceType = KeyspaceType(rawValue: "zset")
  /// A hash, which holds fields with values.
  public static let hash: KeyspaceType = KeyspaceType(rawValue: "hash")
  /// A stream, which holds entries with ids.
  public static let stream: KeyspaceType = KeyspaceType(rawValue: "stream")
  /// A Bloom filter. See <doc:BloomFilters>.
  public static let bloomFilter: KeyspaceType = KeyspaceType(rawValue: "MBbloom--")

  /// The type's name, as the command `TYPE` returns it.
  public var description: String { rawValue }
}

extension KeyspaceReading where Self: ~Copyable {
  /// The type of the value at `key`; nil if there is none.
  public func valueType(of key: some KeyspaceBytes) throws(TernError) -> KeyspaceType? {
    let name: String = String(try type(key))
    return name == "none" ? nil : KeyspaceType(rawValue: name)
  }
}
