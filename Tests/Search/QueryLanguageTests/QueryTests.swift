import TernEngine
import TernQueryLanguage
import TernWire
import TestSupport
import Testing

@Suite struct QueryTests {
  private static let parameters: [String: String] = [
    "v": "A|b} *", "q": "blob", "k": "3", "lo": "-inf", "low": "low", "the": "the",
  ]

  private static func parse(_ text: [UInt8], _ dialect: Int = 2, _ parameters: [String: String] = parameters) throws
    -> Query
  {
    let parameters: [(name: [UInt8], value: [UInt8])] = parameters.map { (bytes($0.key), bytes($0.value)) }
    return try text.withUnsafeBytes {
      try Query(parsing: $0, dialect: dialect, parameters: parameters, stopWords: .standard)
    }
  }

  private static func printed(_ text: String, _ dialect: Int = 2) -> String {
    outcome {
      let query: Query = try parse(bytes(text), dialect)
      return source(query.root) + (query.nearest.map { " => " + source($0) } ?? "")
    }
  }

  private static func escaped(_ text: [UInt8]) -> String {
    string(text).map { $0.isLetter || $0.isNumber ? "\($0)" : "\\\($0)" }.joined()
  }

  private static func source(_ pattern: TermPattern) -> String {
    switch pattern {
    case .exact(let text): text.isEmpty ? "\"\"" : escaped(text)
    case .prefix(let text): escaped(text) + "*"
    case .suffix(let text): "*" + escaped(text)
    case .infix(let text): "*" + escaped(text) + "*"
    case .wildcard(let text): "w'\(string(text))'"
    case .fuzzy(let text, let distance):
      String(repeating: "%", count: distance) + escaped(text) + String(repeating: "%", count: distance)
    }
  }

  private static func source(_ clause: VectorClause) -> String {
    let options: [Any?] = [
      clause.distanceName.map(string), clause.candidates, clause.epsilon, clause.isExhaustive ? "exhaustive" : nil,
    ]
    return "\(clause.limit) \(string(clause.field)) \(string(clause.vector))"
      + options.compactMap { $0.map { " \($0)" } }.joined()
  }

  /// In dialect 2, except for vectors and `nothing`.
  private static func source(_ node: QueryNode) -> String {
    var text: String =
      switch node.kind {
      case .everything: "(*)"
      case .nothing: "nothing"
      case .word(let pattern): source(pattern)
      case .phrase(let words): "\"" + words.map(escaped).joined(separator: " ") + "\""
      case .tags(let field, let tags): "@\(escaped(field)):{\(tags.map(source).joined(separator: "|"))}"
      case .range(let field, let range): "@\(escaped(field)):[\(range.lower) \(range.upper)]"
      case .circle(let field, let longitude, let latitude, let meters):
        "@\(escaped(field)):[\(longitude) \(latitude) \(meters) m]"
      case .vectorRange(let clause): "<\(source(clause))>"
      case .missing(let field): "ismissing(@\(escaped(field)))"
      case .all(let nodes): "(" + nodes.map(source).joined(separator: " ") + ")"
      case .any(let nodes): "(" + nodes.map(source).joined(separator: " | ") + ")"
      case .not(let node): "(-\(source(node)))"
      case .optional(let node): "(~\(source(node)))"
      }
    if let fields: [[UInt8]] = node.fields { text = "@\(fields.map(escaped).joined(separator: "|")):\(text)" }
    if node.weight != 1 { text += "=>{$weight:\(node.weight)}" }
    if let slop: Int = node.slop { text += "=>{$slop:\(slop);$inorder:\(node.isInOrder ?? false)}" }
    return text
  }

