public import Tern

/// The search commands that are written by hand, because the command table does not describe their options.
extension KeyspaceCommand {
  /// Creates an index of hashes or JSON documents (`FT.CREATE`).
  ///
  /// Existing keys are indexed in the background. Without `prefix`, the index covers all keys of the type `on`.
  public static func ftCreate(
    indexName: some KeyspaceBytes, on: FTCREATE.On = .hash, prefix: [Bytes] = [], filter: String? = nil,
    score: Double? = nil,
    language: String? = nil, skipinitialscan: Bool = false, stopwords: [String]? = nil, schema: [FTCREATE.Field]
  ) -> Self where Value == Void {
    let keys: KeyspaceRequest = KeyspaceRequest("FT.CREATE").value(indexName).part(on, after: "ON").counted(
      prefix.isEmpty ? nil : prefix, after: "PREFIX"
    ).part(filter.map { Bytes($0) }, after: "FILTER")
    let options: KeyspaceRequest = keys.part(language.map { Bytes($0) }, after: "LANGUAGE").part(score, after: "SCORE")
      .word(
        "SKIPINITIALSCAN", if: skipinitialscan
      ).counted(stopwords, after: "STOPWORDS")
    return Self(options.word("SCHEMA").parts(schema)) { _ in }
  }

  /// Adds fields to the schema of an existing index (`FT.ALTER`).
  public static func ftAlter(indexName: some KeyspaceBytes, schema: [FTCREATE.Field]) -> Self where Value == Void {
    Self(KeyspaceRequest("FT.ALTER").value(indexName).word("SCHEMA").word("ADD").parts(schema)) { _ in }
  }

  /// Finds the documents that match a query (`FT.SEARCH`). Without `limit`, the result has the first ten matches.
  public static func ftSearch(
    index: some KeyspaceBytes, query: some KeyspaceBytes, dialect: Int = 2, inorder: Bool = false,
    limit: FTSEARCH.Limit? = nil,
    nocontent: Bool = false, params: [String: any SearchParameter] = [:], return fields: [FTSEARCH.Field]? = nil,
    scorer: FTSEARCH.Scorer? = nil, slop: Int? = nil, sortby: FTSEARCH.Sortby? = nil, timeout: Duration? = nil,
    verbatim: Bool = false,
    withscores: Bool = false
  ) -> Self where Value == SearchResults {
    let output: KeyspaceRequest = KeyspaceRequest("FT.SEARCH").value(index).value(query).word(
      "NOCONTENT", if: nocontent
    ).word(
      "WITHSCORES", if: withscores
    ).counted(fields?.flatMap(\.words), after: "RETURN")
    let order: [String] = sortby.map { ["SORTBY", $0.field, $0.direction.rawValue] } ?? []
    let hasContent: Bool = !nocontent && fields?.isEmpty != true
    return Self(
      output.part(scorer, after: "SCORER").values(order).part(limit).queryOptions(
        dialect, inorder, params, slop, timeout, verbatim)
    ) {
      try $0.asSearchResults(hasScores: withscores, hasContent: hasContent)
    }
  }

  /// Groups, computes and sorts values of the documents that match a query (`FT.AGGREGATE`).
  public static func ftAggregate(
    index: some KeyspaceBytes, query: some KeyspaceBytes, dialect: Int = 2, inorder: Bool = false,
    load: [FTSEARCH.Field] = [],
    params: [String: any SearchParameter] = [:], slop: Int? = nil, timeout: Duration? = nil, verbatim: Bool = false,
    addscores: Bool = false, steps: [FTAGGREGATE.Step] = [], withcursor: FTAGGREGATE.Cursor? = nil
  ) -> Self where Value == AggregateRows {
    let request: KeyspaceRequest = KeyspaceRequest("FT.AGGREGATE").value(index).value(query).queryOptions(
      dialect, inorder, params, slop, timeout, verbatim
    ).word("ADDSCORES", if: addscores).part(withcursor)
    let loaded: [String] =
      load == ["*"]
      ? ["LOAD", "*"] : load.isEmpty ? [] : ["LOAD", "\(load.flatMap(\.words).count)"] + load.flatMap(\.words)
    return Self(request.values(loaded).values(steps.flatMap(\.words))) {
      try $0.asAggregateRows(hasCursor: withcursor != nil)
    }
  }
}
