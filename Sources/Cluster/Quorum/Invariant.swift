#if TERN_PLANTED_BUGS
  /// States what must hold here. A violation is passed to the listener of `Invariants.watch`, and execution continues.
  package func invariant(_ holds: @autoclosure () -> Bool, _ what: StaticString) {
    if !holds() { Invariants.listener.get()?.note(what) }
  }
#else
  /// A plain release build does not evaluate the condition.
  @inlinable @inline(__always) package func invariant(_ holds: @autoclosure () -> Bool, _ what: StaticString) {}
#endif

/// Reports violated invariants to the simulator.
package enum Invariants {
  /// Unless its closure is `Sendable`, only the thread that calls `watch` uses it.
  fileprivate struct Listener: @unchecked Sendable {
    let note: (StaticString) -> Void
  }

  /// Not a global, since tests run several simulations at once.
  fileprivate static let listener: TaskLocal<Listener?> = TaskLocal(wrappedValue: nil)

  /// Runs `body`, and calls `note` for each invariant that it violates.
  package static func watch<Result>(_ note: @escaping (StaticString) -> Void, during body: () -> Result) -> Result {
    listener.withValue(Listener(note: note), operation: body)
  }

  /// The same for asynchronous code, and the tasks that it starts.
  package static func watchTasks(_ note: @escaping @Sendable (StaticString) -> Void, during body: () async throws -> Void) async throws {
    try await listener.withValue(Listener(note: note), operation: body)
  }
}
