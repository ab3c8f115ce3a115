internal import TernDrivers
internal import TernEngine

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// What an import needs to know of a field's type.
indirect enum CellKind {
  case text, integer, real, boolean, date, data, bytes
  case list(of: CellKind)
  /// nil if the type is unknown.
  case other((any Decodable.Type)?)

  init(_ type: Any.Type) {
    if let container = type as? any FieldContainer.Type {
      self = type is any ExpressibleByNilLiteral.Type ? CellKind(container.containedType) : .list(of: CellKind(container.containedType))
      return
    }
    let known: [(type: Any.Type, kind: CellKind)] = [
      (String.self, .text), (Double.self, .real), (Float.self, .real), (CodingKind.decimalType, .real), (Bool.self, .boolean),
      (Date.self, .date), (Data.self, .data), (Bytes.self, .bytes),
    ]
    self = known.first { $0.type == type }?.kind ?? (type is any FixedWidthInteger.Type ? .integer : .other(type as? any Decodable.Type))
  }

  var mayBeJSON: Bool {
    switch self {
    case .list, .other: true
    default: false
    }
  }

  /// Whether an empty cell is a value of this kind.
  var mayBeEmpty: Bool {
    switch self {
    case .text, .data, .bytes: true
    case .other(let type): type.map { CellReader.decodes(Array("\"\"".utf8), as: $0) } ?? true
    default: false
    }
  }
}

/// Converts the text of a cell to the JSON of a field. Its errors continue a sentence that begins with that text.
struct CellReader {
  var dates: DateSpelling = DateSpelling()
  var numbers: NumberSpelling = NumberSpelling()
  /// All values are text, also those that hold JSON.
  var isCSV: Bool = false

  private static let booleans: [String: Bool] = [
    "t": true, "true": true, "1": true, "y": true, "yes": true, "on": true,
    "f": false, "false": false, "0": false, "n": false, "no": false, "off": false,
  ]

  /// Appends a value of a document. The record's decoder checks values that need no conversion.
  func append(_ index: Int, of document: JSONDocument, as kind: CellKind, to json: inout [UInt8]) throws {
    switch (document.tokens[index].kind, kind) {
    case (.string, .text): json += document.text(at: index)
    case (.string, _):
      let isPlain: Bool = !document.tokens[index].isComplex
      let text: [UInt8] = isPlain ? Array(document.text(at: index, inset: 1)) : Array(try document.value(String.self, at: index).utf8)
      try append(text, as: kind, to: &json)
    case (.integer, .date), (.real, .date), (.integer, .boolean): try append(Array(document.text(at: index)), as: kind, to: &json)
    case (.array, .list(let element)):
      var inner: CellReader = self
      inner.isCSV = false
      json.append(UInt8(ascii: "["))
      for child in document.children(of: index) {
        if child > index + 1 { json.append(UInt8(ascii: ",")) }
        try inner.append(child, of: document, as: element, to: &json)
      }
      json.append(UInt8(ascii: "]"))
    default: json += document.text(at: index)
    }
  }

  private func append(_ text: [UInt8], as kind: CellKind, to json: inout [UInt8]) throws {
    var word: ArraySlice<UInt8> = RowText.trimmed(text[...])
    switch kind {
    case .text: RowText.append(quoting: text, to: &json)
    case .integer: json += try numbers.json(of: word, isInteger: true)
    case .real: json += try numbers.json(of: word, isInteger: false)
    case .date: json += try dates.json(of: word)
    case .boolean:
      guard let value: Bool = Self.booleans[String(decoding: word, as: UTF8.self).lowercased()] else {
        throw Malformed("is neither true nor false")
      }
      json += String(value).utf8
    case .data, .bytes:
      guard let bytes: [UInt8] = Self.bytea(text[...]) else { return RowText.append(quoting: text, to: &json) }
      if case .data = kind { json += try RecordJSON.encode(Data(bytes)) } else { json += try RecordJSON.encode(Bytes(bytes)) }
    case .list(let element):
      if let bytes: [UInt8] = Self.bytea(word) {
        json += try RecordJSON.encode(bytes)
      } else if word.first == UInt8(ascii: "["), let document: JSONDocument = word.withUnsafeBytes({ try? JSONDocument($0) }) {
        try append(0, of: document, as: kind, to: &json)
      } else {
        try append(array: &word, of: element, to: &json)
        guard word.isEmpty else { throw Self.notAList }
      }
    case .other(let type): json += try self.json(of: text, as: type)
    }
  }

