// These calls are only compiled. They pin the labels and result types of the typed commands.

import Foundation
import Tern

private let date = Date(timeIntervalSince1970: 1_800_000_000)

func runStreams(_ db: StandaloneKeyspace) throws {
  let _: [StreamConsumerInfo] = try db.xinfoConsumers("a", group: "a")
  let _: [StreamGroupInfo] = try db.xinfoGroups("a")
  let _: StreamInfo = try db.xinfoStream("a")
  let _: Int = try db.xlen("a")
  let _: StreamPending = try db.xpending("a", group: "a")
  let _: [KeyspaceContent.Entry] = try db.xrange("a", start: "a", end: "a")
  let _: [StreamEntries] = try db.xread(streams: .init(keys: ["a"], ids: ["a"]))
  let _: [KeyspaceContent.Entry] = try db.xrevrange("a", end: "a", start: "a")
  try db.xack("a", group: "a", ids: ["a"])
  try db.xadd("a", idSelector: .autoId, data: [.init(field: "a", value: "a")])
  try db.xautoclaim("a", group: "a", consumer: "a", minIdleTime: "a", start: "a")
  try db.xclaim("a", group: "a", consumer: "a", minIdleTime: "a", ids: ["a"])
  try db.xdel("a", ids: ["a"])
  try db.xgroupCreate("a", group: "a", idSelector: .id("b"))
  try db.xgroupCreateconsumer("a", group: "a", consumer: "a")
  try db.xgroupDelconsumer("a", group: "a", consumer: "a")
  try db.xgroupDestroy("a", group: "a")
  try db.xgroupSetid("a", group: "a", idSelector: .id("b"))
  try db.xreadgroup(groupBlock: .init(group: "a", consumer: "a"), streams: .init(keys: ["a"], ids: ["a"]))
  try db.xsetid("a", lastId: "a")
  try db.xtrim("a", trim: .init(strategy: .maxlen, operator: .equal, threshold: "a", count: 1))
}

func readStreams(_ db: borrowing Reader) throws {
  let _: [StreamConsumerInfo] = try db.xinfoConsumers("a", group: "a")
  let _: [StreamGroupInfo] = try db.xinfoGroups("a")
  let _: StreamInfo = try db.xinfoStream("a", fullBlock: .init(count: 1))
  let _: Int = try db.xlen("a")
  let _: StreamPending = try db.xpending(
    "a", group: "a", filters: .init(minIdleTime: 1, start: "a", end: "a", count: 1, consumer: "b"))
  let _: [KeyspaceContent.Entry] = try db.xrange("a", start: "a", end: "a", count: 1)
  let _: [StreamEntries] = try db.xread(count: 1, streams: .init(keys: ["a"], ids: ["a"]))
  let _: [KeyspaceContent.Entry] = try db.xrevrange("a", end: "a", start: "a", count: 1)
}

func writeStreams(_ db: borrowing Writer) throws {
  let _: [StreamConsumerInfo] = try db.xinfoConsumers("a", group: "a")
  let _: [StreamGroupInfo] = try db.xinfoGroups("a")
  let _: StreamInfo = try db.xinfoStream("a", fullBlock: .init(count: 1))
  let _: Int = try db.xlen("a")
  let _: StreamPending = try db.xpending(
    "a", group: "a", filters: .init(minIdleTime: 1, start: "a", end: "a", count: 1, consumer: "b"))
  let _: [KeyspaceContent.Entry] = try db.xrange("a", start: "a", end: "a", count: 1)
  let _: [StreamEntries] = try db.xread(count: 1, streams: .init(keys: ["a"], ids: ["a"]))
  let _: [KeyspaceContent.Entry] = try db.xrevrange("a", end: "a", start: "a", count: 1)
  let _: Int = try db.xack("a", group: "a", ids: ["a"])
  let _: Bytes? = try db.xadd(
    "a", nomkstream: true, trim: .init(strategy: .maxlen, operator: .equal, threshold: "a", count: 1),
    idSelector: .autoId,
    data: [.init(field: "a", value: "a")])
  let _: AutoClaimed = try db.xautoclaim(
    "a", group: "a", consumer: "a", minIdleTime: "a", start: "a", count: 1, justid: true)
  let _: ClaimedEntries = try db.xclaim(
    "a", group: "a", consumer: "a", minIdleTime: "a", ids: ["a"], ms: 1, unixTimeMilliseconds: date, count: 1,
    force: true, justid: true,
    lastid: "b")
  let _: Int = try db.xdel("a", ids: ["a"])
  try db.xgroupCreate("a", group: "a", idSelector: .id("b"), mkstream: true, entriesread: 1)
  let _: Int = try db.xgroupCreateconsumer("a", group: "a", consumer: "a")
  let _: Int = try db.xgroupDelconsumer("a", group: "a", consumer: "a")
  let _: Int = try db.xgroupDestroy("a", group: "a")
  try db.xgroupSetid("a", group: "a", idSelector: .id("b"), entriesread: 1)
  let _: [StreamEntries] = try db.xreadgroup(
    groupBlock: .init(group: "a", consumer: "a"), count: 1, noack: true, streams: .init(keys: ["a"], ids: ["a"]))
  try db.xsetid("a", lastId: "a", entriesAdded: 1, maxDeletedId: "b")
  let _: Int = try db.xtrim("a", trim: .init(strategy: .maxlen, operator: .equal, threshold: "a", count: 1))
}

