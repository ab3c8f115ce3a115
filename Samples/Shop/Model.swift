import Tern
import TernServices

// All keys of this shop have one hash tag, so that a Redis Cluster can use them in one transaction. Another shop would have its own.

struct Order: Record {
  static let collectionName = "{shop}order"
  static let indexes = [index(\.item), index(\.deliveries)]
  var id: Int, item: String, deliveries: Int
}

/// Takes an item from the stock, stores the order, and enqueues its delivery: all or nothing.
struct Buy: CustomCommand {
  var item: String
  func run(_ db: borrowing Writer) throws -> Int? {
    guard try db.get("{shop}stock:\(item)", as: Int.self) ?? 0 > 0 else { return nil }
    try db.increment("{shop}stock:\(item)", by: -1)
    let order = try db.insert(Order.self) { Order(id: $0, item: item, deliveries: 0) }
    try db.enqueue(Delivery(order: order.id))
    return order.id
  }
}

struct Delivery: Job {
  static let queue = "{shop}deliveries"
  var order: Int
}
