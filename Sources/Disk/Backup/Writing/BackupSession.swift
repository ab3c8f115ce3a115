/// This node's present run.
final class BackupSession {
  /// What must still hold when the run's first snapshot is completed.
  enum Condition {
    case none
    /// Nobody has written since the takeover; nil: the place had no backup.
    case endsWith(BackupObject?)
  }

  let run: BackupObject.Run
  let era: Int
  let beganAt: Int64
  private let condition: Condition
  /// As of the last step at which the node led.
  var turn: BackupLeadership
  var turnSeenAt: Int64
  var hasSnapshot: Bool
  /// The store has the log up to here.
  var cursor: Int64
  /// The latest time in the timeline.
  var lastTime: Int64
  /// When the last successful write of the shipper began.
  var wroteAt: Int64?
  /// When the place was last known to be this run's; nil after a failure.
  var confirmedAt: Int64?
  var rest: Rest?
  /// When there was last a reason not to rest.
  private(set) var wokeAt: Int64
  /// The node still leads.
  var isLeading: Bool = true
  /// Nothing more is written or removed.
  var isOver: Bool = false

  /// - Parameter tip: nil for a new timeline
  init(
    _ run: BackupObject.Run, _ turn: BackupLeadership, era: Int, condition: Condition, continuing tip: BackupObject?,
    steady: Int64
  ) {
    self.run = run
    self.turn = turn
    self.era = era
    self.condition = condition
    hasSnapshot = tip != nil
    lastTime = tip?.lastTime ?? 0
    turnSeenAt = steady
    cursor = run.fork
    beganAt = steady
    wokeAt = steady
    confirmedAt = steady
  }

  var isActive: Bool { isLeading && !isOver }

  /// Ends a rest, or postpones the next one.
  func wake(at steady: Int64) {
    wokeAt = steady
    if rest.take() != nil { confirmedAt = nil }
  }

  /// Ends the run unless the place is still its own. The next takeover then finds out why.
  func confirm(_ catalog: BackupCatalog, at steady: Int64) {
    // Only a new heartbeat reveals that the last objects have been deleted.
    if let rest, catalog.only(run.source).newest?.tip != rest.heartbeat { wake(at: steady) }
    if owns(catalog) { confirmedAt = steady } else { isOver = true }
  }

  private func owns(_ catalog: BackupCatalog) -> Bool {
    let newest: BackupTimeline? = catalog.only(run.source).newest
    if newest?.run == run { return true }
    if hasSnapshot { return wroteAt == nil && newest?.name == run.timeline && newest?.run.precedes(run) == true }
    switch condition {
    case .none: return newest?.run.precedes(run) == true
    case .endsWith(let tip?): return newest?.tip == tip
    case .endsWith(nil): return !catalog.timelines.contains { !$0.snapshots.isEmpty }
    }
  }
}

/// Work that is repeated after a failure, with growing pauses.
struct Attempts {
  private(set) var error: BackupError?
  private var pause: Int64 = 0
  private var dueAt: Int64 = .min
  private let pauseMax: Int64

  init(pauseMax: Int64) { self.pauseMax = pauseMax }

  func isDue(at steady: Int64) -> Bool { steady >= dueAt }

  mutating func note(_ error: BackupError?, at steady: Int64, nextAfter period: Int64 = 0) {
    self.error = error
    pause = error == nil ? 0 : min(pauseMax, max(500, 2 * pause))
    dueAt = steady + (error == nil ? period : pause)
  }

  /// Something has changed that may help.
  mutating func hurry() {
    pause = 0
    dueAt = .min
  }
}
