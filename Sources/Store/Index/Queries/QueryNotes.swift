/// What the queries of one read have met in a snapshot. It also ends their walks when the caller no longer wants the
/// result.
package final class QueryNotes {
  package static let expiredMax: Int = 1024
  private static let stepsBetweenChecks: Int = 256
  private static let warningsMax: Int = 16

  /// The first keys that have expired, but are still in the snapshot.
  @exclusivity(unchecked) package private(set) var expired: [[UInt8]] = []
  @exclusivity(unchecked) package private(set) var warnings: [(set: IndexSet, text: String)] = []
  /// Results are incomplete from here on.
  @exclusivity(unchecked) package private(set) var isInterrupted: Bool = false
  @exclusivity(unchecked) private var steps: Int = 0
  package var shouldStop: (() -> Bool)?

  package init() {}

  package func noteExpired(_ key: UnsafeRawBufferPointer) {
    if expired.count < Self.expiredMax { expired.append(Array(key)) }
  }

  func warn(_ text: String, about set: IndexSet) {
    if warnings.count < Self.warningsMax, !warnings.contains(where: { $0.text == text }) {
      warnings.append((set, text))
    }
  }

  /// Counts the keys that were read. A short read is never interrupted.
  package func proceeds(after count: Int) -> Bool {
    steps &+= count
    if steps >= Self.stepsBetweenChecks, !isInterrupted {
      steps = 0
      isInterrupted = shouldStop?() == true
    }
    return !isInterrupted
  }

  /// Prepares for another read.
  package func reset() {
    if !expired.isEmpty { expired = [] }
    if !warnings.isEmpty { warnings = [] }
    isInterrupted = false
    steps = 0
  }
}
