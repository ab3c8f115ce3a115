public import Tern
internal import TernVectors

/// A record that its collection can also find by full-text search and by nearest-vector search.
///
/// ```swift
/// struct Article: SearchableRecord {
///   var id: Int, author: String, title: String, body: String, embedding: [Float]
///   static let indexes = [index(\.author)]
///   static let searchFields = [text(\.title, weight: 3), text(\.body), vector(\.embedding, dimension: 3)]
/// }
/// ```
///
/// `records(_:)` declares the search fields along with the record's other indexes. Each node builds its own search
/// index, which is neither saved to disk nor visible to Redis clients.
public protocol SearchableRecord: Record, _SearchedRecord {
  /// The record's searchable fields; at most 64. Create them with ``text(_:weight:stems:)`` and
  /// ``vector(_:dimension:metric:algorithm:)``. Add a `language` entry if the texts are not in English.
  static var searchFields: [SearchField<Self>] { get }
}

extension SearchableRecord {
  /// Declares a property as a full-text field. Searches ignore case and the accents of Latin and Greek letters, and the
  /// most common English words are not indexed.
  ///
  /// - Parameters:
  ///   - weight: the factor by which the scores of this field's words are multiplied.
  ///   - stems: if true, a word also matches its other grammatical forms: `running` finds `runs`.
  public static func text(_ field: KeyPath<Self, some SearchableText>, weight: Double = 1, stems: Bool = true)
    -> SearchField<Self>
  {
    SearchField(path: field, content: .text(weight: weight, stems: stems) { $0[keyPath: field].searchableTexts })
  }

  /// Declares a property as a vector field. A record in which the property is `nil` or empty has no vector.
  ///
  /// A write from Swift throws `notEncodable` if the vector's length differs from `dimension`, or if a component is not
  /// finite. If such a record is already stored, for example after you change the dimension, it counts as having no
  /// vector.
  ///
  /// - Parameters:
  ///   - dimension: the number of components in each vector, from 1 to 32768.
  ///   - algorithm: by default, a search compares the vectors exactly. With `.hnsw()`, the search is approximate.
  public static func vector(
    _ field: KeyPath<Self, some SearchableVector>, dimension: Int, metric: VectorMetric = .cosine,
    algorithm: VectorAlgorithm = .flat
  ) -> SearchField<Self> {
    let graph: VectorLayout.Graph? = algorithm.graph.map {
      VectorLayout.Graph(links: $0.m, constructionCandidates: $0.efConstruction, searchCandidates: $0.efRuntime)
    }
    let metric: VectorLayout.Metric = metric == .l2 ? .l2 : metric == .ip ? .innerProduct : .cosine
    let layout: VectorLayout = VectorLayout(element: .float32, dimension: dimension, metric: metric, graph: graph)
    return SearchField(path: field, content: .vector(layout) { $0[keyPath: field].searchableVector })
  }

  /// Declares the language of the record's text fields, which is otherwise English. If the language needs libstemmer
  /// and that library is missing, the collection's searches throw `configuration`.
  ///
  /// Words are stemmed after their accents are removed, so a search misses a few word forms. The stop words are English
  /// in every language.
  public static func language(_ language: SearchLanguage) -> SearchField<Self> {
    SearchField(path: \Self.self, content: .language(language))
  }

  /// Declares a property that holds the language of each record. A search interprets its words in each language in
  /// turn.
  public static func language(_ field: KeyPath<Self, SearchLanguage>) -> SearchField<Self> {
    SearchField(path: field, content: .languageField { $0[keyPath: field] })
  }

  /// The schema from which the collection builds its search index. Tern uses this property internally.
  public static var _searchFields: any Sendable { SearchSchema<Self>() }
}

/// A text field, a vector field or a language, as an element of a record type's ``SearchableRecord/searchFields``.
public struct SearchField<Value>: @unchecked Sendable {
  enum Content {
    case text(weight: Double, stems: Bool, (Value) -> [String])
    case vector(VectorLayout, (Value) -> [Float])
    case language(SearchLanguage)
    case languageField((Value) -> SearchLanguage)
  }

  /// Key paths are immutable, and the closures capture nothing else.
  let path: AnyKeyPath
  let content: Content
}

/// A type that a text field can have: `String`, or an optional, an array or a set of strings.
public protocol SearchableText {
  /// The texts whose words are indexed.
  var searchableTexts: [String] { get }
}

/// A type that a vector field can have: `[Float]` or `[Float]?`.
public protocol SearchableVector {
  /// The vector to index; empty if the value has no vector.
  var searchableVector: [Float] { get }
}

extension String: SearchableText {
  /// The texts to index, which consist of this string alone.
  public var searchableTexts: [String] { [self] }
}

extension Optional: SearchableText where Wrapped: SearchableText {
  /// The wrapped value's texts to index; empty if the optional is `nil`.
  public var searchableTexts: [String] { self?.searchableTexts ?? [] }
}

extension Array: SearchableText where Element: SearchableText {
  /// The texts to index from all elements of the array, in order.
  public var searchableTexts: [String] { flatMap(\.searchableTexts) }
}

extension Set: SearchableText where Element: SearchableText {
  /// The texts to index from all elements of the set, sorted.
  public var searchableTexts: [String] { flatMap(\.searchableTexts).sorted() }
}

extension [Float]: SearchableVector {
  /// The vector to index, which is this array.
  public var searchableVector: [Float] { self }
}

extension Optional: SearchableVector where Wrapped: SearchableVector {
  /// The wrapped value's vector; empty if the optional is `nil`.
  public var searchableVector: [Float] { self?.searchableVector ?? [] }
}
