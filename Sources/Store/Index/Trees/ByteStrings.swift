internal import CTern

package typealias RawBytes = UnsafeRawBufferPointer

extension RawBytes {
  @inline(__always)
  package func first(_ length: Int) -> RawBytes { RawBytes(start: baseAddress, count: length) }

  @inline(__always)
  package func after(_ length: Int) -> RawBytes {
    RawBytes(start: baseAddress.map { $0 + length }, count: count &- length)
  }

  /// Asks for the first kilobyte, so that its cache misses overlap.
  @inline(__always)
  func prefetch() {
    if let baseAddress {
      for offset in stride(from: 0, through: Swift.min(count, 1024), by: 64) { tern_prefetch(baseAddress + offset) }
    }
  }

  /// Negative, zero or positive, in the order of bytes.
  @inline(__always)
  package func compare(_ other: RawBytes) -> Int {
    guard let own: UnsafeRawPointer = baseAddress, let theirs: UnsafeRawPointer = other.baseAddress else {
      return count &- other.count
    }
    let order: Int32 = tern_memcmp(own, theirs, Swift.min(count, other.count))
    return order != 0 ? Int(order) : count &- other.count
  }

  @inline(__always)
  func compare(_ other: [UInt8]) -> Int { other.withUnsafeBytes { compare($0) } }

  /// The first eight bytes as a number, padded with zeros. If those of two strings differ, they give their order.
  @inline(__always)
  var leadingWord: UInt64 {
    guard count < 8 else { return loadUnaligned(as: UInt64.self).bigEndian }
    var word: UInt64 = 0
    for i in 0..<7 where i < count { word |= UInt64(self[i]) &<< UInt64(truncatingIfNeeded: 56 &- 8 &* i) }
    return word
  }

  /// The length of the common prefix.
  @inline(__always)
  func sharedCount(with other: RawBytes) -> Int {
    let limit: Int = Swift.min(count, other.count)
    var length: Int = 0
    while length < limit, self[length] == other[length] { length &+= 1 }
    return length
  }
}

extension [UInt8] {
  /// Like `lexicographicallyPrecedes`, but not byte by byte.
  package func precedes(_ other: [UInt8]) -> Bool { withUnsafeBytes { $0.compare(other) < 0 } }

  /// Like `+`, with one allocation at most.
  func followed(by other: [UInt8]) -> [UInt8] {
    if isEmpty || other.isEmpty { return isEmpty ? other : self }
    return [UInt8](unsafeUninitializedCapacity: count + other.count) { room, end in
      end = room[room.initialize(fromContentsOf: self)...].initialize(fromContentsOf: other)
    }
  }
}

extension UnsafeRawPointer {
  /// `RawBytes.leadingWord` with one load, for a string that follows at least seven readable bytes. It reads nothing
  /// after the string.
  @inline(__always)
  func leadingWord(of length: Int) -> UInt64 {
    guard length < 8 else { return loadUnaligned(as: UInt64.self).bigEndian }
    guard length > 0 else { return 0 }
    return (self + (length &- 8)).loadUnaligned(as: UInt64.self).bigEndian
      &<< UInt64(truncatingIfNeeded: 64 &- 8 &* length)
  }
}

extension UnsafeMutableRawPointer {
  @inline(__always)
  func copy(_ bytes: RawBytes) {
    if let base: UnsafeRawPointer = bytes.baseAddress { copyMemory(from: base, byteCount: bytes.count) }
  }
}

/// Byte strings, one after the other in one array.
package struct ByteStrings: Sendable {
  package private(set) var bytes: [UInt8] = []
  private var ends: [Int] = []

  package init() {}

  package init(_ strings: [[UInt8]]) { for string in strings { string.withUnsafeBytes { append($0) } } }

  init(_ bytes: [UInt8], ends: [Int]) {
    self.bytes = bytes
    self.ends = ends
  }

  init(capacity: Int, bytes byteCapacity: Int) {
    bytes.reserveCapacity(byteCapacity)
    ends.reserveCapacity(capacity)
  }

  package var count: Int { ends.count }

  func range(_ i: Int) -> Range<Int> { (i == 0 ? 0 : ends[i - 1])..<ends[i] }
  func byteCount(_ part: Range<Int>) -> Int {
    part.isEmpty ? 0 : ends[part.upperBound - 1] - range(part.lowerBound).lowerBound
  }

  @inline(__always)
  package func with<Value>(_ i: Int, _ body: (RawBytes) throws -> Value) rethrows -> Value {
    try bytes.withUnsafeBytes { try body(RawBytes(rebasing: $0[range(i)])) }
  }

  package subscript(i: Int) -> [UInt8] { with(i) { Array($0) } }
  package var all: [[UInt8]] { (0..<count).map { self[$0] } }

  /// The positions of the strings in their order. Sorting arrays would spend most of its time on their reference
  /// counts.
  package var order: [Int] {
    bytes.withUnsafeBytes { bytes in
      var items: [(word: UInt64, string: RawBytes, position: Int)] = (0..<count).map { position in
        let string = RawBytes(rebasing: bytes[range(position)])
        return (string.leadingWord, string, position)
      }
      items.sort { $0.word != $1.word ? $0.word < $1.word : $0.string.compare($1.string) < 0 }
      return items.map(\.position)
    }
  }

  /// The length of the common prefix of two strings.
  func sharedCount(_ a: Int, _ b: Int) -> Int { with(a) { a in with(b) { a.sharedCount(with: $0) } } }

  /// Appends strings with a common head.
  ///
  /// - Parameter tailBytes: the length of all tails together
  @inline(__always)
  mutating func append(_ head: RawBytes, tails part: Range<Int>, tailBytes: Int, _ tail: (Int) -> RawBytes) {
    var end: Int = bytes.count
    let shift: Int = ends.count - part.lowerBound
    bytes += repeatElement(0, count: part.count * head.count + tailBytes)
    ends += repeatElement(0, count: part.count)
    bytes.withUnsafeMutableBytes { room in
      guard let start: UnsafeMutableRawPointer = room.baseAddress else { return }
      ends.withUnsafeMutableBufferPointer { ends in
        for i in part {
          let rest: RawBytes = tail(i)
          (start + end).copy(head)
          (start + end + head.count).copy(rest)
          end &+= head.count &+ rest.count
          ends[i &+ shift] = end
        }
      }
    }
  }

  /// Appends one string, which may come in two parts.
  mutating func append(_ head: RawBytes, _ tail: RawBytes = RawBytes(start: nil, count: 0)) {
    bytes.append(contentsOf: head)
    bytes.append(contentsOf: tail)
    ends.append(bytes.count)
  }

  /// Appends the string that `write` adds to the array.
  @inline(__always)
  mutating func append(by write: (inout [UInt8]) -> Void) {
    write(&bytes)
    ends.append(bytes.count)
  }

  mutating func removeAll() {
    bytes.removeAll(keepingCapacity: true)
    ends.removeAll(keepingCapacity: true)
  }
}
