internal import Tern
internal import TernQueryLanguage

/// Whether a record must contain all words of a search text, or only one of them.
public enum WordMatching: Hashable, Sendable {
  /// A record must contain every word of the search text. Each word may be in any of the searched fields.
  case allWords
  /// A record must contain at least one word of the search text. Records with more of the words, or with rarer words,
  /// come first.
  case anyWord
}

/// A user's text. It becomes a tree of words without a parser, so no character of it is syntax.
struct TextSearch: Sendable {
  /// These bound the work of a query.
  private static let bytesMax: Int = 4096
  private static let wordsMax: Int = 128

  let text: String
  let matching: WordMatching
  let completesLastWord: Bool
  let typos: Int

  func node() throws(TernError) -> QueryNode {
    guard (0...3).contains(typos) else { throw TernError(.invalidQuery, "a search allows 0 to 3 typos, not \(typos)") }
    guard text.utf8.count <= Self.bytesMax else {
      throw TernError(.invalidQuery, "a search text has at most \(Self.bytesMax) bytes")
    }
    var words: [[UInt8]] = []
    var tokenizer: Tokenizer = Tokenizer(splitsIdeographs: false)
    text.separatedWords.withUnsafeBytes { tokenizer.forEachWord(in: $0) { word, _ in words.append(Array(word)) } }
    let beginning: [UInt8]? = completesLastWord ? words.popLast() : nil
    var seen: Set<[UInt8]> = []
    var nodes: [QueryNode] = words.filter { !Self.isStopWord($0) && seen.insert($0).inserted }.map {
      node(of: $0, isBeginning: false)
    }
    if let beginning {
      let node: QueryNode = node(of: beginning, isBeginning: true)
      // "the" may be complete, and so in no index, or the beginning of "theory".
      nodes.append(
        Self.isStopWord(beginning) && matching == .allWords && !nodes.isEmpty ? QueryNode(.optional(node)) : node)
    }
    guard nodes.count <= Self.wordsMax else {
      throw TernError(.invalidQuery, "a search text has at most \(Self.wordsMax) words")
    }
    return nodes.count == 1
      ? nodes[0] : QueryNode(nodes.isEmpty ? .nothing : matching == .allWords ? .all(nodes) : .any(nodes))
  }

  private static func isStopWord(_ word: [UInt8]) -> Bool { word.withUnsafeBytes(StopWords.standard.contains) }

  private func node(of word: [UInt8], isBeginning: Bool) -> QueryNode {
    // A short word is within one change of too many others.
    let distance: Int = min(typos, word.count { $0 & 0xC0 != 0x80 } / 4)
    let guesses: [TermPattern] =
      (isBeginning ? [.prefix(word)] : []) + (distance > 0 ? [.fuzzy(word, distance: distance)] : [])
    let exact: QueryNode = QueryNode(.word(.exact(word)))
    // The word itself also matches the guesses, and so scores more than its neighbors.
    return guesses.isEmpty ? exact : QueryNode(.any([exact] + guesses.map { QueryNode(.word($0)) }))
  }
}

extension String {
  /// UTF-8 with spaces for the separators that the tokenizer of Redis lacks: line breaks, the backslash, and the common
  /// spaces, dashes and quotation marks outside of ASCII. Letters lose their accents.
  var separatedWords: [UInt8] {
    var bytes: [UInt8] = Accents.removed(from: self)
    for i in bytes.indices {
      // The bytes after a leading one exist, as a string is valid UTF-8.
      let count: Int =
        switch bytes[i] {
        case 0..<32, UInt8(ascii: "\\"): 1
        case 0xC2 where [0x85, 0xA0, 0xA1, 0xAB, 0xBB, 0xBF].contains(bytes[i + 1]): 2
        // U+2000 to U+203F, but not the joiners.
        case 0xE2 where bytes[i + 1] == 0x80 && bytes[i + 2] & 0xFE != 0x8C: 3
        default: 0
        }
      for position in i..<i + count { bytes[position] = UInt8(ascii: " ") }
    }
    return bytes
  }
}
