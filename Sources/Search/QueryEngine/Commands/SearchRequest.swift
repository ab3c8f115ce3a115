internal import TernDocuments
internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// FT.SEARCH: finds a page of hits, and writes it.
struct SearchRequest: Sendable {
  private(set) var request: QueryRequest
  private var page: Range<Int> = 0..<10
  private var order: (name: [UInt8], isDescending: Bool)?
  /// RETURN; nil for everything.
  private var returned: [(name: [UInt8], label: [UInt8])]?
  private var hasContent: Bool = true
  private var hasScores: Bool = false
  private var hasSortKeys: Bool = false
  private var highlighter: Highlighter?

  static func answer(_ call: Call, _ state: SearchState) throws(CommandError) {
    let search: SearchRequest = try SearchRequest(call, state)
    try search.request.run(call, search.answer)
  }

  init(_ call: Call, _ state: SearchState) throws(CommandError) {
    request = QueryRequest(call, state)
    var reader: ArgumentReader = try request.begin(call)
    while !reader.isAtEnd {
      if reader.take("LIMIT") {
        guard let offset: Int = try? reader.integer(for: "LIMIT"), let count: Int = try? reader.integer(for: "LIMIT")
        else {
          throw CommandError("LIMIT needs two numeric arguments")
        }
        let most: Int = request.settings.resultsMax
        guard count <= most, offset <= most else {
          throw CommandError("\(count > most ? "LIMIT" : "OFFSET") exceeds maximum of \(most)")
        }
        page = offset..<offset + count
      } else if reader.take("NOCONTENT") {
        hasContent = false
      } else if reader.take("RETURN") {
        try parseReturn(try reader.list(for: "RETURN"))
      } else if reader.take("SORTBY") {
        guard order == nil else { throw CommandError("Multiple SORTBY steps are not allowed") }
        let name: RawBytes = try reader.view(for: "SORTBY")
        order = (
          Array(name.dropFirst(name.first == UInt8(ascii: "@") ? 1 : 0)), !reader.take("ASC") && reader.take("DESC")
        )
      } else if reader.take("WITHSCORES") {
        hasScores = true
      } else if reader.take("WITHSORTKEYS") {
        hasSortKeys = true
      } else if reader.take("FILTER") {
        let name: [UInt8] = try reader.bytes(for: "FILTER")
        request.filters.append(
          QueryNode(
            .range(field: name, try NumberRange(lower: reader.view(for: "FILTER"), upper: reader.view(for: "FILTER")))))
      } else if reader.take("GEOFILTER") {
        request.filters.append(try Self.circle(&reader))
      } else if reader.take("HIGHLIGHT") {
        highlighter = try Highlighter(&reader)
      } else {
        try request.parseOption(&reader)
      }
    }
  }

  private mutating func parseReturn(_ words: [[UInt8]]) throws(CommandError) {
    guard words.count <= 4096 else { throw ArgumentReader.bad("RETURN", "more than 4096 arguments") }
    var (list, i): ([(name: [UInt8], label: [UInt8])], Int) = (returned ?? [], 0)
    while i < words.count {
      let isRenamed: Bool =
        i + 1 < words.count && words[i + 1].count == 2 && words[i + 1].lazy.map { $0 | 32 }.elementsEqual("as".utf8)
      guard !isRenamed || i + 2 < words.count else {
        throw CommandError("RETURN path AS name - must be accompanied with NAME")
      }
      let label: [UInt8] = words[isRenamed ? i + 2 : i]
      if !list.contains(where: { $0.label == label }) { list.append((words[i], label)) }
      i += isRenamed ? 3 : 1
    }
    returned = list
    if list.isEmpty { hasContent = false }
  }

  @_optimize(none)
  private static func circle(_ reader: inout ArgumentReader) throws(CommandError) -> QueryNode {
    var words: [RawBytes] = []
    for _ in 0..<5 { words.append(try reader.view(for: "GEOFILTER")) }
    return QueryNode(
      try .circle(field: Array(words[0]), longitude: words[1], latitude: words[2], radius: words[3], unit: words[4]))
  }

