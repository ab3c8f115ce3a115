internal import TernEngine
internal import TernNode

/// Measures how far the clock by which keys expire has jumped forward, as one node sees it. Such a jump, or *step*,
/// makes keys expire early. A change to a new leader whose clock is ahead also counts as a step.
struct ClockSteps {
  /// A backward jump of the clock.
  private struct StepBack {
    /// When this node noticed the jump, in milliseconds of the steady clock.
    let steadyTime: Int64
    let milliseconds: Int64
    /// The sum of all forward steps before the jump, in milliseconds.
    let total: Int64
  }

  /// A difference must exceed this many milliseconds to count as a step. Smaller differences come from drift, and from
  /// reading the wall clock and the steady clock at different moments.
  static let millisecondsMin: Int64 = 1000
  /// The longest time that a follower takes to learn that its leader's clock has jumped.
  private static let noticeMilliseconds: Int64 = 5000

  /// The sum of all forward steps, in milliseconds. A backward step does not reduce it, since expired keys do not
  /// return.
  private(set) var total: Int64 = 0
  /// The expiry clock minus the steady clock at the last observation, in milliseconds. A change of it reveals a step.
  private var offset: Int64?
  private var lastStepBack: StepBack?

  /// Compares the expiry clock with the steady clock, and records any step since the last call.
  mutating func observe(_ core: NodeCore, steadyTime: Int64) {
    let present: Int64 = core.now &+ core.engine.leaderClockOffset &- steadyTime
    if let offset, present &- offset > Self.millisecondsMin { total &+= present &- offset }
    if let offset, offset &- present > Self.millisecondsMin {
      lastStepBack = StepBack(steadyTime: steadyTime, milliseconds: offset &- present, total: total)
    }
    offset = present
  }

  /// Returns how many milliseconds the leader's clock may already have been set back at `steadyTime`, although this
  /// node only noticed the step shortly afterwards. Returns 0 if there was no such step.
  ///
  /// - Parameter total: the value of the property `total` at `steadyTime`. A backward step is ignored if a forward step
  ///   came between `steadyTime` and it.
  func unseenStepBack(at steadyTime: Int64, total: Int64) -> Int64 {
    guard let step: StepBack = lastStepBack, step.total == total else { return 0 }
    let wasNoticedSoonAfter: Bool = (1...Self.noticeMilliseconds).contains(step.steadyTime &- steadyTime)
    return wasNoticedSoonAfter ? step.milliseconds : 0
  }
}
