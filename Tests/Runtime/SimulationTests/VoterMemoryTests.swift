import TernEngine
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// Without `maxmemory`, the voter with the least memory limits the data of a cluster.
struct VoterMemoryTests {
  private let world: World = .discovering(3)
  private let crossing: String = "SETRANGE large 17000000 x"

  /// The second follower knows no limit, and so reports none, like a member of an earlier release.
  private func start() throws -> (leader: SimulatedNode, small: SimulatedNode) {
    let (leader, others) = try world.settle()
    leader.memoryBytes = 960 << 20
    others[0].memoryBytes = 24 << 20
    world.run(for: 2000)
    return (leader, others[0])
  }

  @Test func `the smallest voter limits the leader, also while it is down`() throws {
    let (leader, small) = try start()
    let client = Terminal(world, to: leader)
    let name: String = try #require(small.core?.quorum?.configuration.own)
    #expect(client(crossing).contains("16.00M, which the voter \(name) can afford"))
    world.crash(small.host)
    world.run(for: 3000)
    #expect(client(crossing).hasPrefix("-OOM"))
    #expect(client("SET small 1") == "OK")
    small.memoryBytes = 480 << 20
    world.restart(small.host)
    world.run(for: 3000)
    #expect(leader.core?.memoryLimit.bytes == 320 << 20)
  }

  @Test(arguments: [("0", 640 << 20), ("1", 16 << 20), ("100mb", 100 << 20)])
  func `a follower's maxmemory can only raise the leader's limit`(stated: String, expected: Int) throws {
    let (leader, small) = try start()
    #expect(Terminal(world, to: small)("CONFIG SET maxmemory \(stated)") == "OK")
    world.run(for: 2000)
    #expect(leader.core?.memoryLimit.bytes == expected)
  }

  @Test func `a leader with a stated maxmemory heeds no voter, and its followers apply everything`() throws {
    let (leader, small) = try start()
    let client = Terminal(world, to: leader)
    client("CONFIG SET maxmemory 100mb")
    #expect(client(crossing) == "17000001")
    #expect(client("SET after 1") == "OK")
    world.run(for: 500)
    #expect(small.core?.engine.database(0).count == leader.core?.engine.database(0).count)
    #expect(client("TERN DOCTOR").contains("is out of memory. Delete keys, add memory"))
  }
}