  private static let second: [(input: String, expected: String)] = examples(
    #"""
    Sea MÖWE example.org well\-known 3.14  ->  (sea möwe example org well\-known 3\.14)
    x y | z -w ~u | v  ->  ((x y) | (z (-w) (~u)) | v)
    (x y) z  ->  ((x y) z)
    @title|body:open sea  ->  (@title|body:open sea)
    @f|g:(@g|h:x)  ->  @g:x
    @w:(diving -the) | gul*  ->  (@w:diving | gul*)
    @about:(small=>{$weight:3.5} | with | fish) AND @k:{the}  ->  (@about:(small=>{$weight:3.5} | fish) @k:{the})
    @title:(the)  ->  nothing
    @b:(x y) => { $slop: $k; $inorder: true; $phonetic: false; }  ->  @b:(x y)=>{$slop:3;$inorder:true}
    @prefix:("A\.b") "x, the y" @w:""  ->  (@prefix:"a\.b" "x the y" @w:"")
    @w:'' 'x "y' @t:{'a-b'} ann's bo's 'tis  ->  (@w:"" "x y" @t:{a\-b} ann s bo s tis)
    *tic *ate* *\.old w'G?ll*' %%artik%% %$k% $k* $the  ->  (*tic *ate* *\.old w'g?ll*' %%artik%% %3% 3* the)
    @t:{ Shore|north sea|42|-1.5|sh*|*rsh|w'?a'|"a@b\""|""}  ->  @t:{Shore|north\ \#
    sea|42|\-1\.5|sh*|*rsh|w'?a'|a\@b\"|""}
    @t:{$v} $v  ->  (@t:{A\|b\}\ \*} a\|b\}\ \*)
    @n:[(0 +inf] @n:[$lo 1.7e+12] @n:[10] @n:[-.5, -$k]  ->  (@n:[5e-324 inf] @n:[-inf 1700000000000.0] @n:[10.0 \#
    10.0] @n:[-0.5 -3.0])
    @n:[(inf inf]  ->  @n:[inf -inf]
    @n==1 @n != $k @n>=-2 @n<0  ->  (@n:[1.0 1.0] (-@n:[3.0 3.0]) @n:[-2.0 inf] @n:[-inf -5e-324])
    -ismissing(@n) @at:[10.1 -54 $k KM]  ->  ((-ismissing(@n)) @at:[10.1 -54.0 3000.0 m])
    *=>[KNN $k @v $q EF_RUNTIME 20 HYBRID_POLICY ADHOC_BF AS d]  ->  (*) => count(3) v blob d 20 exhaustive
    @p:notes*=>[knn 1 @v $q]=>{$YIELD_DISTANCE_AS: far}  ->  @p:notes* => count(1) v blob far
    @v:[VECTOR_RANGE 0.5 $q]=>{$YIELD_DISTANCE_AS: d; $EPSILON: 0.1} | x  ->  (<radius(0.5) v blob d 0.1> | x)
    @t:{ann@example.org}  ->  -Syntax error at offset 7 near example
    @t:{}  ->  -Syntax error at offset 4 near t
    @n:[a b]  ->  -Syntax error at offset 6 near b
    * @t:{x}  ->  -Syntax error at offset 2 near t
    (@t:{x}  ->  -Syntax error at offset 6 near x
    "open  ->  -Syntax error at offset 1 near open
    *=>[KNN -1 @v $q]  ->  -Syntax error at offset 8 near -1
    @t:{x} @u:{y}=>[KNN 1 @v $q]  ->  -Syntax error at offset 15 near >[
    @n:[$low 1]  ->  -Bad lower range: low
    @t:{$none}  ->  -No such parameter `none`
    @at:[10 54 1 yards]  ->  -Invalid GeoFilter unit
    @at:[10 95 1 km]  ->  -Invalid GeoFilter lat/lon
    @v:[VECTOR_RANGE -1 $q]  ->  -Error parsing vector similarity query: negative radius (-1) given in a range query
    *=>[KNN 1 @v $q SPEED 2]  ->  -Error parsing vector similarity parameters: Invalid option
    @g:[WITHIN $v]  ->  -WITHIN is not supported: there are no GEOSHAPE fields
    x=>{$phonetic:true}  ->  -$phonetic is not supported
    x=>{$weight:-1}  ->  -Invalid value (-1) for `weight`
    """#)

  @Test func `dialect 2 is parsed as Redis Stack does`() {
    for (input, expected) in Self.second { #expect(Self.printed(input) == expected) }
    #expect(Self.printed(" ") == "nothing")
  }

  @Test func `dialect 1 has its own precedences, and no parameters`() {
    let first: String = #"""
      x y | "z" w  ->  (((x y) | "z") w)
      x y @t:{z}  ->  (x y @t:{z})
      -@t:{x} @u:{p}  ->  (-(@t:{x} @u:{p}))
      x -y -z ~w  ->  (x (-y) (-z) (~w))
      @title:open sea @body:x|y  ->  (@title:(open sea) @body:(x | y))
      @f:x | @g:y  ->  (@f:x | @g:y)
      ((-(@n:{Ann})) (@w:{true}))| (@m:{bo}@m:{b})  ->  (((-@n:{Ann}) @w:{true}) | (@m:{bo} @m:{b}))
      @t:{z}|@t:{x} @u:{p}  ->  -Syntax error at offset 7 near t
      @t:{$v}  ->  -Syntax error at offset 4 near v
      *=>[KNN 1 @v $q]  ->  -Syntax error at offset 1 near >[
      """#
    for (input, expected) in examples(first) { #expect(Self.printed(input, 1) == expected) }
  }

  @Test func `limits give errors, and the deepest query fits a small stack`() async {
    for (dialect, open) in [(1, "(y "), (2, "(y "), (1, "@f:"), (1, "-"), (2, "~")] {
      let nested: @Sendable (Int) -> String = { depth in
        let text: String =
          String(repeating: open, count: depth) + "x" + String(repeating: open == "(y " ? ")" : "", count: depth)
        // As in a command. Without optimization, the levels need more than this stack.
        return outcome { try DeepStack.run { try Self.parse(bytes(text), dialect) }.nearest == nil ? "parsed" : "" }
      }
      #expect(await onSmallStack { nested(Query.depthMax) } == "parsed")
      #expect(await onSmallStack { nested(Query.depthMax + 1) } == "-The query has more than 40 levels of nesting")
    }
    #expect(
      Self.printed("@t:{" + String(repeating: "x|", count: Query.termsMax) + "x}")
        == "-The query has more than 65536 terms")
    #expect(Self.printed(String(repeating: "x", count: Query.bytesMax + 1)) == "-The query has more than 1048576 bytes")
    #expect(
      Self.printed("*" + String(repeating: "x", count: 1025) + "*")
        == "-The query has more than 1024 bytes in a pattern")
    #expect(throws: CommandError("The query is not valid UTF-8")) { try Self.parse([97, 0xC3]) }
    #expect(throws: CommandError("The query has more than 16777216 bytes of parameters")) {
      try Self.parse(bytes(String(repeating: "@t:{$v}", count: 17)), 2, ["v": String(repeating: "x", count: 1 << 20)])
    }
  }

  private func tree(_ depth: Int, _ random: inout SplitMix64) -> QueryNode {
    let text: [UInt8] = bytes(
      "x" + (0..<random.next() % 4).map { _ in #"é7 |{}()@$*-"\%'"#.randomElement(using: &random)! })
    let patterns: [TermPattern] = [.exact(text), .prefix(text), .suffix(text), .infix(text), .wildcard(bytes("x?*"))]
    let number: Double = Double.random(in: -80...80, using: &random)
    var kinds: [QueryNode.Kind] = [
      .everything, .word(patterns.randomElement(using: &random)!), .word(.fuzzy(text, distance: 2)),
      .phrase([text, text]),
      .tags(field: text, patterns), .range(field: text, NumberRange(number * 1e30, .infinity)), .missing(field: text),
      .circle(field: text, longitude: number, latitude: -number, meters: 5),
    ]
    if depth > 0 {
      let children: [QueryNode] = (0..<2 + random.next() % 2).map { _ in
        tree(Int.random(in: 0..<depth, using: &random), &random)
      }
      kinds = [.all(children), .any(children), .not(children[0]), .optional(children[0])]
    }
    var node: QueryNode = QueryNode(
      kinds.randomElement(using: &random)!, fields: random.next() % 4 == 0 ? [text, [102]] : nil)
    if random.next() % 4 == 0 { node.weight = abs(number) }
    return node
  }

  @Test(arguments: testSeeds(1...1)) func `a printed tree parses to itself`(seed: UInt64) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    for _ in 0..<300 {
      let text: String = Self.source(tree(4, &random))
      #expect(Self.printed(text) == text)
    }
  }

  @Test(arguments: testSeeds(1...1)) func `damaged queries never trap, and parameters are only values`(seed: UInt64)
    throws
  {
    var random: SplitMix64 = SplitMix64(seed: seed)
    let inputs: [String] = Self.second.map(\.input)
    let accepted: Int = (0..<4000).count { (try? Self.parse(mutated(inputs, &random), 1 + $0 % 2)) != nil }
    #expect(accepted > 100)
    for _ in 0..<200 {
      let value: [UInt8] = bytes(string(mutated(inputs, &random)))
      let word: QueryNode = QueryNode(.word(TermPattern.exact(value).map(CaseFolding.foldedWord)), fields: [[119]])
      let expected: QueryNode = QueryNode(
        .all([QueryNode(.tags(field: [116], [.exact(value), .prefix(value)])), word]))
      #expect(
        Self.source(try Self.parse(bytes("@t:{$v|$v*} @w:$v"), 2, ["v": string(value)]).root) == Self.source(expected))
    }
  }

  @Test func `the FILTER option excludes an end after a parenthesis`() throws {
    try bytes("(10x").withUnsafeBytes { text in
      let part: (Range<Int>) -> UnsafeRawBufferPointer = { UnsafeRawBufferPointer(rebasing: text[$0]) }
      let range: NumberRange = try NumberRange(lower: part(1..<2), upper: part(0..<3))
      #expect(range == NumberRange(1, Double(10).nextDown))
      #expect(throws: CommandError("Bad upper range: 10x")) { try NumberRange(lower: part(1..<2), upper: part(1..<4)) }
    }
  }
}
