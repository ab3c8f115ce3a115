internal import CTern

/// Finds the keys of one database without any side effect: under the node's lock until the next change, or in a snapshot.
package struct KeyReader: Sendable {
  package let tree: KeyTree
  package let hash: ByteHash
  /// Milliseconds since 1970.
  package let now: Int64

  /// Also finds a key that has expired.
  package func entry(_ name: UnsafeRawBufferPointer) -> Entry? {
    let bytes: UnsafeRawPointer = name.baseAddress ?? emptyBytes
    return tree.root.flatMap { KeyTable.locate(in: $0, hash(bytes, name.count), bytes, name.count)?.entry }
  }

  /// Begins to load what `entry` reads first, so that the cache misses of several keys overlap.
  package func prefetch(_ name: UnsafeRawBufferPointer) {
    let hash: UInt64 = hash.of(name)
    if let root: Block = tree.root { tern_prefetch(Bucket(KeyTable.segment(in: root, for: hash), KeyTable.home(hash)).line) }
  }
}

extension ByteHash {
  package func of(_ bytes: UnsafeRawBufferPointer) -> UInt64 { self(bytes.baseAddress ?? emptyBytes, bytes.count) }
}
