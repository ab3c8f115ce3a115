internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Notes the keys that a closure reads or writes. It must outlive the closure.
package final class KeyTracker {
  enum Purpose {
    /// For a transaction on a follower, or a read of a snapshot.
    case footprint
    case slotCheck
    /// The closure runs on copies of a Redis Cluster's keys.
    case copies
  }

  /// The data on which the closure runs.
  private enum Source {
    case engine
    case snapshot(ReadTrace)
    case copies(CopyCoverage)
  }

  let purpose: Purpose
  /// The keys that were used as records, unless the purpose is a footprint. A partitioned one has no bucket while it is
  /// absent.
  private(set) var records: [Bytes: (schema: any PlacedSchema, bucket: Int?)] = [:]
  /// Keys of which only these fields of a hash are copied. They are not read in any other way.
  var fields: [Bytes: [Bytes]] = [:]
  /// What a Redis Cluster cannot do, whatever the slots are. A single server does not have an obstacle that is about
  /// slots.
  private(set) var obstacle: (reason: String, isAboutSlots: Bool)?
  /// The reads of plain keys and absent records, each of which costs a Redis Cluster another run: see `ReadAhead`.
  var singleReadCount: Int = 0
  /// The closure belongs to a call of a collection, which takes another way on a Redis Cluster.
  var isExempt: Bool = false
  var isRedisCluster: Bool = true
  package private(set) var keys: [Bytes] = []
  private var known: Set<Bytes> = []
  /// Keys that it depends on without using them.
  var dependencies: [Bytes] = []
  /// Keys that only have to exist.
  var references: [Bytes] = []
  /// It has used keys that it did not name, as SCAN does.
  var hasUnnamedKeys: Bool = false
  /// nil unless the ranges of its queries matter.
  var ranges: RangeReads?
  /// Set during a rehearsal for a leader that takes batches.
  var ids: CallIDs?
  @exclusivity(unchecked) private var source: Source = .engine

  var coverage: CopyCoverage? { if case .copies(let coverage) = source { coverage } else { nil } }
  /// It keeps the keys, unless slots are checked.
  var trace: ReadTrace? {
    get { if case .snapshot(let trace) = source { trace } else { nil } }
    set { source = newValue.map(Source.snapshot) ?? .engine }
  }

  package init() { purpose = .footprint }

  init(_ purpose: Purpose) { self.purpose = purpose }

  init(_ coverage: CopyCoverage) {
    purpose = .copies
    source = .copies(coverage)
  }

  func note(obstacle: @autoclosure () -> String, isAboutSlots: Bool = false) {
    guard purpose == .slotCheck, self.obstacle == nil || self.obstacle?.isAboutSlots == true && !isAboutSlots else {
      return
    }
    self.obstacle = (obstacle(), isAboutSlots)
  }

  /// - Parameter value: the record, which is only needed for its partition
  func note(record key: Bytes, _ schema: any PlacedSchema, value: () -> Bytes?) {
    guard purpose != .footprint else { return }
    let placement: RecordPlacement = RecordPlacement(schema, isRedisCluster: true)
    records[key] = (schema, placement.isPartitioned ? records[key]?.bucket : placement.home(of: key.array))
    if placement.isPartitioned, purpose == .slotCheck, let value: Bytes = value() {
      records[key]?.bucket = value.withKeyspaceBytes { placement.place(key.array, $0).bucket }
    }
    guard !placement.isIndexed(key.array), !schema.layout.indexes.isEmpty else { return }
    note(
      obstacle: "the id in '\(key)' has a hash tag, so a Redis Cluster cannot index it: use a partition key instead",
      isAboutSlots: true)
  }

  /// Looks for the key of a new id. If it exists, the closure only skips it, and so does not need its slot.
  func probing(_ key: Bytes, _ exists: () throws -> Bool) rethrows -> Bool {
    if coverage?.copies.taken.contains(key.array) == true { return true }
    let count: Int = keys.count
    guard try exists() else { return false }
    while purpose != .footprint, keys.count > count { known.remove(keys.removeLast()) }
    return true
  }

  /// Whether the key is that of a record in a bucket.
  func isIndexed(_ key: Bytes) -> Bool {
    records[key].map { RecordPlacement($0.schema, isRedisCluster: isRedisCluster).isIndexed(key.array) } ?? false
  }

  func note(_ key: UnsafeRawBufferPointer) {
    trace?.note(key)
    if trace == nil || purpose != .footprint { note(Bytes(Array(key))) }
  }

  func require(_ key: UnsafeRawBufferPointer) throws(TernError) {
    try trace?.proceed(after: 1)
    trace?.note(key)
    if trace == nil || purpose != .footprint { try require(Bytes(Array(key))) }
  }

  private func note(_ key: Bytes) { if known.insert(key).inserted { keys.append(key) } }

  /// Notes a key whose value the closure will see. Throws if the copies lack it.
  func require(_ key: Bytes) throws(TernError) {
    if purpose == .slotCheck, !known.contains(key), records[key] == nil { singleReadCount += 1 }
    note(key)
    try coverage?.require(key, fields: fields[key], at: keys.count)
  }

  /// Notes a key that the closure has replaced or removed.
  func noteOverwritten(_ key: UnsafeRawBufferPointer) { coverage?.overwritten.insert(Bytes(Array(key))) }

  /// Whether a record in another bucket has this key, so that the closure cannot insert one.
  func isTakenElsewhere(_ key: Bytes) -> Bool {
    coverage?.copies.takenElsewhere.contains(key.array) == true && !known.contains(key)
  }

  /// The closure uses keys that it does not name, which a Redis Cluster cannot copy.
  func noteAllKeys() {
    hasUnnamedKeys = true
    note(obstacle: TernError.unnamedKeys.message)
  }

  fileprivate func note(_ names: [Bytes], of key: Bytes) {
    // A repeated condition does no harm, and searching would take quadratic time.
    let new: [Bytes] = purpose == .copies ? names.filter { fields[key]?.contains($0) != true } : names
    fields[key, default: []] += new
  }

  /// SORT finds further keys by patterns.
  fileprivate func note(_ spec: CommandSpec, keyCount: Int, inClosure: Bool, hasPattern: () -> Bool) {
    guard ranges != nil || inClosure && purpose != .footprint, !spec.flags.isDisjoint(with: [.readonly, .write]) else {
      return
    }
    let name: String = "\(spec.name)"
    guard keyCount == 0 || name.hasPrefix("SORT") else { return }
    if ranges != nil { hasUnnamedKeys = true }
    // The commands of a script are noted one by one.
    if inClosure, keyCount == 0 ? !name.hasPrefix("EVAL") && !name.hasPrefix("FCALL") : hasPattern() { noteAllKeys() }
  }

  /// Two keys that are in different slots of a Redis Cluster; nil if all are in one.
  package var conflict: (Bytes, Bytes)? {
    let names: [Bytes] = keys.compactMap { key in
      guard let (schema, bucket) = records[key], isIndexed(key) else { return key }
      return bucket.map { Bytes(RecordPlacement(schema, isRedisCluster: true).tag($0) + key.array) }
    }
    guard let first = names.first else { return nil }
    let slot = HashSlot.of(first.array)
    return names.first { HashSlot.of($0.array) != slot }.map { (first, $0) }
  }
}

