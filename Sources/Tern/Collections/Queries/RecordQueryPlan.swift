internal import TernIndex

/// Describes how a query finds its records. ``TernSelection/explain(limit:)`` returns one.
///
/// These examples show how many index entries a query reads:
///
/// - For the newest articles of 500 authors, with the index `(author, created)`: one entry for each author, and all
///   entries up to the end of the page.
/// - For one author's newest articles with a tag, with the indexes `(author, created)` and `(tags, created)`: entries
///   from both indexes in turn, until the page is full. A total reads the whole shorter range.
/// - For distinct values, counts by value or a field's sum, with an index that has the condition's fields followed by
///   that field: a few entries for each different value.
///
/// If all fields of a query are indexed, the query decodes only the records that it returns. But an index cannot give
/// back every value, so the query also decodes these records:
///
/// - one for each different `URL`, ``PairID`` or value of your own type, such as an enum, if the query needs that value
///   or a later field of the same index
/// - each record with an empty array, for a field that is only indexed together with that array
/// - one for a minimum or a maximum
/// - each record whose values in an index exceed 1024 bytes
/// - a sample of the records, if the query uses a computed property
public struct RecordQueryPlan: Hashable, Sendable, CustomStringConvertible {
  /// The indexes that the query reads, each written as `(owner, opened)`. Every collection has the index `(id)`.
  public let indexes: [String]
  /// The number of entries in the index ranges that the query searches. The query reads fewer entries if it has a limit
  /// and does not sort.
  public let entries: Int
  /// Whether the query may read every record, because no index narrows the search.
  public let scans: Bool
  /// Whether the query decodes records to check a part of its condition.
  public let filters: Bool
  /// Whether the query sorts its matches, because no index has its order. It then reads all entries in its ranges, even
  /// for one page.
  public let sorts: Bool
  /// The number of index ranges that the query reads. Unless the query sorts, it merges the ranges while it reads them.
  public let ranges: Int
  /// The fields of further conditions, which the query checks in the indexes without decoding records.
  public let intersections: [String]
  /// Whether the query decodes every match, because it sorts by or selects a field that is in no index.
  public let decodes: Bool
  /// Other plans that the query tries for a page. The first plan to finish gives the result.
  public internal(set) var alternatives: [RecordQueryPlan] = []
  /// The plans of the query's subqueries, which run first.
  public internal(set) var subqueries: [RecordQueryPlan] = []

  /// The plan as text, such as `searches (state), 120 entries, then intersects with tags and
  /// sorts`. Each alternative and each subquery adds a line.
  public var description: String {
    let steps: [String?] = [
      intersections.isEmpty ? nil : "intersects with " + intersections.joined(separator: ", "),
      filters ? "filters" : nil,
      sorts ? "sorts" : decodes ? "decodes" : nil,
    ]
    var text: String =
      """
      \(scans ? "scans" : "searches") \(indexes.isEmpty ? "nothing" : indexes.joined(separator: " and ")), \
      \(entries) entries
      """
    if ranges > 1 { text += " in \(ranges) ranges" }
    for (i, step) in steps.compactMap(\.self).enumerated() { text += (i == 0 ? ", then " : " and ") + step }
    let others: [String] =
      alternatives.map { "or \($0)" } + subqueries.map { "subquery: \($0)".replacing("\n", with: "\n  ") }
    return ([text] + others).joined(separator: "\n")
  }
}

extension RecordSearch {
  /// - Parameter field: the result has only its values, in no order
  func explain(limit: Int, selecting field: RecordField? = nil, in db: borrowing Reader) throws -> RecordQueryPlan {
    let search: RecordSearch = try RecordSearch(resolving: self, in: db)
    var plan: RecordQueryPlan = try db.search(schema) { view in
      let run = SearchRun(search, in: view)
      return field.map(run.explain(selecting:)) ?? run.explain(limit: limit)
    }
    for source in condition.subqueries { plan.subqueries.append(try source.explain(db)) }
    return plan
  }
}

extension SearchRun {
  func explain(limit: Int) -> RecordQueryPlan {
    let decodes: Bool = search.shape.sortFields.contains { $0.field == SortField.unindexed }
    func describe(_ plan: CountedPlan) -> RecordQueryPlan {
      self.describe(plan, sorts: !plan.isOrdered, decodes: decodes)
    }
    var plan: RecordQueryPlan = describe(query.likeliestPlan(limit: limit))
    guard limit < query.narrowest.count else { return plan }
    plan.alternatives = (query.ordered + (query.narrowest.isOrdered ? [] : [query.narrowest])).map(describe).filter {
      $0 != plan
    }
    return plan
  }

  func explain(selecting field: RecordField) -> RecordQueryPlan {
    let plan: CountedPlan = indexedPosition(of: field).flatMap(query.plan(groupedBy:)) ?? query.narrowest
    return describe(plan, sorts: false, decodes: search.schema.position(of: field) == SortField.unindexed)
  }

  private func describe(_ counted: CountedPlan, sorts: Bool, decodes: Bool) -> RecordQueryPlan {
    let (plan, layout): (Plan, DocumentLayout) = (counted.plan, search.schema.layout)
    let checked: [Int] = Set(plan.rest.flatMap(\.fields)).sorted()
    return RecordQueryPlan(
      indexes: plan.indexNames(layout), entries: counted.count, scans: query.scans && !(plan.isExact && !sorts),
      filters: checked.contains(SortField.unindexed), sorts: sorts, ranges: plan.sources.count,
      intersections: checked.filter { $0 != SortField.unindexed }.map {
        $0 == SortField.id ? "id" : layout.fields[$0].name
      },
      decodes: decodes)
  }
}
