package import TernEngine
package import TernIndex

/// A record type with text or vector fields: a `SearchableRecord` of the product TernSearch, which this module does not
/// know.
public protocol _SearchedRecord {
  /// A new `RecordSearchFields` value that describes the type's text and vector fields.
  static var _searchFields: any Sendable { get }
}

/// The text and vector fields of a record type.
package protocol RecordSearchFields: Sendable {
  /// Why they cannot be used. It continues "Ticket has".
  var problem: String? { get }
  /// Why a record cannot be written. It continues "the record".
  func problem(of record: Any) -> String?
  /// Begins to index the records, unless the engine does that already.
  func declare(in engine: Engine)
}

/// What TernSearch needs of a collection.
package struct RecordAccess<Value: Record>: Sendable {
  private let schema: RecordSchema<Value> = .shared

  package init() {}

  package var layout: DocumentLayout { schema.layout }
  package var searchFields: (any RecordSearchFields)? { schema.search }
  package var noIndexes: TernError { schema.noIndexes }

  /// Throws if this instance cannot read a record.
  package func checkReadable(_ view: IndexView) throws(TernError) { try view.checkReadable() }

  /// nil if the key is not a readable record.
  package func record(in entry: Entry) -> Value? {
    guard entry.type == .string else { return nil }
    return layout.id(of: entry.keyBytes)?.withUnsafeBytes { id in
      entry.withStringBytes { $0.count <= DocumentLayout.documentBytesMax ? try? schema.read($0, id: id) : nil }
    }
  }

  /// The ordered indexes, which may be incomplete.
  package func indexes(in db: borrowing Reader) throws(TernError) -> IndexView {
    guard db.database.index == 0 else { throw .collectionOutsideDatabase0 }
    db.direct.tracker?.note(obstacle: "a Redis Cluster cannot search '\(layout.name)' by words or vectors")
    let view: IndexView = try schema.indexes(in: db)
    // The caller also reads indexes of its own, which have no ranges.
    view.noteAllDocuments()
    return view
  }

  /// The keys that the ordered indexes have for a condition, and whether all of them meet it. nil if no index serves
  /// the condition, or if that takes more than `entriesMax` entries.
  ///
  /// - Parameter proceed: is asked for each key, and may end the walk
  package func candidates(
    for condition: RecordCondition<Value>, entriesMax: Int, in view: IndexView, proceed: () -> Bool
  ) throws(TernError) -> (keys: [[UInt8]], isExact: Bool)? {
    try RawOrder.check(condition.compared)
    let search: RecordSearch<Value> = try RecordSearch(Value.where(condition), schema)
    let plan: Plan = search.plan(limit: .max, isOrdered: false, in: view)
    guard plan.isExact || !plan.scans, plan.entryCount(in: view) <= entriesMax else { return nil }
    var keys: [[UInt8]] = []
    for source in plan.sources {
      search.walk(source, batch: .max, in: view) { hit in
        keys.append(layout.key(of: hit.id))
        return proceed()
      }
    }
    try search.checkEntries()
    return (keys, plan.isExact)
  }

  /// The readable records with the lowest ids.
  package func firstRecords(_ count: Int, in db: borrowing Reader) throws -> [Value] {
    let search: RecordSearch<Value> = try RecordSearch(Value.where(.all).skippingUnreadable(), schema)
    return try search.page(count, after: nil, in: try indexes(in: db).complete(for: db)).records
  }

  /// Runs the condition's subqueries. `candidates` and `holds` need that.
  package func resolved(_ condition: RecordCondition<Value>, in db: borrowing Reader) throws -> RecordCondition<Value> {
    RecordCondition(node: try condition.node.resolved(in: db), problem: condition.problem, compared: condition.compared)
  }

  package func holds(_ condition: RecordCondition<Value>, for record: Value) -> Bool {
    condition.node.holds(for: record)
  }
}
