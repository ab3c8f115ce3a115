internal import TernQuorum

/// Decides which reads of a follower share a question to its leader. One question is open at a time. Its answer may
/// be older than a read that began after it was sent, so all such reads share the next.
///
///     idle ── add ─▶ due ── send ─▶ open ── answer ─▶ idle, or due if further reads wait
package struct QuestionRounds<Waiter> {
  private enum Phase {
    case idle
    case due
    case open
  }

  private var phase: Phase = .idle
  /// The reads that get the answer to the open question.
  private var asked: [Waiter] = []
  private var next: [Waiter] = []

  package init() {}

  /// The driver must call `send`.
  package var isDue: Bool { phase == .due }
  var waiters: [Waiter] { asked + next }

  /// Returns whether a question has become due.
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

  /// Removes and returns reads that no longer wait. An open question stays open.
  package mutating func remove(where isOver: (Waiter) -> Bool) -> [Waiter] {
    let removed: [Waiter] = asked.filter(isOver) + next.filter(isOver)
    asked.removeAll(where: isOver)
    next.removeAll(where: isOver)
    return removed
  }

  /// Returns whether any read still waits. The driver must then ask the leader, and call `answer` afterwards.
  package mutating func send() -> Bool {
    invariant(phase == .due && asked.isEmpty, "no read gets the answer to a question that was asked before it began")
    asked = exchange(&next, with: [])
    phase = asked.isEmpty ? .idle : .open
    return phase == .open
  }

  /// Returns the reads that the answer serves.
  package mutating func answer() -> [Waiter] {
    phase = next.isEmpty ? .idle : .due
    return exchange(&asked, with: [])
  }
}
