import TernEngine
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// Blocking commands and transactions of a follower's clients, whose leader fails before it answers.
@Suite(.long) struct LostReplyTests {
  private let cluster: RelayCluster
  private var world: World { cluster.world }
  private var client: Terminal { cluster.client }
  private var direct: Terminal { cluster.direct }

  init() throws { cluster = try RelayCluster() }

  /// One of them will lead.
  private var survivors: [SimulatedNode] { [cluster.follower, cluster.other] }

  private func waiting(_ command: String, on node: SimulatedNode) -> Terminal {
    let worker: Terminal = cluster.connect(to: node)
    worker.send([command])
    world.run(for: 20)
    return worker
  }

  /// The commands of `body` are committed, but the follower hears of that only from the next leader.
  private func crashLeader(after body: () -> Void) {
    world.cut(from: [cluster.leader.host], to: [cluster.follower.host])
    body()
    world.run(for: 50)
    world.crash(cluster.leader.host)
  }

  @Test func `idle workers go on waiting after a crash of the leader`() {
    let kinds: [(wait: String, push: String, reply: String)] = [
      ("BLPOP a@ 0", "RPUSH a@ x", "[a@ x]"), ("BLMOVE b@ taken LEFT LEFT 60", "RPUSH b@ x", "x"),
      ("BZPOPMIN c@ 0", "ZADD c@ 1 x", "[c@ x 1]"), ("BLMPOP 60 1 d@ LEFT", "RPUSH d@ x", "[d@ [x]]"),
      ("XREADGROUP GROUP g new BLOCK 0 STREAMS s@ >", "XADD s@ 1-1 f v", "[[s@ [[1-1 [f v]]]]]"),
    ]
    var workers: [(terminal: Terminal, push: String, reply: String)] = []
    for node in survivors {
      func own(_ text: String) -> String { text.replacing("@", with: "\(node.host)") }
      #expect(direct(own("XGROUP CREATE s@ g 0 MKSTREAM")) == "OK")
      workers += kinds.map { (waiting(own($0.wait), on: node), own($0.push), own($0.reply)) }
    }
    world.crash(cluster.leader.host)
    world.run(for: 8000)
    for worker in workers {
      client(worker.push)
      #expect(worker.terminal.replies(1) == [worker.reply])
    }
  }

  @Test func `a worker gets the element that the crashed leader took for it, and the other one waits`() {
    let workers: [Terminal] = (0..<2).map { _ in waiting("BLPOP jobs 0", on: cluster.follower) }
    crashLeader { #expect(direct("RPUSH jobs a") == "1") }
    #expect(workers[0].replies(1) == ["[jobs a]"])
    #expect(client("RPUSH jobs b c") == "2" && workers[1].replies(1) == ["[jobs b]"])
    #expect(client("LRANGE jobs 0 -1") == "[c]")
  }

  @Test func `a transaction that is answered from its receipt keeps its script`() {
    crashLeader { client.send(["MULTI", "EVAL return(redis.call('INCR','n')) 0", "EXEC"]) }
    #expect(client.replies(3).last == "[1]")
    #expect(client("EVALSHA 82143c3bee4e7326885466df2c31469ba2cdd9fe 0") == "2")
  }

  @Test func `the late receipt of an earlier command does not answer the next one`() {
    #expect(direct("RPUSH jobs a") == "1")
    for (id, served) in cluster.leader.sessions where served.session.gates.contains(.replica) {
      if served.session.address.hasPrefix(cluster.follower.address + ":") { world.connections[id]?.isSilent = true }
    }
    client.send(["BLPOP jobs 0", "BLPOP jobs 0"])
    #expect(client.replies(1) == ["[jobs a]"])
    world.run(for: 50)
    world.crash(cluster.leader.host)
    #expect(
      cluster.connect(to: cluster.other)("LLEN jobs") == "0"
        && cluster.connect(to: cluster.other)("RPUSH jobs b") == "1")
    #expect(client.replies(1) == ["[jobs b]"])
  }

