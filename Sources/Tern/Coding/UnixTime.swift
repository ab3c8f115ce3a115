#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Dates as seconds since 1970 with nine decimals. A `Date` counts from 2001, so it has finer steps than a `Double`
/// that counts from 1970.
enum UnixTime {
  private static var referenceSeconds: Int { 978_307_200 }
  private static var decimals: Int { 9 }

  /// nil if a `Double` is exact enough.
  static func exactText(of date: Date) -> String? {
    let time: Double = date.timeIntervalSinceReferenceDate
    guard date.timeIntervalSince1970 > 0, time < 1e15, Date(timeIntervalSince1970: date.timeIntervalSince1970) != date
    else { return nil }
    let whole: Double = time.rounded(.down)
    let nanoseconds: Int = min(Int((time - whole) * 1e9 + 0.5), 999_999_999)
    return "\(Int(whole) + referenceSeconds)." + String(1_000_000_000 + nanoseconds).dropFirst()
  }

  /// nil if the text has another form.
  static func date(exactText text: some Collection<UInt8>) -> Date? {
    guard text.dropLast(decimals).suffix(1).first == UInt8(ascii: "."),
      let whole = Int(String(decoding: text.dropLast(decimals + 1), as: UTF8.self)),
      let nanoseconds = UInt32(String(decoding: text.suffix(decimals), as: UTF8.self)), whole > 0
    else { return nil }
    return Date(timeIntervalSinceReferenceDate: Double(whole - referenceSeconds) + Double(nanoseconds) / 1e9)
  }
}
