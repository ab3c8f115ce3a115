internal import TernIndex

/// The tree of a ``RecordCondition``. It has no type parameter, since each query would look up the metadata of its
/// arrays many times.
enum ConditionNode: Sendable {
  /// One of the field's values is in the ranges.
  case field(RecordField, ValueRanges)
  /// It becomes a `field` before the query runs: see `resolved(in:)`.
  case subquery(RecordField, SubquerySource)
  /// Only around the nodes that `negated` cannot turn into others.
  indirect case not(ConditionNode)
  case all([ConditionNode])
  case any([ConditionNode])
  /// `name` is for the log. The closure gets the address of a record.
  case test(name: String, @Sendable (UnsafeRawPointer) -> Bool)

  /// The conditions that must all hold, or of which one must.
  func parts(all: Bool) -> [Self] {
    switch self {
    case .all(let parts) where all, .any(let parts) where !all: parts
    default: [self]
    }
  }

  /// Joins conditions on the same field, so that one range of an index serves them.
  static func joining(_ nodes: [Self], all: Bool) -> Self {
    var parts: [Self] = []
    next: for node in nodes.flatMap({ $0.parts(all: all) }) {
      // Different elements of an array may meet the two conditions.
      if case .field(let field, let ranges) = node, !(all && field.isArray) {
        for (i, part) in parts.enumerated() {
          guard case .field(let other, let others) = part, other.isSame(as: field) else { continue }
          parts[i] = .field(field, all ? ranges.intersection(others) : ranges.union(others))
          continue next
        }
      }
      parts.append(node)
    }
    return parts.count == 1 ? parts[0] : all ? .all(parts) : .any(parts)
  }

  var negated: Self {
    switch self {
    case .field(let field, let ranges) where !field.isArray: .field(field, ranges.complement)
    case .all(let parts): .joining(parts.map(\.negated), all: false)
    case .any(let parts): .joining(parts.map(\.negated), all: true)
    case .not(let node): node
    case .field, .subquery, .test: .not(self)
    }
  }

  /// `Value` must be the type of the `RecordCondition`, and its subqueries must be resolved.
  func holds<Value: Record>(for record: Value) -> Bool { withUnsafePointer(to: record) { holds(at: $0) } }

  func holds(at record: UnsafeRawPointer) -> Bool {
    switch self {
    case .field(let field, let ranges):
      var encoder: IndexEncoder = IndexEncoder(values: FieldValues(capacity: 2))
      field.reader.encode(record, &encoder)
      return encoder.values.intersects(ranges)
    case .all(let parts): return parts.allSatisfy { $0.holds(at: record) }
    case .any(let parts): return parts.contains { $0.holds(at: record) }
    case .not(let node): return !node.holds(at: record)
    case .subquery: return false
    case .test(_, let test): return test(record)
    }
  }

  /// The values that a field can have in records that meet the condition; nil if they are not a list.
  func values(of wanted: RecordField) -> [[UInt8]]? {
    switch self {
    case .field(let field, let ranges): return field.isSame(as: wanted) ? ranges.points : nil
    case .all(let parts): return parts.compactMap { $0.values(of: wanted) }.min { $0.count < $1.count }
    case .any(let parts):
      let lists: [[[UInt8]]] = parts.compactMap { $0.values(of: wanted) }
      return lists.count == parts.count ? Array(lists.joined()) : nil
    case .subquery, .not, .test: return nil
    }
  }

  /// The fields without the values, which are users' data: `owner and (state or tags)`.
  var shape: String {
    switch self {
    case .field(let field, _), .subquery(let field, _): field.name
    case .not(let node): "not " + node.shape
    case .all(let parts): parts.map(\.shape).joined(separator: " and ")
    case .any(let parts): "(" + parts.map(\.shape).joined(separator: " or ") + ")"
    case .test(let name, _): name
    }
  }
}
