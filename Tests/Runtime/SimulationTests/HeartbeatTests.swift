import TernEngine
import TernNode
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

@Suite(.long) struct HeartbeatTests {
  @Test(arguments: [0, 1, 2]) func `the log of an idle cluster stands still`(down: Int) throws {
    let world: World = .discovering(3)
    let (leader, others) = try world.settle()
    #expect(Terminal(world, to: leader)("SET k v") == "OK")
    world.run(for: 1000)
    let end = leader.core?.engine.log.endOffset
    for node in others.prefix(down) { world.crash(node.host) }
    world.run(for: 70_000)
    if down < 2 { #expect(Terminal(world, to: others[1])("GET k") == "v") }
    #expect(world.nodes.allSatisfy { !$0.isUp || $0.core?.engine.log.endOffset == end })
    #expect(world.ledger.leaders.count == 1)
  }

  @Test func `a replica of a follower still gets pings`() throws {
    let world: World = .discovering(3)
    let follower = try world.settle().others[0]
    world.discovery = { _ in [0, 1, 2] }
    world.nodes[3].configuration = try .parse(
      "dir /data\nreplicaof \(follower.address) 6379".utf8, environment: .init())
    world.restart(3)
    world.run(for: 70_000)
    #expect(world.nodes[3].core?.isConnectedToPrimary == true && world.nodes[3].core?.upstream.link == 1)
  }

  @Test func `a large write gets more time than a small one, and causes no election`() throws {
    let world: World = .discovering(3) { $0.timeout = 2000 }
    let client = Terminal(world, to: try world.settle().leader)
    #expect(client("SET k v") == "OK")
    world.run(for: 500)
    world.faults.diskLatency = 2500...2500
    client.send(bytes: RESPCommand.encode([Array("SET".utf8), [107], [UInt8](repeating: 1, count: 9 << 20)]))
    #expect(client.replies(1) == ["OK"])
    world.run(for: 6000)
    #expect(client("SET k v").hasPrefix("-UNCERTAIN") && world.ledger.leaders.count == 1)
  }

  @Test func `a slow sync does not end the lease, but a disk that hangs does`() throws {
    let world: World = .discovering(3)
    let leader = try world.settle().leader
    let client = Terminal(world, to: leader)
    func losesLease(syncingFor time: Int64) -> Bool {
      world.faults.diskLatency = time...time
      client.send(["INCR n"])
      return world.run(for: 2000) { _ in leader.core?.quorum?.machine?.holdsLease(now: leader.steadyTime) != true }
    }
    #expect(!losesLease(syncingFor: 500))
    #expect(client.replies(1) == ["1"])
    #expect(losesLease(syncingFor: 5000))
  }
}
