/// A sequence that delivers the result of a query, and delivers it again whenever it has changed.
/// ``TernSelecting/observe(limit:fileID:line:)`` creates one.
///
/// ```swift
/// for try await open in tickets.where(\.state == .open).observe() { render(open.records) }
/// ```
///
/// The query reads this instance's data. In a cluster whose writes wait for a quorum, it delivers only states that no
/// failover can undo. It continues through failovers and full syncs, and waits while there is no leader. The sequence
/// ends when the node stops, and throws `CancellationError` when its task is cancelled. Each iterator begins with a
/// whole result.
///
/// Nothing is buffered: a slow consumer gets the latest result, with the changes since the last result that it saw.
///
/// Equal live queries from one line of your program run once for all of their consumers, unless their condition has a
/// closure or a subquery.
public struct LiveQuery<Value: Record>: AsyncSequence, Sendable {
  /// A result, and how it differs from the previous one.
  public struct Update: RandomAccessCollection, Sendable {
    /// The whole result, in the query's order.
    public let records: [Value]
    /// The records that have entered the result. In the first update, these are all records of the result.
    public internal(set) var inserted: [Value] = []
    /// The records that were in the result before, and have changed.
    public internal(set) var updated: [Value] = []
    /// The records that have left the result, with the values that they had in the previous result.
    public internal(set) var removed: [Value] = []

    /// The position of the first record, which is always 0.
    public var startIndex: Int { 0 }
    /// The position after the last record, which equals the number of ``records``.
    public var endIndex: Int { records.count }
    /// The record at `position`. Traps if the position is out of range, like an array.
    public subscript(position: Int) -> Value { records[position] }
  }

  /// The type of the errors that iterating throws: the errors of a query, or `CancellationError`.
  public typealias Failure = any Error

  let selection: TernSelection<Value>
  let limit: Int
  let site: CallSite

  /// Creates an iterator. It begins to observe the query at the first call of `next`.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(query: self) }

  /// An iterator that delivers the updates of a live query, beginning with the whole result.
  public struct AsyncIterator: AsyncIteratorProtocol {
    let query: LiveQuery
    var observer: QueryObserver<Value>?

    /// Waits for the next update and returns it. Returns nil when the node has stopped.
    public mutating func next() async throws -> Update? { try await next(isolation: nil) }

    /// Waits for the next update on behalf of a caller on `actor`, and returns it. Returns nil when the node has
    /// stopped. The query does not run on the actor.
    public mutating func next(isolation actor: isolated (any Actor)?) async throws -> Update? {
      if self.observer == nil {
        let collection: TernRecords<Value> = query.selection.collection
        try await collection.hostIfAny?.catchUp(to: collection.consistency)
      }
      let observer: QueryObserver<Value> =
        try self.observer ?? QueryObserver(query.selection, limit: query.limit, at: query.site)
      self.observer = observer
      return try await observer.next()
    }
  }
}

@available(*, unavailable)
extension LiveQuery.AsyncIterator: Sendable {}
