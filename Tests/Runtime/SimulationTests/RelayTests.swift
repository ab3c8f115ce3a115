import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernSimulation

/// Clients of a follower: linearizable reads, and forwarded writes.
@Suite(.long) struct RelayTests {
  private let cluster: RelayCluster
  private var world: World { cluster.world }
  private var leader: SimulatedNode { cluster.leader }
  private var follower: SimulatedNode { cluster.follower }
  private var other: SimulatedNode { cluster.other }
  private var client: Terminal { cluster.client }
  private var direct: Terminal { cluster.direct }

  init() throws { cluster = try RelayCluster() }

  @Test func `a follower that is behind answers with the latest value, and with old ones only on request`() {
    cluster.everywhere("CONFIG", "SET", "tern-forward", "no")
    #expect(direct("SET k old") == "OK" && client("GET k") == "old")
    world.cut(from: [leader.host], to: [follower.host])
    #expect(direct("SET k new") == "OK")
    #expect(Terminal(world, to: follower).pipeline("CLIENT DURABILITY async", "GET k") == ["OK", "old"])
    client.send(["GET k", "KEYS *", "EVAL return(redis.call('GET','k')) 0", "MULTI", "GET k", "EXEC", "SET k x"])
    #expect(client.replies(1, within: 300) == [])
    world.heal()
    #expect(
      client.replies(7) == [
        "new", "[k]", "new", "OK", "QUEUED", "[new]", "-READONLY You can't write against a read only replica.",
      ])
  }

  @Test func `a follower without a leader says so`() {
    cluster.everywhere("CONFIG", "SET", "tern-forward", "no")
    for node in [leader, other] { world.crash(node.host) }
    #expect(client("GET k").hasPrefix("-NOLEADER"))
    #expect(
      client.pipeline("CONFIG SET tern-forward yes", "SET k v", "PING").map { $0.prefix(9) } == [
        "OK", "-NOLEADER", "PONG",
      ])
  }

  @Test func `a reply does not show a write that is not committed`() throws {
    world.restart(3)
    world.restart(4)
    for node in world.nodes where node.isUp { _ = Terminal(world, to: node)("CONFIG SET tern-size 5") }
    try world.settle(voters: 5)
    client.send(["XREAD BLOCK 0 STREAMS s 0"])
    world.run(for: 100)
    for host in [other.host, 3, 4] { world.putToSleep(host) }
    direct.send(["XADD s 1-1 a b"])
    #expect(client.replies(1, within: 500) == [])
    world.wakeAll()
    #expect(client.replies(1) == ["[[s [[1-1 [a b]]]]]"])
  }

  @Test func `a pipeline keeps its order, its database and its protocol`() {
    let replies: [String] = client.pipeline(
      "GET n", "INCR n", "GET n", "PING", "SELECT 3", "HSET h a 1", "NOSUCH", "INCR h", "MULTI", "SELECT 4", "INCR n",
      "EXEC", "GET n")
    #expect(
      replies.map { $0.prefix(10) } == [
        "nil", "1", "1", "PONG", "OK", "1", "-ERR unkno", "-WRONGTYPE", "OK", "QUEUED", "QUEUED", "[OK 1]", "1",
      ])
    #expect(direct.pipeline("SELECT 4", "GET n") == ["OK", "1"])
    // RESP3 has a map here, and RESP2 a string.
    #expect(
      client.pipeline("EVAL return{double=1.5} 0", "HELLO 3", "EVAL return{double=1.5} 0").map { $0.prefix(3) } == [
        "1.5", "[se", "nil",
      ])
    client.send(["CLIENT REPLY SKIP", "INCR n", "CLIENT REPLY SKIP", "GET n", "INCR n", "QUIT"])
    #expect(client.replies(2) == ["3", "OK"])
    #expect(world.run(for: 100) { _ in client.isClosed })
  }

  @Test func `WATCH sees the writes of all members, and fails after a change of the leader`() {
    #expect(client.pipeline("WATCH k", "GET k", "MULTI", "SET k 1", "EXEC") == ["OK", "nil", "OK", "QUEUED", "[OK]"])
    #expect(client("WATCH k") == "OK" && direct("SET k 2") == "OK")
    #expect(client.pipeline("MULTI", "GET k", "EXEC") == ["OK", "QUEUED", "nil"])
    #expect(client.pipeline("WATCH k", "UNWATCH") == ["OK", "OK"] && direct("SET k 3") == "OK")
    #expect(client.pipeline("MULTI", "INCR k", "EXEC", "WATCH k").suffix(2) == ["[4]", "OK"])
    #expect(direct("WATCH k") == "OK")
    cluster.handOver(to: other)
    for terminal in [client, direct] {
      #expect(terminal.pipeline("MULTI", "INCR k", "EXEC", "GET k") == ["OK", "QUEUED", "nil", "4"])
    }
    #expect(client.pipeline("MULTI", "INCR", "INCR k", "EXEC").last?.hasPrefix("-EXECABORT") == true)
  }

  @Test func `scripts, messages and WAIT go to the leader`() {
    let sha: String = client("SCRIPT LOAD return(redis.call('INCR','n'))")
    #expect(
      client.pipeline("EVALSHA \(sha) 0", "WAIT 2 0", "WAITAOF 0 2 5000").map { $0.suffix(2) } == ["1", "2", "2]"])
    let listener: Terminal = Terminal(world, to: other)
    listener("SUBSCRIBE news")
    client("PUBLISH news hello")
    #expect(listener.replies(1) == ["[message news hello]"])
  }

  @Test func `a blocking command survives a handover, and takes nothing for a client that has gone`() {
    let gone: Terminal = Terminal(world, to: follower)
    gone.send(["BLPOP q 0"])
    world.run(for: 50)
    client.send(["BLPOP q 0", "LLEN q"])
    gone.close()
    world.run(for: 50)
    cluster.handOver(to: other)
    world.run(for: 500)
    #expect(direct("RPUSH q a b") == "2")
    #expect(client.replies(2) == ["[q a]", "1"])
    #expect(client("BLPOP empty 0.1") == "nil")
  }

  @Test func `a command runs with the rights of its user on both members`() {
    cluster.everywhere("ACL", "SETUSER", "shop", "on", ">secret", "~shop:*", "+@all")
    #expect(client("AUTH shop secret") == "OK")
    #expect(
      client.pipeline("SET shop:a 1", "SET other 1", "SET shop:b 1").map { $0.prefix(7) } == ["OK", "-NOPERM", "OK"])
    #expect(client("EVAL return(redis.call('SET','other',1)) 0").contains("ACL failure in script"))
    #expect(client.pipeline("MULTI", "SET shop:a 2", "AUTH default any", "EXEC").last?.hasPrefix("-EXECABORT") == true)
    #expect(direct("ACL SETUSER shop -set") == "OK" && client("SET shop:a 2").hasPrefix("-NOPERM"))
    #expect(direct("ACL DELUSER shop") == "1")
    world.run(for: 50)
    #expect(client.isClosed)
    #expect(direct.pipeline("GET shop:a", "EXISTS other shop:n") == ["1", "0"])
  }

  @Test(arguments: [
    "TERN-RELAY", "TERN-READ", "TERN-COMMITTED", "TERN-RUN 1 0 2 default here FLUSHALL", "TERN-PEER run=1",
    "TERN-FROM run 1",
    "TERN-LISTEN 1 0 news 1", "TERN-SCRIPTS 0", "TERN-SCRIPT 1 sha text",
  ])
  func `only a member may relay or take part`(option: String) {
    #expect(direct.pipeline("ACL SETUSER copy on >secret +replconf +psync", "AUTH copy secret") == ["OK", "OK"])
    #expect(direct("REPLCONF " + option).hasPrefix("-NOPERM"))
  }

  @Test func `a client waits through a failover, and a write without an answer is not repeated`() {
    #expect(client("INCR n") == "1")
    world.cut(from: [leader.host], to: [follower.host])
    client.send(["INCR n"])
    world.run(for: 50)
    world.crash(leader.host)
    #expect(client.replies(1).first?.hasPrefix("-UNCERTAIN") == true)
    #expect(client("INCR n") == "3")
  }

  @Test func `handovers under load cause no error`() throws {
    var sum: Int = 0
    for target in [follower, other, leader, other] {
      let order: Terminal = Terminal(world, to: try #require(world.workingLeader))
      order.send(["TERN HANDOVER \(target.address):6379"])
      for _ in 0..<40 {
        for terminal in [client, direct] {
          sum += 1
          #expect(terminal("INCR n") == "\(sum)")
        }
      }
      #expect(order.replies(1) == ["OK"])
      #expect(try world.settle().leader === target)
    }
  }
}
