internal import TernIndex

/// A result that is computed from one field of a query's records.
@_documentation(visibility: internal)
public struct RecordAggregate<Value: Record, Result: Sendable>: Sendable {
  let query: RecordSearch<Value>
  let rows: RowsNeeded
  let search: RecordCollection<Value>.Search<Result>
  /// The same on a Redis Cluster.
  let gather: @Sendable (ClusterRecords) async throws -> Result
}

/// A key path, which is immutable.
private struct Path<Value, Field>: @unchecked Sendable { let path: KeyPath<Value, Field> }

extension RecordQuery {
  func sum<Field: Summable>(_ field: KeyPath<Value, Field>) throws(TernError) -> RecordAggregate<Value, Field.Sum> {
    try total(field) { sum, _ in sum }
  }

  func average<Field: Summable>(_ field: KeyPath<Value, Field>) throws(TernError) -> RecordAggregate<Value, Field.Average?> {
    try total(field) { sum, count in count == 0 ? nil : Field.average(of: sum, count: count) }
  }

  /// - Parameter finish: gets the sum, and the number of values that are not nil
  private func total<Field: Summable, Result>(
    _ field: KeyPath<Value, Field>, _ finish: @escaping @Sendable (Field.Sum, Int) -> Result
  ) throws(TernError) -> RecordAggregate<Value, Result> {
    let search: RecordSearch<Value> = try search(by: field, .ascending, skipsNil: true)
    let field: Path<Value, Field> = Path(path: field)
    @Sendable func result(_ sum: Field.Sum?, _ count: Int) throws(TernError) -> Result {
      finish(try Self.checked(sum, of: field.path), count)
    }
    return RecordAggregate(query: search, rows: .all) { view, budget in
      var (sum, count): (Field.Sum?, Int) = (.zero, 0)
      let isComplete: Bool = try search.forEachValue(of: field.path, budget: &budget, in: view) { value in
        sum = sum.flatMap(value.added)
        count += 1
      }
      return isComplete ? .some(try result(sum, count)) : .none
    } gather: { records in
      var (sum, count): (Field.Sum?, Int) = (.zero, 0)
      try await ClusterSearch(search, records).forEach { record in
        sum = sum.flatMap(record[keyPath: field.path].added)
        count += 1
      }
      return try result(sum, count)
    }
  }

  private static func checked<Field: Summable>(_ sum: Field.Sum?, of field: KeyPath<Value, Field>) throws(TernError) -> Field.Sum {
    if let sum { return sum }
    throw TernError(.notConvertible, "the sum of '\(RecordField(field).name)' in '\(Value.collectionName)' is out of range")
  }

  func sums<Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>
  ) throws(TernError) -> RecordAggregate<Value, [Group: Field.Sum]> {
    let search: RecordSearch<Value> = try RecordSearch(unordered, .shared)
    let field: Path<Value, Field> = Path(path: field)
    let group: Path<Value, Group> = Path(path: group)
    // A sum is nil after an overflow.
    @Sendable func add(_ record: Value, to sums: inout [Group: Field.Sum?]) {
      let key: Group = record[keyPath: group.path]
      sums.updateValue(sums[key, default: .zero].flatMap(record[keyPath: field.path].added), forKey: key)
    }
    return RecordAggregate(query: search, rows: .all) { view, budget in
      var sums: [Group: Field.Sum?] = [:]
      let isComplete: Bool = try search.forEachRecord(budget: &budget, in: view) { record in
        add(record, to: &sums)
        return true
      }
      return isComplete ? try sums.mapValues { try Self.checked($0, of: field.path) } : nil
    } gather: { records in
      var sums: [Group: Field.Sum?] = [:]
      try await ClusterSearch(search, records).forEach { add($0, to: &sums) }
      return try sums.mapValues { try Self.checked($0, of: field.path) }
    }
  }

  func counts<Field: Indexable & Hashable>(by field: KeyPath<Value, Field>) throws(TernError) -> RecordAggregate<Value, [Field: Int]> {
    let search: RecordSearch<Value> = try search(by: field, .ascending, skipsNil: false)
    let field: Path<Value, Field> = Path(path: field)
    return RecordAggregate(query: search, rows: .all) { view, budget in
      var counts: [Field: Int] = [:]
      return try search.forEachValue(of: field.path, budget: &budget, in: view) { counts[$0, default: 0] += 1 } ? counts : nil
    } gather: { records in
      var counts: [Field: Int] = [:]
      try await ClusterSearch(search, records).forEach { counts[$0[keyPath: field.path], default: 0] += 1 }
      return counts
    }
  }

  /// The first value in this direction that is not nil.
  func extreme<Field: Indexable>(
    _ field: KeyPath<Value, Field>, _ direction: RecordOrder
  ) throws(TernError) -> RecordAggregate<Value, Field?> {
    let search: RecordSearch<Value> = try search(by: field, direction, skipsNil: true)
    let field: Path<Value, Field> = Path(path: field)
    return RecordAggregate(query: search, rows: .page(size: 1, after: nil)) { view, budget in
      guard let found: FoundRows = try search.find(1, after: nil, budget: &budget, in: view) else { return nil }
      return .some(try search.page(1, of: found).first?[keyPath: field.path])
    } gather: { records in
      try search.page(1, of: try await ClusterSearch(search, records).find(1, after: nil)).first?[keyPath: field.path]
    }
  }

  /// The same records in the order of the field, so that an index with that field is preferred.
  private func search<Field: Indexable>(
    by field: KeyPath<Value, Field>, _ direction: RecordOrder, skipsNil: Bool
  ) throws(TernError) -> RecordSearch<Value> {
    var query: RecordQuery = unordered.order(by: field, direction)
    if skipsNil, let null: Field = Optional<Any>.none as? Field { query = query.where(field != null) }
    return try RecordSearch(query, .shared)
  }
}

extension RecordSearch {
  /// Visits a field of each matching record, in no order. The search must be ordered by that field alone. If an index has that order, only
  /// one record is decoded for each different value.
  ///
  /// - Returns: false if the budget is not enough
  fileprivate func forEachValue<Field: Indexable>(
    of field: KeyPath<Value, Field>, budget: inout Int, in view: IndexView, _ body: (Field) -> Void
  ) throws(TernError) -> Bool {
    let plan: Plan = plan(limit: .max, in: view)
    review(plan, limit: .max, in: view)
    let hasRuns: Bool = plan.isExact && schema.position(of: RecordField(field)) != SortField.id
    var run: (bytes: [UInt8], value: Field)?
    var seen: Set<[UInt8]> = []
    for source in plan.sources where budget >= 0 {
      walk(source, batch: .max, in: view) { hit in
        budget -= 1 + hit.value.count >> 10
        guard budget >= 0, !plan.mayRepeat || seen.insert(Array(hit.id)).inserted else { return budget >= 0 }
        let bytes: Slice<RawBytes>? = hasRuns ? hit.sortKey?.dropLast(hit.id.count) : nil
        if let run, let bytes, bytes.elementsEqual(run.bytes) {
          body(run.value)
        } else if let record: Value = match(hit.value) {
          run = bytes.map { (Array($0), record[keyPath: field]) }
          body(record[keyPath: field])
        }
        return true
      }
    }
    try checkResult(in: view, isOrdered: false)
    return budget >= 0
  }
}
