#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Reads the values of ``Indexable`` types as people write them: `ada`, `7`, `open`, `2025-03-01`.
enum WrittenValue {
  /// nil if the word is not a value of the type.
  static func parse(_ word: [UInt8], as type: Any.Type) -> (any Indexable)? {
    if type == Bytes.self { return Bytes(word) }
    guard let text = String(validating: word, as: UTF8.self) else { return nil }
    if type == String.self { return text }
    if type == FoldedText.self { return FoldedText(text) }
    if type == Bool.self { return ["true": true, "1": true, "false": false, "0": false][text.lowercased()] }
    if type == Double.self { return Double(text).flatMap { $0.isNaN ? Double?.none : $0 } }
    if type == Float.self { return Float(text).flatMap { $0.isNaN ? Float?.none : $0 } }
    if type == UUID.self { return UUID(uuidString: text) }
    if type == Date.self { return moment(text) }
    if type == URL.self { return URL(string: text) }
    if let pair = type as? any WrittenPair.Type { return pair.init(written: word) }
    if let integer = type as? any (FixedWidthInteger & Indexable).Type { return integer.init(text, radix: 10) }
    // The raw value comes first, because that is what the stored record shows.
    if let wrapper = type as? any RawRepresentable.Type, let value: any Indexable = wrapped(word, in: wrapper) {
      return value
    }
    if let known = cases(of: type).first(where: { $0.name == text }) { return known.value }
    guard let coded = type as? any (Decodable & Indexable).Type else { return nil }
    return decoded(word, as: coded) ?? decoded(quoted(text), as: coded)
  }

  /// Continues "expected".
  static func expectation(of type: Any.Type) -> String {
    func bounds(_ type: (some FixedWidthInteger).Type) -> String { "an integer from \(type.min) to \(type.max)" }
    func rawType<Wrapper: RawRepresentable>(_ type: Wrapper.Type) -> Any.Type { Wrapper.RawValue.self }
    if type == String.self || type == FoldedText.self { return "text in UTF-8" }
    if type == Bool.self { return "true or false" }
    if type == Int.self { return "an integer" }
    if type == Double.self || type == Float.self || type == Decimal.self { return "a number" }
    if type == UUID.self { return "a UUID" }
    if type == URL.self { return "a URL" }
    if type is any WrittenPair.Type { return "the two parts of \(type) with a comma between them" }
    if type == Date.self { return "a date such as 2025-03-01 or 2025-03-01T12:30:00Z" }
    if let integer = type as? any FixedWidthInteger.Type { return bounds(integer) }
    let names: [String] = cases(of: type).map(\.name)
    if !names.isEmpty {
      return "one of " + names.prefix(32).joined(separator: ", ") + (names.count > 32 ? " and others" : "")
    }
    if let wrapper = type as? any RawRepresentable.Type { return "a raw value (\(rawType(wrapper))) of \(type)" }
    return type is any Decodable.Type
      ? "\(type) as JSON" : "\(type), which only Swift can query because it is not Decodable"
  }

  /// Empty unless the type is `CaseIterable`.
  static func cases(of type: Any.Type) -> [(name: String, value: any Indexable)] {
    func all(_ type: (some CaseIterable & Indexable).Type) -> [(name: String, value: any Indexable)] {
      type.allCases.map { ("\($0)", $0) }
    }
    guard let listed = type as? any (CaseIterable & Indexable).Type else { return [] }
    return all(listed)
  }

  /// The bounds of a day in UTC; nil unless the word is a date without a time.
  static func day(_ word: [UInt8], as type: Any.Type) -> (start: any Indexable, end: any Indexable)? {
    guard type == Date.self, word.count == 10, let start: Date = midnight(String(decoding: word, as: UTF8.self)) else {
      return nil
    }
    return (start, start.addingTimeInterval(86400))
  }

  private static func midnight(_ day: String) -> Date? {
    let json: [UInt8] = quoted(day + "T00:00:00Z")
    // The decoder would take 31 February for a day in March.
    guard let date = decoded(json, as: Date.self) as? Date, (try? RecordJSON.encode(date)) == json else { return nil }
    return date
  }

  /// ISO 8601. A space may replace the T, and the seconds and the zone may be missing.
  private static func moment(_ text: String) -> Date? {
    let day = String(text.prefix { $0 != "T" && $0 != " " })
    guard let start: Date = midnight(day) else { return nil }
    guard day != text else { return start }
    let rest: Substring = text.dropFirst(day.count + 1)
    let time: Substring = rest.prefix { !"Zz+-".contains($0) }
    let seconds: String = time.count(where: { $0 == ":" }) == 1 ? ":00" : ""
    let zone: Substring = time == rest ? "Z" : rest[time.endIndex...]
    return decoded(quoted("\(day)T\(time)\(seconds)\(zone)"), as: Date.self) as? Date
  }

  private static func wrapped<Wrapper: RawRepresentable>(_ word: [UInt8], in type: Wrapper.Type) -> (any Indexable)? {
    guard Wrapper.RawValue.self != type, let raw = parse(word, as: Wrapper.RawValue.self) as? Wrapper.RawValue,
      let value = Wrapper(rawValue: raw)
    else { return nil }
    return value as? any Indexable
  }

  private static func quoted(_ text: String) -> [UInt8] { (try? RecordJSON.encode(text)) ?? [] }

  private static func decoded<Value: Decodable & Indexable>(_ json: [UInt8], as type: Value.Type) -> (any Indexable)? {
    guard let value: Value = try? json.withUnsafeBytes({ try RecordJSON.decode(type, from: $0) }) else { return nil }
    return value
  }
}
