internal import Synchronization
internal import TernEngine
package import TernNode

/// Answers a probe about the node, although a script or a closure may hold the node's lock for seconds.
///
/// If the lock is free, the answer is computed at once. Otherwise it is the one from the node's last tick. Ticks
/// compute it only after the first probe, so a node that nobody probes pays nothing.
package final class ProbeAnswer<Value: Sendable>: Sendable {
  /// Most calls hold the lock for microseconds, and a probe waits that long for an exact answer.
  private static var waitMillisecondsMax: Int64 { 2 }
  /// The first probe has no earlier answer to fall back on.
  private static var firstWaitMillisecondsMax: Int64 { 100 }

  private let compute: @Sendable (NodeCore) -> Value
  private let latest: Mutex<Value?> = Mutex(nil)
  private let isKeptCurrent: Atomic<Bool> = Atomic(false)

  /// - Parameter compute: runs under the node's lock
  package init(_ compute: @escaping @Sendable (NodeCore) -> Value) { self.compute = compute }

  /// Returns nil if the lock is taken, and the node has not ticked since the first probe, or not for five seconds. The
  /// caller must not hold the lock.
  package func value(of host: NodeHost) -> Value? {
    let isFirstProbe: Bool = !isKeptCurrent.exchange(true, ordering: .relaxed)
    if isFirstProbe { host.onMainLoop { _ = host.effects.ticker.addHandler { self.refresh(from: $0) } } }
    // Taking the lock also waits for the closures of threads that read without it.
    let mayLock: Bool = !host.lock.sharedReads.isOpen || latest.withLock { $0 == nil }
    if mayLock, reserveLock(of: host, within: isFirstProbe ? Self.firstWaitMillisecondsMax : Self.waitMillisecondsMax) {
      host.withCore(refresh)
    } else if !host.effects.ticker.isAlive {
      return nil
    }
    return latest.withLock { $0 }
  }

  private func refresh(from core: NodeCore) {
    let value: Value = compute(core)
    latest.withLock { $0 = value }
  }

  private func reserveLock(of host: NodeHost, within milliseconds: Int64) -> Bool {
    for _ in 0..<4 * milliseconds {
      if host.reserveLock() { return true }
      let hasMissedTicks: Bool = host.effects.ticker.silence > 2 * Ticker.periodMilliseconds
      if hasMissedTicks { return false }
      HostThread.sleep(microseconds: 250)
    }
    return false
  }
}
