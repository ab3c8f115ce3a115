internal import TernIndex

extension RecordSchema {
  /// Ends the warning about a slow query. Its index may exist, under a key path that cannot be matched with the query's.
  func advice(for condition: ConditionNode, order: [RecordField]) -> String {
    let unindexed: [RecordField] = (Self.fields(in: condition) + order).filter { position(of: $0) == SortField.unindexed }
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
    let candidates: [RecordField] = fields + (own.naming == .exact ? [] : [.id(of: Value.self)])
    for candidate in candidates where type(of: candidate.path).valueType == type(of: field.path).valueType {
      let other: FieldIdentity = .of(candidate)
      if own.name == other.name, own.naming != .subscripted {
        return "its '\(own.name)' may be another property than the indexed one, since one is private or only in an extension. "
          + "Make it a requirement of the protocol, or use the same key path in both places."
      }
      if own.naming == .stripped || other.naming == .stripped, [field, candidate].contains(where: { FieldPath($0.path).hasRequirement }) {
        return "a computed id or a key path through a protocol has no symbol, and so cannot be matched with its index. "
          + "Keep the symbols (strip --strip-debug), or add an index with the query's key path to \(Value.self).indexes."
      }
    }
    return nil
  }
}
