internal import TernIndex

/// A `RecordSearch` on the indexes of one moment. `IndexQuery` does all that needs no type; this decodes the records
/// that are left.
struct SearchRun<Value: Record> {
  let search: RecordSearch<Value>
  let query: IndexQuery
  /// Each decoded record is compared with its entries in these trees: see StaleEntries.swift.
  private let verifiedTrees: [Int]

  var view: IndexView { query.view }

  /// - Parameter after: the sort key that its rows follow
  init(_ search: RecordSearch<Value>, after: [UInt8]? = nil, budget: Int = .max, in view: IndexView) {
    self.search = search
    query = IndexQuery(search.filters, order: search.shape.sortFields, after: after, budget: budget, in: view)
    verifiedTrees = search.computedTrees()
  }

  func record(of candidate: Candidate) -> Value? {
    var found: Value?
    candidate.withDocument { found = search.record(id: candidate.id, json: $0, verifying: verifiedTrees, of: view) }
    return found
  }

  private func holds(_ candidate: Candidate) -> Bool { record(of: candidate).map(search.condition.holds) ?? false }

  /// Ends a result that has no order, and may have come from the indexes alone.
  func finish(_ plan: CountedPlan? = nil, reading fields: [Int] = []) throws(TernError) {
    if query.scans, plan == nil { search.review(query, limit: .max, in: view) }
    if !search.schema.computedTrees.isEmpty {
      search.verifySamples(of: (plan ?? query.narrowest).plan, inTrees: search.computedTrees(with: fields), of: view)
    }
    try search.checkResult(in: view, isOrdered: false)
  }

  func count() throws(TernError) -> Int {
    let count: Int = query.count(holds)
    try finish()
    return count
  }

  func exists() throws(TernError) -> Bool {
    let isFound: Bool = query.hasMatch(holds)
    try finish()
    return isFound
  }

  /// Visits each match once, in no order.
  func forEachRecord(_ body: (_ id: RawBytes, Value) -> Void) throws(TernError) {
    query.forEachCandidate { candidate, isMatch in
      if let record: Value = record(of: candidate), isMatch || search.condition.holds(for: record) {
        body(candidate.id, record)
      }
      return true
    }
    try finish()
  }

  // MARK: rows

  /// The caller checks the result.
  func matches(limit: Int, offset: Int = 0, keepsDecoded: Bool = true) -> [SortedMatch] {
    query.first(limit, skipping: offset, keepsDecoded: keepsDecoded) { id, json in
      guard let record: Value = search.record(id: id, json: json, verifying: verifiedTrees, of: view),
        search.condition.holds(for: record)
      else { return nil }
      return (search.sortKey(of: record, id: id), RecordRow.Decoded(record))
    }
  }

  func rows(limit: Int, offset: Int = 0) throws(TernError) -> [RecordRow] {
    search.review(query, limit: limit, in: view)
    return try search.rows(of: matches(limit: limit, offset: offset)[...], query.candidate)
  }
}
