extension KeyspaceContent.Entry {
  /// The value of the entry's first field called `name`, or nil if there is none. O(n) in the number of fields.
  public subscript(_ name: some KeyspaceBytes) -> Bytes? {
    let name = Bytes(name)
    return fields.first { $0.name == name }?.value
  }
}

/// The entries that `xread` or `xreadgroup` found in one stream.
public struct StreamEntries: Hashable, Sendable {
  /// The stream's key.
  public var key: Bytes
  /// The entries, in order of id. An entry without fields was removed from the stream after it had been delivered to
  /// the consumer.
  public var entries: [KeyspaceContent.Entry]
  /// The earlier deliveries of each entry, in the order of `entries`. The array is empty unless `minIdleTime` was
  /// passed.
  public var deliveries: [Delivery]
  /// Creates a result from a stream's key, its entries and their earlier deliveries.
  public init(key: Bytes, entries: [KeyspaceContent.Entry], deliveries: [Delivery] = []) {
    self.key = key
    self.entries = entries
    self.deliveries = deliveries
  }

  /// How often, and how long ago, an entry was delivered before the current read.
  public struct Delivery: Hashable, Sendable {
    /// The time since the entry's previous delivery, in whole milliseconds, or zero if there was none.
    public var idle: Duration
    /// How many times the entry was delivered before. It is 0 for a new entry.
    public var count: Int
    /// Creates a record of earlier deliveries from their number and the time since the last one.
    public init(idle: Duration, count: Int) {
      self.idle = idle
      self.count = count
    }
  }
}

/// The stream entries that `xclaim` or `xautoclaim` transferred to a consumer, or only their ids.
public enum ClaimedEntries: Hashable, Sendable {
  /// The claimed entries with their fields, as they are returned without `justid`.
  case entries([KeyspaceContent.Entry])
  /// Only the ids of the claimed entries, as they are returned with `justid`.
  case ids([Bytes])

  /// The claimed entries with their fields, or nil if `justid` was set.
  public var entries: [KeyspaceContent.Entry]? {
    switch self {
    case .entries(let entries): entries
    case .ids: nil
    }
  }

  /// The ids of the claimed entries, whether or not `justid` was set. O(n) if it was not.
  public var ids: [Bytes] {
    switch self {
    case .entries(let entries): entries.map(\.id)
    case .ids(let ids): ids
    }
  }
}

/// The result of one call of `xautoclaim`, which scans a group's pending entries in steps.
public struct AutoClaimed: Hashable, Sendable {
  /// The id to pass as the start of the next call, or `0-0` if the scan is complete.
  public var next: Bytes
  /// The entries that now belong to the consumer.
  public var claimed: ClaimedEntries
  /// The ids of pending entries that were no longer in the stream. The call has removed them from the pending entries.
  public var deleted: [Bytes]
  /// Creates the result of one step from the next start, the claimed entries and the ids of deleted entries.
  public init(next: Bytes, claimed: ClaimedEntries, deleted: [Bytes]) {
    self.next = next
    self.claimed = claimed
    self.deleted = deleted
  }

  /// Whether the scan of the pending entries is complete.
  public var isLast: Bool { next == "0-0" }
}

/// The result of `xpending`: entries that were delivered and not acknowledged.
public enum StreamPending: Hashable, Sendable {
  /// A summary for the whole group, which `xpending` returns without filters.
  case summary(Summary)
  /// The individual pending entries in order of id, which `xpending` returns with filters.
  case entries([Entry])

  /// A summary of a group's pending entries.
  public struct Summary: Hashable, Sendable {
    /// The number of pending entries in the group.
    public var count: Int
    /// The lowest id of a pending entry, or nil if no entry is pending.
    public var firstID: Bytes?
    /// The highest id of a pending entry, or nil if no entry is pending.
    public var lastID: Bytes?
    /// The number of pending entries for each consumer. Consumers without pending entries are omitted.
    public var countByConsumer: [Bytes: Int]
    /// Creates a summary of a group's pending entries.
    public init(count: Int, firstID: Bytes?, lastID: Bytes?, countByConsumer: [Bytes: Int]) {
      self.count = count
      self.firstID = firstID
      self.lastID = lastID
      self.countByConsumer = countByConsumer
    }
  }

