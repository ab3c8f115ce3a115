/// The options of Redis 8.2 for references of consumer groups to removed entries. An entry is pending in a group until
/// it is acknowledged there.
package enum StreamReferences: Sendable {
  /// References stay and lead nowhere.
  case keep
  /// References are removed.
  case delete
  /// Removes only entries that all groups have received and acknowledged.
  case onlyAcknowledged
}

/// XDELEX, XACKDEL, and trims with regard to references. They are logged as XACK, XDEL and XTRIM.
extension Database {
  /// The result for an id, with Redis's number.
  package enum StreamRemoval: Int, Sendable {
    case notFound = -1
    case removed = 1
    case referenced = 2
  }

  /// Removes entries, and returns the result for each id.
  package func removeFromStream(
    _ key: KeyView, _ ids: [StreamID], references: StreamReferences
  ) throws(CommandError) -> [StreamRemoval] {
    guard try collectionForWrite(key, .stream) != nil else { return ids.map { _ in .notFound } }
    if case .delete = references { try dropReferences(key, to: ids) }
    return try remove(key, ids, sparesReferenced: references == .onlyAcknowledged, mustExist: true)
  }

  /// Acknowledges entries for a group, and removes those that were pending there.
  package func acknowledgeAndRemoveFromStream(
    _ key: KeyView, _ name: UnsafeRawBufferPointer, _ ids: [StreamID], references: StreamReferences
  ) throws(CommandError) -> [StreamRemoval] {
    guard let stream = try collectionForWrite(key, .stream)?.entry.streamView, let group = stream.group(name) else {
      return ids.map { _ in .notFound }
    }
    var pending: Set<StreamID> = []
    let isPending = ids.map { group.pending($0) != nil && pending.insert($0).inserted }
    let acknowledged = ids.indices.filter { isPending[$0] }.map { ids[$0] }
    _ = try acknowledgeStream(key, name, acknowledged.count) { acknowledged[$0] }
    if case .delete = references { try dropReferences(key, to: acknowledged) }
    var removals = try remove(key, acknowledged, sparesReferenced: references == .onlyAcknowledged, mustExist: false)[
      ...]
    return isPending.map { $0 ? removals.popFirst() ?? .notFound : .notFound }
  }

  private func dropReferences(_ key: KeyView, to ids: [StreamID]) throws(CommandError) {
    for name in try groupNames(key) {
      let result = name.withUnsafeBytes { name in
        Result { () throws(CommandError) in try acknowledgeStream(key, name, ids.count) { ids[$0] } }
      }
      _ = try result.get()
    }
  }

  private func groupNames(_ key: KeyView) throws(CommandError) -> [[UInt8]] {
    var names: [[UInt8]] = []
    try collectionForWrite(key, .stream)?.entry.streamView.forEachGroup { names.append(Array($0.name)) }
    return names
  }

  private func remove(
    _ key: KeyView, _ ids: [StreamID], sparesReferenced: Bool, mustExist: Bool
  ) throws(CommandError) -> [StreamRemoval] {
    guard let stream = try collectionForWrite(key, .stream)?.entry.streamView else { return ids.map { _ in .notFound } }
    var present: Set<StreamID> = []
    let removals = ids.map { id -> StreamRemoval in
      if sparesReferenced, stream.isReferenced(id) { return .referenced }
      return stream.entry(id) != nil && present.insert(id).inserted || !mustExist ? .removed : .notFound
    }
    let gone = present.sorted()
    _ = try removeFromStream(key, gone.count) { gone[$0] }
    return removals
  }

  // MARK: trims

  /// Like `trimStream`, with regard to references.
  func trimStream(_ key: KeyView, _ trim: StreamTrim, references: StreamReferences) throws(CommandError) -> UInt64 {
    switch references {
    case .keep: return try trimStream(key, trim)
    case .delete:
      let removed = try trimStream(key, trim)
      guard removed > 0, let stream = try collectionForWrite(key, .stream)?.entry.streamView else { return removed }
      // Includes references to entries that were removed earlier.
      let end = stream.firstEntry?.id
      var pending: Set<StreamID> = []
      stream.forEachGroup { group in
        group.forEachPending { id, _, _ in if end.map({ id < $0 }) ?? true { pending.insert(id) } }
      }
      try dropReferences(key, to: pending.sorted())
      return removed
    case .onlyAcknowledged:
      guard let stream = try collectionForWrite(key, .stream)?.entry.streamView else { return 0 }
      let ids = stream.acknowledged(trim)
      return UInt64(try removeFromStream(key, ids.count) { ids[$0] })
    }
  }
}

extension StreamView {
  /// Whether a group has not received or not acknowledged the entry.
  fileprivate func isReferenced(_ id: StreamID) -> Bool {
    var isReferenced = false
    forEachGroup { if $0.lastID < id || $0.pending(id) != nil { isReferenced = true } }
    return isReferenced
  }

  /// The entries that a trim removes if it skips referenced ones. Later entries are removed instead. An approximate
  /// trim visits no more entries than its limit.
  fileprivate func acknowledged(_ trim: StreamTrim) -> [StreamID] {
    var ids: [StreamID] = []
    var most = UInt64.max
    var end = StreamID.max
    switch trim.threshold {
    case .count(let kept): most = count > kept ? count - kept : 0
    case .id(let least):
      guard let last = least.previous else { return [] }
      end = last
    }
    var looks = trim.isApproximate && trim.limit > 0 ? trim.limit : .max
    var cursor = cursor(to: end)
    while looks > 0, ids.count < most, let entry = cursor.next() {
      looks -= 1
      if !isReferenced(entry.id) { ids.append(entry.id) }
    }
    return ids
  }
}
