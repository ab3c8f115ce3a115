public import Tern
internal import TernVectors

/// A record whose collection also finds it by words and by nearest vectors.
///
/// ```swift
/// struct Article: SearchableRecord {
///   var id: Int, author: String, title: String, body: String, embedding: [Float]
///   static let indexes = [index(\.author)]
///   static let searchFields = [text(\.title, weight: 3), text(\.body), vector(\.embedding, dimension: 3)]
/// }
/// ```
///
/// `collection(_:)` declares the fields along with the other indexes. Each node builds its own index, which is neither
/// saved nor visible to Redis clients.
public protocol SearchableRecord: Record, _SearchedRecord {
  /// The fields, made with ``text(_:weight:stems:)`` and ``vector(_:dimension:metric:algorithm:)``; at most 64.
  /// `language` adds the language.
  static var searchFields: [SearchField<Self>] { get }
}

extension SearchableRecord {
  /// A property with words. Case and the accents of Latin and Greek letters do not matter, and the most common English
  /// words are left out.
  ///
  /// - Parameters:
  ///   - weight: multiplies the scores of its words.
  ///   - stems: a word also matches its other forms: `running` finds `runs`.
  public static func text(_ field: KeyPath<Self, some SearchableText>, weight: Double = 1, stems: Bool = true)
    -> SearchField<Self>
  {
    SearchField(path: field, content: .text(weight: weight, stems: stems) { $0[keyPath: field].searchableTexts })
  }

  /// A property with a vector. A record in which it is nil or empty has none.
  ///
  /// A write from Swift throws `notEncodable` if the vector has another length, or numbers that are not finite. If such
  /// a record is stored already, as after a change of the dimension, it counts as having no vector.
  ///
  /// - Parameter dimension: from 1 to 32768.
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

  /// The language of the texts, if it is not English. Without its library, the collection's searches throw
  /// `configuration`.
  ///
  /// Stems are taken without the accents, so a few forms are missed. The stop words stay English.
  public static func language(_ language: SearchLanguage) -> SearchField<Self> {
    SearchField(path: \Self.self, content: .language(language))
  }

  /// A property with the language of each record. A search takes its words to be of each language in turn.
  public static func language(_ field: KeyPath<Self, SearchLanguage>) -> SearchField<Self> {
    SearchField(path: field, content: .languageField { $0[keyPath: field] })
  }

  /// For the collection.
  public static var _searchFields: any Sendable { SearchSchema<Self>() }
}

/// One of a record type's ``SearchableRecord/searchFields``.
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

/// The type of a text field: `String`, or an optional, an array or a set of it.
public protocol SearchableText {
  /// The texts whose words are indexed.
  var searchableTexts: [String] { get }
}

/// The type of a vector field: `[Float]`, or an optional of it.
public protocol SearchableVector {
  /// Empty if there is no vector.
  var searchableVector: [Float] { get }
}

extension String: SearchableText {
  /// The text itself.
  public var searchableTexts: [String] { [self] }
}

extension Optional: SearchableText where Wrapped: SearchableText {
  /// None for nil.
  public var searchableTexts: [String] { self?.searchableTexts ?? [] }
}

extension Array: SearchableText where Element: SearchableText {
  /// Those of all elements.
  public var searchableTexts: [String] { flatMap(\.searchableTexts) }
}

extension Set: SearchableText where Element: SearchableText {
  /// Those of all elements, sorted.
  public var searchableTexts: [String] { flatMap(\.searchableTexts).sorted() }
}

extension [Float]: SearchableVector {
  /// The array itself.
  public var searchableVector: [Float] { self }
}

extension Optional: SearchableVector where Wrapped: SearchableVector {
  /// Empty for nil.
  public var searchableVector: [Float] { self?.searchableVector ?? [] }
}
