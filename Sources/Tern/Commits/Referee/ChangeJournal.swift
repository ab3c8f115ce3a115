internal import TernEngine
internal import TernNode

/// The names of the keys that the end of a leader's log has changed, in any database.
///
/// It reads the log when a condition needs it, or when a part that is only seconds old is about to be freed. Other
/// writes pay nothing.
final class ChangeJournal {
  /// Changes are kept for one to two periods. A period also ends after this many changes, which bounds the memory.
  private static let periodMilliseconds: Int64 = 3000
  private static let periodChangesMax: Int = 1 << 19
  /// A gap of up to this size is read rather than skipped, since a slower follower may still need the earlier changes.
  private static let gapBytesMax: Int64 = 64 << 10

  private unowned(unsafe) let core: NodeCore
  /// `end` is the offset after the command. The names follow each other in `names`.
  private var changes: [(end: Int64, nameBytes: Int)] = []
  private var names: [UInt8] = []
  /// The `end` of the last command that may have changed any key.
  private var latestOfAll: Int64 = -1
  private var covered: ClosedRange<Int64>?
  /// The length of the present transaction's effects that it has read. They are not in the log yet.
  private var pendingBytes: Int = 0
  /// The offsets at which the previous and the present period began.
  private var periods: (previous: Int64, present: Int64, since: Int64)

  init(_ core: NodeCore) {
    self.core = core
    periods = (core.engine.log.endOffset, core.engine.log.endOffset, core.steadyTime)
  }

  func beginTransaction() { pendingBytes = 0 }

  /// The first key that has changed after the position and matches. It is empty if any key may have changed.
  func change(after position: HistoryPosition, where matches: (UnsafeRawBufferPointer) -> Bool) -> Bytes? {
    guard core.includes(position), cover(from: position.offset) else { return "" }
    if !TransactionPlants.has(.ignoresOwnBatch) {
      let pending = UnsafeRawBufferPointer(rebasing: core.engine.effects.pendingBytes.dropFirst(pendingBytes))
      pendingBytes += note(pending) { [end = core.engine.log.endOffset] _ in end + 1 }
    }
    guard latestOfAll <= position.offset else { return "" }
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

  /// Called at each tick, at the latest.
  func willTrim(to offset: Int64) {
    if core.steadyTime - periods.since >= Self.periodMilliseconds || changes.count > Self.periodChangesMax {
      beginPeriod()
    }
    guard offset > periods.previous else { return }
    if let covered, covered.lowerBound <= periods.previous, covered.upperBound >= offset { return }
    _ = cover(from: periods.previous)
  }

  private func beginPeriod() {
    periods = (periods.present, core.engine.log.endOffset, core.steadyTime)
    guard let known: ClosedRange<Int64> = covered, known.upperBound > periods.previous else { return forget() }
    let count: Int = changes.firstIndex { $0.end > periods.previous } ?? changes.count
    names.removeFirst(changes[..<count].reduce(0) { $0 + $1.nameBytes })
    changes.removeFirst(count)
    covered = max(known.lowerBound, periods.previous)...known.upperBound
  }

  private func forget() {
    changes = []
    names = []
    latestOfAll = -1
    covered = nil
    pendingBytes = 0
  }

  /// Returns false if the log does not go back that far, or no command begins there.
  private func cover(from offset: Int64) -> Bool {
    let log: Log = core.engine.log
    var known: ClosedRange<Int64> = offset...offset
    if let covered, covered.lowerBound <= offset, covered.upperBound >= log.startOffset,
      offset - covered.upperBound <= Self.gapBytesMax || covered.lowerBound < log.startOffset
    {
      known = covered
    } else {
      guard offset >= log.startOffset else { return false }
      forget()
    }
    covered = read(log, from: known.upperBound) ? known.lowerBound...log.endOffset : nil
    return covered != nil
  }

  private func read(_ log: Log, from start: Int64) -> Bool {
    var offset: Int64 = start
    func take(_ bytes: UnsafeRawBufferPointer) -> Int { note(bytes) { offset + Int64($0) } }
    while offset < log.endOffset {
      guard var count: Int = log.withBytes(from: offset, limit: .max, take) else { return false }
      var limit: Int = 4096
      // The command continues in the log's next chunk.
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

  /// Returns the length of the whole commands.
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
      if !hasKeys { latestOfAll = offset(end) }
      count = end
    }
    return count
  }
}
