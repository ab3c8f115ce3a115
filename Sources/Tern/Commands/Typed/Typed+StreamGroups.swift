// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// Options of `XACKDEL`.
public enum XACKDEL {
  /// One of `KEEPREF | DELREF | ACKED`.
  public enum Condition: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `KEEPREF`
    case keepref = "KEEPREF"
    /// `DELREF`
    case delref = "DELREF"
    /// `ACKED`
    case acked = "ACKED"
  }
}

/// Options of `XGROUP CREATE`.
public enum XGROUPCREATE {
  /// One of `id | $`.
  public enum IdSelector: KeyspaceRequestPart, Hashable, Sendable {
    /// `id`
    case id(Bytes)
    /// `$`
    case newId

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .id(let value): request.value(value)
      case .newId: request.word("$")
      }
    }
  }
}

/// Options of `XGROUP SETID`.
public enum XGROUPSETID {
  /// One of `id | $`.
  public enum IdSelector: KeyspaceRequestPart, Hashable, Sendable {
    /// `id`
    case id(Bytes)
    /// `$`
    case newId

    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      switch self {
      case .id(let value): request.value(value)
      case .newId: request.word("$")
      }
    }
  }
}

/// Options of `XNACK`.
public enum XNACK {
  /// One of `SILENT | FAIL | FATAL`.
  public enum Mode: String, KeyspaceRequestWord, Hashable, Sendable {
    /// `SILENT`
    case silent = "SILENT"
    /// `FAIL`
    case fail = "FAIL"
    /// `FATAL`
    case fatal = "FATAL"
  }
}

/// Options of `XPENDING`.
public enum XPENDING {
  /// `[IDLE min-idle-time] start end count [consumer]`
  public struct Filters: KeyspaceRequestPart, Hashable, Sendable {
    /// `[IDLE min-idle-time]`
    public var minIdleTime: Int?
    /// `start`
    public var start: Bytes
    /// `end`
    public var end: Bytes
    /// `count`
    public var count: Int
    /// `[consumer]`
    public var consumer: Bytes?
    /// `[IDLE min-idle-time] start end count [consumer]`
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

/// Options of `XREADGROUP`.
public enum XREADGROUP {
  /// `group consumer`
  public struct GroupBlock: KeyspaceRequestPart, Hashable, Sendable {
    /// `group`
    public var group: Bytes
    /// `consumer`
    public var consumer: Bytes
    /// `group consumer`
    public init(group: some KeyspaceBytes, consumer: some KeyspaceBytes) {
      self.group = Bytes(group)
      self.consumer = Bytes(consumer)
    }
    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
      request.value(group).value(consumer)
    }
  }

  /// `key … id …`
  public struct Streams: KeyspaceRequestPart, Hashable, Sendable {
    /// `key …`
    public var keys: [Bytes]
    /// `id …`
    public var ids: [Bytes]
    /// `key … id …`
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
  /// `XINFO CONSUMERS`, since Redis 5.0.0. Complexity: O(N) in the consumers.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xinfoConsumers(_ key: some KeyspaceBytes, group: some KeyspaceBytes) throws(TernError)
    -> [StreamConsumerInfo]
  {
    try run(.xinfoConsumers(key, group: group))
  }

  /// Describes the consumer groups of a stream.
  ///
  /// `XINFO GROUPS`, since Redis 5.0.0. Complexity: O(N) in the groups.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xinfoGroups(_ key: some KeyspaceBytes) throws(TernError) -> [StreamGroupInfo] {
    try run(.xinfoGroups(key))
  }

  /// Lists the messages that a group has not acknowledged.
  ///
  /// `XPENDING`, since Redis 5.0.0. Complexity: O(N) in the messages returned, or looked at with `IDLE`.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xpending(_ key: some KeyspaceBytes, group: some KeyspaceBytes, filters: XPENDING.Filters? = nil)
    throws(TernError)
    -> StreamPending
  { try run(.xpending(key, group: group, filters: filters)) }
}

extension KeyspaceWriting where Self: ~Copyable {
  /// Tells a group that messages have been dealt with.
  ///
  /// `XACK`, since Redis 5.0.0. Complexity: O(N) in the ids given.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xack(_ key: some KeyspaceBytes, group: some KeyspaceBytes, ids: [some KeyspaceBytes])
    throws(TernError)
    -> Int
  { try run(.xack(key, group: group, ids: ids)) }

