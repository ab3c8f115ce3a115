public import Tern

/// The value of a `$name` parameter in a query: a string, a number, `Bytes`, or a vector as `[Float]`. A parameter is
/// never parsed as query syntax, so pass user input as a parameter.
public protocol SearchParameter: Sendable {
  /// The bytes that are sent to the server as the parameter's value.
  var parameterBytes: Bytes { get }
}

extension SearchParameter where Self: KeyspaceBytes {
  /// The bytes that are sent as the parameter's value, which are the value's usual bytes in the keyspace.
  public var parameterBytes: Bytes { Bytes(self) }
}

extension String: SearchParameter {}
extension Int: SearchParameter {}
extension Double: SearchParameter {}
extension Bytes: SearchParameter {}

extension [Float]: SearchParameter {
  /// The vector as it is sent to the server: each component as a little-endian `FLOAT32`.
  public var parameterBytes: Bytes { Bytes(vector: self) }
}

/// Options of `FT.SEARCH`.
public enum FTSEARCH {
  /// The range of hits that a search returns: `LIMIT offset count`.
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The number of hits to skip.
    public var offset: Int
    /// The maximum number of hits to return.
    public var count: Int

    /// Creates a limit that skips `offset` hits, and returns at most `count` hits.
    public init(offset: Int = 0, count: Int) { (self.offset, self.count) = (offset, count) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(offset, after: "LIMIT").value(count)
    }
  }

  /// The direction in which results are sorted.
  public enum Direction: String, Hashable, Sendable {
    /// Ascending order: the smallest value comes first.
    case asc = "ASC"
    /// Descending order: the largest value comes first.
    case desc = "DESC"
  }

  /// A field to sort by, and the direction. A string literal names a field to sort by in ascending order.
  public struct Sortby: ExpressibleByStringLiteral, Hashable, Sendable {
    /// The name of a field in the schema, or the name that the query gives to a vector distance.
    public var field: String
    /// Whether to sort in ascending or descending order.
    public var direction: Direction

    /// Creates a sort order by `field`, which is sent as `field [ASC | DESC]`.
    public init(field: String, direction: Direction = .asc) { (self.field, self.direction) = (field, direction) }
    /// Creates an ascending sort order by the named field.
    public init(stringLiteral field: String) { self.init(field: field) }
  }

  /// A value for a query to return: a field of the schema, a field of the hash, or a path in the JSON document. A
  /// string literal names a value that is returned without an alias.
  public struct Field: ExpressibleByStringLiteral, Hashable, Sendable {
    let words: [String]

    /// Selects `field`, to be returned under the name `alias` if there is one: `field [AS alias]`.
    public init(field: String, alias: String? = nil) { words = [field] + (alias.map { ["AS", $0] } ?? []) }
    /// Selects the named field, to be returned under its own name.
    public init(stringLiteral field: String) { self.init(field: field) }
  }

  /// The scoring function by which a search ranks its hits.
  public struct Scorer: RawRepresentable, KeyspaceRequestWord, Hashable, Sendable {
    /// The scorer's name, as it is sent after `SCORER`.
    public let rawValue: String

    /// Creates a scorer from the name that `FT.SEARCH` accepts after `SCORER`.
    public init(rawValue: String) { self.rawValue = rawValue }
    /// Ranks hits by term frequency and inverse document frequency (`TFIDF`).
    public static let tfidf: Scorer = Scorer(rawValue: "TFIDF")
    /// Ranks hits by the standard BM25 formula (`BM25STD`).
    public static let bm25std: Scorer = Scorer(rawValue: "BM25STD")
  }
}

/// Options of `FT.AGGREGATE`. You may write a property's name with or without a leading `@`, except inside an
/// expression, where the `@` is required.
public enum FTAGGREGATE {
  /// One step of an aggregation pipeline. Each step receives the rows that the previous step produced.
  public struct Step: Hashable, Sendable {
    let words: [String]

    /// A step that computes a new property for each row: `.apply("@price * 1.2", as: "gross")`.
    public static func apply(_ expression: String, as name: String) -> Step {
      Step(words: ["APPLY", expression, "AS", name])
    }

    /// A step that keeps only the rows for which `expression` is true.
    public static func filter(_ expression: String) -> Step { Step(words: ["FILTER", expression]) }

    /// A step that combines all rows with equal values of `properties` into one row. Each reducer adds a computed
    /// property to that row.
    public static func groupby(_ properties: [String], reduce reducers: [Reducer] = []) -> Step {
      Step(words: ["GROUPBY", "\(properties.count)"] + properties.map(\.asProperty) + reducers.flatMap(\.words))
    }

