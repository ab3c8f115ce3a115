extension ExtendedFloat {
  private static let textBytesMax: Int = 5119

  /// Reads what strtold does, in decimal or hexadecimal. Like Redis, it refuses spaces, NaN, and a number that becomes
  /// infinite or zero.
  package init?(_ text: UnsafeRawBufferPointer) {
    guard text.count <= Self.textBytesMax else { return nil }
    var reader: NumberReader = NumberReader(text: text)
    let isNegative: Bool = reader.takeSign()
    guard let size: ExtendedFloat = reader.takeSize(), reader.isAtEnd else { return nil }
    self = isNegative ? -size : size
  }

  package init?(_ text: [UInt8]) {
    guard let value: ExtendedFloat = text.withUnsafeBytes({ ExtendedFloat($0) }) else { return nil }
    self = value
  }

  /// `%.17Lf` without trailing zeros. Not for infinities.
  package var text: [UInt8] {
    let unit: UInt128 = 100_000_000_000_000_000
    let scaled: UInt128 = Self.shiftRounding(UInt128(significand) * unit, by: max(0, -exponent))
    var whole: Natural = Natural(UInt64(scaled / unit))
    whole.shiftLeft(by: max(0, exponent))
    // The lowest digit first.
    var digits: [UInt8] = []
    digits.reserveCapacity(40)
    func append(_ number: UInt64, count: Int) {
      var number: UInt64 = number
      for _ in 0..<count {
        digits.append(UInt8(ascii: "0") + UInt8(number % 10))
        number /= 10
      }
    }
    var (fraction, places): (UInt64, Int) = (UInt64(scaled % unit), 17)
    if fraction != 0 {
      while fraction % 10 == 0 { (fraction, places) = (fraction / 10, places - 1) }
      append(fraction, count: places)
      digits.append(UInt8(ascii: "."))
    }
    repeat {
      let group: UInt64 = whole.divide(by: 10_000_000_000_000_000_000)
      append(group, count: whole.isZero ? sequence(first: group) { $0 < 10 ? nil : $0 / 10 }.count { _ in true } : 19)
    } while !whole.isZero
    if isNegative, scaled != 0 { digits.append(UInt8(ascii: "-")) }
    digits.reverse()
    return digits
  }
}

private struct NumberReader {
  let text: UnsafeRawBufferPointer
  var position: Int = 0

  var isAtEnd: Bool { position == text.count }

  /// Letters match in either case.
  private mutating func take(_ word: StaticString) -> Bool {
    let count: Int = word.utf8CodeUnitCount
    guard text.count - position >= count else { return false }
    for i in 0..<count {
      let (byte, wanted): (UInt8, UInt8) = (text[position + i], word.utf8Start[i])
      guard byte == wanted || wanted >= UInt8(ascii: "a") && byte | 0x20 == wanted else { return false }
    }
    position += count
    return true
  }

  /// Returns whether it is a minus.
  mutating func takeSign() -> Bool { !take("+") && take("-") }

  private mutating func takeDigit(radix: UInt64) -> UInt64? {
    guard !isAtEnd else { return nil }
    let (decimal, letter): (UInt8, UInt8) = (
      text[position] &- UInt8(ascii: "0"), (text[position] | 0x20) &- UInt8(ascii: "a")
    )
    guard decimal < 10 || radix == 16 && letter < 6 else { return nil }
    position += 1
    return UInt64(decimal < 10 ? decimal : letter + 10)
  }

  /// Far beyond the range of the numbers, all exponents count the same.
  private mutating func takeExponent() -> Int? {
    let isNegative: Bool = takeSign()
    guard var size: UInt64 = takeDigit(radix: 10) else { return nil }
    while let digit: UInt64 = takeDigit(radix: 10) { size = min(size * 10 + digit, 100_000) }
    return isNegative ? -Int(size) : Int(size)
  }

