package import TernEngine

extension Query {
  package static let bytesMax: Int = 1 << 20
  /// Of parentheses, negations, options and field limits.
  package static let depthMax: Int = 40
  /// Of opening parentheses in a row.
  package static let chainMax: Int = 1024
  /// Clauses, tags and the words of phrases.
  package static let termsMax: Int = 65_536
  /// Of patterns whose matching takes time in proportion to their length.
  package static let patternBytesMax: Int = 1024
  /// Of all uses of parameters together.
  package static let parameterBytesMax: Int = 16 << 20

  /// Dialects above 2 parse as 2.
  package init(
    parsing text: UnsafeRawBufferPointer, dialect: Int, parameters: [(name: [UInt8], value: [UInt8])],
    stopWords: StopWords
  ) throws(CommandError) {
    guard text.count <= Self.bytesMax else { throw QueryParser.tooLarge(Self.bytesMax, "bytes") }
    guard isValidUTF8(text) else { throw CommandError("The query is not valid UTF-8") }
    var parser: QueryParser = QueryParser(QueryLexer(text, isFirstDialect: dialect < 2), parameters, stopWords)
    self = try parser.query()
  }
}

/// Parses by recursive descent. The dialects differ in what binds more tightly:
///
///     query        dialect 1       dialect 2
///     a (b) | c    a ((b) | c)     (a (b)) | c
///     a b | c d    (a b) | (c d)   (a b) | (c d)
///     -a b         -(a b)          (-a) b
///     @f:a b       @f:(a b)        (@f:a) b
///
/// A clause is nil if it consists of stop words only.
struct QueryParser {
  var lexer: QueryLexer
  private let parameters: [(name: [UInt8], value: [UInt8])]
  /// Only for so many parameters that a scan for each would be slow.
  private var parametersByName: [[UInt8]: [UInt8]]?
  private let stopWords: StopWords
  private var depth: Int = 0
  /// The levels that long chains have added to the tree.
  private var chainLevels: Int = 0
  /// A clause that `group` has parsed already, and that comes next.
  private var parsed: QueryNode??
  private var terms: Int = 0
  private var parameterBytes: Int = 0
  /// The clauses outside of parentheses, and whether a field is among them.
  private var outermost: (count: Int, hasField: Bool) = (0, false)

  init(_ lexer: QueryLexer, _ parameters: [(name: [UInt8], value: [UInt8])], _ stopWords: StopWords) {
    (self.lexer, self.parameters, self.stopWords) = (lexer, parameters, stopWords)
    if parameters.count > 16 {
      parametersByName = Dictionary(parameters.map { ($0.name, $0.value) }) { first, _ in first }
    }
  }

  @inline(never) static func tooLarge(_ limit: Int, _ unit: StaticString) -> CommandError {
    CommandError("The query has more than \(limit) \(unit)")
  }

  mutating func query() throws(CommandError) -> Query {
    if lexer.token == .end { return Query(QueryNode(.nothing)) }
    var query: Query = Query(try expression() ?? QueryNode(.nothing))
    if !lexer.isFirstDialect, lexer.take(.arrow) {
      // Without parentheses it is unclear whether all clauses are meant as the filter.
      guard outermost.count == 1 || !outermost.hasField else { throw lexer.syntaxError }
      query.nearest = try nearest()
    }
    try lexer.expect(.end)
    return query
  }

  private mutating func expression() throws(CommandError) -> QueryNode? {
    lexer.isFirstDialect ? try intersection() : try union()
  }

  private var beginsClause: Bool {
    switch lexer.token {
    case .word, .number, .field, .parameter, .quoted, .wildcard, .unclosedQuote, .open, .minus, .tilde, .percent, .star:
      true
    default: false
    }
  }

  /// - Parameter sign: the `-` or `~` of dialect 1 that this is the operand of
  private mutating func intersection(after sign: QueryLexer.Token? = nil) throws(CommandError) -> QueryNode? {
    var children: Children = Children()
    repeat {
      let beginsWithWord: Bool = parsed == nil && lexer.isPlainWord
      let child: QueryNode? = lexer.isFirstDialect ? try union() : try clause()
      if beginsWithWord, case .all(let words)? = child?.kind {
        for word in words { children.append(word) }
      } else {
        children.append(child)
      }
    } while beginsClause && !endsOperand(of: sign)
    return children.node(isUnion: false)
  }

  private func endsOperand(of sign: QueryLexer.Token?) -> Bool {
    sign != nil && (lexer.token == .tilde || (sign == .minus && (lexer.token == .minus || lexer.token == .quoted)))
  }

