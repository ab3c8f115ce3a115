internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernSharding

/// What each key of the target should hold. Most have the value of the node's key with the same name. Records have
/// other names and index entries there (`RecordPlacement`), and some keys only exist there.
///
/// The ledger, the sweep and the audit all work with the target's names, and ask here.
struct TargetKeys {
  enum Role {
    case plain
    /// The node's name of a record that belongs into a bucket.
    case source(RecordPlacement)
    /// A record in a bucket; only the key and the bucket are filled in.
    case record(PlacedRecord)
    case claim(RecordPlacement, index: Int?, values: [UInt8])
    case index(RecordPlacement, bucket: Int)
    /// A layout, or the note of unindexed records.
    case note([UInt8])
    /// The mirror's other keys on either side, clients' revoked tokens, and the node's receipts and catalog. With the
    /// catalog, a target that runs Tern would refuse the records, as it lacks their types.
    case ignored
  }

  /// The contents of a key that are derived from an entry of the node.
  enum Wanted {
    /// nil: the key does not exist.
    case value(Entry?)
    case text([UInt8]?)
    /// Without an entry, the record does not exist in this bucket.
    case record(PlacedRecord, Entry?)
  }

  private(set) var placements: [RecordPlacement] = []

  init() {}

  /// For the collections that the node has declared.
  init(_ engine: Engine, isRedisCluster: Bool) {
    for case let set as IndexSet in engine.derived.followers
    where !placements.contains(where: { $0.layout.name == set.layout.name }) {
      if let schema: any PlacedSchema = set.schema as? any PlacedSchema {
        placements.append(RecordPlacement(schema, isRedisCluster: isRedisCluster))
      }
    }
    // A key that fits two prefixes belongs to the longer one.
    placements.sort { ($0.layout.prefix.count, $0.layout.name) > ($1.layout.prefix.count, $1.layout.name) }
  }

  /// Changes if records would be stored differently. Empty without collections.
  var signature: String {
    let text: [UInt8] = placements.flatMap { $0.layoutKey + $0.layoutText.utf8 + $0.schema.clusterLayout.version }
    return text.isEmpty ? "" : String(text.withUnsafeBytes { XXH3.hash($0) }, radix: 16)
  }

  func role(of key: MirrorKey) -> Role {
    if key.name.starts(with: OwnKey.receiptPrefix) { return .ignored }
    guard key.database == 0 else { return .plain }
    if key.name == OwnKey.catalogKey { return .ignored }
    if key.name == Checkpoint.key || key.name == NodeCore.relocationKey || key.name == Relocation.recordKey {
      return .ignored
    }
    guard !placements.isEmpty else { return .plain }
    let tagged: (bucket: Int, rest: ArraySlice<UInt8>)? = Bucket.split(key.name)
    for placement in placements {
      if let role: Role = Self.role(of: key.name, tagged, in: placement) { return role }
    }
    return .plain
  }

  private static func role(
    of name: [UInt8], _ tagged: (bucket: Int, rest: ArraySlice<UInt8>)?, in placement: RecordPlacement
  ) -> Role? {
    if placement.id(of: name) != nil {
      return placement.isSpread ? .source(placement) : .record(PlacedRecord(name, in: 0, placement))
    }
    guard let (bucket, rest) = placement.isSpread ? tagged : nil else {
      guard name.starts(with: "tern:".utf8) else { return nil }
      if name == placement.layoutKey { return .note(Array(placement.layoutText.utf8)) }
      if name == placement.unindexedKey { return .note(Array("1".utf8)) }
      return !placement.isSpread && name == placement.indexKey(0) ? .index(placement, bucket: 0) : nil
    }
    if rest.starts(with: placement.layout.prefix), placement.id(of: Array(rest)) != nil {
      return .record(PlacedRecord(Array(rest), in: bucket, placement))
    }
    guard rest.starts(with: "tern:".utf8) else { return nil }
    if let (index, values) = placement.claim(named: rest) { return .claim(placement, index: index, values: values) }
    let index: [UInt8] = placement.indexKey(bucket)
    if name == index { return .index(placement, bucket: bucket) }
    return name.count == index.count + 1 + ClaimToken.length && name.starts(with: index + ":".utf8) ? .ignored : nil
  }

  /// Claims are looked up in the node's indexes.
  func areIndexesBuilt(in core: NodeCore) -> Bool {
    placements.allSatisfy { Self.view(of: $0, in: core)?.progress == nil }
  }

  private static func view(of placement: RecordPlacement, in core: NodeCore) -> IndexView? {
    IndexView(core.engine) { $0.schema === placement.schema }
  }

  /// The node's entry that decides about a key.
  func entry(for key: MirrorKey, _ role: Role, in core: NodeCore) -> Entry? {
    switch role {
    case .plain, .source: key.entry(in: core)
    case .record(let record): MirrorKey(record.key).entry(in: core)
    case .claim(let placement, let index?, let values):
      Self.view(of: placement, in: core)?.holder(of: values, inIndex: index)
    case .claim(let placement, nil, let id): MirrorKey(id.withUnsafeBytes(placement.layout.key)).entry(in: core)
    case .index, .note, .ignored: nil
    }
  }

