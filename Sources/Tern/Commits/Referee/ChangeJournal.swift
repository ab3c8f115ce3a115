internal import TernEngine
internal import TernNode

/// Records which keys the most recent part of a leader's log has changed, regardless of their database. The leader uses
/// it to find out whether a key has changed since a follower read it. The node's lock guards the journal.
///
/// The journal parses the log lazily: when an entry's conditions are checked, or when a part of the log that is only
/// seconds old is about to be freed. Ordinary writes therefore pay nothing for it.
///
/// Time is divided into *periods*, and the journal keeps the changes of the current and the previous period.
final class ChangeJournal {
  private struct Periods {
    /// The log offset at which the previous period began.
    let previousOffset: Int64
    /// The log offset at which the current period began.
    let currentOffset: Int64
    /// The steady time, in milliseconds, at which the current period began.
    let currentStartTime: Int64
  }

  /// The length of a period in milliseconds. A change is kept for between one and two periods.
  private static let periodMilliseconds: Int64 = 3000
  /// A period ends early if the journal holds more than this many changes, which bounds its memory use.
  private static let periodChangesMax: Int = 1 << 19
  /// If a check begins at most this many bytes after the part of the log that the journal covers, the journal reads the
  /// gap instead of starting over. That preserves the earlier changes, which a slower follower may still need.
  private static let gapBytesMax: Int64 = 64 << 10

  private unowned(unsafe) let core: NodeCore
  /// One element for each changed key, in log order. `end` is the log offset just after the command that made the
  /// change, and `nameBytes` is the length of the key's name in `names`.
  private var changes: [(end: Int64, nameBytes: Int)] = []
  /// The names of the changed keys, concatenated in the order of `changes`.
  private var names: [UInt8] = []
  /// The log offset just after the last command that writes without naming its keys, such as FLUSHDB. Such a command
  /// may have changed any key. The value is -1 if the journal has seen none.
  private var lastGlobalChange: Int64 = -1
  /// The range of log offsets whose changes the journal has recorded, or nil if it covers nothing.
  private var covered: ClosedRange<Int64>?
  /// How many bytes of the current transaction's writes the journal has already read. Those writes are not in the log
  /// yet.
  private var pendingBytes: Int = 0
  private var periods: Periods

  init(_ core: NodeCore) {
    self.core = core
    let logEnd: Int64 = core.engine.log.endOffset
    periods = Periods(previousOffset: logEnd, currentOffset: logEnd, currentStartTime: core.steadyTime)
  }

  func beginTransaction() { pendingBytes = 0 }

  /// Returns the most recently changed key that satisfies `matches` and has changed after `position`, or nil if there
  /// is none. Returns an empty name if the journal cannot tell, so that any key may have changed.
  func change(after position: HistoryPosition, where matches: (UnsafeRawBufferPointer) -> Bool) -> Bytes? {
    guard core.includes(position), cover(from: position.offset) else { return "" }
    if !TransactionPlants.has(.ignoresOwnBatch) {
      let pending = UnsafeRawBufferPointer(rebasing: core.engine.effects.pendingBytes.dropFirst(pendingBytes))
      pendingBytes += note(pending) { [end = core.engine.log.endOffset] _ in end + 1 }
    }
    guard lastGlobalChange <= position.offset else { return "" }
    return names.withUnsafeBytes { names in
      var end: Int = names.count
      for change in changes.reversed() {
        guard change.end > position.offset else { break }
        let name = UnsafeRawBufferPointer(rebasing: names[end - change.nameBytes..<end])
        if matches(name) { return Bytes(keyspaceBytes: name) }
        end -= change.nameBytes
      }
      return nil
    }
  }

  /// Records the recent changes in the log before the log is freed up to `offset`. The node calls this at least once
  /// per tick, so it is also where a new period begins.
  func willTrim(to offset: Int64) {
    if core.steadyTime - periods.currentStartTime >= Self.periodMilliseconds || changes.count > Self.periodChangesMax {
      beginPeriod()
    }
    guard offset > periods.previousOffset else { return }
    if let covered, covered.lowerBound <= periods.previousOffset, covered.upperBound >= offset { return }
    _ = cover(from: periods.previousOffset)
  }

  private func beginPeriod() {
    periods = Periods(
      previousOffset: periods.currentOffset, currentOffset: core.engine.log.endOffset, currentStartTime: core.steadyTime
    )
    guard let known: ClosedRange<Int64> = covered, known.upperBound > periods.previousOffset else { return forget() }
    let count: Int = changes.firstIndex { $0.end > periods.previousOffset } ?? changes.count
    names.removeFirst(changes[..<count].reduce(0) { $0 + $1.nameBytes })
    changes.removeFirst(count)
    covered = max(known.lowerBound, periods.previousOffset)...known.upperBound
  }

  private func forget() {
    changes = []
    names = []
    lastGlobalChange = -1
    covered = nil
    pendingBytes = 0
  }

  /// Makes the journal cover the log from `offset` to its end. Returns false if that part of the log has already been
  /// freed, or if `offset` is not the start of a command.
  private func cover(from offset: Int64) -> Bool {
    let log: Log = core.engine.log
    var known: ClosedRange<Int64> = offset...offset
    if let covered, Self.shouldExtend(covered, toCover: offset, logStart: log.startOffset) {
      known = covered
    } else {
      guard offset >= log.startOffset else { return false }
      forget()
    }
    covered = read(log, from: known.upperBound) ? known.lowerBound...log.endOffset : nil
    return covered != nil
  }

  /// Returns whether the journal should keep its recorded changes and read on from their end, rather than start over at
  /// `offset`. It keeps them if the gap is small, or if they could not be read from the log again.
  private static func shouldExtend(_ covered: ClosedRange<Int64>, toCover offset: Int64, logStart: Int64) -> Bool {
    guard covered.lowerBound <= offset, covered.upperBound >= logStart else { return false }
    return offset - covered.upperBound <= gapBytesMax || covered.lowerBound < logStart
  }

  private func read(_ log: Log, from start: Int64) -> Bool {
    var offset: Int64 = start
    func take(_ bytes: UnsafeRawBufferPointer) -> Int { note(bytes) { offset + Int64($0) } }
    while offset < log.endOffset {
      guard var count: Int = log.withBytes(from: offset, limit: .max, take) else { return false }
      var limit: Int = 4096
      // A count of zero means that the command continues in the log's next chunk. Copy ever larger ranges of the log
      // until one contains the whole command.
      while count == 0 {
        let bytes: [UInt8] = log.bytes(from: offset, limit: limit) ?? []
        count = bytes.withUnsafeBytes(take)
        if count == 0, bytes.count < limit { return false }
        limit *= 4
      }
      offset += Int64(count)
    }
    return offset == log.endOffset
  }

  /// Records the keys that the commands in `bytes` change, except for the keys of commit receipts (see `Receipt`).
  /// `offset` converts a position in `bytes` to a log offset.
  ///
  /// - Returns: the number of bytes consumed, which excludes an incomplete command at the end
  private func note(_ bytes: UnsafeRawBufferPointer, offset: (_ end: Int) -> Int64) -> Int {
    let table: CommandTable = core.engine.table
    var scan = CommandScan()
    var count: Int = 0
    while let end: Int = scan.read(bytes, at: count) {
      let hasKeys: Bool = scan.visitChangedKeys(table) { name in
        guard name.first != UInt8(ascii: "_") || !name.starts(with: Receipt.prefix.utf8) else { return }
        changes.append((offset(end), name.count))
        names += name
      }
      if !hasKeys { lastGlobalChange = offset(end) }
      count = end
    }
    return count
  }
}
