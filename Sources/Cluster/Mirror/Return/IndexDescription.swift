internal import TernEngine

/// Makes the definition of a search index from the reply of FT.INFO, in RESP2 or RESP3. A server has no other way to
/// tell it. The reply lacks the aliases, and an HNSW field's EF_RUNTIME and EPSILON.
enum IndexDescription {
  private static let rules: [(field: String, option: String)] = [
    ("filter", "FILTER"), ("default_language", "LANGUAGE"), ("language_field", "LANGUAGE_FIELD"),
    ("default_score", "SCORE"),
    ("score_field", "SCORE_FIELD"), ("payload_field", "PAYLOAD_FIELD"),
  ]
  private static let vectorOptions: [(field: String, option: String)] = [
    ("data_type", "TYPE"), ("dim", "DIM"), ("distance_metric", "DISTANCE_METRIC"), ("M", "M"),
    ("ef_construction", "EF_CONSTRUCTION"),
  ]
  /// In the order in which FT.CREATE takes them.
  private static let flags: [String] = [
    "NOSTEM", "CASESENSITIVE", "WITHSUFFIXTRIE", "INDEXEMPTY", "INDEXMISSING", "SORTABLE", "UNF", "NOINDEX",
  ]

  /// The arguments of FT.CREATE after the index's name; nil if the reply is not understood.
  static func arguments(_ info: RESPValue) -> [[UInt8]]? {
    guard let definition = info["index_definition"], let type = definition["key_type"]?.bytes,
      let attributes = info["attributes"]?.elements
    else { return nil }
    var words: [[UInt8]] = [word("ON"), type] + list("PREFIX", definition["prefixes"]) + options(rules, in: definition)
    words +=
      (info["index_options"]?.elements ?? []).compactMap(\.bytes) + list("STOPWORDS", info["stopwords_list"]) + [
        word("SCHEMA")
      ]
    for attribute in attributes {
      guard let path = attribute["identifier"]?.bytes, let name = attribute["attribute"]?.bytes,
        let type = attribute["type"]?.bytes
      else { return nil }
      words += [path] + (name == path ? [] : [word("AS"), name]) + [type]
      if let algorithm = attribute["algorithm"]?.bytes {
        let options: [[UInt8]] = options(vectorOptions, in: attribute)
        words += [algorithm, word("\(options.count)")] + options
      }
      words += options([("WEIGHT", "WEIGHT"), ("SEPARATOR", "SEPARATOR")], in: attribute)
      // In RESP2 they follow the names and values.
      let given: [String] = (attribute["flags"]?.elements ?? Array((attribute.elements ?? []).dropFirst(6))).compactMap(
        \.text)
      words += flags.filter(given.contains).map(word)
    }
    return words
  }

  private static func word(_ text: String) -> [UInt8] { Array(text.utf8) }

  private static func list(_ option: String, _ value: RESPValue?) -> [[UInt8]] {
    (value?.elements?.compactMap(\.bytes)).map { [word(option), word("\($0.count)")] + $0 } ?? []
  }

  private static func options(_ known: [(field: String, option: String)], in value: RESPValue) -> [[UInt8]] {
    known.flatMap { field, option -> [[UInt8]] in
      let isNumber: Bool = option == "WEIGHT" || option == "SCORE"
      switch value[field] {
      case .double(let number)?: return [word(option), word("\(number)")]
      case .integer(let number)?: return [word(option), word(isNumber ? "\(Double(number))" : "\(number)")]
      case let other?:
        guard let bytes = other.bytes, !bytes.isEmpty else { return [] }
        // Both protocols must give the same words.
        return [word(option), isNumber ? other.text.flatMap { Double($0) }.map { word("\($0)") } ?? bytes : bytes]
      case nil: return []
      }
    }
  }
}
