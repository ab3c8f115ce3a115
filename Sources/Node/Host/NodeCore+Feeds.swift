internal import TernEngine
internal import TernReplication

/// The change feeds of the embedding program. Like replicas, they are cursors on the log.
///
/// After the first feed is opened, the node writes a log and keeps at least `retainedBytes` of it, so that a feed can continue from a known
/// position. A feed that lags further reads from the append-only file, as far as that is kept for replicas, and then gets `tooOld`. Feeds
/// never delay writers, and the log and the files stay bounded.
package struct ChangeFeeds {
  struct Feed {
    var cursor: Int64
    /// A full sync has replaced the log, so the changes after the cursor are gone.
    var isBroken = false
    var wake: (@Sendable () -> Void)?
  }

  var feeds: [Int: Feed] = [:]
  private var next = 1
  /// Remains true after the first feed.
  private(set) var isUsed = false
  package var retainedBytes: Int64 = 64 << 20

  mutating func add(at offset: Int64) -> Int {
    isUsed = true
    next += 1
    feeds[next] = Feed(cursor: offset)
    return next
  }

  /// The log before this offset may be deleted.
  func retained(end: Int64) -> Int64? { isUsed ? max(0, end - retainedBytes) : nil }

  mutating func breakAll() {
    for id in feeds.keys { feeds[id]?.isBroken = true }
    wakeAll()
  }

  mutating func wakeAll() {
    for (id, feed) in feeds {
      guard let wake = feed.wake else { continue }
      feeds[id]?.wake = nil
      wake()
    }
  }
}

/// A position in the log of a history, between two transactions.
package struct LogPosition: Hashable, Sendable {
  /// 40 hex digits.
  package var replid: String
  package var offset: Int64
  /// The database of the following effects, until the next SELECT.
  package var database: Int

  package init(replid: String, offset: Int64, database: Int) {
    self.replid = replid
    self.offset = offset
    self.database = database
  }
}

package enum FeedRead: Sendable {
  /// Bytes from the cursor up to `end`. `replid` is the present name of their history.
  case bytes([UInt8], end: Int64, replid: String)
  /// The bytes are no longer in memory. Read at most `limit` from the append-only file, outside the lock, and call `feedTookFromDisk`.
  case disk(from: Int64, limit: Int)
  /// The feed has reached the end.
  case nothing
  case tooOld
}

extension NodeCore {
  /// Opens a feed after `position`, or at the end of the log. Returns nil if the log does not contain the position.
  package func openFeed(from position: LogPosition?, now: Int64) -> (id: Int, start: LogPosition)? {
    setTime(now)
    if let position {
      guard case .continue? = decision(on: position) else { return nil }
      return (program.feeds.add(at: position.offset), position)
    }
    startLogging()
    if !isReplica { engine.effects.forgetDatabase() }
    let end = engine.log.endOffset
    let start = LogPosition(replid: "\(history.replid)", offset: end, database: isReplica ? stream.databaseIndex : 0)
    return (program.feeds.add(at: end), start)
  }

  /// nil without a log, or if no log can contain the position.
  func decision(on position: LogPosition) -> PartialResyncDecision? {
    guard engine.log.isActive, position.offset >= 0, position.offset < .max else { return nil }
    let bounds = LogBounds(start: engine.log.startOffset, end: engine.log.endOffset, diskStart: downstream.onDisk?.start)
    return history.partialResyncDecision(
      requestedID: Array(position.replid.utf8), requestedOffset: position.offset + 1, log: bounds)
  }

  /// Whether a position that `openFeed` has not found may still arrive. This node follows another one, which may be ahead, or may know the
  /// history under a name that has not arrived here.
  package func mayComeTo(_ position: LogPosition) -> Bool {
    guard leaderPlace != .here, position.offset >= 0, position.offset < .max else { return false }
    if case .full(.tooOld)? = decision(on: position) { return false }
    return true
  }

  package func closeFeed(_ id: Int) { program.feeds.feeds[id] = nil }

  /// The end of what feeds may deliver. With a quorum, this is the last change that no failover can undo. A follower uses the commit offset
  /// that its leader last reported.
  private var tellableEnd: Int64 {
    guard let quorum, !isMixed, !leads else { return min(engine.log.endOffset, holding.releasedOffset) }
    return min(engine.log.endOffset, quorum.following.knownCommit)
  }

  package func readFeed(_ id: Int, limit: Int) -> FeedRead {
    guard let feed = program.feeds.feeds[id], !feed.isBroken, feed.cursor <= engine.log.endOffset else { return .tooOld }
    let room = min(Int64(limit), tellableEnd - feed.cursor)
    guard feed.cursor >= engine.log.startOffset else {
      guard let onDisk = downstream.onDisk, onDisk.start <= feed.cursor else { return .tooOld }
      return room > 0 ? .disk(from: feed.cursor, limit: Int(room)) : .nothing
    }
    guard room > 0 else { return .nothing }
    guard let bytes = engine.log.bytes(from: feed.cursor, limit: Int(room)) else { return .tooOld }
    program.feeds.feeds[id]?.cursor = feed.cursor + Int64(bytes.count)
    return .bytes(bytes, end: feed.cursor + Int64(bytes.count), replid: "\(history.replid)")
  }

  /// Reports that `count` bytes after `offset` were read from the append-only file for this feed. Returns the name of their history, or nil
  /// if the feed has moved or its history was replaced.
  package func feedTookFromDisk(_ id: Int, from offset: Int64, count: Int) -> String? {
    guard let feed = program.feeds.feeds[id], !feed.isBroken, feed.cursor == offset, offset + Int64(count) <= engine.log.endOffset else {
      return nil
    }
    program.feeds.feeds[id]?.cursor = offset + Int64(count)
    return "\(history.replid)"
  }

  /// Calls `wake` once, under the lock, as soon as the feed has something to read. This may be immediately.
  package func awaitFeed(_ id: Int, _ wake: @escaping @Sendable () -> Void) {
    guard let feed = program.feeds.feeds[id], !feed.isBroken, feed.cursor >= tellableEnd else { return wake() }
    program.feeds.feeds[id]?.wake = wake
  }
}
