#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The state of a stream, as `xinfoStream` returns it.
public struct StreamInfo: Hashable, Sendable {
  /// The number of entries in the stream.
  public var length: Int
  /// The number of blocks in which the stream's entries are stored.
  public var radixTreeKeys: Int
  /// The number of nodes in the index over the stream's blocks of entries.
  public var radixTreeNodes: Int
  /// The highest id that the stream has ever assigned to an entry.
  public var lastGeneratedID: Bytes
  /// The highest id of an entry that was removed; `0-0` if none was.
  public var maxDeletedEntryID: Bytes
  /// The number of entries that were ever added to the stream, including those that were removed since.
  public var entriesAdded: Int
  /// The lowest id in the stream; `0-0` if it is empty.
  public var recordedFirstEntryID: Bytes
  /// The stream's entries and consumer groups: a summary, or the details if `fullBlock` was passed.
  public var content: Content

  /// The entries and consumer groups of a stream, as a summary or in detail.
  public enum Content: Hashable, Sendable {
    /// The summary that is returned without `fullBlock`: the number of groups, and the first and last entries. Both
    /// entries are nil if the stream is empty.
    case summary(groupCount: Int, firstEntry: KeyspaceContent.Entry?, lastEntry: KeyspaceContent.Entry?)
    /// The details that are returned with `fullBlock`: all groups, and the requested number of entries, starting at the
    /// lowest id.
    case full(entries: [KeyspaceContent.Entry], groups: [Group])
  }

  /// The details of one consumer group of a stream.
  public struct Group: Hashable, Sendable {
    /// The group's name.
    public var name: Bytes
    /// The highest id that was delivered to the group's consumers.
    public var lastDeliveredID: Bytes
    /// The number of entries that the group has read, or nil if it is unknown.
    public var entriesRead: Int?
    /// The number of entries that have not been delivered to the group yet, or nil if it is unknown.
    public var lag: Int?
    /// The number of entries that were delivered to the group and not acknowledged.
    public var pendingCount: Int
    /// The group's unacknowledged entries in order of id, up to the number that `fullBlock` requests.
    public var pending: [Delivery]
    /// The consumers that belong to the group.
    public var consumers: [Consumer]
  }

  /// The details of one consumer in a stream's consumer group.
  public struct Consumer: Hashable, Sendable {
    /// The consumer's name.
    public var name: Bytes
    /// When the consumer last tried to read or to claim entries.
    public var seenAt: Date
    /// When the consumer last received an entry. It is nil if that never happened, or if the server does not report it.
    public var activeAt: Date?
    /// The number of entries that the consumer has received and not acknowledged.
    public var pendingCount: Int
    /// The consumer's unacknowledged entries in order of id, up to the number that `fullBlock` requests.
    public var pending: [Delivery]
  }

  /// An entry that was delivered and not acknowledged.
  public struct Delivery: Hashable, Sendable {
    /// The entry's id.
    public var id: Bytes
    /// The name of the consumer that last received the entry.
    public var consumer: Bytes
    /// When the entry was last delivered.
    public var deliveredAt: Date
    /// How many times the entry has been delivered.
    public var deliveryCount: Int
  }
}

/// The state of one consumer group of a stream, as `xinfoGroups` returns it.
public struct StreamGroupInfo: Hashable, Sendable {
  /// The group's name.
  public var name: Bytes
  /// The number of consumers in the group.
  public var consumerCount: Int
  /// The number of entries that were delivered to the group and not acknowledged.
  public var pendingCount: Int
  /// The highest id that was delivered to the group's consumers.
  public var lastDeliveredID: Bytes
  /// The number of entries that the group has read, or nil if it is unknown.
  public var entriesRead: Int?
  /// The number of entries that have not been delivered to the group yet, or nil if it is unknown.
  public var lag: Int?
}

/// The state of one consumer in a stream's consumer group, as `xinfoConsumers` returns it.
public struct StreamConsumerInfo: Hashable, Sendable {
  /// The consumer's name.
  public var name: Bytes
  /// The number of entries that the consumer has received and not acknowledged.
  public var pendingCount: Int
  /// The time since the consumer last tried to read or to claim entries, in whole milliseconds.
  public var idle: Duration
  /// The time since the consumer last received an entry. It is nil if that never happened, or if the server does not
  /// report it.
  public var inactive: Duration?
}

extension Reply {
  /// Milliseconds since 1970.
  private func asTime(_ call: StaticString) throws(TernError) -> Date {
    Date(timeIntervalSince1970: Double(try asInteger(call)) / 1000)
  }

