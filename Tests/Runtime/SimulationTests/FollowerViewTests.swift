import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernSimulation

/// Cursors, events, counts and expiry on a follower are those of one server.
@Suite(.long) struct FollowerViewTests {
  private let cluster: RelayCluster
  private var world: World { cluster.world }
  private var client: Terminal { cluster.client }
  private var direct: Terminal { cluster.direct }
  private let names = (0..<600).map { "k\($0)" }

  init() throws { cluster = try RelayCluster() }

  /// The cursor, and the names in the page.
  private func page(_ reply: String) -> (cursor: String, names: [String]) {
    let words = reply.split { "[] ".contains($0) }.map(String.init)
    return (words.first ?? "", words.filter { $0.hasPrefix("k") })
  }

  @Test(arguments: ["SCAN", "SSCAN set", "HSCAN hash", "ZSCAN sorted"])
  func `a scan returns everything through all members and a change of the leader`(command: String) {
    direct.pipeline(
      "MSET " + names.map { $0 + " 1" }.joined(separator: " "), "SADD set " + names.joined(separator: " "),
      "HSET hash " + names.map { $0 + " 1" }.joined(separator: " "),
      "ZADD sorted " + names.map { "1 " + $0 }.joined(separator: " "))
    let terminals = cluster.members.map(cluster.connect)
    for hasHandover in [false, true] {
      var (cursor, seen) = ("0", [String]())
      for turn in 0..<200 where turn == 0 || cursor != "0" {
        if hasHandover, turn == 4 { cluster.handOver(to: cluster.other) }
        let request = "\(command) \(cursor) COUNT 40"
        let replies =
          turn % 4 == 3 ? terminals[turn % 3].pipeline("MULTI", request, "EXEC") : [terminals[turn % 3](request)]
        let next = page(replies.last ?? "")
        (cursor, seen) = (next.cursor, seen + next.names)
      }
      #expect(cursor == "0" && Set(seen) == Set(names) && (hasHandover || seen.count == names.count))
    }
  }

  @Test func `without forwarding, a follower refuses the cursor of another member`() {
    cluster.everywhere("CONFIG", "SET", "tern-forward", "no")
    direct("MSET " + names.map { $0 + " 1" }.joined(separator: " "))
    #expect(client("SCAN \(page(direct("SCAN 0")).cursor)").hasPrefix("-ERR invalid cursor"))
    #expect(!page(client("SCAN \(page(client("SCAN 0")).cursor)")).names.isEmpty)
  }

  @Test(arguments: ["BY nosort", "BY missing:* ALPHA"])
  func `pages of SORT_RO are the same on all members`(order: String) {
    direct("SADD set " + names.joined(separator: " "))
    #expect(Set(cluster.members.map { cluster.connect(to: $0)("SORT_RO set \(order) LIMIT 100 10") }).count == 1)
  }

  @Test(arguments: ["no", "yes"])
  func `a follower publishes the keyspace events of its leader`(isLazy: String) {
    cluster.everywhere(
      "CONFIG", "SET", "notify-keyspace-events", "EAn", "lazyfree-lazy-expire", isLazy, "lazyfree-lazy-eviction", isLazy
    )
    let listeners = [cluster.leader, cluster.follower].map(cluster.connect)
    for listener in listeners { listener("PSUBSCRIBE *") }
    client.pipeline(
      "SET a 1 PX 50", "INCRBYFLOAT f 1.5", "HINCRBYFLOAT h x 1.5", "HPEXPIRE h 50 FIELDS 1 x", "HINCRBYFLOAT h x 1",
      "SADD s a b",
      "SPOP s",
      "SPOP s", "ZINCRBY z 1 a", "ZADD z 2 b 3 c", "ZREMRANGEBYSCORE z 1 1", "ZREMRANGEBYLEX z [b [b", "RPUSH l 2 1",
      "SORT l STORE l",
      "GEOADD g 1 1 a", "GEOSEARCHSTORE g g FROMMEMBER a BYRADIUS 1 km", "GEORADIUS g 1 1 1 km STORE d", "MULTI",
      "DEL d", "ZINCRBY z 1 c",
      "EXEC")
    client.pipeline("XADD x IDMP producer message * f v", "XCFGSET x IDMP-MAXSIZE 10")
    world.run(for: 500)
    direct.pipeline("CONFIG SET maxmemory-policy allkeys-random maxmemory 1", "GET f", "CONFIG SET maxmemory 0")
    direct("PUBLISH __sentinel__:hello internal")
    let events = listeners.map { $0.replies(.max, within: 500) }
    #expect(events[0] == events[1] && events[1].allSatisfy { $0.contains("__keyevent@0__") })
    for name in ["expired", "evicted", "hexpired", "spop", "zincr", "sortstore"] {
      #expect(events[1].contains { $0.contains(":\(name) ") })
    }
  }

