// These calls are only compiled. They pin the labels and result types of the typed commands.

import Tern

func runSortedSets(_ db: StandaloneKeyspace) throws {
  let _: Int = try db.zcard("a")
  let _: Int = try db.zcount("a", min: 1.5, max: 1.5)
  let _: SortedSetMembers = try db.zdiff(keys: ["a"])
  let _: SortedSetMembers = try db.zinter(keys: ["a"])
  let _: Int = try db.zintercard(keys: ["a"])
  let _: Int = try db.zlexcount("a", min: "a", max: "a")
  let _: [Double?] = try db.zmscore("a", members: ["a"])
  let _: SortedSetMembers = try db.zrandmember("a")
  let _: SortedSetMembers = try db.zrange("a", start: "a", stop: "a")
  let _: [Bytes] = try db.zrangebylex("a", min: "a", max: "a")
  let _: SortedSetMembers = try db.zrangebyscore("a", min: 1.5, max: 1.5)
  let _: MemberRank? = try db.zrank("a", member: "a")
  let _: SortedSetMembers = try db.zrevrange("a", start: 1, stop: 1)
  let _: [Bytes] = try db.zrevrangebylex("a", max: "a", min: "a")
  let _: SortedSetMembers = try db.zrevrangebyscore("a", max: 1.5, min: 1.5)
  let _: MemberRank? = try db.zrevrank("a", member: "a")
  let _:
    ScanPage<
      [KeyspaceContent.Scored]
    > = try db.zscan("a", cursor: 1)
  let _: Double? = try db.zscore("a", member: "a")
  let _: SortedSetMembers = try db.zunion(keys: ["a"])
  try db.zadd("a", data: [.init(score: 1.5, member: "a")])
  try db.zdiffstore(destination: "a", keys: ["a"])
  try db.zincrby("a", increment: 1.5, member: "a")
  try db.zinterstore(destination: "a", keys: ["a"])
  let _:
    Popped<
      [KeyspaceContent.Scored]
    >? = try db.zmpop(keys: ["a"], where: .min)
  try db.zpopmax("a")
  try db.zpopmin("a")
  try db.zrangestore(dst: "a", src: "a", min: "a", max: "a")
  try db.zrem("a", members: ["a"])
  try db.zremrangebylex("a", min: "a", max: "a")
  try db.zremrangebyrank("a", start: 1, stop: 1)
  try db.zremrangebyscore("a", min: 1.5, max: 1.5)
  try db.zunionstore(destination: "a", keys: ["a"])
}

