package import TernEngine

/// The steady clock of an engine whose test only passes the time of day: it advances with that time.
package final class FollowingClock: @unchecked Sendable {
  /// Set this after the engine is created.
  package weak var engine: Engine?
  private let start: Int64

  /// - Parameter start: the engine's first `now`
  package init(start: Int64) { self.start = start }

  package var reader: @Sendable () -> Int64 { { [self] in (engine?.now ?? start) &* 1_000_000 } }
}