  /// - Parameter isInField: in dialect 1, `@f:a|b` limits both words, but another field begins a clause of its own
  private mutating func union(isInField: Bool = false) throws(CommandError) -> QueryNode? {
    var children: Children = Children()
    repeat {
      children.append(
        !lexer.isFirstDialect ? try intersection() : parsed == nil && lexer.isPlainWord ? try words() : try clause())
    } while lexer.token == .bar && !(isInField && lexer.following == .field) && lexer.take(.bar)
    return children.node(isUnion: true)
  }

  private mutating func words() throws(CommandError) -> QueryNode? {
    var children: Children = Children()
    while lexer.isPlainWord { children.append(try clause()) }
    return children.node(isUnion: false)
  }

  /// Libraries combine a list of filters as `(((a | b) | c) | d)`. So parentheses that open together are parsed in a
  /// loop, and a long chain of one operator becomes one node.
  @inline(never)
  private mutating func group() throws(CommandError) -> QueryNode? {
    var levels: Int = 0
    while lexer.take(.open) { levels += 1 }
    guard levels <= Query.chainMax else { throw Self.tooLarge(Query.chainMax, "parentheses in a row") }
    let nested: Int = levels <= 8 ? levels - 1 : 0
    depth += nested
    defer { depth -= nested }
    var node: QueryNode? = try expression()
    try lexer.expect(.close)
    for _ in 1..<levels {
      if lexer.token == .arrow { try attributes(of: &node) }
      guard !lexer.take(.close) else { continue }
      parsed = .some(node)
      node = try expression()
      try lexer.expect(.close)
      guard levels > 8, node?.absorbFirstPart() == false else { continue }
      chainLevels += 1
      guard chainLevels <= Query.depthMax else { throw Self.tooLarge(Query.depthMax, "levels of nesting") }
    }
    return node
  }

  private mutating func clause() throws(CommandError) -> QueryNode? {
    if parsed != nil { return parsed.take() ?? nil }
    try countTerm()
    if depth == 0 {
      outermost = (outermost.count + 1, outermost.hasField || lexer.token == .field || lexer.token == .open)
    }
    guard depth <= Query.depthMax else { throw Self.tooLarge(Query.depthMax, "levels of nesting") }
    depth += 1
    defer { depth -= 1 }
    var node: QueryNode?
    let token: QueryLexer.Token = lexer.token
    switch token {
    case .open: node = try group()
    case .minus, .tilde:
      lexer.advance()
      node = lexer.isFirstDialect ? try intersection(after: token) : try clause()
      node = node.map { QueryNode(token == .minus ? .not($0) : .optional($0)) }
    case .field: node = try fieldClause()
    default: node = try leaf()
    }
    if lexer.token == .arrow { try attributes(of: &node) }
    return node
  }

  private mutating func fieldClause() throws(CommandError) -> QueryNode? {
    let field: [UInt8] = lexer.unescaped
    if let filter: QueryNode = try filter(on: field) { return filter }
    var fields: [[UInt8]] = [field]
    while lexer.take(.bar) {
      guard lexer.isPlainWord || lexer.token == .field else { throw lexer.syntaxError }
      guard fields.count < 256 else { throw Self.tooLarge(256, "fields in a clause") }
      fields.append(lexer.unescaped)
      lexer.advance()
      if lexer.token != .bar { try lexer.expect(.colon) }
    }
    if lexer.token == .star { throw lexer.syntaxError }
    var node: QueryNode? = lexer.isFirstDialect ? try union(isInField: true) : try clause()
    if let inner: [[UInt8]] = node?.fields { fields = inner.filter(fields.contains) }
    node?.fields = fields
    return node
  }

  @inline(never)
  private mutating func leaf() throws(CommandError) -> QueryNode? {
    switch lexer.token {
    case .star:
      lexer.advance()
      if beginsClause || (lexer.isFirstDialect && lexer.token == .arrow) { throw lexer.syntaxError }
      return QueryNode(.everything)
    case .quoted:
      var words: [[UInt8]] = []
      var tokenizer: Tokenizer = Tokenizer()
      tokenizer.forEachWord(in: lexer.value) { word, _ in words.append(Array(word)) }
      try countTerm(words.count)
      let kind: QueryNode.Kind = lexer.value.isEmpty ? .phrase([[]]) : words.isEmpty ? .nothing : .phrase(words)
      lexer.advance()
      return QueryNode(kind)
    case .unclosedQuote:
      lexer.advance()
      while lexer.isPlainWord { lexer.advance() }
      throw lexer.syntaxError
    case .percent:
      var distance: Int = 0
      while distance < 3, lexer.take(.percent) { distance += 1 }
      let word: [UInt8] = try checkedPattern(try plainValue())
      for _ in 0..<distance { try lexer.expect(.percent) }
      return QueryNode(.word(.fuzzy(CaseFolding.foldedWord(word), distance: distance)))
    case .word where lexer.value.spells("ismissing") && lexer.following == .open:
      lexer.advance()
      lexer.advance()
      let field: [UInt8] = try fieldName()
      try lexer.expect(.close)
      return QueryNode(.missing(field: field))
    default:
      let isLiteral: Bool = lexer.isPlainWord
      let pattern: TermPattern = try pattern().map(CaseFolding.foldedWord)
      if isLiteral, case .exact(let word) = pattern, isSkipped(word) { return nil }
      return QueryNode(.word(pattern))
    }
  }

