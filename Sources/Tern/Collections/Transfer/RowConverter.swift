internal import TernDrivers
internal import TernEngine

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Converts the rows of an import to the JSON that the record's own decoder then checks.
///
/// A row describes the type as it is declared now, and a column without a field is an error. Only a line of JSON that
/// names its version is taken as a stored record, with its migrations and its unknown fields.
struct RowConverter {
  struct Row {
    var json: [UInt8] = []
    /// Milliseconds since 1970.
    var expiry: Int64?
    let line: Int
    /// The version of the type whose fields it has.
    var version: Int = 1
    /// The fields that have a column, also an empty one, except for an empty id. Only if `listsFields` is set.
    var namedFields: [String] = []
    /// The name of the type's id in JSON; nil if the id is computed.
    var idField: String?
    /// They may have members that the type does not know. That is no surprise in a stored record, so it is false there.
    var hasNestedObjects: Bool = false
    /// It names its version, so it keeps the fields that the type does not know.
    var isStored: Bool = false
    /// What has happened to its values.
    var warnings: [String] = []

    /// nil if the field is missing or null.
    func value(of field: String) -> ArraySlice<UInt8>? {
      RowText.members(of: json).first { $0.name == field && !$0.value.elementsEqual("null".utf8) }?.value
    }

    /// A stored record's JSON, in which this row's members replace those of the same name.
    func overlaid(on stored: Bytes) -> Bytes {
      let own: [(name: String, value: ArraySlice<UInt8>)] = RowText.members(of: json)
      let others: [(name: String, value: ArraySlice<UInt8>)] = RowText.members(of: stored.array).filter { other in
        !own.contains { $0.name == other.name }
      }
      return Bytes(RowText.object(of: others + own))
    }
  }

  private enum Meaning {
    case field(Int)
    case version, expiry, dropped, unknown
  }

  private struct Field {
    let column: RecordColumn
    let kind: CellKind
    /// The field's type if its kind `hasOwnDecoder`.
    let opaqueType: (any Codable.Type)?
    /// `"name":`
    let key: [UInt8]
    /// The number of the latest row that had it.
    var seenIn: Int = 0
  }

  /// Texts that people and programs write for a missing value, in lower case.
  private static let placeholders: Set<String> = [
    "n/a", "#n/a", "na", "n.a.", "nan", "null", "nil", "none", "-", "--", "\u{2013}", "\u{2014}", "?",
  ]

  var cells: CellReader = CellReader()
  /// An empty field drops the column.
  var renames: [(column: String, field: String)] = []
  /// Readers for the columns whose own cells have shown their notation.
  var columnReaders: [String: CellReader] = [:]
  /// The currency that the user has named for each column.
  var currencies: [String: String] = [:]
  /// The columns whose numbers and times may be rounded.
  var roundedColumns: Set<String> = []
  /// Whether rows get their `namedFields`, which only matter for records that exist.
  var listsFields: Bool = false
  private let advice: ImportAdvice
  private let idField: String?
  private var fields: [Field]
  private let version: Int
  private var meanings: [String: Meaning] = [:]
  private var rowNumber: Int = 0

  init(_ schema: any InspectedSchema, advice: ImportAdvice = .commandLine) {
    self.advice = advice
    version = schema.version
    fields = schema.columns.map { column in
      var key: [UInt8] = []
      RowText.append(quoting: Array(column.name.utf8), to: &key)
      let kind = CellKind(column.type)
      let opaqueType: (any Codable.Type)? = kind.hasOwnDecoder ? column.type as? any Codable.Type : nil
      return Field(column: column, kind: kind, opaqueType: opaqueType, key: key + ":".utf8)
    }
    idField = fields.first { $0.column.property == "id" }?.column.name
    cells.dates.advice = advice
    cells.numbers.advice = advice
  }

  mutating func convert(_ line: UnsafeRawBufferPointer, lineNumber: Int) throws -> Row {
    guard line.count <= RowText.bytesMax else { throw Malformed(RowText.tooLong) }
    guard line.withMemoryRebound(to: UInt8.self, JSONText.validated) != nil else {
      throw Malformed("the text is not UTF-8: save the file in that encoding")
    }
    return try JSONDocument.withPooled(line) { document, _ in
      if document.tokens[0].kind == .object { return try convert(document, bytes: line.count, line: lineNumber) }
      guard fields.isEmpty else { throw Malformed("expected one JSON object in each line") }
      return Row(json: Array(line), line: lineNumber)
    }
  }

