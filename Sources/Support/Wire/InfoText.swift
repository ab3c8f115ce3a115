/// A reply to INFO or CLUSTER INFO, by section. Lines that are neither a heading nor `name:value` are skipped.
package struct InfoText: Sendable {
  package struct Field: Sendable {
    package let name: String
    package let value: String
  }
  package struct Section: Sendable {
    /// In lower case. Empty for fields before the first heading.
    package let name: String
    package fileprivate(set) var fields: [Field] = []
  }

  package private(set) var sections: [Section] = []
  private var values: [String: String] = [:]

  /// - Parameter isWanted: a filter for lines, which saves creating strings for the others
  package init(_ bytes: [UInt8], where isWanted: (ArraySlice<UInt8>) -> Bool = { _ in true }) {
    for line in bytes.split(whereSeparator: { $0 == 10 || $0 == 13 }) where isWanted(line) {
      if line.first == UInt8(ascii: "#") {
        sections.append(Section(name: String(decoding: line.dropFirst(2), as: UTF8.self).lowercased()))
      } else if let colon = line.firstIndex(of: UInt8(ascii: ":")) {
        let field = Field(
          name: String(decoding: line[..<colon], as: UTF8.self),
          value: String(decoding: line[(colon + 1)...], as: UTF8.self))
        if sections.isEmpty { sections.append(Section(name: "")) }
        sections[sections.count - 1].fields.append(field)
        values[field.name] = field.value
      }
    }
  }

  package init(_ text: String) { self.init(Array(text.utf8)) }

  /// Empty if the reply is not a string.
  package init(_ reply: RESPValue) { self.init(reply.bytes ?? []) }

  /// In the order of the lines.
  package var fields: [Field] { sections.flatMap(\.fields) }

  package subscript(name: String) -> String? { values[name] }
  package func integer(_ name: String) -> Int64? { values[name].flatMap { Int64($0) } }
  package func number(_ name: String) -> Double? { values[name].flatMap { Double($0) } }

  package func section(_ name: String) -> [Field] { sections.first { $0.name == name }?.fields ?? [] }

  /// The parts of `a=1,b=2`.
  package static func parts(_ value: String) -> [String: String] {
    var parts: [String: String] = [:]
    for part in value.split(separator: ",") {
      guard let equals = part.firstIndex(of: "=") else { continue }
      parts[String(part[..<equals])] = String(part[part.index(after: equals)...])
    }
    return parts
  }
}
