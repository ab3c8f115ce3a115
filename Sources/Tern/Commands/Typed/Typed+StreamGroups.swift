// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The types of the options that the command `XACKDEL` takes.
public enum XACKDEL {
  /// A choice between these options of `XACKDEL`: `KEEPREF | DELREF | ACKED`.
  public struct Condition: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Removes entries, but leaves them in the pending lists of consumer groups. This is `KEEPREF` in the syntax of
    /// `XACKDEL`.
    public static let keepref = Self(word: "KEEPREF")
    /// Removes entries, and also removes them from the pending lists of all consumer groups. This is `DELREF` in the
    /// syntax of `XACKDEL`.
    public static let delref = Self(word: "DELREF")
    /// Removes only the entries that all consumer groups have read and acknowledged. This is `ACKED` in the syntax of
    /// `XACKDEL`.
    public static let acked = Self(word: "ACKED")
  }
}

/// The types of the options that the command `XGROUP CREATE` takes.
public enum XGROUPCREATE {
  /// A choice between these options of `XGROUP CREATE`: `id | $`.
  public struct IdSelector: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case id(Bytes)
      case newId
    }
    private let choice: Choice
    /// Makes the group deliver the entries after this id. This is `id` in the syntax of `XGROUP CREATE`.
    public static func id(_ value: Bytes) -> Self { Self(choice: .id(value)) }
    /// Makes the group deliver only the entries that are added from now on. This is `$` in the syntax of `XGROUP
    /// CREATE`.
    public static let newId = Self(choice: .newId)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .id(let value): request.value(value)
      case .newId: request.word("$")
      }
    }
  }
}

/// The types of the options that the command `XGROUP SETID` takes.
public enum XGROUPSETID {
  /// A choice between these options of `XGROUP SETID`: `id | $`.
  public struct IdSelector: KeyspaceRequestPart, Hashable, Sendable {
    private enum Choice: Hashable {
      case id(Bytes)
      case newId
    }
    private let choice: Choice
    /// Makes the group deliver the entries after this id. This is `id` in the syntax of `XGROUP SETID`.
    public static func id(_ value: Bytes) -> Self { Self(choice: .id(value)) }
    /// Makes the group deliver only the entries that are added from now on. This is `$` in the syntax of `XGROUP
    /// SETID`.
    public static let newId = Self(choice: .newId)

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch choice {
      case .id(let value): request.value(value)
      case .newId: request.word("$")
      }
    }
  }
}

/// The types of the options that the command `XNACK` takes.
public enum XNACK {
  /// A choice between these options of `XNACK`: `SILENT | FAIL | FATAL`.
  public struct Mode: KeyspaceRequestWord, Hashable, Sendable {
    package let word: String
    /// Reduces the delivery count of each entry by one. This is `SILENT` in the syntax of `XNACK`.
    public static let silent = Self(word: "SILENT")
    /// Leaves the delivery count of each entry unchanged. This is `FAIL` in the syntax of `XNACK`.
    public static let fail = Self(word: "FAIL")
    /// Marks each entry as failed for good, by setting its delivery count to the maximum. This is `FATAL` in the syntax
    /// of `XNACK`.
    public static let fatal = Self(word: "FATAL")
  }
}

/// The types of the options that the command `XPENDING` takes.
public enum XPENDING {
  /// Arguments that `XPENDING` takes together: `[IDLE min-idle-time] start end count [consumer]`.
  public struct Filters: KeyspaceRequestPart, Hashable, Sendable {
    /// The minimum time since an entry's last delivery, in milliseconds. This is `[IDLE min-idle-time]` in the syntax
    /// of `XPENDING`.
    public var minIdleTime: Int?
    /// The lowest id to return. This is `start` in the syntax of `XPENDING`.
    public var start: Bytes
    /// The highest id to return. This is `end` in the syntax of `XPENDING`.
    public var end: Bytes
    /// The maximum number of results to return. This is `count` in the syntax of `XPENDING`.
    public var count: Int
    /// The consumer whose pending entries are returned, or nil for all consumers. This is `[consumer]` in the syntax of
    /// `XPENDING`.
    public var consumer: Bytes?
    /// Creates the arguments `[IDLE min-idle-time] start end count [consumer]` of `XPENDING`.
    public init(
      minIdleTime: Int? = nil, start: some KeyspaceBytes, end: some KeyspaceBytes, count: Int, consumer: Bytes? = nil
    ) {
      self.minIdleTime = minIdleTime
      self.start = Bytes(start)
      self.end = Bytes(end)
      self.count = count
      self.consumer = consumer
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.part(minIdleTime, after: "IDLE").value(start).value(end).value(count).part(consumer)
    }
  }
}

