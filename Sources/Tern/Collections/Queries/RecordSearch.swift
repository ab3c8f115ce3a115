internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernSharding

// The path of a query on a node:
//
// 1. Each subquery runs first, and its values replace it in the condition (`SubquerySource.swift`).
// 2. The `Planner` lists the *plans*, which are the ways in which the indexes can find the matching records.
// 3. `IndexQuery` counts the index entries of each plan, and reads candidates from the cheapest plan. For a page,
//    `PageRace` chooses among the plans while it reads. Groups and sums use `IndexQuery+Values.swift`.
// 4. `FilterCheck` tests each candidate against the conditions that the plan has not covered. It uses the field values
//    that `Candidate` finds in the indexes.
// 5. `SearchRun` decodes the remaining records: the results, and any candidates that the indexes could not decide.
//
// If one range of an index contains exactly the result, in the right order, a page by cursor skips steps 3 and 4
// (`pageInPlace`). `ClusterRecordStore.swift` describes queries on a Redis Cluster.

/// A query as the planner needs it, with its cursors. A `SearchRun` answers it on the indexes of one moment.
///
/// A budget is the number of records that a method may read under the lock. It returns nil if that is not enough, and
/// RECORDS then repeats the search on a snapshot.
final class RecordSearch<Value: Record>: Sendable {
  /// About a millisecond of decoding.
  static var lockedBudget: Int { 500 }

  let schema: RecordSchema<Value>
  let filters: [Filter]
  let shape: QueryShape
  // The parts of the query. To copy the whole would look up its type.
  let condition: ConditionNode
  nonisolated(unsafe) private let compared: [AnyKeyPath]
  let steps: [QueryShape.Step]
  let skipsUnreadable: Bool
  /// Only the result of `resolved(in:)` can run.
  let hasSubqueries: Bool
  /// Set once the search has met one: see StaleEntries.swift.
  let staleEntry: Mutex<TernError?> = Mutex(nil)
  let tally: QueryTally = QueryTally()

  init(_ query: borrowing RecordQuery<Value>, _ schema: RecordSchema<Value>) throws(TernError) {
    if let problem: String = query.condition.problem {
      throw TernError(.invalidQuery, "a query of '\(schema.layout.name)' \(problem)")
    }
    self.schema = schema
    condition = query.condition.node
    compared = query.condition.compared
    steps = query.order
    skipsUnreadable = query.skipsUnreadable
    filters = Self.filters(condition, schema, hasComposedIDs: false)
    shape = schema.shapes.shape(filters, steps, schema)
    hasSubqueries = !condition.subqueries.isEmpty
  }

  /// It keeps the shape, so that cursors stay valid while the values of subqueries change.
  init(resolving search: RecordSearch, in db: borrowing Reader) throws {
    schema = search.schema
    condition = try search.resolvedCondition(in: db)
    compared = search.compared
    steps = search.steps
    skipsUnreadable = search.skipsUnreadable
    let hasComposedIDs: Bool =
      db.direct.tracker?.purpose != .copies && IDSpellings.areAllComposed(in: search.schema.layout)
    filters = Self.filters(condition, schema, hasComposedIDs: hasComposedIDs)
    shape = search.shape
    hasSubqueries = false
  }

  /// The same search with what only the data can tell: the values of its subqueries, and whether the ids can be
  /// compared as bytes.
  func resolved(in db: borrowing Reader) throws -> RecordSearch {
    guard hasSubqueries || schema.layout.ids == .text && filters.contains(where: \.hasOpaquePart) else { return self }
    // In a closure of the program, each query is checked by itself.
    if hasSubqueries, let tracker: KeyTracker = db.direct.tracker, tracker.isExempt {
      tracker.note(obstacle: TernError.noSubqueries(of: schema.layout.name).message)
      tracker.trace?.host?.obstacles?.note(
        "a subquery in a query", of: schema.layout.name, advice: "read its values first, with distinct")
    }
    return try RecordSearch(resolving: self, in: db)
  }

  private static func filters(_ condition: ConditionNode, _ schema: RecordSchema<Value>, hasComposedIDs: Bool)
    -> [Filter]
  {
    guard case .all(let parts) = condition else { return [filter(condition, schema, hasComposedIDs: hasComposedIDs)] }
    return parts.map { filter($0, schema, hasComposedIDs: hasComposedIDs) }
  }

