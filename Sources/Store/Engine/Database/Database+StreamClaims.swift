/// Pending entries that move to another consumer.
extension Database {
  /// The options of XCLAIM.
  package struct StreamClaim: Sendable {
    /// Milliseconds.
    package var minIdleTime: Int64 = 0
    /// Ms since 1970; nil: now.
    package var deliveryTime: Int64?
    package var deliveryCount: UInt64?
    /// Also claims entries that are not pending.
    package var isForced = false
    /// The claim does not count as a delivery.
    package var isSilent = false
    package var lastID: StreamID?
    package init() {}
  }

  /// Claims those of `count` pending entries that have been idle long enough, and passes them to `body`. References to
  /// deleted entries are removed.
  package func claimFromStream(
    _ key: KeyView, _ name: UnsafeRawBufferPointer, by consumer: UnsafeRawBufferPointer, _ claim: StreamClaim,
    _ count: Int,
    _ id: (Int) -> StreamID, _ body: (StreamEntry) -> Void
  ) throws(CommandError) {
    guard let position = try collectionForWrite(key, .stream), position.entry.streamView.group(name) != nil else {
      throw .noGroup(key, name)
    }
    let stream = writableStream(key, at: position)
    guard let group = stream.writableGroup(name) else { throw .noGroup(key, name) }
    var recordsGroup = false
    if let lastID = claim.lastID, lastID > group.view.lastID {
      group.view.lastID = lastID
      recordsGroup = true
    }
    let time = claim.deliveryTime.map { $0 < 0 || $0 > now ? now : $0 } ?? now
    let claimant = self.claimant(key, group, consumer)
    var isKnown = claimant.isKnown
    for i in 0..<count {
      let id = id(i)
      let pending = group.view.pending(id)?.item
      guard let entry = stream.view.entry(id) else {
        if let pending {
          forget(key, group, pending)
          recordsGroup = false
        }
        continue
      }
      guard pending != nil || claim.isForced else { continue }
      if let pending, claim.minIdleTime > 0, now &- pending.deliveryTime < claim.minIdleTime { continue }
      var item = pending ?? StreamGroupView.Pending(id: id, deliveryTime: time, deliveryCount: 1, owner: 0)
      item.deliveryTime = time
      if let deliveryCount = claim.deliveryCount {
        item.deliveryCount = deliveryCount
      } else if !claim.isSilent {
        item.countDelivery()
      }
      give(key, group, item, to: consumer, claimant.slot)
      isKnown = true
      recordsGroup = false
      body(entry)
    }
    if !isKnown { recordConsumer(key, group.view, consumer) }
    guard recordsGroup else { return }
    if effects.isRecording { recordGroup(key, group.view) }
    hot.pointee.dirty &+= 1
  }

  /// The claiming consumer, which is created if necessary. If `isKnown` is false, the first logged XCLAIM creates it on
  /// replicas.
  private func claimant(_ key: KeyView, _ group: StreamGroup, _ consumer: Name) -> (slot: Int, isKnown: Bool) {
    guard let slot = group.view.consumer(consumer)?.slot else { return (addConsumer(key, group, consumer), false) }
    group.writableConsumer(slot)?.seenTime = now
    return (slot, true)
  }

  private func give(
    _ key: KeyView, _ group: StreamGroup, _ item: StreamGroupView.Pending, to consumer: Name, _ slot: Int
  ) {
    group.setPending(item.id, owner: slot, deliveryTime: item.deliveryTime, deliveryCount: item.deliveryCount)
    group.writableConsumer(slot)?.activeTime = now
    if effects.isRecording { recordClaim(key, group.view, consumer, item) }
    hot.pointee.dirty &+= 1
  }

  /// Removes a reference to a deleted entry. The logged claim has the same result elsewhere.
  private func forget(_ key: KeyView, _ group: StreamGroup, _ item: StreamGroupView.Pending) {
    if effects.isRecording, let owner = group.view.consumer(at: item.owner) {
      recordClaim(key, group.view, owner.name, item)
    }
    hot.pointee.dirty &+= 1
    _ = group.removePending(item.id)
  }

  /// Claims up to `count` pending entries from `start` on that have been idle long enough, and passes them to `body`.
  /// References to deleted entries are removed. At most ten times as many entries are checked.
  ///
  /// - Returns: where to continue (0-0 at the end), and the ids of deleted entries
  package func autoClaimFromStream(
    _ key: KeyView, _ name: UnsafeRawBufferPointer, by consumer: UnsafeRawBufferPointer, minIdleTime: Int64,
    from start: StreamID,
    count: Int, isSilent: Bool, _ body: (StreamEntry) -> Void
  ) throws(CommandError) -> (next: StreamID, forgotten: [StreamID]) {
    guard let position = try collectionForWrite(key, .stream), position.entry.streamView.group(name) != nil else {
      throw .noGroup(key, name)
    }
    let stream = writableStream(key, at: position)
    guard let group = stream.writableGroup(name) else { throw .noGroup(key, name) }
    let claimant = self.claimant(key, group, consumer)
    var isKnown = claimant.isKnown
    defer { if !isKnown { recordConsumer(key, group.view, consumer) } }
    var forgotten: [StreamID] = []
    var left = count
    var attempts = count.multipliedReportingOverflow(by: 10).overflow ? .max : count * 10
    var next: StreamID? = start
    while attempts > 0, left > 0, let from = next {
      guard let item = group.view.firstPending(from: from) else { return (.zero, forgotten) }
      attempts -= 1
      next = item.id.next
      guard let entry = stream.view.entry(item.id) else {
        forget(key, group, item)
        forgotten.append(item.id)
        left -= 1
        continue
      }
      if minIdleTime > 0, now &- item.deliveryTime < minIdleTime { continue }
      var claimed = item
      claimed.deliveryTime = now
      if !isSilent { claimed.countDelivery() }
      give(key, group, claimed, to: consumer, claimant.slot)
      isKnown = true
      body(entry)
      left -= 1
    }
    return (next.flatMap { group.view.firstPending(from: $0)?.id } ?? .zero, forgotten)
  }

