/// Reads one file of the log and verifies its blocks, without interpreting commands. Bytes outside of blocks are
/// *loose*: Redis and earlier versions write nothing else.
package struct LogFileWalk {
  package enum End: Hashable, Sendable {
    case whole
    /// The file ends within the block whose line begins here, or `LogFiller` or zeros show that nothing from here on
    /// was synced.
    case torn(at: Int, isCounted: Bool)
    /// The block whose line begins here does not have its checksum.
    case damaged(at: Int)
    /// Loose bytes that are not a command begin here.
    case malformed(at: Int)
  }

  package private(set) var end: End = .whole
  /// The end of the verified blocks with which the file begins.
  package private(set) var intactByteCount: Int = 0
  /// The walk has ended at filler, and other bytes follow that.
  private(set) var hasGap: Bool = false
  private(set) var digest: FileDigest = FileDigest()
  /// The digest of the first `mark` bytes, if a block or a command ends there.
  private(set) var markedValue: UInt32?

  private let file: any OpenFile
  /// Without filler, once that is found.
  private var byteCount: Int
  private let isLast: Bool
  private let mark: Int
  private let pace: (Int) -> Bool
  private var window: [UInt8] = []
  private var windowStart: Int = 0

  private static let windowBytes: Int = 256 << 10
  private static let lineBytesMax: Int = 1024

  /// - Parameters:
  ///   - isBase: the file has no blocks
  ///   - isLast: the file may end in filler
  ///   - mark: the size that the file had at a sync
  ///   - pace: is told the size of each read; returning false ends the walk with an error
  package init(
    _ file: any OpenFile, isBase: Bool, isLast: Bool = false, mark: Int = 0,
    pace: @escaping (Int) -> Bool = { _ in true }
  )
    throws(FileSystemError)
  {
    self.file = file
    self.isLast = isLast
    self.mark = mark
    self.pace = pace
    byteCount = try file.byteCount()
    while digest.byteCount < byteCount, end == .whole, !isBase {
      if digest.byteCount == mark { markedValue = digest.value }
      try step()
    }
    if case .damaged = end { return }
    if digest.byteCount <= mark, mark <= byteCount {
      try addLoose(upTo: mark)
      markedValue = digest.value
    }
    try addLoose(upTo: byteCount)
  }

  private mutating func step() throws(FileSystemError) {
    let start: Int = digest.byteCount
    guard let line = try line(at: start), line.last == 13, let block = LogBlock(line: line.dropLast()) else {
      if try endsAtFiller(in: start..<start + LogBlock.lineBytesMax) { return }
      guard let next = try endOfItem(at: start) else {
        if try !endsAtUnwrittenSector(from: start) { end = .malformed(at: start) }
        return
      }
      return try addLoose(upTo: min(next, byteCount))
    }
    let first: Int = start + line.count + 1
    let limit: Int = first + block.byteCount
    var hash: XXHash32 = XXHash32(seed: LogBlock.seed(digest.sum, block.isCounted))
    if limit <= byteCount { try read(first..<limit) { hash.update($0) } }
    if limit <= byteCount, hash.value == block.sum {
      if intactByteCount == start { intactByteCount = limit }
      return digest.add(block, count: limit - start)
    }
    if try endsAtFiller(in: start..<limit) { return }
    if block.isCounted, try isContinued(first..<min(limit, byteCount)) { return try addLoose(upTo: first) }
    if limit <= byteCount, try endsAtUnwrittenSector(from: start) { return }
    end = limit > byteCount ? .torn(at: start, isCounted: block.isCounted) : .damaged(at: start)
  }

  /// Ends the walk before `block`, the byte range of an actual or expected block, if the filler there has not been
  /// completely overwritten.
  private mutating func endsAtFiller(in block: Range<Int>) throws(FileSystemError) -> Bool {
    guard isLast, intactByteCount == block.lowerBound else { return false }
    var firstFiller: Int?
    var lastOther: Int?
    var at: Int = block.lowerBound
    while at < byteCount, firstFiller != nil || at < block.upperBound {
      let sector: ArraySlice<UInt8> = try bytes(at: at, count: LogFiller.sectorBytes - at % LogFiller.sectorBytes)
      switch LogFiller.sector(sector, at: at) {
      case .filler: firstFiller = firstFiller ?? at
      case .continued: return false
      case .other: if sector != [UInt8(ascii: "#")] { lastOther = at }
      }
      at += sector.count
    }
    if firstFiller == nil, try !isShortWrite(block) { return false }
    end = .torn(at: block.lowerBound, isCounted: lastOther != nil)
    hasGap = lastOther ?? 0 > firstFiller ?? .max
    byteCount = block.lowerBound
    return true
  }

  /// Ends the walk at the faulty bytes at `start`, if they are the last write before a power failure. A file system may
  /// store a file's new size before its bytes, which then read as zeros up to the end of their sector.
  ///
  /// With `appendfsync always`, only one block of the log is unsynced at a time. If more follow, they may have been
  /// acknowledged, so the file counts as damaged.
  private mutating func endsAtUnwrittenSector(from start: Int) throws(FileSystemError) -> Bool {
    guard isLast, intactByteCount == start, start >= mark else { return false }
    var hasZeros: Bool = false
    var hasCommands: Bool = false
    var lastBlockEnd: Int?
    var at: Int = start
    while at < byteCount {
      let sector: [UInt8] = Array(try bytes(at: at, count: LogFiller.sectorBytes - at % LogFiller.sectorBytes))
      hasZeros = hasZeros || sector.last == 0
      hasCommands = hasCommands || sector.contains(UInt8(ascii: "*"))
      for index in sector.indices where sector[index] == UInt8(ascii: "#") {
        guard let line = try line(at: at + index), let block = LogBlock(line: line.dropLast()) else { continue }
        lastBlockEnd = at + index + line.count + 1 + block.byteCount
        if block.isCounted, lastBlockEnd ?? 0 < byteCount { return false }
      }
      at += sector.count
    }
    // Redis writes no blocks, so nothing shows how many of its commands were synced.
    let mayBeRedisFile: Bool = start == 0 && lastBlockEnd == nil && hasCommands
    guard hasZeros, !mayBeRedisFile else { return false }
    end = .torn(at: start, isCounted: true)
    byteCount = start
    return true
  }

  /// Whether a write has stopped before the end of the block, and left the filler from there to the end of the file.
  private mutating func isShortWrite(_ block: Range<Int>) throws(FileSystemError) -> Bool {
    guard block.upperBound < byteCount || LogFiller.canEnd(at: byteCount) else { return false }
    guard block.upperBound <= byteCount else {
      // The previous block may have left only the filler's last line end. Any other block is torn because the file ends
      // within it.
      let rest: ArraySlice<UInt8> = try bytes(at: block.lowerBound, count: 3)
      return rest.count <= 2 && rest.last == 10
    }
    for at in stride(
      from: LogFiller.lastDistinctOffset(ofBlockEndingAt: block.upperBound), to: byteCount, by: LogFiller.sectorBytes)
    {
      guard LogFiller.continues(with: try bytes(at: at, count: LogFiller.sectorBytes), at: at) else { return false }
    }
    return true
  }

  /// Whether a block was cut after a command, and a later start has appended to it. Each start begins with an
  /// annotation, which no block of the log contains. The chain of the next block shows whether that was really so.
  private mutating func isContinued(_ block: Range<Int>) throws(FileSystemError) -> Bool {
    var at: Int = block.lowerBound
    while at < block.upperBound {
      if try bytes(at: at, count: 1).first == UInt8(ascii: "#") { return true }
      guard let next = try endOfItem(at: at) else { return false }
      at = next
    }
    return false
  }

  /// Where the command or annotation at `start` ends, which is beyond the file if it is incomplete; nil if it is
  /// malformed.
  private mutating func endOfItem(at start: Int) throws(FileSystemError) -> Int? {
    var at: Int = start
    var missing: Int?
    while missing ?? 1 > 0 {
      let whole: ArraySlice<UInt8>? = try line(at: at)
      guard whole != nil || byteCount - at <= Self.lineBytesMax else { return nil }
      let line: ArraySlice<UInt8> =
        if let whole { whole } else { Array(try bytes(at: at, count: Self.lineBytesMax))[...] }
      if whole == nil, line.isEmpty { return .max }
      at += line.count + 1
      // A power failure leaves zeros.
      if missing == nil, line.first == UInt8(ascii: "#") { return line.contains(0) ? nil : at }
      let digits: ArraySlice<UInt8> = line.dropFirst().prefix { (48...57).contains($0) }
      let rest: ArraySlice<UInt8> = line.dropFirst(1 + digits.count)
      guard line.first == UInt8(ascii: missing == nil ? "*" : "$"), rest == [13] || whole == nil && rest.isEmpty else {
        return nil
      }
      if whole == nil { return .max }
      guard let number = UInt32(String(decoding: digits, as: UTF8.self)), missing != nil || number > 0 else {
        return nil
      }
      if missing != nil {
        guard [13, 10].starts(with: try bytes(at: at + Int(number), count: 2)) else { return nil }
        at += Int(number) + 2
      }
      missing = missing.map { $0 - 1 } ?? Int(number)
    }
    return at
  }

  /// Without its line feed; nil if there is none in reach.
  private mutating func line(at start: Int) throws(FileSystemError) -> ArraySlice<UInt8>? {
    let bytes: ArraySlice<UInt8> = try bytes(at: start, count: Self.lineBytesMax + 1)
    // A copy, or the window would be copied when it moves.
    return bytes.firstIndex(of: 10).map { Array(bytes[..<$0])[...] }
  }

  private mutating func addLoose(upTo end: Int) throws(FileSystemError) {
    var digest: FileDigest = digest
    try read(digest.byteCount..<end) { digest.add(loose: $0) }
    self.digest = digest
  }

  private mutating func read(_ range: Range<Int>, _ body: (UnsafeRawBufferPointer) -> Void) throws(FileSystemError) {
    for start in stride(from: range.lowerBound, to: range.upperBound, by: Self.windowBytes / 4) {
      try bytes(at: start, count: min(Self.windowBytes / 4, range.upperBound - start)).withUnsafeBytes(body)
    }
  }

  /// Fewer at the end of the file.
  private mutating func bytes(at start: Int, count: Int) throws(FileSystemError) -> ArraySlice<UInt8> {
    guard start < byteCount else { return [] }
    let limit: Int = min(start + count, byteCount)
    if start < windowStart || limit > windowStart + window.count {
      let wanted: Int = min(Self.windowBytes, byteCount - start)
      guard pace(wanted) else {
        throw FileSystemError(.read, path: file.path, code: 0, reason: "the check was cancelled")
      }
      window = try file.bytes(at: start, count: wanted)
      windowStart = start
      guard window.count == wanted else {
        throw FileSystemError(.read, path: file.path, code: 0, reason: "the file has become shorter")
      }
    }
    return window[(start - windowStart)..<(limit - windowStart)]
  }
}
