internal import TernEngine

/// Reading, on any thread while a snapshot holds the tree.
extension ByteTree {
  /// The number of keys that are less than `key`. O(log n).
  package func rank(of key: RawBytes) -> Int {
    var finder = RankFinder(self)
    return finder.rank(of: key)
  }

  /// The key that begins with `name`, in two parts that are valid until the tree changes. Only for a tree in which each
  /// key begins with its own name, and no name is a prefix of another. Separators are then no longer than names, so one
  /// descent finds the key.
  @inline(__always)
  func key(named name: RawBytes) -> (head: RawBytes, tail: RawBytes)? {
    guard var page: Page = root else { return nil }
    var isAtEnd: Bool = true
    while !page.isLeaf {
      page = page.child(page.route(name, isAtEnd: &isAtEnd))
      page.prefetch()
    }
    let rank: Int = page.rank(of: name).rank
    guard rank < page.count, page.hasPrefix(of: name) else { return nil }
    let rest: RawBytes = name.after(page.prefix.count)
    return page.entry(rank).sharedCount(with: rest) == rest.count ? (page.prefix, page.entry(rank)) : nil
  }

  /// Whether a key begins with these `FieldValues`.
  func hasKey(withValues values: RawBytes) -> Bool {
    withUnsafeTemporaryAllocation(byteCount: values.count + 1, alignment: 1) { upper in
      upper.baseAddress?.copy(values)
      upper[values.count] = ByteRange.last
      return root.map { !Self.walk($0, values, RawBytes(upper).first(values.count + 1), false) { _, _ in false } }
        ?? false
    }
  }

  /// O(log n).
  func count(in range: ByteRange) -> Int { ranks(of: range).count }

  func ranks(of range: ByteRange) -> Range<Int> {
    var finder = RankFinder(self)
    return finder.ranks(of: range)
  }

  /// Passes the keys in the range to `body` until it returns false. Returns false in that case. Keys are valid only
  /// during the call.
  @discardableResult
  func walk(_ range: ByteRange, isDescending: Bool = false, _ body: (RawBytes) -> Bool) -> Bool {
    range.lower.withUnsafeBytes { lower in
      range.upper.withUnsafeBytes { walk(from: lower, to: $0, isDescending: isDescending, body) }
    }
  }

  /// The same for the keys from `lower` on that are less than `upper`.
  @discardableResult
  package func walk(from lower: RawBytes, to upper: RawBytes, isDescending: Bool = false, _ body: (RawBytes) -> Bool)
    -> Bool
  {
    guard let root, lower.compare(upper) < 0 else { return true }
    return Self.walk(root, lower, upper, isDescending) { page, part in
      withUnsafeTemporaryAllocation(byteCount: page.usedBytes, alignment: 1) { room in
        guard let key: UnsafeMutableRawPointer = room.baseAddress else { return true }
        let shared: Int = page.prefix.count
        key.copy(page.prefix)
        for step in 0..<part.count {
          let rest: RawBytes = page.entry(isDescending ? part.upperBound - 1 - step : part.lowerBound + step)
          (key + shared).copy(rest)
          guard body(RawBytes(start: key, count: shared &+ rest.count)) else { return false }
        }
        return true
      }
    }
  }

  /// For keys that end with a number of 32 bits, most significant byte first: appends the numbers of the keys in the
  /// range.
  package func appendNumbers(from lower: RawBytes, to upper: RawBytes, into numbers: inout [UInt32]) {
    guard let root, lower.compare(upper) < 0 else { return }
    _ = Self.walk(root, lower, upper, false) { page, part in
      let shared: UInt32 = page.prefix.suffix(4).reduce(0) { $0 &<< 8 | UInt32($1) }
      for i in part {
        let rest: RawBytes = page.entry(i)
        numbers.append(
          rest.count >= 4
            ? UInt32(bigEndian: rest.loadUnaligned(fromByteOffset: rest.count &- 4, as: UInt32.self))
            : rest.reduce(shared) { $0 &<< 8 | UInt32($1) })
      }
      return true
    }
  }

  /// - Parameter lower: nil, like `upper`, if it does not limit this page
  private static func walk(
    _ page: Page, _ lower: RawBytes?, _ upper: RawBytes?, _ isDescending: Bool, _ body: (Page, Range<Int>) -> Bool
  )
    -> Bool
  {
    page.prefetch()
    guard page.isLeaf else {
      let (first, last): (Int, Int) = (lower.map(page.route) ?? 0, upper.map(page.route) ?? page.count - 1)
      for step in 0...last - first {
        let i: Int = isDescending ? last - step : first + step
        guard walk(page.child(i), i == first ? lower : nil, i == last ? upper : nil, isDescending, body) else {
          return false
        }
      }
      return true
    }
    let (start, end): (Int, Int) = (
      lower.map { page.rank(of: $0).rank } ?? 0, upper.map { page.rank(of: $0).rank } ?? page.count
    )
    return start >= end || body(page, start..<end)
  }
}
