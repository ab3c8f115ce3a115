/// A number of a document. Integers from -2^63 to 2^64 - 1 are exact, and differ from floats: `1` is not printed as
/// `1.0`.
enum JSONNumber {
  case integer(Int128)
  case float(Double)

  static var integers: ClosedRange<Int128> { Int128(Int64.min)...Int128(UInt64.max) }

  var double: Double {
    switch self {
    case .integer(let value):
      value < 0 ? Double(Int64(truncatingIfNeeded: value)) : Double(UInt64(truncatingIfNeeded: value))
    case .float(let value): value
    }
  }

  func isLess(than other: JSONNumber) -> Bool {
    if case .integer(let a) = self, case .integer(let b) = other { a < b } else { double < other.double }
  }

  /// The canonical text of a finite number: the fewest digits that read back as it, with an exponent below 1e-5 and
  /// from 1e16.
  @inline(never)
  var text: [UInt8] {
    if case .integer(let value) = self {
      return Array(
        (value < 0 ? String(Int64(truncatingIfNeeded: value)) : String(UInt64(truncatingIfNeeded: value))).utf8)
    }
    // Swift's own text has the right digits, in another form.
    let printed: [UInt8] = Array(double.magnitude.description.utf8)
    let mantissa: ArraySlice<UInt8> = printed.prefix { $0 != UInt8(ascii: "e") }
    var digits: [UInt8] = mantissa.filter { $0.isDigit }
    var point: Int = mantissa.firstIndex(of: .dot) ?? mantissa.count
    point += Int(String(decoding: printed.dropFirst(mantissa.count + 1), as: UTF8.self)) ?? 0
    while digits.count > 1, digits.last == .digitZero { digits.removeLast() }
    while digits.count > 1, digits.first == .digitZero {
      digits.removeFirst()
      point -= 1
    }
    if point > 16 || point < -4 {
      if digits.count > 1 { digits.insert(.dot, at: 1) }
      digits += Array("e\(point - 1)".utf8)
    } else {
      while digits.count <= point { digits.append(.digitZero) }
      for _ in 0..<max(0, 1 - point) { digits.insert(.digitZero, at: 0) }
      digits.insert(.dot, at: max(1, point))
    }
    if double.sign == .minus { digits.insert(.minus, at: 0) }
    return digits
  }
}

/// The text of a number, taken apart: `significand` times ten to the power of `exponent`.
struct NumberText {
  private let start: Bytes
  /// After the number; if it is not valid, at the byte that is wrong.
  private(set) var end: Bytes
  private(set) var isValid: Bool = false
  /// Meaningless with more than 19 digits.
  private var significand: UInt64 = 0
  /// Without leading zeros.
  private var digitCount: Int = 0
  private var exponent: Int = 0
  private var hasFraction: Bool = false
  private var hasExponent: Bool = false

  /// 5^27 is the last that fits into 63 bits.
  private static let powersOfFive: [UInt64] = [
    1, 5, 25, 125, 625, 3125, 15625, 78125, 390_625, 1_953_125, 9_765_625, 48_828_125, 244_140_625, 1_220_703_125,
    6_103_515_625,
    30_517_578_125, 152_587_890_625, 762_939_453_125, 3_814_697_265_625, 19_073_486_328_125, 95_367_431_640_625,
    476_837_158_203_125,
    2_384_185_791_015_625, 11_920_928_955_078_125, 59_604_644_775_390_625, 298_023_223_876_953_125,
    1_490_116_119_384_765_625,
    7_450_580_596_923_828_125,
  ]

  /// Reads the number at `start`, which is before `limit`.
  init(_ start: Bytes, _ limit: Bytes) {
    self.start = start
    end = start.pointee == .minus ? start + 1 : start
    guard end < limit, end.pointee.isDigit else { return }
    if end.pointee == .digitZero {
      end += 1
      if end < limit, end.pointee.isDigit { return }
    } else {
      readDigits(limit)
    }
    if end < limit, end.pointee == .dot {
      end += 1
      let first: Bytes = end
      while digitCount == 0, end < limit, end.pointee == .digitZero { end += 1 }
      readDigits(limit)
      guard end > first else { return }
      (hasFraction, exponent) = (true, first - end)
    }
    if end < limit, end.pointee | 0x20 == UInt8(ascii: "e") {
      end += 1
      let isNegative: Bool = end < limit && end.pointee == .minus
      if isNegative || (end < limit && end.pointee == UInt8(ascii: "+")) { end += 1 }
      guard end < limit, end.pointee.isDigit else { return }
      var power: Int = 0
      while end < limit, end.pointee.isDigit {
        power = min(power &* 10 &+ Int(end.pointee & 15), 1 << 40)
        end += 1
      }
      (hasExponent, exponent) = (true, isNegative ? exponent &- power : exponent &+ power)
    }
    isValid = true
  }

