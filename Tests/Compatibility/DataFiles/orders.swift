// Leaves partitioned records and jobs on the Redis Cluster at the given address: see make.sh. Without an address, it
// leaves them in three instances, with the receipts of transactions, and ends as a crash does.
import Foundation
import Tern
import TernServices

struct Customer: Record {
  var id: Int, email: String, city: String
  static let indexes = [unique(\.email), index(\.city)]
}

struct Order: Record {
  var id: Int, item: String, amount: Int
  static let indexes = [partition(\.item, \.amount)]
}

struct Delivery: PartitionedJob {
  var item: String, order: Int
  var partition: Partition { Partition(item) }
}

struct Mail: Job {
  var to: String
}

func fill(_ store: any KeyspaceLeading) async throws {
  let customers: RecordCollection<Customer> = store.collection(Customer.self)
  let orders: RecordCollection<Order> = store.collection(Order.self)
  let services: Services = Services(store)
  for name in ["ada", "bob", "eve", "joe"] {
    try await customers.insert { Customer(id: $0, email: "\(name)@example.com", city: name == "bob" ? "Rome" : "Oslo") }
  }
  try await customers.where(\.email == "joe@example.com").delete()
  for (amount, item) in ["pen", "ink", "pen", "cap", "pen"].enumerated() {
    try await store.transaction { db in
      let order: Order = try db.insert(Order.self) { Order(id: $0, item: item, amount: amount) }
      try db.increment(Partition(item)["sold"], by: amount)
      try db.enqueue(Delivery(item: item, order: order.id))
    }
  }
  try await services.jobs(Mail.self).enqueue(Mail(to: "ada"), unique: "welcome")
  let page: RecordPage<Order> = try await orders.where(\.item == "pen").order(by: \.amount).page(1, .leader)
  try await store.set("cursor", page.next?.description ?? "")
}

if let address: String = CommandLine.arguments.dropFirst().first {
  try await fill(try await RedisClusterKeyspace([address]))
} else {
  let ports: [Int] = [7391, 7392, 7393]
  let nodes: [Node] = try ports.indices.map { number in
    let node: Node = try Node(
      configuration: .init(
        port: ports[number], directory: "crashed-\(number)", persistence: .appendOnly(.always),
        cluster: .discovering(by: .names(ports.map { "127.0.0.1:\($0)" }))))
    _ = (node.collection(Customer.self), node.collection(Order.self), Services(node))
    try node.start()
    return node
  }
  while try !nodes.allSatisfy({ try $0.health.tolerance == 1 }) { try await Task.sleep(for: .milliseconds(10)) }
  for follower in try nodes.filter({ try $0.topology.role != .primary }).prefix(1) { try await fill(follower.leader) }
  try await Task.sleep(for: .seconds(1))
  _exit(0)
}
