internal import TernEngine
internal import TernIndex
internal import TernSharding

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Names a type's rules for the catalog. A stored property is named by its member of the JSON, which stays the same
/// when the property is renamed.
extension RecordSchema {
  var catalogRules: [CatalogRule] {
    let uniqueRules: [CatalogRule] = layout.indexes.filter(\.isUnique).map { index in
      CatalogRule(collection: layout.name, fields: index.fields.map { Self.catalogName(of: fields[$0]) }, target: nil)
    }
    return uniqueRules
      + references.map {
        CatalogRule(collection: layout.name, fields: [Self.catalogName(of: $0.field, isID: true)], target: $0.target)
      }
  }

  /// - Parameter isID: the field holds the id of a record, which must be spelled in the JSON as in that record's key
  private static func catalogName(of field: RecordField, isID: Bool = false) -> String {
    let identity: FieldIdentity = FieldIdentity.of(field.path)
    let valueType: Any.Type = type(of: field.path).valueType
    let outline: String = identity.stored.name.filter { $0 != "?" && $0 != "!" }
    let getter: String = "<computed>"
    let isFolded: Bool =
      (valueType == FoldedText.self || valueType == FoldedText?.self) && outline.hasSuffix("." + getter)
    let stored: String = isFolded ? String(outline.dropLast(getter.count + 1)) : outline
    let properties: String = outline.contains(getter) ? stored : identity.propertyName.filter { $0 != "?" && $0 != "!" }
    guard !stored.contains(getter), let (path, column) = member(at: properties) else {
      let named: FieldIdentity = FieldIdentity.of(field)
      return CatalogRule.computedMark + (named.isNamed ? named.name : "")
    }
    let isPlainID: Bool =
      column.type is any FixedWidthInteger.Type || column.type == String.self || column.type == UUID.self
    let needsType: Bool = field.isArray || isID && !isPlainID
    return (needsType ? CatalogRule.computedMark : "") + path + (isFolded ? CatalogRule.foldedMark : "")
  }

  /// The path in the JSON for a path of stored properties; nil if the JSON has no such member.
  private static func member(at properties: String) -> (path: String, column: RecordColumn)? {
    var owner: Any.Type = Value.self
    var columns: [RecordColumn] = []
    for property in properties.split(separator: ".") {
      guard let type = owner as? any Decodable.Type, columns.isEmpty || !(owner is any Versioned.Type),
        let column: RecordColumn = RecordColumn.all(of: type).first(where: { $0.property == property }),
        !column.name.contains(".")
      else { return nil }
      columns.append(column)
      owner = column.type
    }
    return columns.last.map { (columns.map(\.name).joined(separator: "."), $0) }
  }
}
