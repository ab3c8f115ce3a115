import Tern
import TernServices
import TernTesting

/// Three instances watch the leader's clock, and every slot gets into the task's queue once. Clocks jump, and answers
/// are lost.
package struct ScheduleTrial {
  /// Mistakes that the trial must find.
  package enum Plant: String, CaseIterable, Sendable {
    /// An instance assumes that no other has handled the slots that it saw to be due.
    case ignoresOthers
    /// A run is enqueued after its slot was marked, not with it.
    case enqueuesApart
  }

  package static func run(_ seed: UInt64, _ plant: Plant? = nil) async throws -> [String] {
    // A clock that was set back has no new slots for a while.
    var trial = try Trial(seed, recovery: .seconds(60))
    let schedule = Schedule.every(.milliseconds(500))
    var clocks = (0..<3).map { _ in ScheduleClock("tick", schedule, .runAll) }
    /// When each asks next.
    var times = Array(repeating: trial.cluster.elapsed, count: 3)
    while trial.goesOn() {
      let i = trial.dice.below(3)
      if trial.cluster.elapsed >= times[i] {
        let request = clocks[i].request
        let sent = trial.cluster.elapsed
        let answer =
          await
          (plant == nil ? trial.send(request, from: i) : trial.attempt { db in try Self.perform(request, plant, db) })
          .value
        if plant == .enqueuesApart, answer?.last == request.next {
          for slot in request.slots { _ = trial.attempt { db in try Self.enqueue(slot, db) } }
        }
        let now = trial.cluster.elapsed
        let pause = answer.map { clocks[i].answered($0, after: Int((now - sent) / .milliseconds(1))) } ?? 50
        times[i] = now + .milliseconds(pause)
      }
      trial.wait(atMost: 60)
    }
    let slots = try trial.cluster.writeUncommitted { db in try db.hvals("{tern:jobs}:data:schedule:tick") }
      .compactMap { String($0).split { !$0.isNumber }.first.flatMap { Int($0) } }.sorted()
    let expected = slots.first.map { Array(stride(from: $0, through: slots.last ?? 0, by: 500)) }
    trial.expect(slots.count > 5, "only \(slots.count) slots were run")
    trial.expect(slots == expected, "slots are missing, or there twice: \(slots)")
    return trial.violations
  }

  private static func enqueue(_ slot: Int, _ db: borrowing Writer) throws {
    _ = try AddJob(queue: "schedule:tick", job: Bytes("{\"time\":\(slot)}")).run(db)
  }

  private static func perform(_ request: TickSchedule, _ plant: Plant?, _ db: borrowing Writer) throws
    -> TickSchedule.Answer
  {
    var request = request
    switch plant {
    case .ignoresOthers:
      if request.next > 0 {
        try db.set("{tern:jobs}:slot:schedule:tick", request.last)
        request.next = max(request.next, request.last + 1)
      }
    case .enqueuesApart: request.slots = []
    case nil: break
    }
    return try request.run(db)
  }
}
