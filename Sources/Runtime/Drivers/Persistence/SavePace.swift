import TernEngine
internal import TernNode

/// Keeps the speed of a save below `save-rate-limit`, and reports its progress to the node, for INFO, and every few
/// seconds to the log. Used on the thread that writes.
final class SavePace {
  private static let lookEveryNanoseconds: Int64 = 100_000_000
  private static let logEveryNanoseconds: Int64 = 5_000_000_000

  private let core: CoreAccess
  private let cancellations: [Flag]
  private var progress: SaveProgress
  private var yieldPoint: YieldPoint = YieldPoint()
  private var limiter = RateLimiter()
  private var keyDelayMicroseconds = 0
  private let startedAt = FileClock.monotonicNanoseconds()
  private var lookedAt: Int64
  private var loggedAt: Int64

  init(_ core: CoreAccess, _ kind: SaveProgress.Kind, keysTotal: Int, _ cancellations: Flag...) {
    self.core = core
    self.cancellations = cancellations
    progress = SaveProgress(kind, keysTotal: keysTotal, startedAt: core.now())
    lookedAt = startedAt
    loggedAt = startedAt
    look()
  }

  private var isCancelled: Bool { cancellations.contains { $0.isUp } }

  /// The best number of bytes to write between two calls of `moved`.
  var pieceBytes: Int { limiter.pieceBytes }

  /// Reports progress. Returns when writing may continue, or false if it must stop.
  func moved(keys: Int, bytes: Int) -> Bool {
    let newKeys = keys - progress.keys
    progress.keys = keys
    progress.bytes = bytes
    yieldPoint.pass()
    if keyDelayMicroseconds != 0, newKeys > 0 {
      // As in Redis, a negative delay is one microsecond per that many keys.
      sleep(microseconds: keyDelayMicroseconds > 0 ? newKeys * keyDelayMicroseconds : newKeys / -keyDelayMicroseconds)
    }
    while !isCancelled {
      let now = FileClock.monotonicNanoseconds()
      if now - lookedAt >= SavePace.lookEveryNanoseconds { look() }
      let wait = limiter.wait(bytes: bytes, now: now)
      if wait <= 0 { return true }
      // The limit may change, or the server may stop, meanwhile.
      HostThread.sleep(microseconds: min(wait / 1000 + 1, 50_000))
    }
    return false
  }

  private func sleep(microseconds: Int) {
    var left = microseconds
    let delay = keyDelayMicroseconds
    while left > 0, !isCancelled, keyDelayMicroseconds == delay {
      HostThread.sleep(microseconds: min(left, 50_000))
      left -= 50_000
      let now = FileClock.monotonicNanoseconds()
      if now - lookedAt >= SavePace.lookEveryNanoseconds { look() }
    }
  }

  /// Reports to the node, and reads the current settings.
  private func look() {
    lookedAt = FileClock.monotonicNanoseconds()
    let now = core.now()
    progress.movedAt = now
    core {
      let pacing = $0.saveMoved(progress, now: now)
      limiter.setLimit(pacing.bytesPerSecondMax)
      keyDelayMicroseconds = pacing.keyDelayMicroseconds
    }
    guard lookedAt - loggedAt >= SavePace.logEveryNanoseconds else { return }
    loggedAt = lookedAt
    core.log(.notice, "\(name): \(progress.progress.text), \(progress.keys) of \(progress.keysTotal) keys")
  }

  private var name: String { progress.kind == .rdb ? "Saving" : "Rewriting" }

  /// Call this at the end, also after a failure.
  func close() { core { $0.saveOver(progress.kind) } }

  /// The file is complete.
  func ended(keys: Int, bytes: Int) {
    progress.keys = keys
    progress.bytes = bytes
    let milliseconds = (FileClock.monotonicNanoseconds() - startedAt) / 1_000_000
    let work = WorkProgress(done: Int64(keys), total: Int64(keys), milliseconds: milliseconds, bytes: Int64(bytes))
    core.log(
      .notice, "\(progress.kind == .rdb ? "RDB" : "Base of the append-only file"): \(keys) keys, \(work.summary)")
  }
}
