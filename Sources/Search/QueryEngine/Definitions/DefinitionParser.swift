internal import TernDocuments
internal import TernEngine
internal import TernQueryLanguage
internal import TernVectors

/// Reads the arguments of FT.CREATE and FT.ALTER.
struct DefinitionParser {
  var reader: ArgumentReader
  /// A primary or a file has accepted the definition already. Options that Tern lacks are left out then, as an index
  /// without them is better than none.
  let isLenient: Bool
  /// The options that were left out.
  private(set) var omitted: [String] = []
  private(set) var skipsInitialScan: Bool = false

  init(_ reader: ArgumentReader, isLenient: Bool) { (self.reader, self.isLenient) = (reader, isLenient) }

  @_optimize(none)
  mutating func definition(named name: [UInt8]) throws(CommandError) -> IndexDefinition {
    var index: IndexDefinition = IndexDefinition(name: name, source: .hashes, prefixes: [], fields: [])
    while !reader.take("SCHEMA") {
      guard let next: UnsafeRawBufferPointer = reader.next else { throw CommandError("No schema found") }
      if reader.take("ON") {
        if reader.take("JSON") {
          index.source = .documents
        } else if !reader.take("HASH") {
          throw CommandError("Invalid rule type: \(printable(try reader.view(for: "ON")))")
        }
      } else if reader.take("PREFIX") {
        index.prefixes = try reader.list(for: "PREFIX")
      } else if reader.take("FILTER") {
        let text: UnsafeRawBufferPointer = try reader.view(for: "FILTER")
        index.filter = (Array(text), try Expression(parsing: text))
      } else if reader.take("LANGUAGE") {
        index.language = try reader.language()
      } else if reader.take("LANGUAGE_FIELD") {
        index.languageField = try reader.bytes(for: "LANGUAGE_FIELD")
      } else if reader.take("SCORE") {
        index.score = try reader.number(for: "SCORE")
        guard (0...1).contains(index.score) else { throw CommandError("Invalid score: it must be between 0 and 1") }
      } else if reader.take("SCORE_FIELD") {
        index.scoreField = try reader.bytes(for: "SCORE_FIELD")
      } else if reader.take("STOPWORDS") {
        index.stopWords = StopWords(try reader.list(for: "STOPWORDS"))
      } else if reader.take("SKIPINITIALSCAN") {
        skipsInitialScan = true
      } else if let hint: Int = reader.take(anyOf: IndexDefinition.Hints.names.map(\.1)) {
        index.hints.insert(IndexDefinition.Hints.names[hint].0)
      } else if reader.take(anyOf: ["TEMPORARY", "PAYLOAD_FIELD"]) != nil {
        _ = try reader.view(for: "FT.CREATE")
        try omit(printable(next).uppercased())
      } else if !reader.take("ASYNC") {
        throw CommandError("Unknown argument `\(printable(next))`")
      }
    }
    if index.hints.contains(.noOffsets) { index.hints.insert(.noHighlights) }
    if index.prefixes.isEmpty { index.prefixes = [[]] }
    guard index.prefixes.count <= 1024 else { throw CommandError("An index has at most 1024 prefixes") }
    try addFields(to: &index, skipsKnown: false)
    if !isLenient { try Self.requireLanguages(of: index) }
    return index
  }

  private static func requireLanguages(of index: IndexDefinition) throws(CommandError) {
    try index.language.requireStems()
    guard let name: [UInt8] = index.languageField else { return }
    if let problem: String = Language.problemOfField { throw CommandError("ERR \(problem)") }
    guard !index.isOfDocuments || name.first == UInt8(ascii: "$") || index.field(named: name) != nil else {
      throw CommandError(
        "ERR LANGUAGE_FIELD of an index on JSON is a path such as $.language, not '\(printable(name))'")
    }
  }

  @_optimize(none)
  mutating func addFields(to index: inout IndexDefinition, skipsKnown: Bool) throws(CommandError) {
    guard !reader.isAtEnd else { throw CommandError("Fields arguments are missing") }
    while !reader.isAtEnd {
      guard let field: IndexField = try field(isOfDocuments: index.isOfDocuments) else { continue }
      if index.field(named: field.name) == nil {
        index.fields.append(field)
      } else if !skipsKnown {
        throw CommandError("Duplicate field in schema - \(printable(field.name))")
      }
      guard index.fields.count <= IndexDefinition.fieldsMax else {
        throw CommandError("Schema is limited to \(IndexDefinition.fieldsMax) fields")
      }
    }
  }

