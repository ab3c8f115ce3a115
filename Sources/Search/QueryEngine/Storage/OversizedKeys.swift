internal import TernEngine
internal import TernIndex

/// The keys that an index lacks because they are beyond its limits. All zero bytes are an empty set.
///
/// An entry is the key's hash and its beginning.
struct OversizedKeys {
  private(set) var entries: ByteTree

  /// The beginning of one of them.
  var example: [UInt8]? {
    guard entries.count > 0 else { return nil }
    var key: [UInt8]?
    [UInt8](repeating: 255, count: 300).withUnsafeBytes { end in
      _ = entries.walk(from: end.first(0), to: end) {
        key = Array($0.after(8))
        return false
      }
    }
    return key
  }

  /// Returns whether that has changed the set.
  mutating func set(_ key: RawBytes, isIncluded: Bool, _ hash: ByteHash, _ heap: ValueHeap) -> Bool {
    let before: Int = entries.count
    let entry: [UInt8] = withUnsafeBytes(of: hash.of(key)) { Array($0) } + key.prefix(256)
    entry.withUnsafeBytes { if isIncluded { entries.insert($0, heap) } else { entries.remove($0, heap) } }
    return entries.count != before
  }
}