  private static func filter(_ part: ConditionNode, _ schema: RecordSchema<Value>, hasComposedIDs: Bool) -> Filter {
    switch part {
    case .field(let field, let ranges):
      let position: Int = schema.position(of: field)
      // Ids are indexed as they are in their keys, and conditions have composed characters.
      let mayMissID: Bool =
        position == SortField.id && schema.layout.ids == .text && !hasComposedIDs && ranges.mayHaveUnicode
      return position == SortField.unindexed || mayMissID ? .opaque : .field(position, ranges)
    case .any(let branches): return .either(branches.map { filters($0, schema, hasComposedIDs: hasComposedIDs) })
    case .not(let node):
      guard case .field(let position, let ranges) = filter(node, schema, hasComposedIDs: hasComposedIDs) else {
        return .opaque
      }
      return .lacks(position, ranges)
    case .all, .subquery, .test: return .opaque
    }
  }

  /// Throws if a result may be incomplete, or in another order than Swift's. It follows the search, which may reveal
  /// the latter.
  func checkResult(in view: IndexView, isOrdered: Bool = true) throws(TernError) {
    if !skipsUnreadable { try view.checkReadable() }
    try checkEntries(isOrdered: isOrdered)
  }

  /// Throws if the index has turned out to disagree with the program's type.
  func checkEntries(isOrdered: Bool = true) throws(TernError) {
    if hasSubqueries { throw .noSubqueries(of: schema.layout.name) }
    if let error: TernError = staleEntry.withLock({ $0 }) { throw error }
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

  /// ` on owner and cost ordered by opened`
  var outline: String {
    let by: String = shape.order.compactMap { $0?.name }.joined(separator: ", ")
    return (filters.isEmpty ? "" : " on \(condition.shape)") + (by.isEmpty ? "" : " ordered by \(by)")
  }

  /// Tallies a plan. Returns whether its cost grows with the collection, and not with the result.
  @discardableResult
  func assess(_ plan: IndexQuery, limit: Int) -> Bool {
    tally.limit.store(limit, ordering: .relaxed)
    let sortsMany: Bool = plan.ordered.isEmpty && limit < Self.lockedBudget && plan.narrowest.count > Self.lockedBudget
    guard plan.scans && (limit < .max || !plan.narrowest.plan.isExact) || sortsMany else { return false }
    tally.wastedEntries.store(plan.narrowest.count, ordering: .relaxed)
    tally.scans.store(plan.scans, ordering: .relaxed)
    return true
  }

  /// Also logs a plan whose cost grows with the collection.
  func review(_ plan: IndexQuery, limit: Int, in view: IndexView) {
    guard assess(plan, limit: limit) else { return }
    let advice: String = schema.advice(for: condition, order: steps.map(\.field))
    view.warn(
      "A query of '\(schema.layout.name)'\(outline)"
        + (plan.scans ? " scans the collection" : " sorts all its matches for each page") + ": \(advice)")
  }

  // MARK: rows

  func sortKey(of record: Value, id: RawBytes) -> [UInt8] {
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
    tally.add(decoded: 1)
    return (try? RecordJSON.decode(Value.self, from: json)).flatMap { condition.holds(for: $0) ? $0 : nil }
  }

  /// The row of an indexed record; nil if it does not meet the condition.
  func row(id: RawBytes, json: RawBytes) -> RecordRow? {
    guard let record: Value = match(json) else { return nil }
    return RecordRow(
      sortKey: sortKey(of: record, id: id), id: Array(id), json: Array(json), decoded: RecordRow.Decoded(record))
  }

  /// Reads the JSON of the matches, and checks the result.
  func rows(of matches: ArraySlice<SortedMatch>, _ reader: Candidate) throws(TernError) -> [RecordRow] {
    let trees: [Int] = computedTrees()
    var rows: [RecordRow] = []
    rows.reserveCapacity(matches.count)
    for match in matches {
      match.id.withUnsafeBytes { id in
        reader.withDocument(of: id) { json in
          var row = RecordRow(sortKey: match.sortKey, id: match.id, json: Array(json), decoded: match.decoded)
          if row.decoded == nil, !trees.isEmpty {
            row.decoded = record(id: id, json: json, verifying: trees, of: reader.view).map(RecordRow.Decoded.init)
          }
          rows.append(row)
        }
      }
    }
    try checkResult(in: reader.view)
    return rows
  }

  func count(budget: inout Int, in view: IndexView) throws(TernError) -> Int? {
    let run = SearchRun(self, budget: budget, in: view)
    let count: Int = try run.count()
    budget = run.query.meter.budget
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
    guard size > 0 else {
      throw TernError(.invalidQuery, "a page of '\(schema.layout.name)' cannot have \(size) records")
    }
    if let cursor, !withUnsafeBytes(of: shape.signature, { cursor.bytes.starts(with: $0) }) {
      throw TernError(
        .invalidQuery,
        """
        the cursor belongs to another order than this query of '\(schema.layout.name)'. If instances declare \
        different indexes, name an order
        """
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
      """
      the cursor belongs to another order of '\(schema.layout.name)', or a deploy has changed the sorted fields: \
      begin at the first page
      """
    )
  }

  /// The id of the cursor's record, if other code has made the cursor. That record shows whether a migration or a
  /// getter has changed the sorted values, as from euros to cents.
  func witness(of cursor: RecordCursor?) -> [UInt8]? {
    guard let cursor, let seal: CursorSeal = seal(of: cursor), seal.origin != shape.origin else { return nil }
    let end: ArraySlice<UInt8> = sortKey(in: cursor).suffix(Int(seal.idLength))
    let id: [UInt8] = shape.sortFields.last?.isDescending == true ? end.map(~) : Array(end)
    // A cursor comes from outside, and may have any bytes.
    return id.withUnsafeBytes(schema.layout.key).withUnsafeBytes(schema.layout.id)
  }

  /// Throws if the cursor's record has other values than the cursor, or is gone and so cannot show that it has the
  /// same.
  func check(_ cursor: RecordCursor?, witness id: [UInt8], json: [UInt8]?) throws(TernError) {
    guard let cursor, let json, let record: Value = try? schema.decode(json, id: id) else { throw outdatedCursor }
    if id.withUnsafeBytes({ sortKey(of: record, id: $0) }) != sortKey(in: cursor) { throw outdatedCursor }
  }

  /// - Parameter size: `.max` for all records
  func find(_ size: Int, after cursor: RecordCursor?, budget: inout Int, in view: IndexView) throws(TernError)
    -> FoundRows?
  {
    let (limit, after): (Int, [UInt8]?) = try start(size, after: cursor)
    if let id: [UInt8] = witness(of: cursor) { try check(cursor, witness: id, json: id.withUnsafeBytes(view.value)) }
    let run = SearchRun(self, after: after, budget: budget, in: view)
    let rows: [RecordRow] = try run.rows(limit: limit)
    budget = run.query.meter.budget
    return budget >= 0 ? FoundRows(rows: rows, unreadableCount: view.unreadableCount) : nil
  }

  func find(_ size: Int, after cursor: RecordCursor?, in view: IndexView) throws -> FoundRows {
    var budget: Int = .max
    return try Node.result(try find(size, after: cursor, budget: &budget, in: view))
  }

  func page(_ size: Int, after cursor: RecordCursor?, in view: IndexView) throws -> RecordPage<Value> {
    try pageInPlace(size, after: cursor, in: view)
      ?? page(size, of: try find(size, after: cursor, in: view), notes: view.notes)
  }

  /// Decodes the records where they are stored, without rows. nil unless one range of an index has exactly the result,
  /// in its order.
  func pageInPlace(_ size: Int, after cursor: RecordCursor?, in view: IndexView) throws(TernError) -> RecordPage<Value>?
  {
    let start: (limit: Int, after: [UInt8]?) = try start(size, after: cursor)
    guard witness(of: cursor) == nil,
      var source: Plan.Source = Planner(schema.layout).onlySource(filters, order: shape.sortFields)
    else {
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
    tally.add(decoded: records.count)
    tally.add(returned: records.count)
    tally.limit.store(start.limit, ordering: .relaxed)
    try checkResult(in: view)
    return RecordPage(records: records, next: hasMore ? next : nil, unreadableCount: view.unreadableCount)
  }

  /// - Parameter notes: may end the decoding early
  func page(_ size: Int, of found: FoundRows, notes: QueryNotes? = nil) throws(TernError) -> RecordPage<Value> {
    var records: [Value] = []
    records.reserveCapacity(min(size, found.rows.count))
    for row in found.rows.prefix(size) where notes?.proceeds(after: 1) != false { records.append(try record(in: row)) }
    tally.add(returned: records.count)
    let next: RecordCursor? =
      found.rows.count > size
      ? found.rows[size - 1].sortKey.withUnsafeBytes { makeCursor($0, idLength: found.rows[size - 1].id.count) } : nil
    return RecordPage(records: records, next: next, unreadableCount: found.unreadableCount)
  }

  func record(in row: RecordRow) throws(TernError) -> Value {
    if let decoded: any AnyObject & Sendable = row.decoded {
      return unsafeDowncast(decoded, to: RecordRow.Decoded<Value>.self).record
    }
    tally.add(decoded: 1)
    // The index has checked its id. The second attempt only words the error.
    do { return try row.json.withUnsafeBytes { try RecordJSON.decode(Value.self, from: $0) } } catch {
      return try schema.decode(row.json, id: row.id)
    }
  }
}
