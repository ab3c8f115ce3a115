/// Tells a linearizable read which keys its commands have left out because they have expired.
///
/// A write that the read's data lack may have prolonged such a key in time. The read knows the keys that it names, but
/// not those that SCAN, KEYS, a pattern of SORT or a search comes across.
package struct ExpiredKeyReports {
  /// Gets the name of a key. Returns whether it wants further keys.
  package typealias Listener = (UnsafeRawBufferPointer) -> Bool

  private let engine: Engine

  package init(_ engine: Engine) { self.engine = engine }

  /// nil unless a read is collecting the keys.
  package var listener: Listener? { engine.hostTransaction.expiredKeyListener }

  /// Passes the expired keys that the commands in `body` meet to `listener`.
  package func collect<Result>(into listener: @escaping Listener, during body: () throws -> Result) rethrows -> Result {
    engine.hostTransaction.expiredKeyListener = listener
    defer { engine.hostTransaction.expiredKeyListener = nil }
    return try body()
  }
}