func waitStreams(_ store: TernKeyspace) async throws {
  let _: [StreamEntries] = try await store.xread(count: 1, milliseconds: 1, streams: .init(keys: ["a"], ids: ["a"]))
  let _: [StreamEntries] = try await store.xreadgroup(
    groupBlock: .init(group: "a", consumer: "a"), count: 1, milliseconds: 1, noack: true,
    streams: .init(keys: ["a"], ids: ["a"]))
}

func awaitStreams(_ store: TernKeyspace) async throws {
  let _: Int = try await store.xack("a", group: "a", ids: ["a"])
  let _: Bytes? = try await store.xadd("a", idSelector: .autoId, data: [.init(field: "a", value: "a")])
  let _: AutoClaimed = try await store.xautoclaim(
    "a", group: "a", consumer: "a", minIdleTime: "a", start: "a", count: 1, justid: true)
  let _: ClaimedEntries = try await store.xclaim("a", group: "a", consumer: "a", minIdleTime: "a", ids: ["a"])
  let _: Int = try await store.xdel("a", ids: ["a"])
  try await store.xgroupCreate("a", group: "a", idSelector: .id("b"))
  let _: Int = try await store.xgroupCreateconsumer("a", group: "a", consumer: "a")
  let _: Int = try await store.xgroupDelconsumer("a", group: "a", consumer: "a")
  let _: Int = try await store.xgroupDestroy("a", group: "a")
  try await store.xgroupSetid("a", group: "a", idSelector: .id("b"))
  let _: [StreamConsumerInfo] = try await store.xinfoConsumers("a", group: "a")
  let _: [StreamGroupInfo] = try await store.xinfoGroups("a")
  let _: StreamInfo = try await store.xinfoStream("a", fullBlock: .init(count: 1))
  let _: Int = try await store.xlen("a")
  let _: StreamPending = try await store.xpending(
    "a", group: "a", filters: .init(minIdleTime: 1, start: "a", end: "a", count: 1, consumer: "b"))
  let _: [KeyspaceContent.Entry] = try await store.xrange("a", start: "a", end: "a")
  let _: [StreamEntries] = try await store.xread(count: 1, streams: .init(keys: ["a"], ids: ["a"]))
  let _: [StreamEntries] = try await store.xreadgroup(
    groupBlock: .init(group: "a", consumer: "a"), streams: .init(keys: ["a"], ids: ["a"]))
  let _: [KeyspaceContent.Entry] = try await store.xrevrange("a", end: "a", start: "a", count: 1)
  try await store.xsetid("a", lastId: "a")
  let _: Int = try await store.xtrim("a", trim: .init(strategy: .maxlen, operator: .equal, threshold: "a", count: 1))
}

