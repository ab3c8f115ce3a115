public import Tern

/// The result of `ftSearch`.
public struct SearchResults: Hashable, Sendable {
  /// One key that matches the query, with its score and its returned fields.
  public struct Hit: Hashable, Sendable {
    /// The key of the matching hash or JSON document.
    public let key: Bytes
    /// The hit's relevance score, where higher is better; `nil` unless the search used `withscores`.
    public let score: Double?
    /// The returned values, by name: the fields of the hash, or the whole JSON document under the name `$`, or only the
    /// values that `return` selected. Vector distances are included: `hit.fields["distance"]?.double`.
    public let fields: [String: Reply]

    /// Decodes the hit's JSON document with `JSONValueCoder`.
    ///
    /// - Throws: `notConvertible` if the document cannot be decoded, or if the query did not return it; `newerVersion`
    ///   if a newer version of the program wrote it.
    public func document<Value: Decodable>(as type: Value.Type = Value.self) throws(TernError) -> Value {
      guard let text: Bytes = fields["$"]?.bytes else {
        throw TernError(
          .notConvertible,
          "the hit for '\(key)' has no JSON document: the index is of hashes, or the query leaves it out")
      }
      do { return try JSONValueCoder().decode(type, from: text.array) } catch {
        throw TernError(reading: type, at: key, error)
      }
    }
  }

  /// The total number of matching keys, including matches beyond the query's limit.
  public let total: Int
  /// The returned matches, in the order that the query specified.
  public let hits: [Hit]
}

/// The result of `ftAggregate`, or one page of that result if the query uses a cursor.
public struct AggregateRows: Hashable, Sendable {
  /// The properties of each row, by their names: `row["count"]?.integer`.
  public let rows: [[String: Reply]]
  /// The `cursorId` to pass to `ftCursorRead` for the next page; `nil` if there are no more pages. A cursor exists only
  /// on the node that opened it, and is lost in a failover.
  public let cursor: Int?
}

/// The definition and statistics of an index, as `ftInfo` returns them.
public struct SearchIndexInfo: Hashable, Sendable {
  /// One field of the index's schema.
  public struct Attribute: Hashable, Sendable {
    /// The name of the indexed hash field, or the indexed path in a JSON document.
    public let identifier: String
    /// The name by which queries refer to the field.
    public let name: String
    /// The field's type: `TEXT`, `TAG`, `NUMERIC`, `GEO` or `VECTOR`.
    public let type: String
  }

  /// The index's own name, even if `ftInfo` was called with an alias.
  public let name: String
  /// Whether the index covers hashes or JSON documents.
  public let on: FTCREATE.On
  /// The prefixes of the keys that the index covers.
  public let prefixes: [Bytes]
  /// The fields of the index's schema.
  public let attributes: [Attribute]
  /// The number of keys in the index.
  public let documentCount: Int
  /// The fraction of the keys that the index's build has scanned, from 0 to 1; `nil` once the build is complete.
  public let progress: Double?
  /// The number of times that this node failed to index a key.
  public let failureCount: Int
  /// The reason why indexing a key last failed; `nil` if it has never failed.
  public let lastFailure: String?
  /// The complete reply of `FT.INFO`, in which you can look up any other statistic by name.
  public let reply: Reply
}

/// Replies are RESP3, but a proxy may use RESP2. `call` is the typed command, for the error's text.
extension Reply {
  private func asProperties(_ call: StaticString) throws(TernError) -> [String: Reply] {
    let words: [Reply] = try asArray(call)
    var properties: [String: Reply] = [:]
    for i in stride(from: 1, to: words.count, by: 2) { properties[String(try words[i - 1].asBytes(call))] = words[i] }
    return properties
  }

  func asSearchResults(hasScores: Bool, hasContent: Bool, _ call: StaticString = #function) throws(TernError)
    -> SearchResults
  {
    func hit(_ key: Reply, _ score: Reply, _ content: Reply) throws(TernError) -> SearchResults.Hit {
      SearchResults.Hit(
        key: try key.asBytes(call), score: try score.asOptionalDouble(call), fields: try content.asProperties(call))
    }
    guard case .array(let words) = self else {
      let hits: [SearchResults.Hit] = try self["results"].list(call) { (one) throws(TernError) in
        try hit(one["id"], one["score"], one["extra_attributes"])
      }
      return SearchResults(total: try field("total_results", call).asInteger(call), hits: hits)
    }
    let size: Int = 1 + (hasScores ? 1 : 0) + (hasContent ? 1 : 0)
    var hits: [SearchResults.Hit] = []
    for last in stride(from: size, to: words.count, by: size) {
      hits.append(
        try hit(words[last - size + 1], hasScores ? words[last - size + 2] : .null, hasContent ? words[last] : .null))
    }
    return SearchResults(total: try self[0].asInteger(call), hits: hits)
  }

  func asAggregateRows(hasCursor: Bool, _ call: StaticString = #function) throws(TernError) -> AggregateRows {
    let (page, cursor): (Reply, Int) = hasCursor ? (self[0], try self[1].asInteger(call)) : (self, 0)
    let rows: [Reply] =
      if case .array(let words) = page { Array(words.dropFirst()) } else {
        try page.field("results", call).asArray(call).map { $0["extra_attributes"] }
      }
    return AggregateRows(
      rows: try Reply.array(rows).list(call) { (row) throws(TernError) in try row.asProperties(call) },
      cursor: cursor == 0 ? nil : cursor)
  }

  func asSearchIndexInfo(_ call: StaticString = #function) throws(TernError) -> SearchIndexInfo {
    func text(_ reply: Reply, _ name: String) throws(TernError) -> String {
      String(try reply.field(name, call).asBytes(call))
    }
    let (definition, failures): (Reply, Int) = (self["index_definition"], self["hash_indexing_failures"].integer ?? 0)
    return SearchIndexInfo(
      name: try text(self, "index_name"), on: try text(definition, "key_type") == "JSON" ? .json : .hash,
      prefixes: try definition["prefixes"].asBytesArray(call),
      attributes: try self["attributes"].list(call) { (one) throws(TernError) in
        SearchIndexInfo.Attribute(
          identifier: try text(one, "identifier"), name: try text(one, "attribute"), type: try text(one, "type"))
      },
      documentCount: try field("num_docs", call).asInteger(call),
      progress: self["indexing"].double == 0 ? nil : self["percent_indexed"].double, failureCount: failures,
      lastFailure: failures == 0 ? nil : self["Index Errors"]["last indexing error"].string, reply: self)
  }
}
