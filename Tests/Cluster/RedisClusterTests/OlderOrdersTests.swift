import Foundation
import Synchronization
import Tern
import TernServices
import TestSupport
import Testing

/// A program continues with the records and jobs that earlier versions left: Tests/Compatibility/DataFiles/orders.swift
/// wrote them.
@Suite(.timeLimit(.minutes(5))) struct OlderOrdersTests {
  private struct Customer: Record {
    var id: Int, email: String, city: String
    static let indexes = [unique(\.email), index(\.city)]
  }

  private struct Order: Record {
    var id: Int, item: String, amount: Int
    static let indexes = [partition(\.item, \.amount)]
  }

  private struct Delivery: PartitionedJob {
    var item: String, order: Int
    var partition: Partition { Partition(item) }
  }

  private struct Mail: Job { var to: String }

  private static let versions = ["929bcfcd", "c48d2730", "ede58a99", "c7d93488"]

  private func continueWork(on store: TernKeyspace) async throws {
    let (customers, orders, services) = (store.records(Customer.self), store.records(Order.self), Services(store))
    #expect(
      try await customers.where(\.city == "Oslo").all().map(\.email).sorted() == [
        "ada@example.com", "eve@example.com",
      ])
    let error = await #expect(throws: TernError.self) {
      try await customers.insert(Customer(id: 0, email: "bob@example.com", city: ""))
    }
    #expect(error?.code == .duplicate)
    // The fourth was deleted.
    #expect(try await customers.insert { Customer(id: $0, email: "joe@example.com", city: "Rome") }.id > 4)

    let cursor = try #require(try await store.get("cursor", as: String.self).flatMap(RecordCursor.init))
    let pens = try await orders.where(\.item == "pen").order(by: \.amount).page(9, after: cursor)
    #expect(pens.map(\.amount) == [2, 4])
    for pen in pens { #expect(try await orders.get(pen.id)?.amount == pen.amount) }
    let sold = try await store.transaction { db in
      try db.enqueue(
        Delivery(item: "pen", order: try db.insert(Order.self) { Order(id: $0, item: "pen", amount: 1) }.id))
      return try db.increment(Partition("pen")["sold"])
    }
    #expect(sold == 7)

    try await services.jobs(Mail.self).enqueue(Mail(to: "twice"), unique: "welcome")
    #expect(try await services.jobs(Mail.self).counts() == JobCounts(waiting: 1))
    let delivered = Mutex<Set<Int>>([])
    let worker = services.jobs(Delivery.self).worker { delivery, _ in
      _ = delivered.withLock { $0.insert(delivery.order) }
    }
    let task = Task { try await worker.run() }
    defer { task.cancel() }
    try await waitUntil("all deliveries") { delivered.withLock(\.count) == 6 }
    let ids = try await orders.all().map(\.id)
    #expect(delivered.withLock { $0 } == Set(ids))
  }

  @Test(arguments: versions) func `records, their indexes and jobs go on in a Redis Cluster`(version: String)
    async throws
  {
    let cluster = try RedisCluster.restoring(dataFiles: "\(version)/redis-cluster")
    try await continueWork(on: RedisClusterKeyspace(cluster.addresses).keyspace)
    withExtendedLifetime(cluster) {}
  }

  @Test(arguments: versions) func `three instances go on from logs with filler and receipts`(version: String)
    async throws
  {
    let folders = try (0..<3).map { try TemporaryDirectory(dataFiles: "\(version)/crashed-\($0)") }
    let ports = try FreePorts.find(6)
    var nodes: [Node] = []
    defer { withExtendedLifetime(folders) { for node in nodes { node.stop() } } }
    for (number, folder) in folders.enumerated() {
      let name = try #require(try folder.names("appendonlydir").last { $0.hasSuffix(".incr.aof") })
      let log = try folder.read("appendonlydir/" + name)
      #expect(log.suffix(4) == Array("##\r\n".utf8) && log.contains(Array("__tern:commit:".utf8)))
      var cluster = Node.Configuration.Cluster.discovering(by: .names(ports.prefix(3).map { "127.0.0.1:\($0)" }))
      cluster.sentinelPort = ports[3 + number]
      let node = try Node(
        configuration: .init(
          port: ports[number], directory: folder.path, persistence: .appendOnly(.always), cluster: cluster))
      _ = (node.keyspace.records(Customer.self), node.keyspace.records(Order.self), Services(node.keyspace))
      try node.start()
      nodes.append(node)
    }
    try await waitUntil("three voters") { try nodes.allSatisfy { try $0.health.tolerance == 1 } }
    try await continueWork(on: #require(try nodes.first { try $0.topology.role != .primary }).keyspace)
  }
}
