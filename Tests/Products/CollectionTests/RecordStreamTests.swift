import Tern
import TernTesting
import Testing

@Suite struct RecordStreamTests {
  @Test func `a loop gives the records of its first moment in the query's order`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    try node.fill(tickets: 300)
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    let queries: [TernSelection<Ticket>] = [
      tickets.where(.all), tickets.where(\.owner == "ada").order(by: \.opened, .descending),
      tickets.order(by: \.cost, .descending),
      tickets.where(.oneOf(\.owner, ["ada", "bob"])),
      tickets.where(\.owner == "bob" || \.state == .open).order(by: \.cost),
      tickets.where(\.cost > 100), tickets.where(\.owner == "eve"),
    ]
    var loops: [(first: Ticket?, rest: RecordStream<Ticket>.AsyncIterator, expected: [Ticket])] = []
    for query in queries {
      var iterator: RecordStream<Ticket>.AsyncIterator = query.makeAsyncIterator()
      let first: Ticket? = try await iterator.next()
      loops.append((first, iterator, try await query.all()))
    }
    try await tickets.where(\.owner == "bob").update { $0.owner = "eve" }
    try await tickets.where(\.owner == "ada").delete()
    for var loop in loops {
      var found: [Ticket] = loop.first.map { [$0] } ?? []
      while let ticket: Ticket = try await loop.rest.next() { found.append(ticket) }
      #expect(found == loop.expected)
    }
  }

  @Test func `a loop throws instead of ending early`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    try node.fill(tickets: 40)
    try node.standalone().set("ticket:99", "{}")
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    #expect(await failure { for try await _ in tickets.stream() {} }.contains("'ticket:99'"))
    #expect(try await tickets.skippingUnreadable().reduce(0) { count, _ in count + 1 } == 40)
    let export = Task { for try await _ in tickets.skippingUnreadable() { withUnsafeCurrentTask { $0?.cancel() } } }
    await #expect(throws: CancellationError.self) { try await export.value }
  }

  @MainActor @Test func `an actor imports and exports on a simulated follower`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let tickets: TernRecords<Ticket> = try #require(cluster.instances.first { !$0.isLeader }).keyspace.records(
      Ticket.self)
    var numbers: [Int] = []
    try await cluster.keyspace.records(Ticket.self).insertInBatches((5...6).lazy.map { Ticket(id: $0) }) {
      numbers.append($0.completed)
    }
    for try await ticket in tickets.stream() { numbers.append(ticket.id) }
    #expect(numbers == [2, 5, 6])
  }
}
