package import TernEngine

// Parses the filters on tags, numbers and geographic locations.
extension QueryParser {
  /// Begins at the field's token. For a text clause it returns nil, and stops after the colon or at the bar before
  /// another field.
  @inline(never)
  mutating func filter(on field: [UInt8]) throws(CommandError) -> QueryNode? {
    if let (sign, orEqual) = lexer.takeComparison() {
      let value: Double = try number("Bad range")
      let range: NumberRange =
        switch sign {
        case "<": NumberRange(lower: (-.infinity, false), upper: (value, !orEqual))
        case ">": NumberRange(lower: (value, !orEqual), upper: (.infinity, false))
        default: NumberRange(value, value)
        }
      let node: QueryNode = QueryNode(.range(field: field, range))
      return sign == "!" ? QueryNode(.not(node)) : node
    }
    lexer.advance()
    if lexer.token == .bar { return nil }
    try lexer.expect(.colon)
    if lexer.take(.openBrace) { return QueryNode(.tags(field: field, try tags())) }
    guard lexer.take(.openBracket) else { return nil }
    let kind: QueryNode.Kind = try bracketed(field)
    try lexer.expect(.closeBracket)
    return QueryNode(kind)
  }

  private mutating func tags() throws(CommandError) -> [TermPattern] {
    var tags: [TermPattern] = []
    repeat {
      try countTerm()
      tags.append(try tag())
    } while lexer.take(.bar)
    try lexer.expect(.closeBrace)
    // In dialect 1 such a bar continues the list of tags.
    if lexer.isFirstDialect, lexer.token == .bar, lexer.following == .field {
      lexer.advance()
      throw lexer.syntaxError
    }
    return tags
  }

  private mutating func tag() throws(CommandError) -> TermPattern {
    if lexer.token == .quoted {
      defer { lexer.advance() }
      return .exact(lexer.unescaped)
    }
    let first: TermPattern = try pattern()
    guard lexer.isPlainWord || lexer.token == .parameter, case .exact(var words) = first else { return first }
    while lexer.isPlainWord || lexer.token == .parameter {
      words.append(32)
      words += try plainValue()
    }
    return .exact(words)
  }

  private mutating func bracketed(_ field: [UInt8]) throws(CommandError) -> QueryNode.Kind {
    if lexer.token == .word, !isAtInfinity {
      let word: Bytes = lexer.value
      lexer.advance()
      if word.spells("vector_range") { return .vectorRange(try vectorRange(field)) }
      guard word.spells("within") || word.spells("contains") || word.spells("intersects") || word.spells("disjoint")
      else {
        throw lexer.syntaxError
      }
      throw CommandError("\(excerpt(word).uppercased()) is not supported: there are no GEOSHAPE fields")
    }
    let lower: NumberRange.Bound = try bound("Bad lower range")
    if lexer.token == .closeBracket, !lower.isExcluded {
      return .range(field: field, NumberRange(lower.value, lower.value))
    }
    let upper: NumberRange.Bound = try bound("Bad upper range")
    if lexer.token == .closeBracket || lower.isExcluded || upper.isExcluded {
      return .range(field: field, NumberRange(lower: lower, upper: upper))
    }
    let radius: Double = try number("Bad radius")
    let unit: Double? = try plainValue().withUnsafeBytes(QueryNode.Kind.meters)
    return try .checkedCircle(field, lower.value, upper.value, radius, unit)
  }

  private mutating func bound(_ problem: StaticString) throws(CommandError) -> NumberRange.Bound {
    let isExcluded: Bool = lexer.take(.open)
    return (try number(problem), isExcluded)
  }

  private var isAtInfinity: Bool {
    lexer.token == .word && (lexer.value.spells("inf") || lexer.value.spells("infinity"))
  }

  /// - Parameter problem: begins the error for a parameter that is not a number
  mutating func number(_ problem: StaticString) throws(CommandError) -> Double {
    let sign: Double = lexer.take(.minus) ? -1 : 1
    if lexer.token == .parameter {
      let text: [UInt8] = try plainValue()
      guard let value: Double = text.withUnsafeBytes(ArgumentReader.number) else {
        throw CommandError("\(problem): \(excerpt(text))")
      }
      return sign * value
    }
    guard !lexer.hasStar, lexer.token == .number || isAtInfinity,
      let value: Double = lexer.token == .number ? ArgumentReader.number(lexer.value) : .infinity
    else { throw lexer.syntaxError }
    lexer.advance()
    return sign * value
  }
}

extension NumberRange {
  typealias Bound = (value: Double, isExcluded: Bool)

  init(lower: Bound, upper: Bound) {
    // Nothing lies beyond an infinity, and it has no next `Double`.
    if (lower.isExcluded && lower.value == .infinity) || (upper.isExcluded && upper.value == -.infinity) {
      self.init(.infinity, -.infinity)
    } else {
      self.init(
        lower.isExcluded ? lower.value.nextUp : lower.value, upper.isExcluded ? upper.value.nextDown : upper.value)
    }
  }

  /// The arguments of FT.SEARCH's FILTER. A `(` excludes an end.
  package init(lower: UnsafeRawBufferPointer, upper: UnsafeRawBufferPointer) throws(CommandError) {
    self.init(lower: try Self.bound(lower, "lower"), upper: try Self.bound(upper, "upper"))
  }

  private static func bound(_ text: Bytes, _ name: StaticString) throws(CommandError) -> Bound {
    let isExcluded: Bool = text.first?.character == "("
    guard let value: Double = ArgumentReader.number(text.part((isExcluded ? 1 : 0)..<text.count)) else {
      throw CommandError("Bad \(name) range: \(excerpt(text))")
    }
    return (value, isExcluded)
  }
}

extension QueryNode.Kind {
  /// The arguments of FT.SEARCH's GEOFILTER.
  package static func circle(
    field: [UInt8], longitude: UnsafeRawBufferPointer, latitude: UnsafeRawBufferPointer, radius: UnsafeRawBufferPointer,
    unit: UnsafeRawBufferPointer
  ) throws(CommandError) -> Self {
    let number: (Bytes) -> Double = { ArgumentReader.number($0) ?? .nan }
    return try checkedCircle(field, number(longitude), number(latitude), number(radius), meters(unit))
  }

  fileprivate static func meters(_ unit: Bytes) -> Double? {
    unit.spells("m") ? 1 : unit.spells("km") ? 1000 : unit.spells("mi") ? 1609.34 : unit.spells("ft") ? 0.3048 : nil
  }

  fileprivate static func checkedCircle(
    _ field: [UInt8], _ longitude: Double, _ latitude: Double, _ radius: Double, _ unit: Double?
  ) throws(CommandError) -> Self {
    guard let unit else { throw CommandError("Invalid GeoFilter unit") }
    guard abs(longitude) <= 180, abs(latitude) <= 90 else { throw CommandError("Invalid GeoFilter lat/lon") }
    guard radius > 0 else { throw CommandError("Invalid GeoFilter radius") }
    return .circle(field: field, longitude: longitude, latitude: latitude, meters: radius * unit)
  }
}
