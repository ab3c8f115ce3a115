public import Tern

/// Options of `FT.CREATE`.
public enum FTCREATE {
  /// The type of the indexed keys.
  public enum On: String, KeyspaceRequestWord, Hashable, Sendable {
    /// Hashes. A field of the schema names a field of the hash.
    case hash = "HASH"
    /// JSON documents. A field of the schema names a path, and needs an alias for queries.
    case json = "JSON"
  }

  /// A field of the schema: `.text("$.title", as: "title")`.
  public struct Field: KeyspaceRequestPart, Hashable, Sendable {
    private var words: [String]

    private init(_ identifier: String, _ alias: String?, _ type: [String]) {
      words = [identifier] + (alias.map { ["AS", $0] } ?? []) + type
    }

    /// Words.
    ///
    /// - Parameters:
    ///   - weight: multiplies their scores.
    ///   - nostem: only the word itself matches, not its other forms.
    ///   - indexempty: a query can find the empty text.
    public static func text(
      _ identifier: String, as alias: String? = nil, weight: Double = 1, nostem: Bool = false, indexempty: Bool = false
    )
      -> Field
    {
      Field(identifier, alias, ["TEXT", "WEIGHT", "\(weight)"]).with("NOSTEM", if: nostem).with(
        "INDEXEMPTY", if: indexempty)
    }

    /// Values that match as a whole.
    ///
    /// - Parameters:
    ///   - separator: splits a text into tags; by default a comma in hashes, and none in documents.
    ///   - indexempty: a query can find the empty tag.
    public static func tag(
      _ identifier: String, as alias: String? = nil, separator: Character? = nil, casesensitive: Bool = false,
      indexempty: Bool = false
    ) -> Field {
      Field(identifier, alias, ["TAG"] + (separator.map { ["SEPARATOR", String($0)] } ?? []))
        .with("CASESENSITIVE", if: casesensitive).with("INDEXEMPTY", if: indexempty)
    }

    /// Numbers, for ranges.
    public static func numeric(_ identifier: String, as alias: String? = nil) -> Field {
      Field(identifier, alias, ["NUMERIC"])
    }

    /// Places, as `longitude,latitude`.
    public static func geo(_ identifier: String, as alias: String? = nil) -> Field { Field(identifier, alias, ["GEO"]) }

    /// Vectors of `Float`: an array of numbers in a document, and `Bytes(vector:)` in a hash.
    public static func vector(
      _ identifier: String, as alias: String? = nil, dim: Int, distanceMetric: VectorMetric,
      algorithm: VectorAlgorithm = .flat
    ) -> Field {
      var options: [String] = ["TYPE", "FLOAT32", "DIM", "\(dim)", "DISTANCE_METRIC", distanceMetric.rawValue]
      if let graph: VectorAlgorithm.Graph = algorithm.graph {
        options += [
          "M", "\(graph.m)", "EF_CONSTRUCTION", "\(graph.efConstruction)", "EF_RUNTIME", "\(graph.efRuntime)",
        ]
      }
      return Field(
        identifier, alias, ["VECTOR", algorithm.graph == nil ? "FLAT" : "HNSW", "\(options.count)"] + options)
    }

    /// The same field with `SORTABLE`: aggregations have it without `load`, and its text sorts without regard to case.
    public var sortable: Field { with("SORTABLE") }

    /// The same field with `INDEXMISSING`: `ismissing(@name)` finds the documents that lack it.
    public var indexmissing: Field { with("INDEXMISSING") }

    private func with(_ word: String, if isPresent: Bool = true) -> Field {
      var field: Field = self
      // Redis wants it before SORTABLE.
      if isPresent { field.words.insert(word, at: words.count - (words.last == "SORTABLE" ? 1 : 0)) }
      return field
    }

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.values(words) }
  }
}
