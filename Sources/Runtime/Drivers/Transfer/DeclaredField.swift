/// A field of a collection, as RECORDS COLUMNS describes it to an import or export.
struct DeclaredField {
  let name: String
  /// As Swift writes it: `Int`, `Date?`, `[String]`.
  var typeName: String = "String"
  var isID: Bool = false

  private var wrappedTypeName: Substring { typeName.prefix { $0 != "?" } }

  var isDate: Bool { wrappedTypeName == "Date" }

  var isNumber: Bool {
    ["Int", "UInt", "Double", "Float", "Decimal", "NSDecimal"].contains(wrappedTypeName.prefix { !$0.isNumber })
  }
}
