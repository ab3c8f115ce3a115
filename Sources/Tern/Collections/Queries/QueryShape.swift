internal import Synchronization
internal import TernIndex
internal import TernSharding

/// The part of a query's plan that depends neither on its values nor on the data.
final class QueryShape: Sendable {
  typealias Step = (field: RecordField, isDescending: Bool)

  /// Ends with the id, whose field is nil.
  let order: [RecordField?]
  let sortFields: [SortField]
  /// Identifies the order, so that a cursor of another one is noticed.
  let signature: (UInt8, UInt8)
  /// See `CursorSeal`. It is nil for the order of the ids, which no deploy changes.
  let meaning: UInt32?
  let origin: UInt32

  init<Value>(_ filters: [Filter], _ steps: [Step], _ schema: RecordSchema<Value>) {
    if steps.isEmpty {
      sortFields = Planner(schema.layout).naturalOrder(filters)
      order = sortFields.map { $0.field == SortField.id ? nil : schema.fields[$0.field] }
    } else {
      let beforeID: ArraySlice<Step> = steps.prefix { schema.position(of: $0.field) != SortField.id }
      let varying: [Step] = beforeID.filter { step in
        !filters.contains {
          if case .field(schema.position(of: step.field), let ranges) = $0 { ranges.isSingleValue } else { false }
        }
      }
      let id = SortField(SortField.id, isDescending: steps[min(beforeID.count, steps.count - 1)].isDescending)
      sortFields = varying.map { SortField(schema.position(of: $0.field), isDescending: $0.isDescending) } + [id]
      // Cursors must not depend on which key path names an indexed field.
      order = varying.map { schema.fields.first(where: $0.field.isSame) ?? $0.field } + [nil]
    }
    var hash: UInt32 = 2_166_136_261
    var meaning: UInt32 = hash
    var origin: UInt32 = UInt32(truncatingIfNeeded: schema.version)
    for (field, sortField) in zip(order, sortFields) {
      let identity: FieldIdentity? = field.map(FieldIdentity.of)
      for byte in (identity?.order ?? "").utf8 { meaning = (meaning ^ UInt32(byte)) &* 16_777_619 }
      meaning = (meaning ^ UInt32(truncatingIfNeeded: identity?.isDerived == true ? schema.version : 0)) &* 16_777_619
      for byte in (identity?.code ?? "").utf8 { origin = (origin ^ UInt32(byte)) &* 16_777_619 }
      for byte in (identity?.stored.name ?? "").utf8 { hash = (hash ^ UInt32(byte)) &* 16_777_619 }
      hash = (hash ^ (sortField.isDescending ? 1 : 0)) &* 16_777_619
    }
    self.origin = origin
    self.meaning = order.count > 1 ? meaning : nil
    signature = (UInt8(hash >> 24), UInt8(truncatingIfNeeded: hash >> 8))
  }
}

/// The shapes of a collection's queries, each planned once.
final class QueryShapes: Sendable {
  private enum Use: UInt64 { case value, range, ascending, descending }

  private static let countMax: Int = 256

  private let known: Mutex<[(key: UInt64, shape: QueryShape)]> = Mutex([])

  func shape<Value>(_ filters: [Filter], _ steps: [QueryShape.Step], _ schema: RecordSchema<Value>) -> QueryShape {
    guard let key: UInt64 = Self.key(filters, steps, schema) else { return QueryShape(filters, steps, schema) }
    return known.withLock { known in
      for index in known.indices where known[index].key == key { return known[index].shape }
      let shape = QueryShape(filters, steps, schema)
      if known.count < Self.countMax { known.append((key, shape)) }
      return shape
    }
  }

  /// A byte for each use of an indexed field. nil for more than eight uses, a list of values, or an order without an
  /// index.
  private static func key<Value>(_ filters: [Filter], _ steps: [QueryShape.Step], _ schema: RecordSchema<Value>)
    -> UInt64?
  {
    var key: UInt64 = 0
    func add(_ position: Int, _ use: Use) -> Bool {
      guard key >> 56 == 0, position != SortField.unindexed, position < 62 else { return false }
      key = key << 8 | UInt64(position == SortField.id ? 63 : position + 1) << 2 | use.rawValue
      return true
    }
    for case .field(let position, let values) in filters {
      guard values.isSingleRange, add(position, values.isSingleValue ? .value : .range) else { return nil }
    }
    for step in steps where !add(schema.position(of: step.field), step.isDescending ? .descending : .ascending) {
      return nil
    }
    return key
  }
}
