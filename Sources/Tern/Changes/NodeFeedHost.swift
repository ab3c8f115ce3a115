internal import TernDrivers
internal import TernEngine
internal import TernNode

/// A node as its snapshots and change feeds need it.
struct NodeFeedHost: FeedHost {
  let node: Node

  var readContext: ReadContext { node.reads.context }
  var coder: any ValueCoder { node.coder }
  var isServing: Bool { node.host.isServing }

  func release(_ snapshot: TernEngine.Snapshot) { node.host.releaseSoon(snapshot) }
  func close(feed: Int) { node.host.soon { $0.closeFeed(feed) } }

  func checkCaller() throws(TernError) {
    guard !node.host.isInUse(by: HostThread.current) else { throw Node.reentrant }
    // A mirror's switch would end the feed. This is noted on each use, since the feed may be older than the mirror.
    node.closures.obstacles.noteChangeFeed()
  }

  func opening<Value>(_ body: (NodeCore) throws(TernError) -> Value) throws(TernError) -> Value {
    try node.enterCoreTyped(body)
  }

  func noteFeedFromLogEnd() { node.commands.commits.state.openOutcomes.add() }

  nonisolated(nonsending) func withCore<Value>(_ body: (NodeCore) -> Value) async throws -> Value {
    try await node.whenUnlocked { node.host.withCore(body) }
  }

  func awaitFeed(from start: LogPosition) async throws -> Int? { try await node.awaitFeed(from: start) }

  func waitForMore(feed: Int, round: Int) async throws {
    let signal = WakeSignal()
    guard let waiter: Int = node.waiters.add({ _ in signal.set() }) else { return }
    defer { node.waiters.remove(waiter) }
    try await withCore { core in core.awaitFeed(feed) { signal.set() } }
    await withTaskCancellationHandler {
      await signal.wait()
    } onCancel: {
      signal.set()
    }
  }

  func readLogFile(from offset: Int64, limit: Int) async throws -> [UInt8]? {
    let bytes: [UInt8]?
    do {
      bytes = try await node.host.readLogFile(from: offset, limit: limit)
    } catch {
      throw TernError(.storage, "offset \(offset) cannot be read from the append only file: \(error)")
    }
    // The file lags behind the log for a moment.
    if bytes?.isEmpty == true { try await node.clock.sleep(for: .milliseconds(5)) }
    return bytes
  }
}

extension Node {
  /// Starts a feed at a position that this follower has not reached yet. Nil if the node stops.
  fileprivate func awaitFeed(from start: LogPosition) async throws -> Int? {
    let end = clock.after(leaderTimeout)
    var start = start
    var unknownSince: ContinuousClock.Instant?
    while host.isServing {
      try Task.checkCancellation()
      let signal = WakeSignal()
      let core = host.enterCore()
      let feed = core.openFeed(from: start, now: core.now)?.id
      let mayCome = feed == nil && core.mayComeTo(start)
      let isNamed = core.position.replid == start.replid
      if mayCome, isNamed { core.program.positions.awaitMovement { signal.set() } }
      host.exitCore()
      if let feed { return feed }
      guard mayCome else { throw TernError(missingInLog: start) }
      guard clock.now < end else {
        throw TernError(.stale, "this node has not reached \(start.replid):\(start.offset) within \(leaderTimeout)")
      }
      if isNamed {
        await movement(signal)
      } else {
        if let name = try await presentName(of: start, until: end) {
          start.replid = name
          unknownSince = nil
        } else {
          // The leader may not know this history because it belongs to a newer leader that neither node has heard of.
          let since = unknownSince ?? clock.now
          guard clock.now - since < Self.unheardFailoverMax else { throw TernError(missingInLog: start) }
          unknownSince = since
        }
        try await clock.sleep(for: .milliseconds(10))
      }
    }
    return nil
  }

  /// The time in which sentinels inform a node of a failover.
  private static let unheardFailoverMax = Duration.seconds(2)

  /// The leader's name for the history of that position: only the leader knows how much it shares with a former one.
  /// Nil if it does not know the name.
  private func presentName(of position: LogPosition, until end: ContinuousClock.Instant) async throws -> String? {
    let leaderStatus: LeaderPosition
    do {
      leaderStatus = try await LeaderPosition(askingFrom: self, within: end - clock.now)
    } catch let error as TernError
      where error.code == .unavailable || error.code == .notRunning || error.code == .loading
      || NotLeading.isSaid(by: error.message)
    {
      // The caller checks the time that is left, and whether the node still runs.
      return position.replid
    }
    if let former = leaderStatus.former, former.replid == position.replid, position.offset <= former.offset {
      return leaderStatus.position.replid
    }
    return position.replid == leaderStatus.position.replid ? position.replid : nil
  }
}
