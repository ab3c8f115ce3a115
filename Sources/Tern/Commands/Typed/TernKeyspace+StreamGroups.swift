// Generated from the command table. To update it, run `swift run tern-generate`.

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension TernKeyspace {
  /// Tells a group that messages have been dealt with. This is the command `XACK`.
  @discardableResult public func xack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, ids: [some KeyspaceBytes], fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int { try await run(.xack(key, group: group, ids: ids), fileID: fileID, line: line) }

  /// Tells a group that messages have been dealt with, and removes them from the stream. This is the command `XACKDEL`.
  @discardableResult public func xackdel(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, condition: XACKDEL.Condition? = nil,
    ids: [some KeyspaceBytes], fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [Int] {
    try await run(.xackdel(key, group: group, condition: condition, ids: ids), fileID: fileID, line: line)
  }

  /// Gives a consumer the messages that others have left pending for long. This is the command `XAUTOCLAIM`.
  @discardableResult public func xautoclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    start: some KeyspaceBytes, count: Int? = nil, justid: Bool = false, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> AutoClaimed {
    try await run(
      .xautoclaim(
        key, group: group, consumer: consumer, minIdleTime: minIdleTime, start: start, count: count, justid: justid),
      fileID: fileID, line: line)
  }

  /// Gives pending messages to a consumer. This is the command `XCLAIM`.
  @discardableResult public func xclaim(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, minIdleTime: some KeyspaceBytes,
    ids: [some KeyspaceBytes], ms: Int? = nil, unixTimeMilliseconds: Date? = nil, count: Int? = nil,
    force: Bool = false, justid: Bool = false, lastid: Bytes? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> ClaimedEntries {
    try await run(
      .xclaim(
        key, group: group, consumer: consumer, minIdleTime: minIdleTime, ids: ids, ms: ms,
        unixTimeMilliseconds: unixTimeMilliseconds, count: count, force: force, justid: justid, lastid: lastid),
      fileID: fileID, line: line)
  }

  /// Makes a consumer group. This is the command `XGROUP CREATE`.
  public func xgroupCreate(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPCREATE.IdSelector, mkstream: Bool = false,
    entriesread: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await run(
      .xgroupCreate(key, group: group, idSelector: idSelector, mkstream: mkstream, entriesread: entriesread),
      fileID: fileID, line: line)
  }

  /// Adds a consumer to a group. This is the command `XGROUP CREATECONSUMER`.
  @discardableResult public func xgroupCreateconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    try await run(.xgroupCreateconsumer(key, group: group, consumer: consumer), fileID: fileID, line: line)
  }

  /// Removes a consumer of a group. This is the command `XGROUP DELCONSUMER`.
  @discardableResult public func xgroupDelconsumer(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, consumer: some KeyspaceBytes, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    try await run(.xgroupDelconsumer(key, group: group, consumer: consumer), fileID: fileID, line: line)
  }

  /// Removes a consumer group. This is the command `XGROUP DESTROY`.
  @discardableResult public func xgroupDestroy(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int { try await run(.xgroupDestroy(key, group: group), fileID: fileID, line: line) }

  /// Sets which entry a group was given last. This is the command `XGROUP SETID`.
  public func xgroupSetid(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, idSelector: XGROUPSETID.IdSelector, entriesread: Int? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws {
    try await run(
      .xgroupSetid(key, group: group, idSelector: idSelector, entriesread: entriesread), fileID: fileID, line: line)
  }

  /// Describes the consumers of a group. This is the command `XINFO CONSUMERS`.
  public func xinfoConsumers(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [StreamConsumerInfo] {
    try await run(.xinfoConsumers(key, group: group), fileID: fileID, line: line)
  }

  /// Describes the consumer groups of a stream. This is the command `XINFO GROUPS`.
  public func xinfoGroups(_ key: some KeyspaceBytes, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [StreamGroupInfo]
  { try await run(.xinfoGroups(key), fileID: fileID, line: line) }

  /// Gives pending entries back to their group. This is the command `XNACK`.
  @discardableResult public func xnack(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, mode: XNACK.Mode, ids: [some KeyspaceBytes],
    count: Int? = nil, force: Bool = false, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> Int {
    try await run(
      .xnack(key, group: group, mode: mode, ids: ids, count: count, force: force), fileID: fileID, line: line)
  }

  /// Lists the messages that a group has not acknowledged. This is the command `XPENDING`.
  public func xpending(
    _ key: some KeyspaceBytes, group: some KeyspaceBytes, filters: XPENDING.Filters? = nil,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> StreamPending {
    try await run(.xpending(key, group: group, filters: filters), fileID: fileID, line: line)
  }

  /// Returns messages of streams to a group's consumer, and may wait for some. This is the command `XREADGROUP`.
  @discardableResult public func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, minIdleTime: Int? = nil, noack: Bool = false,
    streams: XREADGROUP.Streams, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [StreamEntries] {
    try await run(
      .xreadgroup(groupBlock: groupBlock, count: count, minIdleTime: minIdleTime, noack: noack, streams: streams),
      fileID: fileID, line: line)
  }

  /// Returns messages of streams to a group's consumer, and may wait for some. This is the command `XREADGROUP`. See
  /// <doc:Messages#Wait-for-elements>.
  @discardableResult public func xreadgroup(
    groupBlock: XREADGROUP.GroupBlock, count: Int? = nil, milliseconds: Int, minIdleTime: Int? = nil,
    noack: Bool = false, streams: XREADGROUP.Streams, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> [StreamEntries] {
    try await executeWaiting(
      .init("XREADGROUP").part(groupBlock, after: "GROUP").part(count, after: "COUNT").value(
        milliseconds, after: "BLOCK"
      ).part(minIdleTime, after: "CLAIM").word("NOACK", if: noack).part(streams, after: "STREAMS"), fileID: fileID,
      line: line
    ).asStreams()
  }
}
