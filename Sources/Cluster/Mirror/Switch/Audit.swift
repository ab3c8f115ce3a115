internal import TernEngine
internal import TernFormats
internal import TernIndex
internal import TernNode
internal import TernSharding

/// Proves before a switch that the target has the node's data, so that the switch does not depend on how they got
/// there.
///
/// It is the way back, opened early: a `ReturnPath` reads all keys of the target, and each one again when either side
/// changes it. The audit compares these values instead of storing them, and has the ones that differ copied again.
/// Writes go on meanwhile. When they are paused, only the latest changes and the hot keys are left.
final class Audit: @unchecked Sendable {
  /// Changes whenever keys are searched for or copied again.
  struct Work: Equatable {
    let searches: Int
    let repairs: Int
  }

  struct Tally {
    var compared: Int = 0
    /// The keys that had to be copied again.
    var repairs: (count: Int, last: MirrorKey?) = (0, nil)
  }

  /// A target whose clock is further ahead removes keys too early, so they count as missing.
  private static let skewMillisecondsMax: Int64 = 1000
  /// About as many as can be read in a third of a second.
  private static let hotKeysMax: Int = 10_000

  let path: ReturnPath
  private let context: MirrorContext
  private let ledger: MirrorLedger
  private let onProgress: () -> Void
  /// Reads the target's values.
  private let scratch: NodeCore
  private var writer: RDBWriter = RDBWriter(options: .init(checksum: false, compression: false))
  /// Keys that have differed, and have not changed since. The first time, a write may just have been on its way.
  private var suspects: Set<MirrorKey> = []
  /// Keys that change faster than they are read. Comparing them before the pause proves nothing, and large ones would
  /// starve the rest.
  private var hotKeys: Set<MirrorKey> = []
  /// Records that were found outside of their home, by the hash of the node's key. Their removal here does not tell the
  /// bucket.
  private var buckets: [UInt64: UInt8] = [:]
  /// How far each index was searched for entries without a record.
  private var cursors: [MirrorKey: [UInt8]] = [:]
  /// Records whose ids have hash tags. After a switch, the queries of their collections would fail.
  private(set) var unindexed: Set<MirrorKey> = []
  private(set) var tally: Tally = Tally()
  /// How far the target's clocks are ahead. A key that expires within this time may be gone there.
  private var leadMilliseconds: Int64 = 0
  /// The keys that a switch still waits for.
  var awaited: Set<MirrorKey> = []
  /// A switch that has run out of time can continue with this audit until then.
  var keptUntil: Int64 = 0

  /// - Parameter onProgress: called when there may be keys to copy, or none left to compare
  init(_ context: MirrorContext, _ ledger: MirrorLedger, onProgress: @escaping () -> Void) {
    self.onProgress = onProgress
    self.context = context
    self.ledger = ledger
    scratch = context.withCore { $0.modules }.scratchCore(
      random: SplitMix64(seed: 0), now: context.wallMilliseconds, clock: { 0 })
    // A key whose time runs out meanwhile is compared, too.
    scratch.engine.expiresKeys = false
    path = ReturnPath(context)
    path.audit = self
    for key in context.targetKeys.placements.map({ MirrorKey($0.layoutKey) }) {
      ledger.doubt(key)
      path.changed.insert(key)
    }
  }

  var work: Work { Work(searches: path.searches, repairs: tally.repairs.count) }

  /// Takes the time from a server's INFO. One that does not tell it may be ahead by the most that is tolerated.
  func noteClock(_ facts: InfoText) {
    let lead: Int64? = facts.integer("server_time_usec").map { $0 / 1000 - context.wallMilliseconds }
    leadMilliseconds = min(max(leadMilliseconds, lead ?? .max), Self.skewMillisecondsMax)
  }

  /// The node or the target has changed the key.
  func noteChange(of key: MirrorKey) {
    suspects.remove(key)
    if !hotKeys.contains(key) { path.changed.insert(key) }
  }

  /// The node has changed the key.
  func noteWrite(of key: MirrorKey) {
    let isWaiting: Bool = path.changed.keys.contains(key) || path.reading.keys.contains(key)
    if isWaiting, context.status.phase != .switching, hotKeys.count < Self.hotKeysMax { hotKeys.insert(key) }
    noteChange(of: key)
  }

  /// Call this when writes are paused.
  func readHotKeys() {
    guard !hotKeys.isEmpty else { return }
    for key in exchange(&hotKeys, with: []).sorted() { path.changed.insert(key) }
    path.advance()
  }

  /// A script whose reply `compare` needs beside the value. An index is only read by that.
  func question(about key: MirrorKey, _ role: TargetKeys.Role) -> ServerScript.Call? {
    switch role {
    case .record(let record): record.placement.inspect(record)
    case .index(let placement, let bucket): placement.orphans(in: bucket, after: cursors[key] ?? [])
    default: nil
    }
  }

