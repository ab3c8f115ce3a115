internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Runs a query on the indexes of one moment.
///
/// The methods take a budget, which is the number of records that they may read. They return nil if it is not enough. The caller then
/// repeats the search on a snapshot, without the lock.
final class RecordSearch<Value: Record>: Sendable {
  /// About a millisecond of decoding.
  static var lockedBudget: Int { 500 }

  let schema: RecordSchema<Value>
  private let filters: [Filter]
  private let shape: QueryShape
  // The parts of the query. To copy the whole would look up its type.
  private let condition: ConditionNode
  nonisolated(unsafe) private let compared: [AnyKeyPath]
  private let steps: [QueryShape.Step]
  let skipsUnreadable: Bool
  /// Set once the search has met one: see StaleEntries.swift.
  let staleEntry: Mutex<TernError?> = Mutex(nil)

  init(_ query: borrowing RecordQuery<Value>, _ schema: RecordSchema<Value>) throws(TernError) {
    if let field: String = query.condition.invalidField {
      throw TernError(.invalidQuery, "a query of '\(schema.layout.name)' compares '\(field)' with NaN")
    }
    self.schema = schema
    condition = query.condition.node
    compared = query.condition.compared
    steps = query.order
    skipsUnreadable = query.skipsUnreadable
    filters = Self.filters(condition, schema)
    shape = schema.shapes.shape(filters, steps, schema)
  }

  private static func filters(_ condition: ConditionNode, _ schema: RecordSchema<Value>) -> [Filter] {
    guard case .all(let parts) = condition else { return [filter(condition, schema)] }
    return parts.map { filter($0, schema) }
  }

  private static func filter(_ part: ConditionNode, _ schema: RecordSchema<Value>) -> Filter {
    switch part {
    case .field(let field, let ranges):
      let position: Int = schema.position(of: field)
      // Ids are indexed as they are in their keys, and conditions have composed characters.
      let isComposedID: Bool = position == SortField.id && schema.layout.ids == .text && ranges.mayHaveUnicode
      return position == SortField.unindexed || isComposedID ? .opaque : .field(position, ranges)
    case .any(let branches): return .either(branches.map { filters($0, schema) })
    case .all, .test: return .opaque
    }
  }

  /// Throws if a result may be incomplete, or in another order than Swift's. It follows the search, which may reveal the latter.
  func checkResult(in view: IndexView, isOrdered: Bool = true) throws(TernError) {
    if !skipsUnreadable { try view.checkReadable() }
    try checkEntries(isOrdered: isOrdered)
  }

  /// Throws if the index has turned out to disagree with the program's type.
  func checkEntries(isOrdered: Bool = true) throws(TernError) {
    if !schema.computedTrees.isEmpty, let error: TernError = staleEntry.withLock({ $0 }) { throw error }
    try RawOrder.check(isOrdered ? compared + steps.map(\.field.path) : compared)
  }

  /// The encoded partition keys of all records that can match; nil if they can have any.
  var partitions: [[UInt8]]? { schema.clusterLayout.partitionField.flatMap { condition.values(of: schema.fields[$0]) } }

  // MARK: plans

  /// - Parameter view: nil for a Redis Cluster
  func plan(limit: Int, isOrdered: Bool = true, in view: IndexView?) -> Plan {
    Planner(schema.layout).plan(filters, order: isOrdered ? shape.sortFields : [], limit: limit, in: view)
  }

  /// Its ordered sources have the order of the ids, whatever the query's is.
  func planByID(in view: IndexView) -> Plan {
    Planner(schema.layout).plan(filters, order: [SortField(SortField.id, isDescending: false)], limit: .max, in: view)
  }

  /// Logs a plan whose cost grows with the collection, and not with the result.
  func review(_ plan: Plan, limit: Int, in view: IndexView) {
    let sortsMany: Bool = !plan.isOrdered && limit < Self.lockedBudget && plan.entryCount(in: view) > Self.lockedBudget
    guard plan.scans && (limit < .max || !plan.isExact) || sortsMany else { return }
    let by: String = shape.order.compactMap { $0?.name }.joined(separator: ", ")
    let advice: String = schema.advice(for: condition, order: steps.map(\.field))
    view.warn(
      "A query of '\(schema.layout.name)'" + (filters.isEmpty ? "" : " on \(condition.shape)") + (by.isEmpty ? "" : " ordered by \(by)")
        + (plan.scans ? " scans the collection" : " sorts all its matches for each page") + ": \(advice)")
  }

