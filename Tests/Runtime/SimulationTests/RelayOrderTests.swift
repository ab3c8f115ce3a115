import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernSimulation

/// Requests of a follower's clients that are cut, late or lost: each runs at most once, in its order, and a refusal is
/// true.
@Suite(.long) struct RelayOrderTests {
  private let cluster: RelayCluster
  private var world: World { cluster.world }
  private var client: Terminal { cluster.client }
  private var direct: Terminal { cluster.direct }

  init() throws { cluster = try RelayCluster() }

  @Test func `a pipeline has the same replies wherever it is cut`() {
    #expect(direct.pipeline("SET a A", "SET lock first") == ["OK", "OK"])
    let bytes =
      RESPCommand.encode("GET", "a") + RESPCommand.encode("SET", "lock", "second", "NX") + Array("GET lock\r\n".utf8)
      + RESPCommand.encode("MGET", "a", "a")
    for cut in 1..<bytes.count {
      client.send(bytes: Array(bytes[..<cut]))
      world.run(for: 20)
      client.send(bytes: Array(bytes[cut...]))
      #expect(client.replies(4) == ["A", "nil", "first", "[A A]"], "cut at \(cut)")
    }
  }

  @Test(arguments: ["*1\r\n$x\r\n", "GET \"a\r\n"])
  func `a protocol error follows the replies to earlier commands`(malformed: String) {
    client.send(bytes: RESPCommand.encode("INCR", "n") + RESPCommand.encode("GET", "n") + Array(malformed.utf8))
    #expect(client.replies(3).map { $0.prefix(19) } == ["1", "1", "-ERR Protocol error"])
  }

  @Test func `only the reads of a pipeline are refused when no leader confirms them`() throws {
    for host in [3, 4] { world.restart(host) }
    for node in world.nodes where node.isUp { _ = cluster.connect(to: node)("CONFIG SET tern-size 5") }
    try world.settle(voters: 5)
    client.send(["XREAD BLOCK 0 STREAMS s 0", "SELECT 2", "ECHO kept"])
    world.run(for: 100)
    for host in [cluster.other.host, 3, 4] { world.crash(host) }
    direct.send(["XADD s 1-1 a b"])
    world.run(for: 50)
    client.send(["QUIT"])
    world.crash(cluster.leader.host)
    #expect(client.replies(4).map { $0.prefix(9) } == ["-NOLEADER", "OK", "kept", "OK"])
  }

  @Test func `a write that arrives late on a link that was given up does not overwrite a newer one`() throws {
    let old = try cluster.relayConnection()
    world.partition([cluster.follower.host], from: [cluster.leader.host])
    #expect(client("SET x older").hasPrefix("-UNCERTAIN"))
    let late = try #require(world.connections[old]?.toServer)
    world.connections[old]?.toServer = []
    world.heal()
    #expect(client("SET x newer") == "OK")
    for piece in late { world.enqueue(piece, on: old, toServer: true) }
    world.run(for: 500)
    #expect(direct("GET x") == "newer")
  }

  @Test func `a write that has not reached the leader is sent again, and runs once`() {
    world.cut(from: [cluster.follower.host], to: [cluster.leader.host])
    client.send(["INCR n"])
    world.run(for: 2000)
    world.heal()
    #expect(client.replies(1) == ["1"] && direct("GET n") == "1")
  }

  @Test func `a connection of a member stops writing when a newer one arrives, or the leadership ends`() {
    let (old, new, stranger) = (cluster.connect(to: cluster.leader), cluster.connect(to: cluster.leader), direct)
    #expect(old.pipeline("CLIENT CAPA tern-from run 1", "INCR n") == ["OK", "1"])
    #expect(stranger("CLIENT CAPA tern-from another 9") == "OK" && old("INCR n") == "2")
    #expect(new("CLIENT CAPA tern-from run 2") == "OK")
    #expect(old("INCR n").hasPrefix("-NOLEADER") && new("INCR n") == "3")
    cluster.handOver(to: cluster.other)
    world.run(for: 500)
    #expect(new("INCR n").hasPrefix("-NOLEADER") && client("GET n") == "3")
  }

