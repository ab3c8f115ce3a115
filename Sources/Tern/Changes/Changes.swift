/// An asynchronous sequence of the changes to keys, in the order of the log.
/// ``TernKeyspace/changes(matching:from:values:fileID:line:)``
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
