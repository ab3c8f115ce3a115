import Tern
import TernServices

// An item's stock, orders and deliveries are one partition. So one transaction can change them, also on a Redis
// Cluster.

struct Order: Record {
  static let indexes = [partition(\.item), index(\.deliveries)]
  var id: Int, item: String, deliveries: Int
}

/// Takes an item from the stock, stores the order, and enqueues its delivery: all or nothing.
struct Buy: CustomCommand {
  var item: String
  func run(_ db: borrowing Writer) throws -> Int? {
    guard try db.get(Partition(item)["stock"], as: Int.self) ?? 0 > 0 else { return nil }
    try db.increment(Partition(item)["stock"], by: -1)
    let order = try db.insert(Order.self) { Order(id: $0, item: item, deliveries: 0) }
    try db.enqueue(Delivery(item: item, order: order.id))
    return order.id
  }
}

struct Delivery: PartitionedJob {
  var item: String, order: Int
  var partition: Partition { Partition(item) }
}
