public import Tern

extension TernKeyspace {
  /// Creates an index of hashes or JSON documents (`FT.CREATE`).
  ///
  /// Existing keys are indexed in the background. Without `prefix`, the index covers all keys of the type `on`.
  ///
  /// A document in which a field has a value of the wrong type is left out of the index, and `FT.INFO` counts it.
  /// `FLUSHALL` removes the indexes along with the keys.
  ///
  /// An `HNSW` field links a vector into its graph after the write. Queries find new vectors at once, but are slower
  /// until those vectors are linked. While many vectors are waiting, `FT.INFO` reports the index as `indexing`.
  public func ftCreate(
    indexName: some KeyspaceBytes, on: FTCREATE.On = .hash, prefix: [Bytes] = [], filter: String? = nil,
    score: Double? = nil, language: String? = nil, skipinitialscan: Bool = false, stopwords: [String]? = nil,
    schema: [FTCREATE.Field], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    let command: KeyspaceCommand<Void> = .ftCreate(
      indexName: indexName, on: on, prefix: prefix, filter: filter, score: score, language: language,
      skipinitialscan: skipinitialscan, stopwords: stopwords, schema: schema)
    try await run(command, fileID: fileID, line: line)
  }

  /// Adds fields to the schema of an existing index (`FT.ALTER`).
  public func ftAlter(
    indexName: some KeyspaceBytes, schema: [FTCREATE.Field], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await run(.ftAlter(indexName: indexName, schema: schema), fileID: fileID, line: line)
  }

  /// Finds the documents that match a query (`FT.SEARCH`). Without `limit`, the result has the first ten matches.
  ///
  /// A long query continues on a snapshot, so that it does not block other calls. If the index is still being built,
  /// the call waits for it, up to the keyspace's time limit.
  ///
  /// To use an option for which this method has no parameter, such as `HIGHLIGHT`, send the query with `command`.
  /// Sorting by a `SORTABLE` field ignores case in hashes, but not in JSON documents.
  ///
  /// Results that rank equally are ordered by their keys, shorter keys first, whereas Redis Stack orders them by their
  /// last write. You can therefore fetch the pages of one result from different members, with these exceptions:
  ///
  /// - `HNSW` is approximate, and each node builds its own graph. Use `FLAT` if you need pages, or fetch all neighbors
  ///   with one query.
  /// - Members can differ in the last digits of a distance.
  /// - Members can differ for an index with `SKIPINITIALSCAN`, because a node that rebuilds the index ignores that
  ///   option.
  public func ftSearch(
    index: some KeyspaceBytes, query: some KeyspaceBytes, dialect: Int = 2, inorder: Bool = false,
    limit: FTSEARCH.Limit? = nil, nocontent: Bool = false, params: [String: any SearchParameter] = [:],
    return fields: [FTSEARCH.Field]? = nil, scorer: FTSEARCH.Scorer? = nil, slop: Int? = nil,
    sortby: FTSEARCH.Sortby? = nil, timeout: Duration? = nil, verbatim: Bool = false, withscores: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> SearchResults {
    let command: KeyspaceCommand<SearchResults> = .ftSearch(
      index: index, query: query, dialect: dialect, inorder: inorder, limit: limit, nocontent: nocontent,
      params: params, return: fields, scorer: scorer, slop: slop, sortby: sortby, timeout: timeout, verbatim: verbatim,
      withscores: withscores)
    return try await run(command, fileID: fileID, line: line)
  }

  /// Groups, computes and sorts values of the documents that match a query (`FT.AGGREGATE`).
  ///
  /// A long query continues on a snapshot, so that it does not block other calls. If the index is still being built,
  /// the call waits for it, up to the keyspace's time limit.
  ///
  /// Sorting by a `SORTABLE` or numeric field usually saves reading all matches for the first page. The query still
  /// sorts all matches if `FILTER` or `GROUPBY` precedes `SORTBY`, if `LOAD` replaces the sorted value, or if the field
  /// is a JSON field that is not `SORTABLE`.
  ///
  /// A cursor exists only in the memory of one node. Reading it fails with `Cursor not found` after a restart or a
  /// failover, or if the node has closed the cursor to free memory.
  public func ftAggregate(
    index: some KeyspaceBytes, query: some KeyspaceBytes, dialect: Int = 2, inorder: Bool = false,
    load: [FTSEARCH.Field] = [], params: [String: any SearchParameter] = [:], slop: Int? = nil,
    timeout: Duration? = nil, verbatim: Bool = false, addscores: Bool = false, steps: [FTAGGREGATE.Step] = [],
    withcursor: FTAGGREGATE.Cursor? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> AggregateRows {
    let command: KeyspaceCommand<AggregateRows> = .ftAggregate(
      index: index, query: query, dialect: dialect, inorder: inorder, load: load, params: params, slop: slop,
      timeout: timeout, verbatim: verbatim, addscores: addscores, steps: steps, withcursor: withcursor)
    return try await run(command, fileID: fileID, line: line)
  }
}
