/// Lower-case hexadecimal.
package enum Hex {
  package static func text(_ bytes: some Sequence<UInt8>) -> String {
    String(decoding: digits(Array(bytes)), as: UTF8.self)
  }

  static func digits(_ bytes: [UInt8]) -> [UInt8] {
    func digit(_ value: UInt8) -> UInt8 { value &+ (value < 10 ? UInt8(ascii: "0") : UInt8(ascii: "a") - 10) }
    return Array(unsafeUninitializedCapacity: 2 * bytes.count) { digits, count in
      for (i, byte) in bytes.enumerated() {
        (digits[2 &* i], digits[2 &* i &+ 1]) = (digit(byte >> 4), digit(byte & 15))
      }
      count = 2 * bytes.count
    }
  }
}
