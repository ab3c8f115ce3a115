internal import TernDrivers
internal import TernEngine

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Converts the rows of an import to the JSON that the record's own decoder then checks.
///
/// A row describes the type as it is declared now, and a column without a field is an error. Only a line of JSON that names its version is
/// taken as a stored record, with its migrations and its unknown fields.
struct RowConverter {
  struct Row {
    var json: [UInt8] = []
    /// Milliseconds since 1970.
    var expiry: Int64?
  }

  private enum Meaning {
    case field(Int)
    case version, expiry, dropped, unknown
  }

  private struct Field {
    let column: RecordColumn
    let kind: CellKind
    /// `"name":`
    let key: [UInt8]
    /// The number of the latest row that had it.
    var seenIn: Int = 0
  }

  var cells: CellReader = CellReader()
  /// An empty field drops the column.
  var renames: [(column: String, field: String)] = []
  private var fields: [Field]
  private let version: Int
  private var meanings: [String: Meaning] = [:]
  private var rowNumber: Int = 0

  init(_ schema: any InspectedSchema) {
    version = schema.version
    fields = schema.columns.map { column in
      var key: [UInt8] = []
      RowText.append(quoting: Array(column.name.utf8), to: &key)
      return Field(column: column, kind: CellKind(column.type), key: key + ":".utf8)
    }
  }

  mutating func convert(_ line: UnsafeRawBufferPointer) throws -> Row {
    guard line.withMemoryRebound(to: UInt8.self, JSONText.validated) != nil else {
      throw Malformed("the text is not UTF-8: save the file in that encoding")
    }
    return try JSONDocument.withPooled(line) { document, _ in
      if document.tokens[0].kind == .object { return try convert(document, bytes: line.count) }
      guard fields.isEmpty else { throw Malformed("expected one JSON object in each line") }
      return Row(json: Array(line))
    }
  }

  private mutating func convert(_ document: JSONDocument, bytes: Int) throws -> Row {
    let isStored: Bool = fields.isEmpty || !cells.isCSV && document.mayHaveVersions && document.member(VersionField.key, of: 0) != nil
    rowNumber += 1
    var row = Row()
    row.json.reserveCapacity(bytes + 32)
    row.json.append(UInt8(ascii: "{"))
    for member in document.children(of: 0) {
      let name: String = document.name(of: member)
      switch meaning(of: name) {
      case .dropped: break
      case .expiry: row.expiry = try expiry(member, of: document)
      case .version:
        guard !isStored, document.tokens[member].kind != .null, try document.value(String.self, at: member) != "\(version)" else { break }
        throw Malformed("the row does not have version \(version) of the type: only JSON lines can be migrated")
      case .field(let number) where !isStored || renames.contains(where: { $0.column == name }):
        try append(member, of: document, toField: number, &row.json)
      case .field, .unknown:
        guard isStored else { throw unknown(readable(name.utf8)) }
        row.json += Array(document.text(at: member - 1)) + ":".utf8
        row.json += Array(document.text(at: member)) + ",".utf8
      }
    }
    let own: Int = isStored ? try document.version(at: 0) : version
    if own != 1 { row.json += "\"\(VersionField.key)\":\(own)".utf8 }
    if row.json.last == UInt8(ascii: ",") { row.json.removeLast() }
    row.json.append(UInt8(ascii: "}"))
    return row
  }

  private mutating func append(_ member: Int, of document: JSONDocument, toField number: Int, _ json: inout [UInt8]) throws {
    let field: Field = fields[number]
    guard field.seenIn != rowNumber else { throw Malformed("\(field.column.name): two columns have this field; drop one with --ignore") }
    fields[number].seenIn = rowNumber
    let isNull: Bool = document.tokens[member].kind == .null
    if isNull || cells.isCSV && document.text(at: member, inset: 1).allSatisfy({ $0 == UInt8(ascii: " ") }) && !field.kind.mayBeEmpty {
      guard let value: String = emptyValue(of: field) else { return }
      json += field.key
      json += value.utf8
    } else {
      json += field.key
      do { try cells.append(member, of: document, as: field.kind, to: &json) } catch let error as Malformed {
        let text: [UInt8] = (try? Array(document.value(String.self, at: member).utf8)) ?? Array(document.text(at: member))
        // PostgreSQL prints this for the null of a JSON column.
        guard cells.isCSV, field.column.isOptional, field.kind.mayBeJSON, text.elementsEqual("null".utf8) else {
          throw Malformed("\(field.column.name): '\(readable(text))' \(error)")
        }
        json += text
      }
    }
    json.append(UInt8(ascii: ","))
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
    return Malformed("\(column): there is no such field among \(names): add --rename '\(column)=FIELD' or --ignore '\(column)'")
  }

  /// A stored record as a line of an export. It names its version unless an import would read it unchanged without that.
  mutating func line(of json: [UInt8], expiry: Int64?) -> [UInt8] {
    RowText.line(of: json, namesVersion: json.withUnsafeBytes { try? convert($0).json } != json, expiry: expiry)
  }
}
