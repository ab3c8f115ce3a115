/// A node's own record for its backup: when each transaction ended, and how much of the log must be kept. Every member
/// has one, so that a new leader can add what the old one has not written. It is used under the node's lock, and never
/// waits for the `BackupMachine`.
package struct BackupJournal: Sendable {
  /// The next segment.
  struct Cut {
    let end: Int64
    var marks: [LogMark]
    var times: (Int64, Int64)
    let form: BackupObject.Form
  }

  package var isOn: Bool = false
  /// Milliseconds since 1970. The node's own time may be a tick old when the embedding program writes.
  package var clock: (@Sendable () -> Int64)?
  package var status: BackupStatus = BackupStatus()
  package var watchdog: BackupWatchdog = BackupWatchdog()
  /// The time of the leader's last stamp, and how far the log has that time.
  package var stamp: LogMark = LogMark(offset: 0, time: 0)
  /// Changes with the role, the data and the clock. A run ends then.
  package private(set) var turn: Int = 0
  /// Changes with the data and the clock. Offsets of different eras have nothing to do with each other.
  package private(set) var era: Int = 0
  /// The log no longer describes the data, or its times, so that a new timeline must begin.
  private(set) var needsTimeline: Bool = false
  private(set) var hasFollowed: Bool = false
  /// At most one for each millisecond, oldest first. The times before the first one are unknown.
  private var marks: [LogMark] = []
  /// The backup has the log up to here; nil while this node does not write it.
  private var cursor: Int64?
  /// How far the log was committed when this node's turn ended.
  private(set) var endOfTurn: Int64?
  /// The largest transaction that the backup lacks.
  private var largest: Range<Int64> = 0..<0

  /// A backup that lags further continues from the append-only file, or begins a new timeline.
  private static let retainedBytes: Int64 = 64 << 20
  /// For a successor. A leader writes every few seconds.
  private static let retainedMilliseconds: Int64 = 60_000
  private static let marksMax: Int = 400_000

  package init() {}

  // MARK: the node

  package var hasMarks: Bool { !marks.isEmpty }
  package var lastTime: Int64? { marks.last?.time }

  /// The log has grown. Returns a warning if the clock was set back.
  package mutating func mark(_ end: Int64, now: Int64, isReplica: Bool, hasQuorum: Bool) -> String? {
    guard let last = marks.last else {
      marks.append(LogMark(offset: end, time: now))
      return nil
    }
    // A follower's times are those of its leader's stamps.
    let time: Int64 = hasQuorum && isReplica ? last.time : now
    guard last.time - time <= BackupCatalog.clockTolerance else {
      interrupt(isReplica: isReplica)
      marks.append(LogMark(offset: end, time: time))
      return "The clock was set back by \((last.time - time) / 1000) seconds. The backup begins a new timeline."
    }
    if end - last.offset > largest.upperBound - largest.lowerBound { largest = last.offset..<end }
    // One mark for each megabyte stays, so that few segments end within a transaction.
    if time <= last.time, marks.count > 1, end - marks[marks.count - 2].offset < 1 << 20 { marks.removeLast() }
    append(LogMark(offset: end, time: max(time, last.time)))
    return nil
  }

  /// The leader says that the writes from `start` on happened at `time`.
  package mutating func noteStamp(start: Int64, time: Int64) {
    let before: Int64 = min(time, marks.last?.time ?? time)
    while marks.last?.offset ?? -1 >= start { marks.removeLast() }
    append(LogMark(offset: start, time: before))
    // This one moves on as the log grows.
    append(LogMark(offset: start, time: time))
  }

  private mutating func append(_ mark: LogMark) {
    if marks.count >= Self.marksMax { marks.removeFirst(Self.marksMax / 4) }
    marks.append(mark)
  }

  /// The data or the times have changed in a way that the log does not show.
  package mutating func interrupt(isReplica: Bool) {
    turn += 1
    era += 1
    marks = []
    needsTimeline = !isReplica
    endRun()
  }

  /// - Parameter committed: nil unless the node has led a quorum
  package mutating func roleChanged(isReplica: Bool, logEnd: Int64, committed: Int64?) {
    turn += 1
    hasFollowed = hasFollowed || isReplica
    stamp = LogMark(offset: logEnd, time: 0)
    if cursor != nil, endOfTurn == nil { endOfTurn = min(committed ?? logEnd, logEnd) }
    // The copy moves on as the log grows, and the last segment can still end here.
    if let last = marks.last { append(last) }
  }

  package mutating func forgetMarks() { marks = [] }

  /// Forgets old marks, and returns the offset from which the log is needed.
  package mutating func trim(logEnd end: Int64) -> Int64 {
    guard let cursor else {
      let oldest: Int64 = (marks.last?.time ?? 0) - Self.retainedMilliseconds
      let recent: Int64 = marks.isEmpty ? end : marks[max(0, firstMark { $0.time > oldest } - 1)].offset
      return max(0, recent - Rest.idleBytesMax, end - Self.retainedBytes)
    }
    let old: Int = firstMark { $0.offset > cursor } - 1
    if old > marks.count / 8 { marks.removeFirst(old) }
    if largest.upperBound <= cursor { largest = 0..<0 }
    return max(cursor, end - Self.retainedBytes - (largest.upperBound - largest.lowerBound))
  }

  /// The index of the first mark that passes a test which all later ones pass, too.
  private func firstMark(where passes: (LogMark) -> Bool) -> Int {
    var candidates: Range<Int> = marks.indices
    while !candidates.isEmpty {
      let middle: Int = (candidates.lowerBound + candidates.upperBound) / 2
      candidates = passes(marks[middle]) ? candidates.lowerBound..<middle : middle + 1..<candidates.upperBound
    }
    return candidates.lowerBound
  }

  /// The age of the oldest write that the backup lacks, in milliseconds.
  package func lag(now: Int64) -> Int64 {
    guard let shipped = cursor.map({ max($0, status.idleEnd) }) else {
      return status.waitingMilliseconds + (watchdog.stall ?? 0)
    }
    return marks.dropFirst(firstMark { $0.offset > shipped }).first.map { max(0, now - $0.time) } ?? 0
  }

  // MARK: the machine

  /// The backup has the log up to `offset`.
  mutating func reached(_ offset: Int64, era: Int) { if era == self.era { cursor = offset } }

  mutating func snapshotWritten(era: Int) { if era == self.era { needsTimeline = false } }

  mutating func endRun() {
    cursor = nil
    endOfTurn = nil
    status.idleEnd = -1
  }

  /// At most `limit` bytes. nil if no transaction ends between the offsets.
  func cut(after offset: Int64, upTo end: Int64, limit: Int64) -> Cut? {
    let index: Int = firstMark { $0.offset > offset }
    guard let first = marks.dropFirst(index).first, first.offset <= end else { return nil }
    guard first.offset - offset <= limit else {
      return Cut(end: offset + limit, marks: [], times: (first.time, first.time), form: .open)
    }
    let taken: [LogMark] =
      index == 0 ? [first] : Array(marks[index..<firstMark { $0.offset > min(end, offset + limit) }])
    let last: LogMark = taken.last ?? first
    return Cut(end: last.offset, marks: taken, times: (first.time, last.time), form: index == 0 ? .untimed : .plain)
  }
}

/// The machine's report, for INFO.
package struct BackupStatus: Hashable, Sendable {
  package var isWriting: Bool = false
  /// The backup can be restored up to this node's recent writes.
  package var isCurrent: Bool = false
  package var error: String?
  /// Why a node that does not lead cannot list or read the store.
  package var probeError: String?
  /// Milliseconds since 1970.
  package var verifiedAt: Int64?
  package var byteCount: Int = 0
  /// The log up to here changes no data, and is written later.
  var idleEnd: Int64 = -1
  /// For how long the node has led without writing the backup.
  var waitingMilliseconds: Int64 = 0

  /// The value of `tern_backup_status` on a primary.
  package var word: String { error != nil ? "err" : isCurrent ? "ok" : "starting" }
}
