internal import Synchronization
internal import Tern

/// The computations of this process, so that concurrent requests for a value share one.
///
/// A request may have seen an invalidation that the running computation has not. So each request takes a ticket, and an
/// outcome names the last ticket that was taken before it was known to be current. A later request joins the next
/// computation, which covers its ticket.
final class CacheFlights<Value: Sendable>: Sendable {
  struct Outcome: Sendable {
    let result: Result<Value, any Error>
    let lastTicket: Int
  }

  private let tasks: Mutex<[Bytes: Task<Outcome?, any Error>]> = Mutex([:])
  private let tickets: Atomic<Int> = Atomic(0)

  var lastTicket: Int { tickets.load(ordering: .sequentiallyConsistent) }
  func takeTicket() -> Int { tickets.add(1, ordering: .sequentiallyConsistent).newValue }

  /// The running computation of the key, or a new one with `body`.
  func join(_ key: Bytes, _ body: @escaping @Sendable () async throws -> Outcome?) -> Task<Outcome?, any Error> {
    tasks.withLock { tasks in
      if let task = tasks[key] { return task }
      let task = Task {
        defer { self.tasks.withLock { $0[key] = nil } }
        return try await body()
      }
      tasks[key] = task
      return task
    }
  }
}
