internal import TernEngine
package import TernNode

/// An instance as its change feeds need it: a `Node`, or one run of a simulated instance.
package protocol FeedHost: SnapshotOwner {
  /// False after the instance has stopped, which ends its feeds.
  var isServing: Bool { get }

  /// Precedes the opening and each use of a feed. While a mirror runs, it notes the feed as an obstacle to the switch.
  ///
  /// - Throws: `reentrant` within a closure of the instance
  func checkCaller() throws(TernError)
  /// Runs `body`, which opens a feed or takes a snapshot, under the instance's lock. Blocks until it has the lock.
  ///
  /// - Throws: also if the instance cannot serve reads at the moment
  func opening<Value>(_ body: (NodeCore) throws(TernError) -> Value) throws(TernError) -> Value
  /// Runs `body` under the instance's lock. The task is suspended while the instance is busy.
  nonisolated(nonsending) func withCore<Value>(_ body: (NodeCore) -> Value) async throws -> Value
  /// A feed has begun after writes that may not be committed yet, so the instance's next read must wait for those.
  func noteFeedFromLogEnd()
  func close(feed: Int)

  /// Opens a feed at a position that the instance has not reached yet. Returns nil if the instance stops first.
  func awaitFeed(from start: LogPosition) async throws -> Int?
  /// Returns when the feed may have more bytes.
  ///
  /// - Parameter round: the number of the caller's attempts since it delivered a change
  func waitForMore(feed: Int, round: Int) async throws
  /// Reads the log from the append-only file. Returns nil if the file no longer has the offset, and no bytes if it does
  /// not have them yet.
  func readLogFile(from offset: Int64, limit: Int) async throws -> [UInt8]?
}

/// The arguments of a new change feed.
struct FeedRequest: Sendable {
  let pattern: Bytes
  /// nil for the end of the log.
  let position: ChangePosition?
  let wantsValues: Bool
  let wantsSnapshot: Bool

  func open(on host: any FeedHost) throws(TernError) -> OpenedFeed {
    if wantsValues, position != nil {
      throw TernError(.tooOld, "values of changes before now are not known: ask for them from now on")
    }
    try host.checkCaller()
    let beginning: Beginning = try host.opening { (core) throws(TernError) in try begin(in: core, of: host) }
    if position == nil { host.noteFeedFromLogEnd() }
    let decoder = ChangeDecoder(
      table: beginning.table, start: beginning.start, skip: position?.skipped ?? 0,
      pattern: pattern == "*" ? nil : pattern.array)
    let reader = ChangeReader(
      host: host, feed: beginning.feed, start: beginning.start, decoder: decoder,
      base: wantsValues ? beginning.snapshot : nil)
    return OpenedFeed(snapshot: beginning.snapshot, changes: Changes(reader: reader), logEnd: beginning.logEnd)
  }

  /// The parts of a feed that are taken under the node's lock.
  private struct Beginning {
    /// nil if the node has not reached `start` yet.
    let feed: Int?
    let start: LogPosition
    let table: CommandTable
    let snapshot: Snapshot?
    let logEnd: HistoryPosition
  }

  private func begin(in core: NodeCore, of host: any FeedHost) throws(TernError) -> Beginning {
    let opened: (id: Int, start: LogPosition)? = core.openFeed(from: position?.log, now: core.now)
    guard let start: LogPosition = opened?.start ?? position?.log, opened != nil || core.mayComeTo(start) else {
      throw TernError(missingInLog: position?.log)
    }
    let engine: Engine = core.engine
    let needsSnapshot: Bool = wantsValues || wantsSnapshot
    let snapshot: Snapshot? = needsSnapshot ? Snapshot(host, engine.takeSnapshot(), engine.snapshotContext) : nil
    return Beginning(feed: opened?.id, start: start, table: engine.table, snapshot: snapshot, logEnd: core.position)
  }
}

/// A new change feed, and the data at its start if they were asked for.
struct OpenedFeed: Sendable {
  let snapshot: Snapshot?
  let changes: Changes
  /// The end of the instance's log when the feed was opened, which may not be committed yet.
  let logEnd: HistoryPosition
}

extension TernError {
  /// - Parameter position: nil for the end of the log
  package init(missingInLog position: LogPosition?) {
    let wanted: String = position.map { "\($0.replid):\($0.offset)" } ?? "its own end"
    self.init(.tooOld, "the log does not contain \(wanted), or no longer does: start from a snapshot")
  }
}
