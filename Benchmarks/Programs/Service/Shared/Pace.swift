import Foundation
import Synchronization

/// When the tasks of an instance make their calls.
enum Pace: Sendable {
  /// Each call follows the previous one, so a faster instance makes more of them.
  case free
  /// `equal RUN INSTANCE`: as fast as the slowest instance.
  case equal(EqualShare)
  /// `offered RATE`: so many calls a second, however long they take.
  case offered(Arrivals)
  /// `paused MILLISECONDS`: a random pause up to this length precedes each call, so that calls do not fall into step
  /// with the commits.
  case paused(Duration)

  init?(_ words: ArraySlice<Substring>, tally: Tally) {
    let numbers: [Double] = words.dropFirst().compactMap { Double($0) }.filter { (0..<1e9).contains($0) }
    switch (words.first, numbers.count) {
    case (nil, _): self = .free
    case ("equal", 2):
      guard let share = EqualShare(run: Int(numbers[0]), instance: Int(numbers[1]), tally: tally) else { return nil }
      self = .equal(share)
    case ("offered", 1) where numbers[0] > 0: self = .offered(Arrivals(rate: numbers[0]))
    case ("paused", 1): self = .paused(.milliseconds(numbers[0]))
    default: return nil
    }
  }

  /// Waits for a task's next call, and returns the instant from which it is timed. From `end` on, there are no more
  /// calls.
  func nextStart(after previous: ContinuousClock.Instant, end: ContinuousClock.Instant) async throws
    -> ContinuousClock.Instant
  {
    switch self {
    case .free: return previous
    case .equal(let share): return try await share.admit(until: end) ?? previous
    case .offered(let arrivals):
      let due: ContinuousClock.Instant = await arrivals.next(before: end)
      guard previous < due + .seconds(20) else {
        throw Failure(reason: "the offered rate is too high: calls wait for more than 20 s")
      }
      return due
    case .paused(let longest):
      try await Task.sleep(for: longest * Double.random(in: 0...1))
      return .now
    }
  }
}

/// Holds an instance back while it has begun more calls than another one, as a round-robin load balancer would.
final class EqualShare: Sendable {
  private static let instanceCount: Int = 3

  private let tally: Tally
  /// Each run counts in new rows, since the instances could not reset the old ones at the same moment.
  private let rows: Range<Int>
  private let ownRow: Int
  /// All waiting tasks share one timer, which leaves the cores to the slower instances.
  private let pause: Mutex<Task<Void, any Error>?> = Mutex(nil)

  init?(run: Int, instance: Int, tally: Tally) {
    self.tally = tally
    rows = run * Self.instanceCount..<(run + 1) * Self.instanceCount
    ownRow = rows.lowerBound + instance
    guard rows.contains(ownRow), rows.upperBound <= Tally.rowCount else { return nil }
  }

  /// The margin keeps instances of equal speed from stopping each other.
  private var isAhead: Bool {
    let slowest: Int = rows.reduce(.max) { min($0, tally[.callsBegun, $1]) }
    return tally[.callsBegun, ownRow] - slowest > max(50, slowest / 40)
  }

  /// Counts a call. Returns the end of its wait, or nil if there was none.
  func admit(until end: ContinuousClock.Instant) async throws -> ContinuousClock.Instant? {
    defer { tally.add(1, to: .callsBegun, ownRow) }
    guard isAhead else { return nil }
    let shared: Task<Void, any Error> = pause.withLock { current in
      let task: Task<Void, any Error> = current ?? Task { try await self.waitForOthers(until: end) }
      current = task
      return task
    }
    try await shared.value
    return .now
  }

  private func waitForOthers(until end: ContinuousClock.Instant) async throws {
    defer { pause.withLock { $0 = nil } }
    repeat { try await Task.sleep(for: .milliseconds(2)) } while isAhead && .now < end
  }
}
