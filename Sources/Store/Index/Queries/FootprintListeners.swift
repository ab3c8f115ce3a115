package import TernEngine

/// Hears of the changes that touch a footprint. Used under the node's lock.
package final class FootprintListener: @unchecked Sendable {
  /// Beyond this, running a query again is as cheap. It also bounds the memory for an owner that never looks.
  private static let idBytesMax: Int = 4096

  package fileprivate(set) var footprint: ReadFootprint = ReadFootprint()
  /// One for each of the footprint's ranges.
  fileprivate var nodes: [RangeListeners.Node] = []
  private var ids: ByteStrings?
  /// Called once, under the lock, at the next change.
  package var wake: (@Sendable () -> Void)?

  package init() {}

  /// The ids of the documents that have changed since the last call, some of them twice. nil if anything else may have,
  /// as at first.
  package func takeChanges() -> ByteStrings? {
    defer { ids = ByteStrings() }
    return ids
  }

  package func note(_ id: UnsafeRawBufferPointer?) {
    if let id, let size: Int = ids?.bytes.count, size < Self.idBytesMax { ids?.append(id) } else { ids = nil }
    wake.take()?()
  }
}

/// The footprint listeners of one node. A change visits only the listeners whose footprints it touches. Used under the
/// node's lock.
package final class FootprintListeners {
  private typealias Group = [ObjectIdentifier: FootprintListener]

  @exclusivity(unchecked) private var all: Group = [:]
  @exclusivity(unchecked) private var unbounded: Group = [:]
  @exclusivity(unchecked) private var byKey: [UInt64: Group] = [:]
  /// One element for each `IndexSet` that has listeners. Only the footprints keep a replaced set alive, and a later one
  /// may get its address.
  @exclusivity(unchecked) private var sets: [(owner: Int, ranges: RangeListeners)] = []

  package init() {}

  package var isEmpty: Bool { all.isEmpty }

  /// Adds the listener, or replaces its footprint.
  package func set(_ listener: FootprintListener, _ footprint: ReadFootprint) {
    remove(listener)
    let id = ObjectIdentifier(listener)
    all[id] = listener
    if footprint.isUnbounded { unbounded[id] = listener }
    for key in footprint.keys { byKey[key, default: [:]][id] = listener }
    listener.footprint = footprint
    listener.nodes = footprint.ranges.map { ranges(of: $0).insert($0.range, inTree: $0.observedTree, for: listener) }
  }

  package func remove(_ listener: FootprintListener) {
    let id = ObjectIdentifier(listener)
    guard all.removeValue(forKey: id) != nil else { return }
    unbounded[id] = nil
    for key in listener.footprint.keys {
      byKey[key]?[id] = nil
      if byKey[key]?.isEmpty == true { byKey[key] = nil }
    }
    for (read, node) in zip(listener.footprint.ranges, listener.nodes) { ranges(of: read).remove(node) }
    sets.removeAll { $0.ranges.isEmpty }
    listener.footprint = ReadFootprint()
    listener.nodes = []
  }

  private func ranges(of read: RangeReads.Read) -> RangeListeners {
    if let known: RangeListeners = sets.first(where: { $0.owner == read.owner })?.ranges { return known }
    let made = RangeListeners(trees: IndexRoot.firstIndex + read.set.layout.indexes.count)
    sets.append((read.owner, made))
    return made
  }

  package func note(_ changes: ChangeSet) {
    if changes.isUnbounded { return noteAll() }
    if !unbounded.isEmpty { for listener in unbounded.values { listener.note(nil) } }
    for key in changes.keys {
      guard let group: Group = byKey[key] else { continue }
      for listener in group.values { listener.note(nil) }
    }
    changes.forEachEntry { owner, bytes in
      for set in sets where set.owner == owner { set.ranges.note(RawPostings(bytes: bytes)) }
    }
  }

  package func noteAll() { for listener in all.values { listener.note(nil) } }
}
