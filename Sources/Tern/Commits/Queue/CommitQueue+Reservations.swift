/// The places that the leader's `Reservations` may keep for this instance, and the timer for all that waits for a task.
struct HeldReservations {
  /// It lasts from a verdict until the next entry of its claim leaves.
  fileprivate struct Place {
    let call: CommitCall
    /// No other claim goes first.
    let isGranted: Bool
    /// When it was last seen not to wait for a task.
    var usedAt: Int64
  }

  private static let timerSlack: Int64 = 10

  /// By the names of their claims.
  fileprivate var places: [Int: Place] = [:]
  fileprivate(set) var reviewTime: Int64 = .max
  /// Other instances may be waiting for one of the ready entries.
  var isAwaited: Bool = false

  var isEmpty: Bool { places.isEmpty }
  /// A busy node reviews in time without a timer, and an exact one would wake it for nothing at each conflict.
  var timerTime: Int64 { reviewTime == .max ? .max : reviewTime + Self.timerSlack }

  func isGranted(to call: CommitCall) -> Bool { !isEmpty && places[call.claimName]?.isGranted == true }

  mutating func review(by time: Int64) { reviewTime = min(reviewTime, time) }

  /// The call may have ended while its entry was under way.
  mutating func note(_ verdict: Verdict, of call: CommitCall, now: Int64) {
    guard !verdict.isFinal, call.line != nil || call.entry?.claim.level == .keys else { return }
    switch verdict {
    case .conflict, .staleIDs: places[call.claimName] = Place(call: call, isGranted: true, usedAt: now)
    case .wait: places[call.claimName] = Place(call: call, isGranted: false, usedAt: now)
    case .applied, .failed, .ids, .unchecked: return
    }
    review(by: now + CallTask.lateMilliseconds)
  }

  /// Its last entry may have got no verdict, as after a cancellation, so the leader may keep a place that is not known
  /// here.
  mutating func noteFailure(of call: CommitCall, now: Int64) {
    if call.isSent || call.reruns > 0, places[call.claimName] == nil { note(.wait(""), of: call, now: now) }
  }

  /// The leader's next verdict ends the place, or renews it.
  mutating func use(for call: CommitCall) { if !isEmpty { places[call.claimName] = nil } }

  mutating func removeAll() { places = [:] }
}

/// Keeps others from waiting for a call that has ended, or whose task does not run.
extension CommitQueue {
  private static let returnMillisecondsMax: Int64 = 5000

  /// How long a turn waits for a woken task. The leader's own limit is longer, and is for an instance that has failed.
  var turnTimeout: Int64 { 50 + min(2 * roundTrip, 150) }

  /// Passes over late tasks. Returns the batch that gives unused turns back, if there are any.
  mutating func reviewTurns() -> Flight.Departure? {
    guard now >= turns.reviewTime else { return nil }
    turns.reviewTime = .max
    reviewLines()
    var unused: [Int] = []
    for (name, place) in turns.places {
      let line: ContendedKeyQueue? = place.call.line.flatMap { lines[$0] }
      if line == nil, place.call.isOver {
        unused.append(name)
      } else if !(line?.isStalled ?? place.call.isWoken) {
        turns.places[name]?.usedAt = now
      } else if now - place.usedAt >= turnTimeout {
        unused.append(name)
      }
    }
    for name in unused { turns.places[name] = nil }
    if !turns.isEmpty { turns.review(by: now + CallTask.lateMilliseconds) }
    guard !unused.isEmpty, leader.dialect == .batches else { return nil }
    // No call waits for this flight, and it is not repeated.
    return Flight.Departure(
      flight: Flight(Flight.Kind(database: 0, durability: nil, asksForIDs: false)),
      batch: CommitBatch(sender: sender, entries: unused.sorted().map(CommitEntry.init(releasingReservationOf:))),
      wantsToken: false,
      times: (began: now - Self.returnMillisecondsMax, deadline: now + Self.returnMillisecondsMax))
  }
}