  @inline(__always)
  private mutating func readDigits(_ limit: Bytes) {
    var (next, value): (Bytes, UInt64) = (end, significand)
    while next + 8 <= limit {
      var word: UInt64 = Scan.word(next) ^ Scan.ones &* 0x30
      guard (word | (word &+ Scan.ones &* 0x76)) & Scan.highBits == 0 else { break }
      // Joins neighbours: to pairs, to fours, to all eight digits.
      word = (word &* 10 &+ word &>> 8) & 0x00ff_00ff_00ff_00ff
      word = (word &* 100 &+ word &>> 16) & 0x0000_ffff_0000_ffff
      value = value &* 100_000_000 &+ (word &* 10000 &+ word &>> 32) & 0xffff_ffff
      next += 8
    }
    while next < limit, next.pointee.isDigit {
      value = value &* 10 &+ UInt64(next.pointee & 15)
      next += 1
    }
    digitCount &+= next - end
    (end, significand) = (next, value)
  }

  private var isNegative: Bool { start.pointee == .minus }
  private var string: String { String(decoding: UnsafeBufferPointer(start: start, count: end - start), as: UTF8.self) }

  var value: JSONNumber {
    guard !hasFraction, !hasExponent, digitCount <= 20, !isNegative || digitCount > 0 else { return .float(double) }
    let integer: Int128 =
      digitCount == 20 ? Int128(string) ?? .max : isNegative ? -Int128(significand) : Int128(significand)
    return JSONNumber.integers.contains(integer) ? .integer(integer) : .float(double)
  }

  /// Correctly rounded; infinite if it is too large.
  var double: Double {
    guard digitCount <= 19, exponent <= 0, exponent >= -27 else { return Double(string) ?? .infinity }
    var magnitude: Double = Double(significand)
    if exponent < 0, significand != 0 {
      // 10^k is 5^k × 2^k. The quotient has at least 63 bits, and its last one stands for the remainder, so it is
      // rounded only once.
      let five: UInt64 = Self.powersOfFive[0 &- exponent]
      let (left, right): (Int, Int) = (significand.leadingZeroBitCount, five.leadingZeroBitCount)
      let dividend: UInt64 = significand &<< left
      let (quotient, remainder): (UInt64, UInt64) = (five &<< right).dividingFullWidth(
        (dividend &>> 1, dividend &<< 63))
      let scale: Double = Double(bitPattern: UInt64(truncatingIfNeeded: 1023 &- 63 &+ right &- left &+ exponent) &<< 52)
      magnitude = Double(quotient | (remainder == 0 ? 0 : 1)) * scale
    }
    return isNegative ? -magnitude : magnitude
  }

  /// True only if `value.text` is this text. It is true for nearly all numbers that a program has printed, which saves
  /// printing them.
  var isCanonical: Bool {
    guard !hasExponent else { return false }
    guard hasFraction else { return digitCount <= 18 && (digitCount > 0 || !isNegative) }
    guard digitCount &+ exponent > -5, digitCount <= 17 else { return false }
    // Any 15 digits survive the way through a Double.
    if digitCount <= 15 { return exponent == -1 || significand % 10 != 0 }
    return isShortest
  }

  /// Whether these digits are the nearest to the Double, and fewer digits would read as another one.
  private var isShortest: Bool {
    let double: Double = double
    let shift: Int = 1075 &- Int(double.exponentBitPattern) &+ exponent
    guard shift > 0, shift < 64 else { return false }
    // In units of 10^exponent / 2^shift, neighbouring Doubles are `spacing` apart.
    let spacing: UInt128 = UInt128(Self.powersOfFive[0 &- exponent])
    let exact: UInt128 = UInt128(double.significandBitPattern | 1 << 52) &* spacing
    func twiceTheDistance(_ digits: UInt64) -> UInt128 {
      let scaled: UInt128 = UInt128(digits) &<< UInt128(truncatingIfNeeded: shift)
      return (scaled > exact ? scaled &- exact : exact &- scaled) &* 2
    }
    let below: UInt64 = significand / 10 &* 10
    return twiceTheDistance(significand) < UInt128(UInt64(1) &<< shift) && twiceTheDistance(below) > spacing
      && twiceTheDistance(below &+ 10) > spacing
  }
}
