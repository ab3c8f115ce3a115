internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage
internal import TernVectors

/// The reply of FT.INFO. It has all fields of Redis Stack's; those about parts that Tern does not have are zero.
struct IndexReport {
  private indirect enum Value {
    case name([UInt8])
    case text([UInt8])
    case count(Int)
    case number(Double)
    case list([Value])
    case map([(String, Value)])
    /// RESP2 has the flags after the pairs, and RESP3 in a list.
    case attribute([(String, Value)], flags: [Value])

    static func word(_ text: any CustomStringConvertible) -> Value { .name(Array(text.description.utf8)) }
    static func megabytes(_ bytes: Int) -> Value { .number(Double(bytes) / 1_048_576) }
    static func zeros(_ names: String) -> [(String, Value)] {
      names.split(separator: " ").map { (String($0), .number(0)) }
    }

    @_optimize(none)
    func write(to reply: ReplyBuffer) {
      switch self {
      case .name(let bytes): reply.name(bytes)
      case .text(let bytes): reply.bulk(bytes)
      case .count(let count): reply.integer(count)
      case .number(let number): reply.double(number)
      case .list(let values):
        reply.array(values.count)
        for value in values { value.write(to: reply) }
      case .map(let pairs):
        reply.map(pairs.count)
        for (name, value) in pairs {
          reply.simple(name)
          value.write(to: reply)
        }
      case .attribute(let pairs, let flags):
        let flat: Value = .list(pairs.flatMap { [.word($0), $1] } + flags)
        (reply.isRESP3 ? .map(pairs + [("flags", .list(flags))]) : flat).write(to: reply)
      }
    }
  }

  private let index: SearchIndex
  private let root: SearchRoot?

  @_optimize(none)
  static func answer(_ call: Call, _ state: SearchState) throws(CommandError) {
    guard let (number, index) = SearchIndex.find(call[1].buffer, in: call.engine.derived.followers) else {
      throw CommandError("Unknown index name")
    }
    try index.definition.authorize(call.readableKeys)
    let access: DerivedAccess = call.engine.derived.access(of: number)
    let report: IndexReport = IndexReport(
      index: index, root: IndexReader(index, root: access.root, keys: access.reader)?.root)
    let cursors: [Int] = [nil, index.definition.name].map { state.cursors.count(of: $0, now: call.engine.dataTime) }
    Value.map(
      report.definition() + report.sizes() + report.activity(cursors: cursors, cursorsMax: state.cursors.countMax)
    ).write(
      to: call.reply)
  }

  @_optimize(none)
  private func definition() -> [(String, Value)] {
    let own: IndexDefinition = index.definition
    var rule: [(String, Value)] = [
      ("key_type", .word(own.isOfDocuments ? "JSON" : "HASH")), ("prefixes", .list(own.prefixes.map(Value.name))),
    ]
    if let text: [UInt8] = own.filter?.text { rule.append(("filter", .name(text))) }
    if own.language != .english { rule.append(("default_language", .word(own.language.name))) }
    if let name: [UInt8] = own.languageField { rule.append(("language_field", .name(name))) }
    rule.append(("default_score", .number(own.score)))
    if let name: [UInt8] = own.scoreField { rule.append(("score_field", .name(name))) }
    let hints: [Value] = IndexDefinition.Hints.names.filter { own.hints.contains($0.0) }.map { .word($0.1) }
    return [
      ("index_name", .name(own.name)), ("index_options", .list(hints)), ("index_definition", .map(rule)),
      ("attributes", .list(own.fields.map(attribute))),
    ]
  }

  @_optimize(none)
  private func attribute(_ field: IndexField) -> Value {
    var pairs: [(String, Value)] = [
      ("identifier", .name(field.identifier)), ("attribute", .name(field.name)), ("type", .word(field.typeName)),
    ]
    var flags: [Value] = IndexField.Options.names.filter { field.options.contains($0.0) }.map { .word($0.1) }
    switch field.kind {
    case .text(let weight): pairs.append(("WEIGHT", .number(weight)))
    case .tags(let separator, let isCaseSensitive):
      pairs.append(("SEPARATOR", .name(separator.map { [$0] } ?? [])))
      if isCaseSensitive { flags.insert(.word("CASESENSITIVE"), at: 0) }
    case .vector(let layout):
      pairs += [("algorithm", .word(layout.graph == nil ? "FLAT" : "HNSW")), ("data_type", .word(layout.elementName))]
      pairs += [("dim", .count(layout.dimension)), ("distance_metric", .word(layout.metricName))]
      if let graph: VectorLayout.Graph = layout.graph {
        pairs += [("M", .count(graph.links)), ("ef_construction", .count(graph.constructionCandidates))]
      }
    case .number, .geo: break
    }
    return .attribute(pairs, flags: flags)
  }

