internal import Synchronization
internal import TernNode

extension ConsistencyToken {
  /// Runs `body`, and returns its result with a token that covers the writes of `body` and its child tasks: records,
  /// transactions, jobs, and everything else that goes through a ``TernKeyspace``. The token is nil if `body` has made
  /// no write and no transaction.
  ///
  /// ```swift
  /// let (_, token) = try await ConsistencyToken.ofWrites { try await tickets.delete(7) }
  /// ```
  ///
  /// A read with ``ReadConsistency/after(_:)`` and the token sees these writes on every instance of the same cluster,
  /// without asking the leader.
  public nonisolated(nonsending) static func ofWrites<Value>(
    _ body: nonisolated(nonsending) () async throws -> Value
  ) async rethrows -> (value: Value, token: ConsistencyToken?) {
    let tokens: WriteTokens = WriteTokens(outer: WriteTokens.current)
    let value: Value = try await WriteTokens.$current.withValue(tokens) { try await body() }
    return (value, tokens.latest.withLock { $0 })
  }
}

/// Collects the positions of a task's acknowledged writes.
package final class WriteTokens: Sendable {
  @TaskLocal package static var current: WriteTokens?

  private let outer: WriteTokens?
  fileprivate let latest: Mutex<ConsistencyToken?> = Mutex(nil)

  fileprivate init(outer: WriteTokens?) { self.outer = outer }

  package func note(_ token: ConsistencyToken) {
    latest.withLock { latest in
      if token.position.offset >= latest?.position.offset ?? 0 { latest = token }
    }
    outer?.note(token)
  }
}
