internal import TernEngine

/// The progress of a shutdown.
///
///     none ─▶ resigning ─▶ waitingForReplicas ─▶ waitingForSave ─▶ saving ─▶ over
///      ▲          └─────────────────┴─ SHUTDOWN ABORT, a save that fails ─┘
struct Shutdown {
  enum Phase: Hashable {
    case none
    /// Asks for a successor. After a failed attempt, this may take until `latest`.
    case resigning(until: Int64, latest: Int64)
    case waitingForReplicas(until: Int64)
    /// Another save is under way, and the last one comes after it.
    case waitingForSave
    case saving
    /// Everything is saved, and the driver was ordered to stop.
    case over
  }

  var phase = Phase.none
  /// nil: decided by the save points.
  var saves: Bool?
  var isForced = false
  /// Clients of SHUTDOWN. They only get a reply if it is aborted.
  var sessions: [Session] = []
  /// DEBUG RESTART: the node starts again after this number of milliseconds.
  var restartDelay: Int64?
  /// `stop()` of an embedded node waits for the end, so no client may abort the shutdown.
  var isAwaitedByHost = false

  /// The data no longer change.
  var isUnderWay: Bool {
    switch phase {
    case .none, .resigning: false
    case .waitingForReplicas, .waitingForSave, .saving, .over: true
    }
  }
  /// The present save is the last one.
  var isLastSave: Bool { phase == .saving || phase == .over }

  var nextDeadline: Int64? {
    switch phase {
    case .resigning(let until, _), .waitingForReplicas(let until): until
    case .none, .waitingForSave, .saving, .over: nil
    }
  }
}
