public import Tern

/// Options of `FT.CREATE`.
public enum FTCREATE {
  /// The type of the keys that an index covers.
  public enum On: String, KeyspaceRequestWord, Hashable, Sendable {
    /// The index covers hashes. Each field of the schema names a field of the hash.
    case hash = "HASH"
    /// The index covers JSON documents. Each field of the schema names a JSON path, and needs an alias by which queries
    /// refer to it.
    case json = "JSON"
  }

  /// A field of an index's schema, for example `.text("$.title", as: "title")`.
  public struct Field: KeyspaceRequestPart, Hashable, Sendable {
    private var words: [String]

    private init(_ identifier: String, _ alias: String?, _ type: [String]) {
      words = [identifier] + (alias.map { ["AS", $0] } ?? []) + type
    }

    /// A full-text field, which queries search by words.
    ///
    /// - Parameters:
    ///   - weight: the factor by which the scores of this field's words are multiplied.
    ///   - nostem: if true, a word matches only itself, and not its other grammatical forms.
    ///   - indexempty: if true, a query can find documents in which this field is an empty string.
    public static func text(
      _ identifier: String, as alias: String? = nil, weight: Double = 1, nostem: Bool = false, indexempty: Bool = false
    )
      -> Field
    {
      Field(identifier, alias, ["TEXT", "WEIGHT", "\(weight)"]).with("NOSTEM", if: nostem).with(
        "INDEXEMPTY", if: indexempty)
    }

    /// A tag field, whose values match only as a whole.
    ///
    /// - Parameters:
    ///   - separator: the character that splits a string into tags. By default, hashes use a comma, and strings in JSON
    ///     documents are not split.
    ///   - indexempty: if true, a query can find documents with an empty tag.
    public static func tag(
      _ identifier: String, as alias: String? = nil, separator: Character? = nil, casesensitive: Bool = false,
      indexempty: Bool = false
    ) -> Field {
      Field(identifier, alias, ["TAG"] + (separator.map { ["SEPARATOR", String($0)] } ?? []))
        .with("CASESENSITIVE", if: casesensitive).with("INDEXEMPTY", if: indexempty)
    }

    /// A numeric field, which queries filter by range.
    public static func numeric(_ identifier: String, as alias: String? = nil) -> Field {
      Field(identifier, alias, ["NUMERIC"])
    }

    /// A field of geographic coordinates, written as `longitude,latitude`.
    public static func geo(_ identifier: String, as alias: String? = nil) -> Field { Field(identifier, alias, ["GEO"]) }

    /// A field of `Float` vectors with `dim` components. In a JSON document the vector is an array of numbers; in a
    /// hash, store it as `Bytes(vector:)`.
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

    /// A copy of this field with the option `SORTABLE`. Aggregations can use a sortable field without `load`, and its
    /// text sorts case-insensitively.
    public var sortable: Field { with("SORTABLE") }

    /// A copy of this field with the option `INDEXMISSING`, which lets the query `ismissing(@name)` find the documents
    /// that lack the field.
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
