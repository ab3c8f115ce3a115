// The overloads for the elements of a field are disfavored, since a type such as `Bytes` is both one value and a
// sequence.

extension TernSelecting {
  // MARK: counts

  /// The number of matching records. O(log n) if one index serves the whole condition.
  public func count(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    let selection: TernSelection<Value> = selection
    let collection: TernRecords<Value> = selection.collection
    let search: RecordSearch<Value> = try RecordSearch(selection.query, collection.schema)
    return try await collection.withStore(meter: collection.meter(.count, fileID, line)) {
      try await $0.count(search, collection.consistency)
    }
  }

  /// Returns the number of matching records for each value of a field. O(log n) for each value if an index has the
  /// condition's fields, followed by `field`.
  public func count<Field: Indexable & Hashable>(
    by field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Field: Int] {
    try await aggregate(fileID, line) { try $0.counts(by: Column(field)) }
  }

  /// For each element of an array or set field, returns the number of matching records that contain the element.
  @_disfavoredOverload
  public func count<Elements: IndexField & Sequence>(
    by field: KeyPath<Value, Elements>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Elements.Element: Int] where Elements.Element: Indexable & Hashable {
    try await aggregate(fileID, line) { try $0.counts(by: Column(elementsOf: field)) }
  }

  /// Returns the distinct values of a field among the matching records, in ascending order. It costs as much as a count
  /// by that field.
  public func distinct<Field: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Field] {
    try await aggregate(fileID, line) { try $0.distinct(Column(field)) }
  }

  /// Returns the distinct elements of an array or set field among the matching records, in ascending order.
  @_disfavoredOverload
  public func distinct<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Elements.Element] where Elements.Element: Indexable & Hashable {
    try await aggregate(fileID, line) { try $0.distinct(Column(elementsOf: field)) }
  }

  // MARK: sums

  /// Returns the sum of a field over the matching records, or 0 if none match. No record is decoded if this field and
  /// the condition's fields are indexed.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the sum is out of range.
  public func sum<Field: Summable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field.Sum {
    try await aggregate(fileID, line) { try $0.sum(field) }
  }

  /// Groups the matching records by `group`, and returns the sum of `field` for each group. A group whose values are
  /// all nil has the sum 0.
  public func sum<Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Group: Field.Sum] {
    try await aggregate(fileID, line) { try $0.sums(field, by: Column(group)) }
  }

  /// For each element of the array or set `group`, returns the sum of `field` over the matching records that contain
  /// the element.
  @_disfavoredOverload
  public func sum<Field: Summable, Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Elements>, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Elements.Element: Field.Sum] where Elements.Element: Indexable & Hashable {
    try await aggregate(fileID, line) { try $0.sums(field, by: Column(elementsOf: group)) }
  }

  /// Returns the average of a field over the matching records. Nil values are ignored, and the result is nil if there
  /// are no other values. It costs as much as a sum.
  public func average<Field: Summable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field.Average? {
    try await aggregate(fileID, line) { try $0.average(field) }
  }

  // MARK: extremes, which cost as much as the first record in their order

  /// Returns the least value of a field among the matching records, or nil if none match. It costs as much as reading
  /// the first record in that order.
  public func minimum<Field: Indexable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await aggregate(fileID, line) { try $0.extreme(field, .ascending) }
  }

  /// Returns the least value of an optional field among the matching records. Nil values are ignored, and the result is
  /// nil if there are no other values.
  public func minimum<Field: Indexable>(
    _ field: KeyPath<Value, Field?>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await aggregate(fileID, line) { try $0.extreme(field, .ascending) } ?? nil
  }

  /// Returns the greatest value of a field among the matching records, or nil if none match. It costs as much as
  /// reading the first record in that order.
  public func maximum<Field: Indexable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await aggregate(fileID, line) { try $0.extreme(field, .descending) }
  }

  /// Returns the greatest value of an optional field among the matching records. Nil values are ignored, and the result
  /// is nil if there are no other values.
  public func maximum<Field: Indexable>(
    _ field: KeyPath<Value, Field?>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await aggregate(fileID, line) { try $0.extreme(field, .descending) } ?? nil
  }

  func aggregate<Result>(
    _ fileID: StaticString, _ line: UInt, as kind: CallKind = .aggregate,
    _ make: (RecordQuery<Value>) throws -> RecordAggregate<Value, Result>
  ) async throws -> Result {
    let selection: TernSelection<Value> = selection
    let collection: TernRecords<Value> = selection.collection
    let aggregate: RecordAggregate<Value, Result> = try make(selection.query)
    return try await collection.withStore(meter: collection.meter(kind, fileID, line)) {
      try await $0.aggregate(aggregate, collection.consistency)
    }
  }
}
