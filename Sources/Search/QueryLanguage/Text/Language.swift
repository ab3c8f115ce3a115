internal import CTern
internal import Synchronization
package import TernEngine

/// A language whose words are reduced to their stems: English by our own code, and the others by Snowball's libstemmer.
package struct Language: Hashable, Sendable {
  /// In the order of their numbers in files.
  package static let names: [String] = [
    "english", "arabic", "basque", "catalan", "chinese", "danish", "dutch", "finnish", "french", "german", "greek",
    "hindi", "hungarian",
    "italian", "indonesian", "irish", "lithuanian", "nepali", "norwegian", "portuguese", "romanian", "russian",
    "spanish", "swedish",
    "tamil", "turkish", "armenian", "serbian", "yiddish",
  ]
  package static let all: [Language] = names.indices.map { Language(number: $0) }
  package static let english: Language = Language(number: 0)
  /// Every release of the library has it.
  private static let german: Language = Language(number: 9)
  /// It has no stems.
  private static let chinese: Language = Language(number: 4)
  private static let turkish: Language = Language(number: 25)
  /// A longer word is its own stem.
  private static let wordBytesMax: Int = 160
  private static let lacksLibrary: String =
    """
    needs Snowball's libstemmer: install the package libstemmer0d or name its file in TERN_STEMMER_LIBRARY, and \
    start again
    """
  private static let stemmers: [Stemmer] = names.map(Stemmer.init)

  package let number: Int

  private init(number: Int) { self.number = number }

  /// Ignores case.
  package init?(_ name: some Collection<UInt8>) {
    guard let number: Int = Self.names.firstIndex(where: { $0.utf8.elementsEqual(name.lazy.map(\.asciiLowercased)) })
    else { return nil }
    self.number = number
  }

  package var name: String { Self.names[number] }

  /// nil if its words can be stemmed. That does not change while the process runs, or an index would lack the stems of
  /// its earlier words.
  package var problem: String? {
    guard self != .english, self != Self.chinese, Self.stemmers[number].stem(Bytes(start: nil, count: 0)) == nil else {
      return nil
    }
    return "the language \(name) \(Self.lacksLibrary)"
  }

  /// The same for an index whose documents name their languages.
  package static var problemOfField: String? {
    german.problem.map { _ in "a language for each document \(lacksLibrary)" }
  }

  package func requireStems() throws(CommandError) { if let problem { throw CommandError("ERR \(problem)") } }

  /// `word` is folded.
  package func stem(_ word: UnsafeRawBufferPointer) -> [UInt8] {
    guard word.count <= Self.wordBytesMax, self != Self.chinese else { return Array(word) }
    if self == .english { return EnglishStemmer.stem(word) }
    guard isValidUTF8(word) else { return Array(word) }
    let stemmer: Stemmer = Self.stemmers[number]
    let stem: [UInt8]? =
      self == Self.turkish
      ? Self.inHarmony(word).withUnsafeBytes(stemmer.stem).map(CaseFolding.foldedWord) : stemmer.stem(word)
    return stem.flatMap { $0.isEmpty ? nil : $0 } ?? Array(word)
  }

  /// Folding has made each ı an i, but Turkish endings must agree with the vowel before them: after a, o and u it is an
  /// ı again.
  private static func inHarmony(_ word: Bytes) -> [UInt8] {
    let letters: String.UnicodeScalarView = String(decoding: word, as: UTF8.self).unicodeScalars
    let (back, others): (String.UnicodeScalarView, String.UnicodeScalarView) = (
      "aou".unicodeScalars, "aoueöü".unicodeScalars
    )
    var isBack: Bool = letters.first(where: others.contains).map(back.contains) ?? false
    return letters.flatMap { (letter: Unicode.Scalar) -> Unicode.Scalar.UTF8View in
      if others.contains(letter) { isBack = back.contains(letter) }
      return (letter == "i" && isBack ? "ı" : letter).utf8
    }
  }
}

/// One of the library's stemmers, which only one thread may use at a time.
private final class Stemmer: Sendable {
  private let language: String
  /// nil before the first use, and 0 if there is none.
  private let address: Mutex<UInt?> = Mutex(nil)

  init(_ language: String) { self.language = language }

  /// nil if the library lacks the language, or is missing.
  func stem(_ word: Bytes) -> [UInt8]? {
    address.withLock { address in
      if address == nil { address = UInt(bitPattern: tern_stemmer(language)) }
      guard let stemmer: UnsafeMutableRawPointer = UnsafeMutableRawPointer(bitPattern: address ?? 0) else { return nil }
      guard let start: UnsafeRawPointer = word.baseAddress else { return [] }
      var count: Int32 = 0
      let stem: UnsafePointer<UInt8>? = tern_stem(stemmer, start, Int32(word.count), &count)
      return Array(UnsafeBufferPointer(start: stem, count: Int(count)))
    }
  }
}
