internal import TernIndex

extension RecordSchema {
  /// Ends the warning about a slow query. Its index may exist, under a key path that cannot be matched with the
  /// query's.
  func advice(for condition: ConditionNode, order: [RecordField]) -> String {
    let unindexed: [RecordField] = (Self.fields(in: condition) + order).filter {
      position(of: $0) == SortField.unindexed
    }
    return unindexed.lazy.compactMap(doubt).first ?? "add an index to \(Value.self).indexes."
  }

  private static func fields(in condition: ConditionNode) -> [RecordField] {
    switch condition {
    case .field(let field, _): [field]
    case .all(let parts), .any(let parts): parts.flatMap(fields(in:))
    case .not(let node): fields(in: node)
    case .subquery, .test: []
    }
  }

  private func doubt(about field: RecordField) -> String? {
    let own: FieldIdentity = .of(field)
    // A stored property is known not to be the id.
    let candidates: [RecordField] = fields + (own.certainty == .exact ? [] : [.id(of: Value.self)])
    for candidate in candidates where type(of: candidate.path).valueType == type(of: field.path).valueType {
      if field.mayBeSame(as: candidate) {
        return "this build cannot match a computed id, or a key path through a protocol, with its index. Use one key "
          + "path value for the index and the query, or keep the program's symbols (strip --strip-debug)."
      }
      if own.propertyName == FieldIdentity.of(candidate).propertyName, own.certainty != .subscripted {
        return "its '\(own.name)' may be another property than the indexed one, since one is private or only in an "
          + "extension. Make it a requirement of the protocol, or use the same key path in both places."
      }
    }
    return nil
  }
}
