// The overloads for the elements of a field are disfavored, since a type such as `Bytes` is both one value and a
// sequence.

extension TernSelecting {
  // MARK: counts

  /// The number of matching records. O(log n) if one index serves the whole condition.
  public func count(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await selection.base.count(selection.consistency, fileID: fileID, line: line)
  }

  /// The number of records for each value of a field. O(log n) for each value if an index has the condition's fields,
  /// followed by this one.
  public func count<Field: Indexable & Hashable>(
    by field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Field: Int] {
    try await selection.base.count(by: field, selection.consistency, fileID: fileID, line: line)
  }

  /// For each element of an array or a set, the number of records that have it.
  @_disfavoredOverload
  public func count<Elements: IndexField & Sequence>(
    by field: KeyPath<Value, Elements>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Elements.Element: Int] where Elements.Element: Indexable & Hashable {
    try await selection.base.count(by: field, selection.consistency, fileID: fileID, line: line)
  }

  /// The different values of a field, in ascending order. It costs as much as a count by that field.
  public func distinct<Field: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Field] {
    try await selection.base.distinct(field, selection.consistency, fileID: fileID, line: line)
  }

  /// The different elements of an array or a set, in ascending order.
  @_disfavoredOverload
  public func distinct<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Elements.Element] where Elements.Element: Indexable & Hashable {
    try await selection.base.distinct(field, selection.consistency, fileID: fileID, line: line)
  }

  // MARK: sums

  /// The sum of a field; 0 without records. It decodes no record if this field and those of the condition are indexed.
  ///
  /// - Throws: ``TernError/Code/notConvertible`` if the sum is out of range.
  public func sum<Field: Summable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field.Sum {
    try await selection.base.sum(field, selection.consistency, fileID: fileID, line: line)
  }

  /// The sum of a field for each value of another. A group whose values are all nil has the sum 0.
  public func sum<Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Group: Field.Sum] {
    try await selection.base.sum(field, by: group, selection.consistency, fileID: fileID, line: line)
  }

  /// For each element of an array or a set, the sum of a field in the records that have it.
  @_disfavoredOverload
  public func sum<Field: Summable, Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Elements>, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> [Elements.Element: Field.Sum] where Elements.Element: Indexable & Hashable {
    try await selection.base.sum(field, by: group, selection.consistency, fileID: fileID, line: line)
  }

  /// The average of a field's values that are not nil, or nil if there are none. It costs as much as their sum.
  public func average<Field: Summable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field.Average? {
    try await selection.base.average(field, selection.consistency, fileID: fileID, line: line)
  }

  // MARK: extremes, which cost as much as the first record in their order

  /// The least value of a field, or nil without records.
  public func minimum<Field: Indexable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await selection.base.minimum(field, selection.consistency, fileID: fileID, line: line)
  }

  /// The least value of an optional field that is not nil, or nil if there is none.
  public func minimum<Field: Indexable>(
    _ field: KeyPath<Value, Field?>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await selection.base.minimum(field, selection.consistency, fileID: fileID, line: line)
  }

  /// The greatest value of a field, or nil without records.
  public func maximum<Field: Indexable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await selection.base.maximum(field, selection.consistency, fileID: fileID, line: line)
  }

  /// The greatest value of an optional field that is not nil, or nil if there is none.
  public func maximum<Field: Indexable>(
    _ field: KeyPath<Value, Field?>, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Field? {
    try await selection.base.maximum(field, selection.consistency, fileID: fileID, line: line)
  }
}