  /// Tells a group that messages have been dealt with, and removes them from the stream.
  ///
  /// `XACKDEL`, since Redis 8.2.0. Complexity: O(log N) an id and group, N pending in the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xackdel(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, condition: XACKDEL.Condition? = nil, ids: [some KeyspaceBytes]
  ) throws(TernError) -> [Int] { try run(.xackdel(key, group: group, condition: condition, ids: ids)) }

  /// Gives a consumer the messages that others have left pending for long.
  ///
  /// `XAUTOCLAIM`, since Redis 6.2.0. Complexity: O(1) for a small `COUNT`.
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
  /// `XCLAIM`, since Redis 5.0.0. Complexity: O(log N) an id, N pending in the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    ids: [some KeyspaceBytes], ms: Int? = nil, unixTimeMilliseconds: Date? = nil, count: Int? = nil,
    force: Bool = false,
    justid: Bool = false, lastid: Bytes? = nil
  ) throws(TernError) -> ClaimedEntries {
    try run(
      .xclaim(
        key, group: group, consumer: consumer, minIdleTime: minIdleTime, ids: ids, ms: ms,
        unixTimeMilliseconds: unixTimeMilliseconds,
        count: count, force: force, justid: justid, lastid: lastid))
  }

  /// Makes a consumer group.
  ///
  /// `XGROUP CREATE`, since Redis 5.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xgroupCreate(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPCREATE.IdSelector, mkstream: Bool = false,
    entriesread: Int? = nil
  ) throws(TernError) {
    try run(.xgroupCreate(key, group: group, idSelector: idSelector, mkstream: mkstream, entriesread: entriesread))
  }

  /// Adds a consumer to a group.
  ///
  /// `XGROUP CREATECONSUMER`, since Redis 6.2.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xgroupCreateconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  )
    throws(TernError) -> Int
  { try run(.xgroupCreateconsumer(key, group: group, consumer: consumer)) }

  /// Removes a consumer of a group.
  ///
  /// `XGROUP DELCONSUMER`, since Redis 5.0.0. Complexity: O(N) in what is pending for it.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xgroupDelconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  )
    throws(TernError) -> Int
  { try run(.xgroupDelconsumer(key, group: group, consumer: consumer)) }

  /// Removes a consumer group.
  ///
  /// `XGROUP DESTROY`, since Redis 5.0.0. Complexity: O(N) in what is pending in the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xgroupDestroy(_ key: some KeyspaceBytes, group: some KeyspaceBytes) throws(TernError)
    -> Int
  {
    try run(.xgroupDestroy(key, group: group))
  }

  /// Sets which entry a group was given last.
  ///
  /// `XGROUP SETID`, since Redis 5.0.0. Complexity: O(1).
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  public func xgroupSetid(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPSETID.IdSelector, entriesread: Int? = nil
  )
    throws(TernError)
  { try run(.xgroupSetid(key, group: group, idSelector: idSelector, entriesread: entriesread)) }

  /// Gives pending entries back to their group.
  ///
  /// `XNACK`, since Redis 8.8.0. Complexity: O(log N) an id, N pending in the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @discardableResult public func xnack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, mode: XNACK.Mode, ids: [some KeyspaceBytes],
    count: Int? = nil,
    force: Bool = false
  ) throws(TernError) -> Int { try run(.xnack(key, group: group, mode: mode, ids: ids, count: count, force: force)) }

  /// Returns messages of streams to a group's consumer, and may wait for some.
  ///
  /// `XREADGROUP`, since Redis 5.0.0. Complexity: O(N) in the entries returned; with `CLAIM` also in what is pending in
  /// the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; see <doc:TypedCommands#Errors>.
  @_disfavoredOverload @discardableResult public func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, minIdleTime: Int? = nil, noack: Bool = false,
    streams: XREADGROUP.Streams
  ) throws(TernError) -> [StreamEntries] {
    try run(.xreadgroup(groupBlock: groupBlock, count: count, minIdleTime: minIdleTime, noack: noack, streams: streams))
  }
}

