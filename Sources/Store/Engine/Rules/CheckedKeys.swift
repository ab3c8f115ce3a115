/// A database as the checks of records see it.
package struct CheckedKeys {
  fileprivate let database: Database

  /// The number of keys that DBSIZE and INFO report, which leaves out receipts.
  package var listedCount: Int { database.table.count - database.table.receiptCount }

  /// Finds a key without counting that as an access.
  func entry(at name: [UInt8]) -> Entry? { name.withUnsafeBytes { database.peek(database.key($0)) } }

  /// The value of a counter: 0 if the key does not exist, and nil if it does not hold an integer.
  package func counter(at name: [UInt8]) -> Int? {
    guard let entry: Entry = entry(at: name) else { return 0 }
    guard entry.type == .string else { return nil }
    return entry.withStringBytes { $0.count <= 20 ? Decimal.parse($0).map { Int($0) } : nil }
  }

  /// The value at a key if it may be a record, because it begins like a JSON object or array.
  package func record(at name: [UInt8]) -> [UInt8]? {
    guard let entry: Entry = entry(at: name), entry.type == .string else { return nil }
    return entry.withStringBytes { value in
      let first: UInt8? = value.prefix(1024).first { $0 > UInt8(ascii: " ") }
      return first == UInt8(ascii: "{") || first == UInt8(ascii: "[") ? Array(value) : nil
    }
  }

  /// Whether a write of this key may need a check. It rules out most other keys in a few instructions.
  @inline(__always)
  package func mayNeedCheck(_ key: UnsafeRawBufferPointer) -> Bool {
    guard key.count > 1, let start: UnsafeRawPointer = key.baseAddress else { return false }
    return database.hot.pointee.ruledKeys & DerivedData.bit(start) != 0 || OwnKey.mayBe(key)
  }

  /// As `Database.willChange`, for a plain write of a closure, which must obey the rules of records.
  package func willChange(_ name: UnsafeRawBufferPointer) {
    if mayNeedCheck(name) { database.engine.derived.checks.deferChecks(of: name, in: database) }
    database.willChange(name)
  }
}

extension Database {
  package var checked: CheckedKeys { @inline(__always) get { CheckedKeys(database: self) } }
}
