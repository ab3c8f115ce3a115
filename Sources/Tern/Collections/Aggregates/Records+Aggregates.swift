/// The queries that a ``RecordCollection`` and a ``RecordSelection`` have in common. Only this package adds
/// conformances.
public protocol RecordSelecting: Sendable {
  /// The type of the records.
  associatedtype Value: Record

  /// Returns a narrower selection, with the records that also meet `condition`.
  func `where`(_ condition: RecordCondition<Value>) -> RecordSelection<Value>
}

extension RecordCollection: RecordSelecting {}
extension RecordSelection: RecordSelecting {}

extension RecordSelecting {
  /// Returns the sum of a field over the matching records in this instance's data, or 0 if none match. No record is
  /// decoded if this field and the condition's fields are indexed.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the sum is out of range; the errors of
  ///   ``RecordSelection/page(_:after:)``.
  @_disfavoredOverload
  public func sum<Field: Summable>(_ field: KeyPath<Value, Field>) throws -> Field.Sum {
    try sum(field, fileID: #fileID)
  }

  /// Returns the sum of a field over the matching records, or 0 if none match. The result is as fresh as `consistency`
  /// requires.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the sum is out of range; the errors of
  ///   ``RecordSelection/page(_:after:_:)``.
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

  /// Groups the matching records in this instance's data by `group`, and returns the sum of `field` for each group. A
  /// group whose values are all nil has the sum 0. The costs and errors are those of ``sum(_:)``.
  @_disfavoredOverload
  public func sum<Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>
  ) throws
    -> [Group: Field.Sum]
  { try sum(field, by: group, fileID: #fileID) }

  /// Groups the matching records by `group`, and returns the sum of `field` for each group. A group whose values are
  /// all nil has the sum 0. The result is as fresh as `consistency` requires.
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

  /// Returns the average of a field over the matching records in this instance's data. Nil values are ignored, and the
  /// result is nil if there are no other values. The costs and errors are those of ``sum(_:)``.
  @_disfavoredOverload
  public func average<Field: Summable>(_ field: KeyPath<Value, Field>) throws -> Field.Average? {
    try average(field, fileID: #fileID)
  }

  /// Returns the average of a field over the matching records. Nil values are ignored, and the result is nil if there
  /// are no other values. The result is as fresh as `consistency` requires.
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

  /// Returns the number of matching records in this instance's data for each value of a field. O(log n) for each value
  /// if an index has the condition's fields, followed by `field`.
  ///
  /// - Throws: the errors of ``RecordSelection/page(_:after:)``.
  @_disfavoredOverload
  public func count<Field: Indexable & Hashable>(by field: KeyPath<Value, Field>) throws -> [Field: Int] {
    try count(by: field, fileID: #fileID)
  }

  /// Returns the number of matching records for each value of a field. The result is as fresh as `consistency`
  /// requires.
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

  /// Returns the least value of a field among the matching records in this instance's data, or nil if none match. It
  /// costs as much as reading the first record in that order.
  ///
  /// - Throws: the errors of ``RecordSelection/page(_:after:)``.
  @_disfavoredOverload
  public func minimum<Field: Indexable>(_ field: KeyPath<Value, Field>) throws -> Field? {
    try minimum(field, fileID: #fileID)
  }

  /// Returns the least value of a field among the matching records, or nil if none match. The result is as fresh as
  /// `consistency` requires.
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

  /// Returns the least value of an optional field among the matching records in this instance's data. Nil values are
  /// ignored, and the result is nil if there are no other values.
  @_disfavoredOverload
  public func minimum<Field: Indexable>(_ field: KeyPath<Value, Field?>) throws -> Field? {
    try minimum(field, fileID: #fileID)
  }

  /// Returns the least value of an optional field among the matching records. Nil values are ignored, and the result is
  /// nil if there are no other values. The result is as fresh as `consistency` requires.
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

  /// Returns the greatest value of a field among the matching records in this instance's data, or nil if none match. It
  /// costs as much as reading the first record in that order.
  ///
  /// - Throws: the errors of ``RecordSelection/page(_:after:)``.
  @_disfavoredOverload
  public func maximum<Field: Indexable>(_ field: KeyPath<Value, Field>) throws -> Field? {
    try maximum(field, fileID: #fileID)
  }

  /// Returns the greatest value of a field among the matching records, or nil if none match. The result is as fresh as
  /// `consistency` requires.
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

  /// Returns the greatest value of an optional field among the matching records in this instance's data. Nil values are
  /// ignored, and the result is nil if there are no other values.
  @_disfavoredOverload
  public func maximum<Field: Indexable>(_ field: KeyPath<Value, Field?>) throws -> Field? {
    try maximum(field, fileID: #fileID)
  }

  /// Returns the greatest value of an optional field among the matching records. Nil values are ignored, and the result
  /// is nil if there are no other values. The result is as fresh as `consistency` requires.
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

/// Computes sums, averages and other aggregates of records inside a closure. The closure's `db`, a ``Reader`` or a
/// ``Writer``, conforms. Only this package adds conformances.
public protocol RecordAggregating: ~Copyable {
  /// Computes an aggregate in this database. The methods for sums, counts and other aggregates call this requirement.
  @_documentation(visibility: internal)
  borrowing func aggregate<Value, Result>(_ aggregate: RecordAggregate<Value, Result>) throws -> Result
}

extension Reader: RecordAggregating {
  /// Computes an aggregate, such as a sum or a count, in this database.
  @_documentation(visibility: internal)
  public borrowing func aggregate<Value, Result>(_ aggregate: RecordAggregate<Value, Result>) throws -> Result {
    let _: RecordSchema<Value> = try schema()
    return try run(aggregate.query, needing: aggregate.rows, aggregate.search)
  }
}

extension Writer: RecordAggregating {
  /// Computes an aggregate, such as a sum or a count, in this database. The result includes what the closure has
  /// written so far.
  @_documentation(visibility: internal)
  public borrowing func aggregate<Value, Result>(_ aggregate: RecordAggregate<Value, Result>) throws -> Result {
    try reader.aggregate(aggregate)
  }
}

extension RecordAggregating where Self: ~Copyable {
  /// Returns the sum of a field over the records that match `query`, or 0 if none match. See
  /// ``RecordSelecting/sum(_:)``.
  public borrowing func sum<Value, Field: Summable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>) throws
    -> Field.Sum
  {
    try aggregate(try query.sum(field))
  }

  /// Groups the records that match `query` by `group`, and returns the sum of `field` for each group. See
  /// ``RecordSelecting/sum(_:by:)``.
  public borrowing func sum<Value, Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>, of query: RecordQuery<Value>
  ) throws -> [Group: Field.Sum] {
    try aggregate(try query.sums(field, by: Column(group)))
  }

  /// Returns the average of a field over the records that match `query`. Nil values are ignored, and the result is nil
  /// if there are no other values. See ``RecordSelecting/average(_:)``.
  public borrowing func average<Value, Field: Summable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>)
    throws -> Field
    .Average?
  {
    try aggregate(try query.average(field))
  }

  /// Returns the number of records that match `query` for each value of a field. See ``RecordSelecting/count(by:)``.
  public borrowing func count<Value, Field: Indexable & Hashable>(
    by field: KeyPath<Value, Field>, of query: RecordQuery<Value>
  ) throws
    -> [Field: Int]
  {
    try aggregate(try query.counts(by: Column(field)))
  }

  /// Returns the least value of a field among the records that match `query`, or nil if none match.
  public borrowing func minimum<Value, Field: Indexable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>)
    throws -> Field?
  {
    try aggregate(try query.extreme(field, .ascending))
  }

  /// Returns the least value of an optional field among the records that match `query`. Nil values are ignored, and the
  /// result is nil if there are no other values.
  public borrowing func minimum<Value, Field: Indexable>(_ field: KeyPath<Value, Field?>, of query: RecordQuery<Value>)
    throws -> Field?
  {
    try aggregate(try query.extreme(field, .ascending)) ?? nil
  }

  /// Returns the greatest value of a field among the records that match `query`, or nil if none match.
  public borrowing func maximum<Value, Field: Indexable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>)
    throws -> Field?
  {
    try aggregate(try query.extreme(field, .descending))
  }

  /// Returns the greatest value of an optional field among the records that match `query`. Nil values are ignored, and
  /// the result is nil if there are no other values.
  public borrowing func maximum<Value, Field: Indexable>(_ field: KeyPath<Value, Field?>, of query: RecordQuery<Value>)
    throws -> Field?
  {
    try aggregate(try query.extreme(field, .descending)) ?? nil
  }
}
