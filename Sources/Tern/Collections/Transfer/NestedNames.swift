internal import TernDrivers
internal import TernEngine

/// Gives the members of nested objects the names that their types declare, as an import does for columns. So
/// `{"zip_code":1}` from a `jsonb` column fills `zipCode`.
final class NestedNames {
  /// Reflection is too slow for each row.
  private var columnsByType: [ObjectIdentifier: [RecordColumn]] = [:]

  /// Gives the JSON for an object that stands where the type has a text, a number or a date; nil keeps the object.
  typealias Unwrap = (_ index: Int, CellKind) -> [UInt8]?

  /// Appends a value of the document. Only the names of its members change, and the objects that `unwrap` replaces.
  func append(_ index: Int, of document: JSONDocument, as type: Any.Type, to json: inout [UInt8], unwrap: Unwrap) {
    DeepStack.run { write(index, of: document, as: CellKind(type), to: &json, unwrap: unwrap) }
  }

  private func write(
    _ index: Int, of document: JSONDocument, as kind: CellKind, to json: inout [UInt8], unwrap: Unwrap
  ) {
    switch (document.tokens[index].kind, kind) {
    case (.object, .other(let type?)):
      writeObject(index, of: document, columns: columns(of: type), to: &json, unwrap: unwrap)
    case (.object, .text), (.object, .integer), (.object, .real), (.object, .date):
      json += unwrap(index, kind) ?? Array(document.text(at: index))
    case (.array, .list(let element)):
      json.append(UInt8(ascii: "["))
      for child in document.children(of: index) {
        if child > index + 1 { json.append(UInt8(ascii: ",")) }
        write(child, of: document, as: element, to: &json, unwrap: unwrap)
      }
      json.append(UInt8(ascii: "]"))
    default: json += document.text(at: index)
    }
  }

  private func writeObject(
    _ index: Int, of document: JSONDocument, columns: [RecordColumn], to json: inout [UInt8], unwrap: Unwrap
  ) {
    let members: [(index: Int, name: String)] = document.children(of: index).map { ($0, document.name(of: $0)) }
    var names: Set<String> = Set(members.map(\.name))
    // The names of an older version are not those of the present type.
    guard !columns.isEmpty, !names.contains(VersionField.key) else {
      json += document.text(at: index)
      return
    }
    let declared: [String] = columns.map(\.name)
    json.append(UInt8(ascii: "{"))
    for member in members {
      var column: RecordColumn? = RowText.field(for: member.name, among: declared).map { columns[$0] }
      // Of two members for one field, the second keeps its name.
      if let name: String = column?.name, name != member.name, !names.insert(name).inserted { column = nil }
      if member.index > index + 2 { json.append(UInt8(ascii: ",")) }
      RowText.append(quoting: Array((column?.name ?? member.name).utf8), to: &json)
      json.append(UInt8(ascii: ":"))
      write(member.index, of: document, as: column.map { CellKind($0.type) } ?? .other(nil), to: &json, unwrap: unwrap)
    }
    json.append(UInt8(ascii: "}"))
  }

  private func columns(of type: any Decodable.Type) -> [RecordColumn] {
    if let known: [RecordColumn] = columnsByType[ObjectIdentifier(type)] { return known }
    let columns: [RecordColumn] = RecordColumn.all(of: type)
    columnsByType[ObjectIdentifier(type)] = columns
    return columns
  }
}
