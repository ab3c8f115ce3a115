internal import TernEngine
internal import TernQuorum

/// The node's view of its append-only files. A thread of the driver writes them and reports its progress.
///
///     off ── opened ──────────────────────────▶ on
///      ├── beginNewFiles ─▶ starting ─ rewritten ─▶ on
///      ◀──────────────── stopped ─────────────────┘
package struct AOFState {
  package enum Phase: Hashable, Sendable {
    case off
    /// `appendonly` was switched on, and the first base is being written. The log is already kept for the files, but
    /// they guarantee nothing yet.
    case starting
    case on
  }

  /// How the files relate to the data.
  package enum Files: Hashable, Sendable {
    case current
    /// New files are being written from a snapshot. The old ones are incomplete or have other data.
    case renewed
    /// A full sync has replaced the data, or the disk failed. Nothing is appended before the snapshot of a rewrite.
    case outdated
  }

  package private(set) var phase = Phase.off
  package private(set) var files: Files = .current
  /// The log is needed from this offset on.
  package var cursor: Int64 = 0
  /// Some offsets after the cursor at which a transaction ends, in order. A block of the file ends at one of them.
  private var boundaries: [Int64] = []
  /// While files are being exchanged, they contain nothing that is logged after this offset.
  var heldFrom: Int64?
  /// If more of the log than this is not written yet, writers wait, too.
  package var lagBytesMax: Int64 = 256 << 20
  package var syncedOffset: Int64 = 0
  /// The system has the log up to here. Only kept for members of a quorum.
  var writtenOffset: Int64 = 0
  package var currentBytes = 0
  package var baseBytes = 0
  /// Why the last write or fsync failed.
  package var writeFailure: String?
  package var delayedSyncs: Int64 = 0
  package var pendingSyncs = 0
  var rewriting = Rewriting()

  package var isOn: Bool { phase == .on }
  package var isStarting: Bool { phase == .starting }
  /// The files have the present data, and accept more.
  var isCurrent: Bool { isOn && files == .current && writeFailure == nil }
  /// New log entries are appended.
  package var isFollowing: Bool { phase != .off && files != .outdated }
  /// The part of the log that is still to be appended.
  var neededFrom: Int64 { isFollowing ? cursor : .max }
  package var lastWriteSucceeded: Bool { writeFailure == nil }
  /// The files on disk contain the log up to here; nil without files.
  var durableOffset: Int64? { isOn ? syncedOffset : nil }

  /// The percentage by which the files exceed their base; nil while no automatic rewrite may begin.
  func growth(above bytesMin: Int, now: Int64) -> Int? {
    guard isOn, now >= rewriting.nextAutomaticAt, files != .outdated, currentBytes > bytesMin else { return nil }
    return currentBytes * 100 / max(1, baseBytes) - 100
  }

  // MARK: the cursor

  mutating func moveCursor(to offset: Int64) { (cursor, boundaries) = (offset, []) }

  /// See `NodeCore.takeAOFBytes`. Returns nil if the log does not have the bytes.
  mutating func take(into buffer: inout [UInt8], limit: Int, _ engine: Engine) -> Bool? {
    guard isFollowing else {
      buffer.removeAll(keepingCapacity: true)
      return true
    }
    noteBoundary(engine)
    let isBegun: Bool = !buffer.isEmpty && limit < .max
    let end: Int64 = (isBegun ? nil : boundaries.last { $0 - cursor <= Int64(limit) }) ?? boundaries.first ?? cursor
    defer { boundaries.removeAll { [cursor] in $0 <= cursor } }
    var left = min(limit, Int(end - cursor))
    while left > 0 {
      let taken = engine.log.withBytes(from: cursor, limit: left) { bytes in
        buffer.append(contentsOf: bytes)
        return bytes.count
      }
      guard let taken else { return nil }
      if taken == 0 { break }
      cursor += Int64(taken)
      left -= taken
    }
    return cursor == end
  }

  /// Also at each tick, so that blocks stay small while the disk is slow.
  mutating func noteBoundary(_ engine: Engine) {
    guard isFollowing else { return }
    engine.effects.commit()
    if engine.log.endOffset > boundaries.last ?? cursor { boundaries.append(engine.log.endOffset) }
  }

  // MARK: transitions

  /// The loaded files continue at the present end of the log.
  mutating func opened(at end: Int64) {
    phase = .on
    files = .current
    moveCursor(to: end)
    (syncedOffset, writtenOffset) = (end, end)
    rewriting.baseOffset = min(rewriting.baseOffset, end)
  }

  mutating func stopped() {
    phase = .off
    files = .current
    writeFailure = nil
    rewriting.isRunning = false
    rewriting.isScheduled = false
  }

  /// The files cannot be continued.
  mutating func outdate() { files = .outdated }

  /// Whether the snapshot of a rewrite begins new files instead of continuing the present ones.
  var needsNewFiles: Bool { phase != .on || files == .outdated }

  mutating func beginNewFiles() {
    if phase == .off { phase = .starting }
    files = .renewed
  }

  /// The rewritten files contain everything up to `end`. They are current unless the data were replaced after their
  /// snapshot.
  mutating func rewritten(upTo end: Int64) {
    guard files != .outdated else { return }
    switch phase {
    case .off: break
    case .starting:
      phase = .on
      syncedOffset = end
    case .on: syncedOffset = files == .renewed ? end : max(syncedOffset, end)
    }
    if files == .renewed { writtenOffset = end }
    files = .current
  }

  /// Ignores offsets of a log that was replaced.
  mutating func synced(upTo end: Int64) {
    if files == .current { syncedOffset = max(syncedOffset, end) }
    written(upTo: end)
  }

  mutating func written(upTo end: Int64) { if files == .current { writtenOffset = max(writtenOffset, end) } }

  /// Rewrites run one at a time.
  struct Rewriting {
    var isRunning = false
    var isScheduled = false
    var startedAt: Int64?
    /// The progress of the present rewrite.
    var progress: SaveProgress?
    /// The most memory that the last snapshot held for replaced data.
    var retiredBytes = 0
    /// The files can be loaded up to any offset from here on.
    var baseOffset: Int64 = .max
    /// Nobody has asked for the present rewrite.
    var isAutomatic: Bool = false
    var count: Int64 = 0
    var lastSucceeded = true
    var lastSeconds: Int64 = -1
    private(set) var failuresInARow = 0
    /// After failures, no automatic rewrite begins before this time, in `steadyTime`.
    private(set) var nextAutomaticAt: Int64 = 0

    mutating func begin(now: Int64) {
      isRunning = true
      isScheduled = false
      startedAt = now
    }

    /// It was ordered, but cannot take its snapshot yet.
    mutating func postpone() {
      isRunning = false
      isScheduled = true
    }

    mutating func end(now: Int64) {
      isRunning = false
      isAutomatic = false
      progress = nil
      lastSeconds = (now - (startedAt ?? now)) / 1000
      startedAt = nil
    }

    mutating func noteSuccess() {
      lastSucceeded = true
      count += 1
      failuresInARow = 0
      nextAutomaticAt = 0
    }

    mutating func noteFailure(now: Int64) {
      lastSucceeded = false
      failuresInARow += 1
      // As in Redis, automatic rewrites wait a minute after the third failure in a row, and twice as long after each
      // further failure, up to an hour. Otherwise a full disk would be filled again ten times a second.
      if failuresInARow >= 3 { nextAutomaticAt = now + min(60, 1 << Int64(min(failuresInARow - 3, 6))) * 60_000 }
    }
  }

  package var isRewriting: Bool { rewriting.isRunning }
  package var rewrites: Int64 { rewriting.count }
  package var rewriteFailures: Int { rewriting.failuresInARow }
  package var lastRewriteSucceeded: Bool { rewriting.lastSucceeded }
}