/// The types of the options that the command `XREADGROUP` takes.
public enum XREADGROUP {
  /// Arguments that `XREADGROUP` takes together: `group consumer`.
  public struct GroupBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// The name of the consumer group. This is `group` in the syntax of `XREADGROUP`.
    public var group: Bytes
    /// The name of the consumer within the group. This is `consumer` in the syntax of `XREADGROUP`.
    public var consumer: Bytes
    /// Creates the arguments `group consumer` of `XREADGROUP`.
    public init(group: some KeyspaceBytes, consumer: some KeyspaceBytes) {
      self.group = Bytes(group)
      self.consumer = Bytes(consumer)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(group).value(consumer)
    }
  }

  /// Arguments that `XREADGROUP` takes together: `key … id …`.
  public struct Streams: KeyspaceRequestPart, Hashable, Sendable {
    /// The keys of the streams to read. This is `key …` in the syntax of `XREADGROUP`.
    public var keys: [Bytes]
    /// For each stream, the id after which to read. This is `id …` in the syntax of `XREADGROUP`.
    public var ids: [Bytes]
    /// Creates the arguments `key … id …` of `XREADGROUP`.
    public init(keys: [some KeyspaceBytes], ids: [some KeyspaceBytes]) {
      self.keys = keys.map { Bytes($0) }
      self.ids = ids.map { Bytes($0) }
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.values(keys).values(ids) }
  }
}

extension KeyspaceReading where Self: ~Copyable {
  /// Describes the consumers of a group.
  ///
  /// This is the command `XINFO CONSUMERS`, available since Redis 5.0.0. Complexity: O(N) in the consumers.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xinfoConsumers(_ key: some KeyspaceBytes, group: some KeyspaceBytes) throws(TernError)
    -> [StreamConsumerInfo]
  { try run(.xinfoConsumers(key, group: group)) }

