internal import TernEngine
internal import TernIndex
package import TernNode

/// One read of a member's published snapshot. It decodes records in place, on the caller's thread.
///
/// The methods return nil if the read must take the node's lock after all. That is so when a read that is not local meets an expired record: a write that is not
/// in the snapshot may have prolonged its lifetime in time.
package struct RecordSnapshot {
  private let published: PublishedSnapshot
  private let board: SnapshotBoard
  /// The time by which records expire.
  private let now: Int64
  private let isLocal: Bool

  /// - Parameter now: this instance's milliseconds since 1970
  package init(_ published: PublishedSnapshot, on board: SnapshotBoard, now: Int64, isLocal: Bool) {
    self.isLocal = isLocal
    self.published = published
    self.board = board
    self.now = now &+ board.leaderClockOffset
  }

  /// The string at a key, or its absence. It keeps the snapshot alive.
  struct Stored {
    fileprivate let bytes: RawBytes?
    fileprivate let owner: PublishedSnapshot

    var copy: Bytes? { withExtendedLifetime(owner) { bytes.map { Bytes(keyspaceBytes: $0) } } }

    func record<Value>(_ key: RecordSchema<Value>.Key, _ schema: RecordSchema<Value>) throws -> Value? {
      guard let bytes else { return nil }
      defer { withExtendedLifetime(owner) {} }
      return try schema.decode(inPlace: bytes, id: key.id)
    }
  }

  /// A key of database 0. Integers and other types need the lock.
  func find(_ name: Bytes) -> Stored? {
    var bytes: RawBytes?
    if let entry: Entry = name.array.withUnsafeBytes(published.data.reader(of: 0).entry), !isLocal || !entry.isExpired(at: now) {
      guard case .bytes(let string)? = entry.string, !entry.isExpired(at: now) else { return nil }
      bytes = string
    }
    board.countLookup(isHit: bytes != nil)
    return Stored(bytes: bytes, owner: published)
  }

  func find<Value>(_ key: RecordSchema<Value>.Key, _ schema: RecordSchema<Value>) -> Stored? {
    if schema.layout.isEvictable, !board.add({ [name = key.name.array] in SnapshotSource($0).noteAccess(to: name) }) { return nil }
    return find(key.name)
  }

  func records<Value>(_ keys: [RecordSchema<Value>.Key], _ schema: RecordSchema<Value>) throws -> [Value?]? {
    var records: [Value?] = []
    for key in keys {
      guard let stored: Stored = find(key, schema) else { return nil }
      records.append(try stored.record(key, schema))
    }
    return records
  }

  func search<Result>(_ schema: any DocumentSchema, _ search: (IndexView, _ budget: inout Int) throws -> Result?) throws -> Result? {
    defer { withExtendedLifetime(published) {} }
    guard let view = IndexView(published.data, schema: schema, now: now), view.progress == nil else { return nil }
    var budget: Int = .max
    let result: Result? = try search(view, &budget)
    if let text: String = view.notes?.warning { _ = board.add { IndexView($0) { $0.schema === schema }?.warn(text) } }
    return !isLocal && view.notes?.hasMetExpired == true ? nil : result
  }
}

extension ReadConsistency {
  /// nil if no published snapshot serves it.
  package var freshness: SnapshotBoard.Freshness? {
    switch self {
    case .local: .local
    case .atMost(let age): .behind(age.wholeNanoseconds / 1_000_000)
    case .leader: .linearizable
    case .after: nil
    }
  }
}