  /// nil if it is left out.
  @_optimize(none)
  private mutating func field(isOfDocuments: Bool) throws(CommandError) -> IndexField? {
    let identifier: UnsafeRawBufferPointer = try reader.view(for: "SCHEMA")
    let name: [UInt8] = reader.take("AS") ? try reader.bytes(for: "AS") : Array(identifier)
    guard !reader.isAtEnd else { throw CommandError("Field `\(printable(name))` does not have a type") }
    var options: IndexField.Options = []
    let kind: IndexField.Kind?
    switch reader.take(anyOf: ["TEXT", "TAG", "NUMERIC", "GEO", "VECTOR", "GEOSHAPE"]) {
    case 0: kind = try text(&options)
    case 1: kind = try tags(&options, separator: isOfDocuments ? nil : UInt8(ascii: ","))
    case 2: kind = .number
    case 3: kind = .geo
    case 4: kind = .vector(try layout())
    case 5:
      _ = reader.take(anyOf: ["FLAT", "SPHERICAL"])
      try omit("GEOSHAPE")
      kind = nil
    default: throw CommandError("Invalid field type for field `\(printable(name))`")
    }
    while take([.sortable, .unnormalized, .noIndex, .indexMissing], into: &options) {}
    if isOfDocuments, options.contains(.sortable) { options.insert(.unnormalized) }
    if case .number? = kind, options.contains(.sortable) { options.insert(.unnormalized) }
    guard let kind else { return nil }
    return IndexField(
      name, kind, options: options, identifier: Array(identifier), path: isOfDocuments ? try JSONPath(identifier) : nil)
  }

  private mutating func take(_ allowed: IndexField.Options, into options: inout IndexField.Options) -> Bool {
    for (option, name) in IndexField.Options.names where allowed.contains(option) && reader.take(name) {
      options.insert(option)
      return true
    }
    return false
  }

  @_optimize(none)
  private mutating func text(_ options: inout IndexField.Options) throws(CommandError) -> IndexField.Kind {
    var weight: Double = 1
    while true {
      if reader.take("WEIGHT") {
        weight = try reader.number(for: "weight")
        guard (0...1e9).contains(weight) else {
          throw ArgumentReader.bad("weight", "Value is outside acceptable bounds")
        }
      } else if reader.take("PHONETIC") {
        _ = try reader.view(for: "PHONETIC")
        try omit("PHONETIC")
      } else if !take([.noStem, .suffixTrie, .indexEmpty, .indexMissing], into: &options) {
        return .text(weight: weight)
      }
    }
  }

  @_optimize(none)
  private mutating func tags(_ options: inout IndexField.Options, separator: UInt8?) throws(CommandError)
    -> IndexField.Kind
  {
    var (separator, isCaseSensitive): (UInt8?, Bool) = (separator, false)
    while true {
      if reader.take("SEPARATOR") {
        let text: [UInt8] = try reader.bytes(for: "SEPARATOR")
        guard text.count == 1 else {
          throw CommandError("Tag separator must be a single character. Got `\(printable(text))`")
        }
        separator = text == [0] ? nil : text.first
      } else if reader.take("CASESENSITIVE") {
        isCaseSensitive = true
      } else if !take([.suffixTrie, .indexEmpty, .indexMissing], into: &options) {
        return .tags(separator: separator, isCaseSensitive: isCaseSensitive)
      }
    }
  }

