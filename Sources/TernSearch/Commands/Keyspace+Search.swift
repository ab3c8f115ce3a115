public import Tern

extension KeyspaceReading where Self: ~Copyable {
  /// Finds the documents that match a query (`FT.SEARCH`). Without `limit`, the result has the first ten matches.
  ///
  /// Unless it runs on a snapshot, the query holds the node's lock until it finishes. It throws `loading` while the
  /// index is being built.
  public func ftSearch(
    index: some KeyspaceBytes, query: some KeyspaceBytes, dialect: Int = 2, inorder: Bool = false,
    limit: FTSEARCH.Limit? = nil,
    nocontent: Bool = false, params: [String: any SearchParameter] = [:], return fields: [FTSEARCH.Field]? = nil,
    scorer: FTSEARCH.Scorer? = nil, slop: Int? = nil, sortby: FTSEARCH.Sortby? = nil, timeout: Duration? = nil,
    verbatim: Bool = false,
    withscores: Bool = false
  ) throws(TernError) -> SearchResults {
    try run(
      .ftSearch(
        index: index, query: query, dialect: dialect, inorder: inorder, limit: limit, nocontent: nocontent,
        params: params, return: fields,
        scorer: scorer, slop: slop, sortby: sortby, timeout: timeout, verbatim: verbatim, withscores: withscores))
  }

  /// Groups, computes and sorts values of the documents that match a query (`FT.AGGREGATE`).
  ///
  /// Unless it runs on a snapshot, the query holds the node's lock until it finishes. It throws `loading` while the
  /// index is being built.
  public func ftAggregate(
    index: some KeyspaceBytes, query: some KeyspaceBytes, dialect: Int = 2, inorder: Bool = false,
    load: [FTSEARCH.Field] = [],
    params: [String: any SearchParameter] = [:], slop: Int? = nil, timeout: Duration? = nil, verbatim: Bool = false,
    addscores: Bool = false, steps: [FTAGGREGATE.Step] = [], withcursor: FTAGGREGATE.Cursor? = nil
  ) throws(TernError) -> AggregateRows {
    try run(
      .ftAggregate(
        index: index, query: query, dialect: dialect, inorder: inorder, load: load, params: params, slop: slop,
        timeout: timeout,
        verbatim: verbatim, addscores: addscores, steps: steps, withcursor: withcursor))
  }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Creates an index of hashes or JSON documents (`FT.CREATE`).
  ///
  /// Existing keys are indexed in the background. Without `prefix`, the index covers all keys of the type `on`.
  public func ftCreate(
    indexName: some KeyspaceBytes, on: FTCREATE.On = .hash, prefix: [Bytes] = [], filter: String? = nil,
    score: Double? = nil,
    language: String? = nil, skipinitialscan: Bool = false, stopwords: [String]? = nil, schema: [FTCREATE.Field]
  ) throws(TernError) {
    try run(
      .ftCreate(
        indexName: indexName, on: on, prefix: prefix, filter: filter, score: score, language: language,
        skipinitialscan: skipinitialscan,
        stopwords: stopwords, schema: schema))
  }

  /// Adds fields to the schema of an existing index (`FT.ALTER`).
  public func ftAlter(indexName: some KeyspaceBytes, schema: [FTCREATE.Field]) throws(TernError) {
    try run(.ftAlter(indexName: indexName, schema: schema))
  }
}