  @Test func `an element that is too long for a receipt is reported as uncertain`() {
    let worker: Terminal = waiting("BLPOP jobs 0", on: cluster.follower)
    crashLeader { #expect(direct("RPUSH jobs \(String(repeating: "x", count: 70_000)) b") == "2") }
    #expect(worker.replies(1).first?.hasPrefix("-UNCERTAIN") == true)
    #expect(client("LRANGE jobs 0 -1") == "[b]")
  }

  @Test func `a full sync may hide a receipt, so the command is not sent again`() {
    cluster.everywhere("CONFIG", "SET", "repl-diskless-sync-delay", "0")
    let worker: Terminal = waiting("BLPOP jobs 0", on: cluster.follower)
    crashLeader { #expect(direct("RPUSH jobs a b") == "2") }
    world.perform(in: cluster.follower) { core, _ in core.renewHistory() }
    #expect(worker.replies(1).first?.hasPrefix("-UNCERTAIN") == true)
    #expect(client("LRANGE jobs 0 -1") == "[b]")
  }

  @Test(arguments: [true, false])
  func `a transaction runs once, and its client gets the reply`(hasArrived: Bool) {
    if !hasArrived { world.cut(from: [cluster.follower.host], to: [cluster.leader.host]) }
    crashLeader { client.send(["MULTI", "SELECT 2", "INCR n", "EXEC", "GET n"]) }
    #expect(client.replies(5) == ["OK", "QUEUED", "QUEUED", "[OK 1]", "1"])
  }

  @Test(arguments: [(7, "8"), (8, "-UNCERTAIN")])
  func `the first writes after a wait have receipts too`(earlier: Int, reply: String) {
    #expect(client("BLPOP jobs 0.01") == "nil")
    for _ in 0..<earlier { client("INCR n") }
    crashLeader { client.send(["INCR n"]) }
    #expect(client.replies(1).first?.hasPrefix(reply) == true && client("GET n") == "\(earlier + 1)")
  }

  @Test func `a transaction that did not arrive fails if it has watches`() {
    #expect(client("WATCH n") == "OK")
    world.cut(from: [cluster.follower.host], to: [cluster.leader.host])
    crashLeader { client.send(["MULTI", "INCR n", "EXEC", "GET n"]) }
    #expect(client.replies(4) == ["OK", "QUEUED", "nil", "nil"])
  }

  @Test(arguments: [true, false])
  func `a wait keeps its deadline under the next leader`(crashes: Bool) {
    #expect(direct("XGROUP CREATE s block 0 MKSTREAM") == "OK")
    let end: Int64 = world.now + 8000
    let workers: [Terminal] = (crashes ? survivors : cluster.members).flatMap { node in
      ["BLPOP q 8", "BZMPOP 8 1 z MIN", "XREADGROUP GROUP block 1 BLOCK 8000 STREAMS s >"].map { waiting($0, on: node) }
    }
    world.run(for: 3000)
    if crashes { world.crash(cluster.leader.host) } else { cluster.handOver(to: cluster.other) }
    world.run(for: end - 100 - world.now)
    for worker in workers { #expect(worker.replies(1, within: 1) == []) }
    world.run(for: 1000)
    for worker in workers { #expect(worker.replies(1, within: 1) == ["nil"]) }
  }

  @Test(arguments: [true, false])
  func `after an uncertain EXEC, only a silent client is disconnected`(isOnLeader: Bool) {
    let node: SimulatedNode = isOnLeader ? cluster.leader : cluster.follower
    let (silent, busy): (Terminal, Terminal) = (cluster.connect(to: node), cluster.connect(to: node))
    for terminal in [silent, busy] { #expect(terminal.pipeline("MULTI", "INCR n") == ["OK", "QUEUED"]) }
    world.partition([node.host], from: cluster.members.map(\.host).filter { $0 != node.host })
    for terminal in [silent, busy] { terminal.send(["EXEC"]) }
    for terminal in [silent, busy] { #expect(terminal.replies(1).first?.hasPrefix("-UNCERTAIN") == true) }
    world.run(for: 10)
    #expect(busy("PING") == "PONG")
    world.run(for: 1000)
    #expect(silent.isClosed && !busy.isClosed)
  }
}
