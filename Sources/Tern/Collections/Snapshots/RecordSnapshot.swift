internal import TernEngine
internal import TernIndex
package import TernNode

/// One read of a member's published snapshot. It decodes records in place, on the caller's thread.
///
/// The methods return nil if the read must take the node's lock after all. That is so when it meets an expired record: a write that is not
/// in the snapshot may have prolonged its lifetime in time.
package struct RecordSnapshot {
  private let published: PublishedSnapshot
  private let board: SnapshotBoard
  /// The time by which records expire.
  private let now: Int64

  /// - Parameter now: this instance's milliseconds since 1970
  package init(_ published: PublishedSnapshot, on board: SnapshotBoard, now: Int64) {
    self.published = published
    self.board = board
    self.now = now &+ board.leaderClockOffset
  }

  /// Passes the string at a key of database 0 to `body`, if there is one. Returns false if the read needs the lock.
  func readString(at key: Bytes, _ body: (RawBytes) throws -> Void) rethrows -> Bool {
    defer { withExtendedLifetime(published) {} }
    let entry: Entry? = key.array.withUnsafeBytes(published.data.reader(of: 0).entry)
    if let entry, entry.type != .string || entry.isExpired(at: now) { return false }
    board.countLookup(isHit: entry != nil)
    if case .bytes(let bytes)? = entry?.string { try body(bytes) } else { try entry?.withStringBytes { Array($0) }.withUnsafeBytes(body) }
    return true
  }

  /// Leaves `record` as it is if there is none. Returns false if the read needs the lock.
  func read<Value>(_ key: RecordSchema<Value>.Key, _ schema: RecordSchema<Value>, into record: inout Value?) throws -> Bool {
    if schema.layout.isEvictable, !board.add({ [name = key.name.array] in SnapshotSource($0).noteAccess(to: name) }) { return false }
    return try readString(at: key.name) { json in
      // The second attempt only words the error.
      do { try key.id.withUnsafeBytes { record = try schema.read(json, id: $0) } } catch {
        record = try schema.decode(Array(json), id: key.id)
      }
    }
  }

  func records<Value>(_ keys: [RecordSchema<Value>.Key], _ schema: RecordSchema<Value>) throws -> [Value?]? {
    var records: [Value?] = Array(repeating: nil, count: keys.count)
    return try keys.indices.allSatisfy { try read(keys[$0], schema, into: &records[$0]) } ? records : nil
  }

  func search<Result>(_ schema: any DocumentSchema, _ search: (IndexView, _ budget: inout Int) throws -> Result?) throws -> Result? {
    defer { withExtendedLifetime(published) {} }
    guard let view = IndexView(published.data, schema: schema, now: now), view.progress == nil else { return nil }
    var budget: Int = .max
    let result: Result? = try search(view, &budget)
    if let text: String = view.notes?.warning { _ = board.add { IndexView($0) { $0.schema === schema }?.warn(text) } }
    return view.notes?.hasMetExpired == true ? nil : result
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
