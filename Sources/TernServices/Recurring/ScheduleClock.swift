package import Tern

/// One instance's side of `TickSchedule`, without clocks, tasks or a network: what to send next, and when.
///
/// A deploy may have changed the schedule. So a slot from before this instance's start counts as missed only if the
/// stored schedule has it too. The instance stores its own schedule once those slots are handled, or another one that
/// starts with it would take them for missed.
///
/// An instance sends a request at least every ten seconds, and stores its schedule again if the answer names a
/// different one.
package struct ScheduleClock: Sendable {
  /// The pause before `request` is sent again after an error, in milliseconds.
  static let retryMilliseconds: Int = 100

  private let schedule: Schedule
  private let missed: MissedSlots
  /// The leader's time at the first request.
  private var start: Int = .max
  package private(set) var request: TickSchedule

  package init(_ task: Bytes, _ schedule: Schedule, _ missed: MissedSlots) {
    self.schedule = schedule
    self.missed = missed
    request = TickSchedule(task: task)
    request.isExclusive = missed != .runAll
  }

  /// Takes the answer to `request`.
  ///
  /// - Parameter elapsed: how long the answer took, in milliseconds.
  /// - Returns: the time until `request` should be sent, in milliseconds.
  package mutating func answered(_ answer: TickSchedule.Answer, after elapsed: Int) -> Int {
    request.last = answer.last
    guard answer.isPaused != true else {
      request.next = 0
      request.schedule = nil
      return 1000
    }
    let slots = Self.due(schedule, after: answer.last, until: answer.now)
    request.next = slots.last ?? 0
    start = min(start, answer.now - elapsed)
    request.slots = missed.chosen(from: wereDue(slots, storedSchedule: answer.schedule), at: answer.now)
    request.schedule = slots.isEmpty && answer.schedule != schedule.text ? schedule.text : nil
    guard slots.isEmpty, request.schedule == nil else { return 0 }
    // Never for long, as the leader's clock may be set, and the next leader's may differ.
    let wait = schedule.next(after: answer.last).map { $0 - answer.now - elapsed } ?? .max
    return min(max(1, wait), 10_000)
  }

  private func wereDue(_ slots: [Int], storedSchedule text: String) -> [Int] {
    guard text != schedule.text, let stored = Schedule.parse(text) else { return slots }
    return slots.filter { $0 > start || stored.next(after: $0 - 1) == $0 }
  }

  /// The slots in a time span, but at most the last thousand.
  package static func due(_ schedule: Schedule, after last: Int, until now: Int) -> [Int] {
    var span = 60_000
    while true {
      let start = max(last, now - span)
      var slots: [Int] = []
      var time = start
      while let slot = schedule.next(after: time), slot <= now {
        slots.append(slot)
        time = slot
        if slots.count >= 2 * SyncJobs.batchMax { slots.removeFirst(SyncJobs.batchMax) }
      }
      if start == last || slots.count >= SyncJobs.batchMax { return slots.suffix(SyncJobs.batchMax) }
      span *= 2
    }
  }
}
