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
    guard tags.open.count + tags.close.count <= 256 else { throw ArgumentReader.bad("HIGHLIGHT", "the tags have more than 256 bytes") }
  }

  struct Marker {
    private let options: Highlighter
    private let reader: IndexReader
    private let words: Set<UInt32>

    init(_ options: Highlighter, _ hits: Hits) { (self.options, reader, words) = (options, hits.reader, Set(hits.matcher.words)) }

    /// nil unless it is the text of a field that is highlighted.
    func mark(_ value: RowValue, of field: Int?) -> RowValue? {
      guard case .text(let text) = value, let field, reader.index.textFields.contains(field),
        options.fields?.contains(reader.index.definition.fields[field].name) != false
      else { return nil }
      var (marked, copied, tokenizer): ([UInt8], Int, Tokenizer) = ([], 0, Tokenizer())
      text.withUnsafeBytes { bytes in
        tokenizer.forEachWord(in: bytes) { word, range in
          guard reader.term(word, in: TermTable.words).map(words.contains) == true else { return }
          for part in [text[copied..<range.lowerBound], options.tags.open[...], text[range], options.tags.close[...]] { marked += part }
          copied = range.upperBound
        }
      }
      return .text(marked + text[copied...])
    }
  }
}
