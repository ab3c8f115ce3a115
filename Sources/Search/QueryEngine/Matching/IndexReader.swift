internal import CTern
package import TernEngine
internal import TernIndex

/// An index at one moment: under the node's lock until the next change, or in a snapshot.
package struct IndexReader {
  package let index: SearchIndex
  let root: SearchRoot
  package let keys: KeyReader
  /// Keeps its data for as long as the reader exists.
  var lease: SnapshotLease?

  /// nil if the build has not begun, as the node is loading its data.
  package init?(_ index: SearchIndex, root block: ValueBlock?, keys: KeyReader) {
    guard let block, SearchRoot(block).header.pointee.fieldCount == index.definition.fields.count else { return nil }
    (self.index, root, self.keys) = (index, SearchRoot(block), keys)
  }

  package var isBuilt: Bool { root.isBuilt }
  package var count: Int { root.count }

  package func entry(_ slot: UInt32) -> Entry? { root.record(slot).flatMap { keys.entry($0.key) } }

  /// Lets the cache misses of several keys overlap, one step of their lookups after the other.
  func prefetchValues(_ slots: [UInt32]) {
    root.prefetch(slots[...], withRecords: true)
    for slot in slots { root.record(slot).map { keys.prefetch($0.key) } }
    for slot in slots {
      guard let block: ValueBlock = entry(slot)?.moduleValue?.root else { continue }
      for offset in stride(from: 0, to: 384, by: 64) { tern_prefetch(block + offset) }
    }
  }

  /// The keys of the times that have passed.
  private var past: ClosedRange<UInt64> { SearchRoot.expiryKey(0)...SearchRoot.expiryKey(keys.now) }

  func isExpired(_ slot: UInt32) -> Bool { past.contains(root.header.pointee.expiries[slot]) }

  /// Of the documents that have expired, and are not removed yet.
  var expiredCount: Int {
    root.header.pointee.expiries.order.count == 0 ? 0 : root.header.pointee.expiries.count(in: past)
  }

  var expiredSlots: [UInt32] {
    var slots: [UInt32] = []
    if expiredCount > 0 { root.header.pointee.expiries.appendSlots(in: past, to: &slots) }
    return slots
  }

  /// Names the documents that queries leave out because they have expired, until the listener has enough.
  func reportExpiredKeys(to listener: ExpiredKeyReports.Listener) {
    for slot in expiredSlots {
      if let key: UnsafeRawBufferPointer = root.record(slot)?.key, !listener(key) { return }
    }
  }

  func term(_ text: some Sequence<UInt8>, in space: UInt16) -> UInt32? {
    TermTable.name(text, in: space).withUnsafeBytes {
      root.header.pointee.terms.number(of: $0, hash: keys.hash.short($0))
    }
  }
}
