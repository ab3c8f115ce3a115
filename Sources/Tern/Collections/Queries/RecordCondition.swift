internal import TernIndex

/// Selects the records of a query: `\.owner == "ada" && \.opened > yesterday || .contains(\.tags, "urgent")`.
///
/// The result is the same with and without an index. See ``Indexable`` for how values compare. `<`, `<=`, `>` and `>=`
/// never hold for a field that is nil.
public struct RecordCondition<Value: Record>: @unchecked Sendable {
  let node: ConditionNode
  /// Why it cannot be used. It continues "a query".
  var problem: String?
  /// The fields whose order matters. Key paths are immutable.
  var compared: [AnyKeyPath] = []

  /// A condition that matches every record.
  public static var all: RecordCondition { RecordCondition(node: .all([])) }

  /// Matches the records for which `test` returns true. No index can serve this condition, so combine it with a
  /// condition that has an index. `test` may run under the node's lock.
  public static func satisfies(_ test: @escaping @Sendable (Value) -> Bool) -> RecordCondition {
    RecordCondition(node: .test(name: "a closure") { test($0.assumingMemoryBound(to: Value.self).pointee) })
  }

  /// Matches the records whose field equals one of the values.
  public static func oneOf<Field: Indexable>(_ field: KeyPath<Value, Field>, _ values: some Sequence<Field>)
    -> RecordCondition
  {
    RecordCondition(field, anyOf: values)
  }

  /// Matches the records whose field is in the range, which excludes its upper bound.
  public static func within<Field: Indexable>(_ field: KeyPath<Value, Field>, _ range: Range<Field>) -> RecordCondition
  {
    field >= range.lowerBound && field < range.upperBound
  }

  /// Matches the records whose field is in the range, which includes its upper bound.
  public static func within<Field: Indexable>(_ field: KeyPath<Value, Field>, _ range: ClosedRange<Field>)
    -> RecordCondition
  {
    field >= range.lowerBound && field <= range.upperBound
  }

  /// Matches the records whose array or set contains the element.
  public static func contains<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, _ element: Elements.Element
  ) -> RecordCondition where Elements.Element: Indexable {
    RecordCondition(field, element) { point, _ in point }
  }

  /// Matches the records whose array or set contains at least one of the elements.
  public static func containsAny<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, _ elements: some Sequence<Elements.Element>
  ) -> RecordCondition where Elements.Element: Indexable {
    // A string is a sequence, too, but its characters are not `Indexable`.
    RecordCondition(field, anyOf: elements)
  }

  /// Matches the records whose text begins with the Unicode scalars of `prefix`.
  public static func hasPrefix(_ field: KeyPath<Value, String>, _ prefix: String) -> RecordCondition {
    RecordCondition(RecordField(field), prefix: prefix, isOptional: false)
  }

  /// Matches the records whose text is not nil, and begins with the Unicode scalars of `prefix`.
  public static func hasPrefix(_ field: KeyPath<Value, String?>, _ prefix: String) -> RecordCondition {
    RecordCondition(RecordField(field), prefix: prefix, isOptional: true)
  }

  /// Matches the records whose text begins with `prefix`, ignoring case and accents.
  public static func hasPrefix(_ field: KeyPath<Value, FoldedText>, _ prefix: String) -> RecordCondition {
    RecordCondition(RecordField(field), prefix: prefix.folded.description, isOptional: false)
  }

  /// Matches the records that meet both conditions.
  public static func && (a: RecordCondition, b: RecordCondition) -> RecordCondition {
    RecordCondition(
      node: .joining([a.node, b.node], all: true), problem: a.problem ?? b.problem, compared: a.compared + b.compared)
  }

  /// Matches the records that meet at least one of the two conditions.
  public static func || (a: RecordCondition, b: RecordCondition) -> RecordCondition {
    RecordCondition(
      node: .joining([a.node, b.node], all: false), problem: a.problem ?? b.problem, compared: a.compared + b.compared)
  }

  /// Matches the records that do not meet the condition.
  public static prefix func ! (condition: RecordCondition) -> RecordCondition {
    RecordCondition(node: condition.node.negated, problem: condition.problem, compared: condition.compared)
  }
}

extension RecordCondition {
  /// - Parameter range: gets the range of one value, and the lower bound of values that are not nil
  fileprivate init(
    _ path: KeyPath<Value, some IndexField>, _ value: some Indexable, needsOrder: Bool = false,
    _ range: (ByteRange, [UInt8]) -> ByteRange
  ) {
    let field = RecordField(path)
    var encoder = IndexEncoder()
    value.encode(forIndex: &encoder)
    let ranges = ValueRanges([range(ByteRange(value: encoder.values.bytes), encoder.beginsWithOptional ? [1] : [])])
    self.init(
      node: .field(field, ranges),
      problem: encoder.values.fieldWithNaN == nil ? nil : "compares '\(field.name)' with NaN")
    if needsOrder, encoder.hasPair {
      problem = "cannot compare the PairID in '\(field.name)' by order: compare its fields instead"
    }
  }

  private init(_ path: KeyPath<Value, some IndexField>, anyOf values: some Sequence<some Indexable>) {
    let field: RecordField = RecordField(path)
    var encoder = IndexEncoder()
    for value in values { value.encodeIndexElements(to: &encoder) }
    self.init(
      node: .field(field, ValueRanges(points: encoder.values.all)),
      problem: encoder.values.fieldWithNaN == nil ? nil : "compares '\(field.name)' with NaN")
  }

  fileprivate init(
    comparing path: KeyPath<Value, some IndexField>, _ value: some Indexable, _ range: (ByteRange, [UInt8]) -> ByteRange
  ) {
    self.init(path, value, needsOrder: true, range)
    compared = [path]
  }

  private init(_ field: RecordField, prefix: String, isOptional: Bool) {
    var values: FieldValues = FieldValues()
    if isOptional { values.appendPresence() }
    prefix.withComposedBytes { values.append(text: $0, isComplete: false) }
    self.init(node: .field(field, ValueRanges([ByteRange(prefix: values.bytes)])))
  }
}

/// Matches the records whose field equals the value.
public func == <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  RecordCondition(field, value) { point, _ in point }
}

/// Matches the records whose field does not equal the value. A field that is nil differs from every value except nil.
public func != <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  !(field == value)
}

/// Matches the records whose field is less than the value. A field that is nil never matches.
public func < <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  RecordCondition(comparing: field, value) { ByteRange(lower: $1, upper: $0.lower) }
}

/// Matches the records whose field is less than or equal to the value. A field that is nil never matches.
public func <= <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  RecordCondition(comparing: field, value) { ByteRange(lower: $1, upper: $0.upper) }
}

/// Matches the records whose field is greater than the value. A field that is nil never matches.
public func > <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  RecordCondition(comparing: field, value) { point, _ in ByteRange(lower: point.upper, upper: ByteRange.all.upper) }
}

/// Matches the records whose field is greater than or equal to the value. A field that is nil never matches.
public func >= <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  RecordCondition(comparing: field, value) {
    ByteRange(lower: $0.lower.precedes($1) ? $1 : $0.lower, upper: ByteRange.all.upper)
  }
}