  // MARK: answering

  private enum Source {
    case distance(Int)
    case column(DocumentColumn)
  }

  private func source(_ name: [UInt8], _ hits: Hits) -> Source {
    hits.distanceNames.firstIndex(of: name).map(Source.distance)
      ?? .column(DocumentColumn(name, hits.reader.index.definition))
  }

  @Sendable
  private func answer(_ reader: IndexReader, _ limit: WorkLimit, _ reply: ReplyBuffer) throws(CommandError) {
    let count: Int = page.isEmpty ? 0 : page.upperBound
    let field: (field: Int, isDescending: Bool)? = order.flatMap { order in
      reader.index.definition.field(named: order.name).map { ($0, order.isDescending) }
    }
    let hits: Hits = try request.hits(
      in: reader, limit, page: count == 0 || field != nil ? FirstPage(count: count, order: field) : nil)
    let scores: [Double] = !page.isEmpty && (hasScores || order == nil) ? try hits.scores() : []
    var sortKey: (Int) -> RowValue? = { _ in nil }
    let rows: ArraySlice<Int> = (order == nil ? try hits.best(count, scores) : try sorted(count, hits, limit, &sortKey))
      .dropFirst(
        page.lowerBound)
    let outputs: [(label: [UInt8], source: Source)] = hasContent ? outputs(hits) : []
    try limit.spend(nanoseconds: rows.count * (hasContent ? 500 + 200 * outputs.count : 50))
    if hasContent { reader.prefetchValues(rows.prefix(32).map { hits.slots[$0] }) }
    let marker: Highlighter.Marker? = highlighter.map { Highlighter.Marker($0, hits) }
    let parts: Int = 1 + (hasScores ? 1 : 0) + (hasSortKeys ? 1 : 0) + (hasContent ? 1 : 0)
    if reply.isRESP3 {
      reply.raw("%5\r\n+attributes\r\n*0\r\n+total_results\r\n")
      reply.integer(hits.total)
      reply.raw("+format\r\n+STRING\r\n+results\r\n")
      reply.array(rows.count)
    } else {
      reply.array(1 + rows.count * parts)
      reply.integer(hits.total)
    }
    func label(_ text: StaticString) { if reply.isRESP3 { reply.simple(text) } }
    for row in rows {
      if reply.isRESP3 { reply.map(parts + 1) }
      label("id")
      reply.bulk(reader.root.key(hits.slots[row]))
      if hasScores {
        label("score")
        reply.double(scores[row])
      }
      if hasSortKeys {
        label("sortkey")
        Self.write(sortKey: sortKey(row), to: reply)
      }
      if hasContent {
        label("extra_attributes")
        writeContent(of: row, hits, outputs, marker, to: reply)
      }
      if reply.isRESP3 { reply.raw("+values\r\n*0\r\n") }
    }
    if reply.isRESP3 { reply.raw("+warning\r\n*0\r\n") }
  }

  /// Rows without the value come last, in both directions.
  @inline(never)
  private func sorted(_ count: Int, _ hits: Hits, _ limit: WorkLimit, _ sortKey: inout (Int) -> RowValue?)
    throws(CommandError) -> [Int]
  {
    guard let (name, isDescending) = order else { return [] }
    let root: SearchRoot = hits.reader.root
    let key: (Int) -> UInt64
    switch source(name, hits) {
    case .distance(let number):
      try limit.spend(nanoseconds: 100 * hits.slots.count)
      key = { hits.distance(number, inRow: $0).map(ValueKey.of) ?? ValueKey.none }
    case .column(var column):
      guard let field: Int = column.field else {
        throw CommandError("Property `\(printable(name))` not loaded nor in schema")
      }
      guard hits.reader.index.definition.fields[field].isNumber else {
        column.folds = hits.reader.index.definition.fields[field].sortsFolded
        var values: [RowValue?] = []
        for slot in hits.slots where count > 0 {
          try limit.spend(nanoseconds: 300)
          values.append(
            hits.reader.entry(slot).flatMap { column.value(in: $0, at: hits.reader.keys.now) }.flatMap {
              $0 == .null ? nil : $0
            })
        }
        sortKey = { values[$0] }
        func compare(_ a: Int, _ b: Int) -> Int {
          values[a].flatMap { values[b].map($0.compare) }.map { isDescending ? -$0 : $0 } ?? 0
        }
        return try hits.first(count, reversesTies: isDescending, compare: compare) { values[$0] == nil ? 1 : 0 }
      }
      try request.options.requireReady(field, in: root)
      key = { row in
        let value: UInt64 = root.fields[field].column[hits.slots[row]]
        return value == ValueKey.several
          ? root.record(hits.slots[row])?.section(field)?.values.first ?? ValueKey.none : value
      }
    }
    sortKey = { key($0) == ValueKey.none ? nil : .number(ValueKey.number(key($0))) }
    // `none` is 0, and so becomes the greatest key either way.
    return try hits.first(count, reversesTies: isDescending) { isDescending ? ~key($0) : key($0) &- 1 }
  }

