internal import TernEngine
internal import TernNode

/// Runs work that blocks or takes long on the host's own threads, never on an event loop and never under the lock.
extension NodeHost {
  func inBackground(_ body: @escaping @Sendable () -> Void) {
    // After the host has stopped, the result is not needed.
    effects.threads.submit { isActive in if isActive { body() } }
  }
}

/// Paces the encoder of a full sync: it yields to event loops, and tests slow it down with `rdb-key-save-delay`.
enum BackgroundPace {
  static func next<Failure: Error>(
    _ encoder: inout RDBEncoder, atLeast bytes: Int, delayMicroseconds: Int,
    _ body: (UnsafeRawBufferPointer) throws(Failure) -> Void
  ) throws(Failure) {
    guard delayMicroseconds != 0 else {
      var yieldPoint: YieldPoint = YieldPoint()
      let end: Int = encoder.byteCount + bytes
      while encoder.byteCount < end, !encoder.isFinished {
        yieldPoint.pass()
        try encoder.next(atLeast: min(end - encoder.byteCount, 64 << 10), body)
      }
      return
    }
    let keys = encoder.keys
    try encoder.next(atLeast: 1, body)
    let slept = encoder.keys - keys
    // A negative delay is a microsecond per that many keys.
    let microseconds = delayMicroseconds > 0 ? slept * delayMicroseconds : slept / -delayMicroseconds
    if microseconds > 0 { HostThread.sleep(microseconds: min(microseconds, 1_000_000)) }
  }

  /// At most a second.
  static func sleep(nanoseconds: Int64) {
    if nanoseconds > 0 { HostThread.sleep(microseconds: min(nanoseconds / 1000 + 1, 1_000_000)) }
  }
}