  func explain(limit: Int, in view: IndexView) -> RecordQueryPlan {
    let plan: Plan = plan(limit: limit, in: view)
    return RecordQueryPlan(
      indexes: plan.indexNames(schema.layout), entries: plan.entryCount(in: view), scans: plan.scans, filters: !plan.isExact,
      sorts: !plan.isOrdered)
  }

  // MARK: rows

  private func sortKey(of record: Value, id: RawBytes) -> [UInt8] {
    var key: [UInt8] = []
    var encoder: IndexEncoder = IndexEncoder()
    for (field, sortField) in zip(shape.order, shape.sortFields) {
      let start: Int = key.count
      encoder.values.removeAll()
      field?.encode(record, &encoder)
      if field == nil { key += id } else { key += encoder.values.bytes }
      if sortField.isDescending { for i in start..<key.count { key[i] = ~key[i] } }
    }
    return key
  }

  /// An indexed record, if it meets the condition.
  func match(_ json: RawBytes) -> Value? {
    (try? RecordJSON.decode(Value.self, from: json)).flatMap { condition.holds(for: $0) ? $0 : nil }
  }

  /// The row of an indexed record; nil if it does not meet the condition.
  func row(id: RawBytes, json: RawBytes) -> RecordRow? {
    guard let record: Value = match(json) else { return nil }
    return RecordRow(sortKey: sortKey(of: record, id: id), id: Array(id), json: Array(json), decoded: RecordRow.Decoded(record))
  }

  /// The first `limit` rows after a sort key.
  func rows(_ plan: Plan, limit: Int, after: [UInt8]?, budget: inout Int, in view: IndexView) -> [RecordRow]? {
    var rows: [RecordRow] = []
    rows.reserveCapacity(min(limit, 64))
    var needsSorting: Bool = plan.sources.count > 1 || !plan.isOrdered
    for source in plan.sources {
      var wanted: Int = source.isOrdered ? limit : .max
      // All entries with the beginning of a cut one have to be read, as any of them may be the next.
      var lastCut: [UInt8]?
      walk(after.map { source.part(.after, $0) } ?? source, batch: plan.isExact ? wanted : .max, in: view) { hit in
        guard wanted > 0 || hit.cut.map(Array.init) == lastCut else { return false }
        lastCut = hit.cut.map(Array.init)
        if lastCut != nil { needsSorting = true }
        budget -= 1 + hit.value.count >> 10
        guard budget >= 0 else { return false }
        if plan.isExact, let key: RawBytes = hit.sortKey {
          let sortKey: [UInt8] = source.isDescending ? key.map(~) : Array(key)
          guard after?.precedes(sortKey) ?? true else { return true }
          rows.append(RecordRow(sortKey: sortKey, id: Array(hit.id), json: Array(hit.value)))
        } else {
          guard let row: RecordRow = row(id: hit.id, json: hit.value), after?.precedes(row.sortKey) ?? true else { return true }
          rows.append(row)
        }
        if rows.count / 2 - 32 > limit { rows.sort(keeping: limit) }
        wanted -= 1
        return wanted > 0 || lastCut != nil
      }
      guard budget >= 0 else { return nil }
    }
    if needsSorting { rows.sort(keeping: limit) }
    return rows
  }

  func count(budget: inout Int, in view: IndexView) throws(TernError) -> Int? {
    let count: Int? = uncheckedCount(budget: &budget, in: view)
    try checkResult(in: view)
    return count
  }

