package import TernNode

/// Lets a thread of the program wait until its last write is on the disk.
package final class DiskWait: Sendable {
  private let outcome = Outcome<WriteOutcome>()
  /// After this time the result is unknown.
  package static let millisecondsMax: Int64 = 10_000

  /// Call this under the lock, after the write was logged.
  package init(_ core: NodeCore, _ now: Int64) {
    let outcome = outcome
    core.awaitDisk(until: now + Self.millisecondsMax) { outcome.set($0) }
  }

  /// Blocks until the wait is over. Call this without the lock. nil if the write is on disk.
  package var failure: String? {
    if case .uncertain(let line) = outcome.wait() { line } else { nil }
  }
}
