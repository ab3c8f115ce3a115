internal import TernEngine
internal import TernQueryLanguage
internal import TernVectors

/// The inverse of `DefinitionParser`.
extension IndexDefinition {
  /// The arguments of FT.CREATE after the name.
  @_optimize(none)
  func arguments() -> [[UInt8]] {
    var words: [[UInt8]] = Array(texts: "ON", isOfDocuments ? "JSON" : "HASH", "PREFIX", prefixes.count) + prefixes
    if let filter { words += Array(texts: "FILTER") + [filter.text] }
    if let languageField { words += Array(texts: "LANGUAGE_FIELD") + [languageField] }
    if let scoreField { words += Array(texts: "SCORE_FIELD") + [scoreField] }
    if let stopWords { words += Array(texts: "STOPWORDS", stopWords.words.count) + stopWords.words }
    words += Array(texts: "LANGUAGE", language.name, "SCORE", score)
    for (hint, name) in Hints.names where hints.contains(hint) { words += Array(texts: name) }
    words += Array(texts: "SCHEMA")
    for field in fields { words += field.arguments() }
    return words
  }
}

extension IndexField {
  @_optimize(none)
  fileprivate func arguments() -> [[UInt8]] {
    var words: [[UInt8]] = [identifier] + Array(texts: "AS") + [name] + Array(texts: typeName)
    switch kind {
    case .text(let weight): words += Array(texts: "WEIGHT", weight)
    case .tags(let separator, let isCaseSensitive):
      if let separator { words += Array(texts: "SEPARATOR") + [[separator]] }
      if isCaseSensitive { words += Array(texts: "CASESENSITIVE") }
    case .vector(let layout): words += layout.arguments()
    case .number, .geo: break
    }
    return words + options.arguments()
  }
}

extension IndexField.Options {
  @_optimize(none)
  func arguments() -> [[UInt8]] {
    // Those of a type must come first.
    let order: [Self] = [.noStem, .suffixTrie, .indexEmpty, .indexMissing, .sortable, .unnormalized, .noIndex]
    return order.filter(contains).flatMap { option in Self.names.filter { $0.0 == option }.map { Array("\($0.1)".utf8) }
    }
  }
}

extension VectorLayout {
  var elementName: StaticString { Self.elementNames[Int(element.rawValue)] }
  var metricName: StaticString { Self.metricNames[Int(metric.rawValue)] }

  @_optimize(none)
  func arguments() -> [[UInt8]] {
    let common: [[UInt8]] = Array(texts: "TYPE", elementName, "DIM", dimension, "DISTANCE_METRIC", metricName)
    guard let graph else { return Array(texts: "FLAT", 6) + common }
    return Array(texts: "HNSW", 12) + common
      + Array(
        texts: "M", graph.links, "EF_CONSTRUCTION", graph.constructionCandidates, "EF_RUNTIME", graph.searchCandidates)
  }
}

extension [[UInt8]] {
  @inline(never)
  init(texts: any CustomStringConvertible...) { self = texts.map { [UInt8]($0.description.utf8) } }
}
