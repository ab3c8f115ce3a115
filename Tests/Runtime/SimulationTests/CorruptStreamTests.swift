import TernEngine
import TernReplication
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

@Suite(.long) struct CorruptStreamTests {
  @Test func `a member keeps nothing that it has run before a protocol error without logging it`() throws {
    let cluster = try RelayCluster()
    #expect(cluster.client.pipeline("INCR n", "GET n") == ["1", "1"])
    cluster.world.run(for: 200)
    let bytes: [UInt8] = RESPCommand.encode("INCR", "n") + Array("*x\r\n".utf8)
    cluster.world.perform(in: cluster.follower) { core, now in
      bytes.withUnsafeBytes { core.primaryReceived(link: core.upstream.link, $0, now: now) }
    }
    cluster.world.run(for: 15_000)
    #expect(cluster.connect(to: cluster.follower)("GET n") == "1")
  }
}
