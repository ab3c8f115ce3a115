// The overloads for elements are disfavored, since a type such as `Bytes` is both one value and a sequence. Those with
// a `ReadConsistency` and a call site must win against the ones without a call site, so a third overload decides for
// such a type.

extension RecordSelecting {
  /// Returns the distinct values of a field among the matching records in this instance's data, in ascending order.
  /// O(log n) for each value if an index has the condition's fields, followed by `field`.
  ///
  /// - Throws: the errors of ``RecordSelection/page(_:after:)``.
  public func distinct<Field: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  )
    throws -> [Field]
  {
    try aggregate(fileID, line) { try $0.distinct(Column(field)) }
  }

  /// Returns the distinct values of a field among the matching records, in ascending order. The result is as fresh as
  /// `consistency` requires.
  @_disfavoredOverload
  public func distinct<Field: Indexable & Hashable>(_ field: KeyPath<Value, Field>, _ consistency: ReadConsistency)
    async throws -> [Field]
  { try await distinct(field, consistency, fileID: #fileID) }

  @_documentation(visibility: internal)
  public func distinct<Field: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Field] {
    try await aggregate(consistency, fileID, line) { try $0.distinct(Column(field)) }
  }

  /// Returns the distinct elements of an array or set field among the matching records in this instance's data, in
  /// ascending order.
  @_disfavoredOverload
  public func distinct<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, fileID: StaticString = #fileID, line: UInt = #line
  ) throws -> [Elements.Element] where Elements.Element: Indexable & Hashable {
    try aggregate(fileID, line) { try $0.distinct(Column(elementsOf: field)) }
  }

  /// Returns the distinct elements of an array or set field among the matching records, in ascending order. The result
  /// is as fresh as `consistency` requires.
  @_disfavoredOverload
  public func distinct<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, _ consistency: ReadConsistency
  ) async throws -> [Elements.Element] where Elements.Element: Indexable & Hashable {
    try await distinct(field, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func distinct<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, _ consistency: ReadConsistency, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Elements.Element] where Elements.Element: Indexable & Hashable {
    try await aggregate(consistency, fileID, line) { try $0.distinct(Column(elementsOf: field)) }
  }

  @_documentation(visibility: internal)
  public func distinct<Both: Indexable & Hashable & Sequence>(
    _ field: KeyPath<Value, Both>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Both] where Both.Element: Indexable & Hashable {
    try await aggregate(consistency, fileID, line) { try $0.distinct(Column(field)) }
  }

  /// For each element of an array or set field, returns the number of matching records in this instance's data that
  /// contain the element.
  @_disfavoredOverload
  public func count<Elements: IndexField & Sequence>(
    by field: KeyPath<Value, Elements>, fileID: StaticString = #fileID, line: UInt = #line
  ) throws -> [Elements.Element: Int] where Elements.Element: Indexable & Hashable {
    try aggregate(fileID, line) { try $0.counts(by: Column(elementsOf: field)) }
  }

  /// For each element of an array or set field, returns the number of matching records that contain the element. The
  /// result is as fresh as `consistency` requires.
  @_disfavoredOverload
  public func count<Elements: IndexField & Sequence>(
    by field: KeyPath<Value, Elements>, _ consistency: ReadConsistency
  ) async throws -> [Elements.Element: Int] where Elements.Element: Indexable & Hashable {
    try await count(by: field, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func count<Elements: IndexField & Sequence>(
    by field: KeyPath<Value, Elements>, _ consistency: ReadConsistency, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Elements.Element: Int] where Elements.Element: Indexable & Hashable {
    try await aggregate(consistency, fileID, line) { try $0.counts(by: Column(elementsOf: field)) }
  }

  @_documentation(visibility: internal)
  public func count<Both: Indexable & Hashable & Sequence>(
    by field: KeyPath<Value, Both>, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Both: Int] where Both.Element: Indexable & Hashable {
    try await aggregate(consistency, fileID, line) { try $0.counts(by: Column(field)) }
  }

  /// For each element of the array or set `group`, returns the sum of `field` over the matching records in this
  /// instance's data that contain the element.
  @_disfavoredOverload
  public func sum<Field: Summable, Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Elements>, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws -> [Elements.Element: Field.Sum] where Elements.Element: Indexable & Hashable {
    try aggregate(fileID, line) { try $0.sums(field, by: Column(elementsOf: group)) }
  }

  /// For each element of the array or set `group`, returns the sum of `field` over the matching records that contain
  /// the element. The result is as fresh as `consistency` requires.
  @_disfavoredOverload
  public func sum<Field: Summable, Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Elements>, _ consistency: ReadConsistency
  ) async throws -> [Elements.Element: Field.Sum] where Elements.Element: Indexable & Hashable {
    try await sum(field, by: group, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func sum<Field: Summable, Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Elements>, _ consistency: ReadConsistency,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Elements.Element: Field.Sum] where Elements.Element: Indexable & Hashable {
    try await aggregate(consistency, fileID, line) { try $0.sums(field, by: Column(elementsOf: group)) }
  }

  @_documentation(visibility: internal)
  public func sum<Field: Summable, Both: Indexable & Hashable & Sequence>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Both>, _ consistency: ReadConsistency,
    fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Both: Field.Sum] where Both.Element: Indexable & Hashable {
    try await aggregate(consistency, fileID, line) { try $0.sums(field, by: Column(group)) }
  }
}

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
