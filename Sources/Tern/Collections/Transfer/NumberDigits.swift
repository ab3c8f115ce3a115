/// Compares the digits of a number in a file with those that a field has kept. All numbers are in the notation of JSON.
enum NumberDigits {
  /// Programs print a `Double` with this many digits, so that it reads back equal.
  private static let printedDigitsMin: Int = 17

  /// Whether storing has lost nothing. The last digits of `0.10000000000000001` only describe the binary fraction that
  /// is also written `0.1`, so these two are the same.
  static func isSame(_ number: [UInt8], asStored stored: [UInt8]) -> Bool {
    let digits: [UInt8] = significant(in: number)
    let storedDigits: [UInt8] = significant(in: stored)
    if digits == storedDigits { return true }
    guard let value = Double(String(decoding: number, as: UTF8.self)), value.isNormal else { return false }
    let storedText = String(decoding: stored, as: UTF8.self)
    let isKeptAsDouble: Bool = storedDigits.count <= printedDigitsMin && Double(storedText) == value
    let isKeptAsFloat: Bool = Float(storedText).map { Double($0) } == value
    guard isKeptAsDouble || isKeptAsFloat else { return false }
    if digits == significant(in: Array(value.description.utf8)) { return true }
    return digits == printed(value, digitCount: max(printedDigitsMin, digits.count))
  }

  /// Whether a number has a fraction that is too small for a `Double`, through which an integer field reads it.
  static func hidesFraction(_ number: [UInt8]) -> Bool {
    guard number.contains(where: { $0 == UInt8(ascii: ".") || isExponentMark($0) }),
      let value = Double(String(decoding: number, as: UTF8.self)), value.magnitude < 0x1p53,
      let whole = Int64(exactly: value)
    else { return false }
    return significant(in: number) != significant(in: Array(String(whole).utf8))
  }

  static func isExponentMark(_ byte: UInt8) -> Bool { byte | 32 == UInt8(ascii: "e") }

  /// The digits from 0 to 9, without the zeros at both ends.
  private static func significant(in number: [UInt8]) -> [UInt8] {
    let mantissa: ArraySlice<UInt8> = number.prefix { !isExponentMark($0) }
    let digits: [UInt8] = mantissa.map { $0 &- UInt8(ascii: "0") }.filter { $0 < 10 }
    return withoutOuterZeros(digits)
  }

  private static func withoutOuterZeros(_ digits: [UInt8]) -> [UInt8] {
    var rest: ArraySlice<UInt8> = digits.drop { $0 == 0 }
    while rest.last == 0 { rest.removeLast() }
    return Array(rest)
  }

  /// The significant digits that C's `printf` writes, which rounds a tie to the even digit.
  private static func printed(_ value: Double, digitCount: Int) -> [UInt8] {
    let exact: [UInt8] = exactDigits(of: value)
    guard exact.count > digitCount else { return exact }
    var digits: [UInt8] = Array(exact.prefix(digitCount))
    let isTie: Bool = exact.count == digitCount + 1 && exact[digitCount] == 5
    let roundsUp: Bool = isTie ? !exact[digitCount - 1].isMultiple(of: 2) : exact[digitCount] >= 5
    guard roundsUp else { return withoutOuterZeros(digits) }
    while digits.last == 9 { digits.removeLast() }
    let last: UInt8 = digits.popLast() ?? 0
    return digits + [last + 1]
  }

  /// A normal `Double` is an integer times 2^n. For a negative n, it has the digits of that integer times 5^-n.
  private static func exactDigits(of value: Double) -> [UInt8] {
    let power: Int = Int(value.exponent) - Double.significandBitCount
    let base: UInt64 = power < 0 ? 5 : 2
    var lowestFirst: [UInt8] = [1]
    func multiply(by factor: UInt64) {
      var carry: UInt64 = 0
      for index in lowestFirst.indices {
        carry += UInt64(lowestFirst[index]) * factor
        lowestFirst[index] = UInt8(carry % 10)
        carry /= 10
      }
      while carry > 0 {
        lowestFirst.append(UInt8(carry % 10))
        carry /= 10
      }
    }
    multiply(by: value.significandBitPattern | 1 << UInt64(Double.significandBitCount))
    // Ten times 5^25 still fits into the carry.
    for done in stride(from: 0, to: abs(power), by: 25) {
      let factor: UInt64 = repeatElement(base, count: min(25, abs(power) - done)).reduce(1, *)
      multiply(by: factor)
    }
    return withoutOuterZeros(lowestFirst.reversed())
  }
}
