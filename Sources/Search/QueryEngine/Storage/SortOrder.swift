internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// The documents in the order of a SORTABLE field, and then in `KeyOrder`. All zero bytes are an empty order.
///
/// ```
/// entry   0 │ rank │ slot        in the order of the documents
///         1 │ slot               a value that is not ordered by its bytes, such as a boolean
///         2 │ slot │ entry       finds the entry of a document that changes
/// rank    number or text │ 0 │ the key's length │ key
///         the beginning of a long text │ 1
/// ```
///
/// Long texts and keys are cut off, so documents with the same rank must still be compared.
struct SortOrder {
  private static let bytesMax: Int = 200

  private(set) var entries: ByteTree
  /// A JSON document has had null, or an array in place of a number. An aggregation sorts those differently.
  var hadOtherValues: Bool

  /// Whether `walk` has all documents that have a value.
  var isComplete: Bool { [UInt8(1)].withUnsafeBytes(entries.rank) == [UInt8(2)].withUnsafeBytes(entries.rank) }

  static func entry(number: UInt64, key: RawBytes) -> [UInt8] { [0] + bytes(number) + ending(key) }

  /// nil for no value.
  static func entry(_ value: RowValue?, key: RawBytes) -> [UInt8]? {
    guard case .text(let text)? = value else { return value == nil || value == .null ? nil : [1] }
    let head: ArraySlice<UInt8> = text.prefix(bytesMax).prefix { $0 > 1 }
    return [0] + head + (head.count < text.count ? [1] : ending(key))
  }

  /// The beginning of an entry that `walk` visits, which all documents with the same value share.
  static func value(in entry: RawBytes, isNumber: Bool) -> RawBytes {
    entry.first(isNumber ? 9 : 1 + (entry.dropFirst().firstIndex { $0 <= 1 } ?? 0))
  }

  private static func ending(_ key: RawBytes) -> [UInt8] {
    [0] + bytes(UInt32(truncatingIfNeeded: key.count)) + key.prefix(bytesMax)
  }
  private static func bytes(_ number: some FixedWidthInteger) -> [UInt8] {
    withUnsafeBytes(of: number.bigEndian) { Array($0) }
  }

  /// - Parameter entry: without the slot; nil removes the document
  mutating func set(_ entry: [UInt8]?, of slot: UInt32, _ heap: ValueHeap) {
    let (number, head): ([UInt8], [UInt8]) = (Self.bytes(slot), [2] + Self.bytes(slot))
    var old: [UInt8]?
    walk(head, head + [255], isDescending: false) {
      old = Array($0.after(head.count))
      return false
    }
    guard old != entry else { return }
    if let old { for key in [old + number, head + old] { key.withUnsafeBytes { entries.remove($0, heap) } } }
    if let entry { for key in [entry + number, head + entry] { key.withUnsafeBytes { entries.insert($0, heap) } } }
  }

  /// Visits entries that end with a slot, until `body` returns false.
  ///
  /// - Parameter numbers: for a numeric field, the `ValueKey`s to visit
  func walk(_ numbers: ClosedRange<UInt64>?, isDescending: Bool, _ body: (RawBytes) -> Bool) {
    guard let numbers else { return walk([0], [1], isDescending: isDescending, body) }
    walk(
      [0] + Self.bytes(numbers.lowerBound), [0] + Self.bytes(numbers.upperBound) + [1], isDescending: isDescending, body
    )
  }

  private func walk(_ lower: [UInt8], _ upper: [UInt8], isDescending: Bool, _ body: (RawBytes) -> Bool) {
    _ = lower.withUnsafeBytes { lower in
      upper.withUnsafeBytes { entries.walk(from: lower, to: $0, isDescending: isDescending, body) }
    }
  }
}
