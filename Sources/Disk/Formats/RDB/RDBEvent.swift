package import TernEngine

/// The parts of an RDB, in the order of the file.
package enum RDBEvent: Hashable, Sendable {
  /// A field in front of the data (`redis-ver`, `repl-id` …). Unknown ones are to be ignored.
  case aux(name: [UInt8], value: [UInt8])
  case selectDB(Int)
  /// A hint about the size of the current database. It may be wrong: never allocate for it without a limit.
  case resizeDB(keys: Int, expires: Int)
  case key(RDBKey)
  /// The source of a function library.
  case function([UInt8])
  case moduleAux(ModuleAux)
  case end(RDBChecksum)
}

/// Data of a module beside the keys.
package struct ModuleAux: Hashable, Sendable {
  /// Larger data are skipped, as they would be held in memory as a whole.
  static let bytesMax: Int = 64 << 20

  package let id: UInt64
  /// nil if they were skipped.
  package let items: [ValueItem]?

  package var name: String { ModuleID.name(id) }
  /// There are only counts of zero.
  package var isEmpty: Bool { items?.allSatisfy { $0 == .unsigned(0) } ?? false }
}

/// A key, or, of a value that is large, a part of it: parts of one key follow each other, and `isLast` is set in the
/// last.
package struct RDBKey: Hashable, Sendable {
  package var name: [UInt8]
  package var value: RDBValue
  /// Milliseconds since 1970.
  package var expireAt: Int64?
  package var eviction: RDBEviction?
  /// The type under which the value was stored.
  package var type: RDBType
  package var isLast: Bool

  package init(
    name: [UInt8], value: RDBValue, expireAt: Int64? = nil, eviction: RDBEviction? = nil, type: RDBType = .string,
    isLast: Bool = true
  ) {
    self.name = name
    self.value = value
    self.expireAt = expireAt
    self.eviction = eviction
    self.type = type
    self.isLast = isLast
  }
}

package enum RDBValue: Hashable, Sendable {
  case string([UInt8])
  /// A string that was stored as an integer.
  case integer(Int64)
  /// A piece of a string that is long, of `total` bytes.
  case stringPart([UInt8], total: Int)
  /// Strings, head to tail.
  case list(RDBElements)
  /// Strings.
  case set(RDBElements)
  /// Score (bits of a double) and member.
  case sortedSet(RDBElements)
  /// Expiry (ms since 1970, 0: none), field, value.
  case hash(RDBElements)
  case stream([RDBStreamItem])
  /// The id names the type, which the node may lack.
  case module(id: UInt64, [ValueItem])
}

package enum RDBChecksum: Hashable, Sendable {
  case verified
  /// The file was written with `rdbchecksum no`, or the reader skips the check.
  case disabled
  /// Files before version 5 have none.
  case absent
}
