internal import TernEngine

/// Orders names by their hash, and then by their text. The hash makes most comparisons cheap. It needs no secret seed,
/// since names that were made to collide are still found by bisection.
enum NameOrder {
  struct Key {
    let hash: UInt64
    /// Identifies the member.
    let number: Int
  }

  static func hash(_ name: JSONView) -> UInt64 { XXH3.hash(name.bytes) }

  /// Each key's number is the index of its name. Equal names keep their order.
  @inline(never)
  static func sorted(_ names: [JSONView]) -> [Key] {
    var keys: [Key] = []
    keys.reserveCapacity(names.count)
    for name in names { keys.append(Key(hash: hash(name), number: keys.count)) }
    keys.sort { $0.hash != $1.hash ? $0.hash < $1.hash : precedes(names[$0.number].bytes, names[$1.number].bytes) }
    return keys
  }

  @inline(never)
  static func precedes(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Bool {
    a.lexicographicallyPrecedes(b)
  }
}
