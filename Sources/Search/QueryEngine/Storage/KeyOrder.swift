internal import TernEngine
internal import TernIndex

/// The order of documents that are otherwise equal. It depends only on their keys, so it is the same on every node,
/// however the index was built.
///
/// Shorter keys come first, and those of one length in the order of their bytes. So `doc:9` precedes `doc:10`.
enum KeyOrder {
  /// Negative, zero or positive.
  @inline(__always)
  static func compare(_ a: RawBytes, _ b: RawBytes) -> Int { a.count == b.count ? a.compare(b) : a.count &- b.count }

  /// The key's length, and its next seven bytes. Where the heads of two keys differ, they have the order of the keys.
  ///
  /// - Parameter shared: a number of leading bytes that all keys have in common
  @inline(__always)
  static func head(of key: RawBytes, after shared: Int) -> UInt64 {
    guard key.count < 255 else { return .max }
    var head: UInt64 = UInt64(truncatingIfNeeded: key.count)
    for i in shared..<shared &+ 7 { head = head &<< 8 | (i < key.count ? UInt64(key[i]) : 0) }
    return head
  }

  /// The positions of the keys, in their order.
  static func sortedIndices(of keys: [RawBytes]) -> [Int] {
    guard let sample: RawBytes = keys.first else { return [] }
    var shared: Int = sample.count
    for key in keys {
      var length: Int = 0
      while length < min(shared, key.count), key[length] == sample[length] { length &+= 1 }
      shared = length
    }
    var heads: [(head: UInt64, index: Int)] = keys.indices.map { (head(of: keys[$0], after: shared), $0) }
    heads.sort { $0.head == $1.head ? compare(keys[$0.index], keys[$1.index]) < 0 : $0.head < $1.head }
    return heads.map(\.index)
  }
}
