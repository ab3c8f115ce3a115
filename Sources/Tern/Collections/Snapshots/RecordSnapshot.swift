internal import TernEngine
internal import TernIndex
package import TernNode

/// One read of a member's published snapshot. It decodes records in place, on the caller's thread.
///
/// The methods return nil if the read must take the node's lock after all. That is so when a read that is not local meets an expired record: a write that is not
/// in the snapshot may have prolonged its lifetime in time.
package struct RecordSnapshot {
  let published: PublishedSnapshot
  private let board: SnapshotBoard
  /// The time by which records expire.
  let now: Int64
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
    /// `RecordSchema.Key.id`; nil for an `Int`.
    fileprivate let indexID: [UInt8]?

    var copy: Bytes? { withExtendedLifetime(owner) { bytes.map { Bytes(keyspaceBytes: $0) } } }

    func record<Value>(_ id: Value.ID, _ schema: RecordSchema<Value>) throws -> Value? {
      guard let bytes else { return nil }
      defer { withExtendedLifetime(owner) {} }
      if indexID == nil {
        // The second attempt only words the error.
        do { if case let record = try RecordJSON.decode(Value.self, from: bytes), record.id == id { return record } } catch {}
      }
      return try schema.decode(inPlace: bytes, id: indexID ?? schema.key(id).id)
    }
  }

  /// A key of database 0. Integers and other types need the lock.
  func find(_ name: Bytes) -> Stored? { name.array.withUnsafeBytes { find($0, indexID: nil) } }

  private func find(_ name: RawBytes, indexID: [UInt8]?) -> Stored? {
    var bytes: RawBytes?
    if let entry: Entry = published.data.reader(of: 0).entry(name), !isLocal || !entry.isExpired(at: now) {
      guard case .bytes(let string)? = entry.string, !entry.isExpired(at: now) else { return nil }
      bytes = string
    }
    if bytes == nil { board.count(misses: 1) } else { board.count(hits: 1) }
    return Stored(bytes: bytes, owner: published, indexID: indexID)
  }

  func find<Value>(_ id: Value.ID, _ schema: RecordSchema<Value>) throws(TernError) -> Stored? {
    if let number: Int = RecordSchema<Value>.integer(id), schema.isUsable, !schema.layout.isEvictable {
      return find(schema.layout.prefix, number)
    }
    let key: RecordSchema<Value>.Key = try schema.key(id)
    if schema.layout.isEvictable, !board.add({ [name = key.name.array] in SnapshotSource($0).noteAccess(to: name) }) { return nil }
    let stored: Stored? = key.name.array.withUnsafeBytes { find($0, indexID: key.id) }
    return stored?.bytes == nil && schema.spellings(of: key) != nil ? nil : stored
  }

  /// The arrays of a `RecordSchema.Key` would be a tenth of the read.
  private func find(_ prefix: [UInt8], _ number: Int) -> Stored? {
    withUnsafeTemporaryAllocation(byteCount: prefix.count + 24, alignment: 8) { room in
      guard let start: UnsafeMutableRawPointer = room.baseAddress else { return nil }
      prefix.withUnsafeBytes(room.copyMemory)
      return find(RawBytes(start: start, count: prefix.count + Decimal.write(Int64(number), to: start + prefix.count)), indexID: nil)
    }
  }

  func records<Value>(_ ids: [Value.ID], _ schema: RecordSchema<Value>) throws -> [Value?]? {
    var records: [Value?] = []
    for id in ids {
      guard let stored: Stored = try find(id, schema) else { return nil }
      records.append(try stored.record(id, schema))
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
