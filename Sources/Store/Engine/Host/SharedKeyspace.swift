internal import Synchronization

/// Database 0 for readers on several threads. It is valid as long as nobody else uses the engine.
///
/// A lookup changes nothing but the entry's access time, which it reads and writes atomically. Reads with any other
/// effect are left to a caller that has the engine to itself.
package struct SharedKeyspace {
  package enum Outcome {
    case found(Entry)
    case missing
    /// The key has to be removed, its miss has to be announced, or the read fails.
    case needsEngine
  }

  let table: KeyTable
  let hot: UnsafeMutablePointer<Engine.Hot>

  /// - Parameters:
  ///   - type: the type that the caller expects. nil accepts any, and does not count as access, like EXISTS
  ///   - clock: milliseconds since 1970; called only for a key that expires
  package func find(_ name: UnsafeRawBufferPointer, _ type: ValueType?, clock: () -> Int64) -> Outcome {
    let bytes: UnsafeRawPointer = name.baseAddress ?? emptyBytes
    guard let entry: Entry = table.locate(table.hash(bytes, name.count), bytes, name.count)?.entry else {
      return hot.pointee.notifies ? .needsEngine : .missing
    }
    if entry.hasExpiry, entry.isExpired(at: max(clock(), hot.pointee.now) &+ hot.pointee.leaderClockOffset) {
      return OperationPlants.has(.sharedReadShowsExpired) ? .found(entry) : .needsEngine
    }
    guard let type else { return .found(entry) }
    guard entry.type == type, !entry.holdsTimedFields else { return .needsEngine }
    entry.noteSharedAccess(hot.pointee.accessClock)
    return .found(entry)
  }

  /// Adds the lookups of readers to the engine's statistics, after they have left.
  package func count(hits: Int64, misses: Int64) {
    hot.pointee.hits &+= hits
    hot.pointee.misses &+= misses
    hot.pointee.programCalls &+= hits &+ misses
  }
}

extension Entry {
  /// Sets `access` without writing the tag beside it. All concurrent readers store the same time, so the two parts
  /// cannot disagree in the end. An equal value is not stored, as that would take the cache line from the other
  /// readers.
  @inline(__always)
  fileprivate func noteSharedAccess(_ time: UInt32) {
    let low: UnsafeMutablePointer<Atomic<UInt8>> = (block + 9).assumingMemoryBound(to: Atomic<UInt8>.self)
    let high: UnsafeMutablePointer<Atomic<UInt16>> = (block + 10).assumingMemoryBound(to: Atomic<UInt16>.self)
    let (lowBits, highBits): (UInt8, UInt16) = (UInt8(truncatingIfNeeded: time), UInt16(truncatingIfNeeded: time &>> 8))
    if low.pointee.load(ordering: .relaxed) != lowBits { low.pointee.store(lowBits, ordering: .relaxed) }
    if high.pointee.load(ordering: .relaxed) != highBits { high.pointee.store(highBits, ordering: .relaxed) }
  }

  /// The value of a field, in a hash without fields that expire.
  package func value(ofField field: UnsafeRawBufferPointer) -> ListpackElement? {
    HashView(self).value(field, horizon: .min)
  }

  /// The score of a member of a sorted set.
  package func score(of member: UnsafeRawBufferPointer) -> Double? { SortedSetView(self).score(member) }
}