func readSortedSets(_ db: borrowing Reader) throws {
  let _: Int = try db.zcard("a")
  let _: Int = try db.zcount("a", min: 1.5, max: 1.5)
  let _: SortedSetMembers = try db.zdiff(keys: ["a"], withscores: true)
  let _: SortedSetMembers = try db.zinter(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
  let _: Int = try db.zintercard(keys: ["a"], limit: 1)
  let _: Int = try db.zlexcount("a", min: "a", max: "a")
  let _: [Double?] = try db.zmscore("a", members: ["a"])
  let _: SortedSetMembers = try db.zrandmember("a", options: .init(count: 1, withscores: true))
  let _: SortedSetMembers = try db.zrange(
    "a", start: "a", stop: "a", sortby: .byscore, rev: true, limit: .init(offset: 1, count: 1), withscores: true)
  let _: [Bytes] = try db.zrangebylex("a", min: "a", max: "a", limit: .init(offset: 1, count: 1))
  let _: SortedSetMembers = try db.zrangebyscore(
    "a", min: 1.5, max: 1.5, withscores: true, limit: .init(offset: 1, count: 1))
  let _: MemberRank? = try db.zrank("a", member: "a", withscore: true)
  let _: SortedSetMembers = try db.zrevrange("a", start: 1, stop: 1, withscores: true)
  let _: [Bytes] = try db.zrevrangebylex("a", max: "a", min: "a", limit: .init(offset: 1, count: 1))
  let _: SortedSetMembers = try db.zrevrangebyscore(
    "a", max: 1.5, min: 1.5, withscores: true, limit: .init(offset: 1, count: 1))
  let _: MemberRank? = try db.zrevrank("a", member: "a", withscore: true)
  let _:
    ScanPage<
      [KeyspaceContent.Scored]
    > = try db.zscan("a", cursor: 1, pattern: "b", count: 1)
  let _: Double? = try db.zscore("a", member: "a")
  let _: SortedSetMembers = try db.zunion(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
}

func writeSortedSets(_ db: borrowing Writer) throws {
  let _: Int = try db.zcard("a")
  let _: Int = try db.zcount("a", min: 1.5, max: 1.5)
  let _: SortedSetMembers = try db.zdiff(keys: ["a"], withscores: true)
  let _: SortedSetMembers = try db.zinter(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
  let _: Int = try db.zintercard(keys: ["a"], limit: 1)
  let _: Int = try db.zlexcount("a", min: "a", max: "a")
  let _: [Double?] = try db.zmscore("a", members: ["a"])
  let _: SortedSetMembers = try db.zrandmember("a", options: .init(count: 1, withscores: true))
  let _: SortedSetMembers = try db.zrange(
    "a", start: "a", stop: "a", sortby: .byscore, rev: true, limit: .init(offset: 1, count: 1), withscores: true)
  let _: [Bytes] = try db.zrangebylex("a", min: "a", max: "a", limit: .init(offset: 1, count: 1))
  let _: SortedSetMembers = try db.zrangebyscore(
    "a", min: 1.5, max: 1.5, withscores: true, limit: .init(offset: 1, count: 1))
  let _: MemberRank? = try db.zrank("a", member: "a", withscore: true)
  let _: SortedSetMembers = try db.zrevrange("a", start: 1, stop: 1, withscores: true)
  let _: [Bytes] = try db.zrevrangebylex("a", max: "a", min: "a", limit: .init(offset: 1, count: 1))
  let _: SortedSetMembers = try db.zrevrangebyscore(
    "a", max: 1.5, min: 1.5, withscores: true, limit: .init(offset: 1, count: 1))
  let _: MemberRank? = try db.zrevrank("a", member: "a", withscore: true)
  let _:
    ScanPage<
      [KeyspaceContent.Scored]
    > = try db.zscan("a", cursor: 1, pattern: "b", count: 1)
  let _: Double? = try db.zscore("a", member: "a")
  let _: SortedSetMembers = try db.zunion(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
  let _: ScoreChange = try db.zadd(
    "a", condition: .nx, comparison: .gt, change: true, increment: true, data: [.init(score: 1.5, member: "a")])
  let _: Int = try db.zdiffstore(destination: "a", keys: ["a"])
  let _: Double = try db.zincrby("a", increment: 1.5, member: "a")
  let _: Int = try db.zinterstore(destination: "a", keys: ["a"], weights: [1], aggregate: .sum)
  let _:
    Popped<
      [KeyspaceContent.Scored]
    >? = try db.zmpop(keys: ["a"], where: .min, count: 1)
  let _: [KeyspaceContent.Scored] = try db.zpopmax("a", count: 1)
  let _: [KeyspaceContent.Scored] = try db.zpopmin("a", count: 1)
  let _: Int = try db.zrangestore(
    dst: "a", src: "a", min: "a", max: "a", sortby: .byscore, rev: true, limit: .init(offset: 1, count: 1))
  let _: Int = try db.zrem("a", members: ["a"])
  let _: Int = try db.zremrangebylex("a", min: "a", max: "a")
  let _: Int = try db.zremrangebyrank("a", start: 1, stop: 1)
  let _: Int = try db.zremrangebyscore("a", min: 1.5, max: 1.5)
  let _: Int = try db.zunionstore(destination: "a", keys: ["a"], weights: [1], aggregate: .sum)
}

func waitSortedSets(_ store: TernKeyspace) async throws {
  let _:
    Popped<
      [KeyspaceContent.Scored]
    >? = try await store.bzmpop(timeout: 1.5, keys: ["a"], where: .min, count: 1)
  let _: Popped<KeyspaceContent.Scored>? = try await store.bzpopmax(keys: ["a"], timeout: 1.5)
  let _: Popped<KeyspaceContent.Scored>? = try await store.bzpopmin(keys: ["a"], timeout: 1.5)
}

func awaitSortedSets(_ store: TernKeyspace) async throws {
  let _: ScoreChange = try await store.zadd(
    "a", condition: .nx, comparison: .gt, change: true, increment: true, data: [.init(score: 1.5, member: "a")])
  let _: Int = try await store.zcard("a")
  let _: Int = try await store.zcount("a", min: 1.5, max: 1.5)
  let _: SortedSetMembers = try await store.zdiff(keys: ["a"])
  let _: Int = try await store.zdiffstore(destination: "a", keys: ["a"])
  let _: Double = try await store.zincrby("a", increment: 1.5, member: "a")
  let _: SortedSetMembers = try await store.zinter(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
  let _: Int = try await store.zintercard(keys: ["a"])
  let _: Int = try await store.zinterstore(destination: "a", keys: ["a"], weights: [1], aggregate: .sum)
  let _: Int = try await store.zlexcount("a", min: "a", max: "a")
  let _: Popped<[KeyspaceContent.Scored]>? = try await store.zmpop(keys: ["a"], where: .min, count: 1)
  let _: [Double?] = try await store.zmscore("a", members: ["a"])
  let _: [KeyspaceContent.Scored] = try await store.zpopmax("a", count: 1)
  let _: [KeyspaceContent.Scored] = try await store.zpopmin("a")
  let _: SortedSetMembers = try await store.zrandmember("a", options: .init(count: 1, withscores: true))
  let _: SortedSetMembers = try await store.zrange("a", start: "a", stop: "a")
  let _: [Bytes] = try await store.zrangebylex("a", min: "a", max: "a", limit: .init(offset: 1, count: 1))
  let _: SortedSetMembers = try await store.zrangebyscore("a", min: 1.5, max: 1.5)
  let _: Int = try await store.zrangestore(
    dst: "a", src: "a", min: "a", max: "a", sortby: .byscore, rev: true, limit: .init(offset: 1, count: 1))
  let _: MemberRank? = try await store.zrank("a", member: "a")
  let _: Int = try await store.zrem("a", members: ["a"])
  let _: Int = try await store.zremrangebylex("a", min: "a", max: "a")
  let _: Int = try await store.zremrangebyrank("a", start: 1, stop: 1)
  let _: Int = try await store.zremrangebyscore("a", min: 1.5, max: 1.5)
  let _: SortedSetMembers = try await store.zrevrange("a", start: 1, stop: 1, withscores: true)
  let _: [Bytes] = try await store.zrevrangebylex("a", max: "a", min: "a")
  let _: SortedSetMembers = try await store.zrevrangebyscore(
    "a", max: 1.5, min: 1.5, withscores: true, limit: .init(offset: 1, count: 1))
  let _: MemberRank? = try await store.zrevrank("a", member: "a")
  let _:
    ScanPage<
      [KeyspaceContent.Scored]
    > = try await store.zscan("a", cursor: 1, pattern: "b", count: 1)
  let _: Double? = try await store.zscore("a", member: "a")
  let _: SortedSetMembers = try await store.zunion(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
  let _: Int = try await store.zunionstore(destination: "a", keys: ["a"])
}

func declareSortedSets() {
  let _: KeyspaceCommand<Double> = .zincrby("a", increment: 1.5, member: "a")
  let _: KeyspaceCommand<Double?> = .zscore("a", member: "a")
  let _: KeyspaceCommand<Int> = .zcard("a")
  let _: KeyspaceCommand<Int> = .zcount("a", min: 1.5, max: 1.5)
  let _: KeyspaceCommand<Int> = .zdiffstore(destination: "a", keys: ["a"])
  let _: KeyspaceCommand<Int> = .zintercard(keys: ["a"], limit: 1)
  let _: KeyspaceCommand<Int> = .zinterstore(destination: "a", keys: ["a"], weights: [1], aggregate: .sum)
  let _: KeyspaceCommand<Int> = .zlexcount("a", min: "a", max: "a")
  let _: KeyspaceCommand<Int> = .zrangestore(
    dst: "a", src: "a", min: "a", max: "a", sortby: .byscore, rev: true, limit: .init(offset: 1, count: 1))
  let _: KeyspaceCommand<Int> = .zrem("a", members: ["a"])
  let _: KeyspaceCommand<Int> = .zremrangebylex("a", min: "a", max: "a")
  let _: KeyspaceCommand<Int> = .zremrangebyrank("a", start: 1, stop: 1)
  let _: KeyspaceCommand<Int> = .zremrangebyscore("a", min: 1.5, max: 1.5)
  let _: KeyspaceCommand<Int> = .zunionstore(destination: "a", keys: ["a"], weights: [1], aggregate: .sum)
  let _: KeyspaceCommand<MemberRank?> = .zrank("a", member: "a", withscore: true)
  let _:
    KeyspaceCommand<
      MemberRank?
    > = .zrevrank("a", member: "a", withscore: true)
  let _:
    KeyspaceCommand<
      Popped<[KeyspaceContent.Scored]>?
    > = .zmpop(keys: ["a"], where: .min, count: 1)
  let _:
    KeyspaceCommand<
      ScanPage<[KeyspaceContent.Scored]>
    > = .zscan("a", cursor: 1, pattern: "b", count: 1)
  let _: KeyspaceCommand<ScoreChange> = .zadd(
    "a", condition: .nx, comparison: .gt, change: true, increment: true, data: [.init(score: 1.5, member: "a")])
  let _: KeyspaceCommand<SortedSetMembers> = .zdiff(keys: ["a"], withscores: true)
  let _: KeyspaceCommand<SortedSetMembers> = .zinter(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
  let _: KeyspaceCommand<SortedSetMembers> = .zrandmember("a", options: .init(count: 1, withscores: true))
  let _: KeyspaceCommand<SortedSetMembers> = .zrange(
    "a", start: "a", stop: "a", sortby: .byscore, rev: true, limit: .init(offset: 1, count: 1), withscores: true)
  let _: KeyspaceCommand<SortedSetMembers> = .zrangebyscore(
    "a", min: 1.5, max: 1.5, withscores: true, limit: .init(offset: 1, count: 1))
  let _:
    KeyspaceCommand<
      SortedSetMembers
    > = .zrevrange("a", start: 1, stop: 1, withscores: true)
  let _: KeyspaceCommand<SortedSetMembers> = .zrevrangebyscore(
    "a", max: 1.5, min: 1.5, withscores: true, limit: .init(offset: 1, count: 1))
  let _: KeyspaceCommand<SortedSetMembers> = .zunion(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
  let _: KeyspaceCommand<[Bytes]> = .zrangebylex("a", min: "a", max: "a", limit: .init(offset: 1, count: 1))
  let _: KeyspaceCommand<[Bytes]> = .zrevrangebylex("a", max: "a", min: "a", limit: .init(offset: 1, count: 1))
  let _: KeyspaceCommand<[Double?]> = .zmscore("a", members: ["a"])
  let _: KeyspaceCommand<[KeyspaceContent.Scored]> = .zpopmax("a", count: 1)
  let _: KeyspaceCommand<[KeyspaceContent.Scored]> = .zpopmin("a", count: 1)
}

func optionsSortedSets() {
  let _: [BZMPOP.Where] = [.min, .max]
  let _: [ZADD.Condition] = [.nx, .xx]
  let _: [ZADD.Comparison] = [.gt, .lt]
  let zadddata = ZADD.Data(score: 1.5, member: "a")
  let _ = (zadddata.score as Double, zadddata.member as Bytes)
  let _: [ZINTER.Aggregate] = [.sum, .min, .max]
  let _: [ZINTERSTORE.Aggregate] = [.sum, .min, .max]
  let _: [ZMPOP.Where] = [.min, .max]
  let zrandmemberoptions = ZRANDMEMBER.Options(count: 1)
  let _ = (zrandmemberoptions.count as Int, zrandmemberoptions.withscores as Bool)
  let _: [ZRANGE.Sortby] = [.byscore, .bylex]
  let zrangelimit = ZRANGE.Limit(offset: 1, count: 1)
  let _ = (zrangelimit.offset as Int, zrangelimit.count as Int)
  let zrangebylexlimit = ZRANGEBYLEX.Limit(offset: 1, count: 1)
  let _ = (zrangebylexlimit.offset as Int, zrangebylexlimit.count as Int)
  let zrangebyscorelimit = ZRANGEBYSCORE.Limit(offset: 1, count: 1)
  let _ = (zrangebyscorelimit.offset as Int, zrangebyscorelimit.count as Int)
  let _: [ZRANGESTORE.Sortby] = [.byscore, .bylex]
  let zrangestorelimit = ZRANGESTORE.Limit(offset: 1, count: 1)
  let _ = (zrangestorelimit.offset as Int, zrangestorelimit.count as Int)
  let zrevrangebylexlimit = ZREVRANGEBYLEX.Limit(offset: 1, count: 1)
  let _ = (zrevrangebylexlimit.offset as Int, zrevrangebylexlimit.count as Int)
  let zrevrangebyscorelimit = ZREVRANGEBYSCORE.Limit(offset: 1, count: 1)
  let _ = (zrevrangebyscorelimit.offset as Int, zrevrangebyscorelimit.count as Int)
  let _: [ZUNION.Aggregate] = [.sum, .min, .max]
  let _: [ZUNIONSTORE.Aggregate] = [.sum, .min, .max]
}
