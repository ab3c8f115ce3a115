/// The name of one history of the log: 40 lowercase hexadecimal digits. Two nodes that hold the same id and the same
/// offset hold the same bytes.
///
/// A primary signs the names that it gives (`ReplicationOrigin`): 96 bits are random then, and the other 64 are two
/// marks that are computed from the random bits. One mark identifies the primary's address, and the other identifies
/// the start of its process.
package struct ReplicationID: Hashable, Sendable, CustomStringConvertible {
  package static let digitCount = 40
  /// Redis's word for "none" in INFO (`master_replid2`).
  package static let none = ReplicationID(high: 0, middle: 0, low: 0)

  private let high: UInt64
  private let middle: UInt64
  private let low: UInt32

  private init(high: UInt64, middle: UInt64, low: UInt32) {
    self.high = high
    self.middle = middle
    self.low = low
  }

  /// nil unless `digits` are exactly 40 hexadecimal digits of either case.
  package init?(_ digits: some Collection<UInt8>) {
    guard digits.count == Self.digitCount else { return nil }
    var high: UInt64 = 0
    var middle: UInt64 = 0
    var low: UInt32 = 0
    for (position, digit) in digits.enumerated() {
      guard let value = Self.value(of: digit) else { return nil }
      if position < 16 {
        high = high << 4 | UInt64(value)
      } else if position < 32 {
        middle = middle << 4 | UInt64(value)
      } else {
        low = low << 4 | UInt32(value)
      }
    }
    self.init(high: high, middle: middle, low: low)
  }

  package init?(_ text: String) { self.init(Array(text.utf8)) }

  package static func random(using generator: inout some RandomNumberGenerator) -> ReplicationID {
    ReplicationID(high: generator.next(), middle: generator.next(), low: generator.next())
  }

  package var isNone: Bool { self == Self.none }

  package func signed(by origin: ReplicationOrigin) -> ReplicationID {
    ReplicationID(high: high, middle: (middle >> 32) << 32 | UInt64(mark(origin.address)), low: mark(origin.start))
  }

  /// Whether a primary at the origin's address created this id, during any start of its process.
  func isOfAddress(_ origin: ReplicationOrigin) -> Bool { UInt32(truncatingIfNeeded: middle) == mark(origin.address) }
  func isOfStart(_ origin: ReplicationOrigin) -> Bool { low == mark(origin.start) }

  /// SplitMix64's last steps, over the random part and the key.
  private func mark(_ key: UInt64) -> UInt32 {
    var value = (high ^ (middle >> 32 &* 0x9E37_79B9_7F4A_7C15)) &+ key
    value = (value ^ value >> 30) &* 0xBF58_476D_1CE4_E5B9
    value = (value ^ value >> 27) &* 0x94D0_49BB_1331_11EB
    return UInt32(truncatingIfNeeded: value >> 32 ^ value)
  }

  package var utf8: [UInt8] {
    Array(unsafeUninitializedCapacity: Self.digitCount) { digits, count in
      for i in 0..<Self.digitCount {
        let word: UInt64 = i < 16 ? high : i < 32 ? middle : UInt64(low) << 32
        digits[i] = Self.digit(UInt8(truncatingIfNeeded: word &>> (60 &- 4 &* (i & 15))) & 15)
      }
      count = Self.digitCount
    }
  }

  package var description: String { String(decoding: utf8, as: UTF8.self) }

  private static func digit(_ value: UInt8) -> UInt8 {
    value < 10 ? UInt8(ascii: "0") + value : UInt8(ascii: "a") + value - 10
  }

  private static func value(of digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
    default: nil
    }
  }
}
