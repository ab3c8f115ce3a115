internal import TernEngine

/// A condition of RECORDS SCAN on a property without an index. There is no key path for it, so it is read by
/// reflection.
///
/// A type that could be indexed is compared as it would be then. Any other is compared as the text of its JSON.
struct ColumnFilter {
  private let column: RecordColumn
  private let test: (Any) -> Bool

  init(_ column: RecordColumn, _ comparison: Comparison, _ word: [UInt8]) throws(CommandError) {
    self.column = column
    if comparison == .contains {
      let part: String = FoldedText(String(decoding: word, as: UTF8.self)).description
      test = {
        Self.text(of: $0).map { part.isEmpty || FoldedText($0).description.firstRange(of: part) != nil } ?? false
      }
    } else if let type = column.propertyType as? any IndexField.Type {
      test = try Self.test(of: type, named: column.name, comparison, word)
    } else {
      guard !comparison.needsOrder else {
        throw CommandError("ERR '\(column.name)' has no order, since \(column.type) is not Indexable")
      }
      let textual: (Any) -> Bool = try Self.test(of: String?.self, named: column.name, comparison, word)
      test = { textual(Self.text(of: $0) as Any) }
    }
  }

  func holds(for record: Any) -> Bool {
    for mirror in sequence(first: Swift.Mirror(reflecting: record), next: \.superclassMirror) {
      guard let value: Any = mirror.descendant(column.property) ?? mirror.descendant("_" + column.property) else {
        continue
      }
      return test(column.hasDefault ? Swift.Mirror(reflecting: value).descendant("wrappedValue") ?? value : value)
    }
    return false
  }

  private static func test<Field: IndexField>(
    of type: Field.Type, named name: String, _ comparison: Comparison, _ word: [UInt8]
  )
    throws(CommandError) -> (Any) -> Bool
  {
    let node: ConditionNode = try InspectedField(name: name, field: RecordField(\Field.self), target: nil).condition(
      comparison, word)
    return { value in (value as? Field).map { withUnsafePointer(to: $0) { node.holds(at: $0) } } ?? false }
  }

  /// A string without its quotes, or other JSON; nil for null.
  private static func text(of value: Any) -> String? {
    if let text = value as? String { return text }
    guard let coded = value as? any Encodable, let json: [UInt8] = try? RecordJSON.encode(coded),
      json != Array("null".utf8)
    else {
      return nil
    }
    return json.withUnsafeBytes { try? RecordJSON.decode(String.self, from: $0) }
      ?? String(decoding: json, as: UTF8.self)
  }
}
