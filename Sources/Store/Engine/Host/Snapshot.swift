/// A consistent, immutable view of all databases, which takes O(1) to create. Any thread can read it while writes
/// continue.
///
/// `release` must be called once, under the node's lock. Memory that only the snapshot needed is then freed in steps.
package struct Snapshot: @unchecked Sendable {
  let number: UInt64
  /// By database index.
  package let databases: [KeyTree]
  /// The end of the log at that time. The snapshot contains exactly the changes before it.
  package let logOffset: Int64
  /// Milliseconds since 1970.
  package let time: Int64
  let hash: ByteHash
  /// nil without followers, which saves counting references.
  fileprivate let followed: DerivedData.State?

  package var derived: DerivedData.State { followed ?? DerivedData.State() }

  package func reader(of database: Int) -> KeyReader { KeyReader(tree: databases[database], hash: hash, now: time) }

  /// The same snapshot, in which no key counts as expired that was alive at `limit`.
  package func withTime(atMost limit: Int64) -> Snapshot {
    Snapshot(
      number: number, databases: databases, logOffset: logOffset, time: min(time, limit), hash: hash,
      followed: followed)
  }

  package var keyCount: Int { databases.reduce(0) { $0 + $1.count } }
  package var holdsFieldExpiries: Bool { databases.contains { $0.timedHashCount > 0 } }

  /// The reply to KEYS. Any thread may call it.
  package func writeKeys(matching pattern: [UInt8], in database: Int, to reply: ReplyBuffer) {
    var found: [Entry] = []
    let matchesAll = pattern == [UInt8(ascii: "*")]
    databases[database].forEach { entry in
      guard !entry.isExpired(at: time), matchesAll || Glob.matches(pattern, entry.keyBytes) else { return }
      if pattern.withUnsafeBytes({ OwnKey.isListed(entry.keyBytes, by: $0) }) { found.append(entry) }
    }
    reply.array(found.count)
    for entry in found { reply.bulk(entry.keyBytes) }
  }
}

/// The string value of an entry in a snapshot.
package enum StringView {
  case bytes(UnsafeRawBufferPointer)
  case integer(Int64)
}

extension Entry: Equatable {
  package static func == (a: Entry, b: Entry) -> Bool { a.block == b.block }

  /// The value, if it is a string.
  @inline(__always)
  package var string: StringView? {
    if isPlainInline { return .bytes(UnsafeRawBufferPointer(start: valueArea, count: valueAreaCount)) }
    guard type == .string else { return nil }
    switch KeyTable.string(self) {
    case .bytes(let bytes): return .bytes(bytes)
    case .integer(let value): return .integer(value)
    }
  }
}

extension Engine {
  package func takeSnapshot() -> Snapshot {
    let trees = tables.map(\.tree)
    return Snapshot(
      number: heap.takeSnapshot(), databases: trees, logOffset: log.endOffset, time: dataTime, hash: byteHash,
      followed: derived.followers.isEmpty ? nil : derived.state)
  }

  package func release(_ snapshot: Snapshot) { heap.dropSnapshot(snapshot.number) }

  /// Call this at each tick, between commands. Once in two billion snapshots, it takes the steps of
  /// `Heap+Renewal.swift`: enough for a billion blocks in an hour and a half.
  package func renewEpochsIfNeeded() {
    if heap.needsRenewal, !hot.pointee.keepsNotices, !reclaimer.isRewinding { heap.renewEpochs(steps: 20_000) }
  }

  /// nil while reads are refused, and with an LFU policy, under which each read changes a counter.
  package var sharedKeyspace: SharedKeyspace? {
    guard gates.isDisjoint(with: .hostReads), hot.pointee.accessMode == .clock else { return nil }
    return SharedKeyspace(table: tables[0], hot: hot)
  }
}