  private func uncheckedCount(budget: inout Int, in view: IndexView) -> Int? {
    let plan: Plan = plan(limit: .max, isOrdered: false, in: view)
    review(plan, limit: .max, in: view)
    if let count: Int = view.count(plan, budget: &budget) {
      verifySamples(of: plan, in: view)
      return budget >= 0 ? count : nil
    }
    var count: Int = 0
    var seen: Set<[UInt8]> = []
    for source in plan.sources where budget >= 0 {
      walk(source, batch: .max, in: view) { hit in
        budget -= 1 + hit.value.count >> 10
        let holds: Bool = plan.isExact || match(hit.value) != nil
        if holds, !plan.mayRepeat || seen.insert(Array(hit.id)).inserted { count += 1 }
        return budget >= 0
      }
    }
    return budget >= 0 ? count : nil
  }

  // MARK: pages

  private func makeCursor(_ sortKey: RawBytes, idLength: Int, inverting: Bool = false) -> RecordCursor {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(2 + sortKey.count + CursorSeal.byteCount)
    withUnsafeBytes(of: shape.signature) { bytes += $0 }
    bytes += sortKey
    if inverting { bytes.withUnsafeMutableBufferPointer { for index in 2..<$0.count { $0[index] = ~$0[index] } } }
    if let meaning: UInt32 = shape.meaning {
      CursorSeal(meaning: meaning, origin: shape.origin, idLength: UInt8(clamping: idLength)).append(to: &bytes)
    }
    return RecordCursor(bytes: bytes)
  }

  /// How many rows a page needs, and the sort key that they follow.
  func start(_ size: Int, after cursor: RecordCursor?) throws(TernError) -> (limit: Int, after: [UInt8]?) {
    guard size > 0 else { throw TernError(.invalidQuery, "a page of '\(schema.layout.name)' cannot have \(size) records") }
    if let cursor, !withUnsafeBytes(of: shape.signature, { cursor.bytes.starts(with: $0) }) {
      throw TernError(
        .invalidQuery,
        "the cursor belongs to another order than this query of '\(schema.layout.name)'. If instances declare different indexes, name an order"
      )
    }
    if let seal: CursorSeal = cursor.flatMap(seal(of:)), seal.meaning != shape.meaning { throw outdatedCursor }
    return (size == .max ? size : size + 1, cursor.map(sortKey(in:)))
  }

  private func seal(of cursor: RecordCursor) -> CursorSeal? { shape.meaning == nil ? nil : CursorSeal(of: cursor) }

  private func sortKey(in cursor: RecordCursor) -> [UInt8] {
    Array(cursor.bytes.dropFirst(2).dropLast(seal(of: cursor) == nil ? 0 : CursorSeal.byteCount))
  }

  private var outdatedCursor: TernError {
    TernError(
      .invalidQuery,
      "the cursor belongs to another order of '\(schema.layout.name)', or a deploy has changed the sorted fields: begin at the first page")
  }

  /// The id of the cursor's record, if other code has made the cursor. That record shows whether a migration or a getter has changed the
  /// sorted values, as from euros to cents.
  func witness(of cursor: RecordCursor?) -> [UInt8]? {
    guard let cursor, let seal: CursorSeal = seal(of: cursor), seal.origin != shape.origin else { return nil }
    let end: ArraySlice<UInt8> = sortKey(in: cursor).suffix(Int(seal.idLength))
    let id: [UInt8] = shape.sortFields.last?.isDescending == true ? end.map(~) : Array(end)
    // A cursor comes from outside, and may have any bytes.
    return id.withUnsafeBytes(schema.layout.key).withUnsafeBytes(schema.layout.id)
  }

  /// Throws if the cursor's record has other values than the cursor, or is gone and so cannot show that it has the same.
  func check(_ cursor: RecordCursor?, witness id: [UInt8], json: [UInt8]?) throws(TernError) {
    guard let cursor, let json, let record: Value = try? schema.decode(json, id: id) else { throw outdatedCursor }
    if id.withUnsafeBytes({ sortKey(of: record, id: $0) }) != sortKey(in: cursor) { throw outdatedCursor }
  }

