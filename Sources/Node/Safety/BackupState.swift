internal import TernEngine
package import TernPersistence

/// The node's part in the continuous backup: it notes when each transaction ended, and keeps the recent log. Every member does, so that a
/// new leader can add what the old one has not written. Threads of the driver do the rest, and nothing here waits for them.
package struct BackupState {
  /// The driver's report.
  package struct Status: Sendable {
    package var isWriting: Bool = false
    package var shippingError: String?
    package var upkeepError: String?
    /// Milliseconds since 1970.
    package var verifiedAt: Int64?
    package var byteCount: Int = 0
    /// The log up to here changes no data, and is written later.
    package var idleEnd: Int64 = -1
  }

  /// Everything that the driver needs to know about this node's turn to write the backup.
  package struct Turn: Sendable {
    /// Changes with the role, the data and the clock. The driver's run ends then.
    package let number: Int
    package let epoch: Int64
    package let origin: BackupOrigin
    /// The log no longer describes the data, or its times, so that a new timeline must begin.
    package let needsTimeline: Bool
    /// The log is committed up to here.
    package let end: Int64
    /// A replica's log begins with its full sync, so it can only continue a backup that has got that far.
    package let fullSyncs: Int
  }

  package internal(set) var isOn: Bool = false
  package var status: Status = Status()
  /// At most one for each millisecond, oldest first.
  private var marks: [LogMark] = []
  /// The backup has the log up to here; nil while this node does not write it.
  private var cursor: Int64?
  private(set) var turn: Int = 0
  private(set) var needsTimeline: Bool = false
  /// The time of the leader's last stamp, and how far the log has that time.
  var stamp: LogMark = LogMark(offset: 0, time: 0)

  /// A backup that lags further continues from the append-only file, or begins a new timeline.
  private static let retainedBytes: Int64 = 64 << 20
  /// A leader writes at least every 20 seconds.
  private static let retainedMilliseconds: Int64 = 60_000
  private static let marksMax: Int = 200_000

  /// The log has grown. Returns a warning if the clock was set back.
  mutating func mark(_ end: Int64, now: Int64, isReplica: Bool, hasQuorum: Bool) -> String? {
    // A follower's times are those of its leader's stamps.
    let time: Int64 = hasQuorum && isReplica ? marks.last?.time ?? now : now
    guard let last = marks.last, time <= last.time else {
      marks.append(LogMark(offset: end, time: time))
      return nil
    }
    guard last.time - time <= BackupCatalog.clockTolerance else {
      interrupt(isReplica: isReplica)
      marks.append(LogMark(offset: end, time: time))
      return "The clock was set back by \((last.time - time) / 1000) seconds. The backup begins a new timeline."
    }
    // A segment can only end at a mark.
    if marks.count > 1, end - marks[marks.count - 2].offset < 1 << 20 { marks.removeLast() }
    marks.append(LogMark(offset: end, time: last.time))
    return nil
  }

  /// A stamp in the stream, or in a file.
  mutating func noteStamp(_ message: UnsafeRawBufferPointer) {
    guard let space = message.firstIndex(of: 32),
      let start = Decimal.parse(UnsafeRawBufferPointer(rebasing: message[..<space])),
      let time = Decimal.parse(UnsafeRawBufferPointer(rebasing: message[(space + 1)...])), start >= 0, (0..<1 << 48).contains(time)
    else { return }
    let before: Int64 = min(time, marks.last?.time ?? time)
    while marks.last?.offset ?? -1 >= start { marks.removeLast() }
    // No tick trims them while files are loaded.
    if marks.count > 2 * Self.marksMax { marks.removeFirst(Self.marksMax) }
    // The second one moves on as the log grows.
    marks += [LogMark(offset: start, time: before), LogMark(offset: start, time: time)]
  }

  /// The data or the times have changed in a way that the log does not show.
  mutating func interrupt(isReplica: Bool) {
    (turn, marks, cursor, needsTimeline) = (turn + 1, [], nil, !isReplica)
  }

  mutating func roleChanged(logEnd: Int64) { (turn, cursor, stamp) = (turn + 1, nil, LogMark(offset: logEnd, time: 0)) }

  mutating func forgetMarks() { marks = [] }

  /// Forgets old marks, and returns the offset from which the log is needed.
  mutating func trim(logEnd end: Int64, now: Int64) -> Int64 {
    let oldest: Int64 = (marks.last?.time ?? now) - Self.retainedMilliseconds
    let needed: Int? = marks.firstIndex { mark in
      cursor.map { mark.offset >= $0 } ?? (mark.time > oldest)
    }
    let old: Int = max(0, (needed ?? marks.count) - 1)
    if old > marks.count / 8 { marks.removeFirst(old) }
    if marks.count > Self.marksMax {
      marks = stride(from: marks.count - 1, through: 0, by: -2).reversed().map { marks[$0] }
    }
    return max(cursor ?? marks.first?.offset ?? end, end - Self.retainedBytes)
  }

  /// The backup has the log up to `offset`; nil: this node has stopped writing it.
  package mutating func reached(_ offset: Int64?, turn: Int) {
    guard turn == self.turn else { return }
    (cursor, status.idleEnd) = (offset, -1)
    if offset != nil { needsTimeline = false }
  }

  /// The marks of the next segment, which ends with the last of them. It has at most `limit` bytes, unless its first mark is further away.
  package func marks(after offset: Int64, upTo end: Int64, limit: Int64) -> [LogMark] {
    let committed: ArraySlice<LogMark> = marks.drop { $0.offset <= offset }.prefix { $0.offset <= end }
    return Array(committed.prefix(max(1, committed.prefix { $0.offset - offset <= limit }.count)))
  }

  /// Fields of INFO, with the prefix `tern_backup_`.
  func fields(isReplica: Bool, now: Int64) -> [(String, String)] {
    guard isOn else { return [] }
    let error: String? = isReplica ? nil : status.shippingError ?? status.upkeepError
    var fields: [(String, String)] = [
      ("status", error == nil ? "ok" : "err"), ("writing", status.isWriting && !isReplica ? "1" : "0"),
    ]
    if let error { fields.append(("error", oneLine(error))) }
    guard !isReplica else { return fields }
    let oldest: Int64? = marks.first { $0.offset > max(cursor ?? -1, status.idleEnd) }?.time
    fields += [("lag_seconds", "\(max(0, now - (oldest ?? now)) / 1000)"), ("bytes", "\(status.byteCount)")]
    if let verifiedAt = status.verifiedAt { fields.append(("verified_age_seconds", "\(max(0, now - verifiedAt) / 1000)")) }
    return fields
  }
}
