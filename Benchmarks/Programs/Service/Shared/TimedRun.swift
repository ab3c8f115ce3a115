/// One measurement on one instance, from the order `NAME[/DECIDER] TASKS SECONDS LINEARIZABLE [PACE]`.
/// Half a second of warm-up precedes it.
struct TimedRun: Sendable {
  typealias Call = @Sendable (inout Mix.Generator) async throws -> CallKind

  enum CallKind {
    case read, write, updateOfHottestRecord
  }

  struct Timings {
    /// Includes the operations before and after the period.
    var operationCount: Int = 0
    var reads: [Duration] = []
    var writes: [Duration] = []
    var hottestUpdates: [Duration] = []
  }

  let name: String
  let style: CallStyle
  private let taskCount: UInt
  private let period: Range<ContinuousClock.Instant>
  private let pace: Pace

  init?(_ order: [Substring], tally: Tally) {
    guard order.count >= 4, let taskCount = UInt(order[1]), let seconds = Double(order[2]), seconds > 0,
      let pace = Pace(order.dropFirst(4), tally: tally)
    else { return nil }
    let begin: ContinuousClock.Instant = .now + .milliseconds(500)
    name = String(order[0].prefix { $0 != "/" })
    let decider: Decider? = Decider(rawValue: String(order[0].dropFirst(name.count + 1)))
    guard decider != nil || name == order[0] else { return nil }
    style = CallStyle(isLinearizable: order[3] != "0", decider: decider)
    period = begin..<begin + .seconds(seconds)
    self.taskCount = taskCount
    self.pace = pace
  }

  func measure(_ callOfTask: (UInt) -> Call) async throws -> Answer {
    let calls: [Call] = (0..<taskCount).map(callOfTask)
    return try await withThrowingTaskGroup(of: Timings.self) { group in
      for call in calls { group.addTask { try await time(call) } }
      var all: [Timings] = []
      for try await timings in group { all.append(timings) }
      return all.reduce(into: Answer()) { $0.add($1) }
    }
  }

  /// Times the calls that start in the period, however late they end.
  private func time(_ call: Call) async throws -> Timings {
    var random = Mix.Generator()
    var timings = Timings()
    var done: ContinuousClock.Instant = .now
    while case let start = try await pace.nextStart(after: done, end: period.upperBound), start < period.upperBound {
      let kind: CallKind = try await call(&random)
      done = .now
      timings.operationCount += 1
      if start >= period.lowerBound {
        if kind == .read { timings.reads.append(done - start) } else { timings.writes.append(done - start) }
      }
      // An update that has starved since the warm-up must count, too.
      if kind == .updateOfHottestRecord, done >= period.lowerBound { timings.hottestUpdates.append(done - start) }
    }
    return timings
  }
}
