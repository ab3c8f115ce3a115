internal import TernEngine
internal import TernNode

/// How far the clock by which keys expire has been set forward, as one node sees it. A new leader whose clock is ahead counts too.
struct ClockSteps {
  /// Smaller differences come from drift, and from reading the two clocks at different moments.
  private static let millisecondsMin: Int64 = 1000

  /// In milliseconds. A step back does not lower it, since expired keys do not return.
  private(set) var total: Int64 = 0
  /// The time of day minus the steady time.
  private var offset: Int64?

  mutating func observe(_ core: NodeCore, steadyTime: Int64) {
    let present: Int64 = core.now &+ core.engine.leaderClockOffset &- steadyTime
    if let offset, present &- offset > Self.millisecondsMin { total &+= present &- offset }
    offset = present
  }
}
