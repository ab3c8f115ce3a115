public import Tern

/// The value of a `$name` in a query: a text, a number, `Bytes`, or a vector as `[Float]`. It is never read as syntax,
/// so pass what users have typed this way.
public protocol SearchParameter: Sendable {
  /// As it is sent.
  var parameterBytes: Bytes { get }
}

extension SearchParameter where Self: KeyspaceBytes {
  /// The value's own bytes.
  public var parameterBytes: Bytes { Bytes(self) }
}

extension String: SearchParameter {}
extension Int: SearchParameter {}
extension Double: SearchParameter {}
extension Bytes: SearchParameter {}

extension [Float]: SearchParameter {
  /// `FLOAT32`, little-endian.
  public var parameterBytes: Bytes { Bytes(vector: self) }
}

/// Options of `FT.SEARCH`.
public enum FTSEARCH {
  /// `LIMIT offset count`
  public struct Limit: KeyspaceRequestPart, Hashable, Sendable {
    /// The hits to skip.
    public var offset: Int
    /// The hits to return.
    public var count: Int

    /// `LIMIT offset count`
    public init(offset: Int = 0, count: Int) { (self.offset, self.count) = (offset, count) }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(offset, after: "LIMIT").value(count)
    }
  }

  /// The direction of an order.
  public enum Direction: String, Hashable, Sendable {
    /// The least value first.
    case asc = "ASC"
    /// The greatest value first.
    case desc = "DESC"
  }

  /// A field to sort by. A string literal is an ascending one.
  public struct Sortby: ExpressibleByStringLiteral, Hashable, Sendable {
    /// Its name in the schema, or that of a distance.
    public var field: String
    /// The direction.
    public var direction: Direction

    /// `field [ASC | DESC]`
    public init(field: String, direction: Direction = .asc) { (self.field, self.direction) = (field, direction) }
    /// Ascending.
    public init(stringLiteral field: String) { self.init(field: field) }
  }

  /// A value to return: a field of the schema or of the hash, or a path in the document. A string literal keeps its
  /// name.
  public struct Field: ExpressibleByStringLiteral, Hashable, Sendable {
    let words: [String]

    /// `field [AS alias]`
    public init(field: String, alias: String? = nil) { words = [field] + (alias.map { ["AS", $0] } ?? []) }
    /// Without an alias.
    public init(stringLiteral field: String) { self.init(field: field) }
  }

  /// How hits are ranked.
  public struct Scorer: KeyspaceRequestWord, Hashable, Sendable {
    /// As in the command.
    public let rawValue: String

    /// Any scorer by its name.
    public init(rawValue: String) { self.rawValue = rawValue }
    /// `TFIDF`
    public static let tfidf: Scorer = Scorer(rawValue: "TFIDF")
    /// `BM25STD`
    public static let bm25std: Scorer = Scorer(rawValue: "BM25STD")
  }
}

/// Options of `FT.AGGREGATE`. The names of properties may be written with or without `@`; expressions need it.
public enum FTAGGREGATE {
  /// One step of the pipeline. It gets the rows of the step before it.
  public struct Step: Hashable, Sendable {
    let words: [String]

    /// Computes a property: `.apply("@price * 1.2", as: "gross")`.
    public static func apply(_ expression: String, as name: String) -> Step {
      Step(words: ["APPLY", expression, "AS", name])
    }

    /// Keeps the rows for which an expression holds.
    public static func filter(_ expression: String) -> Step { Step(words: ["FILTER", expression]) }

    /// Makes one row of all that have the same values of these properties.
    public static func groupby(_ properties: [String], reduce reducers: [Reducer] = []) -> Step {
      Step(words: ["GROUPBY", "\(properties.count)"] + properties.map(\.asProperty) + reducers.flatMap(\.words))
    }

    /// Sorts the rows, and keeps the first `max`. Without `max` or a later limit, it keeps ten.
    public static func sortby(_ order: [FTSEARCH.Sortby], max: Int? = nil) -> Step {
      let keys: [String] = order.flatMap { [$0.field.asProperty, $0.direction.rawValue] }
      return Step(words: ["SORTBY", "\(keys.count)"] + keys + (max.map { ["MAX", "\($0)"] } ?? []))
    }

    /// Keeps a range of the rows.
    public static func limit(offset: Int = 0, count: Int) -> Step { Step(words: ["LIMIT", "\(offset)", "\(count)"]) }
  }

  /// Computes a property of each group.
  public struct Reducer: Hashable, Sendable {
    let words: [String]

    /// Any reducer by its words: `Reducer("QUANTILE", ["@price", "0.5"], as: "median")`.
    public init(_ function: String, _ arguments: [String], as name: String) {
      words = ["REDUCE", function, "\(arguments.count)"] + arguments + ["AS", name]
    }

    /// The number of rows.
    public static func count(as name: String) -> Reducer { Reducer("COUNT", [], as: name) }
    /// The number of different values.
    public static func countDistinct(_ property: String, as name: String) -> Reducer {
      Reducer("COUNT_DISTINCT", [property.asProperty], as: name)
    }
    /// The sum.
    public static func sum(_ property: String, as name: String) -> Reducer {
      Reducer("SUM", [property.asProperty], as: name)
    }
    /// The least number.
    public static func min(_ property: String, as name: String) -> Reducer {
      Reducer("MIN", [property.asProperty], as: name)
    }
    /// The greatest number.
    public static func max(_ property: String, as name: String) -> Reducer {
      Reducer("MAX", [property.asProperty], as: name)
    }
    /// The mean.
    public static func avg(_ property: String, as name: String) -> Reducer {
      Reducer("AVG", [property.asProperty], as: name)
    }
    /// The different values, as an array.
    public static func tolist(_ property: String, as name: String) -> Reducer {
      Reducer("TOLIST", [property.asProperty], as: name)
    }
  }

  /// Returns the rows in pages: see ``AggregateRows/cursor``.
  public struct Cursor: KeyspaceRequestPart, Hashable, Sendable {
    private let count: Int
    private let maxidle: Duration?

    /// `WITHCURSOR COUNT count [MAXIDLE milliseconds]`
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
