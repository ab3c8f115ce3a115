internal import TernEngine
internal import TernSharding

/// The writes that the target may not have yet.
///
/// An effect of the log is forwarded as it is, as long as the target certainly has the same values for all keys that it
/// touches. Otherwise its keys become *uncertain*, and the mirror copies their whole present values, which can be
/// repeated without harm. So every doubt (an error, a lost connection, a slot on its way, several slots in one command)
/// has the same remedy.
///
/// A copy is taken under the node's lock, where the log has an end, and is sent when the log has been read up to that
/// end: `take`, then the effects before it, then `send`. Those of keys that were taken are in the copy already.
///
/// Everything that was sent or is uncertain is a *pending write* of the generation in which it arose. A mirror that
/// begins anew can continue from the start of the oldest generation that has any.
final class MirrorLedger {
  /// A generation is identified by the log position at which it begins. That position lies between two units, and
  /// includes the database that is selected there.
  struct Generation: Hashable, Comparable, Sendable {
    /// That of a full copy, which cannot be continued.
    static let fullCopy: Generation = Generation(offset: -1, database: 0)

    var offset: Int64
    var database: Int

    static func < (left: Generation, right: Generation) -> Bool { left.offset < right.offset }
  }

  /// Each with the generation of its pending write.
  private var uncertain: [MirrorKey: Generation] = [:]
  /// The same keys by slot, oldest first.
  private var queues = [ArraySlice<MirrorKey>](repeating: [], count: HashSlot.count)
  /// The slots that have queued keys, in the round-robin order in which they are served.
  private var slotRotation: ArraySlice<Int> = []
  private var taken: [MirrorKey: Generation] = [:]
  /// Keys that the target refuses. Their writes stay pending.
  private var refused: [MirrorKey: Generation] = [:]
  /// While a snapshot is copied: the keys that have changed since. The snapshot's values of these are outdated.
  private var changedSince: Set<MirrorKey>?

  /// The number of pending writes in each generation that has any.
  private var pending: [Generation: Int] = [:]
  private(set) var openCount = 0
  private(set) var generation: Generation = .fullCopy

  /// False: the effects may have been applied already, so their keys are copied instead.
  var isCertain = true
  /// The target is so slow that effects are not forwarded one by one: several changes of a key become one copy.
  var isLate = false
  /// Whether a snapshot can have a key with this name.
  var isOfNode: (MirrorKey) -> Bool = { _ in true }

  var uncertainCount: Int { uncertain.count }
  var takenCount: Int { taken.count }
  var refusedCount: Int { refused.count }
  var oldestGeneration: Generation { pending.keys.min() ?? generation }
  var isCopying: Bool { changedSince != nil }

  // MARK: pending writes

  /// Something was sent. It is settled by `settle`, or turned into copies by `fail`.
  func open(in generation: Generation? = nil) -> Generation {
    let generation: Generation = generation ?? self.generation
    pending[generation, default: 0] += 1
    openCount += 1
    return generation
  }

  func settle(_ generation: Generation) {
    guard let count: Int = pending[generation] else { return }
    pending[generation] = count > 1 ? count - 1 : nil
    openCount -= 1
  }

  /// A write may not have been applied, so its keys are copied.
  func fail(_ keys: [MirrorKey], _ generation: Generation) {
    for key in keys { doubt(key, generation) }
    settle(generation)
  }

  /// The state of this key over there is uncertain.
  func doubt(_ key: MirrorKey, _ generation: Generation? = nil) {
    let generation: Generation = generation ?? self.generation
    outdate(key)
    let slot = key.slot
    if let known = uncertain[key] {
      guard generation < known else { return }
      settle(known)
    } else {
      if queues[slot].isEmpty { slotRotation.append(slot) }
      queues[slot].append(key)
    }
    uncertain[key] = open(in: generation)
  }

  private func outdate(_ key: MirrorKey) { if isCopying, isOfNode(key) { changedSince?.insert(key) } }

  /// The target does not take the key. It is tried again after `retryRefused`.
  func refuse(_ key: MirrorKey, _ generation: Generation) {
    // A key needs only its oldest pending write.
    if let known = refused[key] { settle(max(known, generation)) }
    refused[key] = min(refused[key] ?? generation, generation)
  }

  func retryRefused() {
    for (key, generation) in refused.sorted(by: { $0.key < $1.key }) { fail([key], generation) }
    refused = [:]
  }

  /// The keys of a snapshot have no positions of their own in the log, so a full copy is one generation.
  func begin(_ next: Generation) { if !isCopying { generation = next } }

  // MARK: effects

  /// Returns whether to forward the effect: then it is a pending write of the present generation. Otherwise copies will
  /// contain it.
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
    var keys: [MirrorKey] = []
    for _ in 0..<slotRotation.count {
      guard keys.count < limit, let slot: Int = slotRotation.popFirst() else { break }
      if isReady(slot) { take(from: slot, atMost: limit, into: &keys) }
      if queues[slot].isEmpty { queues[slot] = [] } else { slotRotation.append(slot) }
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
  }

  /// The copies that were taken are being sent. Returns the generations of their pending writes.
  func send() -> [MirrorKey: Generation] {
    defer { taken.removeAll(keepingCapacity: true) }
    return taken
  }

  /// Begins to copy a snapshot that was taken at the log position that is read next.
  func beginPass() {
    generation = .fullCopy
    if !isCopying { _ = open() }
    changedSince = []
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
    settle(.fullCopy)
  }
}
