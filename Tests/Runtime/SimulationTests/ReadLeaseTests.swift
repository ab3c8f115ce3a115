import TernEngine
import TernReplication
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// What the clients of a holder see (rules 19 and 20).
@Suite(.long) struct ReadLeaseTests {
  private let cluster: LeaseCluster
  private var world: World { cluster.world }
  private var reader: Terminal { cluster.reader }
  private var writer: Terminal { cluster.writer }

  init() throws { cluster = try LeaseCluster() }

  @Test func `a holder asks nothing, and waits only for a write of the same key`() {
    var questions = 0
    cluster.holder.intercept = { effect in
      guard case .peer(.send(_, let bytes)) = effect, case let text = String(decoding: bytes, as: UTF8.self) else {
        return false
      }
      if text.contains("TERN-READ") || text.contains("TERN-COMMITTED") { questions += 1 }
      return false
    }
    world.faults.diskLatency = 40...40
    for count in 1...2 {
      writer.send(["INCR n"])
      world.run(for: 3)
      // The first read beside a write begins the recording of changes.
      if count > 1 { #expect(cluster.duration(of: "GET k", by: reader) == 2) }
      reader.send(["GET n"])
      #expect(reader.replies(1, within: 30) == [])
      #expect(reader.replies(1) + writer.replies(1) == ["\(count)", "\(count)"])
    }
    #expect(questions == 0)
  }

  @Test(arguments: ["PING", "SET w 1", "DBSIZE", "CLIENT ID"])
  func `a holder answers the reads at the beginning of a pipeline by itself`(other: String) {
    reader.send(["GET k", "GET k", other])
    #expect(reader.replies(3, within: 3).count >= 2)
    world.run(for: 100)
  }

  @Test func `a transaction of reads needs the leader only if it watches or names no key`() {
    for (commands, isLocal) in [
      (["MULTI", "GET k", "TTL k"], true), (["MULTI", "DBSIZE"], false), (["WATCH k", "MULTI", "GET k"], false),
    ] {
      for command in commands { reader(command) }
      #expect((cluster.duration(of: "EXEC", by: reader) == 2) == isLocal, "\(commands)")
    }
  }

  @Test func `a read that waits for a commit is answered after its lease has run out`() {
    world.faults.diskLatency = 400...400
    writer.send(["SET k new"])
    world.run(for: 3)
    cluster.leader.withholdStream(from: cluster.holder)
    reader.send(["GET k"])
    #expect(reader.replies(1, within: 1000) == ["new"])
  }

  @Test(arguments: [false, true]) func `a holder sees an asynchronous write, and only the first one waits for it`(
    isForwarded: Bool
  ) {
    let hasty = cluster.connect(to: isForwarded ? cluster.other : cluster.leader)
    hasty("CLIENT DURABILITY async")
    cluster.delayStream()
    #expect([hasty("SET k new"), reader("GET k")] == ["OK", "new"])
    for _ in 0..<4 {
      world.run(for: 400)
      #expect(cluster.duration(of: "INCR n", by: hasty) == (isForwarded ? 4 : 2))
      #expect(cluster.holder.leaseStanding == .unawaitedWrites)
    }
    #expect(world.run(for: 2000) { _ in cluster.holder.holdsReadLease })
  }

  /// A sentinel's hello is such a message, and shares its connection with PING and INFO.
  @Test(arguments: [
    (["PUBLISH news 1"], true), (["PUBLISH news 1", "PING"], true), (["SET k new", "PUBLISH news 1"], false),
    (["EVAL redis.call('SET','k','new') 0"], false),
  ])
  func `an asynchronous message leaves the leases alone, wherever it is in a pipeline`(
    commands: [String], keepsLease: Bool
  ) {
    writer("CLIENT DURABILITY async")
    writer.send(commands)
    #expect(writer.replies(commands.count, within: 1000).count == commands.count)
    reader("GET k")
    world.run(for: 400)
    #expect(cluster.holder.leaseStanding == (keepsLease ? .held : .unawaitedWrites))
  }

  @Test(arguments: [false, true]) func `the leader counts and logs a silent holder only if a write has waited for it`(
    writes: Bool
  ) {
    var messages: [String] = []
    cluster.leader.intercept = { effect in
      if case .log(.notice, let text) = effect, text.contains("read lease") { messages.append(text) }
      return false
    }
    world.putToSleep(cluster.holder.host)
    if writes { #expect(cluster.duration(of: "SET k new", by: writer) > 10) }
    world.run(for: 300)
    #expect(
      InfoText(cluster.leader.core?.info(InfoSections(["tern"])) ?? "")["tern_read_lease_stalls"]
        == (writes ? "1" : "0"))
    let name = cluster.holder.core?.quorum?.configuration.own ?? "missing"
    #expect(messages.map { $0.hasPrefix("\(name) was silent, so commits waited ") } == (writes ? [true] : []))
  }

  @Test func `an asynchronous message keeps the leases`() {
    #expect(writer.pipeline("CLIENT DURABILITY async", "PUBLISH news 1") == ["OK", "0"])
    world.run(for: 100)
    #expect(cluster.holder.holdsReadLease)
  }

  @Test(arguments: ["WATCH k", "SUBSCRIBE news"], 0..<3)
  func `a holder has the writes that a new watch or subscription has missed`(command: String, place: Int) {
    let listener = cluster.connect(to: [cluster.leader, cluster.holder, cluster.other][place])
    cluster.delayStream()
    writer.send(["SET k new"])
    world.run(for: 3)
    #expect(["OK", "[subscribe news 1]"].contains(listener(command)))
    #expect(reader("GET k") == "new")
  }

  @Test(arguments: [false, true])
  func `a holder has the writes that new broadcast tracking on another member has missed`(isOnLeader: Bool) {
    let listener = cluster.connect(to: isOnLeader ? cluster.leader : cluster.other)
    cluster.delayStream()
    writer.send(["SET k new"])
    world.run(for: 3)
    #expect(listener.pipeline("CLIENT TRACKING ON BCAST", "PING") == ["OK", "PONG"])
    #expect(reader("GET k") == "new")
  }

  @Test(arguments: [-30_000, 30_000] as [Int64]) func `keys expire by the leader's clock`(skew: Int64) {
    world.moveWallClock(of: cluster.holder.host, by: skew)
    world.run(for: 200)
    let deadline = world.now + 100
    writer.pipeline("PEXPIREAT k \(deadline)", "SET kept v PXAT \(deadline)")
    #expect(cluster.duration(of: "GET k", by: reader) == 2)
    let second = cluster.connect(to: cluster.holder)
    world.run(for: deadline - world.now - 5)
    cluster.delayStream()
    writer.send(["PERSIST kept"])
    world.run(for: 5)
    reader.send(["GET k"])
    world.run(for: 10)
    #expect([second("GET kept")] + reader.replies(1) == ["v", "nil"])
  }

  @Test(arguments: [false, true]) func `either end can turn leases off and on`(isLeader: Bool) {
    for (setting, standing, duration) in [("no", "disabled", Int64(4)), ("yes", "held", 2)] {
      #expect((isLeader ? writer : reader)("CONFIG SET tern-read-leases \(setting)") == "OK")
      #expect(cluster.stalls(within: 200) == [])
      world.run(for: 100)
      #expect(reader("INFO replication").contains("tern_read_lease:\(standing)"))
      #expect(cluster.duration(of: "GET k", by: reader) == duration)
    }
    #expect(!writer("INFO replication").contains("tern_read_lease"))
  }
}
