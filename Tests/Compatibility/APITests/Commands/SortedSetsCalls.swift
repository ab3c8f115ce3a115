// Generated from the public API. Programs that were written for it must compile unchanged: never edit or remove a line
// here.

import Tern

func runSortedSets(_ node: Node) throws {
  let _: Int = try node.zcard("a")
  let _: Int = try node.zcount("a", min: 1.5, max: 1.5)
  let _: SortedSetMembers = try node.zdiff(keys: ["a"])
  let _: SortedSetMembers = try node.zinter(keys: ["a"])
  let _: Int = try node.zintercard(keys: ["a"])
  let _: Int = try node.zlexcount("a", min: "a", max: "a")
  let _: [Double?] = try node.zmscore("a", members: ["a"])
  let _: SortedSetMembers = try node.zrandmember("a")
  let _: SortedSetMembers = try node.zrange("a", start: "a", stop: "a")
  let _: [Bytes] = try node.zrangebylex("a", min: "a", max: "a")
  let _: SortedSetMembers = try node.zrangebyscore("a", min: 1.5, max: 1.5)
  let _: MemberRank? = try node.zrank("a", member: "a")
  let _: SortedSetMembers = try node.zrevrange("a", start: 1, stop: 1)
  let _: [Bytes] = try node.zrevrangebylex("a", max: "a", min: "a")
  let _: SortedSetMembers = try node.zrevrangebyscore("a", max: 1.5, min: 1.5)
  let _: MemberRank? = try node.zrevrank("a", member: "a")
  let _:
    ScanPage<
      [KeyspaceContent.Scored]
    > = try node.zscan("a", cursor: 1)
  let _: Double? = try node.zscore("a", member: "a")
  let _: SortedSetMembers = try node.zunion(keys: ["a"])
  try node.zadd("a", data: [.init(score: 1.5, member: "a")])
  try node.zdiffstore(destination: "a", keys: ["a"])
  try node.zincrby("a", increment: 1.5, member: "a")
  try node.zinterstore(destination: "a", keys: ["a"])
  let _:
    Popped<
      [KeyspaceContent.Scored]
    >? = try node.zmpop(keys: ["a"], where: .min)
  try node.zpopmax("a")
  try node.zpopmin("a")
  try node.zrangestore(dst: "a", src: "a", min: "a", max: "a")
  try node.zrem("a", members: ["a"])
  try node.zremrangebylex("a", min: "a", max: "a")
  try node.zremrangebyrank("a", start: 1, stop: 1)
  try node.zremrangebyscore("a", min: 1.5, max: 1.5)
  try node.zunionstore(destination: "a", keys: ["a"])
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

func waitSortedSets(_ node: Node) async throws {
  let _:
    Popped<
      [KeyspaceContent.Scored]
    >? = try await node.bzmpop(timeout: 1.5, keys: ["a"], where: .min, count: 1)
  let _: Popped<KeyspaceContent.Scored>? = try await node.bzpopmax(keys: ["a"], timeout: 1.5)
  let _: Popped<KeyspaceContent.Scored>? = try await node.bzpopmin(keys: ["a"], timeout: 1.5)
}

func leadSortedSets(_ leader: Leader) async throws {
  let _: ScoreChange = try await leader.zadd(
    "a", condition: .nx, comparison: .gt, change: true, increment: true, data: [.init(score: 1.5, member: "a")])
  let _: Int = try await leader.zcard("a")
  let _: Int = try await leader.zcount("a", min: 1.5, max: 1.5)
  let _: SortedSetMembers = try await leader.zdiff(keys: ["a"])
  let _: Int = try await leader.zdiffstore(destination: "a", keys: ["a"])
  let _: Double = try await leader.zincrby("a", increment: 1.5, member: "a")
  let _: SortedSetMembers = try await leader.zinter(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
  let _: Int = try await leader.zintercard(keys: ["a"])
  let _: Int = try await leader.zinterstore(destination: "a", keys: ["a"], weights: [1], aggregate: .sum)
  let _: Int = try await leader.zlexcount("a", min: "a", max: "a")
  let _: Popped<[KeyspaceContent.Scored]>? = try await leader.zmpop(keys: ["a"], where: .min, count: 1)
  let _: [Double?] = try await leader.zmscore("a", members: ["a"])
  let _: [KeyspaceContent.Scored] = try await leader.zpopmax("a", count: 1)
  let _: [KeyspaceContent.Scored] = try await leader.zpopmin("a")
  let _: SortedSetMembers = try await leader.zrandmember("a", options: .init(count: 1, withscores: true))
  let _: SortedSetMembers = try await leader.zrange("a", start: "a", stop: "a")
  let _: [Bytes] = try await leader.zrangebylex("a", min: "a", max: "a", limit: .init(offset: 1, count: 1))
  let _: SortedSetMembers = try await leader.zrangebyscore("a", min: 1.5, max: 1.5)
  let _: Int = try await leader.zrangestore(
    dst: "a", src: "a", min: "a", max: "a", sortby: .byscore, rev: true, limit: .init(offset: 1, count: 1))
  let _: MemberRank? = try await leader.zrank("a", member: "a")
  let _: Int = try await leader.zrem("a", members: ["a"])
  let _: Int = try await leader.zremrangebylex("a", min: "a", max: "a")
  let _: Int = try await leader.zremrangebyrank("a", start: 1, stop: 1)
  let _: Int = try await leader.zremrangebyscore("a", min: 1.5, max: 1.5)
  let _: SortedSetMembers = try await leader.zrevrange("a", start: 1, stop: 1, withscores: true)
  let _: [Bytes] = try await leader.zrevrangebylex("a", max: "a", min: "a")
  let _: SortedSetMembers = try await leader.zrevrangebyscore(
    "a", max: 1.5, min: 1.5, withscores: true, limit: .init(offset: 1, count: 1))
  let _: MemberRank? = try await leader.zrevrank("a", member: "a")
  let _:
    ScanPage<
      [KeyspaceContent.Scored]
    > = try await leader.zscan("a", cursor: 1, pattern: "b", count: 1)
  let _: Double? = try await leader.zscore("a", member: "a")
  let _: SortedSetMembers = try await leader.zunion(keys: ["a"], weights: [1], aggregate: .sum, withscores: true)
  let _: Int = try await leader.zunionstore(destination: "a", keys: ["a"])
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
