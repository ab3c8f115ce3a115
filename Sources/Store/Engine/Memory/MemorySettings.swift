/// `maxmemory` and related settings.
package struct MemorySettings: Sendable, Equatable {
  /// Bytes; 0 is no limit.
  package var bytesMax = 0
  /// `maxmemory` is not stated, and the node has derived `bytesMax` from the size of its memory.
  package var isDerived: Bool = false
  /// The error for writes at the limit.
  package var refusal: CommandError = .outOfMemory
  package var policy = EvictionPolicy()
  /// The number of samples for each eviction.
  package var samples = 5
  /// `maxmemory-eviction-tenacity`, from 0 to 100: how long evictions may delay a command.
  package var tenacity = 10
  package var lfuLogFactor = 10
  package var lfuDecayMinutes = 1
  /// `lazyfree-lazy-eviction`: evicted keys are logged as UNLINK rather than DEL.
  package var evictsLazily = false
  /// `replica-ignore-maxmemory`: a replica has the same data as its primary, whatever its own limit is.
  package var isIgnored = false
  /// maxmemory-clients, in bytes; 0 is no limit.
  package var clientsBytesMax = 0
  /// `repl-backlog-size`. The rest of the log is kept for slow readers, and counts as theirs.
  package var backlogBytes = 1 << 20
  package init() {}

  /// The time limit for an eviction cycle in microseconds; nil is no limit. Up to a tenacity of 10 it grows by 50 µs
  /// for each step, then by 15 %.
  var evictionMicrosecondsMax: Double? {
    if tenacity >= 100 { return nil }
    if tenacity <= 10 { return Double(50 * tenacity) }
    var limit = 500.0
    for _ in 10..<tenacity { limit *= 1.15 }
    return limit
  }
}

/// `maxmemory-policy`: which keys can be evicted, and in which order.
package struct EvictionPolicy: Sendable, Hashable {
  package enum Order: Sendable { case none, recency, frequency, random, timeToLive }
  package var order = Order.none
  /// Only keys with an expiry are evicted.
  package var onlyExpiring = false
  package init(_ order: Order = .none, onlyExpiring: Bool = false) {
    self.order = order
    self.onlyExpiring = onlyExpiring
  }
}
