/// The bookkeeping that a node does for its backup: when each transaction in the log ended, and how much of the log the
/// node must keep in memory.
///
/// The times are kept as *marks*, each of which pairs a log offset with a time. The leader of a quorum also writes its
/// time into the log, in entries called *stamps*, from which followers derive their marks. Every member keeps a
/// journal, so that a new leader can upload the writes that the old leader did not.
///
/// The node's lock guards the journal. No method waits for the `BackupMachine`.
package struct BackupJournal: Sendable {
  /// Describes the range of the log that goes into the next segment of the backup.
  struct SegmentBounds {
    let end: Int64
    var marks: [LogMark]
    var firstTime: Int64
    var lastTime: Int64
    let form: BackupObject.Form
  }

  package var isOn: Bool = false
  /// Reads the wall clock, in milliseconds since 1970. Marks use this clock because the node's cached time may be one
  /// tick old when the embedding program writes.
  package var clock: (@Sendable () -> Int64)?
  package var status: BackupStatus = BackupStatus()
  /// The `restorePoint` of the node's `BackupClaims`, which INFO shows to members that start later.
  package var restorePoint: String?
  package var watchdog: BackupWatchdog = BackupWatchdog()
  /// On a quorum leader: the time in the last stamp that the leader has logged, and the offset up to which the log's
  /// writes have been dated by stamps.
  package var stamp: LogMark = LogMark(offset: 0, time: 0)
  /// A counter that increases when the node's role changes, its data are replaced, or its clock jumps. When the counter
  /// changes, the backup's current run ends.
  package private(set) var leadershipNumber: Int = 0
  /// A counter that increases when the node's data are replaced or its clock jumps. Log offsets from different eras
  /// must not be compared with each other.
  package private(set) var era: Int = 0
  /// Whether the backup must begin a new timeline, because the data or the clock have changed in a way that the log
  /// does not record.
  private(set) var needsTimeline: Bool = false
  /// Whether the node has ever become a replica or a follower since the process started.
  private(set) var hasFollowed: Bool = false
  /// The times at which transactions ended, oldest first. Transactions that end in the same millisecond normally share
  /// one mark. The times of the transactions before the first mark are unknown.
  private var marks: [LogMark] = []
  /// The offset up to which the log has been uploaded, or nil while this node does not write the backup.
  private var cursor: Int64?
  /// The offset up to which the log was committed when this node lost its leadership. The node still uploads the log up
  /// to this offset.
  private(set) var endOfLeadership: Int64?
  /// The log offsets of the largest transaction that has not been uploaded yet. `trim` keeps that much extra log, so
  /// that a single huge transaction is not discarded before its upload.
  private var largestTransaction: Range<Int64> = 0..<0

  /// The most bytes of log that the node keeps in memory for the backup. A backup that lags further behind reads the
  /// log from the append-only file, or begins a new timeline if that is not possible.
  private static let retainedBytes: Int64 = 64 << 20
  /// How much recent log a node keeps while it does not write the backup, so that it can continue the timeline after a
  /// failover. One minute is enough, because the leader uploads every few seconds.
  private static let retainedMilliseconds: Int64 = 60_000
  private static let marksMax: Int = 400_000

  package init() {}

  // MARK: Called by the node

  package var hasMarks: Bool { !marks.isEmpty }
  package var lastTime: Int64? { marks.last?.time }

  /// Records that the log has grown to the offset `end`. Returns a warning for the server log if the wall clock was set
  /// back, in which case the backup begins a new timeline.
  package mutating func mark(_ end: Int64, now: Int64, isReplica: Bool, hasQuorum: Bool) -> String? {
    guard let last = marks.last else {
      marks.append(LogMark(offset: end, time: now))
      return nil
    }
    // A follower in a quorum ignores its own clock. Its time only advances with the leader's stamps (see `noteStamp`).
    let time: Int64 = hasQuorum && isReplica ? last.time : now
    guard last.time - time <= BackupCatalog.clockTolerance else {
      interrupt(isReplica: isReplica)
      marks.append(LogMark(offset: end, time: time))
      return "The clock was set back by \((last.time - time) / 1000) seconds. The backup begins a new timeline."
    }
    if end - last.offset > largestTransactionBytes { largestTransaction = last.offset..<end }
    // If the time has not advanced, the new mark replaces the last mark. About one mark per megabyte is kept anyway,
    // because a segment that finds no mark to end at has to end in the middle of a transaction.
    let canReplaceLastMark: Bool = time <= last.time && marks.count > 1
    if canReplaceLastMark, end - marks[marks.count - 2].offset < 1 << 20 { marks.removeLast() }
    append(LogMark(offset: end, time: max(time, last.time)))
    return nil
  }

  private var largestTransactionBytes: Int64 { largestTransaction.upperBound - largestTransaction.lowerBound }

  /// Applies a stamp from the leader, which says that the writes from the offset `start` onward happened at `time`.
  package mutating func noteStamp(start: Int64, time: Int64) {
    let previousTime: Int64 = min(time, marks.last?.time ?? time)
    while marks.last?.offset ?? -1 >= start { marks.removeLast() }
    append(LogMark(offset: start, time: previousTime))
    // This second mark carries the stamp's time. Later calls of `mark` move it forward as the log grows.
    append(LogMark(offset: start, time: time))
  }

  private mutating func append(_ mark: LogMark) {
    if marks.count >= Self.marksMax { marks.removeFirst(Self.marksMax / 4) }
    marks.append(mark)
  }

  /// Records that the data or the clock have changed in a way that the log does not show, as in a full sync or a clock
  /// jump. This ends the backup's current run. Unless the node is a replica, its next run must begin a new timeline.
  package mutating func interrupt(isReplica: Bool) {
    leadershipNumber += 1
    era += 1
    marks = []
    needsTimeline = !isReplica
    endRun()
  }

  /// Records that the node has gained or lost the leadership.
  ///
  /// - Parameter committed: The commit offset if the node was the leader of a quorum until now, or nil otherwise.
  package mutating func roleChanged(isReplica: Bool, logEnd: Int64, committed: Int64?) {
    leadershipNumber += 1
    hasFollowed = hasFollowed || isReplica
    stamp = LogMark(offset: logEnd, time: 0)
    if cursor != nil, endOfLeadership == nil { endOfLeadership = min(committed ?? logEnd, logEnd) }
    // The last mark is duplicated, because `mark` may move the last mark forward as the log grows. The original stays
    // at the offset of the role change, so that the former leader's final segment can end there.
    if let last = marks.last { append(last) }
  }

  package mutating func forgetMarks() { marks = [] }

  /// Discards marks that are no longer needed. Returns the offset from which the node must keep its log for the backup.
  package mutating func trim(logEnd end: Int64) -> Int64 {
    guard let cursor else {
      let oldestTime: Int64 = (marks.last?.time ?? 0) - Self.retainedMilliseconds
      let recentStart: Int64 = marks.isEmpty ? end : marks[max(0, firstMark { $0.time > oldestTime } - 1)].offset
      return max(0, recentStart - IdlePeriod.idleBytesMax, end - Self.retainedBytes)
    }
    let obsoleteCount: Int = firstMark { $0.offset > cursor } - 1
    if obsoleteCount > marks.count / 8 { marks.removeFirst(obsoleteCount) }
    if largestTransaction.upperBound <= cursor { largestTransaction = 0..<0 }
    return max(cursor, end - Self.retainedBytes - largestTransactionBytes)
  }

  /// Returns the index of the first mark that satisfies `passes`, or `marks.count` if no mark does. This is a binary
  /// search, so every mark after a passing mark must pass as well.
  private func firstMark(where passes: (LogMark) -> Bool) -> Int {
    var candidates: Range<Int> = marks.indices
    while !candidates.isEmpty {
      let middle: Int = (candidates.lowerBound + candidates.upperBound) / 2
      candidates = passes(marks[middle]) ? candidates.lowerBound..<middle : middle + 1..<candidates.upperBound
    }
    return candidates.lowerBound
  }

  /// Returns the age in milliseconds of the oldest write that has not been uploaded. If the node does not write the
  /// backup yet, the result is how long the node has been waiting to do so.
  package func lag(now: Int64) -> Int64 {
    guard let shipped = cursor.map({ max($0, status.idleEnd) }) else {
      return status.waitingMilliseconds + (watchdog.stall ?? 0)
    }
    return marks.dropFirst(firstMark { $0.offset > shipped }).first.map { max(0, now - $0.time) } ?? 0
  }

  // MARK: Called by the backup machine

  /// Records that the log has been uploaded up to `offset`. A report from an earlier era is ignored.
  mutating func noteUploaded(upTo offset: Int64, era: Int) { if era == self.era { cursor = offset } }

  mutating func snapshotWritten(era: Int) { if era == self.era { needsTimeline = false } }

  mutating func endRun() {
    cursor = nil
    endOfLeadership = nil
    status.idleEnd = -1
  }

  /// Chooses the bounds of the segment that starts at `offset`. The segment ends at or before `end`, and holds at most
  /// `limit` bytes. Returns nil if no mark shows that a transaction ends between `offset` and `end`.
  func nextSegment(after offset: Int64, upTo end: Int64, limit: Int64) -> SegmentBounds? {
    let index: Int = firstMark { $0.offset > offset }
    guard let first = marks.dropFirst(index).first, first.offset <= end else { return nil }
    guard first.offset - offset <= limit else {
      return SegmentBounds(end: offset + limit, marks: [], firstTime: first.time, lastTime: first.time, form: .open)
    }
    let isUntimed: Bool = index == 0
    let included: [LogMark] =
      isUntimed ? [first] : Array(marks[index..<firstMark { $0.offset > min(end, offset + limit) }])
    let last: LogMark = included.last ?? first
    return SegmentBounds(
      end: last.offset, marks: included, firstTime: first.time, lastTime: last.time, form: isUntimed ? .untimed : .plain
    )
  }
}

/// The state of the backup as the `BackupMachine` last reported it. The node shows this state in INFO.
package struct BackupStatus: Hashable, Sendable {
  package var isWriting: Bool = false
  /// Whether this node writes the backup, and the backup can be restored up to the node's recent writes.
  package var isCurrent: Bool = false
  /// Whether this leader cannot begin the backup yet, because a writer outside its quorum may still be running.
  package var isObservingWriter: Bool = false
  package var error: String?
  /// Why this node cannot list or read the store, as found by the `StoreProbe` while the node does not lead.
  package var probeError: String?
  /// When the backup was last verified successfully, in milliseconds since 1970.
  package var verifiedAt: Int64?
  package var byteCount: Int = 0
  /// The offset up to which the log that has not been uploaded changes no data, or -1. That part of the log is uploaded
  /// later, and does not count as lag.
  var idleEnd: Int64 = -1
  /// How long the node has been the leader without having taken over the backup.
  var waitingMilliseconds: Int64 = 0

  /// The value of the INFO field `tern_backup_status` on a primary.
  package var word: String {
    if error != nil { return "err" }
    return isCurrent ? "ok" : "starting"
  }
}
