internal import TernEngine
internal import TernSharding

/// The writes that the target may not have yet.
///
/// An effect of the log is forwarded as it is, as long as the target certainly has the same values for all keys that it touches. Otherwise
/// its keys become *uncertain*, and the mirror copies their whole present values, which can be repeated without harm. So every doubt (an
/// error, a lost connection, a slot on its way, several slots in one command) has the same remedy.
///
/// A copy is taken under the node's lock, where the log has an end, and is sent when the log has been read up to that end: `take`, then the
/// effects before it, then `send`. Those of keys that were taken are in the copy already.
///
/// Everything that was sent or is uncertain is a *pending write* of the generation in which it arose. When a generation and all before it
/// have none, a mirror that begins anew can continue from where the log was at its end.
final class MirrorLedger {
  /// Each with the generation of its pending write.
  private var uncertain: [MirrorKey: Int] = [:]
  /// The same keys by slot, oldest first.
  private var queues = [ArraySlice<MirrorKey>](repeating: [], count: HashSlot.count)
  /// A bit for each slot that has some.
  private var occupied = [UInt64](repeating: 0, count: HashSlot.count / 64)
  private var nextSlot = 0
  private var taken: [MirrorKey: Int] = [:]
  /// Keys that the target refuses. Their writes stay pending.
  private var refused: [MirrorKey: Int] = [:]
  /// While a snapshot is copied: the keys that have changed since. The snapshot's values of these are outdated.
  private var changedSince: Set<MirrorKey>?
  private var passGeneration = 0

  /// The number of pending writes in each generation.
  private var pending = [0]
  private(set) var openCount = 0
  /// The places in the log at the ends of the generations that are closed.
  private var places: [Place] = []
  private var firstGeneration = 0

  /// A place in the log between two units, and the database selected there.
  struct Place: Hashable, Sendable {
    var offset: Int64
    var database: Int
  }

  /// False: the effects may have been applied already, so their keys are copied instead.
  var isCertain = true
  /// The target is so slow that effects are not forwarded one by one: several changes of a key become one copy.
  var isLate = false
  /// Whether a snapshot can have a key with this name.
  var isOfNode: (MirrorKey) -> Bool = { _ in true }

  var uncertainCount: Int { uncertain.count }
  var takenCount: Int { taken.count }
  var refusedCount: Int { refused.count }
  var generation: Int { firstGeneration + pending.count - 1 }
  var isCopying: Bool { changedSince != nil }

  // MARK: pending writes

  /// Something was sent. It is settled by `settle`, or turned into copies by `fail`.
  func open(in generation: Int? = nil) -> Int {
    let generation = max(generation ?? self.generation, firstGeneration)
    pending[generation - firstGeneration] += 1
    openCount += 1
    return generation
  }

  func settle(_ generation: Int) {
    let index = generation - firstGeneration
    guard pending.indices.contains(index) else { return }
    pending[index] -= 1
    openCount -= 1
  }

  /// A write may not have been applied, so its keys are copied.
  func fail(_ keys: [MirrorKey], _ generation: Int) {
    for key in keys { doubt(key, generation) }
    settle(generation)
  }

  /// The state of this key over there is uncertain.
  func doubt(_ key: MirrorKey, _ generation: Int? = nil) {
    let generation = max(generation ?? self.generation, firstGeneration)
    outdate(key)
    let slot = key.slot
    if let known = uncertain[key] {
      guard generation < known else { return }
      settle(known)
    } else {
      queues[slot].append(key)
      occupied[slot / 64] |= 1 << UInt64(slot % 64)
    }
    uncertain[key] = open(in: generation)
  }

  private func outdate(_ key: MirrorKey) { if isCopying, isOfNode(key) { changedSince?.insert(key) } }

  /// The target does not take the key. It is tried again after `retryRefused`.
  func refuse(_ key: MirrorKey, _ generation: Int) {
    // A key needs only its oldest pending write.
    if let known = refused[key] { settle(max(known, generation)) }
    refused[key] = min(refused[key] ?? generation, generation)
  }