    /// A step that sorts the rows, and keeps the first `max` of them. Without `max` or a later `limit` step, it keeps
    /// ten rows.
    public static func sortby(_ order: [FTSEARCH.Sortby], max: Int? = nil) -> Step {
      let keys: [String] = order.flatMap { [$0.field.asProperty, $0.direction.rawValue] }
      return Step(words: ["SORTBY", "\(keys.count)"] + keys + (max.map { ["MAX", "\($0)"] } ?? []))
    }

    /// A step that skips `offset` rows, and keeps at most `count` rows.
    public static func limit(offset: Int = 0, count: Int) -> Step { Step(words: ["LIMIT", "\(offset)", "\(count)"]) }
  }

  /// A function that computes one property from all rows of a group, in a `groupby` step.
  public struct Reducer: Hashable, Sendable {
    let words: [String]

    /// Creates any reducer from its function name and arguments:
    /// `Reducer("QUANTILE", ["@price", "0.5"], as: "median")`.
    public init(_ function: String, _ arguments: [String], as name: String) {
      words = ["REDUCE", function, "\(arguments.count)"] + arguments + ["AS", name]
    }

    /// A reducer that counts the rows of each group.
    public static func count(as name: String) -> Reducer { Reducer("COUNT", [], as: name) }
    /// A reducer that counts the distinct values of `property` in each group.
    public static func countDistinct(_ property: String, as name: String) -> Reducer {
      Reducer("COUNT_DISTINCT", [property.asProperty], as: name)
    }
    /// A reducer that adds up the values of `property` in each group.
    public static func sum(_ property: String, as name: String) -> Reducer {
      Reducer("SUM", [property.asProperty], as: name)
    }
    /// A reducer that finds the smallest numeric value of `property` in each group.
    public static func min(_ property: String, as name: String) -> Reducer {
      Reducer("MIN", [property.asProperty], as: name)
    }
    /// A reducer that finds the largest numeric value of `property` in each group.
    public static func max(_ property: String, as name: String) -> Reducer {
      Reducer("MAX", [property.asProperty], as: name)
    }
    /// A reducer that computes the mean of `property` in each group.
    public static func avg(_ property: String, as name: String) -> Reducer {
      Reducer("AVG", [property.asProperty], as: name)
    }
    /// A reducer that collects the distinct values of `property` in each group into an array.
    public static func tolist(_ property: String, as name: String) -> Reducer {
      Reducer("TOLIST", [property.asProperty], as: name)
    }
  }

  /// The option that makes an aggregation return its rows in pages. Read the next page with ``AggregateRows/cursor``.
  public struct Cursor: KeyspaceRequestPart, Hashable, Sendable {
    private let count: Int
    private let maxidle: Duration?

    /// Creates the option `WITHCURSOR COUNT count [MAXIDLE milliseconds]`.
    ///
    /// - Parameters:
    ///   - count: the number of rows in each page.
    ///   - maxidle: how long the cursor stays open without being read; `nil` for the server's default.
    public init(count: Int = 1000, maxidle: Duration? = nil) { (self.count, self.maxidle) = (count, maxidle) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.word("WITHCURSOR").value(count, after: "COUNT").milliseconds(maxidle, after: "MAXIDLE")
    }
  }
}

extension String {
  fileprivate var asProperty: String { hasPrefix("@") ? self : "@" + self }
}

extension KeyspaceRequest {
  /// The word, the number of values, and the values; nothing for nil.
  consuming func counted(_ values: [some KeyspaceBytes]?, after word: StaticString) -> KeyspaceRequest {
    guard let values else { return self }
    return value(values.count, after: word).values(values)
  }

  /// At least one, as 0 means no limit.
  consuming func milliseconds(_ duration: Duration?, after word: StaticString) -> KeyspaceRequest {
    part(duration.map { Int(min(max($0, .milliseconds(1)), .milliseconds(Int32.max)) / .milliseconds(1)) }, after: word)
  }

  /// The options that both kinds of query have.
  consuming func queryOptions(
    _ dialect: Int, _ inorder: Bool, _ params: [String: any SearchParameter], _ slop: Int?, _ timeout: Duration?,
    _ verbatim: Bool
  ) -> KeyspaceRequest {
    let pairs: [Bytes] = params.sorted { $0.key < $1.key }.flatMap { [Bytes($0.key), $0.value.parameterBytes] }
    return word("VERBATIM", if: verbatim).word("INORDER", if: inorder).part(slop, after: "SLOP").milliseconds(
      timeout, after: "TIMEOUT"
    )
    .counted(pairs.isEmpty ? nil : pairs, after: "PARAMS").value(dialect, after: "DIALECT")
  }
}
