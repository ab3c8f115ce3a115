internal import TernEngine
internal import TernIndex
package import TernNode

/// Decodes the records of a snapshot in place, on the caller's thread.
///
/// The methods return nil if they need a `ReadCall` and its `Reader`. That is so when a read that is not local meets an
/// expired record: a write that is not in the snapshot may have prolonged its lifetime in time.
package struct RecordSnapshot: Sendable {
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

    var exists: Bool { bytes != nil }
    var copy: Bytes? { withExtendedLifetime(owner) { bytes.map { Bytes(keyspaceBytes: $0) } } }

    func record<Value>(_ id: Value.ID, _ schema: RecordSchema<Value>) throws -> Value? {
      guard let bytes else { return nil }
      defer { withExtendedLifetime(owner) {} }
      if indexID == nil {
        // The second attempt only words the error.
        do {
          if case let record = try RecordJSON.decode(Value.self, from: bytes), record.id == id { return record }
        } catch {}
      }
      return try schema.decode(inPlace: bytes, id: indexID ?? schema.key(id).id)
    }
  }

  /// A key of database 0. Integers and other types need a `Reader`.
  func find(_ name: Bytes) -> Stored? { name.array.withUnsafeBytes { find($0, indexID: nil) } }

  private func find(_ name: RawBytes, indexID: [UInt8]?, _ trace: ReadTrace? = nil) -> Stored? {
    trace?.note(name)
    var bytes: RawBytes?
    if let entry: Entry = published.data.reader(of: 0).entry(name), !isLocal || !entry.isExpired(at: now) {
      guard case .bytes(let string)? = entry.string, !entry.isExpired(at: now) else {
        let isHidden: Bool = entry.isExpired(at: now) && ShortcutPlants.has(.getHidesExpired)
        return isHidden ? Stored(bytes: nil, owner: published, indexID: indexID) : nil
      }
      bytes = string
    }
    if bytes == nil { board.count(misses: 1) } else { board.count(hits: 1) }
    return Stored(bytes: bytes, owner: published, indexID: indexID)
  }

  func find<Value>(_ id: Value.ID, _ schema: RecordSchema<Value>, _ trace: ReadTrace? = nil) throws(TernError)
    -> Stored?
  {
    if let number: Int = RecordSchema<Value>.integer(id), schema.isUsable, !schema.layout.isEvictable {
      return find(schema.layout.prefix, number, trace)
    }
    let key: RecordSchema<Value>.Key = try schema.key(id)
    if schema.layout.isEvictable, trace == nil || !board.countsAccesses {
      board.add { [name = key.name.array] in SnapshotSource($0).noteAccess(to: name) }
    }
    let stored: Stored? = key.name.array.withUnsafeBytes { find($0, indexID: key.id, trace) }
    return stored?.bytes == nil && schema.spellings(of: key) != nil ? nil : stored
  }

  /// The arrays of a `RecordSchema.Key` would be a tenth of the read.
  private func find(_ prefix: [UInt8], _ number: Int, _ trace: ReadTrace?) -> Stored? {
    withUnsafeTemporaryAllocation(byteCount: prefix.count + 24, alignment: 8) { room in
      guard let start: UnsafeMutableRawPointer = room.baseAddress else { return nil }
      prefix.withUnsafeBytes(room.copyMemory)
      return find(
        RawBytes(start: start, count: prefix.count + Decimal.write(Int64(number), to: start + prefix.count)),
        indexID: nil, trace)
    }
  }

  func search<Result>(_ schema: any DocumentSchema, _ search: (IndexView) throws -> Result?) throws -> Result? {
    defer { withExtendedLifetime(published) {} }
    guard let view = IndexView(published.data, schema: schema, now: now), view.progress == nil else { return nil }
    let result: Result? = try search(view)
    let hasDoubts: Bool = !isLocal && view.notes?.expired.isEmpty == false
    return hasDoubts && !ShortcutPlants.has(.pageHidesExpired) ? nil : result
  }
}