  /// An enum, a wrapper or a nested value: the first form that its type accepts.
  private func json(of text: [UInt8], as type: (any Decodable.Type)?) throws -> [UInt8] {
    var quoted: [UInt8] = []
    RowText.append(quoting: text, to: &quoted)
    guard let type else { return isCSV && text.withUnsafeBytes({ try? JSONDocument($0) }) != nil ? text : quoted }
    let isNested: Bool = isCSV && (text.first == UInt8(ascii: "{") || text.first == UInt8(ascii: "["))
    let forms: [[UInt8]] = isNested ? [text, quoted] : [quoted, text]
    if let form: [UInt8] = forms.first(where: { Self.decodes($0, as: type) }) { return form }
    if let value = WrittenValue.parse(Array(RowText.trimmed(text[...])), as: type) as? any Encodable { return try RecordJSON.encode(value) }
    // The decoder names the inner field.
    if isNested, text.withUnsafeBytes({ try? JSONDocument($0) }) != nil { return text }
    throw Malformed("is not \(WrittenValue.expectation(of: type))")
  }

  static func decodes(_ json: [UInt8], as type: (some Decodable).Type) -> Bool {
    json.withUnsafeBytes { try? RecordJSON.decode(type, from: $0) } != nil
  }

  // MARK: PostgreSQL's forms

  private static let notAList = Malformed(#"is not a list such as ["a","b"] or {a,b}"#)

  /// `\x01ff`
  private static func bytea(_ text: ArraySlice<UInt8>) -> [UInt8]? {
    guard text.starts(with: "\\x".utf8), text.count.isMultiple(of: 2) else { return nil }
    let bytes: [UInt8] = stride(from: text.startIndex + 2, to: text.endIndex, by: 2).compactMap {
      UInt8(String(decoding: text[$0...$0 + 1], as: UTF8.self), radix: 16)
    }
    return bytes.count == text.count / 2 - 1 ? bytes : nil
  }

  /// `{a,"b c",NULL}`. The field's type bounds the recursion.
  private func append(array rest: inout ArraySlice<UInt8>, of element: CellKind, to json: inout [UInt8]) throws {
    func skip(_ character: Unicode.Scalar) -> Bool { rest.first == UInt8(ascii: character) && rest.popFirst() != nil }
    guard skip("{") else { throw Self.notAList }
    json.append(UInt8(ascii: "["))
    var isFirst: Bool = true
    while !skip("}") {
      if !exchange(&isFirst, with: false) {
        guard skip(",") else { throw Self.notAList }
        json.append(UInt8(ascii: ","))
      }
      rest = RowText.trimmed(rest)
      if case .list(let inner) = element, rest.first == UInt8(ascii: "{") {
        try append(array: &rest, of: inner, to: &json)
      } else if skip("\"") {
        var text: [UInt8] = []
        while !skip("\"") {
          _ = skip("\\")
          guard let byte: UInt8 = rest.popFirst() else { throw Self.notAList }
          text.append(byte)
        }
        try append(text, as: element, to: &json)
      } else {
        let text: ArraySlice<UInt8> = rest.prefix { !",{}".utf8.contains($0) }
        guard !text.isEmpty else { throw Self.notAList }
        rest = rest[text.endIndex...]
        if text.elementsEqual("NULL".utf8) { json += "null".utf8 } else { try append(Array(text), as: element, to: &json) }
      }
    }
    json.append(UInt8(ascii: "]"))
  }
}
