internal import TernEngine

/// The slots of a Redis Cluster that hold records. They are spaced evenly, so each shard gets its share.
///
/// A record and its index entries must be in one slot to change together, and a query must ask each such slot. All 16
/// 384 would be too many for that. The number and the tags are part of the stored keys, and cannot change.
package enum Bucket {
  /// Most numbers of shards divide it.
  package static let count: Int = 120

  /// For each bucket, the first tag whose slot is near the middle of the bucket's share of all slots.
  private static let tags: [[UInt8]] = firstTags(count) { slot in
    let bucket: Int = slot * count / HashSlot.count
    return abs(slot - (2 * bucket + 1) * HashSlot.count / (2 * count)) < 8 ? bucket : nil
  }
  private static let numbers: [[UInt8]: Int] = Dictionary(zip(tags, 0...)) { first, _ in first }

  /// Returns `count` hash tags. The tag at each position is the first of `{~0}`, `{~1}` … whose slot `positionOfSlot`
  /// maps to that position.
  private static func firstTags(_ count: Int, _ positionOfSlot: (_ slot: Int) -> Int?) -> [[UInt8]] {
    var tags: [[UInt8]] = Array(repeating: [], count: count)
    var missing: Int = count
    for number in 0... {
      let tag: [UInt8] = Array("{~\(String(number, radix: 36))}".utf8)
      guard let position: Int = positionOfSlot(HashSlot.of(tag)), tags[position].isEmpty else { continue }
      tags[position] = tag
      missing -= 1
      if missing == 0 { break }
    }
    return tags
  }

  /// `{~84}`
  package static func tag(_ bucket: Int) -> [UInt8] { tags[bucket] }

  /// A hash tag for any slot.
  static func tag(inSlot slot: Int) -> [UInt8] { slotTags[slot] }
  private static let slotTags: [[UInt8]] = firstTags(HashSlot.count) { $0 }

  /// nil for most slots.
  package static func inSlot(_ slot: Int) -> Int? {
    HashSlot.of(tags[slot * count / HashSlot.count]) == slot ? slot * count / HashSlot.count : nil
  }

  /// nil unless the name begins with the tag of a bucket.
  package static func split(_ name: [UInt8]) -> (bucket: Int, rest: ArraySlice<UInt8>)? {
    guard name.starts(with: "{~".utf8), let end: Int = name.prefix(8).firstIndex(of: UInt8(ascii: "}")) else {
      return nil
    }
    return numbers[Array(name[...end])].map { ($0, name[(end + 1)...]) }
  }

  package static func of(_ bytes: [UInt8]) -> Int { Int(bytes.withUnsafeBytes { XXH3.hash($0) } % UInt64(count)) }

  /// Each block of `count` numbers has one in each bucket. Its hash rotates them, so that multiples of ten are spread,
  /// too.
  package static func of(number: Int64) -> Int {
    let (block, position): (UInt64, UInt64) = UInt64(bitPattern: number).quotientAndRemainder(dividingBy: UInt64(count))
    return (Int(position) + rotation(block)) % count
  }

  /// The number of a bucket in the block after that of `last`; nil if it is out of range.
  package static func number(after last: Int, in bucket: Int) -> Int? {
    let block: Int = max(0, last) / count + 1
    guard block < Int.max / count else { return nil }
    return block * count + (bucket + count - rotation(UInt64(block))) % count
  }

  private static func rotation(_ block: UInt64) -> Int { of(withUnsafeBytes(of: block.littleEndian) { Array($0) }) }
}
