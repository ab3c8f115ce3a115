internal import TernDataTypes
internal import TernEngine
internal import TernIndex

/// Encodes numbers and geographic locations as integers that sort in the same order. Locations are ordered by latitude,
/// and exact to a centimetre.
enum ValueKey {
  /// The reserved keys `none` and `several` are never the encoding of a number or a location.
  static let none: UInt64 = 0
  static let several: UInt64 = 1

  static func of(_ number: Double) -> UInt64 { number < 0 ? ~number.bitPattern : number.bitPattern | 1 << 63 }
  static func number(_ key: UInt64) -> Double { Double(bitPattern: key >> 63 == 0 ? ~key : key ^ 1 << 63) }

  private static let stepsPerDegree: Double = Double(UInt32.max) / 360

  /// Both are within ±180.
  static func of(longitude: Double, latitude: Double) -> UInt64 {
    UInt64(((latitude + 180) * stepsPerDegree).rounded()) << 32 | UInt64(((longitude + 180) * stepsPerDegree).rounded())
  }

  static func point(_ key: UInt64) -> GeoPoint {
    GeoPoint(
      longitude: Double(key & 0xFFFF_FFFF) / stepsPerDegree - 180, latitude: Double(key >> 32) / stepsPerDegree - 180)
  }
}

/// The values of a field with numbers or geographic locations, by document and in their order. All zero bytes are an
/// empty column.
struct ValueColumn {
  /// `ValueKey.several` stands for the values in the document's record.
  private(set) var values: PagedArray<UInt64>
  /// Value and slot, most significant byte first.
  private(set) var order: ByteTree
  /// A document has had several values.
  private(set) var mayRepeat: Bool

  @inline(__always) subscript(slot: UInt32) -> UInt64 { values.address(Int(slot))?.pointee ?? ValueKey.none }

  /// Counts each value of a document.
  func count(in range: ClosedRange<UInt64>) -> Int {
    Self.withKey(range.upperBound, .max, order.rank) - Self.withKey(range.lowerBound, 0, order.rank)
  }

  func appendSlots(in range: ClosedRange<UInt64>, to slots: inout [UInt32]) {
    Self.withKey(range.lowerBound, 0) { lower in
      Self.withKey(range.upperBound, .max) { order.appendNumbers(from: lower, to: $0, into: &slots) }
    }
  }

  /// Visits entries that end with a slot, until `body` returns false.
  func walk(_ range: ClosedRange<UInt64>, isDescending: Bool, _ body: (RawBytes) -> Bool) {
    _ = Self.withKey(range.lowerBound, 0) { lower in
      Self.withKey(range.upperBound, .max) { order.walk(from: lower, to: $0, isDescending: isDescending, body) }
    }
  }

  /// - Parameter old: the values in the document's record
  mutating func set(_ new: UnsafeMutableBufferPointer<UInt64>, of slot: UInt32, old: () -> [UInt64], _ heap: ValueHeap)
  {
    let (before, after): (UInt64, UInt64) = (self[slot], new.count > 1 ? ValueKey.several : new.first ?? ValueKey.none)
    if before == ValueKey.several {
      let old: [UInt64] = old()
      guard !old.elementsEqual(new) else { return }
      for value in old { Self.withKey(value, slot) { order.remove($0, heap) } }
    } else if before == after {
      return
    } else if before != ValueKey.none {
      Self.withKey(before, slot) { order.remove($0, heap) }
    }
    for value in new { Self.withKey(value, slot) { order.insert($0, heap) } }
    values.editable(Int(slot), heap).pointee = after
    if new.count > 1 { mayRepeat = true }
  }

  private static func withKey<Value>(_ value: UInt64, _ slot: UInt32, _ body: (RawBytes) -> Value) -> Value {
    withUnsafeBytes(of: (value.bigEndian, slot.bigEndian)) { body($0.first(12)) }
  }
}
