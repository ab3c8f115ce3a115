extension Node {
  /// Returns a feed of the changes to keys. It delivers each change exactly once, in the order of the log.
  ///
  /// The sequence reads ahead by 64 KB of the log, or to the end of the current transaction. A slow consumer simply
  /// reads later. The node keeps the last ``Configuration/changeLogBytes`` of the log in memory. A node with an
  /// append-only file also keeps the log on disk, across restarts: the files that its persistence needs, and
  /// `tern-repl-disk-backlog-size` more bytes. A consumer that falls further behind gets ``TernError/Code/tooOld``. It
  /// gets the same error if a full sync replaces the node's data with those of another history. In both cases, start
  /// again with ``snapshotWithChanges(matching:values:)``.
  ///
  /// If writes wait for a quorum, a change is delivered once no failover can undo it, on followers too. Otherwise it is
  /// delivered as soon as it is applied.
  ///
  /// A follower may not have reached the given position yet, or may not know of the failover that the position belongs
  /// to. The follower then waits for at most ``Configuration/leaderTimeout``, after which the sequence throws
  /// ``TernError/Code/stale``. Continue from the same position later, or on another node.
  ///
  /// The sequence ends when the node stops, and throws `CancellationError` when its task is cancelled. Only one task
  /// may use it at a time: a second task that asks for the next change gets ``TernError/Code/inUse``, and the first
  /// task is not disturbed.
  ///
  /// - Parameters:
  ///   - pattern: a glob for keys, as in `KEYS`. Changes of whole databases are always delivered.
  ///   - position: where to resume. Pass a ``Change/position`` from this node, even from before a restart, or from
  ///     another node of the cluster. Pass nil to start now.
  ///   - values: whether each change includes the key's whole value before and after. This works only for a feed that
  ///     starts now. The feed then holds a snapshot and a copy of each key that changes, and runs each change a second
  ///     time, so use it for small values and moderate rates.
  /// - Throws: ``TernError/Code/tooOld``, ``TernError/Code/loading``, ``TernError/Code/notRunning``,
  ///   ``TernError/Code/reentrant``. The sequence itself also throws ``TernError/Code/storage`` if a file cannot be
  ///   read, ``TernError/Code/stale`` and ``TernError/Code/inUse``.
  public func changes(
    matching pattern: some KeyspaceBytes = "*", from position: ChangePosition? = nil, values: Bool = false
  ) throws(TernError) -> Changes {
    let request = FeedRequest(pattern: Bytes(pattern), position: position, wantsValues: values, wantsSnapshot: false)
    return try request.open(on: NodeFeedHost(node: self)).changes
  }

  /// Returns a snapshot of the whole keyspace, and a feed of all changes after that snapshot.
  ///
  /// Like a `.local` read, the snapshot can have writes that are not committed yet. If a failover undoes them, the
  /// sequence throws ``TernError/Code/tooOld`` before its first change, and you start again.
  ///
  /// - Throws: the errors of ``changes(matching:from:values:)``.
  public func snapshotWithChanges(
    matching pattern: some KeyspaceBytes = "*", values: Bool = false
  ) throws(TernError) -> (snapshot: Snapshot, changes: Changes) {
    let request = FeedRequest(pattern: Bytes(pattern), position: nil, wantsValues: values, wantsSnapshot: true)
    let feed: OpenedFeed = try request.open(on: NodeFeedHost(node: self))
    guard let snapshot: Snapshot = feed.snapshot else { throw Self.notRunning }
    return (snapshot, feed.changes)
  }
}

/// An asynchronous sequence of the changes to keys, in the order of the log. ``Node/changes(matching:from:values:)``
/// returns one, and describes its guarantees.
public struct Changes: AsyncSequence, Sendable {
  /// The type of the sequence's elements, each of which describes one change.
  public typealias Element = Change
  /// The type of the errors that the sequence throws: a ``TernError``, or a `CancellationError`.
  public typealias Failure = any Error

  let reader: ChangeReader

  /// Creates an iterator over the changes. All iterators of one sequence share its position, and using two at the same
  /// time throws ``TernError/Code/inUse``.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(reader: reader) }

  /// An iterator that delivers the changes of a feed one at a time.
  public struct AsyncIterator: AsyncIteratorProtocol {
    let reader: ChangeReader

    /// Waits for the next change and returns it. Returns nil after the node has stopped.
    public mutating func next() async throws -> Change? { try await reader.next() }

    /// Waits for the next change and returns it, isolated to the caller's actor. Returns nil after the node has
    /// stopped.
    public mutating func next(isolation actor: isolated (any Actor)?) async throws -> Change? {
      try await reader.next()
    }
  }
}