  /// - Parameter consumer: the entry's consumer; nil if the reply names it
  private func asDelivery(of consumer: Bytes?, _ call: StaticString) throws(TernError) -> StreamInfo.Delivery {
    let parts = try exactly(consumer == nil ? 4 : 3, "a delivery", call)
    let owner: Bytes
    if let consumer { owner = consumer } else { owner = try parts[1].asBytes(call) }
    return StreamInfo.Delivery(
      id: try parts[0].asBytes(call), consumer: owner, deliveredAt: try parts[parts.count - 2].asTime(call),
      deliveryCount: try parts[parts.count - 1].asInteger(call))
  }

  private func asConsumer(_ call: StaticString) throws(TernError) -> StreamInfo.Consumer {
    let name = try field("name", call).asBytes(call)
    let active = self["active-time"]
    var activeAt: Date?
    if !active.isNull, active.integer != -1 { activeAt = try active.asTime(call) }
    return StreamInfo.Consumer(
      name: name, seenAt: try field("seen-time", call).asTime(call), activeAt: activeAt,
      pendingCount: try field("pel-count", call).asInteger(call),
      pending: try field("pending", call).list(call) { (delivery) throws(TernError) in
        try delivery.asDelivery(of: name, call)
      })
  }

  private func asGroup(_ call: StaticString) throws(TernError) -> StreamInfo.Group {
    StreamInfo.Group(
      name: try field("name", call).asBytes(call), lastDeliveredID: try field("last-delivered-id", call).asBytes(call),
      entriesRead: try self["entries-read"].asOptionalInteger(call), lag: try self["lag"].asOptionalInteger(call),
      pendingCount: try field("pel-count", call).asInteger(call),
      pending: try field("pending", call).list(call) { (delivery) throws(TernError) in
        try delivery.asDelivery(of: nil, call)
      },
      consumers: try field("consumers", call).list(call) { (consumer) throws(TernError) in try consumer.asConsumer(call)
      })
  }

  private func asOptionalStreamEntry(_ call: StaticString) throws(TernError) -> KeyspaceContent.Entry? {
    isNull ? nil : try asStreamEntry(call)
  }

  func asStreamInfo(isFull: Bool, _ call: StaticString = #function) throws(TernError) -> StreamInfo {
    let content: StreamInfo.Content
    if isFull {
      content = .full(
        entries: try field("entries", call).asStreamEntryArray(call),
        groups: try field("groups", call).list(call) { (group) throws(TernError) in try group.asGroup(call) })
    } else {
      content = .summary(
        groupCount: try field("groups", call).asInteger(call),
        firstEntry: try self["first-entry"].asOptionalStreamEntry(call),
        lastEntry: try self["last-entry"].asOptionalStreamEntry(call))
    }
    return StreamInfo(
      length: try field("length", call).asInteger(call),
      radixTreeKeys: try field("radix-tree-keys", call).asInteger(call),
      radixTreeNodes: try field("radix-tree-nodes", call).asInteger(call),
      lastGeneratedID: try field("last-generated-id", call).asBytes(call),
      maxDeletedEntryID: try field("max-deleted-entry-id", call).asBytes(call),
      entriesAdded: try field("entries-added", call).asInteger(call),
      recordedFirstEntryID: try field("recorded-first-entry-id", call).asBytes(call), content: content)
  }

  func asStreamGroups(_ call: StaticString = #function) throws(TernError) -> [StreamGroupInfo] {
    try list(call) { (group) throws(TernError) -> StreamGroupInfo in
      StreamGroupInfo(
        name: try group.field("name", call).asBytes(call),
        consumerCount: try group.field("consumers", call).asInteger(call),
        pendingCount: try group.field("pending", call).asInteger(call),
        lastDeliveredID: try group.field("last-delivered-id", call).asBytes(call),
        entriesRead: try group["entries-read"].asOptionalInteger(call), lag: try group["lag"].asOptionalInteger(call))
    }
  }

  func asStreamConsumers(_ call: StaticString = #function) throws(TernError) -> [StreamConsumerInfo] {
    try list(call) { (consumer) throws(TernError) -> StreamConsumerInfo in
      let inactive = try consumer["inactive"].asOptionalInteger(call) ?? -1
      return StreamConsumerInfo(
        name: try consumer.field("name", call).asBytes(call),
        pendingCount: try consumer.field("pending", call).asInteger(call),
        idle: .milliseconds(try consumer.field("idle", call).asInteger(call)),
        inactive: inactive < 0 ? nil : .milliseconds(inactive))
    }
  }
}
