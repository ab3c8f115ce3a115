import Tern
import TernServices
import TernTesting
import Testing

/// Transactions, partitions and references. See `NodeProgram`.
@Suite(.timeLimit(.minutes(5))) struct TransactionsProgram {
  struct Project: Record { var id: Int }

  struct Topic: Record {
    var id: Int, project: Int
    static let indexes = [reference(\.project, to: Project.self, onDelete: RecordRemovalRule.cascade)]
  }

  struct Invoice: Record {
    var id: Int, project: Int?
    static let indexes = [reference(\.project, to: Project.self)]
  }

  struct Order: Record {
    var id: Int, item: String, amount: Int
    static let indexes = [partition(\.item, \.amount)]
  }

  struct Delivery: PartitionedJob {
    var item: String, order: Int
    var partition: Partition { Partition(item) }
  }

  struct SoldOut: Error {}

  private func order(from store: TernKeyspace) async throws -> Order {
    try await store.transaction { db in
      let order = try db.insert(Order.self) { Order(id: $0, item: "pen", amount: 1) }
      guard try db.increment(Partition("pen")["stock"], by: -1) >= 0 else { throw SoldOut() }
      try db.enqueue(Delivery(item: "pen", order: order.id))
      return order
    }
  }

  private func sellOut(_ store: TernKeyspace) async throws {
    let (orders, deliveries) = (store.records(Order.self), Services(store).jobs(Delivery.self))
    _ = try await store.increment(Partition("pen")["stock"])
    let first = try await order(from: store)
    await #expect(throws: SoldOut.self) { try await order(from: store) }
    check(try await orders.where(\.item == "pen").all().map(\.id) == [first.id])
    check(try await deliveries.counts().waiting == 1)
  }

  @Test func `a transaction changes the records, keys and jobs of a partition, or nothing`() async throws {
    var configuration = Node.Configuration()
    configuration.slotCheck = .refuse
    let node = try Node(configuration: configuration)
    try node.start()
    defer { node.stop() }
    try await sellOut(node.keyspace)
  }

  @Test func `a transaction runs on every simulated instance`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    for (number, instance) in cluster.instances.enumerated() {
      check(try await instance.keyspace.transaction { db in try db.increment("visits") } == number + 1)
    }
  }

  @Test func `references restrict and cascade`() async throws {
    let node = try Node()
    let (projects, topics, invoices) = (
      node.keyspace.records(Project.self), node.keyspace.records(Topic.self), node.keyspace.records(Invoice.self)
    )
    try node.start()
    defer { node.stop() }
    try await node.keyspace.transaction { db in
      let project = try db.insert(Project.self) { Project(id: $0) }
      try db.insert(Topic(id: 1, project: project.id))
      try db.insert(Invoice(id: 1, project: project.id))
    }
    await #expect(throws: TernError.self) { try await topics.insert(Topic(id: 2, project: 99)) }
    await #expect(throws: TernError.self) { try await projects.delete(1) }
    try await invoices.update(1) { $0.project = nil }
    try await projects.delete(1)
    check(try await topics.count() == 0)
    check(try await invoices.count() == 1)
    check(try await invoices.problems().isEmpty)
  }
}
