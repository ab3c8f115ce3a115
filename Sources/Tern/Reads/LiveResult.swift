/// An asynchronous sequence that delivers the result of a read closure, and then a new result whenever a committed
/// change touches data that the closure has read. Create one with ``TernKeyspace/observe(fileID:line:_:)``.
///
/// The closure reads this instance's data, and never sees part of a transaction. If writes wait for a quorum, the
/// sequence delivers only states that no failover can undo. It continues through failovers and full syncs. It ends when
/// the node stops, and throws `CancellationError` when its task is cancelled.
///
/// Nothing is buffered: the closure runs when the consumer asks for the next result, so a slow consumer skips to the
/// latest state.
///
/// The closures run on threads of their own, one for each processor, so they do not delay your tasks. They share that
/// time fairly, so a cheap closure stays prompt beside many expensive ones.
public struct LiveResult<Value: Sendable>: AsyncSequence, Sendable {
  /// The sequence throws the closure's errors and `CancellationError`. It also throws ``TernError/Code/moved`` after a
  /// mirror's switch, and ``TernError/Code/stale`` if the first result needs a leader and none is available.
  public typealias Failure = any Error

  fileprivate let host: (any RecordHost)?
  fileprivate let target: ReadTarget
  fileprivate let body: @Sendable (borrowing Reader) throws -> Value
  fileprivate var isSame: (@Sendable (Value, Value) -> Bool)?
  /// The consistency that the first result must have.
  fileprivate let firstConsistency: ReadConsistency

  init(
    host: (any RecordHost)?, target: ReadTarget, firstConsistency: ReadConsistency,
    body: @escaping @Sendable (borrowing Reader) throws -> Value
  ) {
    self.host = host
    self.target = target
    self.firstConsistency = firstConsistency
    self.body = body
  }

  /// Returns a sequence that skips any result equal to the previous result. Duplicates occur because a change can touch
  /// data that the closure has read without changing what it returns.
  public func removingDuplicates() -> LiveResult where Value: Equatable {
    var copy: LiveResult = self
    copy.isSame = { $0 == $1 }
    return copy
  }

  /// Creates an iterator. Observation begins with the first call of `next`, which returns the current result.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(source: self, observer: Observer(target)) }

  @concurrent
  fileprivate func result(of observer: Observer, after previous: Value?) async throws -> Value? {
    guard let host else { throw TernError(.refused, "only a node or a simulated cluster can be observed") }
    var value: Value?
    while try await observer.next(on: host, { db, _ in value = .some(try body(db)) }) {
      guard let previous, let new: Value = value else { return value }
      let isDuplicate: Bool = isSame?(previous, new) == true
      if !isDuplicate { return value }
    }
    return nil
  }

  /// The iterator that delivers the successive results of a ``LiveResult``.
  public struct AsyncIterator: AsyncIteratorProtocol {
    fileprivate let source: LiveResult
    fileprivate let observer: Observer
    fileprivate var previous: Value?
    fileprivate var hasCaughtUp: Bool = false

    /// Waits for the next result and returns it. Returns nil when the node has stopped.
    public mutating func next() async throws -> Value? { try await next(isolation: nil) }

    /// Waits for the next result like ``next()``, for a caller that is isolated to an actor. The observed closure does
    /// not run on that actor.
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