extension KeyspaceRequest {
  /// Runs within a transaction of the embedding program, and notes the keys, also those that a script uses without
  /// naming them.
  ///
  /// - Parameter inClosure: otherwise a Redis Cluster would get the command itself, and could ask all its servers
  func run(_ engine: Engine, database: Int, mayWrite: Bool, tracker: KeyTracker?, inClosure: Bool = false)
    throws(TernError)
    -> Reply
  {
    guard let tracker else { return try run(engine, database: database, mayWrite: mayWrite) }
    let (names, spec): ([[UInt8]], CommandSpec?) = keys(in: engine.table)
    var used: [Bytes] = names.map { Bytes($0) }
    let knownCount: Int = tracker.keys.count
    for key in names { key.withUnsafeBytes { tracker.note($0) } }
    if inClosure, tracker.keys.count > knownCount { tracker.singleReadCount += 1 }
    if let spec {
      tracker.note(spec, keyCount: names.count, inClosure: inClosure) {
        words.dropFirst(2).contains { $0.contains(UInt8(ascii: "*")) }
      }
    }
    engine.scripting.onCommand = { call in
      let keys: [KeyReference] = KeyReference.find(call.command.pointee.spec, call.arguments, call.count)
      for key in keys { tracker.note(call[key.index].buffer) }
      if tracker.coverage != nil { used += keys.map { Bytes(Array(call[$0.index].buffer)) } }
      tracker.note(call.command.pointee.spec, keyCount: keys.count, inClosure: inClosure) {
        (0..<call.count).dropFirst(2).contains { call[$0].buffer.contains(UInt8(ascii: "*")) }
      }
    }
    defer { engine.scripting.onCommand = nil }
    guard tracker.coverage != nil else { return try run(engine, database: database, mayWrite: mayWrite) }
    for key in used { try tracker.require(key) }
    let reply = Result { () throws(TernError) -> Reply in try run(engine, database: database, mayWrite: mayWrite) }
    for key in used.dropFirst(names.count) { try tracker.require(key) }
    if tracker.hasUnnamedKeys { throw .unnamedKeys }
    return try reply.get()
  }
}

extension Writer {
  /// Whether the closure runs on copies of a Redis Cluster's keys.
  package var runsOnCopies: Bool { reader.direct.tracker?.purpose == .copies }

  /// Runs Tern's own reads, whose results the closure does not see. On copies they need no round trip, since the commit
  /// checks them.
  borrowing func assuming<Value>(_ body: () throws(TernError) -> Value) throws(TernError) -> Value {
    guard let tracker: KeyTracker = reader.slotTracker else { return try body() }
    let singleReadCount: Int = tracker.singleReadCount
    defer { tracker.singleReadCount = singleReadCount }
    guard let coverage: CopyCoverage = tracker.coverage else { return try body() }
    let wasAssuming: Bool = exchange(&coverage.isAssuming, with: true)
    defer { coverage.isAssuming = wasAssuming }
    return try body()
  }

  /// Declares that the closure only reads these fields of a key, and otherwise only adds to it. This spares a Redis
  /// Cluster the copy of a large key, and a follower the conflicts with other fields.
  package borrowing func useOnly(_ fields: [Bytes], of key: Bytes) {
    guard let tracker: KeyTracker = reader.direct.tracker else { return }
    tracker.note(fields, of: key)
    key.withKeyspaceBytes { tracker.note($0) }
  }
}
