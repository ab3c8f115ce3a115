/// Measures the delay of a link. As in TCP, there is one measurement at a time, so a pause of the other side spoils
/// only one.
struct RoundTrips: Sendable {
  private static let countMax: Int = 5
  private static let millisecondsMax: Int64 = 5000

  /// The median of the latest measurements.
  private(set) var milliseconds: Int64 = 0
  private var samples: [Int64] = []
  /// Requests from before this time are not measured.
  private var resumesAt: Int64 = .min / 4

  /// Call this as soon as a reply has arrived. A second call for the same reply does nothing.
  mutating func note(askedAt: Int64, now: Int64) {
    guard askedAt >= resumesAt else { return }
    samples = samples.suffix(Self.countMax - 1) + [min(now - askedAt, Self.millisecondsMax)]
    milliseconds = samples.sorted()[(samples.count - 1) / 2]
    skip(until: now)
  }

  /// The other side is busy, which says nothing about the link.
  mutating func skip(until now: Int64) { resumesAt = now + 1 }
}
