internal import Synchronization

/// Counts the writes that have ended with an unknown outcome and that no read has settled yet.
///
/// The caller of such a write often reads the data to find out what happened. A snapshot of the committed data could
/// mislead that caller, because it would lack a write that is still in flight. So while any outcome is open,
/// linearizable reads wait for the leader's whole log. The first such read that succeeds closes the open outcomes.
///
/// Starting a subscription or a change feed also counts as an open outcome. It does not report the writes that are
/// already in flight, so the next read must include those writes.
///
/// The counters are atomic, so any thread may use them without a lock.
package final class OpenOutcomes: Sendable {
  private let opened: Atomic<Int> = Atomic(0)
  private let closed: Atomic<Int> = Atomic(0)

  var isEmpty: Bool { closed.load(ordering: .acquiring) == mark }
  /// The number of outcomes opened so far. Get it before a read that waits for the leader's whole log, and pass it to
  /// `close(upTo:)` after that read has succeeded.
  var mark: Int { opened.load(ordering: .acquiring) }

  package func add() { opened.wrappingAdd(1, ordering: .releasing) }
  func close(upTo mark: Int) { closed.max(mark, ordering: .releasing) }
}