  func retryRefused() {
    for (key, generation) in refused.sorted(by: { $0.key < $1.key }) { fail([key], generation) }
    refused = [:]
  }

  /// A write that stays pending for days must not collect generations.
  private static let generationsMax = 1000

  /// Ends a generation at this place of the log.
  func close(at place: Place) {
    if pending.last == 0, !places.isEmpty {
      places[places.count - 1] = place
    } else if pending.count < Self.generationsMax {
      places.append(place)
      pending.append(0)
    }
  }

  /// The last place up to which no write is pending, if it is a new one.
  func settledPlace() -> Place? {
    var last: Place?
    while let place = places.first, pending[0] == 0 {
      last = place
      places.removeFirst()
      pending.removeFirst()
      firstGeneration += 1
    }
    return last
  }

  // MARK: effects

  /// Returns whether to forward the effect: then it is a pending write of the present generation. Otherwise copies will contain it.
  ///
  /// - Parameter isReady: the server of the keys can take it
  func takesEffect(_ effect: LoggedEffect, isReady: Bool = true) -> Bool {
    if isReady, isCertain, !isLate, isForwardable(effect) {
      _ = open()
      return true
    }
    for key in effect.changed where taken[key] == nil { doubt(key) }
    return false
  }

  private func isForwardable(_ effect: LoggedEffect) -> Bool {
    guard let first = effect.keys.first else { return false }
    let slot = first.slot
    return effect.keys.allSatisfy { key in
      key.database == first.database && (effect.keys.count == 1 || key.slot == slot) && taken[key] == nil
        && uncertain[key] == nil && changedSince?.contains(key) != false
    }
  }

  // MARK: copies

  /// Takes uncertain keys to copy them, from slots whose servers can take something.
  func take(atMost limit: Int, from isReady: (_ slot: Int) -> Bool) -> [MirrorKey] {
    guard uncertainCount > 0 else { return [] }
    var keys: [MirrorKey] = []
    let first = nextSlot / 64
    // The first word comes again at the end, for its lower slots.
    for step in 0...occupied.count where keys.count < limit {
      let word = (first + step) % occupied.count
      var bits = occupied[word]
      if step == 0 { bits &= .max << UInt64(nextSlot % 64) }
      while bits != 0, keys.count < limit {
        let slot = word * 64 + bits.trailingZeroBitCount
        bits &= bits - 1
        guard isReady(slot) else { continue }
        nextSlot = (slot + 1) % HashSlot.count
        take(from: slot, atMost: limit, into: &keys)
      }
    }
    return keys
  }

  private func take(from slot: Int, atMost limit: Int, into keys: inout [MirrorKey]) {
    while keys.count < limit, let key = queues[slot].popFirst(), let generation = uncertain.removeValue(forKey: key) {
      keys.append(key)
      // The key may have been uncertain since before the snapshot, whose older value must not overwrite this copy.
      outdate(key)
      if let former = taken.updateValue(generation, forKey: key) { settle(former) }
    }
    guard queues[slot].isEmpty else { return }
    queues[slot] = []
    occupied[slot / 64] &= ~(1 << UInt64(slot % 64))
  }

  /// The copies that were taken are being sent. Returns the generations of their pending writes.
  func send() -> [MirrorKey: Int] {
    defer { taken.removeAll(keepingCapacity: true) }
    return taken
  }

  /// Begins to copy a snapshot that was taken at the place in the log that is read next.
  func beginPass() {
    if changedSince != nil { settle(passGeneration) }
    changedSince = []
    passGeneration = open()
  }

  /// Whether the snapshot's value of the key is still to be sent. Then it is a pending write of the present generation.
  func takesItem(_ key: MirrorKey) -> Bool {
    guard changedSince?.contains(key) == false else { return false }
    _ = open()
    return true
  }

  /// All of the snapshot was sent.
  func endPass() {
    guard changedSince != nil else { return }
    changedSince = nil
    settle(passGeneration)
  }
}