  private mutating func convert(_ document: JSONDocument, bytes: Int, line: Int) throws -> Row {
    let isStored: Bool =
      fields.isEmpty || !cells.isCSV && document.mayHaveVersions && document.member(VersionField.key, of: 0) != nil
    rowNumber += 1
    var row = Row(line: line, idField: idField)
    cells.remarks.texts.removeAll()
    cells.remarks.hasNestedObjects = false
    row.json.reserveCapacity(bytes + 32)
    row.json.append(UInt8(ascii: "{"))
    for member in document.children(of: 0) {
      let name: String = document.name(of: member)
      switch meaning(of: name) {
      case .dropped: break
      case .expiry: row.expiry = try expiry(member, of: document)
      case .version:
        guard !isStored, document.tokens[member].kind != .null,
          try document.value(String.self, at: member) != "\(version)"
        else { break }
        throw Malformed("the row does not have version \(version) of the type: only JSON lines can be migrated")
      case .field(let number) where !isStored || renames.contains(where: { $0.column == name }):
        try append(member, of: document, toField: number, using: reader(forColumn: name), in: &row)
      case .field, .unknown:
        guard isStored else { throw unknown(readable(name.utf8)) }
        if listsFields { row.namedFields.append(name) }
        row.json += Array(document.text(at: member - 1)) + ":".utf8
        row.json += Array(document.text(at: member)) + ",".utf8
      }
    }
    row.hasNestedObjects = cells.remarks.hasNestedObjects && !isStored
    row.isStored = isStored
    row.version = isStored ? try document.version(at: 0) : version
    if row.version != 1 { row.json += "\"\(VersionField.key)\":\(row.version)".utf8 }
    if row.json.last == UInt8(ascii: ",") { row.json.removeLast() }
    row.json.append(UInt8(ascii: "}"))
    return row
  }

  private func reader(forColumn name: String) -> CellReader {
    var reader: CellReader = columnReaders.isEmpty ? cells : columnReaders[name] ?? cells
    if !currencies.isEmpty { reader.numbers.currency = currencies[name] }
    if !roundedColumns.isEmpty { reader.mayRound = roundedColumns.contains(name) }
    return reader
  }

  private mutating func append(
    _ member: Int, of document: JSONDocument, toField number: Int, using reader: CellReader, in row: inout Row
  ) throws {
    let field: Field = fields[number]
    let name: String = field.column.name
    guard field.seenIn != rowNumber else {
      throw Malformed("\(name): two columns have this field; \(advice.dropColumn)")
    }
    fields[number].seenIn = rowNumber
    let isEmpty: Bool = document.tokens[member].kind == .null || isBlank(member, of: document) && !field.kind.mayBeEmpty
    if listsFields, !isEmpty || name != idField { row.namedFields.append(name) }
    if isEmpty {
      guard let value: String = emptyValue(of: field) else { return }
      if value != "null" { row.warnings.append("\(name): a missing value became an empty text") }
      row.json += field.key
      row.json += value.utf8
    } else {
      row.json += field.key
      let start: Int = row.json.count
      do {
        try reader.append(member, of: document, as: field.kind, to: &row.json)
        if let type: any Codable.Type = field.opaqueType {
          try reader.checkRounding(within: row.json[start...], as: type)
        }
      } catch let loss as ValueLoss {
        let explanation: String = loss.explanation(column: readable(document.name(of: member).utf8), advice: advice)
        throw Malformed("\(name): '\(readable(Self.text(of: member, in: document)))' \(explanation)")
      } catch let error as Malformed {
        let text: [UInt8] = Self.text(of: member, in: document)
        // PostgreSQL prints this for the null of a JSON column.
        guard cells.isCSV, field.column.isOptional, field.kind.mayBeJSON, text.elementsEqual("null".utf8) else {
          throw Malformed("\(name): '\(readable(text))' \(error)\(nullAdvice(for: text, in: field))")
        }
        row.json += text
      }
      while let text: String = reader.remarks.texts.popLast() { row.warnings.append("\(name): \(text)") }
    }
    row.json.append(UInt8(ascii: ","))
  }