  mutating func takeSize() -> ExtendedFloat? {
    if take("infinity") || take("inf") { return .infinity }
    let radix: UInt64 = take("0x") ? 16 : 10
    var number: Natural = Natural(0)
    var (digits, places): (Int, Int?) = (0, nil)
    // Digits are collected in a word, since each multiplication goes through the whole number.
    var (word, factor): (UInt64, UInt64) = (0, 1)
    while true {
      if let digit: UInt64 = takeDigit(radix: radix) {
        if factor >= 1 << 60 {
          number.multiply(by: factor, adding: word)
          (word, factor) = (0, 1)
        }
        (word, factor) = (word * radix + digit, factor * radix)
        (digits, places) = (digits + 1, places.map { $0 + 1 })
      } else if places == nil, take(".") {
        places = 0
      } else {
        break
      }
    }
    guard digits > 0, let exponent: Int = take(radix == 16 ? "p" : "e") ? takeExponent() : 0 else { return nil }
    number.multiply(by: factor, adding: word)
    if number.isZero { return .zero }
    let tens: Int = radix == 16 ? 0 : exponent - (places ?? 0)
    let twos: Int = radix == 16 ? exponent - 4 * (places ?? 0) : 0
    // Spares the work for numbers that are certainly out of range. A decimal digit has about 3.32 bits.
    guard abs(number.bitCount + twos + tens * 332 / 100) < 16_600 else { return nil }
    let size: ExtendedFloat = number.rounded(fives: tens, twos: twos + tens)
    return size.isInfinite || size.isZero ? nil : size
  }
}

/// A whole number of any size. Most fit into `low`, and need no memory.
private struct Natural {
  private var low: UInt128
  /// The lowest word first. The last is not zero.
  private var high: [UInt64] = []

  init(_ value: UInt64) { low = UInt128(value) }

  var isZero: Bool { low == 0 && high.isEmpty }
  var bitCount: Int {
    high.last.map { 128 + 64 * high.count - $0.leadingZeroBitCount } ?? 128 - low.leadingZeroBitCount
  }

  mutating func multiply(by factor: UInt64, adding addend: UInt64 = 0) {
    var carry: UInt64 = addend
    func step(_ word: UInt64) -> UInt64 {
      let product: UInt128 = UInt128(word) &* UInt128(factor) &+ UInt128(carry)
      carry = UInt64(product >> 64)
      return UInt64(truncatingIfNeeded: product)
    }
    let first: UInt64 = step(UInt64(truncatingIfNeeded: low))
    low = UInt128(step(UInt64(low >> 64))) << 64 | UInt128(first)
    for i in high.indices { high[i] = step(high[i]) }
    if carry != 0 { high.append(carry) }
  }

  /// Returns the remainder.
  mutating func divide(by divisor: UInt64) -> UInt64 {
    var rest: UInt64 = 0
    func step(_ word: UInt64) -> UInt64 {
      let result: (quotient: UInt64, remainder: UInt64) = divisor.dividingFullWidth((rest, word))
      rest = result.remainder
      return result.quotient
    }
    for i in high.indices.reversed() { high[i] = step(high[i]) }
    if high.last == 0 { high.removeLast() }
    let second: UInt64 = step(UInt64(low >> 64))
    low = UInt128(second) << 64 | UInt128(step(UInt64(truncatingIfNeeded: low)))
    return rest
  }

  mutating func shiftLeft(by count: Int) {
    for left in stride(from: count, to: 0, by: -63) { multiply(by: 1 << min(left, 63)) }
  }

  /// The nearest to `self × 5^fives × 2^twos`.
  consuming func rounded(fives: Int, twos: Int) -> ExtendedFloat {
    /// 5^27 fits into a word.
    func power(_ left: Int) -> UInt64 { (0..<min(left, 27)).reduce(1) { power, _ in power * 5 } }
    for left in stride(from: fives, to: 0, by: -27) { multiply(by: power(left)) }
    // The quotient needs some bits more than the significand. A division by 5 takes less than 7/3 of a bit.
    let room: Int = fives < 0 ? max(0, 68 - bitCount - fives * 7 / 3) : 0
    shiftLeft(by: room)
    var (exponent, lost): (Int, UInt64) = (twos - room, 0)
    for left in stride(from: -fives, to: 0, by: -27) { lost |= divide(by: power(left)) }
    while bitCount > 128 {
      let count: Int = min(bitCount - 128, 63)
      lost |= divide(by: 1 << count)
      exponent += count
    }
    return .rounding(low | (lost != 0 ? 1 : 0), times: exponent)
  }
}
