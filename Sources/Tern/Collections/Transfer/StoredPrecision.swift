internal import TernEngine

/// Finds the numbers and times that a type would round, by decoding a value and encoding it again.
enum StoredPrecision {
  /// The numbers at one path that round to the same `Float`. A stored number outside this group was changed on purpose
  /// by the type's decoder, or is another element of an array.
  private struct Group: Hashable {
    let path: [String]
    let magnitude: Float?
  }

  /// The numbers and times of a document. A path leaves out positions in arrays, since a set changes them.
  private struct Values {
    var numbers: [Group: Set<[UInt8]>] = [:]
    var timeFractions: [[String]: Set<[UInt8]>] = [:]

    var mayLoseDigits: Bool {
      let hasLongNumber: Bool = numbers.values.joined().contains { StoredPrecision.isLong($0, exactDigits: 6) }
      return hasLongNumber || timeFractions.values.joined().contains { $0.count > 3 }
    }
  }

  /// Whether a `Double`, `Float` or `Decimal` would round the number.
  static func rounds(number: [UInt8], as type: any Codable.Type, exactDigits: Int) -> Bool {
    guard isLong(number, exactDigits: exactDigits), let stored: [UInt8] = storedForm(of: number, as: type) else {
      return false
    }
    return !NumberDigits.isSame(number, asStored: stored)
  }

  /// Whether a `Date` would round the time. It holds microseconds in our centuries, and milliseconds in all others.
  static func rounds(time json: [UInt8], as type: any Codable.Type) -> Bool {
    let isNear: Bool = json.starts(with: "\"19".utf8) || json.starts(with: "\"20".utf8)
    guard let digits: [UInt8] = fraction(ofTime: json), digits.count > (isNear ? 6 : 3),
      let stored: [UInt8] = storedForm(of: json, as: type)
    else { return false }
    return fraction(ofTime: stored) != digits
  }

  /// Whether a wrapper, a dictionary or a nested type would round any number or time within the value.
  static func rounds(within json: [UInt8], as type: any Codable.Type) -> Bool {
    if json.first == UInt8(ascii: "\""), fraction(ofTime: json) == nil { return false }
    let given: Values = values(in: json)
    guard given.mayLoseDigits, let stored: [UInt8] = storedForm(of: json, as: type) else { return false }
    let kept: Values = values(in: stored)
    for (group, numbers) in given.numbers {
      guard let candidates: Set<[UInt8]> = kept.numbers[group] else { continue }
      for number in numbers.subtracting(candidates) {
        guard candidates.contains(where: { NumberDigits.isSame(number, asStored: $0) }) else { return true }
      }
    }
    return given.timeFractions.contains { path, fractions in
      kept.timeFractions[path]?.isSuperset(of: fractions) == false
    }
  }

  /// An exponent can make a short number too small for its type.
  private static func isLong(_ number: [UInt8], exactDigits: Int) -> Bool {
    number.count > exactDigits || number.contains(where: NumberDigits.isExponentMark)
  }

  /// nil if the type refuses the value, which the record's decoder then reports.
  private static func storedForm(of json: [UInt8], as type: (some Codable).Type) -> [UInt8]? {
    json.withUnsafeBytes { try? RecordJSON.encode(RecordJSON.decode(type, from: $0)) }
  }

  /// The digits after the seconds, without final zeros; nil unless the JSON begins like `"2026-03-01T12:00:00`.
  private static func fraction(ofTime json: [UInt8]) -> [UInt8]? {
    guard json.count > 20, json[5] == UInt8(ascii: "-"), json[11] == UInt8(ascii: "T"), json[17] == UInt8(ascii: ":")
    else { return nil }
    guard json[20] == UInt8(ascii: ".") else { return [] }
    var digits: ArraySlice<UInt8> = json.dropFirst(21).prefix(while: NumberSpelling.isDigit)
    while digits.last == UInt8(ascii: "0") { digits.removeLast() }
    return Array(digits)
  }

  private static func values(in json: [UInt8]) -> Values {
    var values = Values()
    guard let document: JSONDocument = json.withUnsafeBytes({ try? JSONDocument($0) }) else { return values }
    var pending: [(index: Int, path: [String])] = [(0, [])]
    while let (index, path) = pending.popLast() {
      switch document.tokens[index].kind {
      case .object:
        for child in document.children(of: index) { pending.append((child, path + [document.name(of: child)])) }
      case .array:
        for child in document.children(of: index) { pending.append((child, path)) }
      case .integer, .real:
        let number: [UInt8] = Array(document.text(at: index))
        let group = Group(path: path, magnitude: Float(String(decoding: number, as: UTF8.self)))
        values.numbers[group, default: []].insert(number)
      case .string:
        guard let digits: [UInt8] = fraction(ofTime: Array(document.text(at: index))) else { continue }
        values.timeFractions[path, default: []].insert(digits)
      case .null, .true, .false: break
      }
    }
    return values
  }
}
