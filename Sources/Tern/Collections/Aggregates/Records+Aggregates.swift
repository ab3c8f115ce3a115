/// A ``RecordCollection``, or a ``RecordSelection`` of one. Only this package adds conformances.
public protocol RecordSelecting: Sendable {
  /// The type of the records.
  associatedtype Value: Record

  /// The records that also meet this condition.
  func `where`(_ condition: RecordCondition<Value>) -> RecordSelection<Value>
}

extension RecordCollection: RecordSelecting {}
extension RecordSelection: RecordSelecting {}

extension RecordSelecting {
  /// The sum of a field in this instance's data; 0 without records. It decodes no record if this field and those of the
  /// condition are indexed.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if it is out of range; as ``RecordSelection/page(_:after:)``.
  @_disfavoredOverload
  public func sum<Field: Summable>(_ field: KeyPath<Value, Field>) throws -> Field.Sum {
    try sum(field, fileID: #fileID)
  }

  /// The same, as fresh as asked for.
  @_disfavoredOverload
  public func sum<Field: Summable>(_ field: KeyPath<Value, Field>, _ consistency: ReadConsistency) async throws
    -> Field.Sum
  {
    try await sum(field, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func sum<Field: Summable>(
    _ field: KeyPath<Value, Field>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field.Sum {
    try await aggregate(consistency, fileID, line) { try $0.sum(field) }
  }

  /// The sum of a field for each value of another. A group whose values are all nil has the sum 0. Costs and errors are
  /// those of ``sum(_:)``.
  @_disfavoredOverload
  public func sum<Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>
  ) throws
    -> [Group: Field.Sum]
  { try sum(field, by: group, fileID: #fileID) }

  /// The same, as fresh as asked for.
  @_disfavoredOverload
  public func sum<Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>, _ consistency: ReadConsistency
  ) async throws -> [Group: Field.Sum] { try await sum(field, by: group, consistency, fileID: #fileID) }

  @_documentation(visibility: internal)
  public func sum<Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>, _ consistency: ReadConsistency,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Group: Field.Sum] {
    try await aggregate(consistency, fileID, line) { try $0.sums(field, by: Column(group)) }
  }

  /// The average of a field's values that are not nil; nil if there are none. Costs and errors are those of
  /// ``sum(_:)``.
  @_disfavoredOverload
  public func average<Field: Summable>(_ field: KeyPath<Value, Field>) throws -> Field.Average? {
    try average(field, fileID: #fileID)
  }

  /// The same, as fresh as asked for.
  @_disfavoredOverload
  public func average<Field: Summable>(_ field: KeyPath<Value, Field>, _ consistency: ReadConsistency) async throws
    -> Field.Average?
  {
    try await average(field, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func average<Field: Summable>(
    _ field: KeyPath<Value, Field>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field.Average? {
    try await aggregate(consistency, fileID, line) { try $0.average(field) }
  }

  /// The number of records for each value of a field. O(log n) for each value if an index has the condition's fields,
  /// followed by this one.
  ///
  /// - Throws: as ``RecordSelection/page(_:after:)``.
  @_disfavoredOverload
  public func count<Field: Indexable & Hashable>(by field: KeyPath<Value, Field>) throws -> [Field: Int] {
    try count(by: field, fileID: #fileID)
  }

  /// The same, as fresh as asked for.
  @_disfavoredOverload
  public func count<Field: Indexable & Hashable>(by field: KeyPath<Value, Field>, _ consistency: ReadConsistency)
    async throws -> [Field:
    Int]
  { try await count(by: field, consistency, fileID: #fileID) }

  @_documentation(visibility: internal)
  public func count<Field: Indexable & Hashable>(
    by field: KeyPath<Value, Field>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Field: Int] {
    try await aggregate(consistency, fileID, line) { try $0.counts(by: Column(field)) }
  }

  /// The least value of a field; nil without records. It costs as much as the first record in that order.
  ///
  /// - Throws: as ``RecordSelection/page(_:after:)``.
  @_disfavoredOverload
  public func minimum<Field: Indexable>(_ field: KeyPath<Value, Field>) throws -> Field? {
    try minimum(field, fileID: #fileID)
  }

  /// The same, as fresh as asked for.
  @_disfavoredOverload
  public func minimum<Field: Indexable>(_ field: KeyPath<Value, Field>, _ consistency: ReadConsistency) async throws
    -> Field?
  {
    try await minimum(field, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func minimum<Field: Indexable>(
    _ field: KeyPath<Value, Field>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await aggregate(consistency, fileID, line) { try $0.extreme(field, .ascending) }
  }

  /// The least value of an optional field that is not nil; nil if there is none.
  @_disfavoredOverload
  public func minimum<Field: Indexable>(_ field: KeyPath<Value, Field?>) throws -> Field? {
    try minimum(field, fileID: #fileID)
  }

  /// The same, as fresh as asked for.
  @_disfavoredOverload
  public func minimum<Field: Indexable>(_ field: KeyPath<Value, Field?>, _ consistency: ReadConsistency) async throws
    -> Field?
  {
    try await minimum(field, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func minimum<Field: Indexable>(
    _ field: KeyPath<Value, Field?>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await aggregate(consistency, fileID, line) { try $0.extreme(field, .ascending) } ?? nil
  }

  /// The greatest value of a field; nil without records. It costs as much as the first record in that order.
  ///
  /// - Throws: as ``RecordSelection/page(_:after:)``.
  @_disfavoredOverload
  public func maximum<Field: Indexable>(_ field: KeyPath<Value, Field>) throws -> Field? {
    try maximum(field, fileID: #fileID)
  }

  /// The same, as fresh as asked for.
  @_disfavoredOverload
  public func maximum<Field: Indexable>(_ field: KeyPath<Value, Field>, _ consistency: ReadConsistency) async throws
    -> Field?
  {
    try await maximum(field, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func maximum<Field: Indexable>(
    _ field: KeyPath<Value, Field>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await aggregate(consistency, fileID, line) { try $0.extreme(field, .descending) }
  }

  /// The greatest value of an optional field that is not nil; nil if there is none.
  @_disfavoredOverload
  public func maximum<Field: Indexable>(_ field: KeyPath<Value, Field?>) throws -> Field? {
    try maximum(field, fileID: #fileID)
  }

  /// The same, as fresh as asked for.
  @_disfavoredOverload
  public func maximum<Field: Indexable>(_ field: KeyPath<Value, Field?>, _ consistency: ReadConsistency) async throws
    -> Field?
  {
    try await maximum(field, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func maximum<Field: Indexable>(
    _ field: KeyPath<Value, Field?>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await aggregate(consistency, fileID, line) { try $0.extreme(field, .descending) } ?? nil
  }

  func aggregate<Result>(
    _ consistency: ReadConsistency, _ fileID: StaticString, _ line: UInt, as kind: CallKind = .aggregate,
    _ make: (RecordQuery<Value>) throws -> RecordAggregate<Value, Result>
  ) async throws -> Result {
    let selection: RecordSelection<Value> = self.where(.all)
    let aggregate: RecordAggregate<Value, Result> = try make(selection.query)
    return try await selection.collection.withStore(meter: selection.collection.meter(kind, fileID, line)) {
      try await $0.aggregate(aggregate, consistency)
    }
  }
}

/// The `db` of a closure: a ``Reader`` or a ``Writer``. Only this package adds conformances.
public protocol RecordAggregating: ~Copyable {
  /// The other methods call this.
  @_documentation(visibility: internal)
  borrowing func aggregate<Value, Result>(_ aggregate: RecordAggregate<Value, Result>) throws -> Result
}

extension Reader: RecordAggregating {
  /// Computes it in this database.
  @_documentation(visibility: internal)
  public borrowing func aggregate<Value, Result>(_ aggregate: RecordAggregate<Value, Result>) throws -> Result {
    let _: RecordSchema<Value> = try schema()
    return try run(aggregate.query, needing: aggregate.rows, aggregate.search)
  }
}

extension Writer: RecordAggregating {
  /// Computes it in this database.
  @_documentation(visibility: internal)
  public borrowing func aggregate<Value, Result>(_ aggregate: RecordAggregate<Value, Result>) throws -> Result {
    try reader.aggregate(aggregate)
  }
}

extension RecordAggregating where Self: ~Copyable {
  /// See ``RecordSelecting/sum(_:)``.
  public borrowing func sum<Value, Field: Summable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>) throws
    -> Field.Sum
  {
    try aggregate(try query.sum(field))
  }

  /// See ``RecordSelecting/sum(_:by:)``.
  public borrowing func sum<Value, Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>, of query: RecordQuery<Value>
  ) throws -> [Group: Field.Sum] {
    try aggregate(try query.sums(field, by: Column(group)))
  }

  /// See ``RecordSelecting/average(_:)``.
  public borrowing func average<Value, Field: Summable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>)
    throws -> Field
    .Average?
  {
    try aggregate(try query.average(field))
  }

  /// See ``RecordSelecting/count(by:)``.
  public borrowing func count<Value, Field: Indexable & Hashable>(
    by field: KeyPath<Value, Field>, of query: RecordQuery<Value>
  ) throws
    -> [Field: Int]
  {
    try aggregate(try query.counts(by: Column(field)))
  }

  /// The least value of a field; nil without records.
  public borrowing func minimum<Value, Field: Indexable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>)
    throws -> Field?
  {
    try aggregate(try query.extreme(field, .ascending))
  }

  /// The least value of an optional field that is not nil; nil if there is none.
  public borrowing func minimum<Value, Field: Indexable>(_ field: KeyPath<Value, Field?>, of query: RecordQuery<Value>)
    throws -> Field?
  {
    try aggregate(try query.extreme(field, .ascending)) ?? nil
  }

  /// The greatest value of a field; nil without records.
  public borrowing func maximum<Value, Field: Indexable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>)
    throws -> Field?
  {
    try aggregate(try query.extreme(field, .descending))
  }

  /// The greatest value of an optional field that is not nil; nil if there is none.
  public borrowing func maximum<Value, Field: Indexable>(_ field: KeyPath<Value, Field?>, of query: RecordQuery<Value>)
    throws -> Field?
  {
    try aggregate(try query.extreme(field, .descending)) ?? nil
  }
}
