/// Orders the actions that events cause, and puts the state that some of them depend on before them.
///
/// ```
///   event ──▶ staged ──(end of the event: changed state first)──▶ sealed ──(up to a .persist at a time)──▶ driver
/// ```
struct SentinelOutbox: Sendable {
  /// The actions of the present event so far.
  private var staged: [SentinelAction] = []
  /// The actions of earlier events, with a `.persist` wherever state must be on disk first.
  private var sealed: [SentinelAction] = []
  private var isAwaitingPersist = false
  private var isStateChanged: Bool
  /// The latest attempt to save has failed, and the next one is at this time. Until then, this sentinel does not vote
  /// or promise anything.
  private(set) var persistRetry: Int64?

  init(isStateChanged: Bool) { self.isStateChanged = isStateChanged }

  mutating func emit(_ action: SentinelAction) { staged.append(action) }

  /// The saved state has changed. It is written before the actions of this event are released.
  mutating func saveState() { isStateChanged = true }

  /// The actions so far do not depend on later changes in this event, so they need not wait for the disk.
  mutating func releaseStaged() {
    guard !isStateChanged else { return }
    sealed += staged
    staged = []
  }

  func isPersistDue(now: Int64) -> Bool { isStateChanged && (persistRetry.map { $0 <= now } ?? true) }

  /// Releases the present actions only when `state` is on disk.
  mutating func persist(_ state: [SentinelDirectiveLine], now: Int64) {
    isStateChanged = false
    sealed.append(.persist(state))
    if persistRetry != nil { persistRetry = now + SentinelTiming.persistRetryPeriod }
  }

  /// The end of an event.
  mutating func seal() {
    sealed += staged
    staged = []
  }

  /// The next actions to perform. Empty if there are none, or while a `.persist` is unanswered.
  mutating func takeActions() -> [SentinelAction] {
    guard !isAwaitingPersist, !sealed.isEmpty else { return [] }
    if let end = sealed.firstIndex(where: { if case .persist = $0 { true } else { false } }) {
      isAwaitingPersist = true
      let batch = Array(sealed[...end])
      sealed.removeFirst(end + 1)
      return batch
    }
    defer { sealed = [] }
    return sealed
  }

  /// Returns whether a `.persist` was unanswered, and ends it.
  mutating func endPersist() -> Bool {
    defer { isAwaitingPersist = false }
    return isAwaitingPersist
  }

  /// The state is on disk, unless it has changed since.
  mutating func persisted() { if !isStateChanged { persistRetry = nil } }

  /// The state is not on disk. Returns the actions that depend on it. The caller can return some of them with
  /// `restore`.
  mutating func persistFailed(now: Int64) -> [SentinelAction] {
    isStateChanged = true
    persistRetry = now + SentinelTiming.persistRetryPeriod
    defer { sealed = [] }
    return sealed
  }

  mutating func restore(_ actions: [SentinelAction]) { sealed = actions }
}
