internal import TernDocuments
internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// A value that a query or a filter names in each document: an attribute of the schema, another field or path, or
/// `__key`.
struct DocumentColumn: Sendable {
  private enum Origin {
    case key
    case field([UInt8])
    case path(JSONPath)
    case nowhere
  }

  private let origin: Origin
  /// Its number in the schema.
  let field: Int?
  private let isNumber: Bool
  private let isSortable: Bool
  /// From dialect 3 on, a path gives all of its matches as a JSON array.
  var listsMatches: Bool = false
  /// As a sortable text is sorted.
  var folds: Bool = false

  init(_ name: [UInt8], _ index: IndexDefinition) {
    field = index.field(named: name)
    let attribute: IndexField? = field.map { index.fields[$0] }
    (isNumber, isSortable) = (attribute?.isNumber == true, attribute?.options.contains(.sortable) == true)
    if let attribute {
      origin = attribute.path.map(Origin.path) ?? .field(attribute.identifier)
    } else if name.elementsEqual("__key".utf8) {
      origin = .key
    } else if index.isOfDocuments {
      origin =
        name.first == UInt8(ascii: "$")
        ? name.withUnsafeBytes { try? JSONPath($0) }.map(Origin.path) ?? .nowhere : .nowhere
    } else {
      origin = .field(name)
    }
  }

  /// Whether the change leaves its value as it is.
  ///
  /// - Parameter path: that of the change, if it has one
  func survives(_ change: KeyChange, _ path: JSONPath?) -> Bool {
    switch (origin, change) {
    case (.key, _), (.nowhere, _), (_, .expiry): true
    case (.field(let name), .fields(let call)):
      name.withUnsafeBytes { name in !(2..<call.count).contains { call[$0].buffer.isEqual(to: name) } }
    case (.path(let own), .path): path.map(own.isApart) ?? false
    default: false
    }
  }

  var isKey: Bool { if case .key = origin { true } else { false } }

  /// - Parameters:
  ///   - now: fields that have expired then are missing
  ///   - asText: numbers keep all of their digits
  func value(in entry: Entry, at now: Int64, asText: Bool = false) -> RowValue? {
    var value: RowValue?
    switch origin {
    case .key: return .text(Array(entry.keyBytes))
    case .nowhere: return nil
    case .field(let name):
      guard entry.type == .hash, let text: [UInt8] = name.withUnsafeBytes({ entry.value(ofField: $0, at: now)?.copy })
      else { return nil }
      guard isNumber, !asText || isSortable, let number: Double = text.withUnsafeBytes(ArgumentReader.number) else {
        value = .text(text)
        break
      }
      value =
        !asText
        ? .number(number)
        : .text(DoubleText.integer(number).map { Array(String($0).utf8) } ?? DoubleText.with(number) { Array($0) })
    case .path(let path):
      guard let document: JSONView = JSONView.document(entry) else { return nil }
      var list: [UInt8] = []
      try? path.forEachMatch(in: document) { match in
        if listsMatches {
          list.append(UInt8(ascii: list.isEmpty ? "[" : ","))
          match.appendText(to: &list)
        } else {
          value = Self.value(of: match, asText: asText)
        }
        return listsMatches
      }
      if !list.isEmpty { return .text(list + [UInt8(ascii: "]")]) }
    }
    guard folds, case .text(let text)? = value else { return value }
    return .text(text.withUnsafeBytes(CaseFolding.folded))
  }

  private static func value(of json: JSONView, asText: Bool) -> RowValue {
    var text: [UInt8] = []
    switch json.kind {
    case .null: return .null
    case .boolean: return .number(json.boolean == true ? 1 : 0)
    case .string: json.withString { text = Array($0) }
    case .number where !asText: return .number(json.number ?? 0)
    case .number, .array, .object:
      json.appendText(to: &text)
      if text.suffix(2).elementsEqual(".0".utf8) { text.removeLast(2) }
    }
    return .text(text)
  }

  /// All fields of a hash, or the whole document as `$`.
  static func all(in entry: Entry, at now: Int64, listsMatches: Bool) -> [(name: [UInt8], value: RowValue)] {
    var all: [(name: [UInt8], value: RowValue)] = []
    if let document: JSONView = JSONView.document(entry) {
      var text: [UInt8] = listsMatches ? [UInt8(ascii: "[")] : []
      document.appendText(to: &text)
      if listsMatches { text.append(UInt8(ascii: "]")) }
      all.append(([UInt8(ascii: "$")], .text(text)))
    } else if entry.type == .hash {
      entry.forEachField { name, value, expiry in
        if expiry ?? .max > now { all.append((Array(name), .text(Array(value)))) }
      }
    }
    return all
  }
}

extension RowValue {
  var asNumber: Double? {
    switch self {
    case .number(let number): number
    case .text(let text): text.withUnsafeBytes(ArgumentReader.number)
    case .null, .list: nil
    }
  }
}

extension CaseFolding {
  static func folded(_ text: RawBytes) -> [UInt8] {
    var folded: [UInt8] = []
    append(text, to: &folded)
    return folded
  }
}
