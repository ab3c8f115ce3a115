internal import TernEngine

/// Finds out, while the append only file is loaded, which part of which log its increments are.
///
/// Each increment records this itself, after the SELECT that it may begin with, and again whenever the log gets another
/// id:
///
///     #TERN:<replication id>:<offset>\r\n
///     #TERN:<replication id>:<history epoch>:<offset>\r\n      in a group with a quorum
///
/// All following bytes belong to the log from that offset on, except other lines with `#`, which Redis ignores. A file
/// without such a line was written by another server; then nothing is known until the next one. An increment without
/// any command continues the RDB before it.
package struct AOFLogScan: Sendable {
  package private(set) var increments: [AOFLogIndex.Increment] = []
  /// The id of the loaded data; nil if unknown.
  package private(set) var replicationID: String?
  package private(set) var offset: Int64 = 0
  /// The epoch of the newest leadership whose data the files contain; 0: none.
  package private(set) var historyEpoch: UInt64 = 0

  /// The ids that the log had before `replicationID`, oldest first, and the offsets at which they were replaced.
  package private(set) var formerIDs: [(id: String, end: Int64)] = []

  private var current: AOFLoadPlan.File?
  /// Whether the current file has identified itself.
  private var isAnnounced = false
  private var base: (id: String?, epoch: UInt64, offset: Int64?) = (nil, 0, nil)
  /// Where the present run begins in the file.
  private var runStart = 0
  /// The line just before the present run, if it announces a block; where it begins; and the sum of the block before
  /// it.
  private var block: (line: LogBlock, start: Int, previous: UInt32)?
  /// The checksum of the last complete block.
  private var sum: UInt32 = 0

  /// The offsets that `mark` has returned, as far as they belong to the log that the files end with.
  package private(set) var marks: [Int64] = []
  /// The byte positions, counted over all files, that are still to be marked.
  private var markPositions: [Int]
  /// The range of byte positions that the current file covers, counted over all files.
  private var span: Range<Int> = 0..<0

  /// - Parameter markPositions: byte positions for `mark`, counted over all files, in ascending order
  package init(markPositions: [Int] = []) { self.markPositions = markPositions }

  /// `name` is the replication id, with `:` and the history epoch if there is one.
  package static func line(_ name: String, _ offset: Int64) -> [UInt8] { Array("#TERN:\(name):\(offset)\r\n".utf8) }

  /// The command that an increment must begin with, since each file is read from database 0 on.
  package static func select(_ database: Int) -> [UInt8]? {
    database == 0 ? nil : RESPCommand.encode("SELECT", String(database))
  }

  /// The history epoch in such a name.
  package static func epoch(in name: String) -> UInt64 {
    name.split(separator: ":").dropFirst().first.flatMap { UInt64($0) } ?? 0
  }

  private static func parse(_ line: [UInt8]) -> (id: String, epoch: UInt64, offset: Int64)? {
    let text = String(decoding: line, as: UTF8.self)
    guard text.hasPrefix("#TERN:") else { return nil }
    let words = text.dropFirst(6).split(separator: ":", omittingEmptySubsequences: false)
    guard (2...3).contains(words.count), words[0].utf8.count == 40, let offset = words.last.flatMap({ Int64($0) }),
      offset >= 0,
      offset < Int64.max / 4, let epoch = words.count == 3 ? UInt64(words[1]) : 0
    else { return nil }
    return (String(words[0]), epoch, offset)
  }

  /// `position` is where in the file the event ends; `lineBytes` the length of a line with `#`, with its end.
  package mutating func note(_ event: AOFReplay.Event, position: Int, lineBytes: Int) {
    switch event {
    case .file(let file):
      current = file.isBase ? nil : file
      span = span.upperBound..<span.upperBound + file.byteCount
      isAnnounced = false
      (runStart, block, sum) = (0, nil, 0)
      base = (nil, 0, nil)
      if file.isBase { forget() }
    case .rdb(.aux(let name, let value)):
      if name == Array("repl-id".utf8) { base.id = String(decoding: value, as: UTF8.self) }
      if name == Array("tern-history-epoch".utf8) { base.epoch = UInt64(String(decoding: value, as: UTF8.self)) ?? 0 }
      if name == Array("repl-offset".utf8) { base.offset = Int64(String(decoding: value, as: UTF8.self)) }
    case .rdb, .keys, .fileRead: break
    case .timestamp: endRun(at: position - lineBytes, next: position)
    case .annotation(let line):
      endRun(at: position - lineBytes, next: position)
      if let header = LogBlock(line: line[...]) {
        block = (header, position - lineBytes, sum)
        // The other blocks contain annotations, which end runs.
        if !header.isCounted { sum = header.sum }
      } else if let (id, epoch, offset) = Self.parse(line) {
        announce(id, epoch, offset, position)
      }
    case .command(let arguments):
      guard !isAnnounced, current != nil else { return }
      // A new increment begins with the database that the log was in.
      if arguments.count == 2, String(decoding: arguments[0], as: UTF8.self).uppercased() == "SELECT" { return }
      forget()
    case .transaction: if !isAnnounced, current != nil { forget() }
    case .endOfFile:
      endRun(at: position, next: position)
      if current == nil, let id = base.id, let offset = base.offset, id.utf8.count == 40,
        (0..<Int64.max / 4).contains(offset)
      {
        replicationID = id
        historyEpoch = base.epoch
        self.offset = offset
      }
      if isAnnounced, !increments.isEmpty { increments[increments.count - 1].fileEnd = position }
      current = nil
    }
  }

  /// The offset at which the known increments begin.
  package var start: Int64 { increments.first?.logStart ?? offset }

  /// Ends the scan if the log has reached the offset `limit` at this position in the current file.
  package mutating func stops(at limit: Int64, position: Int) -> Bool {
    guard isAnnounced, offset + Int64(position - runStart) >= limit, current != nil else { return false }
    endRun(at: position, next: position)
    return true
  }

  /// Call this between two events. Returns the log's offset if another of the `markPositions` has been passed.
  package mutating func mark(position: Int) -> Int64? {
    let place: Int = span.lowerBound + position
    guard place >= markPositions.first ?? .max, isAnnounced, current != nil else { return nil }
    markPositions.removeAll { $0 <= place }
    marks.append(offset + Int64(position - runStart))
    return marks.last
  }

  private mutating func forget() {
    marks = []
    formerIDs = []
    increments = []
    replicationID = nil
    historyEpoch = 0
    offset = 0
  }

  private mutating func announce(_ id: String, _ epoch: UInt64, _ offset: Int64, _ position: Int) {
    guard let current else { return }
    // There is a gap, or another server has appended something.
    if replicationID != nil, offset != self.offset { forget() }
    if let former: String = replicationID, former != id { formerIDs.append((id: former, end: offset)) }
    replicationID = id
    historyEpoch = epoch
    self.offset = offset
    if increments.last?.name != current.name {
      increments.append(
        AOFLogIndex.Increment(name: current.name, path: current.path, logOffset: offset, fileEnd: position))
    }
    isAnnounced = true
    runStart = position
  }

  private mutating func endRun(at end: Int, next: Int) {
    defer { (runStart, block) = (next, nil) }
    let count = end - runStart
    // A block of another length was cut, or continued by another server.
    let whole: (line: LogBlock, start: Int, previous: UInt32)? = block.flatMap {
      $0.line.isCounted && $0.line.byteCount == count ? $0 : nil
    }
    if let block, block.line.isCounted, count >= block.line.byteCount { sum = block.line.sum }
    guard isAnnounced, count > 0, !increments.isEmpty else { return }
    let start: Int = whole?.start ?? runStart
    increments[increments.count - 1].add(count, at: start, fileCount: end - start, after: whole?.previous)
    increments[increments.count - 1].fileEnd = next
    offset += Int64(count)
  }
}
