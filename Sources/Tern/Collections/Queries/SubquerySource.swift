internal import TernIndex

/// A ``Subquery`` without its types. It runs first, and its values replace it in the condition.
final class SubquerySource: Sendable {
  /// Returns encoded values. If it gets a list, it may leave out all others.
  typealias Values = @Sendable (_ among: ByteStrings?, borrowing Reader) throws -> ByteStrings
  typealias Read<Result> = @Sendable (borrowing Reader) throws -> Result
  typealias Conversion = @Sendable ([UInt8]) -> [UInt8]?

  let values: Values
  let explain: Read<RecordQueryPlan>
  /// The number of index entries that `values` reads at most. It leaves no footprint.
  let entries: Read<Int>

  private init(_ values: @escaping Values, entries: @escaping Read<Int>, explain: @escaping Read<RecordQueryPlan>) {
    self.entries = entries
    self.values = values
    self.explain = explain
  }

  convenience init<Value>(_ query: RecordQuery<Value>, _ field: RecordField) {
    self.init { among, db in
      let wanted: RecordCondition<Value>? = among.map { RecordCondition(node: .field(field, ValueRanges(points: $0))) }
      let search: RecordSearch<Value> = try RecordSearch(wanted.map(query.where) ?? query, try db.schema())
      return try db.run(search, needing: .all) { try SearchRun($0, in: $1).encodedValues(of: field) }
    } entries: { db in
      let search: RecordSearch<Value> = try RecordSearch(query, try db.schema())
      return try db.search(search.schema) { SearchRun(search, in: $0).query.narrowest.count }
    } explain: { db in
      try RecordSearch(query, try db.schema()).explain(limit: .max, selecting: field, in: db)
    }
  }

  func converted(by convert: @escaping Conversion, back: @escaping Conversion) -> SubquerySource {
    let converted: Values = { [values] among, db in
      ByteStrings(try values(among.map { ByteStrings($0.all.compactMap(back)) }, db).all.compactMap(convert))
    }
    return SubquerySource(converted, entries: entries, explain: explain)
  }
}

extension ConditionNode {
  var subqueries: [SubquerySource] {
    switch self {
    case .subquery(_, let source): [source]
    case .all(let parts), .any(let parts): parts.flatMap(\.subqueries)
    case .not(let node): node.subqueries
    case .field, .test: []
    }
  }

  /// Runs the subqueries.
  ///
  /// - Parameter only: gives a field's values in the records for which the result is needed; nil for all
  func resolved(
    in db: borrowing Reader, for only: (RecordField, SubquerySource) throws -> ByteStrings? = { _, _ in nil }
  ) throws
    -> ConditionNode
  {
    switch self {
    case .subquery(let field, let source):
      return .field(field, ValueRanges(points: try source.values(only(field, source), db)))
    case .all(let parts), .any(let parts):
      var resolved: [ConditionNode] = []
      for part in parts { resolved.append(try part.resolved(in: db, for: only)) }
      if case .all = self { return .joining(resolved, all: true) }
      return .joining(resolved, all: false)
    case .not(let node): return try node.resolved(in: db, for: only).negated
    case .field, .test: return self
    }
  }
}

extension RecordSearch {
  /// Runs the subqueries. If the other conditions leave few records, a large subquery is only asked about their values.
  func resolvedCondition(in db: borrowing Reader) throws -> ConditionNode {
    let parts: [ConditionNode] = condition.parts(all: true)
    let indexed: [ConditionNode] = parts.indices.filter { !filters[$0].hasOpaquePart }.map { parts[$0] }
    guard hasSubqueries, !indexed.isEmpty, db.direct.tracker?.purpose != .copies else {
      return try condition.resolved(in: db)
    }
    let others = RecordQuery<Value>(condition: RecordCondition(node: .all(indexed)), skipsUnreadable: skipsUnreadable)
    let run = SearchRun(try RecordSearch(others, schema), in: try schema.indexes(in: db).complete(for: db))
    return try condition.resolved(in: db) { field, source in
      guard !run.query.scans, run.indexedPosition(of: field) != nil,
        try 4 * run.query.narrowest.count < source.entries(db)
      else {
        return nil
      }
      return try run.encodedValues(of: field)
    }
  }
}

extension RecordField {
  /// One for each element of an array. `Value` must be the root of the path.
  func encodedValues<Value>(in record: Value) -> ByteStrings {
    var encoder = IndexEncoder()
    encode(record, &encoder)
    return encoder.values.all
  }
}

extension TernError {
  static func noSubqueries(of collection: String) -> TernError {
    TernError(
      .severalSlots,
      "a Redis Cluster cannot run the subquery in a query of '\(collection)': read its values first, with distinct")
  }
}