extension Node {
  /// Returns messages of streams to a group's consumer, and may wait for some.
  ///
  /// `XREADGROUP`, since Redis 5.0.0. Complexity: O(N) in the entries returned; with `CLAIM` also in what is pending in
  /// the group.
  /// - Throws: ``TernError/Code/wrongType`` if a key holds another kind of value; `CancellationError`; see
  ///   <doc:TypedCommands#Errors>.
  @_disfavoredOverload @discardableResult public func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, milliseconds: Int, minIdleTime: Int? = nil,
    noack: Bool = false,
    streams: XREADGROUP.Streams
  ) async throws -> [StreamEntries] {
    try await executeWaiting(
      .init("XREADGROUP").part(groupBlock, after: "GROUP").part(count, after: "COUNT").value(
        milliseconds, after: "BLOCK"
      ).part(
        minIdleTime, after: "CLAIM"
      ).word("NOACK", if: noack).part(streams, after: "STREAMS")
    ).asStreams()
  }
}

extension Leader {
  /// Tells a group that messages have been dealt with. `XACK`.
  @discardableResult public func xack(_ key: some KeyspaceBytes, group: some KeyspaceBytes, ids: [some KeyspaceBytes])
    async throws -> Int
  {
    try await run(.xack(key, group: group, ids: ids))
  }
  /// Tells a group that messages have been dealt with, and removes them from the stream. `XACKDEL`.
  @discardableResult public func xackdel(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, condition: XACKDEL.Condition? = nil, ids: [some KeyspaceBytes]
  ) async throws -> [Int] { try await run(.xackdel(key, group: group, condition: condition, ids: ids)) }
  /// Gives a consumer the messages that others have left pending for long. `XAUTOCLAIM`.
  @discardableResult public func xautoclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    start: some KeyspaceBytes, count: Int? = nil, justid: Bool = false
  ) async throws -> AutoClaimed {
    try await run(
      .xautoclaim(
        key, group: group, consumer: consumer, minIdleTime: minIdleTime, start: start, count: count, justid: justid))
  }
  /// Gives pending messages to a consumer. `XCLAIM`.
  @discardableResult public func xclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    ids: [some KeyspaceBytes], ms: Int? = nil, unixTimeMilliseconds: Date? = nil, count: Int? = nil,
    force: Bool = false,
    justid: Bool = false, lastid: Bytes? = nil
  ) async throws -> ClaimedEntries {
    try await run(
      .xclaim(
        key, group: group, consumer: consumer, minIdleTime: minIdleTime, ids: ids, ms: ms,
        unixTimeMilliseconds: unixTimeMilliseconds,
        count: count, force: force, justid: justid, lastid: lastid))
  }
  /// Makes a consumer group. `XGROUP CREATE`.
  public func xgroupCreate(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPCREATE.IdSelector, mkstream: Bool = false,
    entriesread: Int? = nil
  ) async throws {
    try await run(
      .xgroupCreate(key, group: group, idSelector: idSelector, mkstream: mkstream, entriesread: entriesread))
  }
  /// Adds a consumer to a group. `XGROUP CREATECONSUMER`.
  @discardableResult public func xgroupCreateconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  )
    async throws -> Int
  { try await run(.xgroupCreateconsumer(key, group: group, consumer: consumer)) }
  /// Removes a consumer of a group. `XGROUP DELCONSUMER`.
  @discardableResult public func xgroupDelconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  )
    async throws -> Int
  { try await run(.xgroupDelconsumer(key, group: group, consumer: consumer)) }
  /// Removes a consumer group. `XGROUP DESTROY`.
  @discardableResult public func xgroupDestroy(_ key: some KeyspaceBytes, group: some KeyspaceBytes) async throws -> Int
  {
    try await run(.xgroupDestroy(key, group: group))
  }
  /// Sets which entry a group was given last. `XGROUP SETID`.
  public func xgroupSetid(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPSETID.IdSelector, entriesread: Int? = nil
  )
    async throws
  { try await run(.xgroupSetid(key, group: group, idSelector: idSelector, entriesread: entriesread)) }
  /// Describes the consumers of a group. `XINFO CONSUMERS`.
  public func xinfoConsumers(_ key: some KeyspaceBytes, group: some KeyspaceBytes) async throws -> [StreamConsumerInfo]
  {
    try await run(.xinfoConsumers(key, group: group))
  }
  /// Describes the consumer groups of a stream. `XINFO GROUPS`.
  public func xinfoGroups(_ key: some KeyspaceBytes) async throws -> [StreamGroupInfo] {
    try await run(.xinfoGroups(key))
  }
  /// Gives pending entries back to their group. `XNACK`.
  @discardableResult public func xnack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, mode: XNACK.Mode, ids: [some KeyspaceBytes],
    count: Int? = nil,
    force: Bool = false
  ) async throws -> Int { try await run(.xnack(key, group: group, mode: mode, ids: ids, count: count, force: force)) }
  /// Lists the messages that a group has not acknowledged. `XPENDING`.
  public func xpending(_ key: some KeyspaceBytes, group: some KeyspaceBytes, filters: XPENDING.Filters? = nil)
    async throws -> StreamPending
  { try await run(.xpending(key, group: group, filters: filters)) }
  /// Returns messages of streams to a group's consumer, and may wait for some. `XREADGROUP`.
  @_disfavoredOverload @discardableResult public func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, minIdleTime: Int? = nil, noack: Bool = false,
    streams: XREADGROUP.Streams
  ) async throws -> [StreamEntries] {
    try await run(
      .xreadgroup(groupBlock: groupBlock, count: count, minIdleTime: minIdleTime, noack: noack, streams: streams))
  }
}

