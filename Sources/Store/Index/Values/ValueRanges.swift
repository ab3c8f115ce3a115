/// The byte strings from `lower` on that are less than `upper`.
package struct ByteRange: Hashable, Sendable {
  /// Follows all values, and all keys that begin with the bytes before it: see `FieldValues`.
  static let last: UInt8 = 0xFF
  package static let all: ByteRange = ByteRange(lower: [], upper: [last])

  package var lower: [UInt8]
  package var upper: [UInt8]
  /// It has one value, which is `lower`.
  private(set) var isPoint: Bool = false

  package init(lower: [UInt8], upper: [UInt8]) {
    self.lower = lower
    self.upper = upper
  }

  /// Everything that begins with these bytes.
  package init(prefix: [UInt8]) {
    let upper = [UInt8](unsafeUninitializedCapacity: prefix.count + 1) { room, count in
      room[room.initialize(fromContentsOf: prefix)] = Self.last
      count = prefix.count + 1
    }
    self.init(lower: prefix, upper: upper)
  }

  package init(value: [UInt8]) {
    self.init(prefix: value)
    isPoint = true
  }

  var isEmpty: Bool { !lower.precedes(upper) }

  func contains(_ key: RawBytes) -> Bool { key.compare(lower) >= 0 && key.compare(upper) < 0 }

  /// The same range for keys that have `prefix` before the value.
  func after(_ prefix: [UInt8]) -> ByteRange {
    prefix.isEmpty ? self : ByteRange(lower: prefix.followed(by: lower), upper: prefix.followed(by: upper))
  }

  /// A bound is longer than the values of an index entry.
  var isLong: Bool { lower.count > DocumentLayout.entryBytesMax || upper.count > DocumentLayout.entryBytesMax }

  /// Also has the entries whose values were cut before a bound could tell them apart.
  var widened: ByteRange {
    guard isLong else { return self }
    let count: Int = DocumentLayout.entryBytesMax
    let afterCut: [UInt8] = upper.count > count ? Array(upper.prefix(count)) + [1] : upper
    return ByteRange(lower: Array(lower.prefix(count)), upper: upper.precedes(afterCut) ? afterCut : upper)
  }

  /// The least range that has both.
  func hull(_ other: ByteRange) -> ByteRange {
    ByteRange(
      lower: lower.precedes(other.lower) ? lower : other.lower, upper: upper.precedes(other.upper) ? other.upper : upper
    )
  }

  func intersection(_ other: ByteRange) -> ByteRange {
    var common: ByteRange = ByteRange(
      lower: lower.precedes(other.lower) ? other.lower : lower, upper: upper.precedes(other.upper) ? upper : other.upper
    )
    common.isPoint = isPoint || other.isPoint
    return common
  }
}

/// A set of values of one field: ranges that are sorted, and do not overlap.
package struct ValueRanges: Hashable, Sendable {
  private(set) var ranges: [ByteRange]

  /// The union of any ranges.
  package init(_ parts: [ByteRange]) {
    guard parts.count != 1 || parts[0].isEmpty else {
      ranges = parts
      return
    }
    ranges = []
    for range in parts.sorted(by: { $0.lower.precedes($1.lower) }) where !range.isEmpty {
      guard let last: ByteRange = ranges.last, range.lower.precedes(last.upper) else {
        ranges.append(range)
        continue
      }
      if last.upper.precedes(range.upper) {
        ranges[ranges.count - 1] = ByteRange(lower: last.lower, upper: range.upper)
      }
    }
  }

  /// Single values, in any order and with repetitions.
  package init(points: ByteStrings) {
    var ranges: [ByteRange] = []
    ranges.reserveCapacity(points.count)
    var previous: Int?
    for i in points.order
    where exchange(&previous, with: i).map({ points.with($0) { points.with(i, $0.compare) } }) != 0 {
      ranges.append(ByteRange(value: points[i]))
    }
    self.ranges = ranges
  }

  package var isSingleValue: Bool { ranges.count == 1 && ranges[0].isPoint }
  package var isSingleRange: Bool { ranges.count == 1 }

  /// The values; nil if a range has more than one.
  package var points: [[UInt8]]? { ranges.allSatisfy(\.isPoint) ? ranges.map(\.lower) : nil }

  /// For text: a bound has more than ASCII.
  package var mayHaveUnicode: Bool {
    func hasUnicode(_ bound: [UInt8]) -> Bool { bound.contains { (0x80..<ByteRange.last).contains($0) } }
    return ranges.contains { hasUnicode($0.lower) || hasUnicode($0.upper) }
  }

  /// O(log n).
  func contains(_ value: RawBytes) -> Bool {
    // A walk in another order often stays beyond the last range for long.
    if ranges.count > 8, value.compare(ranges[ranges.count - 1].upper) >= 0 { return false }
    var (low, high): (Int, Int) = (0, ranges.count)
    while low < high {
      let middle: Int = (low + high) / 2
      if value.compare(ranges[middle].upper) >= 0 { low = middle + 1 } else { high = middle }
    }
    return low < ranges.count && ranges[low].contains(value)
  }

  package func union(_ other: ValueRanges) -> ValueRanges { ValueRanges(ranges + other.ranges) }

  package func intersection(_ other: ValueRanges) -> ValueRanges {
    var common: [ByteRange] = []
    var (i, j): (Int, Int) = (0, 0)
    while i < ranges.count, j < other.ranges.count {
      common.append(ranges[i].intersection(other.ranges[j]))
      if ranges[i].upper.precedes(other.ranges[j].upper) { i += 1 } else { j += 1 }
    }
    return ValueRanges(common)
  }

  package var complement: ValueRanges {
    ValueRanges(
      zip([ByteRange.all.lower] + ranges.map(\.upper), ranges.map(\.lower) + [ByteRange.all.upper]).map(ByteRange.init))
  }
}
