internal import TernEngine
internal import TernQueryLanguage

/// FT.EXPLAIN: how a query is understood, as indented lines.
struct QueryOutline {
  /// nil if words are not stemmed.
  private var language: Language?
  private var lines: [String] = []
  private var depth: Int = 0

  /// - Parameter asLines: for FT.EXPLAINCLI
  @_optimize(none)
  static func answer(_ call: Call, _ state: SearchState, asLines: Bool) throws(CommandError) {
    let (request, index): (QueryRequest, SearchIndex?) = (
      try SearchRequest(call, state).request, SearchIndex.find(call[1].buffer, in: call.engine.derived.followers)?.index
    )
    guard let index else { throw QueryRequest.noIndex(call[1].buffer) }
    try index.definition.authorize(call.readableKeys)
    let query: Query = try request.query(for: index)
    var outline: QueryOutline = QueryOutline(
      language: request.options.stems ? request.options.language ?? index.definition.language : nil)
    outline.add(query.root, scope: "")
    if let clause: VectorClause = query.nearest { outline.lines.append(describe(clause)) }
    guard asLines else { return call.reply.bulk(outline.lines.map { $0 + "\n" }.joined()) }
    call.reply.array(outline.lines.count)
    for line in outline.lines { call.reply.name(Array(line.utf8)) }
  }

  private init(language: Language?) { self.language = language }

  private static func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

  private mutating func line(_ text: String) { lines.append(String(repeating: "  ", count: depth) + text) }

  @_optimize(none)
  private mutating func block(_ title: String, _ content: [String] = [], _ nodes: [QueryNode] = [], scope: String = "")
  {
    line(title + " {")
    depth += 1
    for text in content { line(text) }
    for node in nodes { add(node, scope: scope) }
    depth -= 1
    line("}")
  }

  @_optimize(none)
  private mutating func add(_ node: QueryNode, scope outer: String) {
    let scope: String = node.fields.map { "@" + $0.map(Self.text).joined(separator: "|") + ":" } ?? outer
    switch node.kind {
    case .all(let nodes): block(scope + "INTERSECT", [], nodes, scope: scope)
    case .any(let nodes): block(scope + "UNION", [], nodes, scope: scope)
    case .not(let part):
      let stemmed: Language? = language.take()
      block("NOT", [], [part], scope: scope)
      language = stemmed
    case .optional(let part): block("OPTIONAL", [], [part], scope: scope)
    default: addLeaf(node.kind, scope: scope)
    }
  }

  @_optimize(none)
  private mutating func addLeaf(_ kind: QueryNode.Kind, scope: String) {
    switch kind {
    case .word(.exact(let word)) where language != nil:
      let stem: [UInt8] = word.withUnsafeBytes { language?.stem($0) } ?? word
      let forms: [String] =
        [Self.text(word), "+\(Self.text(stem))(expanded)"] + (stem == word ? [] : ["\(Self.text(stem))(expanded)"])
      block(scope + "UNION", forms.map { scope + $0 })
    case .word(let pattern): line(scope + Self.describe(pattern))
    case .phrase(let words): block(scope + "EXACT", words.map { scope + Self.text($0) })
    case .tags(let field, let patterns): block("TAG:@" + Self.text(field), patterns.map(Self.describe))
    case .range(let field, let range): line("NUMERIC {\(range.lower) <= @\(Self.text(field)) <= \(range.upper)}")
    case .circle(let field, let longitude, let latitude, let meters):
      line("GEO \(Self.text(field)):{\(longitude),\(latitude) --> \(meters) m}")
    case .vectorRange(let clause): line(Self.describe(clause))
    case .missing(let field): line("ISMISSING{\(Self.text(field))}")
    case .everything: line("<WILDCARD>")
    default: line("<empty>")
    }
  }

  @_optimize(none)
  private static func describe(_ pattern: TermPattern) -> String {
    switch pattern {
    case .exact(let word): text(word)
    case .prefix(let word): "PREFIX{\(text(word))*}"
    case .suffix(let word): "SUFFIX{*\(text(word))}"
    case .infix(let word): "INFIX{*\(text(word))*}"
    case .wildcard(let word): "WILDCARD{\(text(word))}"
    case .fuzzy(let word, _): "FUZZY{\(text(word))}"
    }
  }

  @_optimize(none)
  private static func describe(_ clause: VectorClause) -> String {
    switch clause.limit {
    case .count(let count): "VECTOR {K=\(count) nearest vectors in @\(text(clause.field))}"
    case .radius(let radius): "VECTOR {vectors within \(radius) in @\(text(clause.field))}"
    }
  }
}
