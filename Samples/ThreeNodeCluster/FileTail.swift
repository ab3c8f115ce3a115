import Foundation

/// Reads the lines that another process appends to a file.
struct FileTail {
  private let path: String
  /// The offset after the last line that was returned.
  private var offset: UInt64

  /// Begins at the file's present end. The file need not exist yet.
  init(path: String) {
    self.path = path
    offset = Self.size(of: path)
  }

  /// The complete lines that have been appended since the last call.
  mutating func newLines() -> [String] {
    let data: Data = Self.contents(of: path, from: offset)
    guard let lastBreak: Int = data.lastIndex(of: UInt8(ascii: "\n")) else { return [] }
    let complete: Data = data[...lastBreak]
    offset += UInt64(complete.count)
    return Self.lines(in: complete)
  }

  /// The file's last lines, as far as they are within its last 8 KB.
  static func lastLines(of path: String, count: Int) -> [String] {
    let size: UInt64 = size(of: path)
    let data: Data = contents(of: path, from: size - min(size, 8192))
    return lines(in: data).suffix(count)
  }

  private static func size(of path: String) -> UInt64 {
    (try? FileHandle(forReadingAtPath: path)?.seekToEnd()) ?? 0
  }

  private static func contents(of path: String, from offset: UInt64) -> Data {
    guard let handle = FileHandle(forReadingAtPath: path) else { return Data() }
    defer { try? handle.close() }
    guard (try? handle.seek(toOffset: offset)) != nil else { return Data() }
    return (try? handle.readToEnd()) ?? Data()
  }

  private static func lines(in data: Data) -> [String] {
    String(decoding: data, as: UTF8.self).split(whereSeparator: \.isNewline).map(String.init)
  }
}
