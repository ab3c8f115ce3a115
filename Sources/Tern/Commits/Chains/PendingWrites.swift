internal import TernEngine

/// The values that the uncommitted entries in a `ContendedKeyQueue` will leave if the leader applies them. The next
/// closure in that queue is *rehearsed* on top of these values: it runs on the follower's data and is then undone.
/// Calls that build on each other in this way form a *chain*.
///
/// The entries of a chain commit in one round trip, but each call keeps its own actor, result and error. If an entry is
/// not applied, the calls that have seen its values run again.
///
/// The values are only a prediction. Each value that the closure sees becomes a condition of its entry (see
/// `Footprint.rebase`). So the leader needs no knowledge of the chain, and a predecessor that fails only causes a
/// conflict. Conditions can only compare strings, such as records.
struct PendingWrites {
  struct Value {
    /// The key's new value, or nil if the key is removed.
    var bytes: Bytes?
    /// The key's expiry time in milliseconds since 1970. It is 0 if the key does not expire, and nil if the write
    /// leaves the expiry time unchanged.
    var expiry: Int64?
  }

  /// The most keys in a chain. The size is limited because each rehearsal stores all pending values again, under the
  /// node's lock.
  private static let keysMax: Int = 512
  private static let bytesMax: Int = 1 << 20
  private static let valueBytesMax: Int = 64 << 10
  /// The most time that the closures of a chain may take to build their entries. The entries must be sent well before
  /// the leader's reservation for them expires.
  static let buildMillisecondsMax: Int64 = 50

  private(set) var values: [Bytes: Value] = [:]
  /// The keys of `values` in the order of their first writes. A dictionary's order varies between runs, which would
  /// keep a seed from reproducing a simulation.
  private(set) var keys: [Bytes] = []
  /// The changed keys whose new values are not tracked, because they are not strings or exceed `valueBytesMax`.
  private var opaqueKeys: Set<Bytes> = []
  /// For each id counter, the highest id that a closure of the chain has guessed.
  private(set) var guessedIDs: [Bytes: Int] = [:]
  /// Whether some changes are missing here, because a command did not name the keys that it changes.
  private var isPartial: Bool = false
  private var byteCount: Int = 0
  /// The total time that the chain's closures have taken to build their entries, in milliseconds.
  private var buildTime: Int64 = 0

  init() {}

  /// Collects the values that one closure has written.
  ///
  /// - Parameters:
  ///   - effects: the closure's writes as encoded commands
  ///   - database: the data with those writes still applied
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
    guard let entry: Entry = database.peek(key) else { return set(key, to: Value(bytes: nil, expiry: 0)) }
    if entry.type == .string,
      let bytes: Bytes = entry.withStringBytes({ $0.count <= Self.valueBytesMax ? Bytes(keyspaceBytes: $0) : nil })
    {
      set(key, to: Value(bytes: bytes, expiry: entry.expiry ?? 0))
      byteCount += bytes.count
    } else {
      opaqueKeys.insert(key)
    }
  }

  private mutating func set(_ key: Bytes, to value: Value) {
    if values.updateValue(value, forKey: key) == nil { keys.append(key) }
  }

  /// Whether the chain must end here, so that no further entry builds on these writes.
  var isFull: Bool {
    let isTooLarge: Bool = values.count + opaqueKeys.count > Self.keysMax || byteCount > Self.bytesMax
    let hasTakenTooLong: Bool = buildTime >= Self.buildMillisecondsMax
    return isPartial || isTooLarge || hasTakenTooLong
  }

  /// Adds the writes of the chain's next closure, which replace earlier values of the same keys.
  mutating func append(_ next: PendingWrites, buildTime milliseconds: Int64) {
    opaqueKeys.formUnion(next.opaqueKeys)
    for key in next.keys { if let value: Value = next.values[key] { set(key, to: value) } }
    guessedIDs.merge(next.guessedIDs, uniquingKeysWith: max)
    isPartial = isPartial || next.isPartial
    byteCount += next.byteCount
    buildTime += milliseconds
  }

  /// Adds the value that a single-key update (a `KeyWrite`) leaves. The key keeps its expiry time.
  mutating func replace(_ key: Bytes, with bytes: Bytes?) {
    if let known: Value = values[key], known.bytes == bytes { return }
    set(key, to: Value(bytes: bytes, expiry: values[key]?.expiry))
  }

  /// Returns whether a closure with these reads can join the chain, and so commit directly after the pending writes. It
  /// cannot if it uses a pending change that no condition can describe.
  func admits(_ reads: ClosureReads) -> Bool {
    let dependsOnChangedKey: Bool = reads.dependencies.contains { values[$0] != nil || opaqueKeys.contains($0) }
    guard !dependsOnChangedKey else { return false }
    let readsWholeOpaqueKey: Bool =
      !opaqueKeys.isEmpty && reads.keys.contains { opaqueKeys.contains($0) && reads.fields[$0] == nil }
    guard !readsWholeOpaqueKey else { return false }
    return !reads.regions.contains { region in
      if opaqueKeys.contains(where: { $0.starts(with: region.prefix) }) { return true }
      // A region without ranges covers all keys with its prefix, so a pending key cannot be cut out of it.
      return region.ranges.isEmpty && !keys(withPrefix: region.prefix).isEmpty
    }
  }

  func keys(withPrefix prefix: Bytes) -> [Bytes] { keys.filter { $0.starts(with: prefix) } }

  /// Writes the pending values of these keys to the database, within a rehearsal. It also updates `values` to match
  /// exactly what the database then holds: inherited expiry times are filled in, and an expired value becomes a
  /// removal.
  mutating func store(_ keys: [Bytes], in database: TernEngine.Database) {
    for key in keys {
      guard let value: Value = values[key] else { continue }
      let expiry: Int64 = value.expiry ?? database.peek(key)?.expiry ?? 0
      let isStored: Bool = key.array.withUnsafeBytes { name in
        database.willChange(name)
        let isUnexpired: Bool = expiry == 0 || expiry > database.now
        if let bytes: Bytes = value.bytes, isUnexpired,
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

  /// Returns the condition that the key holds its pending value, or nil if the key has no pending value.
  func state(of key: Bytes) -> Footprint.State? {
    values[key].map { value in value.bytes.map { .string($0, expiry: value.expiry) } ?? .absent }
  }
}
