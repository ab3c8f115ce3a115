internal import TernIndex

/// A result that is computed from a query's records.
@_documentation(visibility: internal)
public struct RecordAggregate<Value: Record, Result: Sendable>: Sendable {
  let query: RecordSearch<Value>
  let rows: RowsNeeded
  let search: TernRecords<Value>.Run<Result>
  /// The same on a Redis Cluster.
  let gather: @Sendable (ClusterSearch<Value>) async throws -> Result
}

extension RecordQuery {
  var unordered: RecordQuery { RecordQuery(condition: condition, skipsUnreadable: skipsUnreadable) }

  /// Folds the matches into a state.
  ///
  /// - Parameter fromIndexes: returns false if the records must be decoded, and passed to `fromRecord`
  private func folded<State: Sendable, Result>(
    into start: State, fromIndexes: @escaping @Sendable (inout State, SearchRun<Value>) throws -> Bool,
    fromRecord: @escaping @Sendable (inout State, Value) -> Void, finish: @escaping @Sendable (State) throws -> Result
  ) throws(TernError) -> RecordAggregate<Value, Result> {
    RecordAggregate(query: try RecordSearch(unordered, .shared), rows: .all) { search, view in
      let run = SearchRun(search, in: view)
      var state: State = start
      if try !fromIndexes(&state, run) { try run.forEachRecord { fromRecord(&state, $1) } }
      return try finish(state)
    } gather: { search in
      var state: State = start
      try await search.forEach { fromRecord(&state, $0) }
      return try finish(state)
    }
  }

  private func withoutNil<Field: Indexable>(in field: KeyPath<Value, Field>) -> RecordQuery {
    (Optional<Any>.none as? Field).map { self.where(field != $0) } ?? self
  }

  // MARK: sums

  func sum<Field: Summable>(_ field: KeyPath<Value, Field>) throws(TernError) -> RecordAggregate<Value, Field.Sum> {
    try total(field) { sum, _ in sum }
  }

  func average<Field: Summable>(_ field: KeyPath<Value, Field>) throws(TernError) -> RecordAggregate<
    Value, Field.Average?
  > {
    try total(field) { sum, count in count == 0 ? nil : Field.average(of: sum, count: count) }
  }

  /// - Parameter finish: gets the sum, and the number of values that are not nil
  private func total<Field: Summable, Result>(
    _ field: KeyPath<Value, Field>, _ finish: @escaping @Sendable (Field.Sum, Int) -> Result
  ) throws(TernError) -> RecordAggregate<Value, Result> {
    let column = Column(field)
    return try withoutNil(in: field).folded(into: Total<Field>()) { total, run in
      try run.forEachRun(of: column) { total.add($0, times: $1) }
    } fromRecord: { total, record in
      for value in column.elements(record) { total.add(value) }
    } finish: {
      finish(try $0.sum(of: column), $0.count)
    }
  }

  func sums<Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: Column<Value, Group>
  ) throws(TernError) -> RecordAggregate<Value, [Group: Field.Sum]> {
    let column = Column(field)
    return try folded(into: [Group: Total<Field>]()) { totals, run in
      try run.forEachPair(of: group, column) { totals[$0, default: Total()].add($1) }
    } fromRecord: { totals, record in
      for key in Set(group.elements(record)) { totals[key, default: Total()].add(column.elements(record)[0]) }
    } finish: {
      try $0.mapValues { try $0.sum(of: column) }
    }
  }

  // MARK: groups

  func counts<Element: Hashable>(by column: Column<Value, Element>) throws(TernError) -> RecordAggregate<
    Value, [Element: Int]
  > {
    try folded(into: [Element: Int]()) { counts, run in
      try run.forEachGroup(of: column) { counts[$0, default: 0] += $1 }
    } fromRecord: { counts, record in
      for element in Set(column.elements(record)) { counts[element, default: 0] += 1 }
    } finish: {
      $0
    }
  }

  func distinct<Element: Hashable>(_ column: Column<Value, Element>) throws(TernError) -> RecordAggregate<
    Value, [Element]
  > {
    try folded(into: (sorted: [Element](), unsorted: Set<Element>())) { found, run in
      try run.forEachGroup(of: column) { element, _ in found.sorted.append(element) }
    } fromRecord: { found, record in
      found.unsorted.formUnion(column.elements(record))
    } finish: { found in
      let others: [Element] = Array(found.unsorted)
      let order: [Int] = ByteStrings(others.map { $0.indexEncoding }).order
      try RawOrder.check([\Element.self])
      return found.sorted + order.map { others[$0] }
    }
  }

  /// The first value in this direction that is not nil.
  func extreme<Field: Indexable>(
    _ field: KeyPath<Value, Field>, _ direction: RecordOrder
  ) throws(TernError) -> RecordAggregate<Value, Field?> {
    let search: RecordSearch<Value> = try RecordSearch(
      withoutNil(in: field).unordered.order(by: field, direction), .shared)
    let column = Column(field)
    return RecordAggregate(query: search, rows: .page(size: 1, after: nil)) {
      try $0.page(1, after: nil, in: $1).flatMap(column.elements).first
    } gather: {
      try search.page(1, of: try await $0.find(1, after: nil)).flatMap(column.elements).first
    }
  }
}

private struct Total<Field: Summable>: Sendable {
  /// nil after an overflow.
  private var sum: Field.Sum? = .zero
  private(set) var count: Int = 0

  mutating func add(_ value: Field, times: Int = 1) {
    count += times
    // Only integers give the same result by multiplication.
    if times > 8, let old: Int = sum as? Int, let one: Int = value.added(to: .zero) as? Int {
      sum = Int(exactly: Int128(old) + Int128(one) * Int128(times)) as? Field.Sum
    } else {
      for _ in 0..<times { sum = sum.flatMap(value.added) }
    }
  }

  func sum<Value: Record>(of column: Column<Value, Field>) throws(TernError) -> Field.Sum {
    if let sum { return sum }
    throw TernError(.notConvertible, "the sum of '\(column.field.name)' in '\(Value.collectionName)' is out of range")
  }
}
