internal import Synchronization

#if TERN_PLANTED_BUGS
  /// States what must hold here. `Invariants` reports a violation, and execution continues.
  @inlinable @inline(__always) package func invariant(_ holds: @autoclosure () -> Bool, _ what: StaticString) {
    if !holds() { reportViolation(what) }
  }

  @usableFromInline @inline(never) func reportViolation(_ what: StaticString) {
    if let listener: Invariants.Listener = Invariants.listener.get() { return listener.note(what) }
    Invariants.processListener.withLock { $0 }?.note(what)
  }
#else
  /// A plain release build does not evaluate the condition.
  @inlinable @inline(__always) package func invariant(_ holds: @autoclosure () -> Bool, _ what: StaticString) {}
#endif

/// Reports violated invariants to the simulator and to tests. Without a listener, as in a user's debug build, a
/// violation has no effect.
package enum Invariants {
  /// Unless its closure is `Sendable`, only the thread that calls `observe` uses the listener.
  fileprivate struct Listener: @unchecked Sendable {
    let note: (StaticString) -> Void
  }

  /// Not a global, since tests run several simulations at once.
  fileprivate static let listener: TaskLocal<Listener?> = TaskLocal(wrappedValue: nil)
  fileprivate static let processListener: Mutex<Listener?> = Mutex(nil)

  /// Runs `body`, and calls `note` for each invariant that it violates.
  package static func observe<Result>(_ note: @escaping (StaticString) -> Void, during body: () -> Result) -> Result {
    listener.withValue(Listener(note: note), operation: body)
  }

  /// Calls `note` for the violations on any thread that is not inside a call of `observe`. Only the first call has an
  /// effect.
  package static func observeProcess(_ note: @escaping @Sendable (StaticString) -> Void) {
    processListener.withLock { if $0 == nil { $0 = Listener(note: note) } }
  }
}
