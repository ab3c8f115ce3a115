internal import TernQuorum

/// Lets the reads of a follower share their questions to the leader. A *question* asks for the leader's commit offset,
/// and only one is open (sent but unanswered) at a time. A read that begins while a question is open cannot use its
/// answer, which may be older than the read. All such reads share the next question. The owner of this value must
/// serialize access to it.
///
///     idle ── add ─▶ due ── send ─▶ open ── answer ─▶ idle, or due if further reads wait
package struct QuestionRounds<Waiter> {
  private enum Phase {
    case idle
    case due
    case open
  }

  private var phase: Phase = .idle
  /// The reads that will get the answer to the open question.
  private var asked: [Waiter] = []
  /// The reads that wait for the next question to be sent.
  private var next: [Waiter] = []

  package init() {}

  /// Whether reads are waiting and no question is open, so that the driver must call `send`.
  package var isDue: Bool { phase == .due }
  var waiters: [Waiter] { asked + next }

  /// Adds a read that needs an answer from the leader. Returns true if this has made a question due, so that the driver
  /// must call `send`.
  package mutating func add(_ waiter: Waiter) -> Bool {
    if phase == .open, ShortcutPlants.has(.joinsOpenQuestion) {
      asked.append(waiter)
      return false
    }
    next.append(waiter)
    guard phase == .idle else { return false }
    phase = .due
    return true
  }

  /// Removes and returns the reads that have stopped waiting, for example after a cancellation. An open question stays
  /// open even if no read waits for it any more.
  package mutating func remove(where isOver: (Waiter) -> Bool) -> [Waiter] {
    let removed: [Waiter] = asked.filter(isOver) + next.filter(isOver)
    asked.removeAll(where: isOver)
    next.removeAll(where: isOver)
    return removed
  }

  /// Opens a question for all waiting reads. If it returns true, the driver must ask the leader, and call `answer` when
  /// the leader has replied. It returns false if no read is waiting any more.
  package mutating func send() -> Bool {
    invariant(phase == .due && asked.isEmpty, "no read gets the answer to a question that was asked before it began")
    asked = exchange(&next, with: [])
    phase = asked.isEmpty ? .idle : .open
    return phase == .open
  }

  /// Closes the open question, and returns the reads that should get its answer.
  package mutating func answer() -> [Waiter] {
    phase = next.isEmpty ? .idle : .due
    return exchange(&asked, with: [])
  }
}
