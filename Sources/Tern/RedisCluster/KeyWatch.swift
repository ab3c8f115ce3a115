internal import TernEngine
internal import TernIndex
internal import TernSharding

/// Notes the keys that a closure reads or writes. It must outlive the closure.
package final class KeyWatch {
  enum Purpose {
    /// For a transaction on a follower.
    case footprint
    case slotCheck
    /// The closure runs on copies of a Redis Cluster's keys.
    case copies
  }

  let purpose: Purpose
  /// The keys that were used as records, unless the purpose is a footprint. A partitioned one has no bucket while it is absent.
  private(set) var records: [Bytes: (schema: any PlacedSchema, bucket: Int?)] = [:]
  /// Keys of which only these fields of a hash are copied. They are not read in any other way.
  var fields: [Bytes: [Bytes]] = [:]
  /// What a Redis Cluster cannot do, whatever the slots are.
  private(set) var obstacle: String?
  /// A single server does not have that obstacle.
  private(set) var isAboutSlots: Bool = false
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
  var ids: RehearsedIDs?

  package init() { purpose = .footprint }

  init(_ purpose: Purpose) { self.purpose = purpose }

  func note(obstacle: @autoclosure () -> String, isAboutSlots: Bool = false) {
    guard purpose == .slotCheck, self.obstacle == nil || self.isAboutSlots && !isAboutSlots else { return }
    self.obstacle = obstacle()
    self.isAboutSlots = isAboutSlots
  }

  /// - Parameter value: the record, which is only needed for its partition
  func note(record key: Bytes, _ schema: any PlacedSchema, value: () -> Bytes?) {
    guard purpose != .footprint else { return }
    let placement: RecordPlacement = RecordPlacement(schema, isRedisCluster: true)
    var bucket: Int? = placement.isPartitioned ? records[key]?.bucket : placement.home(of: key.array)
    if placement.isPartitioned, purpose == .slotCheck, let value: Bytes = value() {
      bucket = value.withKeyspaceBytes { placement.place(key.array, $0).bucket }
    }
    records[key] = (schema, bucket)
    guard !placement.isIndexed(key.array), !schema.layout.indexes.isEmpty else { return }
    note(obstacle: "the id in '\(key)' has a hash tag, so a Redis Cluster cannot index it: use a partition key instead", isAboutSlots: true)
  }

  /// Looks for a key. If it exists, the closure only skips it, and so does not need its slot.
  func probing(_ exists: () throws -> Bool) rethrows -> Bool {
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
    let key = Bytes(Array(key))
    if known.insert(key).inserted { keys.append(key) }
  }

  fileprivate func note(_ names: [Bytes], of key: Bytes) {
    // A repeated condition does no harm, and searching would take quadratic time.
    let new: [Bytes] = purpose == .copies ? names.filter { fields[key]?.contains($0) != true } : names
    fields[key, default: []] += new
  }

  /// SORT finds further keys by patterns.
  fileprivate func note(_ spec: CommandSpec, keyCount: Int) {
    guard ranges != nil, !spec.flags.isDisjoint(with: [.readonly, .write]) else { return }
    if keyCount == 0 || "\(spec.name)".hasPrefix("SORT") { hasUnnamedKeys = true }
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
  /// Runs within a transaction of the embedding program, and notes the keys, also those that a script uses without naming them.
  func run(_ engine: Engine, database: Int, mayWrite: Bool, watch: KeyWatch?) throws(TernError) -> Reply {
    guard let watch else { return try run(engine, database: database, mayWrite: mayWrite) }
    let (names, spec): ([[UInt8]], CommandSpec?) = keys(in: engine.table)
    for key in names { key.withUnsafeBytes { watch.note($0) } }
    if let spec { watch.note(spec, keyCount: names.count) }
    engine.scripting.onCommand = { call in
      let keys: [KeyReference] = KeyReference.find(call.command.pointee.spec, call.arguments, call.count)
      for key in keys { watch.note(call[key.index].buffer) }
      watch.note(call.command.pointee.spec, keyCount: keys.count)
    }
    defer { engine.scripting.onCommand = nil }
    return try run(engine, database: database, mayWrite: mayWrite)
  }
}

extension Writer {
  /// Whether the closure runs on copies of a Redis Cluster's keys.
  package var runsOnCopies: Bool { reader.direct.watch?.purpose == .copies }

  /// Declares that the closure only reads these fields of a key, and otherwise only adds to it. This spares a Redis Cluster the copy of a
  /// large key, and a follower the conflicts with other fields.
  package borrowing func useOnly(_ fields: [Bytes], of key: Bytes) {
    guard let watch: KeyWatch = reader.direct.watch else { return }
    watch.note(fields, of: key)
    key.withKeyspaceBytes { watch.note($0) }
  }
}
