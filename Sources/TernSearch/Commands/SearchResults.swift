public import Tern

/// The result of `ftSearch`.
public struct SearchResults: Hashable, Sendable {
  /// A key that matches.
  public struct Hit: Hashable, Sendable {
    /// The key.
    public let key: Bytes
    /// With `withscores`. More is better.
    public let score: Double?
    /// The fields of the hash, or the document as `$`, or those of `return`; also the distances:
    /// `hit.fields["distance"]?.double`.
    public let fields: [String: Reply]

    /// Decodes the JSON document with `JSONValueCoder`.
    ///
    /// - Throws: `notConvertible`, also if the query did not return the document; `newerVersion`.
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

  /// The number of all matches, also beyond the limit.
  public let total: Int
  /// In the order of the query.
  public let hits: [Hit]
}

/// The result of `ftAggregate`, or a page of it.
public struct AggregateRows: Hashable, Sendable {
  /// The properties of each row, by their names: `row["count"]?.integer`.
  public let rows: [[String: Reply]]
  /// The `cursorId` for `ftCursorRead`; nil after the last page. A cursor stays on the node that has opened it, and is
  /// lost in a failover.
  public let cursor: Int?
}

/// The result of `ftInfo`.
public struct SearchIndexInfo: Hashable, Sendable {
  /// A field of the schema.
  public struct Attribute: Hashable, Sendable {
    /// The field of a hash, or the path in a document.
    public let identifier: String
    /// Its name in queries.
    public let name: String
    /// `TEXT`, `TAG`, `NUMERIC`, `GEO` or `VECTOR`.
    public let type: String
  }

  /// The index's own name, also if an alias was asked for.
  public let name: String
  /// The type of its keys.
  public let on: FTCREATE.On
  /// The beginnings of its keys.
  public let prefixes: [Bytes]
  /// The schema.
  public let attributes: [Attribute]
  /// The keys in the index.
  public let documentCount: Int
  /// The share of the keys that the build has visited, from 0 to 1; nil when it is complete.
  public let progress: Double?
  /// How often a key could not be indexed on this node.
  public let failureCount: Int
  /// The reason of the last failure; nil if there was none.
  public let lastFailure: String?
  /// All figures, by the names of `FT.INFO`.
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
