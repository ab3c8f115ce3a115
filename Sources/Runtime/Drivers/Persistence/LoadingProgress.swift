import TernEngine
internal import TernNode

/// Reports the progress of loading to the node, for INFO, and every few seconds to the log.
final class LoadingProgress {
  private static let logEveryNanoseconds: Int64 = 5_000_000_000

  private let core: CoreAccess
  private let totalBytes: Int
  private let startedAt = FileClock.monotonicNanoseconds()
  private var loggedAt: Int64
  private var bytes = 0
  private var keys = 0

  init(_ core: CoreAccess, totalBytes: Int) {
    self.core = core
    self.totalBytes = totalBytes
    loggedAt = startedAt
  }

  /// - Parameter commands: the number of commands of an append-only file since the last call; nil for the keys of a
  ///   snapshot
  func moved(to bytes: Int, keys: Int, commands: Int? = nil) {
    delay(commands ?? max(0, keys - self.keys))
    self.keys = keys
    let now = FileClock.monotonicNanoseconds()
    if bytes != self.bytes {
      self.bytes = bytes
      core { $0.loadingMoved(loadedBytes: Int64(bytes), keys: keys, now: core.now()) }
    }
    guard now - loggedAt >= LoadingProgress.logEveryNanoseconds else { return }
    loggedAt = now
    let progress = WorkProgress(
      done: Int64(bytes), total: Int64(totalBytes), milliseconds: (now - startedAt) / 1_000_000)
    core.log(.notice, "Loading: \(progress.text), \(keys) keys")
  }

  /// `key-load-delay`: slows loading down for tests. Setting it to 0 ends a current delay.
  private func delay(_ count: Int) {
    var waited = 0
    while true {
      let each = core.get(0) { $0.configuration.keyLoadDelay }
      // A negative delay is a microsecond per that many keys.
      let whole = each >= 0 ? count * each : count / -each
      guard waited < whole else { return }
      let piece = min(whole - waited, 20_000)
      FileClock.sleep(microseconds: piece)
      waited += piece
    }
  }

  func ended() {
    let milliseconds = (FileClock.monotonicNanoseconds() - startedAt) / 1_000_000
    let progress = WorkProgress(done: Int64(bytes), total: Int64(totalBytes), milliseconds: milliseconds)
    core.log(.notice, "Loaded \(progress.summary), \(keys) keys")
  }
}
