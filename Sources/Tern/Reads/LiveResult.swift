/// The result of a read closure, and a new one whenever a committed change touches what it has read:
/// ``TernKeyspace/observe(fileID:line:_:)``.
///
/// It reads this instance's data, never shows a part of a transaction, and delivers only states that no failover can
/// undo, where writes wait for a quorum. It goes on through failovers and full syncs. The sequence ends when the node
/// stops, and throws `CancellationError` when its task is cancelled.
///
/// Nothing is buffered: the closure runs when the consumer asks for the next result, so a slow consumer gets the latest
/// one.
public struct LiveResult<Value: Sendable>: AsyncSequence, Sendable {
  /// An error of the closure, or `CancellationError`; ``TernError/Code/moved`` after a mirror's switch;
  /// ``TernError/Code/stale`` if there is no leader for the first result.
  public typealias Failure = any Error

  fileprivate let host: (any RecordHost)?
  fileprivate let target: ReadTarget
  fileprivate let body: @Sendable (borrowing Reader) throws -> Value
  fileprivate var isSame: (@Sendable (Value, Value) -> Bool)?
  /// How fresh the first result is.
  fileprivate let firstConsistency: ReadConsistency

  init(
    host: (any RecordHost)?, target: ReadTarget, firstConsistency: ReadConsistency = .local,
    body: @escaping @Sendable (borrowing Reader) throws -> Value
  ) {
    self.host = host
    self.target = target
    self.firstConsistency = firstConsistency
    self.body = body
  }

  /// Leaves out a result that equals the previous one. A change can touch a read without changing its result.
  public func removingDuplicates() -> LiveResult where Value: Equatable {
    var copy: LiveResult = self
    copy.isSame = { $0 == $1 }
    return copy
  }

  /// Begins to observe at its first `next`, which returns the present result.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(source: self, observer: Observer(target)) }

  @concurrent
  fileprivate func result(of observer: Observer, after previous: Value?) async throws -> Value? {
    guard let host else { throw TernError(.refused, "only a node or a simulated cluster can be observed") }
    var value: Value?
    while try await observer.next(on: host, { db, _ in value = .some(try body(db)) }) {
      guard let previous, let new: Value = value, isSame?(previous, new) == true else { return value }
    }
    return nil
  }

  /// Delivers one result after the other.
  public struct AsyncIterator: AsyncIteratorProtocol {
    fileprivate let source: LiveResult
    fileprivate let observer: Observer
    fileprivate var previous: Value?
    fileprivate var hasCaughtUp: Bool = false

    /// The next result; nil when the node has stopped.
    public mutating func next() async throws -> Value? { try await next(isolation: nil) }

    /// As ``next()``, for a caller on an actor. The closure does not run there.
    public mutating func next(isolation actor: isolated (any Actor)?) async throws -> Value? {
      if !hasCaughtUp { try await source.host?.catchUp(to: source.firstConsistency) }
      hasCaughtUp = true
      let value: Value? = try await source.result(of: observer, after: previous)
      if source.isSame != nil { previous = value }
      return value
    }
  }
}

@available(*, unavailable)
extension LiveResult.AsyncIterator: Sendable {}

extension KeyspaceTransacting {
  /// The result of a closure, and a new one whenever a committed change touches the keys or index ranges that it has
  /// read.
  ///
  /// - Parameter body: runs on a snapshot, any number of times. The passing of time alone does not make it run.
  public func observe<Value: Sendable>(
    database: Int = 0, fileID: StaticString = #fileID, line: UInt = #line,
    _ body: @escaping @Sendable (borrowing Reader) throws -> Value
  ) -> LiveResult<Value> {
    LiveResult(
      host: Backend(leader()).host?.recordHost, target: ReadTarget(database: database, site: CallSite(fileID, line)),
      body: body)
  }
}
