internal import TernEngine

/// Logs the progress of a long build, and its end. A short build logs nothing.
struct BuildLog {
  private static let intervalNanoseconds: Int64 = 2_000_000_000

  private let clock: @Sendable () -> Int64
  private var started: Int64 = 0
  private var lastLine: Int64?

  /// - Parameter clock: monotonic nanoseconds
  init(clock: @escaping @Sendable () -> Int64) { self.clock = clock }

  mutating func begin() {
    started = clock()
    lastLine = nil
  }

  mutating func noteStep(of name: String, _ root: IndexRoot, at access: DerivedAccess) {
    let now: Int64 = clock()
    if let progress: Int = root.phase.progress {
      guard now - (lastLine ?? started) >= Self.intervalNanoseconds else { return }
      lastLine = now
      access.log(.notice, "Building the indexes of '\(name)': \(progress) % done")
    } else if lastLine != nil {
      let count: Int = root.trees[IndexRoot.documents].count
      access.log(.notice, "Built the indexes of '\(name)': \(count) records in \((now - started) / 1_000_000) ms")
    }
  }
}