  /// Claims pending entries that exist in the stream. `body` gets each one with its earlier state.
  func claimIdleFromStream(
    _ key: KeyView, _ name: Name, by consumer: Name, _ items: [StreamGroupView.Pending],
    _ body: (StreamEntry, StreamGroupView.Pending) -> Void
  ) throws(CommandError) {
    guard !items.isEmpty else { return }
    guard let position = try collectionForWrite(key, .stream), position.entry.streamView.group(name) != nil else {
      throw .noGroupToRead(key, name)
    }
    let stream = writableStream(key, at: position)
    guard let group = stream.writableGroup(name) else { throw .noGroupToRead(key, name) }
    let slot = claimant(key, group, consumer).slot
    for item in items {
      guard let entry = stream.view.entry(item.id) else { continue }
      var claimed = item
      claimed.deliveryTime = now
      claimed.countDelivery()
      give(key, group, claimed, to: consumer, slot)
      body(entry, item)
    }
  }

  /// Gives pending entries back to the group, and returns their number. They are logged as claims of
  /// `StreamRecords.releasedConsumer`.
  ///
  /// - Parameters:
  ///   - isForced: also takes entries that are not pending
  ///   - keepsDeleted: for Redis's stream. Otherwise a reference to a deleted entry is removed, as the logged claim
  ///     does elsewhere.
  ///   - deliveries: maps an entry's number of deliveries to the new one
  func releaseFromStream(
    _ key: KeyView, _ name: Name, _ ids: [StreamID], isForced: Bool, keepsDeleted: Bool, deliveries: (UInt64) -> UInt64
  ) throws(CommandError) -> Int {
    let (group, stream) = try groupForWrite(key, name)
    return StreamRecords.releasedConsumer.withUnsafeBytes { consumer in
      ids.count { id in
        let pending: StreamGroupView.Pending? = group.view.pending(id)?.item
        let exists: Bool = stream.view.entry(id) != nil
        guard pending != nil || isForced && exists else { return false }
        if let pending, !exists, !keepsDeleted {
          forget(key, group, pending)
        } else {
          let item = StreamGroupView.Pending(
            id: id, deliveryTime: 0, deliveryCount: deliveries(pending?.deliveryCount ?? 0), owner: 0)
          give(
            key, group, item, to: consumer,
            group.view.consumer(consumer)?.slot ?? group.addConsumer(consumer, seenTime: now))
        }
        return true
      }
    }
  }

  /// Logs an XCLAIM in a form that gives the same result however often it is applied.
  func recordClaim(_ key: KeyView, _ group: StreamGroupView, _ consumer: Name, _ item: StreamGroupView.Pending) {
    effects.begin(index, 14, "XCLAIM")
    effects.argument(key)
    effects.argument(group.name)
    effects.argument(consumer)
    effects.argument(0)
    effects.argument(item.id)
    effects.argument("TIME")
    effects.argument(item.deliveryTime)
    effects.argument("RETRYCOUNT")
    effects.argument(Int64(clamping: item.deliveryCount))
    effects.argument("FORCE")
    effects.argument("JUSTID")
    effects.argument("LASTID")
    effects.argument(group.lastID)
  }
}

extension StreamView {
  /// Up to `most` (0: all) pending entries of the group that have not been delivered for this number of milliseconds,
  /// the longest ones first. O(n) in the number of pending entries.
  func idlePending(of group: StreamGroupView, for minIdleTime: Int64, now: Int64, most: Int) -> [StreamGroupView
    .Pending]
  {
    let latest = now.subtractingReportingOverflow(minIdleTime)
    guard !latest.overflow else { return [] }
    var found: [StreamGroupView.Pending] = []
    func keepOldest() {
      found.sort { $0.deliveryTime != $1.deliveryTime ? $0.deliveryTime < $1.deliveryTime : $0.id < $1.id }
      if most > 0 { found.removeLast(max(0, found.count - most)) }
    }
    group.pending.forEach { item in
      guard item.deliveryTime <= latest.partialValue, entry(item.id) != nil else { return }
      found.append(item)
      if most > 0, found.count / 2 >= max(most, 64) { keepOldest() }
    }
    keepOldest()
    return found
  }
}

extension StreamGroupView.Pending {
  /// The greatest number marks an entry that XNACK FATAL has given up, and stays.
  fileprivate mutating func countDelivery() { if deliveryCount != UInt64(Int64.max) { deliveryCount &+= 1 } }
}

extension StreamGroupView {
  /// The first pending entry with this id or a greater one.
  func firstPending(from id: StreamID) -> Pending? {
    let tree = pending
    return tree.settled(tree.lowerBound { $0.id < id }).flatMap { tree.item(at: $0) }
  }
}
