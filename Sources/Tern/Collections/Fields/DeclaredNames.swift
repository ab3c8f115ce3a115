internal import TernEngine

// Tern finds the name of a computed property in the program's symbols. A declaration can give the name instead, which
// also works in a stripped program, and for a subscript.

extension RecordIndex {
  /// Returns a copy of this index whose fields have these names, spelled as in its key paths:
  /// `index(\.owner, \.slug).named("owner", "slug")`.
  ///
  /// Stored properties need no names. Tern looks up a computed or wrapped property in the program's symbols, and logs a
  /// warning if it finds none, as in a stripped program or for a subscript. With a name, such a field keeps its cursors
  /// and its stored indexes across deploys, and has that name in errors, in the console and for `RECORDS`.
  ///
  /// Without a name, each deploy counts as a change of such a field, and `RECORDS` calls the field `computed1`.
  /// `folded` needs no name.
  ///
  /// Give one name for each field, without spaces, commas or brackets. Otherwise the collection's calls throw
  /// ``TernError/Code/configuration``.
  public func named(_ names: String...) -> RecordIndex {
    var copy: RecordIndex = self
    copy.names = names
    return copy
  }
}

/// Applies the names in a type's declarations to every use of the same fields there.
struct DeclaredNames<Value: Record> {
  private var named: [RecordField] = []
  /// Why the names cannot be used. It continues "Ticket has".
  private(set) var problem: String?

  init(in indexes: [RecordIndex<Value>]) {
    for index in indexes {
      guard let names: [String] = index.names else { continue }
      guard names.count == index.fields.count else {
        problem = "an index with \(index.fields.count) fields and \(names.count) names"
        continue
      }
      for (field, name) in zip(index.fields, names) { add(field, name: name) }
    }
  }

  private mutating func add(_ field: RecordField, name: String) {
    guard !name.isEmpty, !name.contains(where: { $0.isWhitespace || ",;()<>'".contains($0) }) else {
      problem =
        "an index with the name '\(printable(name.utf8))': a name cannot be empty, or have spaces, commas or brackets"
      return
    }
    if let other: RecordField = named.first(where: { $0.name != name && $0.isSame(as: field) }) {
      problem = "a field with two names, '\(other.name)' and '\(name)'"
    } else if named.contains(where: { $0.name == name && !$0.mayBeSame(as: field) }) {
      problem = "two fields with the name '\(name)'"
    } else {
      named.append(field.named(name))
    }
  }

  /// The index, with its fields under their declared names.
  func applied(to index: RecordIndex<Value>) -> RecordIndex<Value> {
    var copy: RecordIndex<Value> = index
    copy.fields = index.fields.map { field in named.first(where: field.isSame).map { field.named($0.name) } ?? field }
    return copy
  }

  /// What the log should say once about the indexed fields.
  static func warnings(about fields: [RecordField], labels: [String]) -> [String] {
    zip(fields, labels).compactMap { field, label in
      let identity: FieldIdentity = .of(field)
      guard identity.isNamed else {
        return "Tern cannot find the name of an indexed property of \(Value.self), of type "
          + "\(type(of: field.path).valueType), and calls it '\(label)'. Results are right, but each deploy ends its "
          + "cursors, and some queries may scan. Name it in its declaration, as in index(\\.slug).named(\"slug\")."
      }
      guard identity.certainty == .exact, identity.name != identity.propertyName else { return nil }
      return "An index of \(Value.self) gives the name '\(identity.name)' to the property '\(identity.propertyName)'. "
        + "Use the property's own name, or errors and RECORDS will be misleading."
    }
  }
}
