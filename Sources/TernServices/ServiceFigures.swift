#if Metrics
  internal import Metrics
#endif

/// A counter for swift-metrics.
struct Tally: Sendable {
  #if Metrics
    private let counter: Counter
    init(_ name: String, _ dimensions: [(String, String)] = []) {
      counter = Counter(label: "tern." + name, dimensions: dimensions)
    }
    func add(_ amount: Int = 1) { counter.increment(by: amount) }
  #else
    init(_ name: String, _ dimensions: [(String, String)] = []) {}
    func add(_ amount: Int = 1) {}
  #endif
}

/// A timer for swift-metrics.
struct DurationMetric: Sendable {
  #if Metrics
    private let timer: Timer
    init(_ name: String, _ dimensions: [(String, String)] = []) {
      timer = Timer(label: "tern." + name, dimensions: dimensions)
    }
    func note(_ duration: Duration) { timer.recordNanoseconds(duration.wholeMilliseconds * 1_000_000) }
  #else
    init(_ name: String, _ dimensions: [(String, String)] = []) {}
    func note(_ duration: Duration) {}
  #endif
}

/// The metrics of modules without an object of their own.
struct ServiceFigures: Sendable {
  let locksTaken = Tally("locks.taken")
  let locksLost = Tally("locks.lost")
  let locksAbandoned = Tally("locks.abandoned")
}