  /// Distances come first, then the field of the order.
  private func outputs(_ hits: Hits) -> [(label: [UInt8], source: Source)] {
    guard returned != nil || order != nil || !hits.distanceNames.isEmpty else { return [] }
    var leading: [[UInt8]] = hits.distanceNames
    if let name: [UInt8] = order?.name, !leading.contains(name) { leading.append(name) }
    let wanted: [(name: [UInt8], label: [UInt8])] = returned ?? leading.map { ($0, $0) }
    return
      (leading.flatMap { name in wanted.filter { $0.label == name } } + wanted.filter { !leading.contains($0.label) })
      .map {
        name, label in
        guard case .column(var column) = source(name, hits) else { return (label, source(name, hits)) }
        column.listsMatches = request.dialect > 2 && returned != nil
        return (label, .column(column))
      }
  }

  private func writeContent(
    of row: Int, _ hits: Hits, _ outputs: [(label: [UInt8], source: Source)], _ marker: Highlighter.Marker?,
    to reply: ReplyBuffer
  ) {
    guard let entry: Entry = hits.reader.entry(hits.slots[row]) else { return reply.map(0) }
    let now: Int64 = hits.reader.keys.now
    var values: [(name: [UInt8], value: RowValue)] = []
    for (label, source) in outputs {
      switch source {
      case .distance(let number):
        if let distance: Double = hits.distance(number, inRow: row) { values.append((label, .number(distance))) }
      case .column(let column):
        if let value: RowValue = column.value(in: entry, at: now, asText: true) {
          values.append((label, marker?.mark(value, of: column.field) ?? value))
        }
      }
    }
    // The usual cases need no copy of the values.
    var document: JSONView?
    var hasFields: Bool = false
    if returned == nil, request.dialect < 3, let own: JSONView = JSONView.document(entry) {
      document = own
    } else if returned == nil, entry.type == .hash, values.isEmpty, marker == nil,
      hits.reader.keys.tree.timedHashCount == 0
    {
      hasFields = true
    } else if returned == nil {
      for (name, value) in DocumentColumn.all(in: entry, at: now, listsMatches: request.dialect > 2)
      where !outputs.contains(where: { $0.label == name }) {
        values.append(
          (
            name,
            marker?.mark(value, of: hits.reader.index.definition.fields.firstIndex { $0.identifier == name }) ?? value
          ))
      }
    }
    reply.map(hasFields ? entry.fieldCount : values.count + (document == nil ? 0 : 1))
    for (name, value) in values {
      reply.bulk(name)
      value.write(to: reply)
    }
    if hasFields {
      entry.forEachField { name, value, _ in
        reply.bulk(name)
        reply.bulk(value)
      }
    } else if let document {
      reply.raw("$1\r\n$\r\n")
      document.writeBulk(to: reply)
    }
  }

  private static func write(sortKey: RowValue?, to reply: ReplyBuffer) {
    switch sortKey {
    case .number(let number): reply.bulk([UInt8(ascii: "#")] + RowValue.text(of: number))
    case .text(let text): reply.bulk([UInt8(ascii: "$")] + text)
    default: reply.null()
    }
  }
}
