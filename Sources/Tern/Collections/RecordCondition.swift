internal import TernIndex

/// What the records of a query have in common: `\.owner == "ada" && \.opened > yesterday || .contains(\.tags, "urgent")`.
///
/// The result is the same with and without an index. See ``Indexable`` for how values compare. `<`, `<=`, `>` and `>=` never hold for a field
/// that is nil.
public struct RecordCondition<Value: Record>: @unchecked Sendable {
  enum Node: Sendable {
    /// One of the field's values is in the ranges.
    case field(RecordField<Value>, ValueRanges)
    case all([Node])
    case any([Node])
    /// `name` is for the log.
    case test(name: String, @Sendable (Value) -> Bool)
  }

  let node: Node
  /// The field that was compared with NaN.
  var invalidField: String?
  /// The fields whose order matters. Key paths are immutable.
  var compared: [AnyKeyPath] = []

  /// Holds for every record.
  public static var all: RecordCondition { RecordCondition(node: .all([])) }

  /// Any test. No index can serve it, so combine it with a condition that has one. It may run under the node's lock.
  public static func satisfies(_ test: @escaping @Sendable (Value) -> Bool) -> RecordCondition {
    RecordCondition(node: .test(name: "a closure", test))
  }

  /// The field equals one of the values.
  public static func oneOf<Field: Indexable>(_ field: KeyPath<Value, Field>, _ values: some Sequence<Field>) -> RecordCondition {
    RecordCondition(field, values) { point, _ in point }
  }

  /// The field is in the range.
  public static func within<Field: Indexable>(_ field: KeyPath<Value, Field>, _ range: Range<Field>) -> RecordCondition {
    field >= range.lowerBound && field < range.upperBound
  }

  /// The field is in the range, which includes its upper bound.
  public static func within<Field: Indexable>(_ field: KeyPath<Value, Field>, _ range: ClosedRange<Field>) -> RecordCondition {
    field >= range.lowerBound && field <= range.upperBound
  }

  /// The array or the set has the element.
  public static func contains<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, _ element: Elements.Element
  ) -> RecordCondition where Elements.Element: Indexable {
    containsAny(field, CollectionOfOne(element))
  }

  /// The array or the set has at least one of the elements.
  public static func containsAny<Elements: IndexField & Sequence>(
    _ field: KeyPath<Value, Elements>, _ elements: some Sequence<Elements.Element>
  ) -> RecordCondition where Elements.Element: Indexable {
    // A string is a sequence, too, but its characters are not `Indexable`.
    RecordCondition(field, elements) { point, _ in point }
  }

  /// The text begins with these Unicode scalars.
  public static func hasPrefix(_ field: KeyPath<Value, String>, _ prefix: String) -> RecordCondition {
    RecordCondition(RecordField(field), prefix: prefix, isOptional: false)
  }

  /// The text is not nil, and begins with these Unicode scalars.
  public static func hasPrefix(_ field: KeyPath<Value, String?>, _ prefix: String) -> RecordCondition {
    RecordCondition(RecordField(field), prefix: prefix, isOptional: true)
  }

  /// The text begins with the prefix, whatever their case and accents.
  public static func hasPrefix(_ field: KeyPath<Value, FoldedText>, _ prefix: String) -> RecordCondition {
    RecordCondition(RecordField(field), prefix: prefix.folded.description, isOptional: false)
  }

  /// Both hold.
  public static func && (a: RecordCondition, b: RecordCondition) -> RecordCondition {
    RecordCondition(
      node: .joining([a.node, b.node], all: true), invalidField: a.invalidField ?? b.invalidField, compared: a.compared + b.compared)
  }

  /// At least one holds.
  public static func || (a: RecordCondition, b: RecordCondition) -> RecordCondition {
    RecordCondition(
      node: .joining([a.node, b.node], all: false), invalidField: a.invalidField ?? b.invalidField, compared: a.compared + b.compared)
  }

  /// It does not hold.
  public static prefix func ! (condition: RecordCondition) -> RecordCondition {
    RecordCondition(node: condition.node.negated, invalidField: condition.invalidField, compared: condition.compared)
  }
}

extension RecordCondition {
  /// - Parameter range: gets the range of one value, and the lower bound of values that are not nil
  fileprivate init(
    _ path: KeyPath<Value, some IndexField>, _ values: some Sequence<some Indexable>, _ range: (ByteRange, [UInt8]) -> ByteRange
  ) {
    let field: RecordField<Value> = RecordField(path)
    var hasNaN: Bool = false
    let ranges: [ByteRange] = values.map { value in
      var encoder: IndexEncoder = IndexEncoder(values: FieldValues(capacity: 1))
      value.encode(forIndex: &encoder)
      hasNaN = hasNaN || encoder.values.fieldWithNaN != nil
      return range(ByteRange(value: encoder.values.bytes), encoder.beginsWithOptional ? [1] : [])
    }
    self.init(node: .field(field, ValueRanges(ranges)), invalidField: hasNaN ? field.name : nil)
  }

