package import TernEngine

/// What both sides of an import or export know about a row, which is a JSON object on one line.
package enum RowText {
  /// A line with this member is a record as it was stored.
  package static let versionName: String = "tern:version"
  /// The end of the record's lifetime.
  package static let expiryName: String = "tern:expires"

  /// No longer row can become a record, which has at most 1 MB. Escapes can make a row six times as long.
  package static let bytesMax: Int = 7 << 20
  package static let tooLong: String = "the row is far longer than a record may be, which is 1 MB"

  /// The position of the field that a column means. `Created At` and `created_at` mean `createdAt`, and `author_id` may
  /// mean `author`.
  package static func field(for column: String, among fields: [String]) -> Int? {
    func folded(_ name: String) -> String { name.lowercased().filter { $0.isLetter || $0.isNumber } }
    if let exact: Int = fields.firstIndex(of: column) { return exact }
    let wanted: String = folded(column)
    let candidates: [String] = fields.map(folded)
    let matches: [Int] = candidates.indices.filter { candidates[$0] == wanted }
    guard matches.isEmpty else { return matches.count == 1 ? matches.first : nil }
    return column.lowercased().hasSuffix("_id") ? candidates.firstIndex { $0 + "id" == wanted } : nil
  }

  /// Appends a JSON string.
  package static func append(quoting text: [UInt8], to json: inout [UInt8]) {
    json.append(.quote)
    var start: Int = 0
    for (index, byte) in text.enumerated() where byte < .space || byte == .quote || byte == .backslash {
      json += text[start..<index]
      json += (byte < 16 ? "\\u000" : "\\u00").utf8
      json += String(byte, radix: 16).utf8
      start = index + 1
    }
    json += text[start...]
    json.append(.quote)
  }

  /// A stored record as a line of an export, without the line break.
  ///
  /// - Parameters:
  ///   - namesVersion: adds the version 1, which stored records leave out
  ///   - expiry: milliseconds since 1970
  package static func line(of json: [UInt8], namesVersion: Bool, expiry: Int64?) -> [UInt8] {
    var line: [UInt8] = []
    line.reserveCapacity(json.count + 1)
    for byte in json where byte >= .space {
      // Two backslashes in a row could be taken for the escaping of PostgreSQL's COPY.
      if byte == .backslash, line.last == .backslash { line += "u005c".utf8 } else { line.append(byte) }
    }
    while line.last == .space { line.removeLast() }
    func add(_ name: String, _ value: String) {
      guard line.last == UInt8(ascii: "}") else { return }
      line.insert(contentsOf: "\(line.contains(.quote) ? "," : "")\"\(name)\":\(value)".utf8, at: line.count - 1)
    }
    if namesVersion, !members(of: line).contains(where: { $0.name == versionName }) { add(versionName, "1") }
    if let expiry {
      add(expiryName, "\"\(moment(CivilTime(milliseconds: expiry), fraction: padded(expiry % 1000, 3)))\"")
    }
    return line
  }

  /// ISO 8601 in UTC.
  ///
  /// - Parameter fraction: the digits after the seconds
  package static func moment(_ time: CivilTime, fraction: String) -> String {
    let second: Int64 = time.millisecondOfDay / 1000
    let clock: String = "\(padded(second / 3600, 2)):\(padded(second / 60 % 60, 2)):\(padded(second % 60, 2))"
    let day: String = "\(padded(time.year, 4))-\(padded(time.month, 2))-\(padded(time.day, 2))"
    return "\(day)T\(clock)\(fraction.isEmpty ? "" : ".")\(fraction)Z"
  }

  private static func padded(_ number: Int64, _ width: Int) -> String {
    let digits = String(number)
    return digits.utf8.count >= width ? digits : String(repeating: "0", count: width - digits.utf8.count) + digits
  }

  /// The members of an object, with their values as JSON. It does not validate them.
  package static func members(of json: [UInt8]) -> [(name: String, value: ArraySlice<UInt8>)] {
    var members: [(name: String, value: ArraySlice<UInt8>)] = []
    var name: String?
    var depth: Int = 0
    var start: Int = 0
    var index: Int = 0
    var isInString: Bool = false
    while index < json.count {
      let character = Unicode.Scalar(json[index])
      defer { index += 1 }
      switch character {
      case "\\": index += 1
      case "\"": isInString.toggle()
      case _ where isInString: break
      case "{", "[":
        depth += 1
        if depth == 1 { start = index + 1 }
      case ":" where depth == 1:
        name = String(decoding: unquoted(trimmed(json[start..<index])), as: UTF8.self)
        start = index + 1
      case ",", "}", "]":
        if depth == 1, let name: String = name.take() {
          members.append((name, trimmed(json[start..<index])))
          start = index + 1
        }
        if character != "," { depth -= 1 }
      default: break
      }
    }
    return members
  }

  /// The inverse of `members`.
  package static func object(of members: [(name: String, value: ArraySlice<UInt8>)]) -> [UInt8] {
    var json: [UInt8] = [UInt8(ascii: "{")]
    for member in members {
      if json.count > 1 { json.append(.comma) }
      append(quoting: Array(member.name.utf8), to: &json)
      json.append(UInt8(ascii: ":"))
      json += member.value
    }
    return json + [UInt8(ascii: "}")]
  }

  package static func trimmed(_ text: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var rest: ArraySlice<UInt8> = text.drop { $0 <= .space }
    while let last: UInt8 = rest.last, last <= .space { rest = rest.dropLast() }
    return rest
  }

  /// The text of a JSON string.
  package static func unquoted(_ string: ArraySlice<UInt8>) -> [UInt8] { unescaped(string.dropFirst().dropLast()) }

  /// Resolves the escapes of JSON, which include those that COPY applies to a line of JSON.
  static func unescaped(_ escaped: ArraySlice<UInt8>) -> [UInt8] {
    var rest: ArraySlice<UInt8> = escaped
    var text: [UInt8] = []
    while let start: Int = rest.firstIndex(of: .backslash) {
      text += rest[..<start]
      rest = rest[start...]
      var units: [UInt16] = []
      while rest.starts(with: "\\u".utf8),
        let unit = UInt16(String(decoding: rest.dropFirst(2).prefix(4), as: UTF8.self), radix: 16)
      {
        units.append(unit)
        rest = rest.dropFirst(6)
      }
      text += String(decoding: units, as: UTF16.self).utf8
      guard units.isEmpty else { continue }
      if let letter: UInt8 = rest.dropFirst().first { text.append(controls[Unicode.Scalar(letter)] ?? letter) }
      rest = rest.dropFirst(2)
    }
    return text + rest
  }

  private static let controls: [Unicode.Scalar: UInt8] = ["b": 8, "t": 9, "n": 10, "f": 12, "r": 13]
}

extension UInt8 {
  static var tab: UInt8 { 9 }
  static var lineFeed: UInt8 { 10 }
  static var carriageReturn: UInt8 { 13 }
  static var space: UInt8 { 32 }
  static var quote: UInt8 { 34 }
  static var apostrophe: UInt8 { 39 }
  static var comma: UInt8 { 44 }
  static var point: UInt8 { 46 }
  static var backslash: UInt8 { 92 }

  var isDigit: Bool { self &- UInt8(ascii: "0") < 10 }
}
