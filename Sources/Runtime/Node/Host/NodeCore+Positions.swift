package import TernEngine
internal import TernReplication

/// Positions in the log, for the embedding program: its tokens, its waits for the disk, and its change feeds.
extension NodeCore {
  /// The position of this node's data.
  package var position: HistoryPosition { HistoryPosition(replid: "\(history.replid)", offset: engine.log.endOffset) }

  /// Changes with the history's name, and is cheaper than its text. Other processes have other values.
  package var historyHash: Int { history.replid.hashValue }

  /// Like `position`, but the result stays valid when a replica begins to follow this node.
  package func notePosition() -> HistoryPosition {
    program.positions.isUsed = true
    startLogging()
    return position
  }

  /// Whether the leader's log has the name that it reports. That is the case once it has a follower, such as this node.
  package var leaderLogs: Bool { upstream.isConnected || data.sync != nil }

  /// Whether this node's data contain everything up to `position`. Returns false if the history is unknown here.
  package func includes(_ position: HistoryPosition) -> Bool {
    guard position.offset <= engine.log.endOffset else { return false }
    if position.replid == "\(history.replid)" { return true }
    if quorum?.ancestry.continues(ReplicationID(position.replid), upTo: position.offset) == true { return true }
    // `secondReplidOffset` is the number of the first byte that only the new history has.
    return !history.replid2.isNone && position.replid == "\(history.replid2)"
      && position.offset < history.secondReplidOffset
  }

  /// Why the embedding program cannot wait for the disk now; nil if it can.
  package var diskRefusal: CommandError? {
    guard aof.isOn else {
      return CommandError("ERR this node cannot wait for the disk, because it has no append only file")
    }
    return configuration.appendfsync == .no ? Self.neverSyncs : nil
  }

  package static let neverSyncs = CommandError("ERR this node cannot wait for the disk with 'appendfsync no'")

  /// `appendfsync always`: acknowledged writes are on disk.
  package var syncsAlways: Bool { aof.isOn && AppendFsync(of: self) == .always }

  /// - Parameter deadline: in `steadyTime`
  package func awaitDisk(until deadline: Int64, _ completion: @escaping (WriteOutcome) -> Void) {
    program.positions.awaitDisk(until: deadline, durable: aof.durableOffset, completion)
  }

  package func endPositionWaits() {
    endHolderWaits(upTo: .max)
    program.positions.endAll(durable: aof.durableOffset)
  }

  // MARK: feeds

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
    let bounds = LogBounds(
      start: engine.log.startOffset, end: engine.log.endOffset, diskStart: downstream.onDisk?.start)
    let isIncluded: Bool = includes(HistoryPosition(replid: position.replid, offset: position.offset))
    return history.partialResyncDecision(
      requestedID: isIncluded ? history.replid.utf8 : Array(position.replid.utf8), requestedOffset: position.offset + 1,
      log: bounds)
  }

  /// Whether a position that `openFeed` has not found may still arrive. This node follows another one, which may be
  /// ahead, or may know the history under a name that has not arrived here.
  package func mayComeTo(_ position: LogPosition) -> Bool {
    guard leaderAddress != .here, position.offset >= 0, position.offset < .max else { return false }
    if case .full(.tooOld)? = decision(on: position) { return false }
    return true
  }

  /// The end of what feeds may deliver. With a quorum, this is the last change that no failover can undo. A follower
  /// uses the commit offset that its leader last reported.
  private var tellableEnd: Int64 {
    min(engine.log.endOffset, quorum?.point.committed ?? holding.releasedOffset)
  }

  /// Whether no failover can undo the data at `position`, which this node once had. Returns nil if one has replaced
  /// them.
  package func hasCommitted(_ position: HistoryPosition) -> Bool? {
    includes(position) ? position.offset <= tellableEnd : nil
  }

  package func readFeed(_ id: Int, limit: Int) -> FeedRead {
    // After a cut, the files report their bounds only with their next write. Until then, the feed simply tries them.
    let mayBeInFiles: Bool = aof.isCurrent && configuration.ternReplDiskBacklogSize > 0
    return program.feeds.read(
      id, limit: limit, end: tellableEnd, diskStart: downstream.onDisk?.start ?? (mayBeInFiles ? 0 : nil),
      isFileBeingCut: pendingTruncation != nil, replid: "\(history.replid)")
  }

  /// Returns the name of the history of the bytes; nil if they must not be delivered.
  package func feedTookFromDisk(_ id: Int, from offset: Int64, count: Int) -> String? {
    program.feeds.tookFromDisk(id, from: offset, count: count) ? "\(history.replid)" : nil
  }

  package func awaitFeed(_ id: Int, _ wake: @escaping @Sendable () -> Void) {
    program.feeds.wait(id, end: tellableEnd, isFileBeingCut: pendingTruncation != nil, wake)
  }

  package func closeFeed(_ id: Int) { program.feeds.close(id) }

  // MARK: subscriptions

  /// Passes committed messages to the program. A follower asks its leader about the others, which is faster than the
  /// next beat.
  ///
  /// - Parameter stamps: Whether no unit is open, so that new messages can be given their position in the log.
  package func deliverMessages(stamps: Bool = true) {
    if stamps { program.subscriptions.stamp(dataEnd) }
    let committed: Int64? = offersQuorum ? quorum?.point.confirmed : nil
    program.subscriptions.release(upTo: committed ?? holding.releasedOffset)
    relay?.follower.awaitedOffset = offersQuorum && !leads ? program.subscriptions.awaitedOffset : nil
  }
}