  /// The sizes of postings and ordered entries are estimates.
  @_optimize(none)
  private func sizes() -> [(String, Value)] {
    let header: SearchRoot.Header? = root?.header.pointee
    let fields: [SearchRoot.Field] =
      root.map { Array(UnsafeBufferPointer(start: $0.fields, count: index.definition.fields.count)) } ?? []
    let (postings, ordered): (Int, Int) = (
      header?.terms.postingCount ?? 0, fields.reduce(0) { $0 + $1.column.order.count }
    )
    let inverted: Int = 3 * postings + 18 * ordered + fields.reduce(0) { $0 + $1.column.values.byteCount }
    let sorted: Int = fields.reduce(0) { $0 + 24 * $1.sorted.entries.count }
    let vectors: Int = fields.reduce(0) { $0 + $1.vectors.byteCount }
    let documents: Int =
      header.map { $0.recordBytes + $0.documents.byteCount + $0.expiries.values.byteCount + $0.scores.byteCount } ?? 0
    let (keys, terms): (Int, Int) = (header?.slots.byteCount ?? 0, 100 * (header?.terms.numbers.count ?? 0))
    var pairs: [(String, Value)] = [
      ("num_docs", .count(root?.count ?? 0)), ("max_doc_id", .count(Int(header?.sequence ?? 0))),
    ]
    pairs += [("num_terms", .count(header?.terms.wordCount ?? 0)), ("num_records", .count(postings + ordered))]
    pairs += [
      ("inverted_sz_mb", .megabytes(inverted)), ("vector_index_sz_mb", .megabytes(vectors)),
      ("total_inverted_index_blocks", .count(0)),
    ]
    pairs +=
      Value.zeros("offset_vectors_sz_mb") + [("doc_table_size_mb", .megabytes(documents))] + [
        ("sortable_values_size_mb", .megabytes(sorted))
      ]
    pairs +=
      [("key_table_size_mb", .megabytes(keys))] + Value.zeros("tag_overhead_sz_mb") + [
        ("text_overhead_sz_mb", .megabytes(terms))
      ]
    pairs +=
      [("total_index_memory_sz_mb", .megabytes(inverted + vectors + documents + keys + terms + sorted))]
      + Value.zeros("geoshapes_sz_mb")
    pairs.append(("records_per_doc_avg", .number(Double(postings + ordered) / Double(max(1, root?.count ?? 0)))))
    pairs.append(("bytes_per_record_avg", .number(Double(inverted) / Double(max(1, postings + ordered)))))
    return pairs + Value.zeros("offsets_per_term_avg offset_bits_per_record_avg")
  }

  @_optimize(none)
  private func activity(cursors: [Int], cursorsMax: Int) -> [(String, Value)] {
    let failures: [Int?: IndexStatistics.Failures] = index.statistics.failures.withLock { $0 }
    let dialects: Int = index.statistics.dialects.load(ordering: .relaxed)
    var pairs: [(String, Value)] =
      [("hash_indexing_failures", .count(failures[nil]?.count ?? 0))] + Value.zeros("total_indexing_time")
    let isIndexing: Bool = root.map { !$0.isBuilt || index.isBehind($0) } ?? true
    pairs += [("indexing", .count(isIndexing ? 1 : 0)), ("percent_indexed", .number(root?.progress ?? 0))]
    pairs += [("number_of_uses", .count(index.statistics.uses.load(ordering: .relaxed))), ("cleaning", .count(0))]
    let collection: String =
      """
      bytes_collected total_ms_run total_cycles average_cycle_time_ms last_run_time_ms gc_numeric_trees_missed \
      gc_blocks_denied
      """
    pairs.append(("gc_stats", .map(Value.zeros(collection))))
    let counts: [Int] = [cursors[0], cursors[0], cursorsMax, cursors[1]]
    pairs.append(
      (
        "cursor_stats",
        .map(Array(zip(["global_idle", "global_total", "index_capacity", "index_total"], counts.map(Value.count))))
      ))
    if let stopWords: StopWords = index.definition.stopWords {
      pairs.append(("stopwords_list", .list(stopWords.words.map(Value.text))))
    }
    pairs.append(("dialect_stats", .map((1...4).map { ("dialect_\($0)", .count(dialects >> $0 & 1)) })))
    let fields: [Value] = index.definition.fields.enumerated().map {
      .map([
        ("identifier", .name($1.identifier)), ("attribute", .name($1.name)), ("Index Errors", errors(failures[$0])),
      ])
    }
    return pairs + [("Index Errors", errors(failures[nil])), ("field statistics", .list(fields))]
  }

  @_optimize(none)
  private func errors(_ failures: IndexStatistics.Failures?) -> Value {
    let last: (reason: String, key: [UInt8]) = failures?.last ?? ("N/A", Array("N/A".utf8))
    return .map([
      ("indexing failures", .count(failures?.count ?? 0)), ("last indexing error", .word(last.reason)),
      ("last indexing error key", .text(last.key)),
    ])
  }
}
