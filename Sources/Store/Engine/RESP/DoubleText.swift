internal import CTern

/// Doubles as text, as Redis 7.2 and later write them: the fewest digits that read back as the same number.
package enum DoubleText {
  /// The most that `write` needs.
  package static let bytesMax = 40

  /// The value as an integer, where its text is that integer's: up to 2^62.
  @inline(__always)
  package static func integer(_ value: Double) -> Int64? {
    guard let integer = Int64(exactly: value), integer.magnitude <= 1 << 62, integer != 0 || value.sign == .plus else {
      return nil
    }
    return integer
  }

  /// Writes up to `bytesMax` bytes, and returns how many.
  @inline(__always)
  package static func write(_ value: Double, to out: UnsafeMutableRawPointer) -> Int {
    if let integer = integer(value) { return Decimal.write(integer, to: out) }
    return writeFraction(value, to: out)
  }

  /// `body` gets the text, valid while it runs.
  @inline(__always)
  package static func with<R>(_ value: Double, _ body: (UnsafeRawBufferPointer) -> R) -> R {
    withUnsafeTemporaryAllocation(byteCount: bytesMax, alignment: 8) { out in
      guard let base = out.baseAddress else { return body(UnsafeRawBufferPointer(start: nil, count: 0)) }
      return body(UnsafeRawBufferPointer(start: base, count: write(value, to: base)))
    }
  }

  /// C's `%.17g`. Redis still writes so in ZSCAN of a large set and in DEBUG DIGEST.
  package static func withSeventeenDigits<R>(_ value: Double, _ body: (UnsafeRawBufferPointer) -> R) -> R {
    withUnsafeTemporaryAllocation(of: CChar.self, capacity: bytesMax) { out in
      guard let base = out.baseAddress else { return body(UnsafeRawBufferPointer(start: nil, count: 0)) }
      return body(UnsafeRawBufferPointer(start: base, count: Int(tern_format_double(value, base))))
    }
  }

  @inline(never)
  private static func writeFraction(_ value: Double, to out: UnsafeMutableRawPointer) -> Int {
    var writer = Writer(out: out)
    if value.isNaN {
      writer.text("nan")
      return writer.count
    }
    if value.sign == .minus { writer.byte(UInt8(ascii: "-")) }
    if value.isInfinite {
      writer.text("inf")
    } else if value == 0 {
      writer.text("0")
    } else {
      withUnsafeTemporaryAllocation(byteCount: 24, alignment: 8) { digits in
        let (count, exponent) = shortestDigits(of: value.magnitude, digits)
        writer.number(UnsafeRawBufferPointer(rebasing: digits[..<count]), exponent: exponent)
      }
    }
    return writer.count
  }

  /// The digits of the value without zeros around them, and the power of ten of the last one.
  private static func shortestDigits(of value: Double, _ digits: UnsafeMutableRawBufferPointer) -> (
    count: Int, exponent: Int
  ) {
    var count = 0
    var exponent = 0
    var isFraction = false
    // Swift's own text has the right digits. Only its form is another: 1e-07, 12345678901234567000.0.
    var text: String = value.description
    text.withUTF8 { text in
      for (i, byte) in text.enumerated() {
        switch byte {
        case UInt8(ascii: "."): isFraction = true
        case UInt8(ascii: "e"):
          let power: Int = text.dropFirst(i + 2).reduce(0) { $0 * 10 + Int($1 & 15) }
          exponent += text.dropFirst(i + 1).first == UInt8(ascii: "-") ? -power : power
          return
        default:
          if isFraction { exponent &-= 1 }
          guard count > 0 || byte != UInt8(ascii: "0"), count < digits.count else { continue }
          digits[count] = byte
          count &+= 1
        }
      }
    }
    while count > 1, digits[count - 1] == UInt8(ascii: "0") {
      count -= 1
      exponent += 1
    }
    return (count, exponent)
  }

  private struct Writer {
    let out: UnsafeMutableRawPointer
    var count = 0

    init(out: UnsafeMutableRawPointer) { self.out = out }

    mutating func byte(_ byte: UInt8) {
      out.storeBytes(of: byte, toByteOffset: count, as: UInt8.self)
      count += 1
    }
    mutating func text(_ text: StaticString) { text.withUTF8Buffer { bytes(UnsafeRawBufferPointer($0)) } }
    mutating func bytes(_ bytes: UnsafeRawBufferPointer) {
      guard let base = bytes.baseAddress else { return }
      (out + count).copyMemory(from: base, byteCount: bytes.count)
      count += bytes.count
    }
    mutating func zeros(_ number: Int) { for _ in 0..<max(0, number) { byte(UInt8(ascii: "0")) } }

    /// `digits` times ten to the power of `exponent`. Redis writes the number out where that takes few zeros.
    mutating func number(_ digits: UnsafeRawBufferPointer, exponent: Int) {
      let magnitude = abs(exponent + digits.count - 1)
      if exponent >= 0, magnitude < digits.count + 7 {
        bytes(digits)
        return zeros(exponent)
      }
      if exponent < 0, exponent > -7 || magnitude < 4 {
        let whole = digits.count + exponent
        if whole > 0 {
          bytes(UnsafeRawBufferPointer(rebasing: digits[..<whole]))
          byte(UInt8(ascii: "."))
          return bytes(UnsafeRawBufferPointer(rebasing: digits[whole...]))
        }
        text("0.")
        zeros(-whole)
        return bytes(digits)
      }
      bytes(UnsafeRawBufferPointer(rebasing: digits.prefix(1)))
      if digits.count > 1 {
        byte(UInt8(ascii: "."))
        bytes(UnsafeRawBufferPointer(rebasing: digits.dropFirst()))
      }
      byte(UInt8(ascii: "e"))
      byte(exponent + digits.count - 1 < 0 ? UInt8(ascii: "-") : UInt8(ascii: "+"))
      count += Decimal.write(Int64(magnitude), to: out + count)
    }
  }
}
