import TernEngine
import TernReplication
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// Users belong to the cluster. `OperationsTrial` has the crashes and partitions.
@Suite(.long) struct SharedUserTests {
  private static let create: String = "ACL SETUSER ada on >secret ~* &* +@all"
  private static let hash: [UInt8] = PasswordHash.of(Array("secret".utf8))

  private let cluster: RelayCluster
  private var world: World { cluster.world }

  init() throws {
    cluster = try RelayCluster()
    #expect(cluster.client(Self.create) == "OK")
  }

  private func ada(on node: SimulatedNode) -> Terminal {
    let terminal = cluster.connect(to: node)
    #expect(terminal("AUTH ada secret") == "OK")
    return terminal
  }

  private func everywhere(_ command: String) -> Set<String> {
    Set(cluster.members.map { cluster.connect(to: $0)(command) })
  }

  private func isolate(_ node: SimulatedNode) { world.partition([node.host], from: world.nodes.map(\.host)) }

  @Test func `a removal closes subscribers, waiting clients and monitors on all members`() {
    var terminals: [Terminal] = []
    for node in cluster.members {
      for command in ["SUBSCRIBE news", "BLPOP jobs 0", "MONITOR"] {
        terminals.append(ada(on: node))
        terminals.last?.send([command])
      }
    }
    world.run(for: 50)
    #expect(cluster.client.pipeline("ACL DELUSER ada ada nobody", "RPUSH jobs a", "LLEN jobs") == ["1", "1", "1"])
    world.run(for: 50)
    #expect(terminals.allSatisfy { $0.isClosed } && everywhere("ACL USERS") == ["[default]"])
  }

  @Test(arguments: ["ACL DELUSER ada", "ACL SETUSER ada resetchannels"])
  func `a subscriber gets no message that follows the end of its right`(change: String) {
    let subscribers = cluster.members.map(ada)
    for subscriber in subscribers { subscriber("SUBSCRIBE news") }
    cluster.direct.pipeline(change, "PUBLISH news after", "PUBLISH news after")
    world.run(for: 200)
    #expect(subscribers.allSatisfy { $0.isClosed && $0.replies(1, within: 10).isEmpty })
  }

  @Test func `a client that removes its own user gets the reply and nothing more`() {
    for node in [cluster.follower, cluster.leader] {
      cluster.direct(Self.create)
      let terminal = ada(on: node)
      terminal.send(["ACL DELUSER ada", "SET k v"])
      #expect(terminal.replies(1) == ["1"])
      world.run(for: 200)
      #expect(terminal.isClosed && cluster.direct("GET k") == "nil")
    }
  }

  @Test func `a change works in a transaction and with full memory, and commands about keys leave users alone`() {
    #expect(cluster.client.pipeline("MULTI", "ACL SETUSER bob on >pw (~a +get)", "SET k v", "EXEC").last == "[OK OK]")
    #expect(cluster.direct.pipeline("SWAPDB 0 1", "FLUSHALL", "CONFIG SET maxmemory 1") == ["OK", "OK", "OK"])
    #expect(cluster.client("ACL DELUSER ada") == "1")
    #expect(everywhere("AUTH bob pw") == ["OK"] && everywhere("ACL LIST").count == 1)
  }

