#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The type of a field that has a sum and an average: an integer, `Double`, `Float`, `Decimal`, or an optional of one.
public protocol Summable: Indexable {
  /// The type of a sum: `Int` for integers, `Double` for floating-point numbers, and `Decimal` for `Decimal`.
  associatedtype Sum: AdditiveArithmetic, Sendable
  /// The type of an average: `Decimal` for `Decimal`, and `Double` for all other types.
  associatedtype Average: Sendable

  /// Returns `sum` plus this value, or nil if the result is out of range.
  @_documentation(visibility: internal)
  func added(to sum: Sum) -> Sum?

  /// Returns `sum` divided by `count`, which must be positive.
  @_documentation(visibility: internal)
  static func average(of sum: Sum, count: Int) -> Average
}

extension Summable where Self: FixedWidthInteger {
  /// Returns `sum` plus this value, or nil if the result is out of range.
  @_documentation(visibility: internal)
  public func added(to sum: Int) -> Int? {
    guard let (result, overflow) = Int(exactly: self)?.addingReportingOverflow(sum), !overflow else { return nil }
    return result
  }

  /// Returns `sum` divided by `count`, which must be positive.
  @_documentation(visibility: internal)
  public static func average(of sum: Int, count: Int) -> Double { Double(sum) / Double(count) }
}

extension Summable where Self: BinaryFloatingPoint {
  /// Returns `sum` plus this value, or nil if the result is out of range.
  @_documentation(visibility: internal)
  public func added(to sum: Double) -> Double? { (sum + Double(self)).isFinite ? sum + Double(self) : nil }

  /// Returns `sum` divided by `count`, which must be positive.
  @_documentation(visibility: internal)
  public static func average(of sum: Double, count: Int) -> Double { sum / Double(count) }
}

extension Int: Summable {}
extension Int8: Summable {}
extension Int16: Summable {}
extension Int32: Summable {}
extension Int64: Summable {}
extension UInt: Summable {}
extension UInt8: Summable {}
extension UInt16: Summable {}
extension UInt32: Summable {}
extension UInt64: Summable {}
extension Double: Summable {}
extension Float: Summable {}

extension Decimal: Summable {
  /// Returns `sum` plus this value, or nil if the result is out of range.
  @_documentation(visibility: internal)
  public func added(to sum: Decimal) -> Decimal? { (sum + self).isNaN ? nil : sum + self }

  /// Returns `sum` divided by `count`, which must be positive.
  @_documentation(visibility: internal)
  public static func average(of sum: Decimal, count: Int) -> Decimal { sum / Decimal(count) }
}

extension Optional: Summable where Wrapped: Summable {
  /// Returns `sum` plus the wrapped value, or nil if the result is out of range. If there is no wrapped value, `sum` is
  /// returned unchanged.
  @_documentation(visibility: internal)
  public func added(to sum: Wrapped.Sum) -> Wrapped.Sum? {
    guard let self else { return sum }
    return self.added(to: sum)
  }

  /// Returns `sum` divided by `count`, which must be positive.
  @_documentation(visibility: internal)
  public static func average(of sum: Wrapped.Sum, count: Int) -> Wrapped.Average {
    Wrapped.average(of: sum, count: count)
  }
}