  /// Stop words, and the punctuation of ideographs.
  private func isSkipped(_ word: [UInt8]) -> Bool {
    guard let phrases: [[[UInt8]]] = Ideographs.phrases(in: word) else {
      return word.withUnsafeBytes(stopWords.contains)
    }
    return phrases.allSatisfy { $0.count == 1 && $0[0].withUnsafeBytes(stopWords.contains) }
  }

  // MARK: Values

  /// A word or a tag, perhaps with stars; or a wildcard.
  mutating func pattern() throws(CommandError) -> TermPattern {
    if lexer.token == .wildcard {
      let name: Bytes = lexer.value.part(min(1, lexer.value.count)..<lexer.value.count)
      let isParameter: Bool = lexer.value.first?.character == "$" && !name.isEmpty && name.allSatisfy(\.isPartOfWord)
      let pattern: [UInt8] = isParameter ? try parameter(named: name) : Array(lexer.value)
      lexer.advance()
      return .wildcard(try checkedPattern(pattern))
    }
    let stars: (before: Bool, after: Bool) = lexer.stars
    let text: [UInt8] = try value()
    if stars.before { return stars.after ? .infix(try checkedPattern(text)) : .suffix(text) }
    return stars.after ? .prefix(text) : .exact(text)
  }

  private func checkedPattern(_ text: [UInt8]) throws(CommandError) -> [UInt8] {
    guard text.count <= Query.patternBytesMax else { throw Self.tooLarge(Query.patternBytesMax, "bytes in a pattern") }
    return text
  }

  /// A word, a number or a parameter, without stars.
  mutating func plainValue() throws(CommandError) -> [UInt8] {
    if lexer.hasStar { throw lexer.syntaxError }
    return try value()
  }

  private mutating func value() throws(CommandError) -> [UInt8] {
    let isParameter: Bool = lexer.token == .parameter && !lexer.isFirstDialect
    guard isParameter || lexer.token == .word || lexer.token == .number else { throw lexer.syntaxError }
    let value: [UInt8] = isParameter ? try parameter(named: lexer.value) : lexer.unescaped
    lexer.advance()
    return value
  }

  mutating func fieldName() throws(CommandError) -> [UInt8] {
    let name: [UInt8] = lexer.unescaped
    try lexer.expect(.field)
    return name
  }

  private mutating func parameter(named name: Bytes) throws(CommandError) -> [UInt8] {
    let found: [UInt8]? =
      if let parametersByName { parametersByName[Array(name)] } else {
        parameters.first { $0.name.elementsEqual(name) }?.value
      }
    guard let found else { throw CommandError("No such parameter `\(excerpt(name))`") }
    parameterBytes += found.count
    guard parameterBytes <= Query.parameterBytesMax else {
      throw Self.tooLarge(Query.parameterBytesMax, "bytes of parameters")
    }
    return found
  }

  mutating func countTerm(_ count: Int = 1) throws(CommandError) {
    terms += count
    guard terms <= Query.termsMax else { throw Self.tooLarge(Query.termsMax, "terms") }
  }
}

/// The operands of an intersection or a union. A single one needs no array.
private struct Children {
  private var first: QueryNode?
  private var all: [QueryNode] = []

  @inline(never)
  mutating func append(_ node: consuming QueryNode?) {
    guard let node else { return }
    guard let first else {
      self.first = node
      return
    }
    if all.isEmpty {
      all.reserveCapacity(4)
      all.append(first)
    }
    all.append(node)
  }

  func node(isUnion: Bool) -> QueryNode? { all.isEmpty ? first : QueryNode(isUnion ? .any(all) : .all(all)) }
}

extension QueryNode {
  /// Makes `(a | b) | c` into `a | b | c`, and the same for conjunctions. Returns false if it has another form.
  @inline(never)
  fileprivate mutating func absorbFirstPart() -> Bool {
    guard case let parts = kind.parts, let first: QueryNode = parts.first, first.fields == nil, first.weight == 1,
      first.slop == nil,
      first.isInOrder == nil
    else { return false }
    switch (kind, first.kind) {
    case (.all, .all(let inner)): kind = .all(inner + parts.dropFirst())
    case (.any, .any(let inner)): kind = .any(inner + parts.dropFirst())
    default: return false
    }
    return true
  }
}

extension QueryNode.Kind {
  fileprivate var parts: [QueryNode] {
    switch self {
    case .all(let parts), .any(let parts): parts
    default: []
    }
  }
}
