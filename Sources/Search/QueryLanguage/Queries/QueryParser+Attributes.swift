internal import TernEngine

// Vector clauses, and the attributes in `=>{$name: value; …}`.
extension QueryParser {
  /// `[KNN count @field $vector option value …]`
  mutating func nearest() throws(CommandError) -> VectorClause {
    try lexer.expect(.openBracket)
    guard lexer.isPlainWord, lexer.value.spells("knn") else { throw lexer.syntaxError }
    lexer.advance()
    guard lexer.token == .parameter || (lexer.token == .number && lexer.value.allSatisfy(\.isDigit)) else {
      throw lexer.syntaxError
    }
    let text: [UInt8] = try plainValue()
    guard let count: Int = Self.integer(text), count >= 0 else { throw Self.invalid("K", text) }
    var clause: VectorClause = VectorClause(field: try fieldName(), vector: try vector(), limit: .count(count))
    while lexer.isPlainWord {
      let name: Bytes = lexer.value
      lexer.advance()
      guard try Self.set(name, to: try plainValue(), in: &clause) else { throw Self.badOption("Invalid option") }
    }
    try lexer.expect(.closeBracket)
    var node: QueryNode? = QueryNode(.vectorRange(clause))
    try attributes(of: &node)
    if case .vectorRange(let changed)? = node?.kind { clause = changed }
    return clause
  }

  /// After `VECTOR_RANGE`.
  mutating func vectorRange(_ field: [UInt8]) throws(CommandError) -> VectorClause {
    let radius: Double = try number("Bad radius")
    guard radius >= 0 else {
      throw CommandError(
        """
        Error parsing vector similarity query: negative radius (\(excerpt(RowValue.text(of: radius)))) given in a \
        range query
        """
      )
    }
    return VectorClause(field: field, vector: try vector(), limit: .radius(radius))
  }

  private mutating func vector() throws(CommandError) -> [UInt8] {
    guard lexer.token == .parameter else { throw lexer.syntaxError }
    return try plainValue()
  }

  @inline(never)
  mutating func attributes(of node: inout QueryNode?) throws(CommandError) {
    while lexer.token == .arrow, lexer.following == .openBrace {
      lexer.advance()
      lexer.advance()
      while lexer.token == .parameter {
        let name: Bytes = lexer.value
        lexer.advance()
        try lexer.expect(.colon)
        var changed: QueryNode = node ?? QueryNode(.nothing)
        try Self.set(name, to: try plainValue(), in: &changed)
        if node != nil { node = changed }
        guard lexer.take(.semicolon) else { break }
      }
      try lexer.expect(.closeBrace)
    }
  }

  private static func set(_ name: Bytes, to value: [UInt8], in node: inout QueryNode) throws(CommandError) {
    if name.spells("weight") {
      guard let weight: Double = value.withUnsafeBytes(ArgumentReader.number), weight >= 0, weight.isFinite else {
        throw invalid("weight", value)
      }
      node.weight = weight
    } else if name.spells("slop") {
      guard let slop: Int = integer(value), slop >= -1, slop <= Int32.max else { throw invalid("slop", value) }
      node.slop = slop < 0 ? nil : slop
    } else if name.spells("inorder") {
      node.isInOrder = try boolean("inorder", value)
    } else if name.spells("phonetic") {
      if try boolean("phonetic", value) { throw CommandError("$phonetic is not supported") }
    } else if case .vectorRange(var clause) = node.kind, try set(name, to: value, in: &clause) {
      node.kind = .vectorRange(clause)
    } else {
      throw CommandError("Invalid attribute \(excerpt(name))")
    }
  }

  /// Returns false for an unknown option. The size of batches and the share of a shard are checked, but have no effect.
  private static func set(_ name: Bytes, to value: [UInt8], in clause: inout VectorClause) throws(CommandError) -> Bool
  {
    let isRange: Bool = if case .radius = clause.limit { true } else { false }
    if name.spells("as") || name.spells("yield_distance_as") {
      guard clause.distanceName == nil else { throw badOption("Parameter was specified twice") }
      clause.distanceName = value
    } else if name.spells("epsilon") || name.spells("shard_k_ratio") {
      guard let number: Double = value.withUnsafeBytes(ArgumentReader.number), number > 0, number.isFinite else {
        throw badValue
      }
      guard name.spells("epsilon") else { return true }
      guard isRange else { throw badOption("range query attributes were sent for a non-range query") }
      clause.epsilon = number
    } else if name.spells("ef_runtime") || name.spells("batch_size") {
      guard let count: Int = integer(value), count > 0 else { throw badValue }
      if name.spells("ef_runtime") { clause.candidates = count }
    } else if name.spells("hybrid_policy") {
      clause.isExhaustive = value.withUnsafeBytes { $0.spells("adhoc_bf") }
      guard clause.isExhaustive || value.withUnsafeBytes({ $0.spells("batches") }) else {
        throw badOption("invalid hybrid policy was given")
      }
    } else {
      return false
    }
    return true
  }

  private static func integer(_ text: [UInt8]) -> Int? {
    text.withUnsafeBytes { Decimal.parse($0) as Int64? }.map { Int($0) }
  }

  private static func boolean(_ name: StaticString, _ value: [UInt8]) throws(CommandError) -> Bool {
    if value.withUnsafeBytes({ $0.spells("true") || $0.spells("1") }) { return true }
    guard value.withUnsafeBytes({ $0.spells("false") || $0.spells("0") }) else { throw invalid(name, value) }
    return false
  }

  private static var badValue: CommandError { badOption("Invalid value was given") }
  @inline(never) private static func badOption(_ reason: StaticString) -> CommandError {
    CommandError("Error parsing vector similarity parameters: \(reason)")
  }
  @inline(never) private static func invalid(_ name: StaticString, _ value: [UInt8]) -> CommandError {
    CommandError("Invalid value (\(excerpt(value))) for `\(name)`")
  }
}
