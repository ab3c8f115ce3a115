internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// Looks up the fields and the terms of a query. As in Redis Stack, a field that is unknown or of another type matches
/// nothing.
struct MatcherBuilder {
  private let reader: IndexReader
  private let options: QueryOptions
  private let limit: WorkLimit
  /// As in Redis Stack, a negation excludes only the very word.
  private var stems: Bool
  /// Those of the documents.
  private let languages: [Language]
  /// The vector ranges whose distances have names.
  private(set) var distances: [(name: [UInt8], probe: VectorProbe)] = []
  /// Quoted ones, and the words that consist of ideographs.
  private(set) var phrases: [[TermPattern]] = []

  init(_ reader: IndexReader, _ options: QueryOptions, _ limit: WorkLimit) {
    (self.reader, self.options, self.limit) = (reader, options, limit)
    stems = options.stems
    let possible: [Language] = reader.index.definition.languages
    languages = possible.count == 1 ? possible : possible.filter(reader.root.header.pointee.terms.hasWords)
  }

  private var root: SearchRoot { reader.root }
  private var nothing: Matcher { NoMatcher(root, limit) }

  /// - Parameter scope: the text fields that words are looked for in
  mutating func matcher(_ node: QueryNode, scope: [Int]) throws(CommandError) -> Matcher {
    try limit.spend(nanoseconds: 500)
    let matcher: Matcher = try unweighted(node, scope: node.fields.map { narrow(scope, to: $0) } ?? scope)
    matcher.weight *= node.weight
    return matcher
  }

  func narrow(_ scope: [Int], to names: [[UInt8]]) -> [Int] {
    scope.filter { names.contains(reader.index.definition.fields[$0].name) }
  }

  private mutating func unweighted(_ node: QueryNode, scope: [Int]) throws(CommandError) -> Matcher {
    switch node.kind {
    case .all(let nodes), .any(let nodes):
      var parts: [Matcher] = []
      parts.reserveCapacity(nodes.count)
      for part in nodes { parts.append(try matcher(part, scope: scope)) }
      guard case .all = node.kind, !parts.isEmpty else { return AnyMatcher(parts, root, limit) }
      return AllMatcher(
        parts, slop: node.slop ?? options.slop, isInOrder: node.isInOrder ?? options.isInOrder, root, limit)
    case .not(let part):
      let before: Bool = stems
      defer { stems = before }
      stems = false
      return NotMatcher(try matcher(part, scope: scope))
    case .optional(let part): return OptionalMatcher(try matcher(part, scope: scope))
    default: return try leaf(node.kind, scope: scope)
    }
  }

  @inline(never)
  private mutating func leaf(_ kind: QueryNode.Kind, scope: [Int]) throws(CommandError) -> Matcher {
    switch kind {
    case .everything: return Matcher(root, limit)
    case .word(let pattern):
      guard let phrases: [[TermPattern]] = try pattern.splitAtIdeographs() else {
        return try word(pattern, scope: scope, stems: stems)
      }
      var parts: [Matcher] = []
      for words in phrases where words.count > 1 || !words[0].isStopWord(of: reader.index.stopWords) {
        parts.append(try phrase(words, scope: scope, stems: stems))
      }
      return parts.count <= 1 ? parts.first ?? nothing : AllMatcher(parts, slop: nil, isInOrder: false, root, limit)
    case .phrase(let words):
      return try phrase((words.isEmpty ? [[]] : words).map(TermPattern.exact), scope: scope, stems: false)
    case .tags(let name, let patterns): return try tags(patterns, in: name)
    case .range(let name, let range):
      guard let (number, field) = try field(name), field.isNumber, range.lower <= range.upper else { return nothing }
      return RangeMatcher(field: number, ValueKey.of(range.lower)...ValueKey.of(range.upper), root, limit)
    case .circle(let name, let longitude, let latitude, let meters):
      guard let (number, field) = try field(name), case .geo = field.kind, abs(longitude) <= 180, abs(latitude) <= 90,
        meters >= 0
      else {
        return nothing
      }
      return RangeMatcher(field: number, longitude: longitude, latitude: latitude, meters: meters, root, limit)
    case .vectorRange(let clause):
      guard let probe: VectorProbe = try probe(clause) else { return nothing }
      if let name: [UInt8] = clause.distanceName { distances.append((name, probe)) }
      return RadiusMatcher(probe, root, limit)
    case .missing(let name):
      guard let (number, field) = try field(name) else { throw CommandError("Unknown field '\(printable(name))'") }
      guard field.options.contains(.indexMissing) else {
        throw CommandError("'ismissing' requires field '\(printable(name))' to be defined with 'INDEXMISSING'")
      }
      return MissingMatcher(field: number, root, limit)
    case .nothing, .all, .any, .not, .optional: return nothing
    }
  }

  func probe(_ clause: VectorClause) throws(CommandError) -> VectorProbe? {
    if let name: [UInt8] = clause.distanceName {
      guard reader.index.definition.field(named: name) == nil else {
        throw CommandError("Property `\(printable(name))` already exists in schema")
      }
      guard !distances.contains(where: { $0.name == name }) else {
        throw CommandError("Property `\(printable(name))` specified more than once")
      }
    }
    guard let (number, field) = try field(clause.field), case .vector(let layout) = field.kind else { return nil }
    return try VectorProbe(clause, field: number, layout)
  }

