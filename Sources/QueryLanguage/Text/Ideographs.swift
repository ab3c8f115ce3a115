package import TernEngine

/// Chinese, Japanese and Korean, whose words have no spaces between them. An index has each of their characters as a word, and a query looks for
/// them as a phrase. So it finds every part of a sentence, without a dictionary.
package enum Ideographs {
  private enum Kind { case letter, separator }

  private static func kind(of scalar: Unicode.Scalar) -> Kind? {
    switch scalar.value {
    case 0x3000...0x3004, 0x3008...0x303F, 0x30FB, 0xFF01...0xFF0F, 0xFF1A...0xFF20, 0xFF3B...0xFF40, 0xFF5B...0xFF65: .separator
    // Kana, Han and Hangul.
    case 0x3005...0x30FF, 0x31F0...0x31FF, 0x3400...0x9FFF, 0xAC00...0xD7AF, 0xF900...0xFAFF, 0xFF66...0xFF9F, 0x20000...0x3FFFF: .letter
    default: nil
    }
  }

  /// The ranges of the words in a text that has no other separators; nil if it has neither ideographs nor their punctuation.
  ///
  /// - Parameter splitsLetters: otherwise only punctuation separates words
  package static func ranges(in text: UnsafeRawBufferPointer, splitsLetters: Bool = true) -> [Range<Int>]? {
    guard text.contains(where: { $0 >= 0xE3 }) else { return nil }
    var ranges: [Range<Int>] = []
    var (start, i): (Int, Int) = (0, 0)
    while i < text.count {
      guard text[i] >= 0xE3, let (scalar, length) = text.scalar(at: i), let kind: Kind = kind(of: scalar),
        splitsLetters || kind == .separator
      else {
        i += 1
        continue
      }
      if start < i { ranges.append(start..<i) }
      if kind == .letter { ranges.append(i..<i + length) }
      i += length
      start = i
    }
    guard start > 0 else { return nil }
    if start < text.count { ranges.append(start..<text.count) }
    return ranges
  }

  /// The words that an index has for a word of a query; nil if that is the word itself.
  package static func words(in word: [UInt8]) -> [[UInt8]]? { word.withUnsafeBytes { ranges(in: $0) }?.map { Array(word[$0]) } }
}

extension TermPattern {
  /// The phrase that stands for a pattern with ideographs; nil if it has none. They must match exactly, as each is a word.
  package func splitAtIdeographs() throws(CommandError) -> [TermPattern]? {
    var text: [UInt8]
    var isOpen: (before: Bool, after: Bool) = (false, false)
    switch self {
    case .exact(let word), .fuzzy(let word, _): text = word
    case .prefix(let word): (text, isOpen) = (word, (false, true))
    case .suffix(let word): (text, isOpen) = (word, (true, false))
    case .infix(let word): (text, isOpen) = (word, (true, true))
    case .wildcard(let pattern):
      guard Ideographs.words(in: pattern) != nil else { return nil }
      let star: UInt8 = UInt8(ascii: "*")
      isOpen = (pattern.first == star, pattern.last == star)
      text = Array(pattern.drop { $0 == star })
      while text.last == star { text.removeLast() }
      guard !text.contains(where: "*?\\".utf8.contains) else {
        throw CommandError("A wildcard with Chinese, Japanese or Korean characters can only have stars at its ends")
      }
    }
    guard let words: [[UInt8]] = Ideographs.words(in: text) else { return nil }
    guard words.count <= Query.termsMax else { throw QueryParser.tooLarge(Query.termsMax, "terms") }
    return words.enumerated().map { i, word in
      guard Ideographs.words(in: word) == nil else { return .exact(word) }
      return i == 0 && isOpen.before ? .suffix(word) : i == words.count - 1 && isOpen.after ? .prefix(word) : .exact(word)
    }
  }

  package func isStopWord(of stopWords: StopWords) -> Bool {
    if case .exact(let word) = self { word.withUnsafeBytes(stopWords.contains) } else { false }
  }
}
