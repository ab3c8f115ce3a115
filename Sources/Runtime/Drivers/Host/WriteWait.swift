package import TernNode

/// Lets a thread of the program wait until its last write is on the disk, and no read lease hides it.
package final class WriteWait: Sendable {
  private let outcome = Outcome<WriteOutcome>()
  /// After this time the result is unknown.
  package static let millisecondsMax: Int64 = 10_000

  /// Call this under the lock, after the write was logged. Returns nil if there is nothing to wait for.
  package static func begin(on core: NodeCore) -> WriteWait? {
    let (awaitsHolders, awaitsDisk): (Bool, Bool) = (core.recallLeases(), core.syncsAlways)
    guard awaitsHolders || awaitsDisk else { return nil }
    let wait = WriteWait()
    let deadline: Int64 = core.steadyTime + millisecondsMax
    core.awaitHolders { [unowned core, outcome = wait.outcome] in
      guard awaitsDisk else { return outcome.set(.durable) }
      core.awaitDisk(until: deadline) { outcome.set($0) }
    }
    return wait
  }

  /// Blocks until the wait is over. Call this without the lock. nil if the write is on disk.
  package var failure: String? {
    if case .uncertain(let line) = outcome.wait() { line } else { nil }
  }
}