  fileprivate init(comparing path: KeyPath<Value, some IndexField>, _ value: some Indexable, _ range: (ByteRange, [UInt8]) -> ByteRange) {
    self.init(path, CollectionOfOne(value), range)
    compared = [path]
  }

  private init(_ field: RecordField<Value>, prefix: String, isOptional: Bool) {
    var values: FieldValues = FieldValues()
    if isOptional { values.appendPresence() }
    prefix.withComposedBytes { values.append(text: $0, isComplete: false) }
    self.init(node: .field(field, ValueRanges([ByteRange(prefix: values.bytes)])))
  }
}

extension RecordCondition.Node {
  /// The conditions that must all hold, or of which one must.
  func parts(all: Bool) -> [Self] {
    switch self {
    case .all(let parts) where all, .any(let parts) where !all: parts
    default: [self]
    }
  }

  /// Joins conditions on the same field, so that one range of an index serves them.
  fileprivate static func joining(_ nodes: [Self], all: Bool) -> Self {
    var parts: [Self] = []
    next: for node in nodes.flatMap({ $0.parts(all: all) }) {
      // Different elements of an array may meet the two conditions.
      if case .field(let field, let ranges) = node, !(all && field.isArray) {
        for (i, part) in parts.enumerated() {
          guard case .field(let other, let others) = part, other.path == field.path else { continue }
          parts[i] = .field(field, all ? ranges.intersection(others) : ranges.union(others))
          continue next
        }
      }
      parts.append(node)
    }
    return parts.count == 1 ? parts[0] : all ? .all(parts) : .any(parts)
  }

  fileprivate var negated: Self {
    switch self {
    case .field(let field, let ranges) where !field.isArray: .field(field, ranges.complement)
    case .all(let parts): .joining(parts.map(\.negated), all: false)
    case .any(let parts): .joining(parts.map(\.negated), all: true)
    case .field, .test: .test(name: "not \(shape)") { !holds(for: $0) }
    }
  }

  func holds(for record: Value) -> Bool {
    switch self {
    case .field(let field, let ranges):
      var encoder: IndexEncoder = IndexEncoder(values: FieldValues(capacity: 2))
      field.encode(record, &encoder)
      return encoder.values.intersects(ranges)
    case .all(let parts): return parts.allSatisfy { $0.holds(for: record) }
    case .any(let parts): return parts.contains { $0.holds(for: record) }
    case .test(_, let test): return test(record)
    }
  }

  /// The values that a field can have in records that meet the condition; nil if they are not a list.
  func values(of wanted: RecordField<Value>) -> [[UInt8]]? {
    switch self {
    case .field(let field, let ranges): return field.path == wanted.path ? ranges.points : nil
    case .all(let parts): return parts.compactMap { $0.values(of: wanted) }.min { $0.count < $1.count }
    case .any(let parts):
      let lists: [[[UInt8]]] = parts.compactMap { $0.values(of: wanted) }
      return lists.count == parts.count ? Array(lists.joined()) : nil
    case .test: return nil
    }
  }

  /// The fields without the values, which are users' data: `owner and (state or tags)`.
  var shape: String {
    switch self {
    case .field(let field, _): field.name
    case .all(let parts): parts.map(\.shape).joined(separator: " and ")
    case .any(let parts): "(" + parts.map(\.shape).joined(separator: " or ") + ")"
    case .test(let name, _): name
    }
  }
}

/// The field equals the value.
public func == <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  .oneOf(field, CollectionOfOne(value))
}

/// The field has another value, which may be nil.
public func != <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> { !(field == value) }

/// The field is less than the value.
public func < <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  RecordCondition(comparing: field, value) { ByteRange(lower: $1, upper: $0.lower) }
}

/// The field is not greater than the value.
public func <= <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  RecordCondition(comparing: field, value) { ByteRange(lower: $1, upper: $0.upper) }
}

/// The field is greater than the value.
public func > <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  RecordCondition(comparing: field, value) { point, _ in ByteRange(lower: point.upper, upper: ByteRange.all.upper) }
}

/// The field is not less than the value.
public func >= <Value: Record, Field: Indexable>(field: KeyPath<Value, Field>, value: Field) -> RecordCondition<Value> {
  RecordCondition(comparing: field, value) { ByteRange(lower: $0.lower.precedes($1) ? $1 : $0.lower, upper: ByteRange.all.upper) }
}
