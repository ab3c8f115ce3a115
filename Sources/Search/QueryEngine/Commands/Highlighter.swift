internal import TernEngine
internal import TernIndex
internal import TernQueryLanguage

/// HIGHLIGHT: puts tags around the words that a query has found.
struct Highlighter: Sendable {
  /// nil for all text fields.
  private var fields: [[UInt8]]?
  private var tags: (open: [UInt8], close: [UInt8]) = (Array("<b>".utf8), Array("</b>".utf8))

  init(_ reader: inout ArgumentReader) throws(CommandError) {
    if reader.take("FIELDS") { fields = try reader.list(for: "HIGHLIGHT") }
    if reader.take("TAGS") { tags = (try reader.bytes(for: "HIGHLIGHT"), try reader.bytes(for: "HIGHLIGHT")) }
    guard tags.open.count + tags.close.count <= 256 else {
      throw ArgumentReader.bad("HIGHLIGHT", "the tags have more than 256 bytes")
    }
  }

  struct Marker {
    private let options: Highlighter
    private let reader: IndexReader
    private let words: Set<[UInt8]>
    /// The neighbors in the query's phrases, and the phrases of one word. An ideograph is only marked as part of one of
    /// them.
    private var runs: Set<[[UInt8]]> = []

    init(_ options: Highlighter, _ hits: Hits) {
      (self.options, reader) = (options, hits.reader)
      words = Set(
        hits.matcher.words.compactMap { hits.reader.root.header.pointee.terms[$0].map { Array($0.name.after(2)) } })
      for phrase in hits.phrases {
        let words: [[UInt8]] = phrase.map(\.literalPrefix)
        runs.formUnion(words.count == 1 ? [words] : zip(words, words.dropFirst()).map { [$0, $1] })
      }
    }

    /// nil unless it is the text of a field that is highlighted.
    func mark(_ value: RowValue, of field: Int?) -> RowValue? {
      guard case .text(let text) = value, let field, reader.index.textFields.contains(field),
        options.fields?.contains(reader.index.definition.fields[field].name) != false
      else { return nil }
      var (marked, copied): ([UInt8], Int) = ([], 0)
      for range in matchRanges(in: text) {
        // Ideographs that follow each other share their tags.
        if copied > 0, copied == range.lowerBound {
          marked.removeLast(options.tags.close.count)
        } else {
          marked += text[copied..<range.lowerBound] + options.tags.open
        }
        marked += text[range] + options.tags.close
        copied = range.upperBound
      }
      return .text(marked + text[copied...])
    }

    private func matchRanges(in text: [UInt8]) -> [Range<Int>] {
      var matchRanges: [Range<Int>] = []
      var last: (word: [UInt8], range: Range<Int>)?
      var tokenizer: Tokenizer = Tokenizer()
      text.withUnsafeBytes { bytes in
        tokenizer.forEachWord(in: bytes) { found, range in
          let word: [UInt8] = Array(found)
          guard words.contains(word) else {
            last = nil
            return
          }
          if let last, runs.contains([last.word, word]) {
            matchRanges += matchRanges.last == last.range ? [range] : [last.range, range]
          } else if !Ideographs.isLetter(found) || runs.contains([word]) {
            matchRanges.append(range)
          }
          last = (word, range)
        }
      }
      return matchRanges.filter { !$0.isEmpty }
    }
  }
}