  private static func text(of member: Int, in document: JSONDocument) -> [UInt8] {
    (try? Array(document.value(String.self, at: member).utf8)) ?? Array(document.text(at: member))
  }

  /// Names the option for a cell such as `N/A`. Empty for any other cell.
  private func nullAdvice(for text: [UInt8], in field: Field) -> String {
    let word = String(decoding: text, as: UTF8.self)
    let mayBeMissing: Bool = field.column.isOptional || field.column.hasDefault
    guard cells.isCSV, mayBeMissing, Self.placeholders.contains(word.lowercased()) else { return "" }
    return "; if it means that there is no value, add --null \(ShellWord.quoted(word))"
  }

  private func isBlank(_ member: Int, of document: JSONDocument) -> Bool {
    cells.isCSV && document.tokens[member].kind == .string
      && document.text(at: member, inset: 1).allSatisfy { $0 == UInt8(ascii: " ") }
  }

  /// nil leaves the field out, so that it gets its default or a new id.
  private func emptyValue(of field: Field) -> String? {
    if field.column.isOptional { return "null" }
    if field.column.hasDefault || field.column.property == "id" { return nil }
    // Spreadsheets do not quote an empty text.
    return cells.isCSV && field.kind.mayBeEmpty ? "\"\"" : "null"
  }

  private func expiry(_ member: Int, of document: JSONDocument) throws -> Int64? {
    try document.value(Date?.self, at: member).map { Int64(($0.timeIntervalSince1970 * 1000).rounded()) }
  }

  private mutating func meaning(of column: String) -> Meaning {
    if let known: Meaning = meanings[column] { return known }
    let name: String = renames.first { $0.column == column }?.field ?? column
    let meaning: Meaning =
      switch name {
      case "" where name != column: .dropped
      case RowText.versionName: .version
      case RowText.expiryName: .expiry
      default: RowText.field(for: name, among: fields.map(\.column.name)).map(Meaning.field) ?? .unknown
      }
    if meanings.count < 4096 { meanings[column] = meaning }
    return meaning
  }

  private func unknown(_ column: String) -> Malformed {
    let names: String = fields.map(\.column.name).joined(separator: ", ")
    return Malformed("\(column): there is no such field among \(names): \(advice.renameOrIgnore(column))")
  }

  /// A stored record as a line of an export. It names its version unless an import would read it unchanged without
  /// that.
  mutating func line(of json: [UInt8], expiry: Int64?) -> [UInt8] {
    let imported: [UInt8]? = json.withUnsafeBytes { try? convert($0, lineNumber: 0).json }
    return RowText.line(of: json, namesVersion: imported != json, expiry: expiry)
  }

  /// A record in the type's present form as a line from which the tool makes a row of CSV.
  func cellsLine(of json: [UInt8], expiry: Int64?) -> [UInt8] {
    var json: [UInt8] = json
    if json.contains(UInt8(ascii: "\\")), case let byteFields = fields.filter(\.kind.hasBytes), !byteFields.isEmpty {
      let members: [(name: String, value: ArraySlice<UInt8>)] = RowText.members(of: json).map { name, value in
        (name, byteFields.contains { $0.column.name == name } ? Self.withoutByteaLookalikes(value) : value)
      }
      json = RowText.object(of: members)
    }
    return RowText.line(of: json, namesVersion: false, expiry: expiry)
  }

  /// An import would read the four bytes `\x41` as PostgreSQL's notation for one byte. So they get that notation here.
  ///
  /// - Parameter value: the JSON of `Bytes`, or of a list of them
  private static func withoutByteaLookalikes(_ value: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    guard let document: JSONDocument = value.withUnsafeBytes({ try? JSONDocument($0) }) else { return value }
    var json: [UInt8] = Array(value)
    for index in (0..<document.absent).reversed() where document.tokens[index].kind == .string {
      guard let text: String = try? document.value(String.self, at: index),
        CellReader.bytea(ArraySlice(text.utf8)) != nil
      else { continue }
      let digits: String = text.utf8.map { String($0, radix: 16) }.joined()
      let range: Range<Int> = Int(document.tokens[index].start)..<Int(document.tokens[index].end)
      json.replaceSubrange(range, with: #""\\x\#(digits)""#.utf8)
    }
    return json[...]
  }
}
