internal import TernDrivers
internal import TernEngine

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// What an import needs to know of a field's type.
indirect enum CellKind {
  case text, integer, boolean, date, data, bytes
  /// A `Double`, `Float` or `Decimal`, which holds any number of so many digits.
  case real(any Codable.Type, exactDigits: Int)
  case list(of: CellKind)
  /// nil if the type is unknown.
  case other((any Decodable.Type)?)

  init(_ type: Any.Type) {
    if let container = type as? any FieldContainer.Type {
      self =
        type is any ExpressibleByNilLiteral.Type
        ? CellKind(container.containedType) : .list(of: CellKind(container.containedType))
      return
    }
    let known: [(type: Any.Type, kind: CellKind)] = [
      (String.self, .text), (Bool.self, .boolean), (Double.self, .real(Double.self, exactDigits: 15)),
      (Float.self, .real(Float.self, exactDigits: 6)),
      (CodingKind.decimalType, .real(CodingKind.decimalType, exactDigits: 38)),
      (Date.self, .date), (Data.self, .data), (Bytes.self, .bytes),
    ]
    self =
      known.first { $0.type == type }?.kind
      ?? (type is any FixedWidthInteger.Type ? .integer : .other(type as? any Decodable.Type))
  }

  var hasBytes: Bool {
    switch self {
    case .bytes: true
    case .list(let element): element.hasBytes
    default: false
    }
  }

  /// Whether its column may have a JSON type in PostgreSQL. That excludes enums, ids and other single values.
  var mayBeJSON: Bool {
    switch self {
    case .list, .other(nil): true
    case .other(let type?): !(type is any Indexable.Type || type is any RawRepresentable.Type)
    default: false
    }
  }

  /// Whether its values are read by a type's own decoder, whose numbers and times the import cannot see.
  var hasOwnDecoder: Bool {
    switch self {
    case .other: true
    case .list(let element): element.hasOwnDecoder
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
  /// The user has allowed the column's numbers and times to be rounded.
  var mayRound: Bool = false

  /// What has happened to the values since the owner last emptied it. Copies of the reader share it.
  let remarks: Remarks = Remarks()
  private let nestedNames: NestedNames = NestedNames()

  final class Remarks {
    var texts: [String] = []
    var hasNestedObjects: Bool = false
  }

  /// As databases write them, and as spreadsheets and people do in their languages.
  private static let trueWords: Set<String> = [
    "t", "true", "1", "y", "yes", "on", "wahr", "vrai", "verdadero", "verdadeiro", "vero", "waar", "sant", "sand",
    "sann", "tosi", "prawda", "pravda", "igaz", "doğru", "истина", "ja", "oui", "si", "sí", "sì", "sim", "tak", "да",
  ]
  private static let falseWords: Set<String> = [
    "f", "false", "0", "n", "no", "off", "falsch", "faux", "falso", "onwaar", "falskt", "falsk", "usann", "epätosi",
    "fałsz", "nepravda", "hamis", "yanliş", "yanlış", "ложь", "nein", "non", "nee", "nej", "nei", "não", "nie", "нет",
  ]
  /// The members with which mongoexport wraps numbers and ids.
  private static let mongoWrappers: Set<String> = [
    "$oid", "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal",
  ]

  /// Appends a value of a document. The record's decoder checks values that need no conversion.
  func append(_ index: Int, of document: JSONDocument, as kind: CellKind, to json: inout [UInt8]) throws {
    switch (document.tokens[index].kind, kind) {
    case (.string, .text): json += document.text(at: index)
    case (.string, _):
      let isPlain: Bool = !document.tokens[index].isComplex
      let text: [UInt8] =
        isPlain ? Array(document.text(at: index, inset: 1)) : Array(try document.value(String.self, at: index).utf8)
      try append(text, as: kind, to: &json)
    case (.integer, .date), (.real, .date), (.integer, .boolean):
      try append(Array(document.text(at: index)), as: kind, to: &json)
    case (.integer, .real), (.real, .real):
      json += document.text(at: index)
      try checkRounding(of: document.text(at: index), as: kind)
    case (.real, .integer):
      json += document.text(at: index)
      try checkRounding(of: document.text(at: index), as: kind)
    case (.object, .other(let type?)):
      remarks.hasNestedObjects = true
      appendNested(index, of: document, as: type, to: &json)
    case (.object, .text), (.object, .integer), (.object, .real), (.object, .date):
      try append(mongoValue: index, of: document, as: kind, to: &json)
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

  /// A wrapper of mongoexport that cannot be read stays as it is, and the record's decoder then names its field.
  private func appendNested(_ index: Int, of document: JSONDocument, as type: Any.Type, to json: inout [UInt8]) {
    nestedNames.append(index, of: document, as: type, to: &json) { wrapper, kind in
      var value: [UInt8] = []
      do { try append(mongoValue: wrapper, of: document, as: kind, to: &value) } catch { return nil }
      return value
    }
  }

  /// `{"$date":"2026-03-01T12:00:00Z"}`, `{"$date":{"$numberLong":"0"}}`, `{"$oid":"65f1"}` and so on.
  private func append(
    mongoValue index: Int, of document: JSONDocument, as kind: CellKind, to json: inout [UInt8]
  ) throws {
    let members: [Int] = Array(document.children(of: index).prefix(2))
    guard members.count == 1, let member: Int = members.first else {
      json += document.text(at: index)
      return
    }
    let name: String = document.name(of: member)
    if case .date = kind, name == "$date" {
      var inner: CellReader = self
      inner.dates.form = .unixMilliseconds
      let isWrapped: Bool = document.tokens[member].kind == .object
      let time: Int = isWrapped ? document.member("$numberLong", of: member) ?? member : member
      guard document.tokens[time].kind != .object else { throw Malformed("is not a date") }
      try inner.append(time, of: document, as: kind, to: &json)
    } else if Self.mongoWrappers.contains(name), document.tokens[member].kind == .string {
      // The text has the notation of JSON, whatever the options say.
      var inner: CellReader = self
      inner.numbers.mark = "."
      try inner.append(member, of: document, as: kind, to: &json)
    } else {
      json += document.text(at: index)
    }
  }

  private func warn(_ text: String) { remarks.texts.append(text) }

  // MARK: rounding

  /// Throws unless the user has allowed rounding, and otherwise leaves a warning.
  private func noteRounding(of subject: String, as typeName: String) throws(ValueLoss) {
    let cause: String = "since \(typeName) cannot hold all its digits"
    guard mayRound else { throw ValueLoss.rounding("would be rounded, \(cause)") }
    warn("\(subject) was rounded, \(cause)")
  }

  private func noteMissingDigits() throws(ValueLoss) {
    guard mayRound else { throw ValueLoss.rounding("may have been rounded by a spreadsheet, and lacks digits") }
    warn("an integer with an exponent was filled with zeros")
  }

  private func checkRounding(of number: some Collection<UInt8>, as kind: CellKind) throws(ValueLoss) {
    switch kind {
    case .integer:
      if NumberDigits.hidesFraction(Array(number)) { try noteRounding(of: "a number", as: "an integer") }
    case .real(let type, let exactDigits):
      guard StoredPrecision.rounds(number: Array(number), as: type, exactDigits: exactDigits) else { return }
      try noteRounding(of: "a number", as: "a \(type)")
    default: break
    }
  }

  /// Checks the finished JSON of a field whose kind `hasOwnDecoder`.
  func checkRounding(within json: ArraySlice<UInt8>, as type: any Codable.Type) throws(ValueLoss) {
    guard StoredPrecision.rounds(within: Array(json), as: type) else { return }
    try noteRounding(of: "a value", as: "\(type)")
  }

  // MARK: texts

  private func append(_ text: [UInt8], as kind: CellKind, to json: inout [UInt8]) throws {
    var word: ArraySlice<UInt8> = RowText.trimmed(text[...])
    switch kind {
    case .text: RowText.append(quoting: text, to: &json)
    case .integer:
      let number: ArraySlice<UInt8> = try numbers.json(of: word, isInteger: true) { try noteMissingDigits() }
      try checkRounding(of: number, as: kind)
      json += number
    case .real:
      let number: ArraySlice<UInt8> = try numbers.json(of: word, isInteger: false)
      try checkRounding(of: number, as: kind)
      json += number
    case .date:
      let date: [UInt8] = try dates.json(of: word, warn: warn)
      if StoredPrecision.rounds(time: date, as: Date.self) { try noteRounding(of: "a time", as: "a Date") }
      json += date
    case .boolean:
      let name: String = String(decoding: word, as: UTF8.self).lowercased()
      let isTrue: Bool = Self.trueWords.contains(name)
      guard isTrue || Self.falseWords.contains(name) else { throw Malformed("is neither true nor false") }
      json += String(isTrue).utf8
    case .data, .bytes:
      guard let bytes: [UInt8] = Self.bytea(text[...]) else { return RowText.append(quoting: text, to: &json) }
      if case .data = kind {
        json += try RecordJSON.encode(Data(bytes))
      } else {
        json += try RecordJSON.encode(Bytes(bytes))
      }
    case .list(let element):
      if let bytes: [UInt8] = Self.bytea(word) {
        json += try RecordJSON.encode(bytes)
      } else if word.first == UInt8(ascii: "["),
        let document: JSONDocument = word.withUnsafeBytes({ try? JSONDocument($0) })
      {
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
    if numbers.mark != nil || !numbers.expectsPoint, isNumber(text, wrappedBy: type, quoted: quoted) {
      return Array(try numbers.json(of: RowText.trimmed(text[...]), isInteger: false))
    }
    let isNested: Bool = isCSV && (text.first == UInt8(ascii: "{") || text.first == UInt8(ascii: "["))
    let nested: [UInt8] = isNested ? withDeclaredNames(text, as: type) : text
    let forms: [[UInt8]] = isNested ? [nested, quoted] : [quoted, text]
    if let form: [UInt8] = forms.first(where: { Self.decodes($0, as: type) }) { return form }
    if let value = WrittenValue.parse(Array(RowText.trimmed(text[...])), as: type) as? any Encodable {
      let stored: [UInt8] = try RecordJSON.encode(value)
      let number: [UInt8] = Array(RowText.trimmed(text[...]))
      let areNumbers: Bool = [number, stored].allSatisfy { Double(String(decoding: $0, as: UTF8.self)) != nil }
      if areNumbers, !NumberDigits.isSame(number, asStored: stored) { try noteRounding(of: "a number", as: "\(type)") }
      return stored
    }
    // The decoder names the inner field.
    if isNested, text.withUnsafeBytes({ try? JSONDocument($0) }) != nil { return nested }
    throw Malformed("is not \(WrittenValue.expectation(of: type))")
  }

  /// Whether a text with a decimal mark or groups is meant for a type that is stored as a number, such as a price.
  private func isNumber(_ text: [UInt8], wrappedBy type: any Decodable.Type, quoted: [UInt8]) -> Bool {
    let hasMark: Bool = text.contains(UInt8(ascii: ".")) || text.contains(UInt8(ascii: ","))
    return hasMark && !Self.decodes(quoted, as: type) && Self.decodes(Array("1".utf8), as: type)
  }

  private func withDeclaredNames(_ text: [UInt8], as type: any Decodable.Type) -> [UInt8] {
    guard let document: JSONDocument = text.withUnsafeBytes({ try? JSONDocument($0) }) else { return text }
    var json: [UInt8] = []
    remarks.hasNestedObjects = true
    appendNested(0, of: document, as: type, to: &json)
    return json
  }

  static func decodes(_ json: [UInt8], as type: (some Decodable).Type) -> Bool {
    json.withUnsafeBytes { try? RecordJSON.decode(type, from: $0) } != nil
  }

  // MARK: PostgreSQL's forms

  private static let notAList = Malformed(#"is not a list such as ["a","b"] or {a,b}"#)

  /// `\x01ff`
  static func bytea(_ text: ArraySlice<UInt8>) -> [UInt8]? {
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
        if text.elementsEqual("NULL".utf8) {
          json += "null".utf8
        } else {
          try append(Array(text), as: element, to: &json)
        }
      }
    }
    json.append(UInt8(ascii: "]"))
  }
}