  /// The record in an entry of the node; nil if it is something else, or stays in the slot of its own hash tag. Decodes
  /// the value, so a snapshot should hold the entry instead of the lock.
  static func record(in entry: Entry?, _ placement: RecordPlacement) -> PlacedRecord? {
    guard let entry, entry.type == .string, case let key = Array(entry.keyBytes), placement.isIndexed(key) else {
      return nil
    }
    let record: PlacedRecord = entry.withStringBytes { placement.place(key, $0) }
    return record.error?.isForeign == true ? nil : record
  }

  /// nil for a key that the mirror leaves alone.
  func wanted(at key: MirrorKey, _ role: Role, _ entry: Entry?) -> Wanted? {
    switch role {
    case .plain: return .value(entry)
    case .source(let placement): return .value(Self.record(in: entry, placement) == nil ? entry : nil)
    case .record(let named):
      guard let record: PlacedRecord = Self.record(in: entry, named.placement), record.bucket == named.bucket else {
        return entry != nil && !named.placement.isSpread ? .value(entry) : .record(named, nil)
      }
      return .record(record, entry)
    case .claim(let placement, _, _):
      guard let record: PlacedRecord = Self.record(in: entry, placement),
        record.claims.contains(where: { $0.key == key.name })
      else {
        return .text(nil)
      }
      return .text(ClaimToken(bucket: record.bucket).bytes)
    case .note(let text): return .text(text)
    case .index, .ignored: return nil
    }
  }

  /// The keys of the target that a record's `source` stands for.
  static func derived(from key: MirrorKey, _ entry: Entry?, _ placement: RecordPlacement) -> [MirrorKey] {
    guard placement.isIndexed(key.name) else { return entry == nil ? [] : [MirrorKey(placement.unindexedKey)] }
    let record: PlacedRecord? = record(in: entry, placement)
    let home: PlacedRecord = PlacedRecord(key.name, in: placement.home(of: key.name), placement)
    var names: [[UInt8]] = [(record ?? home).storedKey] + (record?.claims.map(\.key) ?? [])
    // The record may have been in another bucket, which only this claim knows.
    if placement.isPartitioned { names += [home.storedKey, placement.idClaim(key.name).key] }
    var known: Set<[UInt8]> = []
    return names.filter { known.insert($0).inserted }.map { MirrorKey($0) }
  }

  /// Where the value of a key of the node is in the target.
  func location(of key: MirrorKey, _ entry: Entry) -> MirrorKey {
    guard case .source(let placement) = role(of: key), let record: PlacedRecord = Self.record(in: entry, placement)
    else { return key }
    return MirrorKey(record.storedKey)
  }

  /// The keys that the target's reply to a copy shows to be outdated: the claims that a record has given up, and the
  /// record that the claim of an id led to.
  func outdated(after reply: RESPValue, to key: MirrorKey) -> [MirrorKey] {
    switch role(of: key) {
    case .record:
      return (reply.elements?.dropFirst(2).first?.elements ?? []).compactMap(\.bytes).map {
        MirrorKey($0.dropLast(ClaimToken.length))
      }
    case .claim(let placement, nil, let id):
      guard let bucket: Int = reply.bytes.flatMap({ ClaimToken($0).bucket }) else { return [] }
      return [MirrorKey(placement.tag(bucket) + id.withUnsafeBytes(placement.layout.key))]
    default: return []
    }
  }
}

extension TargetKeys.Wanted {
  var exists: Bool {
    switch self {
    case .value(let entry), .record(_, let entry): entry != nil
    case .text(let text): text != nil
    }
  }
}

extension MirrorContext {
  /// Calls `body` with what each key should hold at one moment, without the lock. Returns false, and does not, while
  /// indexes are being built.
  func withWanted(_ keys: [MirrorKey], _ body: (_ position: Int, TargetKeys.Role, Entry?, TargetKeys.Wanted?) -> Void)
    -> Bool
  {
    let roles: [TargetKeys.Role] = keys.map(targetKeys.role)
    let found: (snapshot: Snapshot, entries: [Entry?])? = withCore { core in
      guard targetKeys.areIndexesBuilt(in: core) else { return nil }
      return (core.engine.takeSnapshot(), zip(keys, roles).map { targetKeys.entry(for: $0, $1, in: core) })
    }
    guard let (snapshot, entries) = found else { return false }
    defer { withCore { $0.engine.release(snapshot) } }
    for i in keys.indices { body(i, roles[i], entries[i], targetKeys.wanted(at: keys[i], roles[i], entries[i])) }
    return true
  }
}

extension MirrorKey {
  /// The key's entry in the node, even if its time is over.
  func entry(in core: NodeCore) -> Entry? {
    guard database < core.engine.databaseCount else { return nil }
    let database: Database = core.engine.database(database)
    return name.withUnsafeBytes { database.peek(database.key($0)) }
  }
}