  /// Describes the consumer groups of a stream.
  ///
  /// This is the command `XINFO GROUPS`, available since Redis 5.0.0. Complexity: O(N) in the groups.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xinfoGroups(_ key: some KeyspaceBytes) throws(TernError) -> [StreamGroupInfo] {
    try run(.xinfoGroups(key))
  }

  /// Lists the messages that a group has not acknowledged.
  ///
  /// This is the command `XPENDING`, available since Redis 5.0.0. Complexity: O(N) in the messages returned, or looked
  /// at with `IDLE`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xpending(_ key: some KeyspaceBytes, group: some KeyspaceBytes, filters: XPENDING.Filters? = nil)
    throws(TernError) -> StreamPending
  { try run(.xpending(key, group: group, filters: filters)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Tells a group that messages have been dealt with.
  ///
  /// This is the command `XACK`, available since Redis 5.0.0. Complexity: O(N) in the ids given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xack(_ key: some KeyspaceBytes, group: some KeyspaceBytes, ids: [some KeyspaceBytes])
    throws(TernError) -> Int
  { try run(.xack(key, group: group, ids: ids)) }

  /// Tells a group that messages have been dealt with, and removes them from the stream.
  ///
  /// This is the command `XACKDEL`, available since Redis 8.2.0. Complexity: O(log N) an id and group, N pending in the
  /// group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xackdel(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, condition: XACKDEL.Condition? = nil, ids: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] { try run(.xackdel(key, group: group, condition: condition, ids: ids)) }

  /// Gives a consumer the messages that others have left pending for long.
  ///
  /// This is the command `XAUTOCLAIM`, available since Redis 6.2.0. Complexity: O(1) for a small `COUNT`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xautoclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    start: some KeyspaceBytes, count: Int? = nil, justid: Bool = false
  ) throws(TernError) -> AutoClaimed {
    try run(
      .xautoclaim(
        key, group: group, consumer: consumer, minIdleTime: minIdleTime, start: start, count: count, justid: justid))
  }

  /// Gives pending messages to a consumer.
  ///
  /// This is the command `XCLAIM`, available since Redis 5.0.0. Complexity: O(log N) an id, N pending in the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    ids: [some KeyspaceBytes], ms: Int? = nil, unixTimeMilliseconds: Date? = nil, count: Int? = nil,
    force: Bool = false, justid: Bool = false, lastid: Bytes? = nil
  ) throws(TernError) -> ClaimedEntries {
    try run(
      .xclaim(
        key, group: group, consumer: consumer, minIdleTime: minIdleTime, ids: ids, ms: ms,
        unixTimeMilliseconds: unixTimeMilliseconds, count: count, force: force, justid: justid, lastid: lastid))
  }

  /// Makes a consumer group.
  ///
  /// This is the command `XGROUP CREATE`, available since Redis 5.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xgroupCreate(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPCREATE.IdSelector, mkstream: Bool = false,
    entriesread: Int? = nil
  ) throws(TernError) {
    try run(.xgroupCreate(key, group: group, idSelector: idSelector, mkstream: mkstream, entriesread: entriesread))
  }

  /// Adds a consumer to a group.
  ///
  /// This is the command `XGROUP CREATECONSUMER`, available since Redis 6.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xgroupCreateconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  ) throws(TernError) -> Int { try run(.xgroupCreateconsumer(key, group: group, consumer: consumer)) }

  /// Removes a consumer of a group.
  ///
  /// This is the command `XGROUP DELCONSUMER`, available since Redis 5.0.0. Complexity: O(N) in what is pending for it.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xgroupDelconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  ) throws(TernError) -> Int { try run(.xgroupDelconsumer(key, group: group, consumer: consumer)) }

  /// Removes a consumer group.
  ///
  /// This is the command `XGROUP DESTROY`, available since Redis 5.0.0. Complexity: O(N) in what is pending in the
  /// group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xgroupDestroy(_ key: some KeyspaceBytes, group: some KeyspaceBytes) throws(TernError)
    -> Int
  { try run(.xgroupDestroy(key, group: group)) }

  /// Sets which entry a group was given last.
  ///
  /// This is the command `XGROUP SETID`, available since Redis 5.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xgroupSetid(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPSETID.IdSelector, entriesread: Int? = nil
  ) throws(TernError) { try run(.xgroupSetid(key, group: group, idSelector: idSelector, entriesread: entriesread)) }

  /// Gives pending entries back to their group.
  ///
  /// This is the command `XNACK`, available since Redis 8.8.0. Complexity: O(log N) an id, N pending in the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xnack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, mode: XNACK.Mode, ids: [some KeyspaceBytes],
    count: Int? = nil, force: Bool = false
  ) throws(TernError) -> Int { try run(.xnack(key, group: group, mode: mode, ids: ids, count: count, force: force)) }

  /// Returns messages of streams to a group's consumer, and may wait for some.
  ///
  /// This is the command `XREADGROUP`, available since Redis 5.0.0. Complexity: O(N) in the entries returned; with
  /// `CLAIM` also in what is pending in the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, minIdleTime: Int? = nil, noack: Bool = false,
    streams: XREADGROUP.Streams
  ) throws(TernError) -> [StreamEntries] {
    try run(.xreadgroup(groupBlock: groupBlock, count: count, minIdleTime: minIdleTime, noack: noack, streams: streams))
  }
}

