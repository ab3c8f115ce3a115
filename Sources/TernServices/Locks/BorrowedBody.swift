/// Passes the closure of `withLock` to a child task, which can be cancelled without the caller.
///
/// The closure is not `Sendable`. That is safe because it runs once, on the caller's actor, while the caller is
/// suspended.
final class BorrowedBody<Value: Sendable>: @unchecked Sendable {
  typealias Body = (Fence) async throws -> Value
  typealias SendableBody = @Sendable (Fence) async throws -> Value
  private var body: Body?

  private init(_ body: @escaping Body) { self.body = body }

  /// - Parameter borrower: may call its argument once, from any task, and must wait for that call.
  static func lend(
    _ body: nonisolated(nonsending) (Fence) async throws -> Value, on caller: isolated (any Actor)?,
    to borrower: @Sendable (@escaping SendableBody) async throws -> Value
  ) async throws -> Value {
    // `withoutActuallyEscaping` of a `nonisolated(nonsending)` closure crashes the compiler of Swift 6.2. An ordinary
    // one runs on the actor `caller` if it captures it.
    try await lend(
      isolated: { fence in
        _ = caller
        return try await body(fence)
      }, on: caller, to: borrower)
  }

  private static func lend(
    isolated body: Body, on caller: isolated (any Actor)?,
    to borrower: @Sendable (@escaping SendableBody) async throws -> Value
  ) async throws -> Value {
    try await withoutActuallyEscaping(body) { body in
      _ = caller
      let borrowed: BorrowedBody = BorrowedBody(body)
      // A finished child task may be destroyed after its group has returned, and `withoutActuallyEscaping` traps if the
      // closure is still referenced then.
      defer { borrowed.body = nil }
      return try await borrower { fence in try await borrowed.call(fence) }
    }
  }

  private func call(_ fence: Fence) async throws -> Value {
    guard let body else { throw CancellationError() }
    return try await body(fence)
  }
}
