internal import TernDrivers
internal import TernEngine

/// The order in which the leader lets calls with conflicts go first. Correctness does not depend on it.
///
/// A follower's attempt takes a round trip, so a busy leader would always win. A call that has had a conflict therefore
/// claims the keys that it reads, and other entries wait before they write them. The keys of clients' scripts and of
/// custom commands are not known in advance. So after further conflicts, the call pauses all writers for one attempt.
final class Reservations {
  struct Name: Equatable {
    let sender: Int
    let claim: Int
  }

  private struct Place {
    let name: Name
    var keys: Set<Bytes> = []
    var prefix: Bytes?
    /// Without another attempt, it is given up at this time, since its process may have ended.
    var end: Int64 = 0

    func covers(_ key: Bytes) -> Bool { keys.contains(key) || prefix.map(key.starts) == true }

    mutating func claim(_ footprint: Footprint) {
      for key in footprint.keys {
        switch key.state {
        case .absent, .string, .unchanged: keys.insert(key.name)
        // Most writes leave these conditions true.
        case .present, .field: break
        }
      }
    }
  }

  private static let millisecondsMax: Int64 = NodeHost.reservationMillisecondsMax
  private static let placesMax: Int = 256

  private unowned(unsafe) let engine: Engine
  private var places: [Place] = []
  private var pause: (name: Name, times: ClosedRange<Int64>)?
  /// They keep their turn until the end of the batch, which may have more entries of the same line.
  private var leaving: [Name] = []

  init(_ engine: Engine) { self.engine = engine }

  var isEmpty: Bool { places.isEmpty }

  /// The claim for which all writers are paused, and the start of the pause.
  var pauser: (name: Name, since: Int64)? {
    guard let pause, engine.pause.isOn(.turn) else { return nil }
    return (pause.name, pause.times.lowerBound)
  }

  /// One of the keys that an earlier claim covers; nil if `name` may write them.
  func reserved(among keys: [Bytes], for name: Name) -> Bytes? {
    guard pauser?.name != name else { return nil }
    places.removeAll { !(0...Self.millisecondsMax).contains($0.end - engine.now) }
    for place in places {
      guard place.name != name else { break }
      if let key: Bytes = keys.first(where: place.covers) { return key }
    }
    return nil
  }

  /// Gives the entry a place, or renews it. Only a place with a conflict holds others back.
  func keepPlace(_ name: Name, for entry: CommitEntry, conflict: Bytes?) {
    leaving.removeAll { $0 == name }
    if places.count < Self.placesMax, !places.contains(where: { $0.name == name }) { places.append(Place(name: name)) }
    guard let index: Int = places.firstIndex(where: { $0.name == name }) else { return }
    places[index].end = end(of: entry.claim)
    guard let conflict else { return }
    places[index].claim(entry.footprint)
    if entry.footprint.regions.contains(where: { $0.prefix == conflict }) { places[index].prefix = conflict }
  }

  /// The entry follows one with a conflict in its group, and will share that one's turn.
  func widenPlace(_ name: Name, for entry: CommitEntry) {
    if let index: Int = places.firstIndex(where: { $0.name == name && !$0.keys.isEmpty }) {
      places[index].claim(entry.footprint)
    }
  }

  /// Pauses all other writers, and returns the start of the pause. Returns nil if it is too early: they get at least
  /// half of the time.
  func pauseOthers(for name: Name, _ claim: Claim) -> Int64? {
    if let pauser { return pauser.since }
    if let last: ClosedRange<Int64> = pause?.times,
      (last.lowerBound..<2 * last.upperBound - last.lowerBound).contains(engine.now)
    {
      return nil
    }
    pause = (name, engine.now...end(of: claim))
    engine.startPause(.turn, until: engine.steadyTime + milliseconds(of: claim), allCommands: false)
    return engine.now
  }

  func leave(_ name: Name) { if !places.isEmpty || pauser != nil { leaving.append(name) } }

  /// Call this within the batch's transaction. The paused writers go on after it.
  func endBatch() {
    guard !leaving.isEmpty else { return }
    places.removeAll { leaving.contains($0.name) }
    if let pauser, leaving.contains(pauser.name) {
      pause?.times = min(pauser.since, engine.now)...engine.now
      engine.endPause(.turn)
    }
    leaving.removeAll(keepingCapacity: true)
  }

  private func end(of claim: Claim) -> Int64 { engine.now + milliseconds(of: claim) }
  private func milliseconds(of claim: Claim) -> Int64 { min(max(1, Int64(claim.milliseconds)), Self.millisecondsMax) }
}
