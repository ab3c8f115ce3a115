package import TernEngine
package import TernNode

/// Adds the records of `once:` calls that a follower receives by replication to its `RecentOnceIDs`. The follower may
/// become the next leader, and if its clock is ahead, it must know which records have expired early.
package final class ReplicatedOnceIDs: KeyFollower, @unchecked Sendable {
  /// An unused heap block. The engine only notifies a `KeyFollower` that has a value on the heap, and this class needs
  /// none of its own.
  private enum Placeholder: HeapValue {
    static func free(_ root: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int {
      heap.discard(root)
      cursor = nil
      return 1
    }
  }

  /// The node whose keys are followed. It is only used under the node's lock.
  private unowned let core: NodeCore

  private init(_ core: NodeCore) { self.core = core }

  /// Starts following the records of `once:` calls, as soon as the node has a quorum.
  package static func install(in core: NodeCore) {
    core.program.joinedQuorum = { install(in: $0) }
    guard core.quorum != nil, !core.engine.derived.followers.contains(where: { $0 is Self }) else { return }
    core.engine.derived.add(ReplicatedOnceIDs(core))
  }

  package var prefixes: [[UInt8]] { [Array(OnceRecord.prefix.utf8)] }
  package var isStored: Bool { false }
  package var valueType: any HeapValue.Type { Placeholder.self }

  package func follow(_ key: UnsafeRawBufferPointer, at access: DerivedAccess) {
    guard let expiry: Int64 = access.entry(key)?.expiry else { return }
    CommitMemory.of(core).onceIDs.note(Bytes(Array(key)), database: 0, milliseconds: expiry &- access.now, on: core)
  }

  package func keysWereReplaced() {}

  package func build(at access: DerivedAccess) -> Bool {
    if access.root == nil { access.root = access.heap.allocate(8) }
    return false
  }
}
