internal import TernIndex

extension RecordSchema {
  /// The declarations, as Swift, of the indexes that would serve a query and that the type lacks.
  ///
  /// - Parameter column: the field of an aggregate
  func missingIndexes(for condition: ConditionNode, order: [RecordField], column: RecordField?) -> [String] {
    let sorted: [RecordField] = order.prefix { position(of: $0) != SortField.id } + (column.map { [$0] } ?? [])
    let wanted: [[String]] = indexes(serving: condition, order: sorted).map { $0.map(\.name) }
    var present: [[String]] = layout.indexes.map { $0.fields.map { fields[$0].name } }
    var missing: [String] = []
    // A getter without a symbol has no name that could be pasted.
    for names in wanted where !names.isEmpty && !names.contains(where: { $0.contains("<") }) {
      guard !present.contains(where: { $0.starts(with: names) }) else { continue }
      present.append(names)
      missing.append("index(" + names.map { "\\." + $0 }.joined(separator: ", ") + ")")
    }
    return missing
  }

  /// An index begins with the fields that have given values. It continues with the order, or with the ranges.
  private func indexes(serving condition: ConditionNode, order: [RecordField]) -> [[RecordField]] {
    var (equal, ranged): ([RecordField], [RecordField]) = ([], [])
    var others: [[RecordField]] = []
    for part in condition.parts(all: true) {
      switch part {
      case .field(let field, _) where position(of: field) == SortField.id: break
      case .field(let field, let ranges): if ranges.points == nil { ranged.append(field) } else { equal.append(field) }
      case .any(let branches): others += branches.flatMap { indexes(serving: $0, order: []) }
      case .not(let node): others += indexes(serving: node, order: [])
      case .all, .subquery, .test: break
      }
    }
    let ordersByRange: Bool = order.first.map { ranged.contains(where: $0.isSame) } ?? true
    let lists: [[RecordField]] =
      ordersByRange || ranged.isEmpty ? [equal + order + ranged] : [equal + ranged, equal + order]
    return lists.flatMap(Self.declarable) + others
  }

  /// Leaves out repeated fields. Each further array gets its own index, since the entries of two would multiply.
  private static func declarable(_ fields: [RecordField]) -> [[RecordField]] {
    var index: [RecordField] = []
    var arrays: [[RecordField]] = []
    for field in fields where !index.contains(where: field.isSame) {
      if field.isArray, index.contains(where: \.isArray) { arrays.append([field]) } else { index.append(field) }
    }
    return [index] + arrays
  }
}
