internal import TernDocuments
internal import TernEngine
internal import TernQueryLanguage
internal import TernVectors

/// The definitions of all indexes as RediSearch 2.10 has them in RDB files: `ft_index0`, version 23. The layout was
/// read off its files.
///
/// ```
/// file     count │ index …
/// index    name │ flags │ count │ field … │ HASH or JSON │ count │ prefix … │ FILTER? │ LANGUAGE_FIELD? │
///          SCORE_FIELD? │ PAYLOAD_FIELD? │ score │ language │ own stop words │ synonyms │ TEMPORARY │ count │ alias …
/// field    name │ path? │ type │ options │ position among the sortable fields │ details of the type
/// ```
///
/// Names end with a zero byte. What is optional follows a 1, or is a 0.
enum IndexFile: DefinitionFormat {
  static let id: UInt64 = ModuleID.of("ft_index0", version: 23)

  /// These flags are set unless their hint is given.
  private static let inverted: IndexDefinition.Hints = [.noOffsets, .noFields, .noFrequencies, .noHighlights]
  private static let hasStopWords: UInt64 = 0x8
  private static let hasSynonyms: UInt64 = 0x100
  private static let hasPaths: UInt64 = 0x4000
  private static let hasVectors: UInt64 = 0x8000
  private static let skipsEmpty: UInt64 = 0x80000

  private static func definitions(_ followers: [any KeyFollower]) -> [IndexDefinition] {
    followers.compactMap { SearchIndex.stored($0)?.definition }
  }

  @_optimize(none)
  static func commands(of followers: [any KeyFollower]) -> [[[UInt8]]] {
    var commands: [[[UInt8]]] = []
    for index in definitions(followers) {
      commands.append(Array(texts: "FT._CREATEIFNX") + [index.name] + index.arguments())
      for alias in index.aliases { commands.append(Array(texts: "FT._ALIASADDIFNX") + [alias, index.name]) }
    }
    return commands
  }

  // MARK: writing

  @_optimize(none)
  static func items(of followers: [any KeyFollower]) -> [ValueItem] {
    let indexes: [IndexDefinition] = definitions(followers)
    var items: [ValueItem] = []
    func counts(_ values: Int...) { items += values.map { .unsigned(UInt64(truncatingIfNeeded: $0)) } }
    func string(_ bytes: [UInt8]) { items += [.string(count: bytes.count)] + (bytes.isEmpty ? [] : [.piece(bytes)]) }
    func optional(_ name: [UInt8]?) {
      counts(name == nil ? 0 : 1)
      if let name { string(name + [0]) }
    }
    func names(_ names: [[UInt8]], end: [UInt8] = [0]) {
      counts(names.count)
      for name in names { string(name + end) }
    }
    if !indexes.isEmpty { counts(indexes.count) }
    for index in indexes {
      var flags: UInt64 =
        index.hints.symmetricDifference(inverted).rawValue | (index.stopWords == nil ? 0 : hasStopWords)
      for field in index.fields {
        if field.identifier != field.name { flags |= hasPaths }
        switch field.kind {
        case .text, .tags: if !field.options.contains(.indexEmpty) { flags |= skipsEmpty }
        case .vector: flags |= hasVectors
        case .number, .geo: break
        }
      }
      string(index.name + [0])
      counts(Int(flags), index.fields.count)
      var (sortables, texts): (Int, Int) = (0, 0)
      for field in index.fields {
        string(field.name + [0])
        optional(field.identifier == field.name ? nil : field.identifier)
        let type: Int = 1 << (["TEXT", "NUMERIC", "GEO", "TAG", "VECTOR"].firstIndex(of: "\(field.typeName)") ?? 0)
        counts(type, Int(field.options.rawValue), field.options.contains(.sortable) ? sortables : -1)
        if field.options.contains(.sortable) { sortables += 1 }
        switch field.kind {
        case .text(let weight):
          items += [.unsigned(UInt64(texts)), .double(weight)]
          texts += 1
        case .tags(let separator, let isCaseSensitive):
          counts(isCaseSensitive ? 7 : 6)
          string([separator ?? 0])
        case .vector(let layout):
          if layout.graph == nil { counts(layout.byteCount, 0) } else { counts(layout.byteCount, 2, 1, 0) }
          counts(
            Int(layout.element.rawValue), layout.dimension, Int(layout.metric.rawValue),
            field.path?.isSingular == false ? 1 : 0, 1024)
          if let graph: VectorLayout.Graph = layout.graph {
            counts(graph.links, graph.constructionCandidates, graph.searchCandidates)
          } else {
            counts(1024)
          }
        case .number, .geo: break
        }
      }
      string(Array((index.isOfDocuments ? "JSON" : "HASH").utf8) + [0])
      names(index.prefixes)
      for name in [index.filter?.text, index.languageField, index.scoreField, nil] { optional(name) }
      items += [.double(index.score), .unsigned(UInt64(index.language.number))]
      if let stopWords: StopWords = index.stopWords { names(stopWords.words, end: []) }
      counts(-1000)
      names(index.aliases)
    }
    return items
  }

  // MARK: reading

