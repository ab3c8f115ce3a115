package import TernEngine
package import TernNode

/// Adds the `once:` records that a follower receives to its `RecentOnceIDs`. It may lead next, with a clock that is
/// ahead.
package final class ReplicatedOnceIDs: KeyFollower, @unchecked Sendable {
  /// The engine calls only followers that have a value, so this one has an empty block.
  private enum Placeholder: HeapValue {
    static func free(_ root: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int {
      heap.discard(root)
      cursor = nil
      return 1
    }
  }

  /// Used only under its lock.
  private unowned let core: NodeCore

  private init(_ core: NodeCore) { self.core = core }

  package static func install(in core: NodeCore) {
    guard core.configuration.ternDurability == .quorum, !core.engine.derived.followers.contains(where: { $0 is Self })
    else { return }
    core.engine.derived.add(ReplicatedOnceIDs(core))
  }

  package var prefixes: [[UInt8]] { [Array(OnceRecord.prefix.utf8)] }
  package var isStored: Bool { false }
  package var valueType: any HeapValue.Type { Placeholder.self }

  package func follow(_ key: UnsafeRawBufferPointer, at place: DerivedAccess) {
    guard let expiry: Int64 = place.entry(key)?.expiry else { return }
    CommitMemory.of(core).onceIDs.note(Bytes(Array(key)), database: 0, milliseconds: expiry &- place.now, on: core)
  }

  package func keysWereReplaced() {}

  package func build(at place: DerivedAccess) -> Bool {
    if place.root == nil { place.root = place.heap.allocate(8) }
    return false
  }
}
