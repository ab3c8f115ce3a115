/// Builds a stream from a file or from DUMP: first the nodes, then the counters, then the groups. A function returns
/// false if its input is invalid; then discard the builder.
package struct StreamBuilder {
  private let heap: Heap
  private let stream: Stream
  private var group: StreamGroup?
  private var consumer: Int?
  /// Group names did not arrive in order, so the table is sorted at the end.
  private var groupsAreUnsorted = false
  private var consumersAreUnsorted = false

  /// Keeps a stream's nodes as they are; the limits apply to later entries.
  init(heap: Heap, hash: ByteHash, limits: EncodingLimits) {
    self.heap = heap
    stream = Stream.create(heap)
  }

  /// A node: its master id and its listpack's bytes. Nodes come in ascending order.
  package mutating func appendNode(_ master: StreamID, _ listpack: UnsafeRawBufferPointer) -> Bool {
    guard Listpack.isValid(listpack), let base = listpack.baseAddress, let live = StreamNode.validated(Listpack(base))
    else { return false }
    if let newest = stream.view.newest, newest.master >= master { return false }
    stream.view.radixNodes &+= stream.view.radixNodes(of: master)
    if let newest = stream.view.newest {
      var older = stream.older
      older.append(newest)
      stream.older = older
    }
    stream.view.count &+= live
    stream.view.newest = StreamView.NodeItem(master: master, block: ListpackBlock.create(heap, copying: listpack).block)
    return true
  }

  /// The counters. A file of Redis before 7.0 has the first two only: nil for the others finds them as Redis does.
  /// Called once, when all nodes are there, before the first group.
  package mutating func setCounters(
    count: UInt64, lastID: StreamID, firstID: StreamID? = nil, maxDeletedID: StreamID? = nil,
    entriesAdded: UInt64? = nil
  ) -> Bool {
    guard stream.view.count == count, stream.view.lastEntry.map({ $0.id <= lastID }) ?? true else { return false }
    stream.view.lastID = lastID
    stream.view.firstID = firstID ?? stream.view.firstEntry?.id ?? .zero
    stream.view.maxDeletedID = maxDeletedID ?? .zero
    stream.view.entriesAdded = entriesAdded ?? count
    return true
  }

  /// Begins a group. `finish` reports a duplicate name at the latest. `entriesRead`: -1 if unknown; nil in a file of
  /// Redis before 7.0, which does not store it.
  package mutating func beginGroup(_ name: UnsafeRawBufferPointer, lastID: StreamID, entriesRead: Int64?) -> Bool {
    guard sortConsumers() else { return false }
    consumer = nil
    let read = entriesRead ?? stream.view.distance(to: lastID) ?? -1
    let order = stream.view.groups?.orderOfLast(to: name) ?? -1
    guard order != 0 else { return false }
    if order > 0 { groupsAreUnsorted = true }
    group = stream.appendGroup(name, lastID: lastID, entriesRead: read)
    return true
  }

  /// Puts the consumers of the group in the order of their names, in which files of Redis have them. False: two have
  /// the same name.
  private mutating func sortConsumers() -> Bool {
    guard consumersAreUnsorted else { return true }
    consumersAreUnsorted = false
    return group?.view.consumers?.sort() ?? true
  }

  /// Adds an entry that is pending in the group. All entries of a group precede its consumers, which then claim theirs.
  package mutating func appendPending(_ id: StreamID, deliveryTime: Int64, deliveryCount: UInt64) -> Bool {
    guard let group, group.view.consumers == nil else { return false }
    var tree = group.pending
    let item = StreamGroupView.Pending(id: id, deliveryTime: deliveryTime, deliveryCount: deliveryCount, owner: .max)
    if let last = tree.last, let greatest = tree.item(at: last), greatest.id >= id {
      let position = tree.lowerBound { $0.id < id }
      if let settled = tree.settled(position), tree.item(at: settled)?.id == id { return false }
      tree.insert(item, at: position)
    } else {
      tree.append(item)
    }
    group.pending = tree
    return true
  }

  /// Begins a consumer of the group. `finish` reports a duplicate name at the latest. `activeTime`: -1 if it has
  /// received nothing yet; nil in a file of Redis before 7.2, which does not store it.
  package mutating func beginConsumer(_ name: UnsafeRawBufferPointer, seenTime: Int64, activeTime: Int64?) -> Bool {
    guard let group else { return false }
    let order = group.view.consumers?.orderOfLast(to: name) ?? -1
    guard order != 0 else { return false }
    if order > 0 { consumersAreUnsorted = true }
    consumer = group.appendConsumer(name, seenTime: seenTime, activeTime: activeTime ?? seenTime)
    return true
  }

  /// An id that is pending for the consumer: one of the group's that no other consumer has.
  package mutating func appendConsumerPending(_ id: StreamID) -> Bool {
    guard let group, let consumer, let (_, item) = group.view.pending(id), item.owner == .max else { return false }
    group.setPending(id, owner: consumer, deliveryTime: item.deliveryTime, deliveryCount: item.deliveryCount)
    return true
  }

  /// Returns the stream; nil, after discarding the builder, if a pending entry has no consumer, or a name is
  /// duplicated. The stream may be empty.
  package mutating func finish() -> CollectionValue? {
    var isWhole = sortConsumers()
    if groupsAreUnsorted, stream.view.groups?.sort() == false { isWhole = false }
    stream.view.forEachGroup { group in
      group.pending.forEach { if $0.owner == .max { isWhole = false } }
    }
    guard isWhole else {
      discard()
      return nil
    }
    return CollectionValue(.stream, .tree, stream.root)
  }

  package func discard() { heap.discardCollection(.stream, .tree, stream.root) }
}
