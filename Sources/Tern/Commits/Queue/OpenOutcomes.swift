internal import Synchronization

/// Counts the writes that have ended with an unknown outcome. Their callers often read to find it out, and the
/// committed snapshot would lack a write that is still under way. So linearizable reads wait for the leader's whole
/// log, until one has succeeded.
///
/// A new subscription or change feed counts, too. It begins after the writes that are under way, so the next read must
/// show those.
package final class OpenOutcomes: Sendable {
  private let opened: Atomic<Int> = Atomic(0)
  private let closed: Atomic<Int> = Atomic(0)

  var isEmpty: Bool { closed.load(ordering: .acquiring) == mark }
  /// Take this before such a read.
  var mark: Int { opened.load(ordering: .acquiring) }

  package func add() { opened.wrappingAdd(1, ordering: .releasing) }
  func close(upTo mark: Int) { closed.max(mark, ordering: .releasing) }
}
