import Tern
import TernTesting
import Testing

@Suite struct WholeRecordTests {
  @Test func `an update of a whole record keeps its lifetime and unknown fields, and adds no record`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let accounts: TernRecords<Account> = node.keyspace.records(Account.self)
    try await accounts.insert(Account(id: "a", visits: 3), expiresIn: .seconds(900))
    let changed = PlainAccount(id: "a", email: "x")
    try await node.keyspace.transaction { try $0.update(changed) }
    #expect(try await accounts.get("a") == Account(id: "a", email: "x", visits: 3))
    #expect(try node.standalone().read { $0.lifetime(of: "account:a") } != .unlimited)
    #expect(try await node.keyspace.transaction { [try $0.delete(changed), try $0.delete(changed)] } == [true, false])
    #expect(
      await failure { try await node.keyspace.transaction { try $0.update(changed) } }.hasPrefix(
        "notFound: 'account:a'"))
  }

  @Test func `the leader checks a follower's exists`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let tickets: TernRecords<Ticket> = cluster.keyspace.records(Ticket.self)
    let follower: SimulatedInstance = try #require(cluster.instances.first { !$0.isLeader })
    let query: RecordQuery<Ticket> = Ticket.where(\.owner == "ada")
    #expect(try await !follower.keyspace.transaction { try $0.exists(query) })
    try cluster.setLag(.milliseconds(200), of: follower.name)
    for exists in [true, false] {
      if exists { try await tickets.insert(Ticket(id: 1)) } else { try await tickets.delete(1) }
      #expect(try follower.readLocally { try $0.exists(query) } != exists)
      #expect(try await follower.keyspace.transaction { try $0.exists(query) } == exists)
    }
  }
}