  private func field(_ name: [UInt8]) throws(CommandError) -> (number: Int, field: IndexField)? {
    guard let number: Int = reader.index.definition.field(named: name),
      case let field = reader.index.definition.fields[number],
      !field.options.contains(.noIndex)
    else { return nil }
    try options.requireReady(number, in: root)
    return (number, field)
  }

  // MARK: terms

  private static let emptyIsNotIndexed: CommandError = CommandError(
    "Use `INDEXEMPTY` in field creation in order to index and query for empty strings")

  private func tags(_ patterns: [TermPattern], in name: [UInt8]) throws(CommandError) -> Matcher {
    guard let (number, field) = try field(name), case .tags(_, let isCaseSensitive) = field.kind else { return nothing }
    var members: [TermMatcher.Member] = []
    for pattern in patterns {
      if case .exact(let text) = pattern, text.isEmpty, !field.options.contains(.indexEmpty) {
        throw Self.emptyIsNotIndexed
      }
      try expand(
        isCaseSensitive ? pattern : pattern.map(CaseFolding.folded), in: TermTable.space(ofTags: number), into: &members
      )
    }
    return members.isEmpty
      ? nothing : TermMatcher(members, groups: members.count, uses: [], tagField: number, root, limit)
  }

  private mutating func phrase(_ words: [TermPattern], scope: [Int], stems: Bool) throws(CommandError) -> Matcher {
    phrases.append(words)
    var parts: [Matcher] = []
    for pattern in words { parts.append(try word(pattern, scope: scope, stems: stems)) }
    return parts.count <= 1 ? parts.first ?? nothing : AllMatcher(parts, slop: 0, isInOrder: true, root, limit)
  }

  private func word(_ pattern: TermPattern, scope: [Int], stems: Bool) throws(CommandError) -> Matcher {
    guard let last: Int = scope.last else { return nothing }
    try options.requireReady(last, in: root)
    let fields: [IndexField] = reader.index.definition.fields
    try limit.spend(nanoseconds: 10 * fields.count)
    var uses: [TermMatcher.FieldUse] = fields.map { field in
      guard case .text(let weight) = field.kind, !field.options.contains(.noIndex) else {
        return TermMatcher.FieldUse()
      }
      return TermMatcher.FieldUse(isText: true, allowsStems: !field.options.contains(.noStem), weight: weight)
    }
    for number in scope { uses[number].isIncluded = true }
    var members: [TermMatcher.Member] = []
    if case .exact(let text) = pattern {
      if text.isEmpty, !scope.contains(where: { fields[$0].options.contains(.indexEmpty) }) {
        throw Self.emptyIsNotIndexed
      }
      members = try forms(of: text, stems: stems && !text.isEmpty)
    } else {
      for language in languages { try expand(pattern, in: TermTable.space(ofWordsIn: language), into: &members) }
    }
    // Without members, it still has positions: a phrase with an unknown word has no match.
    return TermMatcher(members, groups: members.count, uses: uses, tagField: nil, root, limit)
  }

  /// Up to three groups: the word, its stem, and the other words with that stem.
  private func forms(of word: [UInt8], stems: Bool) throws(CommandError) -> [TermMatcher.Member] {
    var groups: [[UInt32]] = [[], [], []]
    for language in languages {
      try limit.spend(nanoseconds: 300)
      let space: UInt16 = TermTable.space(ofWordsIn: language)
      if let term: UInt32 = reader.term(word, in: space) { groups[0].append(term) }
      guard stems else { continue }
      try language.requireStems()
      let stem: [UInt8] = word.withUnsafeBytes((options.language ?? language).stem)
      if stem != word, let term: UInt32 = reader.term(stem, in: space) { groups[1].append(term) }
      groups[2] += root.header.pointee.terms.words(ofStem: stem, in: language)
    }
    var members: [TermMatcher.Member] = []
    for (kind, terms) in groups.enumerated() {
      let group: Int = members.count
      for term in terms { members.append(TermMatcher.Member(term: term, group: group, isStemmed: kind > 0)) }
    }
    return members
  }

  /// Adds each term that matches, in a group of its own.
  private func expand(_ pattern: TermPattern, in space: UInt16, into members: inout [TermMatcher.Member])
    throws(CommandError)
  {
    func add(_ term: UInt32) { members.append(TermMatcher.Member(term: term, group: members.count, isStemmed: false)) }
    var nanoseconds: Int = 40
    switch pattern {
    case .exact(let text):
      reader.term(text, in: space).map(add)
      return try limit.spend(nanoseconds: 100)
    case .prefix(let text), .suffix(let text), .infix(let text): guard text.count >= options.prefixMin else { return }
    case .wildcard(let text), .fuzzy(let text, _): nanoseconds += 10 * text.count
    }
    root.header.pointee.terms.forEach(beginningWith: pattern.literalPrefix, in: space) { term, text in
      if pattern.matches(text) { add(term) }
      return limit.allows(nanoseconds: nanoseconds * (1 + text.count / 32))
        && members.count <= QueryOptions.expansionsMax
    }
    guard members.count <= QueryOptions.expansionsMax else {
      throw CommandError("The pattern matches more than \(QueryOptions.expansionsMax) terms")
    }
    try limit.spend(nanoseconds: 100 * members.count)
  }
}
