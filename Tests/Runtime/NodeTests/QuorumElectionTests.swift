import TernEngine
import TernQuorum
import TernReplication
import Testing

@testable import TernNode
@testable import TernSimulation

/// Rules 3 to 6, 8 and 11: fences, promotions, followers, restarts.
@Suite struct QuorumElectionTests {
  @Test func `a restarted member serves no clients, whatever primary it had`() throws {
    let cluster = try QuorumCluster(3, "replicaof n9 7009")
    let info = cluster.command(0, "INFO", "replication")
    #expect(info.contains("role:slave\r\nmaster_host:none\r\nmaster_port:0\r\nmaster_link_status:down"))
    #expect(
      info.contains("tern_state:idle\r\n") && info.contains("tern_trusted:0\r\n") && info.contains("tern_boots:1\r\n"))
    #expect(cluster.command(0, "GET", "a").hasPrefix("-NOLEADER "))
    #expect(cluster.command(0, "SET", "a", "1").hasPrefix("-READONLY "))
    #expect(cluster.command(0, "ROLE").contains("slave"))
    #expect(cluster.world.connections.isEmpty)
  }

  @Test func `the first answers are those of nodes without a past`() throws {
    let cluster = try QuorumCluster()
    #expect(
      cluster.order(0, "TERN", "FENCE", "1").hasPrefix(
        "*17\r\n:0\r\n:0\r\n:0\r\n:1\r\n:3\r\n:2\r\n:0\r\n$3\r\n1.0\r\n$"))
    #expect(cluster.order(0, "TERN", "FENCE", "1") == "-STALEEPOCH fence 1: promise is 1\r\n")
    #expect(cluster.order(0, "TERN", "FENCE", "0").hasPrefix("-ERR epoch"))
    #expect(cluster.order(0, "TERN", "PROMOTE", "2", "0", "0", "1") == "-STALEEPOCH promote 2: promise is 1\r\n")
    #expect(
      cluster.order(0, "TERN", "PROMOTE", "1", "0", "5", "1")
        == "-ERR promote 1: the data have changed since they were reported\r\n")
    #expect(cluster.order(0, "TERN", "PROMOTE", "1", "0", "0", "7").contains("has restarted since"))
    #expect(cluster.order(0, "TERN", "PROMOTE", "1", "0", "0", "1") == "+OK\r\n")
    #expect(cluster.order(0, "TERN", "PROMOTE", "1", "0", "0", "1") == "+OK\r\n")
    #expect(
      cluster.order(0, "TERN", "FOLLOW", "1", "10.0.0.2", "6379") == "-ERR follow 1: this member leads that epoch\r\n"
    )
    #expect(cluster.order(1, "TERN", "FOLLOW", "1", "n0", "0") == "-ERR Invalid master port\r\n")
  }

  @Test func `an answer waits until the promise is on the disk, and is a refusal when it cannot be stored`() throws {
    let cluster = try QuorumCluster()
    cluster[0].holdsState = true
    let session = cluster.connectSentinel(0)
    #expect(cluster.ask(0, session, "TERN", "FENCE", "3") == "")
    cluster.settle()
    #expect(cluster.output(0, session) == "")
    cluster[0].holdsState = false
    for bytes in cluster[0].heldStates {
      cluster[0].core.quorumStateStored(failure: cluster[0].node.disk.store(promise: bytes), now: cluster.wall)
    }
    cluster.settle()
    #expect(cluster.output(0, session).hasPrefix("*17\r\n"))
    #expect(cluster[0].node.storedPromise?.epoch == 3)
    cluster.world.faults.diskFailureShare = 1
    #expect(
      cluster.order(0, "TERN", "FENCE", "4") == "-ERR the promise cannot be stored: No space left on device\r\n")
    #expect(cluster.command(0, "TERN", "STATUS").contains("No space left on device"))
  }

  @Test func `a wall clock that is set forward ends no link, and one that is set back puts none off`() throws {
    let cluster = try QuorumCommitTests.led()
    let core = cluster[2].core
    #expect(core.upstream.isConnected)
    for host in 0..<3 { cluster.world.moveWallClock(of: host, by: 7_200_000) }
    cluster.pass(1_500)
    #expect(!cluster.members.contains { $0.log.contains { $0.contains("master lost") || $0.contains("timedout") } })
    cluster.isolated = [2]
    core.primaryDisconnected(link: core.upstream.link, reason: nil, now: cluster.wall)
    cluster.pass(300)
    #expect(!core.upstream.isConnected)
    cluster.isolated = []
    for host in 0..<3 { cluster.world.moveWallClock(of: host, by: -10_800_000) }
    cluster.pass(2_500)
    #expect(core.upstream.isConnected)
  }

  @Test func `the next leader has the acknowledged writes, by a partial resync, and the epoch is in its log`() throws {
    let cluster = try QuorumCommitTests.led()
    for i in 0..<50 { #expect(cluster.command(0, "SET", "k\(i)", "\(i)") == "+OK\r\n") }
    let before = cluster[2].core.downstream.fullSyncs
    let leader = try #require(cluster.elect(2, among: [1, 2]))
    #expect(cluster.command(leader, "GET", "k49") == "$2\r\n49\r\n")
    cluster.follow(0, 2, leader)
    cluster.settle()
    cluster.pass(300)
    #expect(cluster.members.allSatisfy { $0.position.historyEpoch == 2 })
    #expect(
      cluster[leader].core.downstream.fullSyncs == before || cluster[leader].core.downstream.partialSyncsAccepted >= 1)
    #expect(cluster.command(leader, "SET", "more", "1") == "+OK\r\n")
    #expect(Set(cluster.members.map(\.position)).count == 1)
  }

  @Test func `a fence fails the held replies of the leader, in the same batch too`() throws {
    let cluster = try QuorumCommitTests.led()
    let client = cluster.connectSentinel(0)
    // In one batch: the write must not count as acknowledged because the node no longer leads at the end of the batch.
    #expect(
      cluster.ask(0, client, [["SET", "a", "1"], ["TERN", "FENCE", "2"]]).hasPrefix(
        "-UNCERTAIN this node is no longer the leader"))
    #expect(cluster[0].role == .idle)
    cluster.pass(700)
    #expect(cluster.output(0, client).hasPrefix("*17\r\n:1\r\n"))
  }

  @Test
  func `INFO and the log say how many replies a fenced leader left unacknowledged, until it leads or follows again`()
    throws
  {
    let cluster = try QuorumCommitTests.led()
    cluster.isolated = [0]
    let clients = (0..<3).map { _ in cluster.connect(0) }
    for client in clients { #expect(cluster.ask(0, client, "INCR", "n") == "") }
    #expect(cluster.command(0, "INFO", "replication").contains("tern_unacknowledged_replies:0\r\n"))
    _ = cluster.order(0, "TERN", "FENCE", "2")
    for client in clients {
      #expect(cluster.output(0, client).hasPrefix("-UNCERTAIN this node is no longer the leader (fenced into epoch 2)"))
    }
    let reason = "3 held replies were not acknowledged when this node stopped leading (fenced into epoch 2)"
    #expect(cluster[0].log.contains { $0.hasPrefix(reason) })
    #expect(cluster.command(0, "INFO", "replication").contains("tern_refusal:\(reason)"))
    // Later refusals are added.
    #expect(cluster.order(0, "TERN", "FENCE", "2").hasPrefix("-STALEEPOCH"))
    let info = cluster.command(0, "INFO", "replication")
    #expect(info.contains("tern_refusal:\(reason)") && info.contains("; STALEEPOCH fence 2"))
    #expect(info.contains("tern_unacknowledged_replies:3\r\n"))

    let leader = try #require(cluster.elect(3, among: [1, 2]))
    cluster.isolated = []
    cluster.follow(0, 3, leader)
    cluster.settle()
    cluster.pass(2000)
    #expect(cluster[0].role == .following(epoch: 3))
    let after = cluster.command(0, "INFO", "replication")
    #expect(!after.contains("tern_refusal:") && after.contains("tern_unacknowledged_replies:3\r\n"))
  }

  @Test func `a reply that was given up after the timeout is not counted again when the leader is fenced`() throws {
    let cluster = try QuorumCommitTests.led()
    cluster.isolated = [0]
    #expect(cluster.ask(0, cluster.connect(0), "INCR", "n") == "")
    cluster.pass(1000)
    let late = cluster.connect(0)
    #expect(cluster.ask(0, late, "INCR", "n") == "")
    cluster.pass(4500)
    _ = cluster.order(0, "TERN", "FENCE", "2")
    #expect(cluster.output(0, late).hasPrefix("-UNCERTAIN "))
    let info = cluster.command(0, "INFO", "replication")
    #expect(info.contains("tern_refusal:1 held replies") && info.contains("tern_unacknowledged_replies:2\r\n"))
  }

  @Test func `a lease that delays failovers is reported at the start, with both settings`() throws {
    func warnings(_ lines: String) throws -> Int {
      let cluster = try QuorumCluster(3, "tern-cluster mymaster\n" + lines)
      return cluster[0].log.count {
        $0.hasPrefix("tern-lease is 400 ms") && $0.contains("tern-sentinel-down-after (700 ms)")
      }
    }
    #expect(try warnings("tern-lease 400\ntern-sentinel-down-after 700") == 1)
    #expect(try warnings("tern-lease 350\ntern-sentinel-down-after 700") == 0)
  }

  @Test func `a write that waited for the end of a pause meets a member that leads no more`() throws {
    let cluster = try QuorumCommitTests.led()
    let client = cluster.connect(0)
    #expect(cluster.command(0, "CLIENT", "PAUSE", "1500", "WRITE") == "+OK\r\n")
    #expect(cluster.ask(0, client, "SET", "a", "1") == "")
    // As in a planned failover: the fence ends the pause.
    _ = cluster.order(0, "TERN", "FENCE", "2")
    cluster.pass(700)
    #expect(cluster.output(0, client).hasPrefix("-READONLY "))
    let asynchronous = cluster.connect(0)
    #expect(cluster.ask(0, asynchronous, [["CLIENT", "DURABILITY", "async"], ["GET", "a"]]) == "+OK\r\n$-1\r\n")
  }

  @Test func `a fence is answered after the lease that the member granted`() throws {
    let cluster = try QuorumCommitTests.led()
    cluster.pass(600)
    let session = cluster.connectSentinel(1)
    #expect(cluster.ask(1, session, "TERN", "FENCE", "2") == "")
    cluster.pass(100)
    #expect(cluster.output(1, session) == "")
    cluster.pass(150)
    #expect(cluster.output(1, session).hasPrefix("*17\r\n"))
    #expect(cluster[1].role == .idle)
  }

  @Test func `reads wait as soon as the lease has ended, and the program's writes are refused after the grace`() throws
  {
    let cluster = try QuorumCommitTests.led()
    cluster.pass(600)
    let client = cluster.connect(0)
    #expect(cluster.ask(0, client, "GET", "a") == "$-1\r\n")
    for follower in 1...2 { cluster[follower].sleeps = true }
    cluster.pass(250)
    #expect(cluster.ask(0, client, "GET", "a") == "")
    #expect(cluster[0].core.hostRefusal(writes: true, now: cluster.wall) == nil)
    cluster.pass(250)
    #expect(cluster[0].core.hostRefusal(writes: true, now: cluster.wall)?.code == "NOQUORUM")
  }

  @Test func `a deposed leader learns it from a member's promise, and steps down`() throws {
    let cluster = try QuorumCommitTests.led()
    _ = cluster.order(1, "TERN", "FENCE", "5")
    cluster.pass(700)
    #expect(cluster.order(1, "TERN", "FOLLOW", "4", "10.0.0.1", "6379").hasPrefix("-STALEEPOCH follow 4"))
    #expect(cluster[0].role != .idle)
    #expect(cluster.order(1, "TERN", "FOLLOW", "5", "10.0.0.1", "6379") == "+OK\r\n")
    cluster.pass(300)
    #expect(cluster[0].role == .idle)
    #expect(cluster[0].log.contains { $0.contains("has promised epoch 5") })
  }

  @Test func `writes that a leader could not replicate are gone when it follows again`() throws {
    let cluster = try QuorumCommitTests.led()
    _ = cluster.command(0, "SET", "a", "1")
    cluster.isolated = [0]
    let lonely = cluster.connect(0)
    #expect(cluster.ask(0, lonely, "SET", "a", "lost") == "")
    let leader = try #require(cluster.elect(2, among: [1, 2]))
    #expect(cluster.command(leader, "SET", "b", "1") == "+OK\r\n")
    cluster.isolated = []
    cluster.follow(0, 2, leader)
    cluster.settle()
    cluster.pass(2000)
    #expect(cluster.output(0, lonely).hasPrefix("-UNCERTAIN"))
    let reader = cluster.connect(0)
    _ = cluster.ask(0, reader, "CLIENT", "DURABILITY", "async")
    #expect(cluster.ask(0, reader, "GET", "a") == "$1\r\n1\r\n" && cluster.ask(0, reader, "GET", "b") == "$1\r\n1\r\n")
    #expect(Set(cluster.members.map(\.position)).count == 1)
  }

  @Test
  func `a restarted leader never continues to lead, and one that lost data is not trusted until it has caught up`()
    throws
  {
    let cluster = try QuorumCommitTests.led()
    _ = cluster.command(0, "SET", "a", "1")
    cluster.restart(0)
    #expect(cluster[0].role == .idle)
    #expect(cluster.command(0, "INFO", "replication").contains("tern_trusted:0\r\ntern_boots:2\r\n"))
    // Two that are trusted suffice, and the empty one cannot win.
    let leader = try #require(cluster.elect(2))
    #expect(leader != 0 && cluster.command(leader, "GET", "a") == "$1\r\n1\r\n")
    cluster.pass(500)
    #expect(cluster.command(0, "INFO", "replication").contains("tern_trusted:1\r\n"))
    #expect(cluster[0].position == cluster[leader].position)
  }

  @Test func `too few trusted members cannot elect a leader, unless all have answered`() throws {
    let cluster = try QuorumCommitTests.led()
    _ = cluster.command(0, "SET", "a", "1")
    cluster.settle()
    cluster.restart(0)
    cluster.restart(1)
    #expect(cluster.elect(2, among: [0, 2]) == nil)
    #expect(cluster.elect(3) == 2)
    #expect(cluster.command(2, "GET", "a") == "$1\r\n1\r\n")
  }

  @Test func `a node that ended cleanly, with its data, is trusted at once`() throws {
    let id = ReplicationID(Array(String(repeating: "c", count: 40).utf8)) ?? .none
    var configuration = QuorumConfiguration(own: "a:1")
    let position = QuorumPosition(historyEpoch: 3, offset: 500)
    var machine = QuorumMachine(configuration: configuration, stored: nil, replid: id, position: position)
    #expect(!machine.isTrusted && machine.endingCleanly(ReplicationHistory(replid: id)) == nil)
    machine = QuorumMachine(configuration: configuration, stored: machine.promise, replid: id, position: position)
    var clean = machine.promise
    clean.cleanEnd = .init(replid: id, offset: 500)
    #expect(QuorumMachine(configuration: configuration, stored: clean, replid: id, position: position).isTrusted)
    let shorter = QuorumPosition(historyEpoch: 3, offset: 499)
    #expect(!QuorumMachine(configuration: configuration, stored: clean, replid: id, position: shorter).isTrusted)
    // The files may contain the id that the log had when its last byte arrived.
    let later = ReplicationID(Array(String(repeating: "d", count: 40).utf8)) ?? .none
    clean.cleanEnd = .init(replid: later, offset: 500)
    #expect(!QuorumMachine(configuration: configuration, stored: clean, replid: id, position: position).isTrusted)
    clean.cleanEnd = .init(replid: later, formerID: id, offset: 500)
    #expect(QuorumMachine(configuration: configuration, stored: clean, replid: id, position: position).isTrusted)
    #expect(try QuorumState.decode(QuorumState.encode(clean, member: "a:1"), member: "a:1") == clean)
    for (second, former) in [(Int64(501), id), (500, nil)] {
      var ending = QuorumMachine(configuration: configuration, stored: clean, replid: id, position: position)
      let history = ReplicationHistory(replid: later, replid2: id, secondReplidOffset: second)
      #expect(ending.endingCleanly(history)?.cleanEnd == .init(replid: later, formerID: former, offset: 500))
    }
    // Acknowledgements meant "on disk" only if they did before, and if the disk was read.
    configuration.acknowledgesDisk = true
    #expect(
      !QuorumMachine(configuration: configuration, stored: machine.promise, replid: id, position: position).isTrusted)
    var always = machine.promise
    always.acknowledgesDisk = true
    #expect(QuorumMachine(configuration: configuration, stored: always, replid: id, position: position).isTrusted)
    configuration.acknowledgesDisk = false
    #expect(!QuorumMachine(configuration: configuration, stored: always, replid: id, position: position).isTrusted)
  }

  @Test func `a member whose last save is under way takes nothing more into its data`() throws {
    let cluster = try QuorumCluster()
    let leader = try #require(cluster.elect(1))
    let session = cluster.connect(leader)
    let (ending, third) = ((leader + 1) % 3, (leader + 2) % 3)
    // It received the order to follow, and tries to.
    cluster.isolated = [ending]
    #expect(cluster.elect(2) == leader)
    _ = cluster.order(ending, "TERN", "FENCE", "2")
    cluster.pass(1200)
    cluster.follow(ending, 2, leader)
    #expect(cluster.ask(leader, session, "SET", "a", "1") == "")
    cluster.settle()
    cluster[ending].core.beginShutdown(save: true, now: true, force: false, session: nil, at: cluster.wall)
    cluster.isolated = []
    let position = cluster[ending].position
    cluster.pass(2000)
    #expect(cluster[ending].position == position)
    #expect(!cluster[ending].core.upstream.isConnected)
    #expect(
      cluster.order(ending, "TERN", "FOLLOW", "2", World.address(leader), "6379")
        == "-ERR this member is shutting down\r\n")
    #expect(cluster.order(ending, "TERN", "FENCE", "3") == "-ERR this member is shutting down\r\n")
    #expect(cluster[third].core.upstream.isConnected)
    // If the save fails, the shutdown is cancelled, and the member can become a follower again.
    cluster[ending].core.shutdownSaved(succeeded: false)
    cluster.follow(ending, 2, leader)
    cluster.pass(2000)
    #expect(cluster[ending].role == .following(epoch: 2))
  }

  @Test func `a lease that was granted before a restart still binds`() throws {
    let cluster = try QuorumCommitTests.led()
    cluster.pass(400)
    cluster.restart(1)
    let session = cluster.connectSentinel(1)
    #expect(cluster.ask(1, session, "TERN", "FENCE", "2") == "")
    cluster.pass(300)
    #expect(cluster.output(1, session) == "")
    cluster.pass(300)
    #expect(cluster.output(1, session).hasPrefix("*17"))
  }

  @Test(arguments: [["REPLICAOF", "NO", "ONE"], ["SLAVEOF", "NO", "ONE"], ["REPLICAOF", "10.0.0.3", "6379"]])
  func `REPLICAOF is refused, also in a transaction, as real Sentinels send it`(words: [String]) throws {
    let cluster = try QuorumCommitTests.led()
    let refusal: String = "-ERR REPLICAOF is not allowed in a cluster that elects its own leader."
    for member in 0...1 {
      #expect(cluster.ask(member, cluster.connect(member), [words]).hasPrefix(refusal))
      let sentinel: Session = cluster.connectSentinel(member)
      let replies: String = cluster.ask(member, sentinel, [["MULTI"], words, ["EXEC"]])
      cluster.settle()
      #expect((replies + cluster.output(member, sentinel)).contains(refusal))
    }
    #expect(cluster[0].core.leads)
    #expect(cluster[1].role == .following(epoch: 1))
    #expect(cluster[1].core.upstream.isReplica(of: "10.0.0.1", 6379))
    #expect(cluster.command(0, "FAILOVER").hasPrefix("-ERR FAILOVER"))
  }

  @Test(arguments: [
    ["PREPARE", "2"], ["FENCE", "2"], ["PROMOTE", "1", "1", "0", "1"], ["FOLLOW", "2", "10.0.0.3", "6379"],
  ])
  func `the commands of an election are refused unless a sentinel sends them`(words: [String]) throws {
    let cluster = try QuorumCommitTests.led()
    #expect(cluster.ask(1, cluster.connect(1), [["TERN"] + words]).hasPrefix("-ERR this command is for sentinels"))
    cluster.settle()
    #expect(cluster[1].role == .following(epoch: 1))
  }

  @Test func `a primary that knows no epochs is not followed`() throws {
    let cluster = try QuorumCommitTests.led()
    let core = cluster[1].core
    let request = Array("-ERR Unrecognized REPLCONF option: tern-member\r\n".utf8)
    // As if a real Redis listened at the leader's address now.
    cluster.isolated = [0]
    core.primaryDisconnected(link: core.upstream.link, reason: nil, now: cluster.wall)
    let link = core.upstream.link
    core.primaryConnected(link: link, now: cluster.wall)
    Array("+PONG\r\n".utf8).withUnsafeBytes { core.primaryReceived(link: link, $0, now: cluster.wall) }
    Array("+OK\r\n+OK\r\n+OK\r\n".utf8).withUnsafeBytes { core.primaryReceived(link: link, $0, now: cluster.wall) }
    request.withUnsafeBytes { core.primaryReceived(link: link, $0, now: cluster.wall) }
    #expect(!core.upstream.isConnected)
    #expect(core.quorum?.refusals.latest?.contains("does not support epochs") == true)
    // A write that is accepted here would be in no log.
    #expect(cluster.command(1, "SET", "a", "1").hasPrefix("-READONLY"))
  }

  // MARK: the file of promises

  @Test func `the file of promises is read back as it was written, and nothing else is`() throws {
    var promise = QuorumPromise()
    promise.epoch = 7
    promise.boots = 3
    promise.acknowledgesDisk = true
    promise.cleanEnd = .init(replid: ReplicationID(Array(String(repeating: "a", count: 40).utf8)) ?? .none, offset: 99)
    let bytes = QuorumState.encode(promise, member: "a:1")
    #expect(try QuorumState.decode(bytes, member: "a:1") == promise)
    #expect(throws: QuorumState.Malformed.self) { try QuorumState.decode(bytes, member: "b:1") }
    for cut in bytes.indices {
      #expect(throws: QuorumState.Malformed.self) { try QuorumState.decode(Array(bytes[..<cut]), member: "a:1") }
    }
    // The lowest bit makes another digit, and a lower promise, of a digit.
    for place in bytes.indices {
      var flipped = bytes
      flipped[place] ^= 1
      #expect(throws: QuorumState.Malformed.self) { try QuorumState.decode(flipped, member: "a:1") }
    }
    for text in ["", "end\n", "promise 1\n", "\u{0}\u{ff}"] {
      #expect(throws: QuorumState.Malformed.self) { try QuorumState.decode(Array(text.utf8), member: "a:1") }
    }
    let later = Array("tern-quorum 4\n".utf8) + bytes.drop { $0 != 10 }
    let error = #expect(throws: QuorumState.Malformed.self) { try QuorumState.decode(later, member: "a:1") }
    #expect(error?.description == "it is of another version: 'tern-quorum 4'")
    promise.epoch = UInt64(Int64.max) + 1
    #expect(throws: QuorumState.Malformed.self) {
      try QuorumState.decode(QuorumState.encode(promise, member: "a:1"), member: "a:1")
    }
  }

  // MARK: configuration

  @Test func `a node finds its own address, unless tern-member states it`() throws {
    func address(_ lines: String) throws -> MemberName? {
      let text = "port 7001\nbind 10.0.0.1 -::1\ntern-join service\n" + lines
      return try Configuration.parse(text.utf8, environment: ConfigurationEnvironment()).ownMember
    }
    #expect(try address("") == "10.0.0.1:7001")
    #expect(try address("tern-member B:2") == "b:2")
    for bad in ["a", "a:0", "a:b", ":1"] { #expect(try address("tern-member " + bad) == nil) }
  }

  @Test func `an async node takes no part`() throws {
    let core = NodeCore(
      configuration: Configuration(), identity: .init(runID: String(repeating: "a", count: 40)),
      random: SplitMix64(seed: 1), now: 1,
      monotonicNanoseconds: { 0 })
    let session: Session = try core.openSession(address: "127.0.0.1:1", localAddress: "", now: 1).get()
    func ask(_ words: String...) -> String {
      RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes { _ = core.receive(session, $0, now: 1) }
      return String(decoding: core.takeOutput(of: session), as: UTF8.self)
    }
    #expect(ask("TERN", "FENCE", "1").hasPrefix("-ERR this node is not a member of a cluster"))
    #expect(ask("CLIENT", "DURABILITY", "async") == "+OK\r\n")
    #expect(ask("CLIENT", "DURABILITY", "quorum") == "-ERR this node's tern-durability is async\r\n")
    #expect(!ask("INFO", "replication").contains("tern_"))
    #expect(ask("REPLCONF", "tern-member", "a:1", "promise", "1").hasPrefix("-ERR Unrecognized REPLCONF option"))
  }
}
