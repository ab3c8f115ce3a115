/// States that a difference between a type and the stored data is intended. See <doc:Evolving>.
///
/// Tern keeps a *catalog* of your types with the data. It refuses to start a program that would miss stored values, as
/// after a rename, and it goes on enforcing a stored rule that a type no longer declares. Both errors print the line to
/// add:
///
/// ```swift
/// struct Subscriber: Record {
///   var id: Int, phone: String?
///   static let schemaChanges: [SchemaChange] = [.removedRule("unique (phone)")]
/// }
/// ```
///
/// You can delete a removal from the list once the program has run with it everywhere.
public struct SchemaChange: Hashable, Sendable {
  enum Kind: Hashable { case removedField, removedRule, notRenamed }

  let kind: Kind
  let name: String

  /// The type no longer has this field, and none of its new fields replaces it. The stored values stay in the records.
  ///
  /// - Parameter name: the field's name in the JSON. That of a nested field is a path, such as `address.zip`.
  public static func removedField(_ name: String) -> SchemaChange { SchemaChange(kind: .removedField, name: name) }

  /// Drops a unique index or a reference from the catalog. An instance that still declares the rule enforces it itself,
  /// and stores it again when it next starts, as in a rollback.
  ///
  /// - Parameter name: `unique (owner, title)` or `reference (project) to project`, as an error or the catalog prints
  ///   it. A stored field has its name in the JSON, and a computed one begins with `?`.
  public static func removedRule(_ name: String) -> SchemaChange { SchemaChange(kind: .removedRule, name: name) }

  /// The type is new, although a stored collection or queue that this program does not declare has similar fields.
  ///
  /// - Parameter name: the name of that collection or queue
  public static func notRenamed(from name: String) -> SchemaChange { SchemaChange(kind: .notRenamed, name: name) }
}
