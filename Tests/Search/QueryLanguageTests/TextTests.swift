import TernEngine
import TernQueryLanguage
import TernWire
import TestSupport
import Testing

@Suite struct TextTests {
  private func words(_ text: [UInt8]) -> [String] {
    var words: [String] = []
    var tokenizer: Tokenizer = Tokenizer()
    text.withUnsafeBytes { tokenizer.forEachWord(in: $0) { words.append("\(string($0)) \($1)") } }
    return words
  }

  @Test func `punctuation ends a word unless it is escaped`() {
    #expect(
      words(bytes("Well-known user_7 3.14")) == [
        "well 0..<4", "known 5..<10", "user_7 11..<17", "3 18..<19", "14 20..<22",
      ])
    #expect(words(bytes(#"well\-known a\\b.c\"#)) == ["well-known 0..<11", #"a\b 12..<16"#, "c 17..<19"])
    #expect(words(bytes("MÖWE\tline\nbreak")) == ["möwe 0..<5", "linebreak 6..<16"])
    #expect(words(Array(repeating: 65, count: 300)) == [String(repeating: "a", count: 300) + " 0..<300"])
    #expect(words(bytes(" ,\n\\")).isEmpty)
  }

  @Test func `each ideograph is a word, and their punctuation separates`() {
    #expect(
      words(bytes("iPhone手机，OK。か 한")) == [
        "iphone 0..<6", "手 6..<9", "机 9..<12", "ok 15..<17", "か 20..<23", "  23..<23", "한 24..<27",
      ])
    #expect(words(bytes(#"a\-b\鳥Ü"#)) == ["a-b 0..<5", "鳥 5..<8", "ü 8..<10"])
    #expect(string(CaseFolding.folded(bytes("İzmir I\u{307}z"))) == "izmir iz")
  }

  @Test func `case folding is Unicode's, and keeps broken bytes`() {
    #expect(string(CaseFolding.folded(bytes("Maße ẞ ΟΔΟΣ οδος Ж ﬁ 鳥 ı"))) == "masse ss οδοσ οδοσ ж fi 鳥 ı")
    #expect(CaseFolding.folded([0xC3, 65, 0xFF, 0xE2, 0x82]) == [0xC3, 97, 0xFF, 0xE2, 0x82])
  }

  @Test(arguments: testSeeds(1...1)) func `UTF-8 is checked as the standard library does`(seed: UInt64) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    let alphabet: [UInt8] = [
      65, 92, 0x80, 0x8F, 0x90, 0x9F, 0xA0, 0xBF, 0xC0, 0xC2, 0xE0, 0xED, 0xF0, 0xF4, 0xF5, 0xFF,
    ]
    for i in 0..<4000 {
      let text: [UInt8] =
        Array(repeating: 97, count: i % 11) + (0...i % 4).map { _ in alphabet.randomElement(using: &random)! }
      #expect(text.withUnsafeBytes(isValidUTF8) == (String(validating: text, as: UTF8.self) != nil), "\(text)")
      // These bytes can form Hangul and rare ideographs.
      #expect(words(text).count <= (text.contains(0xED) || text.contains(0xF0) ? 3 : 1))
      #expect((text + bytes("ied")).withUnsafeBytes(EnglishStemmer.stem).count > 1)
    }
  }

  @Test func `stop words of any length are found`() {
    let own: StopWords = StopWords(["Zebra", "nevertheless", "zebra", "although"].map(bytes))
    #expect(own.words.map(string) == ["although", "nevertheless", "zebra"])
    #expect(own.words.allSatisfy { $0.withUnsafeBytes(own.contains) })
    #expect(!["", "zebr", "\0zebra", "althougi", "the"].contains { bytes($0).withUnsafeBytes(own.contains) })
    #expect(StopWords.standard.words.count { $0.withUnsafeBytes(StopWords.standard.contains) } == 33)
  }

  @Test func `words are stemmed by Porter2`() {
    let pairs: String = """
      flying:fli flies:fli ties:tie gas:gas gaps:gap skies:sky news:news by:by say:say hoping:hope hopping:hop \
      agreed:agre feed:feed \
      generously:generous communication:communic conditional:condit geology:geolog hopefulness:hope electrical:electr \
      formative:format \
      adoption:adopt replacement:replac controlling:control succeeds:succeed caresses:caress dog's:dog cafés:café \
      éies:éie yelling:yell
      """
    for pair in pairs.split(separator: " ").map({ $0.split(separator: ":") }) {
      #expect(string(Array(pair[0].utf8).withUnsafeBytes(EnglishStemmer.stem)) == pair[1])
    }
  }

  @Test(arguments: testSeeds(1...1)) func `patterns match as their definitions say`(seed: UInt64) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    func word(_ letters: String) -> String {
      String((0..<random.next() % 6).map { _ in letters.randomElement(using: &random)! })
    }
    func glob(_ pattern: Substring, _ term: Substring) -> Bool {
      guard let first: Character = pattern.first else { return term.isEmpty }
      if first == "*" { return (0...term.count).contains { glob(pattern.dropFirst(), term.dropFirst($0)) } }
      return !term.isEmpty && (first == "?" || first == term.first) && glob(pattern.dropFirst(), term.dropFirst())
    }
    func distance(_ a: String, _ b: String) -> Int {
      var row: [Int] = Array(0...b.count)
      for x in a {
        var next: [Int] = [row[0] + 1]
        for (j, y) in b.enumerated() { next.append(min(row[j] + (x == y ? 0 : 1), row[j + 1] + 1, next[j] + 1)) }
        row = next
      }
      return row[b.count]
    }
    for i in 0..<1000 {
      let (term, text, wildcard): (String, String, String) = (word("aéè鳥"), word("aéè鳥"), word("aé*?"))
      let cases: [(TermPattern, Bool)] = [
        (.exact(bytes(text)), term == text), (.prefix(bytes(text)), term.hasPrefix(text)),
        (.suffix(bytes(text)), term.hasSuffix(text)),
        (.infix(bytes(text)), glob("*\(text)*", term[...])),
        (.wildcard(bytes(wildcard)), glob(wildcard[...], term[...])),
        (.fuzzy(bytes(text), distance: i % 4), distance(term, text) <= i % 4),
      ]
      for (pattern, expected) in cases {
        #expect(bytes(term).withUnsafeBytes(pattern.matches) == expected, "\(pattern) \(term)")
        #expect(!expected || bytes(term).starts(with: pattern.literalPrefix))
      }
    }
  }

  @Test func `a wildcard has escapes, and many stars do not explode`() {
    let pattern: TermPattern = .wildcard(bytes(#"a\*b?"#))
    #expect(string(pattern.literalPrefix) == "a*b")
    #expect(["a*bc", "axbc"].map { bytes($0).withUnsafeBytes(pattern.matches) } == [true, false])
    let stars: TermPattern = .wildcard(bytes(String(repeating: "*a", count: 100) + "b"))
    #expect(![UInt8](repeating: 97, count: 1000).withUnsafeBytes(stars.matches))
  }
}
