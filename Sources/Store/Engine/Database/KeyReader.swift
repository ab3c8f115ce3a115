internal import CTern

/// Finds the keys of one database without any side effect: under the node's lock until the next change, or in a
/// snapshot.
package struct KeyReader: Sendable {
  package let tree: KeyTree
  package let hash: ByteHash
  /// Milliseconds since 1970.
  package var now: Int64

  /// Also finds a key that has expired.
  package func entry(_ name: UnsafeRawBufferPointer) -> Entry? {
    let bytes: UnsafeRawPointer = name.baseAddress ?? emptyBytes
    return tree.root.flatMap { KeyTable.locate(in: $0, hash(bytes, name.count), bytes, name.count)?.entry }
  }

  /// Like `entry`, for a few keys at once, whose cache misses overlap.
  package func forEachEntry(_ count: Int, _ name: (Int) -> UnsafeRawBufferPointer, _ body: (Int, Entry) -> Void) {
    guard let root: Block = tree.root else { return }
    withUnsafeTemporaryAllocation(of: KeyView.self, capacity: count) { keys in
      func bucket(_ i: Int) -> Block {
        Bucket(KeyTable.segment(in: root, for: keys[i].hash), KeyTable.home(keys[i].hash)).line
      }
      for i in 0..<count {
        let bytes: UnsafeRawBufferPointer = name(i)
        keys.initializeElement(
          at: i, to: KeyView(bytes: bytes.baseAddress ?? emptyBytes, count: bytes.count, hash: hash.of(bytes)))
        tern_prefetch(bucket(i))
      }
      for i in 0..<count { KeyTable.prefetchEntry(keys[i].hash, in: bucket(i)) }
      for i in 0..<count {
        if let entry: Entry = KeyTable.locate(in: root, keys[i].hash, keys[i].bytes, keys[i].count)?.entry {
          body(i, entry)
        }
      }
    }
  }

  /// Begins to load what `entry` reads first, so that the cache misses of several keys overlap.
  package func prefetch(_ name: UnsafeRawBufferPointer) {
    let hash: UInt64 = hash.of(name)
    if let root: Block = tree.root {
      tern_prefetch(Bucket(KeyTable.segment(in: root, for: hash), KeyTable.home(hash)).line)
    }
  }
}

extension ByteHash {
  package func of(_ bytes: UnsafeRawBufferPointer) -> UInt64 { self(bytes.baseAddress ?? emptyBytes, bytes.count) }
}
