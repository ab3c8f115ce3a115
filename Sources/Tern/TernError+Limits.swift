internal import TernEngine
internal import TernIndex

extension TernError {
  /// Parts of the messages. Only the text of an error travels from the leader, which may run 0.7.0.
  private static let limitPhrases: [String] = [
    "' is longer than \(DocumentLayout.documentBytesMax) bytes", "' is longer than \(IDFormat.bytesMax - 1) bytes",
    " bytes of indexed values, with ", "has more than \(RecordJSON.depthMax) levels of nesting",
    "bytes is too large: this ", CommandError.stringTooLong.line,
    "ERR Elements are too large to be stored",
    "ERR the document would be ", "The document has more than ",
  ]

  /// A write was refused for the size of its value. A stored value that cannot be read for that reason has another
  /// code.
  package var isAboveLimit: Bool {
    [.notEncodable, .refused, .other].contains(code) && Self.limitPhrases.contains { message.contains($0) }
  }
}