  /// A stream entry that was delivered to a consumer and not acknowledged.
  public struct Entry: Hashable, Sendable {
    /// The entry's id.
    public var id: Bytes
    /// The name of the consumer that last received the entry.
    public var consumer: Bytes
    /// The time since the entry was last delivered, in whole milliseconds.
    public var idle: Duration
    /// How many times the entry has been delivered.
    public var deliveryCount: Int
    /// Creates the description of a pending entry.
    public init(id: Bytes, consumer: Bytes, idle: Duration, deliveryCount: Int) {
      self.id = id
      self.consumer = consumer
      self.idle = idle
      self.deliveryCount = deliveryCount
    }
  }

  /// The summary of the group's pending entries, or nil if `xpending` was called with filters.
  public var summary: Summary? {
    switch self {
    case .summary(let summary): summary
    case .entries: nil
    }
  }

  /// The individual pending entries, or nil if `xpending` was called without filters.
  public var entries: [Entry]? {
    switch self {
    case .summary: nil
    case .entries(let entries): entries
    }
  }
}

extension Reply {
  func asStreamEntry(_ call: StaticString = #function) throws(TernError) -> KeyspaceContent.Entry {
    let parts = try exactly(2, "an entry's id and its fields", call)
    return KeyspaceContent.Entry(id: try parts[0].asBytes(call), fields: try parts[1].asFields(call))
  }

  func asStreamEntryArray(_ call: StaticString = #function) throws(TernError) -> [KeyspaceContent.Entry] {
    try list(call) { (entry) throws(TernError) in try entry.asStreamEntry(call) }
  }

  func asStreams(_ call: StaticString = #function) throws(TernError) -> [StreamEntries] {
    try pairs("a stream's key and its entries", call) { (key, entries) throws(TernError) in
      var stream = StreamEntries(key: try key.asBytes(call), entries: [])
      for entry in try entries.asArray(call) {
        // Claimed entries also have a time and a count.
        guard case .array(let parts) = entry, parts.count == 4 else {
          stream.entries.append(try entry.asStreamEntry(call))
          continue
        }
        stream.entries.append(try Reply.array(Array(parts.prefix(2))).asStreamEntry(call))
        stream.deliveries.append(
          StreamEntries.Delivery(idle: .milliseconds(try parts[2].asInteger(call)), count: try parts[3].asInteger(call))
        )
      }
      return stream
    }
  }

  func asClaimedEntries(hasOnlyIDs: Bool, _ call: StaticString = #function) throws(TernError) -> ClaimedEntries {
    if hasOnlyIDs { return .ids(try asBytesArray(call)) }
    return .entries(try asStreamEntryArray(call))
  }

  func asAutoClaimed(hasOnlyIDs: Bool, _ call: StaticString = #function) throws(TernError) -> AutoClaimed {
    let parts = try exactly(3, "an id, what was claimed and what is gone", call)
    return AutoClaimed(
      next: try parts[0].asBytes(call), claimed: try parts[1].asClaimedEntries(hasOnlyIDs: hasOnlyIDs, call),
      deleted: try parts[2].asBytesArray(call))
  }

  func asStreamPending(hasFilters: Bool, _ call: StaticString = #function) throws(TernError) -> StreamPending {
    if hasFilters {
      let entries = try list(call) { (entry) throws(TernError) -> StreamPending.Entry in
        let parts = try entry.exactly(4, "an id, a consumer, a time and a count", call)
        return StreamPending.Entry(
          id: try parts[0].asBytes(call), consumer: try parts[1].asBytes(call),
          idle: .milliseconds(try parts[2].asInteger(call)),
          deliveryCount: try parts[3].asInteger(call))
      }
      return .entries(entries)
    }
    let parts = try exactly(4, "a count, two ids and the consumers", call)
    return .summary(
      StreamPending.Summary(
        count: try parts[0].asInteger(call), firstID: try parts[1].asOptionalBytes(call),
        lastID: try parts[2].asOptionalBytes(call),
        countByConsumer: try parts[3].asCounts(call)))
  }
}
