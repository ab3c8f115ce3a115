internal import TernEngine
internal import TernNode

/// Snapshots and the change feed: see <doc:LargeChanges#Snapshots>.
extension TernKeyspace {
  /// Returns a snapshot of all databases at one moment, for work that outlasts a read closure. The snapshot is as fresh
  /// as a read, and as safe from being undone by a failover.
  ///
  /// - Throws: the errors of a read; ``TernError/Code/refused`` on a Redis Cluster.
  public func snapshot(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Snapshot {
    callSite(at: CallSite(fileID, line), named: "snapshot")?.add(1, to: .calls)
    obstacles?.noteMissing("snapshots of the node", advice: "use a read closure")
    return try await takeCommitted { host in
      try host.opening { core in
        (Snapshot(host, core.engine.takeSnapshot(), core.engine.snapshotContext), core.position)
      }
    }
  }

  /// Returns a sequence of the changes of keys in all databases, in the order of the log, each exactly once. The
  /// sequence begins after all writes that have returned, or at `position`. The sequence ends when the node stops. One
  /// task may use it at a time; a second one gets ``TernError/Code/inUse``.
  ///
  /// The sequence reads ahead by 64 KB of the log, or to the end of the current transaction. A slow consumer simply
  /// reads later. The node keeps the last ``Node/Configuration/changeLogBytes`` of the log in memory. A node with an
  /// append-only file also keeps the log on disk, across restarts: the files that its persistence needs, and
  /// `tern-repl-disk-backlog-size` more bytes. A consumer that falls further behind gets ``TernError/Code/tooOld``. It
  /// gets the same error if a full sync replaces the node's data with those of another history. In both cases, start
  /// again with ``snapshotWithChanges(matching:values:fileID:line:)``.
  ///
  /// A follower may not have reached the given position yet. It then waits for at most
  /// ``Node/Configuration/leaderTimeout``, after which the sequence throws ``TernError/Code/stale``. Continue from the
  /// same position later, or on another instance.
  ///
  /// The sequence includes the changes of Swift code and of Redis clients. On a replica, it also includes the changes
  /// that arrive from the primary.
  ///
  /// Each change's ``Change/cause`` tells a command from an expiry or an eviction. Without a quorum, a failover can
  /// undo changes that were already delivered.
  ///
  /// - Parameters:
  ///   - pattern: a glob for keys, as in `KEYS`. Changes of whole databases are always delivered.
  ///   - position: a ``Change/position`` from any instance of the cluster, or nil to start now.
  ///   - values: adds the key's whole value before and after each change. It cannot be combined with a position.
  ///     The feed then holds a snapshot and a copy of each key that changes, and runs each change a second time, so use
  ///     it for small values and moderate rates.
  /// - Throws: the errors of a read; ``TernError/Code/tooOld``; ``TernError/Code/refused`` on a Redis Cluster.
  public nonisolated(nonsending) func changes(
    matching pattern: some KeyspaceBytes = "*", from position: ChangePosition? = nil, values: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Changes {
    let request = FeedRequest(pattern: Bytes(pattern), position: position, wantsValues: values, wantsSnapshot: false)
    return try await openFeed(request, at: CallSite(fileID, line)).changes
  }

  /// Returns a snapshot of all databases (``snapshot(fileID:line:)``), and a sequence of all changes after that
  /// snapshot.
  ///
  /// - Throws: the errors of ``changes(matching:from:values:fileID:line:)``.
  public nonisolated(nonsending) func snapshotWithChanges(
    matching pattern: some KeyspaceBytes = "*", values: Bool = false,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> (snapshot: Snapshot, changes: Changes) {
    let request = FeedRequest(pattern: Bytes(pattern), position: nil, wantsValues: values, wantsSnapshot: true)
    let feed: OpenedFeed = try await openFeed(request, at: CallSite(fileID, line))
    return (try Node.result(feed.snapshot), feed.changes)
  }

  private func openFeed(_ request: FeedRequest, at site: CallSite) async throws -> OpenedFeed {
    callSite(at: site, named: "changes")?.add(1, to: .calls)
    return try await takeCommitted { host in
      let feed: OpenedFeed = try request.open(on: host)
      return (feed, feed.logEnd)
    }
  }

  /// Takes something from this instance's present data, and returns it when no failover can undo those data. With a
  /// weaker ``consistency``, it returns at once.
  ///
  /// - Parameter take: also returns the position of the data in the log. It runs again if a failover undoes them.
  private func takeCommitted<Value: Sendable>(
    _ take: (any FeedHost) throws -> (value: Value, position: HistoryPosition)
  ) async throws -> Value {
    guard let host: any Instance = instance else {
      throw TernError(.refused, "a Redis Cluster has no common log, so it has neither snapshots nor change feeds")
    }
    guard database == 0 else {
      throw TernError(.noSuchDatabase, "snapshots and change feeds cover all databases, so take them from database 0")
    }
    let instance: any RecordHost = host.recordHost(timeLimit: options.timeLimit)
    while true {
      try await instance.read(consistency) { _ in }
      let feedHost: any FeedHost = try host.feedHost
      let taken: (value: Value, position: HistoryPosition) = try await instance.whenUnlocked { try take(feedHost) }
      guard consistency == .leader else { return taken.value }
      if try await awaitCommit(of: taken.position, on: feedHost, instance: instance) { return taken.value }
    }
  }

  /// Returns false if a failover has undone the position, or a simulated instance has restarted.
  private func awaitCommit(
    of position: HistoryPosition, on feedHost: any FeedHost, instance: any RecordHost
  ) async throws -> Bool {
    while feedHost.isServing {
      guard let isCommitted: Bool = try await feedHost.withCore({ $0.isConfirmed(position) }) else { return false }
      if isCommitted { return true }
      // A read of all keys waits for the commit of any change, and throws if there is no leader until the time limit.
      _ = try await instance.read(.leader) { db in db.count }
      _ = try await instance.wait(for: nil, round: 0)
    }
    return false
  }
}
