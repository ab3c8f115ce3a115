extension KeyspaceContent.Entry {
  /// The value of the first field with that name; nil if there is none. O(n) in the fields.
  public subscript(_ name: some KeyspaceBytes) -> Bytes? {
    let name = Bytes(name)
    return fields.first { $0.name == name }?.value
  }
}

/// The entries that `xread` or `xreadgroup` found in one stream.
public struct StreamEntries: Hashable, Sendable {
  /// The stream's key.
  public var key: Bytes
  /// By id. An entry without fields was removed from the stream after it had been delivered to the consumer.
  public var entries: [KeyspaceContent.Entry]
  /// With `minIdleTime`: the earlier deliveries of each entry. Otherwise empty.
  public var deliveries: [Delivery]
  /// A stream's entries.
  public init(key: Bytes, entries: [KeyspaceContent.Entry], deliveries: [Delivery] = []) {
    self.key = key
    self.entries = entries
    self.deliveries = deliveries
  }

  /// An entry's deliveries before this one.
  public struct Delivery: Hashable, Sendable {
    /// The time since the last delivery, in whole milliseconds; zero if there was none.
    public var idle: Duration
    /// The number of deliveries; 0 for a new entry.
    public var count: Int
    /// Creates a value.
    public init(idle: Duration, count: Int) {
      self.idle = idle
      self.count = count
    }
  }
}

/// The result of `xclaim` and `xautoclaim`.
public enum ClaimedEntries: Hashable, Sendable {
  /// The entries.
  case entries([KeyspaceContent.Entry])
  /// With `justid`.
  case ids([Bytes])

  /// The entries; nil with `justid`.
  public var entries: [KeyspaceContent.Entry]? {
    switch self {
    case .entries(let entries): entries
    case .ids: nil
    }
  }

  /// The ids, in both cases. O(n) if there are entries.
  public var ids: [Bytes] {
    switch self {
    case .entries(let entries): entries.map(\.id)
    case .ids(let ids): ids
    }
  }
}

/// One step of `xautoclaim` through the pending entries.
public struct AutoClaimed: Hashable, Sendable {
  /// The start for the next call; `0-0` at the end.
  public var next: Bytes
  /// The entries that now belong to the consumer.
  public var claimed: ClaimedEntries
  /// Ids of entries that are no longer in the stream. They are no longer pending.
  public var deleted: [Bytes]
  /// Creates a step.
  public init(next: Bytes, claimed: ClaimedEntries, deleted: [Bytes]) {
    self.next = next
    self.claimed = claimed
    self.deleted = deleted
  }

  /// Whether this was the last step.
  public var isLast: Bool { next == "0-0" }
}

/// The result of `xpending`: entries that were delivered and not acknowledged.
public enum StreamPending: Hashable, Sendable {
  /// Without filters: of the whole group.
  case summary(Summary)
  /// With filters: entry by entry, by id.
  case entries([Entry])

  /// A summary of a group's pending entries.
  public struct Summary: Hashable, Sendable {
    /// The number of entries.
    public var count: Int
    /// The lowest id; nil if there is none.
    public var firstID: Bytes?
    /// The highest id; nil if there is none.
    public var lastID: Bytes?
    /// The number of entries by consumer. Consumers without pending entries are missing.
    public var countByConsumer: [Bytes: Int]
    /// Creates a summary.
    public init(count: Int, firstID: Bytes?, lastID: Bytes?, countByConsumer: [Bytes: Int]) {
      self.count = count
      self.firstID = firstID
      self.lastID = lastID
      self.countByConsumer = countByConsumer
    }
  }

  /// A pending entry.
  public struct Entry: Hashable, Sendable {
    /// The entry's id.
    public var id: Bytes
    /// The consumer that received it last.
    public var consumer: Bytes
    /// The time since the last delivery, in whole milliseconds.
    public var idle: Duration
    /// The number of deliveries.
    public var deliveryCount: Int
    /// Creates an entry.
    public init(id: Bytes, consumer: Bytes, idle: Duration, deliveryCount: Int) {
      self.id = id
      self.consumer = consumer
      self.idle = idle
      self.deliveryCount = deliveryCount
    }
  }

  /// The summary; nil with filters.
  public var summary: Summary? {
    switch self {
    case .summary(let summary): summary
    case .entries: nil
    }
  }

  /// The entries; nil without filters.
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
