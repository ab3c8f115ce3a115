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
  /// ``TernSelecting/sum(_:fileID:line:)``.
  public borrowing func sum<Value, Field: Summable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>) throws
    -> Field.Sum
  {
    try aggregate(try query.sum(field))
  }

  /// Groups the records that match `query` by `group`, and returns the sum of `field` for each group.
  public borrowing func sum<Value, Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>, of query: RecordQuery<Value>
  ) throws -> [Group: Field.Sum] {
    try aggregate(try query.sums(field, by: Column(group)))
  }

  /// Returns the average of a field over the records that match `query`. Nil values are ignored, and the result is nil
  /// if there are no other values. See ``TernSelecting/average(_:fileID:line:)``.
  public borrowing func average<Value, Field: Summable>(_ field: KeyPath<Value, Field>, of query: RecordQuery<Value>)
    throws -> Field
    .Average?
  {
    try aggregate(try query.average(field))
  }

  /// Returns the number of records that match `query` for each value of a field.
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

// The overloads for the elements of a field are disfavored, since a type such as `Bytes` is both one value and a
// sequence.
extension RecordAggregating where Self: ~Copyable {
  /// Returns the distinct values of a field among the records that match `query`, in ascending order.
  public borrowing func distinct<Value, Field: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, of query: RecordQuery<Value>
  ) throws -> [Field] {
    try aggregate(try query.distinct(Column(field)))
  }

  /// Returns the distinct elements of an array or set field among the records that match `query`, in ascending order.
  @_disfavoredOverload
  public borrowing func distinct<Value, Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, of query: RecordQuery<Value>
  ) throws -> [Elements.Element] where Elements.Element: Indexable & Hashable {
    try aggregate(try query.distinct(Column(elementsOf: field)))
  }

  /// For each element of an array or set field, returns the number of records that match `query` and contain the
  /// element.
  @_disfavoredOverload
  public borrowing func count<Value, Elements: IndexField & Sequence>(
    by field: KeyPath<Value, Elements>, of query: RecordQuery<Value>
  ) throws -> [Elements.Element: Int] where Elements.Element: Indexable & Hashable {
    try aggregate(try query.counts(by: Column(elementsOf: field)))
  }

  /// For each element of the array or set `group`, returns the sum of `field` over the records that match `query` and
  /// contain the element.
  @_disfavoredOverload
  public borrowing func sum<Value, Field: Summable, Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Elements>, of query: RecordQuery<Value>
  ) throws -> [Elements.Element: Field.Sum] where Elements.Element: Indexable & Hashable {
    try aggregate(try query.sums(field, by: Column(elementsOf: group)))
  }
}
