// Overloads that know the caller's file and line, for the notes of a mirror: see Commands/Located.swift.

extension RecordSelecting {
  @_documentation(visibility: internal)
  public func sum<Field: Summable>(_ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line)
    throws -> Field.Sum
  {
    try aggregate(fileID, line) { try $0.sum(field) }
  }

  @_documentation(visibility: internal)
  public func sum<Field: Summable, Group: Indexable & Hashable>(
    _ field: KeyPath<Value, Field>, by group: KeyPath<Value, Group>, fileID: StaticString = #fileID, line: UInt = #line
  ) throws -> [Group: Field.Sum] {
    try aggregate(fileID, line) { try $0.sums(field, by: Column(group)) }
  }

  @_documentation(visibility: internal)
  public func average<Field: Summable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) throws -> Field
    .Average?
  {
    try aggregate(fileID, line) { try $0.average(field) }
  }

  @_documentation(visibility: internal)
  public func count<Field: Indexable & Hashable>(
    by field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) throws
    -> [Field: Int]
  {
    try aggregate(fileID, line) { try $0.counts(by: Column(field)) }
  }

  @_documentation(visibility: internal)
  public func minimum<Field: Indexable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) throws -> Field? {
    try aggregate(fileID, line) { try $0.extreme(field, .ascending) }
  }

  @_documentation(visibility: internal)
  public func minimum<Field: Indexable>(
    _ field: KeyPath<Value, Field?>, fileID: StaticString = #fileID, line: UInt = #line
  ) throws
    -> Field?
  {
    try aggregate(fileID, line) { try $0.extreme(field, .ascending) } ?? nil
  }

  @_documentation(visibility: internal)
  public func maximum<Field: Indexable>(
    _ field: KeyPath<Value, Field>, fileID: StaticString = #fileID, line: UInt = #line
  ) throws -> Field? {
    try aggregate(fileID, line) { try $0.extreme(field, .descending) }
  }

  @_documentation(visibility: internal)
  public func maximum<Field: Indexable>(
    _ field: KeyPath<Value, Field?>, fileID: StaticString = #fileID, line: UInt = #line
  ) throws
    -> Field?
  {
    try aggregate(fileID, line) { try $0.extreme(field, .descending) } ?? nil
  }

  func aggregate<Result>(
    _ fileID: StaticString, _ line: UInt, as kind: CallKind = .aggregate,
    _ make: (RecordQuery<Value>) throws -> RecordAggregate<Value, Result>
  ) throws -> Result {
    let selection: RecordSelection<Value> = self.where(.all)
    selection.collection.noteLocalRead(fileID, line)
    let aggregate: RecordAggregate<Value, Result> = try make(selection.query)
    return try selection.collection.run(aggregate.query, as: kind, fileID, line, aggregate.search)
  }
}
