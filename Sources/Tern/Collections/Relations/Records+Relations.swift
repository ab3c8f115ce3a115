internal import TernEngine
internal import TernIndex

/// Reads of several ids, related records and query plans, within a closure.
extension Reader {
  /// Returns the records with these ids, in the order of `ids`, with nil for each record that does not exist.
  ///
  /// - Throws: the errors of ``get(_:id:)``.
  public borrowing func get<Value: Record>(_ type: Value.Type, ids: [Value.ID]) throws -> [Value?] {
    try records(ids, try schema())
  }

  /// Returns up to `size` records that match `query`, starting after `cursor`, each with its related records.
  ///
  /// - Throws: the errors of ``page(_:size:after:)``, for both collections.
  public borrowing func page<Value, Related>(
    _ query: RecordQuery<Value>, size: Int, after cursor: RecordCursor? = nil,
    including relation: RecordRelation<Value, Related>
  ) throws -> RelatedPage<Value, Related> {
    let page: RecordPage<Value> = try page(query, size: size, after: cursor)
    return RelatedPage(page: page, related: try related(to: page, by: relation))
  }

  borrowing func related<Value, Related>(to page: some Collection<Value>, by relation: RecordRelation<Value, Related>)
    throws -> [Related]
  {
    var related: [Related] = []
    for record in page { related.append(try relation.read(record, self)) }
    return related
  }

  /// Returns the plan by which `query` would find its records now. See ``TernSelection/explain(limit:)``.
  ///
  /// - Throws: the errors of ``page(_:size:after:)``; ``TernError/Code/noIndex`` on a Redis Cluster.
  public borrowing func explain<Value>(_ query: RecordQuery<Value>, limit: Int? = nil) throws -> RecordQueryPlan {
    let query: RecordSearch<Value> = try RecordSearch(query, try schema())
    direct.tracker?.note(obstacle: "a Redis Cluster cannot explain a query")
    guard direct.tracker?.purpose != .copies else { throw query.schema.noIndexes }
    return try query.explain(limit: limit ?? .max, in: self)
  }
}

extension Writer {
  /// Returns the records with these ids, in the order of `ids`, with nil for each record that does not exist. See
  /// ``Reader/get(_:ids:)``.
  public borrowing func get<Value: Record>(_ type: Value.Type, ids: [Value.ID]) throws -> [Value?] {
    try reader.get(type, ids: ids)
  }

  /// Returns up to `size` records that match `query`, starting after `cursor`, each with its related records. See
  /// ``Reader/page(_:size:after:including:)``.
  public borrowing func page<Value, Related>(
    _ query: RecordQuery<Value>, size: Int, after cursor: RecordCursor? = nil,
    including relation: RecordRelation<Value, Related>
  ) throws -> RelatedPage<Value, Related> {
    try reader.page(query, size: size, after: cursor, including: relation)
  }

  /// Returns the plan by which `query` would find its records now. See ``Reader/explain(_:limit:)``.
  public borrowing func explain<Value>(_ query: RecordQuery<Value>, limit: Int? = nil) throws -> RecordQueryPlan {
    try reader.explain(query, limit: limit)
  }
}