extension KeyspaceLeading {
  /// Returns messages of streams to a group's consumer, and may wait for some. `XREADGROUP`; see
  /// <doc:Messages#Wait-for-elements>.
  @_disfavoredOverload @discardableResult public func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, milliseconds: Int, minIdleTime: Int? = nil,
    noack: Bool = false,
    streams: XREADGROUP.Streams
  ) async throws -> [StreamEntries] {
    try await executeWaiting(
      .init("XREADGROUP").part(groupBlock, after: "GROUP").part(count, after: "COUNT").value(
        milliseconds, after: "BLOCK"
      ).part(
        minIdleTime, after: "CLAIM"
      ).word("NOACK", if: noack).part(streams, after: "STREAMS")
    ).asStreams()
  }
}

extension KeyspaceCommand {
  /// Tells a group that messages have been dealt with. `XACK`.
  @_disfavoredOverload public static func xack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, ids: [some KeyspaceBytes]
  ) -> Self
  where Value == Int { Self(.init("XACK").value(key).value(group).values(ids)) { try $0.asInteger() } }
  /// Tells a group that messages have been dealt with, and removes them from the stream. `XACKDEL`.
  @_disfavoredOverload public static func xackdel(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, condition: XACKDEL.Condition? = nil, ids: [some KeyspaceBytes]
  ) -> Self where Value == [Int] {
    Self(.init("XACKDEL").value(key).value(group).part(condition).value(ids.count, after: "IDS").values(ids)) {
      try $0.asIntegerArray()
    }
  }
  /// Gives a consumer the messages that others have left pending for long. `XAUTOCLAIM`.
  @_disfavoredOverload public static func xautoclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    start: some KeyspaceBytes, count: Int? = nil, justid: Bool = false
  ) -> Self where Value == AutoClaimed {
    Self(
      .init("XAUTOCLAIM").value(key).value(group).value(consumer).value(minIdleTime).value(start).part(
        count, after: "COUNT"
      ).word(
        "JUSTID", if: justid)
    ) { try $0.asAutoClaimed(hasOnlyIDs: justid) }
  }
  /// Gives pending messages to a consumer. `XCLAIM`.
  @_disfavoredOverload public static func xclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    ids: [some KeyspaceBytes], ms: Int? = nil, unixTimeMilliseconds: Date? = nil, count: Int? = nil,
    force: Bool = false,
    justid: Bool = false, lastid: Bytes? = nil
  ) -> Self where Value == ClaimedEntries {
    Self(
      .init("XCLAIM").value(key).value(group).value(consumer).value(minIdleTime).values(ids).part(ms, after: "IDLE")
        .time(
          unixTimeMilliseconds, after: "TIME", inMilliseconds: true
        ).part(count, after: "RETRYCOUNT").word("FORCE", if: force).word("JUSTID", if: justid).part(
          lastid, after: "LASTID")
    ) { try $0.asClaimedEntries(hasOnlyIDs: justid) }
  }
  /// Makes a consumer group. `XGROUP CREATE`.
  @_disfavoredOverload public static func xgroupCreate(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPCREATE.IdSelector, mkstream: Bool = false,
    entriesread: Int? = nil
  ) -> Self where Value == Void {
    Self(
      .init("XGROUP").word("CREATE").value(key).value(group).part(idSelector).word("MKSTREAM", if: mkstream).part(
        entriesread, after: "ENTRIESREAD")
    ) { _ in }
  }
  /// Adds a consumer to a group. `XGROUP CREATECONSUMER`.
  @_disfavoredOverload public static func xgroupCreateconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  ) -> Self where Value == Int {
    Self(.init("XGROUP").word("CREATECONSUMER").value(key).value(group).value(consumer)) { try $0.asInteger() }
  }
  /// Removes a consumer of a group. `XGROUP DELCONSUMER`.
  @_disfavoredOverload public static func xgroupDelconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes
  ) -> Self where Value == Int {
    Self(.init("XGROUP").word("DELCONSUMER").value(key).value(group).value(consumer)) { try $0.asInteger() }
  }
  /// Removes a consumer group. `XGROUP DESTROY`.
  @_disfavoredOverload public static func xgroupDestroy(_ key: some KeyspaceBytes, group: some KeyspaceBytes) -> Self
  where Value == Int {
    Self(.init("XGROUP").word("DESTROY").value(key).value(group)) { try $0.asInteger() }
  }
  /// Sets which entry a group was given last. `XGROUP SETID`.
  @_disfavoredOverload public static func xgroupSetid(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPSETID.IdSelector, entriesread: Int? = nil
  ) -> Self where Value == Void {
    Self(.init("XGROUP").word("SETID").value(key).value(group).part(idSelector).part(entriesread, after: "ENTRIESREAD"))
    { _ in }
  }
  /// Describes the consumers of a group. `XINFO CONSUMERS`.
  @_disfavoredOverload public static func xinfoConsumers(_ key: some KeyspaceBytes, group: some KeyspaceBytes) -> Self
  where Value == [StreamConsumerInfo] {
    Self(.init("XINFO").word("CONSUMERS").value(key).value(group)) { try $0.asStreamConsumers() }
  }
  /// Describes the consumer groups of a stream. `XINFO GROUPS`.
  @_disfavoredOverload public static func xinfoGroups(_ key: some KeyspaceBytes) -> Self
  where Value == [StreamGroupInfo] {
    Self(.init("XINFO").word("GROUPS").value(key)) { try $0.asStreamGroups() }
  }
  /// Gives pending entries back to their group. `XNACK`.
  @_disfavoredOverload public static func xnack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, mode: XNACK.Mode, ids: [some KeyspaceBytes],
    count: Int? = nil,
    force: Bool = false
  ) -> Self where Value == Int {
    Self(
      .init("XNACK").value(key).value(group).part(mode).value(ids.count, after: "IDS").values(ids).part(
        count, after: "RETRYCOUNT"
      ).word(
        "FORCE", if: force)
    ) { try $0.asInteger() }
  }
  /// Lists the messages that a group has not acknowledged. `XPENDING`.
  @_disfavoredOverload public static func xpending(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, filters: XPENDING.Filters? = nil
  )
    -> Self where Value == StreamPending
  {
    Self(.init("XPENDING").value(key).value(group).part(filters)) { try $0.asStreamPending(hasFilters: filters != nil) }
  }
  /// Returns messages of streams to a group's consumer, and may wait for some. `XREADGROUP`.
  @_disfavoredOverload public static func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, minIdleTime: Int? = nil, noack: Bool = false,
    streams: XREADGROUP.Streams
  ) -> Self where Value == [StreamEntries] {
    Self(
      .init("XREADGROUP").part(groupBlock, after: "GROUP").part(count, after: "COUNT").part(minIdleTime, after: "CLAIM")
        .word(
          "NOACK", if: noack
        ).part(streams, after: "STREAMS")
    ) { try $0.asStreams() }
  }
}
