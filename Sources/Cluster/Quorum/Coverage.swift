/// The transitions or reasons of a state machine. The simulator reports which of them its seeds have reached.
@usableFromInline package protocol CoveredCase: CaseIterable, Hashable, Sendable {}

#if TERN_PLANTED_BUGS
  /// Passes `point` to the listener of `Coverage.observe`.
  package func reach(_ point: some CoveredCase) { Coverage.listener.get()?.note(point) }
#else
  @inlinable @inline(__always) package func reach(_ point: some CoveredCase) {}
#endif

package enum Coverage {
  /// Only the thread that calls `observe` uses the listener.
  fileprivate struct Listener: @unchecked Sendable {
    let note: (any CoveredCase) -> Void
  }

  fileprivate static let listener: TaskLocal<Listener?> = TaskLocal(wrappedValue: nil)

  /// Runs `body`, and calls `note` each time that it reaches a case.
  package static func observe<Result>(_ note: @escaping (any CoveredCase) -> Void, during body: () -> Result) -> Result
  {
    listener.withValue(Listener(note: note), operation: body)
  }
}
