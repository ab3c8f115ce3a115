internal import TernEngine
internal import TernNode

/// How far the clock by which keys expire has been set forward, as one node sees it. A new leader whose clock is ahead
/// counts too.
struct ClockSteps {
  /// Smaller differences come from drift, and from reading the two clocks at different moments.
  static let millisecondsMin: Int64 = 1000
  /// A follower learns of a step of its leader's clock within this time.
  private static let noticeMilliseconds: Int64 = 5000

  /// In milliseconds. A step back does not lower it, since expired keys do not return.
  private(set) var total: Int64 = 0
  /// The time of day minus the steady time.
  private var offset: Int64?
  private var lastStepBack: (steadyTime: Int64, milliseconds: Int64, total: Int64)?

  mutating func observe(_ core: NodeCore, steadyTime: Int64) {
    let present: Int64 = core.now &+ core.engine.leaderClockOffset &- steadyTime
    if let offset, present &- offset > Self.millisecondsMin { total &+= present &- offset }
    if let offset, offset &- present > Self.millisecondsMin { lastStepBack = (steadyTime, offset &- present, total) }
    offset = present
  }

  /// By how much the clock may have been set back at that time without this node's knowledge.
  ///
  /// - Parameter total: its value at that time. A step back does not count if a step forward came first.
  func unseenStepBack(at steadyTime: Int64, total: Int64) -> Int64 {
    guard let step = lastStepBack, step.total == total,
      (1...Self.noticeMilliseconds).contains(step.steadyTime &- steadyTime)
    else {
      return 0
    }
    return step.milliseconds
  }
}
