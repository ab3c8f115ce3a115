internal import TernEngine

/// Returns the next bytes of a file; none at its end.
package typealias ChunkSource = () throws -> [UInt8]

/// Splits a file into lines, or into rows of CSV (RFC 4180). It holds one chunk and one row.
struct RowScanner {
  struct Cell: Equatable {
    var text: [UInt8] = []
    /// PostgreSQL writes NULL as nothing, and an empty text as `""`.
    var isQuoted: Bool = false

    var isBlank: Bool { text.allSatisfy { $0 <= .space } }
  }

  static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
  /// Without a limit, one stray quote would make a row of the whole file.
  private static let rowBytesMax: Int = 64 << 20
  private static let cellsMax: Int = 1 << 16

  private var source: ChunkSource?
  private var chunk: [UInt8]
  private var position: Int = 0
  private var chunkOffset: Int = 0
  private var rowOffset: Int = 0
  private var nextLineNumber: Int = 1
  /// Where the latest row begins.
  private(set) var line: Int = 0
  /// A line so far has ended with a carriage return.
  private(set) var hasCarriageReturns: Bool = false
  /// A space after a delimiter is not a part of the cell.
  var skipsSpace: Bool = false

  init(_ head: [UInt8], then source: ChunkSource? = nil) {
    chunk = head
    self.source = source
  }

  var offset: Int { chunkOffset + position }

  /// Without its line break; nil at the end.
  mutating func nextLine() throws -> [UInt8]? {
    guard try beginRow() else { return nil }
    var text: [UInt8] = []
    if let end: UInt8 = try copy(to: &text, until: .lineFeed) { try finishBreak(end) }
    return text
  }

  /// nil at the end.
  mutating func nextRow(delimiter: UInt8) throws -> [Cell]? {
    guard try beginRow() else { return nil }
    var cells: [Cell] = []
    while cells.count < Self.cellsMax {
      if skipsSpace, !cells.isEmpty { _ = try skip(.space) }
      var cell = Cell()
      if try skip(.quote) { cell = Cell(text: try quotedText(), isQuoted: true) }
      let quotedCount: Int = cell.text.count
      let end: UInt8? = try copy(to: &cell.text, until: delimiter)
      if cell.isQuoted, cell.text.count > quotedCount {
        throw Malformed(
          "line \(line): column \(cells.count + 1) has text after its closing quote; write a quote within quotes twice")
      }
      cells.append(cell)
      if end == delimiter { continue }
      if let end { try finishBreak(end) }
      return cells
    }
    throw Malformed("line \(line): the row has more than \(Self.cellsMax) columns")
  }

  /// Skips white space, and begins a row with the byte that it returns. nil at the end.
  mutating func nextVisibleByte() throws -> UInt8? {
    while try beginRow(), let byte: UInt8 = try nextByte() {
      if byte > .space { return byte }
    }
    return nil
  }

  /// Continues the row. A line break of two bytes gives only its first. nil at the end.
  mutating func nextByte() throws -> UInt8? {
    guard try hasMore() else { return nil }
    let byte: UInt8 = chunk[position]
    position += 1
    if byte == .lineFeed || byte == .carriageReturn { try finishBreak(byte) }
    return byte
  }

  private mutating func beginRow() throws -> Bool {
    line = nextLineNumber
    rowOffset = offset
    return try hasMore()
  }

  private mutating func quotedText() throws -> [UInt8] {
    var text: [UInt8] = []
    while let stop: UInt8 = try copy(to: &text, until: .quote) {
      if stop == .quote, try !skip(.quote) { return text }
      text.append(stop)
      if stop != .quote, try finishBreak(stop) { text.append(.lineFeed) }
    }
    throw Malformed("line \(line): a quote is never closed")
  }

  /// Returns whether the break has a second byte.
  @discardableResult
  private mutating func finishBreak(_ first: UInt8) throws -> Bool {
    nextLineNumber += 1
    if first == .carriageReturn { hasCarriageReturns = true }
    return try first == .carriageReturn && skip(.lineFeed)
  }

  /// Also stops at a line break. Consumes the byte at which it stops, and returns it.
  private mutating func copy(to text: inout [UInt8], until stop: UInt8) throws -> UInt8? {
    while try hasMore() {
      var end: Int = position
      while end < chunk.count, case let byte = chunk[end], byte != stop, byte != .lineFeed, byte != .carriageReturn {
        end += 1
      }
      text += chunk[position..<end]
      position = min(end + 1, chunk.count)
      if end < chunk.count { return chunk[end] }
    }
    return nil
  }

  private mutating func skip(_ byte: UInt8) throws -> Bool {
    guard try hasMore(), chunk[position] == byte else { return false }
    position += 1
    return true
  }

  private mutating func hasMore() throws -> Bool {
    if position < chunk.count { return true }
    guard offset - rowOffset <= Self.rowBytesMax else {
      throw Malformed("line \(line): the row is longer than \(Self.rowBytesMax >> 20) MB, or a quote is never closed")
    }
    chunkOffset += chunk.count
    position = 0
    chunk = try source?() ?? []
    if chunk.isEmpty { source = nil }
    return !chunk.isEmpty
  }
}
