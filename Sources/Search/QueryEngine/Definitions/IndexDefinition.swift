package import TernDocuments
internal import TernEngine
package import TernQueryLanguage
package import TernVectors

/// Which keys an index has, and which of their values.
package struct IndexDefinition: Sendable {
  package enum Source: Sendable {
    case hashes
    case documents
    /// The program declares the index, so it is not stored, and commands do not see it.
    case program(any DocumentReader)
  }

  /// They save memory in Redis, and have no effect here.
  struct Hints: OptionSet {
    let rawValue: UInt64
    static let noOffsets: Self = Self(rawValue: 0x1)
    static let noFields: Self = Self(rawValue: 0x2)
    static let noFrequencies: Self = Self(rawValue: 0x10)
    static let noHighlights: Self = Self(rawValue: 0x40)
    static let manyTextFields: Self = Self(rawValue: 0x80)

    /// In the order of FT.INFO.
    static let names: [(Self, StaticString)] = [
      (.noFrequencies, "NOFREQS"), (.noFields, "NOFIELDS"), (.noOffsets, "NOOFFSETS"), (.noHighlights, "NOHL"),
      (.manyTextFields, "MAXTEXTFIELDS"),
    ]
  }

  static let fieldsMax: Int = 1024

  package let name: [UInt8]
  package var source: Source
  package var prefixes: [[UInt8]]
  package var fields: [IndexField]
  var aliases: [[UInt8]] = []
  var filter: (text: [UInt8], expression: Expression)?
  package var language: Language = .english
  /// Documents can have a language of their own. The reader of a program finds it itself.
  package var languageField: [UInt8]?
  var score: Double = 1
  var scoreField: [UInt8]?
  var hints: Hints = []
  /// nil for the standard ones.
  package var stopWords: StopWords?

  package init(name: [UInt8], source: Source, prefixes: [[UInt8]], fields: [IndexField]) {
    (self.name, self.source, self.prefixes, self.fields) = (name, source, prefixes, fields)
  }

  var isOfDocuments: Bool { if case .documents = source { true } else { false } }

  /// Those that its documents can have.
  var languages: [Language] { languageField == nil ? [language] : Language.all }

  /// An index shows its keys in counts, scores and errors, so every command on it needs the right to read them all.
  func authorize(_ filter: KeyFilter?) throws(CommandError) { try Self.authorize(filter, for: prefixes) }

  static func authorize(_ filter: KeyFilter?, for prefixes: [[UInt8]]) throws(CommandError) {
    guard let filter, !prefixes.allSatisfy(filter.allowsKeys) else { return }
    throw CommandError(
      """
      NOPERM User does not have the required permissions to query the index: it needs to read all keys with its \
      prefixes
      """
    )
  }

  func field(named name: [UInt8]) -> Int? { fields.firstIndex { $0.name == name } }
}

/// One attribute of a schema.
package final class IndexField: Sendable {
  package enum Kind: Sendable {
    case text(weight: Double)
    case tags(separator: UInt8?, isCaseSensitive: Bool)
    case number
    case geo
    case vector(VectorLayout)
  }

  /// The values are those of files.
  package struct Options: OptionSet, Sendable {
    package let rawValue: UInt64
    package init(rawValue: UInt64) { self.rawValue = rawValue }
    static let sortable: Self = Self(rawValue: 1)
    package static let noStem: Self = Self(rawValue: 2)
    static let noIndex: Self = Self(rawValue: 4)
    static let unnormalized: Self = Self(rawValue: 32)
    static let suffixTrie: Self = Self(rawValue: 64)
    static let indexEmpty: Self = Self(rawValue: 256)
    static let indexMissing: Self = Self(rawValue: 512)

    /// In the order of FT.INFO.
    static let names: [(Self, StaticString)] = [
      (.sortable, "SORTABLE"), (.unnormalized, "UNF"), (.noStem, "NOSTEM"), (.noIndex, "NOINDEX"),
      (.suffixTrie, "WITHSUFFIXTRIE"),
      (.indexEmpty, "INDEXEMPTY"), (.indexMissing, "INDEXMISSING"),
    ]
  }

  /// In queries.
  package let name: [UInt8]
  /// The field of a hash, or the text of `path`.
  let identifier: [UInt8]
  let path: JSONPath?
  package let kind: Kind
  let options: Options

  package init(_ name: [UInt8], _ kind: Kind, options: Options = [], identifier: [UInt8]? = nil, path: JSONPath? = nil)
  {
    (self.name, self.identifier, self.path, self.kind, self.options) = (name, identifier ?? name, path, kind, options)
  }

  var typeName: StaticString {
    switch kind {
    case .text: "TEXT"
    case .tags: "TAG"
    case .number: "NUMERIC"
    case .geo: "GEO"
    case .vector: "VECTOR"
    }
  }

  var isNumber: Bool { if case .number = kind { true } else { false } }

  /// Its text is sorted without regard to case.
  var sortsFolded: Bool {
    if case .tags(_, isCaseSensitive: true) = kind { return false }
    return options.contains(.sortable) && !options.contains(.unnormalized)
  }
}

extension VectorLayout {
  /// In the order of their raw values.
  static let elementNames: [StaticString] = ["FLOAT32", "FLOAT64", "BFLOAT16", "FLOAT16", "INT8", "UINT8"]
  static let metricNames: [StaticString] = ["L2", "IP", "COSINE"]
}
