internal import Tern
internal import TernEngine
internal import TernIndex
internal import TernQueryEngine
internal import TernQueryLanguage
internal import TernVectors

/// A record that a search has found. It is decoded after the lock is released.
struct RankedRow: Sendable {
  let json: [UInt8]
  let score: Double
  let distance: Double?
}

/// Runs a `SearchQuery` on the indexes of one moment.
struct RankedSearch<Value: SearchableRecord>: Sendable {
  typealias Found = (rows: [RankedRow], total: Int?)

  /// Decoding a record takes about as long as looking up so many entries of an ordered index.
  private static var entriesPerRecord: Int { 20 }

  let records: RecordAccess<Value> = RecordAccess()
  private let schema: SearchSchema<Value>
  private var query: Query = Query(QueryNode(.everything))
  private let hasText: Bool
  private let condition: RecordCondition<Value>?
  private let page: Range<Int>
  private let skipsUnreadable: Bool

  init(_ wanted: SearchQuery<Value>, count: Int, offset: Int, in db: borrowing Reader) throws {
    let schema: SearchSchema<Value> = records.searchFields as? SearchSchema<Value> ?? SearchSchema()
    func invalid(_ reason: String) -> TernError {
      TernError(.invalidQuery, "a search of '\(Value.collectionName)' \(reason)")
    }
    if let problem: String = schema.problem { throw TernError(.configuration, "\(Value.self) has \(problem)") }
    if let problem: String = schema.languageProblem {
      throw TernError(.configuration, "\(Value.self) cannot be searched: \(problem)")
    }
    guard count > 0, offset >= 0 else { throw invalid("cannot have \(count) records after \(offset)") }
    // No index has more records.
    let (first, length): (Int, Int) = (min(offset, 1 << 32), min(count, 1 << 32))
    (self.schema, hasText, condition, page) = (schema, wanted.text != nil, wanted.condition, first..<first + length)
    skipsUnreadable = wanted.skipsUnreadable
    if let (search, paths) = wanted.text {
      query.root = try search.node()
      for path in paths {
        guard let number: Int = try schema.position(of: path, in: db), case .text = schema.fields[number].content else {
          throw invalid("names \(path), which is not a text of its searchFields")
        }
        query.root.fields = (query.root.fields ?? []) + [[UInt8(number)]]
      }
    }
    guard let (path, vector, candidates) = wanted.nearest else { return }
    guard let number: Int = try schema.position(of: path, in: db),
      case .vector(let layout, _) = schema.fields[number].content
    else {
      throw invalid("names \(path), which is not a vector of its searchFields")
    }
    if let problem: String = layout.problem(of: vector) { throw invalid("has \(problem) for \(path)") }
    query.nearest = VectorClause(
      field: [UInt8(number)], vector: Bytes(vector: vector).array, limit: .count(page.upperBound))
    if layout.graph != nil {
      query.nearest?.candidates = candidates.map { min(max($0, 1), VectorLayout.candidatesMax) }
    }
  }

  /// nil while they are being built.
  func indexes(in db: borrowing Reader) throws(TernError) -> (ordered: IndexView, reader: IndexReader)? {
    let ordered: IndexView = try records.indexes(in: db)
    guard let (index, access) = schema.index(in: db.database.engine) else { throw records.noIndexes }
    guard ordered.progress == nil, let reader: IndexReader = IndexReader(index, root: access.root, keys: access.reader),
      reader.isBuilt
    else {
      return nil
    }
    return (ordered, reader)
  }

  func find(in db: borrowing Reader, _ limit: WorkLimit = WorkLimit()) throws -> Found {
    guard let (ordered, reader) = try indexes(in: db) else {
      throw db.discardRun(
        for: TernError(line: "\(NotLeading.indexing) the indexes of '\(records.layout.name)' are being built"))
    }
    if !skipsUnreadable { try records.checkReadable(ordered) }
    let condition: RecordCondition<Value>? = if let condition { try records.resolved(condition, in: db) } else { nil }
    do {
      let hits: Hits = try hits(meeting: condition, ordered, reader, limit)
      let scores: [Double] = hasText ? try hits.scores() : []
      let order: [Int] = hits.nearest == nil ? try hits.best(page.upperBound, scores) : Array(hits.slots.indices)
      var rows: [RankedRow] = []
      for row in order.dropFirst(page.lowerBound) {
        guard let json: [UInt8] = reader.entry(hits.slots[row])?.withStringBytes({ Array($0) }) else { continue }
        try limit.spend(nanoseconds: 300 + json.count / 4)
        rows.append(RankedRow(json: json, score: hasText ? scores[row] : 0, distance: hits.nearest?[row]))
      }
      return (rows, hits.nearest == nil ? hits.slots.count : nil)
    } catch let error as CommandError {
      throw TernError(.invalidQuery, "a search of '\(records.layout.name)' has failed: \(error.line)")
    }
  }

  /// The ordered indexes answer the condition, unless it is cheaper to decode the few records that have the words.
  private func hits(
    meeting condition: RecordCondition<Value>?, _ ordered: IndexView, _ reader: IndexReader, _ limit: WorkLimit
  ) throws
    -> Hits
  {
    var (query, options): (Query, QueryOptions) = (query, QueryOptions())
    (options.scorer, options.prefixMin) = (.standardBM25, 1)
    query.nearest?.limit = .count(min(page.upperBound, max(1, reader.count)))
    guard let condition else { return try Hits(query, in: reader, options, limit) }
    let considered: Int = hasText ? try Hits(Query(query.root), in: reader, options, limit).slots.count : reader.count
    let candidates: (keys: [[UInt8]], isExact: Bool)? = try records.candidates(
      for: condition, entriesMax: considered * Self.entriesPerRecord, in: ordered
    ) { limit.allows(nanoseconds: 500) }
    try limit.spend(nanoseconds: 200 * (candidates?.keys.count ?? 0))
    options.keys = candidates?.keys
    if candidates?.isExact == true { return try Hits(query, in: reader, options, limit) }
    return try Hits(query, in: reader, options, limit) { [records] slot in
      // A record with a vector takes much longer than the matcher assumes.
      limit.allows(nanoseconds: 20_000)
        && reader.entry(slot).flatMap(records.record).map { records.holds(condition, for: $0) } == true
    }
  }

  func hits(_ found: Found) throws -> SearchHits<Value> {
    let hits: [SearchHits<Value>.Hit] = try found.rows.map {
      SearchHits.Hit(
        record: try JSONValueCoder().decode(Value.self, from: $0.json), score: $0.score, distance: $0.distance)
    }
    return SearchHits(hits: hits, total: found.total)
  }
}
