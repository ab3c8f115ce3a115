import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernSimulation

/// A connection that outlives its leader keeps its state, or is closed.
@Suite(.long) struct ConnectionStateTests {
  private let cluster: RelayCluster
  private var world: World { cluster.world }
  private var client: Terminal { cluster.client }
  private var direct: Terminal { cluster.direct }

  init() throws { cluster = try RelayCluster() }

  /// That of the script that returns `number`.
  private func sha1(_ number: Int) -> String { Hex.text(SHA1.digest(Array("return(\(number))".utf8))) }

  private func crashLeader() {
    world.crash(cluster.leader.host)
    #expect(world.run(for: 20_000) { $0.workingLeader != nil })
  }

  @Test func `scripts survive a crash of the leader, and reach a member that starts later`() throws {
    direct("SCRIPT LOAD return(1)")
    client.pipeline("EVAL return(2) 0", "MULTI", "SCRIPT LOAD return(3)", "EVAL return(4) 0", "EXEC")
    crashLeader()
    #expect((1...4).map { client("EVALSHA \(sha1($0)) 0") } == ["1", "2", "3", "4"])
    world.restart(cluster.leader.host)
    #expect(cluster.connect(to: try world.settle().leader)("TERN HANDOVER \(cluster.leader.address):6379") == "OK")
    #expect(cluster.connect(to: cluster.leader)("SCRIPT SHOW \(sha1(3))") == "return(3)")
  }

  @Test func `a script is kept if its first call fails because of the leader`() throws {
    let watcher = cluster.connect(to: cluster.follower)
    watcher("WATCH k")
    world.cut(from: [cluster.follower.host], to: [cluster.leader.host])
    client.send(["EVAL return(1) 0"])
    world.run(for: 50)
    for node in [cluster.leader, cluster.other] { world.crash(node.host) }
    #expect(client.replies(1).first?.hasPrefix("-UNCERTAIN") == true)
    #expect(client("EVAL return(2) 0").hasPrefix("-NOLEADER"))
    world.heal()
    for node in [cluster.leader, cluster.other] { world.restart(node.host) }
    try world.settle()
    #expect(watcher.pipeline("MULTI", "EVAL return(3) 0", "EXEC").last == "nil")
    #expect((1...3).map { client("EVALSHA \(sha1($0)) 0") } == ["1", "2", "3"])
  }

  @Test func `a member that has missed SCRIPT FLUSH does not undo it`() throws {
    client("SCRIPT LOAD return(1)")
    world.partition([cluster.follower.host], from: cluster.members.map(\.host))
    direct.pipeline("CLIENT KILL TYPE normal", "PING")
    direct.pipeline("SCRIPT FLUSH", "SCRIPT LOAD return(2)")
    world.heal()
    try world.settle()
    #expect(client("SCRIPT EXISTS \(sha1(1)) \(sha1(2))") == "[0 1]")
    cluster.handOver(to: cluster.follower)
    #expect(client("SCRIPT EXISTS \(sha1(1)) \(sha1(2))") == "[0 1]")
  }

  @Test func `all members keep the scripts in use, and no more than one server would`() {
    func evaluate(_ numbers: Range<Int>) {
      client.send(numbers.map { "EVAL return(\($0)) 0" } + ["EVALSHA \(sha1(1)) 0"])
      #expect(client.replies(numbers.count + 1).last == "1")
    }
    client("SCRIPT LOAD return(0)")
    for numbers in [1..<300, 300..<600] { evaluate(numbers) }
    cluster.handOver(to: cluster.other)
    for numbers in [600..<900, 900..<1200] { evaluate(numbers) }
    #expect(client("EVALSHA \(sha1(0)) 0") == "0")
    world.run(for: 200)
    for node in cluster.members {
      #expect(cluster.connect(to: node)("INFO memory").contains("number_of_cached_scripts:501\r\n"))
    }
  }

  @Test func `WAIT confirms asynchronous writes after a handover`() {
    let terminals = cluster.members.map(cluster.connect)
    for terminal in terminals { terminal.pipeline("CLIENT DURABILITY async", "INCR n") }
    cluster.handOver(to: cluster.other)
    #expect(terminals.map { $0("WAIT 2 0") } == ["2", "2", "2"])
  }

  @Test(arguments: [false, true])
  func `WAIT does not confirm a write that a failover has undone`(leadsAgain: Bool) throws {
    world.partition([cluster.leader.host], from: cluster.members.map(\.host))
    #expect(direct.pipeline("CLIENT DURABILITY async", "SET lost 1") == ["OK", "OK"])
    world.run(for: 5000)
    world.heal()
    let successor = try world.settle().leader
    if leadsAgain {
      let order = cluster.connect(to: successor)
      // A member that has just returned cannot be chosen at once.
      for _ in 0..<60 where world.workingLeader !== cluster.leader {
        order("TERN HANDOVER \(cluster.leader.address):6379")
        world.run(for: 500)
      }
      try #require(world.workingLeader === cluster.leader)
    }
    #expect(direct.pipeline("SET later 1", "GET lost") == ["OK", "nil"])
    direct.send(["WAIT 1 0"])
    #expect(direct.replies(1, within: 300) == [] && direct.isClosed)
  }

  @Test func `keys that a script has read are invalidated by a write, and by the end of the leader`() {
    let listener = cluster.connect(to: cluster.follower)
    let id = listener.pipeline("CLIENT ID", "SUBSCRIBE __redis__:invalidate")[0]
    client.pipeline("CLIENT TRACKING on REDIRECT \(id)", "EVAL return(redis.call('MGET','a','b')) 0")
    #expect(client.pipeline("SET a 1", "INCR a") == ["OK", "2"])
    #expect(listener.replies(1) == ["[message __redis__:invalidate [a]]"])
    cluster.handOver(to: cluster.other)
    #expect(listener.replies(1) == ["[message __redis__:invalidate nil]"])
  }

  @Test(arguments: [("maxmemory 1", "OOM"), ("min-replicas-to-write 3", "NOREPLICAS")])
  func `a forwarded transaction says why it has failed`(setting: String, code: String) {
    direct("CONFIG SET " + setting)
    let replies = client.pipeline("MULTI", "CLIENT SETNAME ada", "SET k v", "EXEC", "CLIENT GETNAME")
    #expect(replies[3].hasPrefix("-EXECABORT Transaction discarded because of: \(code) ") && replies[4] == "nil")
  }

  @Test func `without a leader, a transaction does not publish on one member only`() {
    for node in [cluster.leader, cluster.other] { world.crash(node.host) }
    world.run(for: 3000)
    #expect(client.pipeline("MULTI", "PUBLISH news a", "EXEC").last?.contains("NOLEADER") == true)
  }

  @Test func `a monitor gets the same refusals on all members`() {
    #expect(client.pipeline("MONITOR", "SET k v", "GET k") == direct.pipeline("MONITOR", "SET k v", "GET k"))
  }
}
