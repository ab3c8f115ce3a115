/// A field of a collection, as RECORDS COLUMNS describes it to an import or export.
package struct DeclaredField {
  let name: String
  /// As Swift writes it: `Int`, `Date?`, `[String]`.
  var typeName: String
  var isID: Bool

  package init(name: String, typeName: String = "String", isID: Bool = false) {
    self.name = name
    self.typeName = typeName
    self.isID = isID
  }

  private var wrappedTypeName: Substring { typeName.prefix { $0 != "?" } }

  var isDate: Bool { wrappedTypeName == "Date" }

  var isNumber: Bool {
    ["Int", "UInt", "Double", "Float", "Decimal", "NSDecimal"].contains(wrappedTypeName.prefix { !$0.isNumber })
  }
}