func declareStreams() {
  let _: KeyspaceCommand<AutoClaimed> = .xautoclaim(
    "a", group: "a", consumer: "a", minIdleTime: "a", start: "a", count: 1, justid: true)
  let _: KeyspaceCommand<Bytes?> = .xadd(
    "a", nomkstream: true, trim: .init(strategy: .maxlen, operator: .equal, threshold: "a", count: 1),
    idSelector: .autoId,
    data: [.init(field: "a", value: "a")])
  let _: KeyspaceCommand<ClaimedEntries> = .xclaim(
    "a", group: "a", consumer: "a", minIdleTime: "a", ids: ["a"], ms: 1, unixTimeMilliseconds: date, count: 1,
    force: true, justid: true,
    lastid: "b")
  let _: KeyspaceCommand<Int> = .xack("a", group: "a", ids: ["a"])
  let _: KeyspaceCommand<Int> = .xdel("a", ids: ["a"])
  let _: KeyspaceCommand<Int> = .xgroupCreateconsumer("a", group: "a", consumer: "a")
  let _: KeyspaceCommand<Int> = .xgroupDelconsumer("a", group: "a", consumer: "a")
  let _: KeyspaceCommand<Int> = .xgroupDestroy("a", group: "a")
  let _: KeyspaceCommand<Int> = .xlen("a")
  let _: KeyspaceCommand<Int> = .xtrim("a", trim: .init(strategy: .maxlen, operator: .equal, threshold: "a", count: 1))
  let _: KeyspaceCommand<StreamInfo> = .xinfoStream("a", fullBlock: .init(count: 1))
  let _:
    KeyspaceCommand<
      StreamPending
    > = .xpending("a", group: "a", filters: .init(minIdleTime: 1, start: "a", end: "a", count: 1, consumer: "b"))
  let _: KeyspaceCommand<Void> = .xgroupCreate("a", group: "a", idSelector: .id("b"), mkstream: true, entriesread: 1)
  let _: KeyspaceCommand<Void> = .xgroupSetid("a", group: "a", idSelector: .id("b"), entriesread: 1)
  let _: KeyspaceCommand<Void> = .xsetid("a", lastId: "a", entriesAdded: 1, maxDeletedId: "b")
  let _: KeyspaceCommand<[KeyspaceContent.Entry]> = .xrange("a", start: "a", end: "a", count: 1)
  let _: KeyspaceCommand<[KeyspaceContent.Entry]> = .xrevrange("a", end: "a", start: "a", count: 1)
  let _: KeyspaceCommand<[StreamConsumerInfo]> = .xinfoConsumers("a", group: "a")
  let _: KeyspaceCommand<[StreamEntries]> = .xread(count: 1, streams: .init(keys: ["a"], ids: ["a"]))
  let _: KeyspaceCommand<[StreamEntries]> = .xreadgroup(
    groupBlock: .init(group: "a", consumer: "a"), count: 1, noack: true, streams: .init(keys: ["a"], ids: ["a"]))
  let _: KeyspaceCommand<[StreamGroupInfo]> = .xinfoGroups("a")
}

func optionsStreams() {
  let _: [XADD.Strategy] = [.maxlen, .minid]
  let _: [XADD.Operator] = [.equal, .approximately]
  let xaddtrim = XADD.Trim(strategy: .maxlen, threshold: "a")
  let _ = (
    xaddtrim.strategy as XADD.Strategy, xaddtrim.operator as XADD.Operator?, xaddtrim.threshold as Bytes,
    xaddtrim.count as Int?
  )
  let _: [XADD.IdSelector] = [.autoId, .id("b")]
  let xadddata = XADD.Data(field: "a", value: "a")
  let _ = (xadddata.field as Bytes, xadddata.value as Bytes)
  let _: [XGROUPCREATE.IdSelector] = [.id("b"), .newId]
  let _: [XGROUPSETID.IdSelector] = [.id("b"), .newId]
  let xinfostreamfullblock = XINFOSTREAM.FullBlock()
  let _ = (xinfostreamfullblock.count as Int?)
  let xpendingfilters = XPENDING.Filters(start: "a", end: "a", count: 1)
  let _ = (
    xpendingfilters.minIdleTime as Int?, xpendingfilters.start as Bytes, xpendingfilters.end as Bytes,
    xpendingfilters.count as Int,
    xpendingfilters.consumer as Bytes?
  )
  let xreadstreams = XREAD.Streams(keys: ["a"], ids: ["a"])
  let _ = (xreadstreams.keys as [Bytes], xreadstreams.ids as [Bytes])
  let xreadgroupgroupblock = XREADGROUP.GroupBlock(group: "a", consumer: "a")
  let _ = (xreadgroupgroupblock.group as Bytes, xreadgroupgroupblock.consumer as Bytes)
  let xreadgroupstreams = XREADGROUP.Streams(keys: ["a"], ids: ["a"])
  let _ = (xreadgroupstreams.keys as [Bytes], xreadgroupstreams.ids as [Bytes])
  let _: [XTRIM.Strategy] = [.maxlen, .minid]
  let _: [XTRIM.Operator] = [.equal, .approximately]
  let xtrimtrim = XTRIM.Trim(strategy: .maxlen, threshold: "a")
  let _ = (
    xtrimtrim.strategy as XTRIM.Strategy, xtrimtrim.operator as XTRIM.Operator?, xtrimtrim.threshold as Bytes,
    xtrimtrim.count as Int?
  )
}
