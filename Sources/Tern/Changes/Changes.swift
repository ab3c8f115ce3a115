extension Node {
  /// Changes of keys, in the order of the log, each exactly once.
  ///
  /// The sequence reads ahead by 64 KB of the log, or to the end of the current transaction. A slow consumer simply
  /// reads later. The log is kept in memory for ``Configuration/changeLogBytes`` before its end. Where the node appends
  /// to a file, it is also kept in the files that the persistence needs, and for `tern-repl-disk-backlog-size` bytes
  /// more, across restarts. A consumer that falls further behind gets ``TernError/Code/tooOld``, as does one whose node
  /// took over another history by a full sync: start again with ``snapshotWithChanges(matching:values:)``. Where writes
  /// wait for a quorum, a change is delivered when no failover can undo it, on followers too. Elsewhere it is delivered
  /// as soon as it is applied.
  ///
  /// A follower may not have reached the given position yet, or may not know of the failover that it belongs to. It
  /// then waits for ``Configuration/leaderTimeout`` at most, after which the sequence throws ``TernError/Code/stale``:
  /// continue from the same position later, or on another node.
  ///
  /// The sequence ends when the node stops, and throws `CancellationError` when its task is cancelled. Only one task
  /// may use it at a time: a second one that asks for the next change gets ``TernError/Code/inUse``, and the first is
  /// not disturbed.
  ///
  /// - Parameters:
  ///   - pattern: a glob for keys, as in `KEYS`. Changes of whole databases are always delivered.
  ///   - position: a ``Change/position`` from this node, before a restart or not, or from another node of the cluster;
  ///     nil: start now.
  ///   - values: adds the key's whole value before and after each change. This works only from now on, holds a snapshot
  ///     and a copy of each key that changes, and runs each change a second time: use it for small values and moderate
  ///     rates.
  /// - Throws: ``TernError/Code/tooOld``, ``TernError/Code/loading``, ``TernError/Code/notRunning``,
  ///   ``TernError/Code/reentrant``. The sequence itself also throws ``TernError/Code/storage`` if a file cannot be
  ///   read, ``TernError/Code/stale`` and ``TernError/Code/inUse``.
  public func changes(
    matching pattern: some KeyspaceBytes = "*", from position: ChangePosition? = nil, values: Bool = false
  ) throws(TernError) -> Changes {
    let request = FeedRequest(pattern: Bytes(pattern), position: position, wantsValues: values, wantsSnapshot: false)
    return try request.open(on: NodeFeedHost(node: self)).changes
  }

  /// A snapshot of the whole keyspace, and all changes after it.
  ///
  /// Like a `.local` read, the snapshot can have writes that are not committed yet. If a failover undoes them, the
  /// sequence throws ``TernError/Code/tooOld`` before its first change, and you start again.
  ///
  /// - Throws: as ``changes(matching:from:values:)``.
  public func snapshotWithChanges(
    matching pattern: some KeyspaceBytes = "*", values: Bool = false
  ) throws(TernError) -> (snapshot: Snapshot, changes: Changes) {
    let request = FeedRequest(pattern: Bytes(pattern), position: nil, wantsValues: values, wantsSnapshot: true)
    let feed: OpenedFeed = try request.open(on: NodeFeedHost(node: self))
    guard let snapshot: Snapshot = feed.snapshot else { throw Self.notRunning }
    return (snapshot, feed.changes)
  }
}

/// See ``Node/changes(matching:from:values:)``.
public struct Changes: AsyncSequence, Sendable {
  /// The elements are changes.
  public typealias Element = Change
  /// ``TernError``, or `CancellationError`.
  public typealias Failure = any Error

  let reader: ChangeReader

  /// All iterators of one sequence share its position. Using two at the same time throws ``TernError/Code/inUse``.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(reader: reader) }

  /// Delivers one change after the other.
  public struct AsyncIterator: AsyncIteratorProtocol {
    let reader: ChangeReader

    /// The next change; nil when the node has stopped.
    public mutating func next() async throws -> Change? { try await reader.next() }

    /// As ``next()``, isolated to the caller's actor.
    public mutating func next(isolation actor: isolated (any Actor)?) async throws -> Change? {
      try await reader.next()
    }
  }
}
