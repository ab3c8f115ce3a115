internal import TernDrivers
internal import TernEngine

/// Keeps calls with conflicts from starving, by giving their next attempts priority on the leader. It only affects
/// progress, and correctness does not depend on it. The node's lock guards it.
///
/// A follower's attempt takes a round trip, so on a busy key the leader's own writes would always win. A call that has
/// had a conflict therefore gets a *reservation* on the keys in its *footprint*, which are the keys that it has read.
/// Other entries must wait before they write those keys. Reservations take effect in the order in which they were made.
///
/// A reservation cannot hold back clients' scripts or custom commands, because their keys are not known in advance. So
/// after further conflicts, the leader *pauses* all other writers for the duration of one attempt.
///
/// An instance whose pool of threads is busy gives its reservation back. So other writes of the key do not wait for a
/// call that must run again but has no thread.
final class Reservations {
  /// Identifies the owner of a reservation: the sending process, and the claim name that its entries carry. The calls
  /// of one `ContendedKeyQueue` have the same claim name, so they share a reservation.
  struct Name: Equatable {
    let sender: Int
    let claim: Int
  }

  private struct Reservation {
    let name: Name
    var keys: Set<Bytes> = []
    /// If a query had the conflict, the key prefix that it covered. All keys with that prefix are then reserved.
    var prefix: Bytes?
    /// When the reservation expires unless another attempt renews it, in milliseconds on the engine's clock. It must
    /// expire because the process that owns it may have crashed.
    var expiry: Int64 = 0

    func covers(_ key: Bytes) -> Bool { keys.contains(key) || prefix.map(key.starts) == true }

    mutating func addKeys(of footprint: Footprint) {
      for key in footprint.keys {
        switch key.state {
        case .absent, .string, .unchanged: keys.insert(key.name)
        // A key is not reserved if the entry only needs it to exist or only reads one field of it, because most writes
        // to the key leave such a condition true.
        case .present, .field: break
        }
      }
    }
  }

  /// The longest time, in milliseconds, that a reservation or a pause lasts without being renewed.
  private static let millisecondsMax: Int64 = NodeHost.reservationMillisecondsMax
  private static let countMax: Int = 256

  private unowned(unsafe) let engine: Engine
  /// The current reservations, oldest first. An earlier reservation has priority over a later one.
  private var queue: [Reservation] = []
  /// The current or most recent pause of all writers: its owner, and its start and end on the engine's clock.
  private var pause: (name: Name, times: ClosedRange<Int64>)?
  /// The owners whose reservations will be released at the end of the current batch. The release is deferred because
  /// the batch may contain further entries that share the same reservation.
  private var pendingReleases: [Name] = []

  init(_ engine: Engine) { self.engine = engine }

  var isEmpty: Bool { queue.isEmpty }

  /// The owner for whom all other writers are currently paused, and the time at which the pause began. It is nil if
  /// there is no such pause.
  var pauser: (name: Name, since: Int64)? {
    guard let pause, engine.pause.isOn(.turn) else { return nil }
    return (pause.name, pause.times.lowerBound)
  }

  /// Returns one of the keys that is covered by a reservation with priority over `name`. Returns nil if `name` may
  /// write all of the keys.
  func reserved(among keys: [Bytes], for name: Name) -> Bytes? {
    guard pauser?.name != name else { return nil }
    queue.removeAll { !(0...Self.millisecondsMax).contains($0.expiry - engine.now) }
    for reservation in queue {
      guard reservation.name != name else { break }
      if let key: Bytes = keys.first(where: reservation.covers) { return key }
    }
    return nil
  }

  /// Creates or renews the reservation for an entry that could not be applied. Keys are only added to the reservation
  /// if the entry had a conflict. An entry that merely has to wait keeps its position in the order, but reserves no
  /// keys.
  func reserve(_ name: Name, for entry: CommitEntry, conflict: Bytes?) {
    pendingReleases.removeAll { $0 == name }
    if queue.count < Self.countMax, !queue.contains(where: { $0.name == name }) {
      queue.append(Reservation(name: name))
    }
    guard let index: Int = queue.firstIndex(where: { $0.name == name }) else { return }
    queue[index].expiry = expiry(of: entry.claim)
    guard let conflict else { return }
    queue[index].addKeys(of: entry.footprint)
    if entry.footprint.regions.contains(where: { $0.prefix == conflict }) { queue[index].prefix = conflict }
  }

  /// Adds the keys that an entry has read to an existing reservation. This is for an entry that comes after a
  /// conflicting entry of the same group, because both will be retried under that one reservation.
  func widen(_ name: Name, for entry: CommitEntry) {
    if let index: Int = queue.firstIndex(where: { $0.name == name && !$0.keys.isEmpty }) {
      queue[index].addKeys(of: entry.footprint)
    }
  }

  /// Pauses all writers other than `name`, and returns the time at which the pause began.
  ///
  /// Returns nil if the previous pause ended too recently. After each pause, the other writers may run for at least as
  /// long as that pause lasted, so they get at least half of the time.
  func pauseOthers(for name: Name, claim: Claim) -> Int64? {
    if let pauser { return pauser.since }
    if let last: ClosedRange<Int64> = pause?.times {
      let earliestNextPause: Int64 = 2 * last.upperBound - last.lowerBound
      if (last.lowerBound..<earliestNextPause).contains(engine.now) { return nil }
    }
    pause = (name: name, times: engine.now...expiry(of: claim))
    engine.startPause(.turn, until: engine.steadyTime + milliseconds(of: claim), allCommands: false)
    return engine.now
  }

  /// Marks the reservation and the pause of `name`, if it has any, to be released by `endBatch`.
  func release(_ name: Name) {
    if !queue.isEmpty || pauser != nil { pendingReleases.append(name) }
  }

  /// Carries out the pending releases. Call this inside the batch's transaction. Any writers that were paused continue
  /// after that transaction has ended.
  func endBatch() {
    guard !pendingReleases.isEmpty else { return }
    queue.removeAll { pendingReleases.contains($0.name) }
    if let pauser, pendingReleases.contains(pauser.name) {
      pause?.times = min(pauser.since, engine.now)...engine.now
      engine.endPause(.turn)
    }
    pendingReleases.removeAll(keepingCapacity: true)
  }

  private func expiry(of claim: Claim) -> Int64 { engine.now + milliseconds(of: claim) }
  private func milliseconds(of claim: Claim) -> Int64 { min(max(1, Int64(claim.milliseconds)), Self.millisecondsMax) }
}
