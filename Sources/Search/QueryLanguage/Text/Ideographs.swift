package import TernEngine

/// Chinese, Japanese and Korean, whose words have no spaces between them. An index has each of their characters as a
/// word, and a query looks for them as a phrase. So it finds every part of a sentence, without a dictionary.
package enum Ideographs {
  /// The word between two of them that a space or punctuation separates, so that no phrase runs from one into the
  /// other.
  package static let gap: [UInt8] = [UInt8(ascii: " ")]

  /// A `mark` is punctuation that other scripts share. It only separates words beside ideographs, as Redis keeps it in
  /// its words.
  private enum Kind { case letter, separator, mark }

  private static func kind(of scalar: Unicode.Scalar) -> Kind? {
    switch scalar.value {
    case 0x3000...0x3004, 0x3008...0x303F, 0x30FB, 0xFF01...0xFF0F, 0xFF1A...0xFF20, 0xFF3B...0xFF40, 0xFF5B...0xFF65:
      .separator
    case 0xB7, 0x2010...0x2027: .mark
    // Kana, Han and Hangul.
    case 0x3005...0x30FF, 0x31F0...0x31FF, 0x3400...0x9FFF, 0xAC00...0xD7AF, 0xF900...0xFAFF, 0xFF66...0xFF9F,
      0x20000...0x3FFFF:
      .letter
    default: nil
    }
  }

  package static func isLetter(_ word: UnsafeRawBufferPointer) -> Bool {
    guard word.count >= 3, word[0] >= 0xE3, let (scalar, length) = word.scalar(at: 0) else { return false }
    return length == word.count && kind(of: scalar) == .letter
  }

  /// Whether the word in `range` is part of a longer one, as the A in 维生素A.
  package static func adjoin(_ range: Range<Int>, in text: UnsafeRawBufferPointer) -> Bool {
    guard text.byte(at: range.upperBound) >= 0x80 || (range.lowerBound > 0 && text[range.lowerBound - 1] >= 0x80) else {
      return false
    }
    return isLetter(text.part(range))
      || (3...4).contains { length in
        isLetter(text.part(max(0, range.lowerBound - length)..<range.lowerBound))
          || isLetter(text.part(range.upperBound..<min(text.count, range.upperBound + length)))
      }
  }

  /// The ranges of the words in a text that has no other separators; nil if it has neither ideographs nor their own
  /// punctuation.
  ///
  /// - Parameter splitsLetters: otherwise only punctuation separates words
  package static func ranges(in text: UnsafeRawBufferPointer, splitsLetters: Bool = true) -> [Range<Int>]? {
    guard text.contains(where: { $0 >= 0xE3 }) else { return nil }
    var ranges: [Range<Int>] = []
    var (start, i): (Int, Int) = (0, 0)
    var hasOwn: Bool = false
    while i < text.count {
      guard text[i] >= 0xC2, let (scalar, length) = text.scalar(at: i), let kind: Kind = kind(of: scalar) else {
        i += 1
        continue
      }
      hasOwn = hasOwn || kind != .mark
      guard splitsLetters || kind != .letter else {
        i += length
        continue
      }
      if start < i { ranges.append(start..<i) }
      if kind == .letter { ranges.append(i..<i + length) }
      i += length
      start = i
    }
    guard hasOwn else { return nil }
    if start < text.count { ranges.append(start..<text.count) }
    return ranges
  }

  /// The words that an index has for a word of a query, in the runs between its punctuation; nil if that is the word
  /// itself.
  package static func phrases(in word: [UInt8]) -> [[[UInt8]]]? {
    guard let ranges: [Range<Int>] = word.withUnsafeBytes({ ranges(in: $0) }) else { return nil }
    var phrases: [[[UInt8]]] = []
    var end: Int?
    for range in ranges {
      if range.lowerBound != end { phrases.append([]) }
      phrases[phrases.count - 1].append(Array(word[range]))
      end = range.upperBound
    }
    return phrases
  }
}

extension TermPattern {
  /// The phrases that stand for a pattern with ideographs; nil if it has none. They must match exactly, as each is a
  /// word.
  package func splitAtIdeographs() throws(CommandError) -> [[TermPattern]]? {
    var text: [UInt8]
    var isOpen: (before: Bool, after: Bool) = (false, false)
    switch self {
    case .exact(let word), .fuzzy(let word, _): text = word
    case .prefix(let word): (text, isOpen) = (word, (false, true))
    case .suffix(let word): (text, isOpen) = (word, (true, false))
    case .infix(let word): (text, isOpen) = (word, (true, true))
    case .wildcard(let pattern):
      guard Ideographs.phrases(in: pattern) != nil else { return nil }
      let star: UInt8 = UInt8(ascii: "*")
      isOpen = (pattern.first == star, pattern.last == star)
      text = Array(pattern.drop { $0 == star })
      while text.last == star { text.removeLast() }
      guard !text.contains(where: "*?\\".utf8.contains) else {
        throw CommandError("A wildcard with Chinese, Japanese or Korean characters can only have stars at its ends")
      }
    }
    guard let phrases: [[[UInt8]]] = Ideographs.phrases(in: text) else { return nil }
    let count: Int = phrases.joined().count
    guard count <= Query.termsMax else { throw QueryParser.tooLarge(Query.termsMax, "terms") }
    var place: Int = 0
    return phrases.map { words in
      words.map { word in
        place += 1
        guard !word.withUnsafeBytes(Ideographs.isLetter) else { return .exact(word) }
        return place == 1 && isOpen.before
          ? .suffix(word) : place == count && isOpen.after ? .prefix(word) : .exact(word)
      }
    }
  }

  package func isStopWord(of stopWords: StopWords) -> Bool {
    if case .exact(let word) = self { word.withUnsafeBytes(stopWords.contains) } else { false }
  }
}
