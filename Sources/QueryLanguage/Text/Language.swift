internal import CTern
internal import Synchronization
package import TernEngine

/// A language whose words are reduced to their stems: English by our own code, and the others by Snowball's libstemmer.
package struct Language: Hashable, Sendable {
  /// In the order of their numbers in files.
  package static let names: [String] = [
    "english", "arabic", "basque", "catalan", "chinese", "danish", "dutch", "finnish", "french", "german", "greek", "hindi", "hungarian",
    "italian", "indonesian", "irish", "lithuanian", "nepali", "norwegian", "portuguese", "romanian", "russian", "spanish", "swedish",
    "tamil", "turkish", "armenian", "serbian", "yiddish",
  ]
  package static let all: [Language] = names.indices.map { Language(number: $0) }
  package static let english: Language = Language(number: 0)
  /// Every release of the library has it.
  package static let german: Language = Language(number: 9)
  /// It has no stems.
  private static let chinese: Language = Language(number: 4)
  /// A longer word is its own stem.
  private static let wordBytesMax: Int = 160
  private static let stemmers: [Stemmer] = names.map(Stemmer.init)

  package let number: Int

  private init(number: Int) { self.number = number }

  /// Ignores case.
  package init?(_ name: some Collection<UInt8>) {
    guard let number: Int = Self.names.firstIndex(where: { $0.utf8.elementsEqual(name.lazy.map(\.asciiLowercased)) }) else { return nil }
    self.number = number
  }

  package var name: String { Self.names[number] }

  /// nil if its words can be stemmed. That does not change while the process runs, or an index would lack the stems of its earlier words.
  package var problem: String? {
    guard self != .english, self != Self.chinese, Self.stemmers[number].stem(Bytes(start: nil, count: 0)) == nil else { return nil }
    return "the language \(name) needs Snowball's libstemmer (package libstemmer0d): install it, and start again"
  }

  package func requireStems() throws(CommandError) { if let problem { throw CommandError("ERR \(problem)") } }

  /// `word` is folded.
  package func stem(_ word: UnsafeRawBufferPointer) -> [UInt8] {
    guard word.count <= Self.wordBytesMax, self != Self.chinese else { return Array(word) }
    if self == .english { return EnglishStemmer.stem(word) }
    guard isValidUTF8(word), let stem: [UInt8] = Self.stemmers[number].stem(word), !stem.isEmpty else { return Array(word) }
    return stem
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
