/// The keys in which Tern keeps facts about the data. Ids would repeat, writes would apply twice, or rules would be
/// forgotten if anybody could change them.
package enum OwnKey {
  /// The stored outcome of a batch of writes. Listings of keys leave it out, since no copy of the data needs it.
  case receipt
  /// See `Catalog`.
  case catalog
  /// A number that only rises: the last id of a collection or of a queue, or a collection's final version.
  case counter

  package static let receiptPrefix: [UInt8] = Array("__tern:commit:".utf8)
  /// A receipt whose number changes whenever a flush removes the others.
  package static let flushMark: [UInt8] = receiptPrefix + "flushed".utf8
  package static let catalogKey: [UInt8] = Array("tern:catalog".utf8)
  package static let versionPrefix: [UInt8] = Array("tern:version:".utf8)
  private static let idsPrefix: [UInt8] = Array("tern:ids:".utf8)
  private static let counterPrefixes: [[UInt8]] = [
    idsPrefix, versionPrefix, Array("{tern:jobs}:number:".utf8), Array("tern:jobs:number:".utf8),
  ]

  /// nil for all other keys.
  package init?(_ key: UnsafeRawBufferPointer) {
    guard Self.mayBe(key) else { return nil }
    if key.begins(with: Self.receiptPrefix) {
      self = .receipt
    } else if key.count == Self.catalogKey.count, key.begins(with: Self.catalogKey) {
      self = .catalog
    } else if Self.counterPrefixes.contains(where: key.begins) || Self.isCounterOfPartition(key) {
      self = .counter
    } else {
      return nil
    }
  }

  /// Rules out most keys by their first four bytes.
  @inline(__always)
  static func mayBe(_ key: UnsafeRawBufferPointer) -> Bool {
    guard key.count > 9 else { return false }
    let head: UInt32 = key.loadUnaligned(as: UInt32.self).bigEndian
    // "tern", "__te", "{ter" and "{~".
    return head == 0x7465_726E || head == 0x5F5F_7465 || head == 0x7B74_6572 || head >> 16 == 0x7B7E
  }

  /// Cheap enough for each insertion into a table.
  @inline(__always)
  static func isReceipt(_ key: UnsafeRawBufferPointer) -> Bool {
    // "__tern:c" and ":commit:", which overlap.
    key.count >= 14 && key.loadUnaligned(as: UInt64.self).bigEndian == 0x5F5F_7465_726E_3A63
      && key.loadUnaligned(fromByteOffset: 6, as: UInt64.self).bigEndian == 0x3A63_6F6D_6D69_743A
  }

  /// Whether KEYS and SCAN list a key. A pattern that names the receipts' prefix finds them, for those who must check
  /// that a person's data are gone.
  static func isListed(_ key: UnsafeRawBufferPointer, by pattern: UnsafeRawBufferPointer?) -> Bool {
    !isReceipt(key) || pattern.map(isReceipt) == true
  }

  /// Such a key begins with the hash tag of its partition: `{~84}tern:ids:order`.
  private static func isCounterOfPartition(_ key: UnsafeRawBufferPointer) -> Bool {
    guard key[1] == UInt8(ascii: "~"), let end: Int = key.firstIndex(of: UInt8(ascii: "}")) else { return false }
    return UnsafeRawBufferPointer(rebasing: key[(end + 1)...]).begins(with: idsPrefix)
  }
}

extension UnsafeRawBufferPointer {
  /// As `starts(with:)`, without the cost of generic iterators.
  func begins(with prefix: [UInt8]) -> Bool {
    guard count >= prefix.count else { return false }
    var index: Int = prefix.count
    while index > 0 {
      index &-= 1
      if self[index] != prefix[index] { return false }
    }
    return true
  }
}
