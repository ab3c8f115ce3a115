/// The 80-bit numbers of x86, in which Redis computes INCRBYFLOAT. C's long double is another type on arm64 and on
/// macOS, and would give other digits there.
///
/// The value is `significand × 2^exponent`. Results are rounded to the nearest, and ties to even.
package struct ExtendedFloat: Comparable, Sendable {
  private static let exponents: ClosedRange<Int> = -16_445...16_320

  package static var zero: ExtendedFloat {
    ExtendedFloat(isNegative: false, significand: 0, exponent: exponents.lowerBound)
  }
  static var greatest: ExtendedFloat {
    ExtendedFloat(isNegative: false, significand: .max, exponent: exponents.upperBound)
  }
  static var infinity: ExtendedFloat {
    ExtendedFloat(isNegative: false, significand: 1 << 63, exponent: exponents.upperBound + 1)
  }

  private(set) var isNegative: Bool
  /// Its highest bit is set, unless the exponent is the lowest.
  private(set) var significand: UInt64
  private(set) var exponent: Int

  package var isInfinite: Bool { exponent > Self.exponents.upperBound }
  var isZero: Bool { significand == 0 }

  package static prefix func - (value: ExtendedFloat) -> ExtendedFloat {
    ExtendedFloat(isNegative: !value.isNegative, significand: value.significand, exponent: value.exponent)
  }

  package static func == (a: ExtendedFloat, b: ExtendedFloat) -> Bool { a.rank == b.rank }
  package static func < (a: ExtendedFloat, b: ExtendedFloat) -> Bool { a.rank < b.rank }

  private var rank: Int128 {
    let size: Int128 = Int128(exponent - Self.exponents.lowerBound) << 64 | Int128(significand)
    return isNegative ? -size : size
  }

  /// Infinite if either is. Infinities of both signs give an infinity, too, since nobody here needs NaN.
  package static func + (a: ExtendedFloat, b: ExtendedFloat) -> ExtendedFloat {
    let (large, small): (ExtendedFloat, ExtendedFloat) = a.rank.magnitude >= b.rank.magnitude ? (a, b) : (b, a)
    if large.isInfinite { return large }
    let (base, exact): (UInt128, UInt128) = (UInt128(large.significand) << 63, UInt128(small.significand) << 63)
    let distance: Int = large.exponent - small.exponent
    // The lowest bit stands for all that were shifted out. It is far below those that decide the rounding.
    let aligned: UInt128 = exact >> distance | (exact.trailingZeroBitCount < distance && exact != 0 ? 1 : 0)
    let size: ExtendedFloat = rounding(
      large.isNegative == small.isNegative ? base + aligned : base - aligned, times: large.exponent - 63)
    return large.isNegative ? -size : size
  }

  /// The nearest to `bits × 2^exponent`.
  static func rounding(_ bits: UInt128, times exponent: Int) -> ExtendedFloat {
    guard bits != 0 else { return zero }
    var target: Int = max(exponent + 64 - bits.leadingZeroBitCount, exponents.lowerBound)
    var rounded: UInt128 = shiftRounding(bits, by: target - exponent)
    if rounded > UInt64.max { (rounded, target) = (rounded >> 1, target + 1) }
    return target > exponents.upperBound
      ? infinity : ExtendedFloat(isNegative: false, significand: UInt64(rounded), exponent: target)
  }

  /// `bits / 2^count`, rounded.
  static func shiftRounding(_ bits: UInt128, by count: Int) -> UInt128 {
    let kept: UInt128 = bits >> count
    guard count > 0, bits >> (count - 1) & 1 == 1 else { return kept }
    return bits.trailingZeroBitCount < count - 1 || kept & 1 == 1 ? kept + 1 : kept
  }

  /// Seconds as milliseconds, rounded up. nil if that exceeds 64 bits; the lowest integer if it is below them.
  var milliseconds: Int64? {
    let size: ExtendedFloat = isInfinite ? self : Self.rounding(UInt128(significand) * 1000, times: exponent)
    guard size.exponent < 0 else { return isNegative ? .min : nil }
    let whole: Int64 = Int64(size.significand >> -size.exponent)
    if isNegative { return -whole }
    let hasFraction: Bool = !size.isZero && size.significand.trailingZeroBitCount < -size.exponent
    return hasFraction && whole == .max ? nil : whole + (hasFraction ? 1 : 0)
  }
}
