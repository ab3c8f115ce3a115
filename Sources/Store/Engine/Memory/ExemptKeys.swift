/// Long strings that only exist for a moment, such as the receipts with the results of calls that are under way. They
/// do not count towards `maxmemory`, since users' keys would be evicted to make room for them.
struct ExemptKeys {
  private struct Name: Hashable {
    let key: [UInt8]
    let database: Int
  }

  private static let valueBytesMin: Int = 4096

  private var sizes: [Name: Int] = [:]
  private(set) var byteCount: Int = 0

  /// Forgets keys that have been removed, or have become short.
  mutating func measure(in databases: Databases) { for name in sizes.keys { measure(name, in: databases) } }

  /// Returns whether `byteCount` may have changed.
  mutating func note(_ key: [UInt8], valueBytes: Int, database: Int, in databases: Databases) -> Bool {
    guard valueBytes >= Self.valueBytesMin || byteCount > 0 else { return false }
    measure(Name(key: key, database: database), in: databases)
    return true
  }

  private mutating func measure(_ name: Name, in databases: Databases) {
    byteCount -= sizes.removeValue(forKey: name) ?? 0
    guard case .bytes(let value)? = databases.entry(name.key, in: name.database)?.string,
      value.count >= Self.valueBytesMin
    else { return }
    sizes[name] = value.count
    byteCount += value.count
  }
}
