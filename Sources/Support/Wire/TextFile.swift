/// Text that people edit: configurations, users, manifests. Editors and shells save it in several ways, but its parsers
/// expect UTF-8 with a line feed after each line.
package enum TextFile {
  /// The text as UTF-8 without a byte-order mark, each line ended by a line feed.
  ///
  /// A carriage return also ends a line, with or without a line feed after it. Otherwise a file from an old Mac would
  /// be a single line, and if that began with a comment, a server would start without its password.
  package static func normalized(_ bytes: [UInt8]) throws(TextFileError) -> [UInt8] {
    let text: [UInt8]
    switch bytes.prefix(4) {
    case [0, 0, 0xFE, 0xFF], [0xFF, 0xFE, 0, 0]: throw TextFileError("it is UTF-32: save it as UTF-8")
    case let start where start.starts(with: [0xEF, 0xBB, 0xBF]): text = Array(bytes.dropFirst(3))
    case let start where start.starts(with: [0xFF, 0xFE]): text = try utf16(bytes.dropFirst(2), isBigEndian: false)
    case let start where start.starts(with: [0xFE, 0xFF]): text = try utf16(bytes.dropFirst(2), isBigEndian: true)
    // Without a mark: text begins with ASCII, of which the other byte is zero.
    case let start where start.count >= 2 && start[0] != 0 && start[1] == 0:
      text = try utf16(bytes[...], isBigEndian: false)
    case let start where start.count >= 2 && start[0] == 0 && start[1] != 0:
      text = try utf16(bytes[...], isBigEndian: true)
    default: text = bytes
    }
    // A shell may append UTF-16 to another kind of file. After a comment it would go unnoticed.
    if let index = text.firstIndex(of: 0) {
      let line = text[..<index].count { $0 == UInt8(ascii: "\n") } + 1
      throw TextFileError("line \(line) contains a zero byte, as if a part of it were UTF-16: save it as UTF-8")
    }
    return text.contains(UInt8(ascii: "\r")) ? withLineFeeds(text) : text
  }

  private static func utf16(_ bytes: ArraySlice<UInt8>, isBigEndian: Bool) throws(TextFileError) -> [UInt8] {
    let invalid = TextFileError("it looks like UTF-16, and is not valid: save it as UTF-8")
    guard bytes.count.isMultiple(of: 2) else { throw invalid }
    let units = stride(from: bytes.startIndex, to: bytes.endIndex, by: 2).map { i in
      let (first, second) = (UInt16(bytes[i]), UInt16(bytes[i + 1]))
      return isBigEndian ? first << 8 | second : second << 8 | first
    }
    guard let text = String(validating: units, as: UTF16.self) else { throw invalid }
    return Array(text.utf8)
  }

  private static func withLineFeeds(_ text: [UInt8]) -> [UInt8] {
    var result: [UInt8] = []
    result.reserveCapacity(text.count)
    for (i, byte) in text.enumerated() {
      if byte != UInt8(ascii: "\r") {
        result.append(byte)
      } else if i + 1 == text.count || text[i + 1] != UInt8(ascii: "\n") {
        result.append(UInt8(ascii: "\n"))
      }
    }
    return result
  }
}

/// Why a file is not text that can be read; the caller adds which file.
package struct TextFileError: Error, Equatable, Sendable, CustomStringConvertible {
  package let description: String

  init(_ description: String) { self.description = description }
}
