internal import TernEngine

/// Counts durations in fixed buckets, as Prometheus does.
package struct DurationHistogram {
  private static let boundsMilliseconds: [Int64] = [1, 2, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000]
  private static let slowMilliseconds: Int64 = 100

  private var count: Int64 = 0
  private var totalMicroseconds: Int64 = 0
  /// For each bound, the durations above it. So a short one costs a single comparison.
  private var above: [Int64] = boundsMilliseconds.map { _ in 0 }

  package mutating func note(microseconds: Int64) {
    count &+= 1
    totalMicroseconds &+= microseconds
    for (bucket, bound) in Self.boundsMilliseconds.enumerated() {
      guard microseconds > bound * 1000 else { return }
      above[bucket] &+= 1
    }
  }

  /// The buckets are `seconds=count`, and each includes those before it.
  func tell(as name: String, _ info: inout InfoBuilder) {
    let buckets: [(bound: Int64, above: Int64)] = zip(Self.boundsMilliseconds, above).map { ($0, $1) }
    info.field(name + "_count", count)
    info.field(name + "_seconds", NodeStatus.seconds(Double(totalMicroseconds) / 1_000_000))
    info.field(name + "_slow", buckets.first { $0.bound == Self.slowMilliseconds }?.above ?? 0)
    info.field(
      name + "_buckets", buckets.map { "\(Double($0.bound) / 1000)=\(count - $0.above)" }.joined(separator: ","))
  }
}
