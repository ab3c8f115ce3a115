import Tern
import TernWire
import TestSupport
import Testing
import VirtualClock

/// What real members of a quorum do for a client that can be redirected.
@Suite(.timeLimit(.minutes(3))) struct KeyspaceOnMembersTests {
  @Test(arguments: [true, false])
  func `a forwarding member keeps valkey-swift through a change of the leader`(beginsOnLeader: Bool) async throws {
    let trio = try await VirtualTrio(forwardsWrites: true)
    let leader = try await trio.leader()
    let member = try #require(trio[beginsOnLeader ? leader : (leader + 1) % 3])
    let port = try #require(member.port)
    let (client, waiter, other) = (try TestClient(port: port), try TestClient(port: port), try TestClient(port: port))
    for connection in [client, waiter] { try connection.expectOK("CLIENT", "CAPA", "redirect") }

    let role = try #require(try client.command("ROLE").elements)
    #expect(role.first?.text == "master")
    #expect(role.last?.elements?.isEmpty == true)
    let trueRole = try #require(try other.command("ROLE").elements)
    #expect(beginsOnLeader ? trueRole.last?.elements?.count == 2 : trueRole.first?.text == "slave")

    #expect(try client.command("INCR", "n").integerValue == 1)
    try waiter.send("BLPOP", "list", "0")
    try await trio.clock.wait(for: "the waiting client") {
      try await trio[leader]?.keyspace.info(sections: ["clients"]).description.contains("blocked_clients:0") == false
    }
    try await member.handOver()
    _ = try await trio.leader()
    #expect(try client.command("INCR", "n").integerValue == 2)
    #expect(try client.command("GET", "n").text == "2")
    try await member.keyspace.rpush("list", elements: ["a"])
    #expect(try waiter.nextValue()?.elements?.last?.text == "a")
    await trio.stopAll()
  }
}
