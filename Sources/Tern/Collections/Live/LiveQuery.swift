/// The result of a query, and again whenever it has changed: ``RecordSelection/observe(limit:)``.
///
/// ```swift
/// for try await open in tickets.where(\.state == .open).observe() { render(open.records) }
/// ```
///
/// It reads this instance's data, and delivers only states that no failover can undo, where writes wait for a quorum.
/// It goes on through failovers and full syncs, and waits while there is no leader. The sequence ends when the node
/// stops, and throws `CancellationError` when its task is cancelled. Each iterator begins with a whole result.
///
/// Nothing is buffered: a consumer that is slow gets the latest result, and the changes since the one that it saw last.
public struct LiveQuery<Value: Record>: AsyncSequence, Sendable {
  /// A result, and how it differs from the previous one.
  public struct Update: RandomAccessCollection, Sendable {
    /// The whole result, in the query's order.
    public let records: [Value]
    /// The records that have entered the result. In the first update, these are all.
    public internal(set) var inserted: [Value] = []
    /// The records that were in the result before, and have changed.
    public internal(set) var updated: [Value] = []
    /// The records that have left the result, as they were in it.
    public internal(set) var removed: [Value] = []

    /// 0.
    public var startIndex: Int { 0 }
    /// The number of ``records``.
    public var endIndex: Int { records.count }
    /// One of the ``records``. Traps if the position is out of range, like an array.
    public subscript(position: Int) -> Value { records[position] }
  }

  /// Those of ``RecordSelection/page(_:after:)``, or `CancellationError`.
  public typealias Failure = any Error

  let selection: RecordSelection<Value>
  let limit: Int
  let site: CallSite
  /// How fresh the first result is.
  var firstConsistency: ReadConsistency = .local

  /// Begins to observe at its first `next`.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(query: self) }

  /// Delivers one update after the other.
  public struct AsyncIterator: AsyncIteratorProtocol {
    let query: LiveQuery
    var observer: QueryObserver<Value>?

    /// The next update; nil when the node has stopped.
    public mutating func next() async throws -> Update? { try await next(isolation: nil) }

    /// As ``next()``, for a caller on an actor. The query does not run there.
    public mutating func next(isolation actor: isolated (any Actor)?) async throws -> Update? {
      if self.observer == nil { try await query.selection.collection.hostIfAny?.catchUp(to: query.firstConsistency) }
      let observer: QueryObserver<Value> =
        try self.observer ?? QueryObserver(query.selection, limit: query.limit, at: query.site)
      self.observer = observer
      return try await observer.next()
    }
  }
}

@available(*, unavailable)
extension LiveQuery.AsyncIterator: Sendable {}
