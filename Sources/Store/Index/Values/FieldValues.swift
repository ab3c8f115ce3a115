/// The values of a document's fields, encoded so that their bytes sort as the values do.
///
/// No value is a prefix of another, and none begins with 0xFF. So values can be joined to one key, and all keys that
/// begin with a value lie between it and the value followed by 0xFF.
///
/// ```
/// null      00                               text     bytes, then 00; 00 01 FE FF are 0101 0102 FE01 FE02
/// present   01, then the value               integer  80 ± the number of bytes, then these, big-endian
/// float     02, then the bits, big-endian    fixed    03, then the bytes
/// ```
package struct FieldValues: Sendable {
  typealias Value = (end: Int, field: Int, hasNull: Bool)

  package private(set) var bytes: [UInt8] = []
  /// The end of each value, and the number of its field.
  private(set) var values: [Value] = []
  private var field: Int = 0
  private var hasNull: Bool = false
  /// Each field that has ended has exactly one value.
  private(set) var hasOneValueEach: Bool = true
  /// The first field with a NaN, which cannot be ordered.
  package private(set) var fieldWithNaN: Int?

  package init() {}

  package init(capacity: Int) {
    bytes.reserveCapacity(capacity * 24)
    values.reserveCapacity(capacity)
  }

  package var count: Int { values.count }
  package var all: ByteStrings { ByteStrings(bytes, ends: values.map(\.end)) }

  func range(_ i: Int) -> Range<Int> { (i == 0 ? 0 : values[i - 1].end)..<values[i].end }

  /// The positions of a field's values.
  @inline(__always)
  func positions(of field: Int) -> Range<Int> {
    hasOneValueEach && field < self.field
      ? field..<field + 1 : firstPosition(from: field)..<firstPosition(from: field + 1)
  }

  private func firstPosition(from field: Int) -> Int {
    var low: Int = 0
    var high: Int = values.count
    while low < high {
      let middle: Int = (low &+ high) &>> 1
      if values[middle].field < field { low = middle &+ 1 } else { high = middle }
    }
    return low
  }

  /// The first value of a field; empty if it has none.
  package func bytes(ofField field: Int) -> [UInt8] { positions(of: field).first.map { Array(bytes[range($0)]) } ?? [] }

  /// Whether one of the values is in the ranges.
  package func intersects(_ ranges: ValueRanges) -> Bool {
    bytes.withUnsafeBytes { bytes in values.indices.contains { ranges.contains(RawBytes(rebasing: bytes[range($0)])) } }
  }

  /// Ends a value, which may have several parts.
  package mutating func endValue() {
    values.append((bytes.count, field, hasNull))
    hasNull = false
  }

  /// Ends a field, which may have any number of values.
  package mutating func endField() {
    field += 1
    if values.count != field { hasOneValueEach = false }
  }

  package mutating func removeAll() {
    bytes.removeAll(keepingCapacity: true)
    values.removeAll(keepingCapacity: true)
    field = 0
    hasNull = false
    hasOneValueEach = true
    fieldWithNaN = nil
  }

  // MARK: copies in one buffer

  private typealias PackedHead = (valueCount: Int, field: Int, fieldWithNaN: Int, hasOneValueEach: Bool)

  /// Appends a form that only this process can read.
  package func pack(into output: inout [UInt8]) {
    let head: PackedHead = (values.count, field, fieldWithNaN ?? -1, hasOneValueEach)
    withUnsafeBytes(of: head) { output.append(contentsOf: $0) }
    values.withUnsafeBytes { output.append(contentsOf: $0) }
    output.append(contentsOf: bytes)
  }

  /// Reads the result of `pack` into empty values, and reuses their memory.
  package mutating func fill(fromPacked packed: RawBytes) {
    let head: PackedHead = packed.loadUnaligned(as: PackedHead.self)
    var start: Int = MemoryLayout<PackedHead>.size
    for _ in 0..<head.valueCount {
      values.append(packed.loadUnaligned(fromByteOffset: start, as: Value.self))
      start += MemoryLayout<Value>.stride
    }
    bytes.append(contentsOf: packed.after(start))
    field = head.field
    hasOneValueEach = head.hasOneValueEach
    fieldWithNaN = head.fieldWithNaN < 0 ? nil : head.fieldWithNaN
  }

  // MARK: parts of a value

  package mutating func appendNull() {
    bytes.append(0)
    hasNull = true
  }

  /// Precedes a value that could have been null.
  package mutating func appendPresence() { bytes.append(1) }

  package mutating func append(magnitude: UInt64, isNegative: Bool) {
    Self.append(magnitude: magnitude, isNegative: isNegative, to: &bytes)
  }

  package mutating func append(_ value: Double) {
    bytes.append(2)
    appendBits(value)
  }

  /// One byte shorter than other floats: no time is so late that its bits begin with 0xFF.
  package mutating func append(seconds: Double) { appendBits(seconds.isNaN ? seconds : min(seconds, 1e300)) }

  private mutating func appendBits(_ value: Double) {
    if value.isNaN, fieldWithNaN == nil { fieldWithNaN = field }
    // Adding zero turns -0 into 0.
    let bits: UInt64 = (value + 0).bitPattern
    withUnsafeBytes(of: (bits >> 63 == 1 ? ~bits : bits | 1 << 63).bigEndian) { bytes.append(contentsOf: $0) }
  }

  /// - Parameter isComplete: false for the beginning of a text, which sorts before all texts that begin with it
  package mutating func append(text: RawBytes, isComplete: Bool = true) {
    Self.append(text: text, to: &bytes)
    if isComplete { bytes.append(0) }
  }

  /// For a type whose values all have the same length.
  package mutating func append(fixed: RawBytes) {
    bytes.append(3)
    bytes.append(contentsOf: fixed)
  }

  package static func encoding(of value: Int) -> [UInt8] {
    ByteWriter.with(capacity: ByteWriter.integerBytesMax) { writer in
      writer.append(magnitude: UInt64(value.magnitude), isNegative: value < 0)
      return Array(writer.bytes)
    }
  }

  /// Whether these bytes are the encoding of the integer.
  package static func isEncoding(_ bytes: RawBytes, of value: Int) -> Bool {
    ByteWriter.with(capacity: ByteWriter.integerBytesMax) { writer in
      writer.append(magnitude: UInt64(value.magnitude), isNegative: value < 0)
      return writer.bytes.compare(bytes) == 0
    }
  }

  static func append(magnitude: UInt64, isNegative: Bool, to bytes: inout [UInt8]) {
    ByteWriter.with(capacity: ByteWriter.integerBytesMax) { writer in
      writer.append(magnitude: magnitude, isNegative: isNegative)
      bytes.append(contentsOf: writer.bytes)
    }
  }

  static func append(text: RawBytes, to bytes: inout [UInt8]) {
    guard text.contains(where: { $0 &+ 2 < 4 }) else { return bytes.append(contentsOf: text) }
    ByteWriter.with(capacity: 2 * text.count) { writer in
      writer.append(text: text)
      bytes.append(contentsOf: writer.bytes)
    }
  }
}
