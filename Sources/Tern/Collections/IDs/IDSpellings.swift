internal import Synchronization
internal import TernEngine
internal import TernIndex
internal import TernSharding

/// The keys at which the record with a text id may be.
///
/// Swift takes "é" as one scalar and as two for the same string. A new record gets the composed spelling (Unicode's
/// form C), so that equal ids meet at one key. Redis clients and releases before 0.6.0 store any spelling, and those
/// records stay where they are. The spellings of a text are too many to try, so the process remembers the uncomposed
/// ones that it has indexed.
struct IDSpellings: Hashable, Sendable {
  /// The caller's spelling comes first, so that two stored records with equal ids both stay reachable.
  let keys: [Bytes]
  /// The key to use if none of them exists.
  let fallback: Bytes

  /// These bound the memory and the lookups that clients can cause.
  private static let idsMax: Int = 250_000
  private static let spellingsMax: Int = 8
  /// Scalars below U+0300 are always composed.
  private static var firstCombiningByte: UInt8 { 0xCC }

  /// Uncomposed keys, by their composed form. They may have been removed since, or belong to another node.
  private static let seen: Mutex<[Bytes: [Bytes]]> = Mutex([:])
  /// The names of the collections that have had an uncomposed id.
  private static let mixed: Mutex<Set<String>> = Mutex([])
  /// A key whose bytes are all lower is composed, and not in `seen`.
  private static let threshold: Atomic<UInt8> = Atomic(firstCombiningByte)

  /// nil if the key is the only one, as it nearly always is.
  static func of(_ key: Bytes, idStart: Int) -> IDSpellings? {
    let least: UInt8 = threshold.load(ordering: .acquiring)
    guard key.array.contains(where: { $0 >= least }) else { return nil }
    let composed: Bytes = composed(key, idStart: idStart)
    let others: [Bytes] = ([composed] + (seen.withLock { $0[composed] } ?? [])).filter { $0 != key }
    return others.isEmpty ? nil : IDSpellings(keys: [key] + others, fallback: composed)
  }

  /// Called for each record that is indexed.
  static func note(id: RawBytes, _ layout: DocumentLayout) {
    guard id.contains(where: { $0 >= firstCombiningByte }) else { return }
    if !String(indexValue: id).indexEncoding.elementsEqual(id) { mixed.withLock { _ = $0.insert(layout.name) } }
    let key = Bytes(layout.key(of: id))
    let composed: Bytes = composed(key, idStart: layout.prefix.count)
    guard composed != key else { return }
    seen.withLock { seen in
      let known: [Bytes] = seen[composed] ?? []
      if seen.count < idsMax, known.count < spellingsMax, !known.contains(key) { seen[composed] = known + [key] }
    }
    threshold.min(composed.array.max() ?? 0, ordering: .releasing)
  }

  /// It holds for all indexes that this process has built so far.
  static func areAllComposed(in layout: DocumentLayout) -> Bool { mixed.withLock { !$0.contains(layout.name) } }

  /// Whether two different keys are the same string.
  static func areEquivalent(_ a: Bytes, _ b: Bytes) -> Bool {
    max(a.array.max() ?? 0, b.array.max() ?? 0) >= firstCombiningByte && String(a) == String(b)
  }

  /// A few scalars get longer. An id that would then exceed the limit stays as it is.
  static func composed(_ key: Bytes, idStart: Int) -> Bytes {
    guard let id = String(validating: key.array.dropFirst(idStart), as: UTF8.self) else { return key }
    var encoder = IndexEncoder()
    encoder.append(id)
    guard encoder.values.bytes.count <= IDFormat.bytesMax else { return key }
    return id.withComposedBytes { Bytes(Array(key.array.prefix(idStart)) + $0) }
  }

  /// For callers that cannot read the data.
  var likeliest: Bytes { Self.seen.withLock { $0[fallback]?.contains(keys[0]) } == true ? keys[0] : fallback }

  /// The record's key on a node. A follower's transaction depends on each key that was tried.
  func find(in db: borrowing Reader) -> Bytes {
    for key in keys where db.exists(key) { return key }
    return fallback
  }

  /// The record's key on a Redis Cluster. Swift adds no record with another spelling, so this need not be atomic with a
  /// write.
  func find(in records: ClusterRecords, until end: Duration) async throws -> Bytes {
    for key in keys.dropLast(keys.last == fallback ? 1 : 0) {
      do {
        if try await records.find(key.array, until: end) != nil { return key }
      } catch let error as TernError where error.code == .wrongType {
        return key
      }
    }
    return fallback
  }

  /// The record's key in any closure. The other keys are in other slots, so `ClusterTransaction` looks for them after
  /// the run.
  func find(in db: borrowing Reader, _ schema: any PlacedSchema) throws(TernError) -> Bytes {
    guard let tracker: KeyTracker = db.slotTracker else { return find(in: db) }
    guard let coverage: CopyCoverage = tracker.coverage else {
      tracker.dependencies += keys
      for key in keys { key.withKeyspaceBytes { tracker.trace?.note($0) } }
      return find(in: try Reader(db.database.engine, 0, coder: db.coder))
    }
    if let known: Bytes = coverage.copies.spellings[self] { return known }
    coverage.writes.spellings.append((self, schema))
    return fallback
  }
}