  @Test(arguments: ["SET k v", "FLUSHALL"])
  func `an uncommitted change is not acknowledged, and is undone from memory or from the files`(write: String) throws {
    cluster.direct("ACL SETUSER bob on nopass")
    let open = ada(on: cluster.leader)
    world.run(for: 500)
    isolate(cluster.leader)
    cluster.connect(to: cluster.leader).send([write])
    #expect(
      cluster.direct.pipeline("ACL DELUSER bob", "ACL SETUSER eve on nopass").map { $0.prefix(10) } == [
        "-UNCERTAIN", "-UNCERTAIN",
      ])
    world.heal()
    try world.settle()
    #expect(everywhere("ACL USERS") == ["[ada bob default]"] && open("PING") == "PONG")
  }

  @Test func `a login with a revoked password ends when the member catches up, and earlier logins stay`() throws {
    let early = ada(on: cluster.follower)
    isolate(cluster.follower)
    #expect(cluster.direct("ACL SETUSER ada resetpass >other") == "OK")
    world.run(for: 1000)
    let late = ada(on: cluster.follower)
    late.send(["SET k v"])
    world.heal()
    try world.settle()
    #expect(late.isClosed && early("GET k") == "nil")
  }

  @Test func `a member that is cut off serves asynchronous reads only to its own users`() {
    let (named, own) = (ada(on: cluster.follower), cluster.client)
    for terminal in [named, own] { #expect(terminal.pipeline("CLIENT DURABILITY async", "GET k") == ["OK", "nil"]) }
    isolate(cluster.follower)
    #expect(named("GET k") == "nil")
    world.run(for: 1000)
    #expect(named("GET k").hasPrefix("-NOLEADER") && named("SYNC").hasPrefix("-NOLEADER") && own("GET k") == "nil")
  }

  @Test func `a command overrides the configuration until the user is returned to it`() throws {
    cluster.other.configuration.users = [["ada", "on", ">filed"].map { Array($0.utf8) }]
    world.crash(cluster.other.host)
    world.restart(cluster.other.host)
    try world.settle()
    #expect(
      everywhere("AUTH ada secret") == ["OK"] && world.transcript.contains { $0.contains("own definition is ignored") })
    #expect(cluster.client.pipeline("ACL SETUSER ada tern-configured", "ACL USERS") == ["OK", "[default]"])
    #expect(cluster.connect(to: cluster.other)("AUTH ada filed") == "OK")
  }

  @Test func `a member whose users an earlier release has dropped gets them again`() throws {
    world.run(for: 50)
    cluster.follower.core?.users?.replaceTable(by: UserTable())
    #expect(cluster.client("ACL USERS") == "[default]")
    cluster.handOver(to: cluster.other)
    try world.settle()
    #expect(everywhere("AUTH ada secret") == ["OK"])
  }

  @Test func `the members' password changes one member at a time, and never locks them out`() throws {
    let admins = cluster.members.map(cluster.connect)
    for admin in admins { #expect(admin("CONFIG SET requirepass old masterauth old") == "OK") }
    let mistakes = ["off", "reset", "<old", "nopass", "-psync", "-@admin"].map { "ACL SETUSER default " + $0 }
    for mistake in mistakes + ["CONFIG SET requirepass new"] {
      #expect(admins[1](mistake).contains("members log in to each other"))
    }
    for step in ["ACL SETUSER default >new", "CONFIG SET masterauth new", "CONFIG SET requirepass new"] {
      for admin in admins { #expect(admin(step) == "OK") }
    }
    #expect(!everywhere("AUTH old").contains("OK"))
    world.crash(cluster.leader.host)
    world.run(for: 100)
    #expect(admins[1]("SET k v") == "OK")
  }

  @Test func `a shared user cannot be removed while a member logs in with it`() throws {
    #expect(cluster.client("CONFIG SET masteruser ada masterauth secret") == "OK")
    cluster.handOver(to: cluster.other)
    try world.settle()
    for mistake in ["DELUSER ada", "SETUSER ada resetpass", "SETUSER ada -replconf"] {
      #expect(everywhere("ACL " + mistake).allSatisfy { $0.contains("members log in to each other") })
    }
  }

  @Test func `the user that a member will log in with is protected at once, and its former one is freed`() throws {
    #expect(cluster.direct("ACL SETUSER bob on >secret ~* &* +@all") == "OK")
    #expect(cluster.client("CONFIG SET masteruser ada masterauth secret") == "OK")
    world.run(for: 500)
    #expect(cluster.direct("ACL DELUSER ada").contains("members log in to each other"))
    cluster.direct("CLIENT KILL TYPE replica")
    world.run(for: 2000)
    #expect(cluster.client("CONFIG SET masteruser bob") == "OK")
    world.run(for: 13_000)
    #expect(
      cluster.direct("ACL DELUSER bob").contains("members log in to each other")
        && cluster.direct("ACL DELUSER ada") == "1")
    world.run(for: 2000)
    #expect(cluster.client("SET k v") == "OK")
  }

  @Test func `ACL LOAD on any member replaces the users of all`() throws {
    func load(_ text: String, on node: SimulatedNode) throws -> String? {
      let core = try #require(node.core)
      let caller = try core.openSession(address: "10.0.255.4:1", localAddress: "", now: node.now).get()
      var reply: String?
      core.loadUserFile(Array(text.utf8), caller: caller, now: node.now) { reply = $0 ?? "OK" }
      world.run(for: 300)
      return reply
    }
    #expect(try load("user bob on >pw", on: cluster.follower) == "OK" && everywhere("ACL USERS") == ["[bob default]"])
    #expect(try load("user cy on >pw", on: cluster.leader) == "OK" && everywhere("ACL USERS") == ["[cy default]"])
    #expect(
      try load("user default off", on: cluster.other)?.hasPrefix("ERR members") == true
        && everywhere("AUTH cy pw") == ["OK"])
  }

  @Test func `no password is sent on, and neither monitors nor slow logs show a hash`() {
    var sent: [UInt8] = []
    cluster.follower.intercept = { effect in
      if case .peer(.send(_, let bytes)) = effect { sent += bytes }
      return false
    }
    cluster.everywhere("CONFIG", "SET", "slowlog-log-slower-than", "0")
    let monitor = cluster.connect(to: cluster.other)
    monitor("MONITOR")
    #expect(cluster.client.pipeline(Self.create, "MULTI", Self.create, "EXEC").last == "[OK]")
    for login in ["AUTH ada secret", "HELLO 2 AUTH ada secret"] {
      #expect(cluster.client.pipeline("MULTI", "SET k v", login, "EXEC").last?.hasPrefix("-EXECABORT") == true)
    }
    #expect(sent.contains(Self.hash) && !sent.contains(Array("secret".utf8)))
    let shown = (everywhere("SLOWLOG GET 128") + monitor.replies(100, within: 200)).joined()
    #expect(shown.contains("__tern:users") && !shown.utf8.contains(Self.hash.prefix(16)))
  }

  @Test func `a replica that is not a member gets a log of the same length without users, from any offset`() throws {
    cluster.direct.pipeline("MULTI", "SET long \(String(repeating: "x", count: 40_000))", Self.create, "EXEC")
    world.run(for: 500)
    for node in [cluster.leader, cluster.follower] {
      let core = try #require(node.core)
      let start = core.engine.log.startOffset
      let log = try #require(core.engine.log.bytes(from: start))
      for skipped in [0, try #require(log.firstRange(of: Self.hash)).lowerBound] {
        let session = try core.openSession(address: "10.0.255.4:1", localAddress: "", now: node.now).get()
        defer { core.closeSession(session, now: node.now) }
        let request = RESPCommand.encode("PSYNC", "\(core.history.replid)", "\(start + Int64(skipped) + 1)")
        _ = request.withUnsafeBytes { core.receive(session, $0, now: node.now) }
        var stream: [UInt8] = []
        while let part = core.takeStream(for: session, limit: 50) { stream += part.bytes }
        #expect(
          stream.count == log.count - skipped && !stream.contains(Self.hash.prefix(8))
            && !stream.contains(Self.hash.suffix(8)))
        #expect(stream.count { $0 == UInt8(ascii: "x") } >= 40_000)
      }
    }
  }

  @Test func `the rights of the default user do not apply to the leader's stream`() {
    let terminals = cluster.members.map(ada)
    for terminal in terminals { #expect(terminal("ACL SETUSER default resetkeys") == "OK") }
    #expect(ada(on: cluster.leader).pipeline("MULTI", "INCR n", "INCR n", "EXEC").last == "[1 2]")
    #expect(terminals.map { $0("GET n") } == ["2", "2", "2"])
  }

  @Test func `a user that is turned off keeps its connections under a new leader`() {
    let terminal = ada(on: cluster.follower)
    #expect(terminal("INCR n") == "1" && cluster.direct("ACL SETUSER ada off") == "OK")
    cluster.handOver(to: cluster.other)
    #expect(terminal("INCR n") == "2")
    #expect(everywhere("AUTH ada secret").allSatisfy { $0.hasPrefix("-WRONGPASS") })
  }

  @Test func `under a leader that shares no users, only users that are not shared can change`() {
    world.run(for: 50)
    cluster.follower.core?.users?.isLeaderSharing = false
    for change in ["ACL DELUSER ada", "ACL SETUSER ada resetpass"] {
      #expect(cluster.client(change).contains("its leader does not share users"))
    }
    #expect(cluster.client.pipeline("ACL SETUSER bob on", "ACL USERS") == ["OK", "[ada bob default]"])
  }

  @Test func `a change of users does not log the leader's stream out`() {
    cluster.everywhere("CONFIG", "SET", "masterauth", "pw", "requirepass", "pw")
    #expect(ada(on: cluster.leader)("TERN HANDOVER \(cluster.other.address):6379") == "OK")
    let terminal = ada(on: cluster.leader)
    #expect(terminal.pipeline("ACL SETUSER bob on", "GET n") == ["OK", "nil"])
    let link = cluster.leader.core?.upstream.link
    // A connection without a login may send at most ten words.
    #expect(terminal.pipeline("INCR n", "RPUSH list 1 2 3 4 5 6 7 8 9") == ["1", "9"])
    #expect(terminal("GET n") == "1" && cluster.leader.core?.upstream.link == link)
  }

  @Test func `the snapshot for SYNC has no users`() {
    var snapshot: [UInt8] = []
    cluster.follower.intercept = { effect in
      if case .transfer(let transfer) = effect { snapshot = SimulatedNode.encode(transfer.job).bytes }
      return false
    }
    ada(on: cluster.follower).send(["SYNC"])
    world.run(for: 500)
    #expect(snapshot.contains(Array("tern-lineage".utf8)) && !snapshot.contains(Array("tern-users".utf8)))
  }
}
