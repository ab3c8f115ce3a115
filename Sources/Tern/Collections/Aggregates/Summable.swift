#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The type of a field that has a sum and an average: an integer, `Double`, `Float`, `Decimal`, or an optional of one.
public protocol Summable: Indexable {
  /// `Int` for integers, `Double` for floating-point numbers, and `Decimal` for itself.
  associatedtype Sum: AdditiveArithmetic, Sendable
  /// `Decimal` for itself, and `Double` for all others.
  associatedtype Average: Sendable

  /// The sum with this value; nil if it is out of range.
  @_documentation(visibility: internal)
  func added(to sum: Sum) -> Sum?

  /// The sum divided by a positive count.
  @_documentation(visibility: internal)
  static func average(of sum: Sum, count: Int) -> Average
}

extension Summable where Self: FixedWidthInteger {
  /// The sum with this value; nil if it is out of range.
  @_documentation(visibility: internal)
  public func added(to sum: Int) -> Int? {
    guard let (result, overflow) = Int(exactly: self)?.addingReportingOverflow(sum), !overflow else { return nil }
    return result
  }

  /// The sum divided by a positive count.
  @_documentation(visibility: internal)
  public static func average(of sum: Int, count: Int) -> Double { Double(sum) / Double(count) }
}

extension Summable where Self: BinaryFloatingPoint {
  /// The sum with this value; nil if it is out of range.
  @_documentation(visibility: internal)
  public func added(to sum: Double) -> Double? { (sum + Double(self)).isFinite ? sum + Double(self) : nil }

  /// The sum divided by a positive count.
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
  /// The sum with this value; nil if it is out of range.
  @_documentation(visibility: internal)
  public func added(to sum: Decimal) -> Decimal? { (sum + self).isNaN ? nil : sum + self }

  /// The sum divided by a positive count.
  @_documentation(visibility: internal)
  public static func average(of sum: Decimal, count: Int) -> Decimal { sum / Decimal(count) }
}

extension Optional: Summable where Wrapped: Summable {
  /// nil adds nothing.
  @_documentation(visibility: internal)
  public func added(to sum: Wrapped.Sum) -> Wrapped.Sum? {
    guard let self else { return sum }
    return self.added(to: sum)
  }

  /// The sum divided by a positive count.
  @_documentation(visibility: internal)
  public static func average(of sum: Wrapped.Sum, count: Int) -> Wrapped.Average {
    Wrapped.average(of: sum, count: count)
  }
}