extension KeyspaceCommand {
  /// Tells a group that messages have been dealt with. This is the command `XACK`.
  public static func xack(_ key: some KeyspaceBytes, group: some KeyspaceBytes, ids: [some KeyspaceBytes]) -> Self
  where Value == Int { Self(.init("XACK").value(key).value(group).values(ids)) { try $0.asInteger() } }
  /// Tells a group that messages have been dealt with, and removes them from the stream. This is the command `XACKDEL`.
  public static func xackdel(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, condition: XACKDEL.Condition? = nil, ids: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(.init("XACKDEL").value(key).value(group).part(condition).value(ids.count, after: "IDS").values(ids)) {
      try $0.asIntegerArray()
    }
  }
  /// Gives a consumer the messages that others have left pending for long. This is the command `XAUTOCLAIM`.
  public static func xautoclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    start: some KeyspaceBytes, count: Int? = nil, justid: Bool = false
  ) -> Self where Value == AutoClaimed {
    Self(
      .init("XAUTOCLAIM").value(key).value(group).value(consumer).value(minIdleTime).value(start).part(
        count, after: "COUNT"
      ).word("JUSTID", if: justid)
    ) { try $0.asAutoClaimed(hasOnlyIDs: justid) }
  }
  /// Gives pending messages to a consumer. This is the command `XCLAIM`.
  public static func xclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    ids: [some KeyspaceBytes], ms: Int? = nil, unixTimeMilliseconds: Date? = nil, count: Int? = nil,
    force: Bool = false, justid: Bool = false, lastid: Bytes? = nil
  ) -> Self where Value == ClaimedEntries {
    Self(
      .init("XCLAIM").value(key).value(group).value(consumer).value(minIdleTime).values(ids).part(ms, after: "IDLE")
        .time(unixTimeMilliseconds, after: "TIME", inMilliseconds: true).part(count, after: "RETRYCOUNT").word(
          "FORCE", if: force
        ).word("JUSTID", if: justid).part(lastid, after: "LASTID")
    ) { try $0.asClaimedEntries(hasOnlyIDs: justid) }
  }
  /// Makes a consumer group. This is the command `XGROUP CREATE`.
  public static func xgroupCreate(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPCREATE.IdSelector, mkstream: Bool = false,
    entriesread: Int? = nil
  ) -> Self where Value == Void {
    Self(
      .init("XGROUP").word("CREATE").value(key).value(group).part(idSelector).word("MKSTREAM", if: mkstream).part(
        entriesread, after: "ENTRIESREAD")
    ) { _ in }
  }
  /// Adds a consumer to a group. This is the command `XGROUP CREATECONSUMER`.
  public static func xgroupCreateconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  ) -> Self where Value == Int {
    Self(.init("XGROUP").word("CREATECONSUMER").value(key).value(group).value(consumer)) { try $0.asInteger() }
  }
  /// Removes a consumer of a group. This is the command `XGROUP DELCONSUMER`.
  public static func xgroupDelconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  ) -> Self where Value == Int {
    Self(.init("XGROUP").word("DELCONSUMER").value(key).value(group).value(consumer)) { try $0.asInteger() }
  }
  /// Removes a consumer group. This is the command `XGROUP DESTROY`.
  public static func xgroupDestroy(_ key: some KeyspaceBytes, group: some KeyspaceBytes) -> Self where Value == Int {
    Self(.init("XGROUP").word("DESTROY").value(key).value(group)) { try $0.asInteger() }
  }
  /// Sets which entry a group was given last. This is the command `XGROUP SETID`.
  public static func xgroupSetid(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPSETID.IdSelector, entriesread: Int? = nil
  ) -> Self where Value == Void {
    Self(.init("XGROUP").word("SETID").value(key).value(group).part(idSelector).part(entriesread, after: "ENTRIESREAD"))
    { _ in }
  }
  /// Describes the consumers of a group. This is the command `XINFO CONSUMERS`.
  public static func xinfoConsumers(_ key: some KeyspaceBytes, group: some KeyspaceBytes) -> Self
  where Value == [StreamConsumerInfo] {
    Self(.init("XINFO").word("CONSUMERS").value(key).value(group)) { try $0.asStreamConsumers() }
  }
  /// Describes the consumer groups of a stream. This is the command `XINFO GROUPS`.
  public static func xinfoGroups(_ key: some KeyspaceBytes) -> Self where Value == [StreamGroupInfo] {
    Self(.init("XINFO").word("GROUPS").value(key)) { try $0.asStreamGroups() }
  }
  /// Gives pending entries back to their group. This is the command `XNACK`.
  public static func xnack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, mode: XNACK.Mode, ids: [some KeyspaceBytes],
    count: Int? = nil, force: Bool = false
  ) -> Self where Value == Int {
    Self(
      .init("XNACK").value(key).value(group).part(mode).value(ids.count, after: "IDS").values(ids).part(
        count, after: "RETRYCOUNT"
      ).word("FORCE", if: force)
    ) { try $0.asInteger() }
  }
  /// Lists the messages that a group has not acknowledged. This is the command `XPENDING`.
  public static func xpending(_ key: some KeyspaceBytes, group: some KeyspaceBytes, filters: XPENDING.Filters? = nil)
    -> Self where Value == StreamPending
  {
    Self(.init("XPENDING").value(key).value(group).part(filters)) { try $0.asStreamPending(hasFilters: filters != nil) }
  }
  /// Returns messages of streams to a group's consumer, and may wait for some. This is the command `XREADGROUP`.
  public static func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, minIdleTime: Int? = nil, noack: Bool = false,
    streams: XREADGROUP.Streams
  ) -> Self where Value == [StreamEntries] {
    Self(
      .init("XREADGROUP").part(groupBlock, after: "GROUP").part(count, after: "COUNT").part(minIdleTime, after: "CLAIM")
        .word("NOACK", if: noack).part(streams, after: "STREAMS")
    ) { try $0.asStreams() }
  }
}
