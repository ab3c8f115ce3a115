internal import TernEngine

/// The values that entries of a `ContendedKeyQueue` leave if the leader applies them. The next closure is rehearsed on
/// these.
///
/// They are only a prediction. Each one that the closure sees becomes a condition of its entry (`Footprint.rebase`), so
/// the leader needs no knowledge of the chain, and a predecessor that fails only causes a conflict. Conditions can only
/// compare strings, such as records.
struct PendingWrites {
  struct Value {
    /// nil if the key is removed.
    var bytes: Bytes?
    /// 0 for none; nil if the key keeps its lifetime.
    var expiry: Int64?
  }

  /// Each rehearsal stores all values again, under the node's lock.
  private static let keysMax: Int = 512
  private static let bytesMax: Int = 1 << 20
  private static let valueBytesMax: Int = 64 << 10
  /// A group must be built well within its turn.
  static let buildMillisecondsMax: Int64 = 50

  private(set) var values: [Bytes: Value] = [:]
  /// The keys of `values` in the order of their first writes, so that a seed repeats a simulation.
  private(set) var keys: [Bytes] = []
  /// Changed keys that hold another type, or a very long string.
  private var opaqueKeys: Set<Bytes> = []
  /// The highest guess for each counter.
  private(set) var guessedIDs: [Bytes: Int] = [:]
  /// Some changes are not listed.
  private var isPartial: Bool = false
  private var byteCount: Int = 0
  private var buildTime: Int64 = 0

  init() {}

  /// - Parameter database: in the state after the effects
  init(effects: UnsafeRawBufferPointer, ids: [IDUse], in database: TernEngine.Database) {
    for use in ids where use.source == .guess { guessedIDs[use.counter] = use.last }
    var scan = CommandScan()
    var start: Int = 0
    while !isFull, let end: Int = scan.read(effects, at: start) {
      let hasKeys: Bool = scan.visitChangedKeys(database.engine.table) { note(Bytes(keyspaceBytes: $0), in: database) }
      if !hasKeys { isPartial = true }
      start = end
    }
  }

  private mutating func note(_ key: Bytes, in database: TernEngine.Database) {
    guard values[key] == nil else { return }
    guard let entry: Entry = database.peek(key) else { return set(key, Value(bytes: nil, expiry: 0)) }
    if entry.type == .string,
      let bytes: Bytes = entry.withStringBytes({ $0.count <= Self.valueBytesMax ? Bytes(keyspaceBytes: $0) : nil })
    {
      set(key, Value(bytes: bytes, expiry: entry.expiry ?? 0))
      byteCount += bytes.count
    } else {
      opaqueKeys.insert(key)
    }
  }

  private mutating func set(_ key: Bytes, _ value: Value) {
    if values.updateValue(value, forKey: key) == nil { keys.append(key) }
  }

  /// No further entry builds on them.
  var isFull: Bool {
    isPartial || values.count + opaqueKeys.count > Self.keysMax || byteCount > Self.bytesMax
      || buildTime >= Self.buildMillisecondsMax
  }

  /// Adds the writes of the next closure.
  mutating func append(_ next: PendingWrites, buildTime milliseconds: Int64) {
    opaqueKeys.formUnion(next.opaqueKeys)
    for key in next.keys { if let value: Value = next.values[key] { set(key, value) } }
    guessedIDs.merge(next.guessedIDs, uniquingKeysWith: max)
    isPartial = isPartial || next.isPartial
    byteCount += next.byteCount
    buildTime += milliseconds
  }

  /// Adds the write of an update.
  mutating func replace(_ key: Bytes, with bytes: Bytes?) {
    if let known: Value = values[key], known.bytes == bytes { return }
    set(key, Value(bytes: bytes, expiry: values[key]?.expiry))
  }

  /// Whether a closure with these reads can commit right after the writes.
  func admits(_ reads: ClosureReads) -> Bool {
    guard !reads.dependencies.contains(where: { values[$0] != nil || opaqueKeys.contains($0) }),
      opaqueKeys.isEmpty || !reads.keys.contains(where: { opaqueKeys.contains($0) && reads.fields[$0] == nil })
    else { return false }
    return !reads.regions.contains { region in
      opaqueKeys.contains { $0.starts(with: region.prefix) }
        || region.ranges.isEmpty && !keys(withPrefix: region.prefix).isEmpty
    }
  }

  func keys(withPrefix prefix: Bytes) -> [Bytes] { keys.filter { $0.starts(with: prefix) } }

  /// Writes the values within a rehearsal. Afterwards they are exactly what the database shows, with their lifetimes.
  mutating func store(_ keys: [Bytes], in database: TernEngine.Database) {
    for key in keys {
      guard let value: Value = values[key] else { continue }
      let expiry: Int64 = value.expiry ?? database.peek(key)?.expiry ?? 0
      let isStored: Bool = key.array.withUnsafeBytes { name in
        database.willChange(name)
        if let bytes: Bytes = value.bytes, expiry == 0 || expiry > database.now,
          (try? bytes.array.withUnsafeBytes { try database.set(name, $0, expiry: expiry == 0 ? nil : expiry) }) != nil
        {
          return true
        }
        _ = database.remove(database.key(name))
        return false
      }
      if !isStored || value.expiry == nil { values[key] = Value(bytes: isStored ? value.bytes : nil, expiry: expiry) }
    }
  }

  /// The condition that the key has its pending value; nil if it has none.
  func state(of key: Bytes) -> Footprint.State? {
    values[key].map { value in value.bytes.map { .string($0, expiry: value.expiry) } ?? .absent }
  }
}