  @Test func `a worker that has got UNCERTAIN takes no later job`() {
    client.send(["BLPOP jobs 0"])
    world.run(for: 50)
    world.partition([cluster.follower.host], from: [cluster.leader.host, cluster.other.host])
    #expect(client.replies(1).first?.hasPrefix("-UNCERTAIN") == true)
    #expect(direct.pipeline("RPUSH jobs a", "LLEN jobs") == ["1", "1"])
  }

  @Test func `a worker goes on waiting through a pause of its member`() {
    client.send(["BLPOP jobs 0"])
    world.run(for: 50)
    world.putToSleep(cluster.follower.host)
    world.run(for: 3000)
    #expect(direct.pipeline("RPUSH jobs a", "LLEN jobs") == ["1", "1"])
    world.wakeAll()
    #expect(client.replies(1) == ["[jobs a]"])
  }

  @Test func `clients that wait on the leader and on a follower outlast a handover`() {
    let readers = [cluster.leader, cluster.follower].map(cluster.connect)
    for reader in readers { reader.send(["XREAD BLOCK 0 STREAMS s $"]) }
    direct.send(["BLPOP jobs 0", "LLEN jobs"])
    world.run(for: 50)
    cluster.handOver(to: cluster.other)
    world.run(for: 500)
    #expect(client.pipeline("RPUSH jobs a b", "XADD s 1-1 f v") == ["2", "1-1"])
    #expect(direct.replies(2) == ["[jobs a]", "1"])
    for reader in readers { #expect(reader.replies(1) == ["[[s [[1-1 [f v]]]]]"]) }
  }

  @Test func `a relay that is dropped silently is replaced`() throws {
    world.connections[try cluster.relayConnection()]?.isSilent = true
    #expect(client("INCR n").hasPrefix("-UNCERTAIN"))
    #expect(client("INCR n") == "1")
  }

  @Test func `the limits of one client do not apply to the relay`() throws {
    let link = try cluster.relayConnection()
    cluster.everywhere("CONFIG", "SET", "timeout", "1")
    client.send(["BLPOP jobs 4"])
    world.run(for: 2500)
    let admin = cluster.connect(to: cluster.leader)
    #expect(admin.pipeline("CLIENT PAUSE 2500 ALL") == ["OK"])
    #expect(client.replies(1) == ["nil"])
    world.run(for: 1500)
    cluster.connect(to: cluster.leader)("CLIENT KILL TYPE normal")
    world.run(for: 100)
    #expect(try cluster.relayConnection() == link)
  }

  @Test func `CLIENT PAUSE on a follower holds back the writes of its clients`() {
    #expect(cluster.connect(to: cluster.follower)("CLIENT PAUSE 1000 WRITE") == "OK")
    client.send(["INCR n"])
    world.run(for: 500)
    #expect(direct("GET n") == "nil")
    #expect(client.replies(1) == ["1"])
  }

  @Test func `a forwarded script needs the rights of its user on the follower too`() {
    let admin = cluster.connect(to: cluster.follower)
    let script = "EVAL return(redis.call('INCR','other')) 0"
    #expect(client(script) == "1")
    #expect(admin("ACL SETUSER default resetkeys ~shop:* (%R~other +get)") == "OK")
    #expect(client(script).contains("ACL failure in script"))
    #expect(client("EVAL return(redis.call('GET','other')) 0") == "1")
    #expect(client("SORT shop:list BY secret:*").contains("denied"))
    #expect(admin("ACL SETUSER default allkeys") == "OK" && client(script) == "2")
    client.send(["BLPOP jobs 0"])
    world.run(for: 50)
    #expect(admin("ACL SETUSER default -blpop") == "OK")
    world.run(for: 50)
    #expect(
      direct.pipeline("RPUSH jobs a", "LLEN jobs") == ["1", "1"]
        && client.replies(1).first?.hasPrefix("-NOPERM") == true)
  }
}
