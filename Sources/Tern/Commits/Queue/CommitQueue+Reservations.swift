/// This instance's record of the reservations that the leader may be keeping for it (see `Reservations`).
///
/// A *reservation* gives a call priority on contended keys for its next attempt, and other writers wait meanwhile. The
/// instance must therefore release any reservation that it is not going to use. It learns about reservations from
/// *verdicts*, the leader's decisions about its entries.
///
/// This type also holds the time of the next *review*, in which the commit queue checks on all reservations and key
/// queues that are waiting for a task. Times are milliseconds on the steady clock. The lock of `CommitState` guards it.
struct HeldReservations {
  /// One reservation. It is recorded when a verdict asks for another attempt, and removed when the next entry with the
  /// same claim name is sent.
  fileprivate struct Reservation {
    let call: CommitCall
    /// Whether this reservation is first in the leader's order, so that no other reservation holds the call back.
    let isGranted: Bool
    /// The last time at which the call was seen making progress, as opposed to waiting for its task to get a thread.
    var lastActiveAt: Int64
  }

  /// The number of milliseconds by which the review timer fires later than the review is due.
  private static let timerSlack: Int64 = 10

  /// The reservations, keyed by `CommitCall.claimName`.
  fileprivate var byClaimName: [Int: Reservation] = [:]
  /// When the next review is due, or `.max` if none is needed.
  fileprivate(set) var reviewTime: Int64 = .max
  /// Whether a ready entry is a retry that may have a reservation, in which case other instances are waiting for it.
  var isAwaited: Bool = false

  var isEmpty: Bool { byClaimName.isEmpty }
  /// The time for which the driver sets the review timer, slightly after the review is due. A busy node runs the queue
  /// often enough to review on time anyway, and an exact timer would wake it needlessly after every conflict.
  var timerTime: Int64 { reviewTime == .max ? .max : reviewTime + Self.timerSlack }

  func isGranted(to call: CommitCall) -> Bool { !isEmpty && byClaimName[call.claimName]?.isGranted == true }

  mutating func review(by time: Int64) { reviewTime = min(reviewTime, time) }

  /// Records the reservation that a verdict implies, if any. This is also needed if the call has ended while its entry
  /// was in flight, so that the next review releases the reservation.
  mutating func note(_ verdict: Verdict, of call: CommitCall, now: Int64) {
    guard !verdict.isFinal else { return }
    let mayHaveReservation: Bool = call.contendedKey != nil || call.entry?.claim.level == .keys
    guard mayHaveReservation else { return }
    switch verdict {
    case .conflict, .staleIDs: byClaimName[call.claimName] = Reservation(call: call, isGranted: true, lastActiveAt: now)
    case .wait: byClaimName[call.claimName] = Reservation(call: call, isGranted: false, lastActiveAt: now)
    case .applied, .failed, .ids, .unchecked: return
    }
    review(by: now + CallTask.lateMilliseconds)
  }

  /// Records a possible reservation for a call that has failed, so that a review releases it. The verdict on the call's
  /// last entry may never have arrived, for example after a cancellation, so the leader may be keeping a reservation
  /// that this instance does not know about.
  mutating func noteFailure(of call: CommitCall, now: Int64) {
    let mayHaveReachedLeader: Bool = call.isSent || call.reruns > 0
    if mayHaveReachedLeader, byClaimName[call.claimName] == nil { note(.wait(""), of: call, now: now) }
  }

  /// Forgets the call's reservation because its next entry is being sent. The leader's verdict on that entry either
  /// ends the reservation or renews it.
  mutating func use(for call: CommitCall) {
    if !isEmpty { byClaimName[call.claimName] = nil }
  }

  mutating func removeAll() { byClaimName = [:] }
}

// Releases unused reservations, so that other writers do not wait for a call that has ended or whose task gets no
// thread. A `Flight`, which is a batch on its way to the leader, carries the release.
extension CommitQueue {
  /// The time limit, in milliseconds, for the request that releases unused reservations.
  private static let releaseMillisecondsMax: Int64 = 5000

  /// How many milliseconds this instance keeps a reservation while the call's woken task has no thread. The leader has
  /// a longer timeout of its own, which covers an instance that has crashed.
  var reservationTimeout: Int64 { 50 + min(2 * roundTrip, 150) }

  /// Runs the review if it is due: key queues stop waiting for overdue tasks, and unused reservations are dropped.
  /// Returns the batch that releases those reservations at the leader, or nil if there is nothing to send.
  mutating func reviewReservations() -> Flight.Departure? {
    guard now >= reservations.reviewTime else { return nil }
    reservations.reviewTime = .max
    reviewKeyQueues()
    var unused: [Int] = []
    for (name, reservation) in reservations.byClaimName {
      let keyQueue: ContendedKeyQueue? = reservation.call.contendedKey.flatMap { keyQueues[$0] }
      let waitsForThread: Bool = keyQueue?.isStalled ?? reservation.call.isWoken
      if keyQueue == nil, reservation.call.isOver {
        unused.append(name)
      } else if !waitsForThread {
        reservations.byClaimName[name]?.lastActiveAt = now
      } else if now - reservation.lastActiveAt >= reservationTimeout {
        unused.append(name)
      }
    }
    for name in unused { reservations.byClaimName[name] = nil }
    if !reservations.isEmpty { reservations.review(by: now + CallTask.lateMilliseconds) }
    guard !unused.isEmpty, leader.dialect == .batches else { return nil }
    return unawaitedDeparture(of: unused.sorted().map(CommitEntry.init(releasingReservationOf:)))
  }

  /// A batch that no call waits for. It is not sent again if it is lost.
  func unawaitedDeparture(of entries: [CommitEntry]) -> Flight.Departure {
    Flight.Departure(
      flight: Flight(Flight.Kind(database: 0, durability: nil, asksForIDs: false)),
      batch: CommitBatch(sender: sender, entries: entries),
      wantsToken: false,
      times: (began: now - Self.releaseMillisecondsMax, deadline: now + Self.releaseMillisecondsMax))
  }
}
