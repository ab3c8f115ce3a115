internal import TernEngine

/// The change feeds of the embedding program. Like replicas, they are cursors on the log.
///
/// After the first feed is opened, the node writes a log and keeps at least `retainedBytes` of it, so that a feed can
/// continue from a known position. A feed that lags further reads from the append-only file, as far as that is kept for
/// replicas, and then gets `tooOld`. Feeds never delay writers, and the log and the files stay bounded.
package final class ChangeFeeds: NodePart {
  private struct Feed {
    var cursor: Int64
    /// A full sync has replaced the log, so the changes after the cursor are gone.
    var isBroken = false
    var wake: (@Sendable () -> Void)?
  }

  private var feeds: [Int: Feed] = [:]
  private var next = 1
  /// Remains true after the first feed.
  @exclusivity(unchecked) private(set) var isUsed = false
  package var retainedBytes: Int64 = 64 << 20

  func add(at offset: Int64) -> Int {
    isUsed = true
    next += 1
    feeds[next] = Feed(cursor: offset)
    return next
  }

  /// The log before this offset may be deleted.
  func retained(end: Int64) -> Int64? { isUsed ? max(0, end - retainedBytes) : nil }

  func breakAll(after offset: Int64) {
    for (id, feed) in feeds where feed.cursor > offset { feeds[id]?.isBroken = true }
    wakeAll()
  }

  func wakeAll() {
    for (id, feed) in feeds {
      guard let wake = feed.wake else { continue }
      feeds[id]?.wake = nil
      wake()
    }
  }

  func close(_ id: Int) { feeds[id] = nil }

  /// - Parameters:
  ///   - end: the end of what feeds may deliver
  ///   - diskStart: where the log begins in the append-only file
  ///   - isFileBeingCut: the file is losing its uncommitted end (rule 17), and can be read again afterwards
  func read(_ id: Int, limit: Int, end: Int64, diskStart: Int64?, isFileBeingCut: Bool, replid: String) -> FeedRead {
    guard let feed = feeds[id], !feed.isBroken, feed.cursor <= engine.log.endOffset else { return .tooOld }
    let room = min(Int64(limit), end - feed.cursor)
    guard feed.cursor >= engine.log.startOffset else {
      if isFileBeingCut { return .nothing }
      guard let diskStart, diskStart <= feed.cursor else { return .tooOld }
      return room > 0 ? .disk(from: feed.cursor, limit: Int(room)) : .nothing
    }
    guard room > 0 else { return .nothing }
    guard let bytes = engine.log.bytes(from: feed.cursor, limit: Int(room)) else { return .tooOld }
    feeds[id]?.cursor = feed.cursor + Int64(bytes.count)
    return .bytes(bytes, end: feed.cursor + Int64(bytes.count), replid: replid)
  }

  /// Reports that `count` bytes after `offset` were read from the append-only file for this feed. Returns false if the
  /// feed has moved or its history was replaced.
  func tookFromDisk(_ id: Int, from offset: Int64, count: Int) -> Bool {
    guard let feed = feeds[id], !feed.isBroken, feed.cursor == offset, offset + Int64(count) <= engine.log.endOffset
    else {
      return false
    }
    feeds[id]?.cursor = offset + Int64(count)
    return true
  }

  /// Calls `wake` once, under the lock, as soon as the feed has something to read. This may be immediately.
  func wait(_ id: Int, end: Int64, isFileBeingCut: Bool, _ wake: @escaping @Sendable () -> Void) {
    guard let feed = feeds[id], !feed.isBroken else { return wake() }
    let awaitsFile: Bool = isFileBeingCut && feed.cursor < engine.log.startOffset
    guard feed.cursor >= end || awaitsFile else { return wake() }
    feeds[id]?.wake = wake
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
  /// The bytes are no longer in memory. Read at most `limit` from the append-only file, outside the lock, and call
  /// `feedTookFromDisk`.
  case disk(from: Int64, limit: Int)
  /// The feed has reached the end.
  case nothing
  case tooOld
}