  /// - Parameter size: `.max` for all records
  func find(_ size: Int, after cursor: RecordCursor?, budget: inout Int, in view: IndexView) throws(TernError) -> FoundRows? {
    let (limit, after): (Int, [UInt8]?) = try start(size, after: cursor)
    if let id: [UInt8] = witness(of: cursor) { try check(cursor, witness: id, json: id.withUnsafeBytes(view.value)) }
    let plan: Plan = plan(limit: limit, in: view)
    review(plan, limit: limit, in: view)
    let rows: [RecordRow]? = rows(plan, limit: limit, after: after, budget: &budget, in: view)
    try checkResult(in: view)
    return rows.map { FoundRows(rows: $0, unreadableCount: view.unreadableCount) }
  }

  func page(_ size: Int, after cursor: RecordCursor?, in view: IndexView) throws(TernError) -> RecordPage<Value>? {
    if let page: RecordPage<Value> = try pageInPlace(size, after: cursor, in: view) { return page }
    var budget: Int = .max
    guard let found: FoundRows = try find(size, after: cursor, budget: &budget, in: view) else { return nil }
    return try page(size, of: found, notes: view.notes)
  }

  /// Decodes the records where they are stored, without rows. nil unless one range of an index has exactly the result, in its order.
  func pageInPlace(_ size: Int, after cursor: RecordCursor?, in view: IndexView) throws(TernError) -> RecordPage<Value>? {
    let start: (limit: Int, after: [UInt8]?) = try start(size, after: cursor)
    guard witness(of: cursor) == nil, var source: Plan.Source = Planner(schema.layout).onlySource(filters, order: shape.sortFields) else {
      return nil
    }
    if let after: [UInt8] = start.after { source = source.part(.after, after) }
    var next: RecordCursor?
    var hasMore: Bool = false
    var needsRows: Bool = false
    let capacity: Int = size <= 64 ? size : min(size, source.entryCount(in: view))
    let computedTree: Int? = schema.computedTrees.contains(source.tree) ? source.tree : nil
    // Each `append` would look up the array's type.
    let records = [Value](unsafeUninitializedCapacity: capacity) { room, count in
      guard let first: UnsafeMutablePointer<Value> = room.baseAddress else { return }
      view.walk(source, batch: start.limit) { [isDescending = source.isDescending] hit in
        needsRows = hit.sortKey == nil
        guard let key: RawBytes = hit.sortKey else { return false }
        if count == 0, start.after?.precedes(isDescending ? key.map(~) : Array(key)) == false { return true }
        hasMore = count == capacity
        guard !hasMore else { return false }
        do { (first + count).initialize(to: try RecordJSON.decode(Value.self, from: hit.value)) } catch {
          needsRows = true
          return false
        }
        count += 1
        if let computedTree, !verify(first[count - 1], id: hit.id, inTree: computedTree, of: view) { return false }
        if count == size { next = makeCursor(key, idLength: hit.id.count, inverting: isDescending) }
        return true
      }
    }
    guard !needsRows else { return nil }
    try checkResult(in: view)
    return RecordPage(records: records, next: hasMore ? next : nil, unreadableCount: view.unreadableCount)
  }

  /// - Parameter notes: may end the decoding early
  func page(_ size: Int, of found: FoundRows, notes: QueryNotes? = nil) throws(TernError) -> RecordPage<Value> {
    var records: [Value] = []
    records.reserveCapacity(min(size, found.rows.count))
    for row in found.rows.prefix(size) where notes?.proceeds(after: 1) != false { records.append(try record(in: row)) }
    let next: RecordCursor? =
      found.rows.count > size
      ? found.rows[size - 1].sortKey.withUnsafeBytes { makeCursor($0, idLength: found.rows[size - 1].id.count) } : nil
    return RecordPage(records: records, next: next, unreadableCount: found.unreadableCount)
  }

  func record(in row: RecordRow) throws(TernError) -> Value {
    if let decoded: any AnyObject & Sendable = row.decoded { return unsafeDowncast(decoded, to: RecordRow.Decoded<Value>.self).record }
    // The index has checked its id. The second attempt only words the error.
    do { return try row.json.withUnsafeBytes { try RecordJSON.decode(Value.self, from: $0) } } catch {
      return try schema.decode(row.json, id: row.id)
    }
  }
}
