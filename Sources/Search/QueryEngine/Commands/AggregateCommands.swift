internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// FT.AGGREGATE, FT.CURSOR and FT.TAGVALS.
enum AggregateCommands {
  static func aggregate(_ call: Call, _ state: SearchState) throws(CommandError) {
    var (request, aggregation, addsScores): (QueryRequest, Aggregation, Bool) = (
      QueryRequest(call, state), Aggregation(), false
    )
    var reader: ArgumentReader = try request.begin(call)
    while !reader.isAtEnd {
      if reader.take("ADDSCORES") {
        addsScores = true
      } else if try !aggregation.parseStep(&reader) {
        try request.parseOption(&reader)
      }
    }
    if aggregation.cursor != nil, try !call.keepsCursor() { return }
    let user: [UInt8]? = call.session.user?.name
    let seed: UInt64 = aggregation.cursor == nil ? 0 : call.engine.random.next()
    // The engine of a snapshot has no delegate, and no memory of its own.
    if aggregation.cursor != nil, call.engine.delegate != nil {
      if !call.engine.derived.keepers.contains(where: { $0 === state }) { call.engine.derived.keepers.append(state) }
      _ = state.maintain(in: call.engine)
    }
    try request.run(call, leases: aggregation.cursor == nil ? nil : state.leases) {
      [request, aggregation, addsScores] (reader, limit, reply) throws(CommandError) in
      let listsMatches: Bool = request.dialect > 2
      let page: FirstPage? = aggregation.firstSort.flatMap { FirstPage($0, in: reader, listsMatches: listsMatches) }
      let source: HitRows = try HitRows(
        try request.hits(in: reader, limit, page: page), addsScores: addsScores, listsMatches: listsMatches)
      let rows: PendingRows = try aggregation.run(source, rowsMax: request.settings.rowsMax, limit)
      guard let options: CursorOptions = aggregation.cursor else { return try rows.table(limit).write(to: reply) }
      let owner: Cursors.Owner = Cursors.Owner(
        index: reader.index.definition.name, prefixes: reader.index.prefixes, user: user)
      let kept: Cursors.Rows = reader.lease == nil ? .read(try rows.table(limit)) : .pending(rows)
      try state.cursors.open(kept, options, for: owner, seed: seed, now: reader.keys.now, limit, reply: reply)
    }
  }

  @_optimize(none)
  static func cursor(_ call: Call, _ state: SearchState) throws(CommandError) {
    let id: Int64 = try call.integer(3, or: CommandError("Bad cursor ID"))
    try IndexDefinition.authorize(call.readableKeys, for: state.cursors.owner(of: id)?.prefixes ?? [])
    guard call.is(1, "READ") else {
      guard state.cursors.remove(id, user: call.session.user?.name) else { throw CommandError("Cursor does not exist") }
      return call.reply.ok()
    }
    var reader: ArgumentReader = ArgumentReader(call, from: 4)
    let count: Int? = reader.take("COUNT") ? try reader.integer(for: "COUNT") : nil
    guard reader.isAtEnd else { throw .syntax }
    guard try call.keepsCursor() else { return }
    try state.cursors.read(
      id, count: count, user: call.session.user?.name, now: call.engine.dataTime, reply: call.reply)
  }

  static func tagValues(_ call: Call, _ state: SearchState) throws(CommandError) {
    guard SearchIndex.find(call[1].buffer, in: call.engine.derived.followers) != nil else {
      throw CommandError("Unknown Index name")
    }
    let request: QueryRequest = QueryRequest(call, state)
    try request.run(call) { [name = call.bytes(2)] (reader, limit, reply) throws(CommandError) in
      guard let field: Int = reader.index.definition.field(named: name) else { throw CommandError("No such field") }
      guard case .tags = reader.index.definition.fields[field].kind else { throw CommandError("Not a tag field") }
      try request.options.requireComplete(reader.root)
      try request.options.requireReady(field, in: reader.root)
      let terms: TermTable = reader.root.header.pointee.terms
      let hasExpired: Bool = reader.expiredCount > 0
      func isVisible(_ slot: UInt32) -> Bool { limit.allows(nanoseconds: 50) && !reader.isExpired(slot) }
      var tags: [RawBytes] = []
      terms.forEach(beginningWith: [], in: TermTable.space(ofTags: field)) { number, _ in
        guard let term: TermTable.Term = terms[number] else { return true }
        if !hasExpired || term.documents.slots.contains(where: isVisible) { tags.append(term.name.after(2)) }
        return limit.allows(nanoseconds: 100 + term.documents.count)
      }
      try limit.spend(nanoseconds: 0)
      reply.set(tags.count)
      for tag in tags { reply.bulk(tag) }
    }
  }
}

/// Hits as the rows of an aggregation, in the order of their keys, or nearest first.
private final class HitRows: RowSource {
  private let hits: Hits
  private let order: [Int]
  private let scores: [Double]
  private let listsMatches: Bool
  let computedNames: [[UInt8]]
  @exclusivity(unchecked) private var columns: [DocumentColumn] = []
  /// The key that was looked up last.
  @exclusivity(unchecked) private var latest: (row: Int, entry: Entry?) = (-1, nil)

  init(_ hits: Hits, addsScores: Bool, listsMatches: Bool) throws(CommandError) {
    (self.hits, self.listsMatches) = (hits, listsMatches)
    order = hits.nearest == nil ? try hits.rowsByKey() : Array(hits.slots.indices)
    scores = addsScores ? try hits.scores() : []
    computedNames = hits.distanceNames + (addsScores ? [Array("__score".utf8)] : [])
  }

  var count: Int { order.count }
  var total: Int { hits.total }
  var byteCount: Int { 12 * order.count + 8 * (scores.count + (hits.nearest?.count ?? 0)) }

  func column(named name: [UInt8], isLoaded: Bool) throws(CommandError) -> (number: Int, isSortable: Bool)? {
    var column: DocumentColumn = DocumentColumn(name, hits.reader.index.definition)
    let field: IndexField? = column.field.map { hits.reader.index.definition.fields[$0] }
    guard isLoaded || field != nil || column.isKey else { return nil }
    (column.listsMatches, column.folds) = (listsMatches && isLoaded, !isLoaded && field?.sortsFolded == true)
    columns.append(column)
    return (computedNames.count + columns.count - 1, field?.options.contains(.sortable) == true)
  }

  private func entry(_ row: Int) -> Entry? {
    if latest.row != row { latest = (row, hits.reader.entry(hits.slots[order[row]])) }
    return latest.entry
  }

  func value(ofColumn number: Int, inRow row: Int) -> RowValue? {
    if number < hits.distanceNames.count { return hits.distance(number, inRow: order[row]).map(RowValue.number) }
    if number < computedNames.count { return .number(scores[order[row]]) }
    return entry(row).flatMap { columns[number - computedNames.count].value(in: $0, at: hits.reader.keys.now) }
  }

  func allValues(inRow row: Int) -> [(name: [UInt8], value: RowValue)] {
    entry(row).map { DocumentColumn.all(in: $0, at: hits.reader.keys.now, listsMatches: listsMatches) } ?? []
  }
}
