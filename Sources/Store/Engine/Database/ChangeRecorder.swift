/// The keys and index entries that some writes have changed. It may name too much, but never too little.
package struct ChangeSet: Sendable {
  private static let headerBytes: Int = 16

  /// The hashes of the keys, in any database.
  package var keys: [UInt64] = []
  /// The old and new index entries of documents: owner, length, bytes.
  package var entries: [UInt8] = []
  /// Anything may have changed.
  package var isUnbounded: Bool = false

  package init() {}

  package var isEmpty: Bool { keys.isEmpty && entries.isEmpty && !isUnbounded }
  package var byteCount: Int { 8 &* keys.count &+ entries.count }

  fileprivate mutating func add(_ bytes: UnsafeRawBufferPointer, of owner: ObjectIdentifier) {
    withUnsafeBytes(of: (Int(bitPattern: owner), bytes.count)) { entries.append(contentsOf: $0) }
    entries.append(contentsOf: bytes)
  }

  /// - Parameter body: gets the bit pattern of the owner's identifier
  package func forEachEntry(_ body: (_ owner: Int, UnsafeRawBufferPointer) -> Void) {
    entries.withUnsafeBytes { all in
      var start: Int = 0
      while start < all.count {
        let header: (owner: Int, count: Int) = all.loadUnaligned(fromByteOffset: start, as: (Int, Int).self)
        start += Self.headerBytes + header.count
        body(header.owner, UnsafeRawBufferPointer(rebasing: all[start - header.count..<start]))
      }
    }
  }
}

/// Collects an engine's changes while readers need to know them. Used under the node's lock.
package final class ChangeRecorder {
  /// A position in the recorded changes, to which a rollback returns.
  struct Mark {
    fileprivate var keys: Int32 = 0
    fileprivate var entries: Int32 = 0
  }

  package static let bytesMax: Int = 1 << 20

  private let hot: UnsafeMutablePointer<Engine.Hot>
  @exclusivity(unchecked) package private(set) var pending: ChangeSet = ChangeSet()
  /// Called when an index was added, removed or built further, also within a command. Earlier snapshots must serve no
  /// new reads then.
  package var onIndexChange: (() -> Void)?

  init(_ hot: UnsafeMutablePointer<Engine.Hot>) { self.hot = hot }

  package var isOn: Bool {
    get { hot.pointee.recordsChanges }
    set {
      hot.pointee.recordsChanges = newValue
      hot.pointee.hasRecordedChanges = false
      pending = ChangeSet()
    }
  }

  func note(_ key: KeyView) { if hasRoom() { pending.keys.append(key.hash) } }

  package func note(entries: UnsafeRawBufferPointer, of owner: ObjectIdentifier) {
    if !entries.isEmpty, hasRoom() { pending.add(entries, of: owner) }
  }

  package func noteAll() { if hasRoom() { pending.isUnbounded = true } }

  @inline(__always)
  private func hasRoom() -> Bool {
    guard isOn else { return false }
    hot.pointee.hasRecordedChanges = true
    if pending.byteCount > Self.bytesMax { pending.isUnbounded = true }
    return !pending.isUnbounded
  }

  package func removeAll() {
    rewind(to: Mark())
    pending.isUnbounded = false
    hot.pointee.hasRecordedChanges = false
  }

  var mark: Mark { Mark(keys: Int32(clamping: pending.keys.count), entries: Int32(clamping: pending.entries.count)) }

  func rewind(to mark: Mark) {
    pending.keys.removeLast(max(0, pending.keys.count - Int(mark.keys)))
    pending.entries.removeLast(max(0, pending.entries.count - Int(mark.entries)))
  }
}