  @Test func `PUBLISH and PUBSUB count the subscribers of all members, also after a handover`() {
    let listeners = cluster.members.map(cluster.connect)
    // The report takes longer than the reply would.
    world.slowLinks[World.Direction(from: cluster.follower.host, to: cluster.leader.host)] = world.now + 300
    for (count, listener) in listeners.enumerated() {
      listener("SUBSCRIBE news")
      #expect(direct("PUBLISH news a") == "\(count + 1)")
    }
    let pattern = cluster.connect(to: cluster.other)
    pattern.pipeline("PSUBSCRIBE n*", "SSUBSCRIBE shard")
    func counts() -> [String] {
      client.pipeline("PUBSUB NUMSUB news", "PUBSUB NUMPAT", "PUBSUB SHARDCHANNELS", "SPUBLISH shard a")
    }
    #expect(counts() == ["[news 3]", "1", "[shard]", "1"])
    listeners[1].close()
    world.run(for: 500)
    cluster.handOver(to: cluster.follower)
    world.run(for: 500)
    #expect(counts() == ["[news 2]", "1", "[shard]", "1"])
    world.crash(cluster.other.host)
    world.run(for: 100)
    #expect(client("PUBLISH news b") == "1")
  }

  @Test func `a subscriber is disconnected if its member misses messages`() {
    #expect(client("SUBSCRIBE news") == "[subscribe news 1]" && direct("CONFIG SET repl-backlog-size 16384") == "OK")
    world.partition([cluster.follower.host], from: cluster.members.map(\.host))
    world.run(for: 2000)
    direct("PUBLISH news missed")
    direct.pipeline("CLIENT KILL TYPE replica", "SET long " + String(repeating: "x", count: 3 << 20), "BGREWRITEAOF")
    world.run(for: 2000)
    world.heal()
    #expect(world.run(for: 5000) { _ in client.isClosed })
  }

  @Test func `a member without a leader refuses PUBLISH, but still takes subscribers`() {
    for node in [cluster.leader, cluster.other] { world.crash(node.host) }
    #expect(cluster.connect(to: cluster.follower)("SUBSCRIBE news") == "[subscribe news 1]")
    for command in ["PUBLISH news a", "EVAL return(redis.call('SET','k',1)) 0", "WAIT 1 0"] {
      #expect(client(command).hasPrefix("-NOLEADER"))
    }
  }

  @Test(arguments: ["", " BCAST"])
  func `NOLOOP leaves out a client's own forwarded writes, and no others`(mode: String) {
    client.pipeline("HELLO 3", "CLIENT TRACKING on NOLOOP" + mode)
    let script = "EVAL return(redis.call('SET','k',1)) 0"
    for write in [
      ["SET k 1"], ["MULTI", "SET k 1", "SET j 1", "EXEC"], [script], ["SELECT 1", "SET k 1"], ["PUBLISH c m"],
    ] {
      client.send(["GET k"] + write)
      #expect(!client.replies(.max, within: 300).contains { $0.contains("invalidate") }, "\(write)")
      client("GET k")
      direct("SET k 2")
      #expect(client.replies(.max, within: 300) == ["[invalidate [k]]"], "\(write)")
    }
  }

  @Test(arguments: [false, true])
  func `a member that is cut off disconnects clients with caches`(isLeader: Bool) {
    let node = isLeader ? cluster.leader : cluster.follower
    let (cache, plain) = (cluster.connect(to: node), cluster.connect(to: node))
    cache.pipeline("HELLO 3", "CLIENT TRACKING on", "GET k")
    world.run(for: 3000)
    #expect(!cache.isClosed)
    world.partition([node.host], from: cluster.members.map(\.host))
    world.run(for: 1700)
    #expect(cache.isClosed && !plain.isClosed)
  }

  @Test(arguments: [-60_000, 60_000] as [Int64])
  func `keys expire by the leader's clock`(skew: Int64) {
    #expect(direct.pipeline("SET k v EX 30", "HSET h f v", "HEXPIRE h 30 FIELDS 1 f") == ["OK", "1", "[1]"])
    world.moveWallClock(of: cluster.follower.host, by: skew)
    #expect(client.pipeline("GET k", "TTL k", "HGET h f") == ["v", "30", "v"])
    // The leader keeps it, so only the follower's clock can hide it.
    direct("CLIENT PAUSE 40000 WRITE")
    world.run(for: 31_000)
    #expect(client("GET k") == "nil")
  }

  @Test func `all members agree on deliveries, and on when a consumer has asked`() {
    direct.pipeline("XADD s 1-1 a 1", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >")
    world.run(for: 5000)
    direct("XREADGROUP GROUP g c STREAMS s 0")
    #expect(client("XPENDING s g IDLE 1000 - + 9") == "[]" && client("XPENDING s g - + 9").hasSuffix(" 2]]"))
    world.run(for: 5000)
    direct("XREADGROUP GROUP g c STREAMS s >")
    #expect(
      client("XINFO CONSUMERS s g").split(separator: " ").drop { $0 != "idle" }.dropFirst().first.flatMap { Int($0) }
        ?? .max < 1000)
  }

  @Test func `a follower does not evict by itself`() {
    #expect(client("CONFIG SET replica-ignore-maxmemory no maxmemory-policy allkeys-random maxmemory 1") == "OK")
    direct("MSET " + names.map { $0 + " 1" }.joined(separator: " "))
    world.run(for: 500)
    #expect(client("DBSIZE") == "\(names.count)")
    #expect(world.transcript.count { $0.contains("replica-ignore-maxmemory no is ignored") } == 1)
  }
}