  /// Makes the arguments of FT.CREATE, so that the same code checks them.
  @_optimize(none)
  static func followers(of items: [ValueItem]) throws(CommandError) -> [any KeyFollower] {
    var input: Input = Input(rest: items[...])
    var indexes: [any KeyFollower] = []
    for _ in 0..<(try input.count()) {
      let (name, flags): ([UInt8], UInt64) = (try input.name(), try input.unsigned())
      var schema: [[UInt8]] = Array(texts: "SCHEMA")
      for _ in 0..<(try input.count()) { schema += try field(&input) }
      var words: [[UInt8]] = Array(texts: "ON") + [try input.name()]
      let prefixes: [[UInt8]] = try input.names()
      words += Array(texts: "PREFIX", prefixes.count) + prefixes
      for option in ["FILTER", "LANGUAGE_FIELD", "SCORE_FIELD", "PAYLOAD_FIELD"] {
        if let value: [UInt8] = try input.optional() { words += Array(texts: option) + [value] }
      }
      words += Array(texts: "SCORE", try input.double(), "LANGUAGE", try input.choice(of: Language.names))
      if flags & hasStopWords != 0 {
        let stopWords: [[UInt8]] = try input.names(haveEnds: false)
        words += Array(texts: "STOPWORDS", stopWords.count) + stopWords
      }
      for _ in 0..<(flags & hasSynonyms == 0 ? 0 : try input.count()) { _ = (try input.name(), try input.names()) }
      _ = try input.unsigned()
      for (hint, option) in IndexDefinition.Hints.names where (flags ^ inverted.rawValue) & hint.rawValue != 0 {
        words += Array(texts: option)
      }
      var omitted: [String] = (flags & hasSynonyms == 0 ? [] : ["synonyms"]) + (flags & 0x200 == 0 ? [] : ["TEMPORARY"])
      var index: IndexDefinition = try ArgumentReader.with(words + schema) { reader throws(CommandError) in
        var parser: DefinitionParser = DefinitionParser(reader, isLenient: true)
        defer { omitted += parser.omitted }
        do throws(CommandError) { return try parser.definition(named: name) } catch {
          throw CommandError("the index '\(printable(name))' is invalid: \(error.line)")
        }
      }
      index.aliases = try input.names()
      indexes.append(SearchIndex(index, omitted: omitted))
    }
    guard input.rest.isEmpty else { throw Input.malformed }
    return indexes
  }

  @_optimize(none)
  private static func field(_ input: inout Input) throws(CommandError) -> [[UInt8]] {
    let name: [UInt8] = try input.name()
    var words: [[UInt8]] = [try input.optional() ?? name] + Array(texts: "AS") + [name]
    let (type, options, _): (UInt64, UInt64, UInt64) = (
      try input.unsigned(), try input.unsigned(), try input.unsigned()
    )
    switch type {
    case 1:
      _ = try input.unsigned()
      words +=
        Array(texts: "TEXT", "WEIGHT", try input.double()) + (options & 8 == 0 ? [] : Array(texts: "PHONETIC", ""))
    case 2, 4: words += Array(texts: type == 2 ? "NUMERIC" : "GEO")
    case 8:
      words +=
        Array(texts: "TAG") + (try input.unsigned() & 1 == 1 ? Array(texts: "CASESENSITIVE") : [])
        + Array(texts: "SEPARATOR") + [
          try input.string()
        ]
    case 16:
      _ = try input.unsigned()
      let isFlat: Bool = try input.unsigned() == 0
      if !isFlat { _ = (try input.unsigned(), try input.unsigned()) }
      words += Array(
        texts: "VECTOR", isFlat ? "FLAT" : "HNSW", isFlat ? 8 : 12, "TYPE",
        try input.choice(of: VectorLayout.elementNames))
      words += Array(
        texts: "DIM", try input.unsigned(), "DISTANCE_METRIC", try input.choice(of: VectorLayout.metricNames))
      _ = (try input.unsigned(), try input.unsigned())
      for option in isFlat ? ["BLOCK_SIZE"] : ["M", "EF_CONSTRUCTION", "EF_RUNTIME"] {
        words += Array(texts: option, try input.unsigned())
      }
    case 32:
      _ = try input.unsigned()
      words += Array(texts: "GEOSHAPE")
    default: throw Input.malformed
    }
    return words + IndexField.Options(rawValue: options).arguments()
  }

  private struct Input {
    static let malformed: CommandError = CommandError("the definitions of the indexes are malformed")

    var rest: ArraySlice<ValueItem>

    mutating func unsigned() throws(CommandError) -> UInt64 {
      switch rest.popFirst() {
      case .unsigned(let value): return value
      case .signed(let value): return UInt64(bitPattern: value)
      default: throw Self.malformed
      }
    }

    /// Of things that follow.
    mutating func count() throws(CommandError) -> Int {
      let count: UInt64 = try unsigned()
      guard count <= rest.count else { throw Self.malformed }
      return Int(count)
    }

    mutating func choice(of names: [any CustomStringConvertible]) throws(CommandError) -> String {
      let number: UInt64 = try unsigned()
      guard number < names.count else { throw Self.malformed }
      return names[Int(number)].description
    }

    mutating func double() throws(CommandError) -> Double {
      guard case .double(let value)? = rest.popFirst() else { throw Self.malformed }
      return value
    }

    mutating func string() throws(CommandError) -> [UInt8] {
      guard case .string(let count)? = rest.popFirst() else { throw Self.malformed }
      var bytes: [UInt8] = []
      while case .piece(let piece)? = rest.first {
        bytes += piece
        rest.removeFirst()
      }
      guard bytes.count == count else { throw Self.malformed }
      return bytes
    }

    mutating func name() throws(CommandError) -> [UInt8] { try string().dropLast() }
    mutating func optional() throws(CommandError) -> [UInt8]? { try unsigned() == 0 ? nil : try name() }

    mutating func names(haveEnds: Bool = true) throws(CommandError) -> [[UInt8]] {
      var names: [[UInt8]] = []
      for _ in 0..<(try count()) { names.append(haveEnds ? try name() : try string()) }
      return names
    }
  }
}