  @_optimize(none)
  private mutating func layout() throws(CommandError) -> VectorLayout {
    if reader.take("SVS-VAMANA") { throw .unsupported("SVS-VAMANA") }
    guard let choice: Int = reader.take(anyOf: ["FLAT", "HNSW"]) else {
      throw ArgumentReader.bad("vector similarity algorithm", "Unknown argument")
    }
    let algorithm: String = ["FLAT", "HNSW"][choice]
    let count: Int = try reader.integer(for: "vector similarity number of parameters")
    guard count % 2 == 0 else {
      throw CommandError(
        "Bad number of arguments for vector similarity index: got \(count) but expected even number as algorithm "
          + "parameters (should be submitted as named arguments)")
    }
    func bad(_ name: String, _ reason: String) -> CommandError {
      CommandError("Bad arguments for vector similarity \(algorithm) index \(name): \(reason)")
    }
    func integer(_ name: String, _ range: ClosedRange<Int>) throws(CommandError) -> Int {
      guard let value: Int64 = Decimal.parse(try reader.view(for: "VECTOR")) else {
        throw bad(name, "Could not convert argument to expected type")
      }
      guard range.contains(Int(value)) else { throw bad(name, "Value is outside acceptable bounds") }
      return Int(value)
    }
    var (element, dimension, metric): (VectorLayout.Element?, Int?, VectorLayout.Metric?) = (nil, nil, nil)
    var graph: VectorLayout.Graph = VectorLayout.Graph(links: 16, constructionCandidates: 200, searchCandidates: 10)
    let names: [StaticString] = [
      "TYPE", "DIM", "DISTANCE_METRIC", "INITIAL_CAP", "BLOCK_SIZE", "M", "EF_CONSTRUCTION", "EF_RUNTIME", "EPSILON",
    ]
    for _ in 0..<count / 2 {
      switch reader.take(anyOf: choice == 0 ? Array(names.prefix(5)) : names) {
      case 0:
        element = reader.take(anyOf: VectorLayout.elementNames).flatMap { VectorLayout.Element(rawValue: UInt8($0)) }
        if element == nil { throw bad("type", "Unknown argument") }
      case 1: dimension = try integer("dim", 1...VectorLayout.dimensionMax)
      case 2:
        metric = reader.take(anyOf: VectorLayout.metricNames).flatMap { VectorLayout.Metric(rawValue: UInt8($0)) }
        if metric == nil { throw bad("metric", "Unknown argument") }
      case 3, 4: _ = try integer("capacity", 0...Int.max)
      case 5: graph.links = try integer("m", 2...VectorLayout.linksMax)
      case 6: graph.constructionCandidates = try integer("efConstruction", 1...VectorLayout.candidatesMax)
      case 7: graph.searchCandidates = try integer("efRuntime", 1...VectorLayout.candidatesMax)
      case 8: _ = try reader.number(for: "EPSILON")
      default:
        throw CommandError("Bad arguments for algorithm \(algorithm): \(printable(try reader.view(for: "VECTOR")))")
      }
    }
    guard let element, let dimension, let metric else {
      let missing: String = element == nil ? "TYPE" : dimension == nil ? "DIM" : "DISTANCE_METRIC"
      throw CommandError(
        "Missing mandatory parameter: cannot create \(algorithm) index without specifying \(missing) argument")
    }
    return VectorLayout(element: element, dimension: dimension, metric: metric, graph: choice == 0 ? nil : graph)
  }

  private mutating func omit(_ option: String) throws(CommandError) {
    guard isLenient else { throw .unsupported(option) }
    omitted.append(option)
  }
}

extension CommandError {
  static func unsupported(_ name: String) -> CommandError {
    CommandError("ERR \(name) is not supported by Tern's search")
  }
}

extension ArgumentReader {
  /// The position of the word that was passed.
  mutating func take(anyOf words: [StaticString]) -> Int? { words.firstIndex { take($0) } }

  mutating func language() throws(CommandError) -> Language {
    guard let language: Language = Language(try view(for: "LANGUAGE")) else { throw CommandError("Invalid language") }
    return language
  }

  /// Reads arguments that do not come from a call.
  static func with<Value>(_ words: [[UInt8]], _ body: (ArgumentReader) throws(CommandError) -> Value)
    throws(CommandError) -> Value
  {
    let bytes: UnsafeMutableRawPointer = .allocate(byteCount: words.reduce(1) { $0 + $1.count }, alignment: 1)
    let views: UnsafeMutableBufferPointer<ArgumentView> = .allocate(capacity: words.count)
    defer {
      bytes.deallocate()
      views.deallocate()
    }
    var place: UnsafeMutableRawPointer = bytes
    for (i, word) in words.enumerated() {
      place.copyMemory(from: word, byteCount: word.count)
      views.initializeElement(at: i, to: ArgumentView(place, word.count))
      place += word.count
    }
    return try body(ArgumentReader(UnsafeBufferPointer(views), from: 0))
  }
}