  /// Returns whether all were equal. The others are read again.
  func compare(_ values: [TargetValue]) -> Bool {
    let values: [TargetValue] = values.filter { !hotKeys.contains($0.key) }
    var areEqual: Bool = true
    let isCompared: Bool = context.withWanted(values.map(\.key)) { i, role, entry, wanted in
      let key: MirrorKey = values[i].key
      if case .index(let placement, let bucket) = role { return takeOrphans(values[i], placement, bucket) }
      if case .source(let placement) = role { expand(key, entry, placement) }
      guard let wanted, !isEqual(values[i], wanted, role) else { return settle(key) }
      areEqual = false
      path.changed.insert(key)
      guard !suspects.insert(key).inserted else { return }
      suspects.remove(key)
      tally.repairs = (tally.repairs.count + 1, key)
      ledger.doubt(key)
    }
    if !isCompared { for value in values { path.changed.insert(value.key) } }
    onProgress()
    return isCompared && areEqual
  }

  private func settle(_ key: MirrorKey) {
    tally.compared += 1
    suspects.remove(key)
    if !path.changed.keys.contains(key) { awaited.remove(key) }
  }

  /// Compares `others` as a part of `key`.
  private func add(_ others: [MirrorKey], for key: MirrorKey) {
    for other in others { noteChange(of: other) }
    if awaited.contains(key) { awaited.formUnion(others) }
  }

  private func expand(_ key: MirrorKey, _ entry: Entry?, _ placement: RecordPlacement) {
    add(TargetKeys.derived(from: key, entry, placement), for: key)
    if entry == nil { unindexed.remove(key) }
    if entry != nil, !placement.isIndexed(key.name), !placement.layout.indexes.isEmpty { unindexed.insert(key) }
    guard let bucket: UInt8 = buckets.removeValue(forKey: key.name.withUnsafeBytes { XXH3.hash($0) }) else { return }
    add([MirrorKey(placement.tag(Int(bucket)) + key.name)], for: key)
  }

  /// A record's new bucket may be compared before its change here. The former one must not be forgotten, as it may
  /// still have a copy.
  private func noteBucket(of record: PlacedRecord) {
    let former: UInt8? = buckets.updateValue(UInt8(record.bucket), forKey: record.key.withUnsafeBytes { XXH3.hash($0) })
    guard let former, former != record.bucket else { return }
    let key = MirrorKey(record.placement.tag(Int(former)) + record.key)
    noteChange(of: key)
    awaited.insert(key)
  }

  private func takeOrphans(_ value: TargetValue, _ placement: RecordPlacement, _ bucket: Int) {
    let names: [[UInt8]] = value.answer.first?.elements?.compactMap(\.bytes) ?? []
    add(names.map { MirrorKey(placement.tag(bucket) + placement.layout.prefix + $0) }, for: value.key)
    cursors[value.key] = value.answer.last?.bytes.flatMap { $0.isEmpty ? nil : $0 }
    if cursors[value.key] == nil { settle(value.key) } else { path.changed.insert(value.key) }
  }

  private func isEqual(_ value: TargetValue, _ wanted: TargetKeys.Wanted, _ role: TargetKeys.Role) -> Bool {
    switch wanted {
    case .value(let entry): return isEqual(value, entry)
    case .record(let record, let entry):
      if entry != nil, record.bucket != record.placement.home(of: record.key) { noteBucket(of: record) }
      // The entries of a record that has just expired there may stay.
      let hasExpired: Bool = entry != nil && value.payload == nil
      return isEqual(value, entry)
        && (hasExpired || record.matches(heads: value.answer.first?.elements?.compactMap(\.bytes) ?? []))
    case .text(let text):
      // A claim without a record does no harm, and a client's token is as good as the mirror's.
      guard let text else { return true }
      let theirs: [UInt8]? = reading(value) { $0.type == .string ? $0.withStringBytes { Array($0) } : [] }
      guard case .claim = role else { return theirs == text }
      return theirs.flatMap { ClaimToken($0).bucket } == ClaimToken(text).bucket
    }
  }

  private func isEqual(_ value: TargetValue, _ entry: Entry?) -> Bool {
    guard let entry else { return value.payload == nil }
    let theirTime: Int64 = context.wallMilliseconds + leadMilliseconds
    guard let payload: [UInt8] = value.payload else {
      return entry.isExpired(at: theirTime)
        || entry.nextFieldExpiry != nil && entry.fieldHashes(after: theirTime).isEmpty
    }
    guard abs(value.expiry - (entry.expiry ?? 0)) <= (path.reading.usesRemainingTime ? Self.skewMillisecondsMax : 0)
    else { return false }
    // Most values are there as they were sent, but for the version and the checksum.
    if ValuePayload.encode(entry, with: &writer).dropLast(10) == payload.dropLast(10) { return true }
    return reading(value) { $0.hasSameValue(as: entry, after: theirTime) }
      ?? (entry.nextFieldExpiry != nil && entry.fieldHashes(after: theirTime).isEmpty)
  }

  /// Returns nil for a missing or unreadable value.
  private func reading<Result>(_ value: TargetValue, _ body: (Entry) -> Result) -> Result? {
    let now: Int64 = context.wallMilliseconds
    guard value.payload != nil,
      (try? scratch.restore(value.key.name, value.payload, expiry: value.expiry, now: now)) != nil
    else {
      return nil
    }
    defer {
      try? scratch.restore(value.key.name, nil, expiry: 0, now: now)
      while scratch.engine.reclaim(steps: 10_000) {}
    }
    return MirrorKey(value.key.name).entry(in: scratch).map(body)
  }
}
