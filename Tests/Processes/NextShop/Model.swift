import Tern
import TernServices

// The second version of Shop: new fields in its record and its job, and a new index.
// `Tests/Processes/samples.py deploy` runs it.

struct Order: Record {
  static let indexes: [RecordIndex<Self>] = [
    partition(\.item), index(\.deliveries), index(\.carrier), index(\.isUrgent), unique(\.receipt),
  ]
  var id: Int, item: String, deliveries: Int
  @Default var carrier: String = "post"
  var receipt: String?
  /// OtherBuildTests computes this differently.
  var isUrgent: Bool { carrier == "courier" }
}

struct Buy: CustomCommand {
  static let name: String = "SHOP.BUY"
  var item: String

  func run(_ db: borrowing Writer) throws -> Int? {
    guard try db.get(Partition(item)["stock"], as: Int.self) ?? 0 > 0 else { return nil }
    try db.increment(Partition(item)["stock"], by: -1)
    let order: Order = try db.insert(Order.self) {
      Order(id: $0, item: item, deliveries: 0, carrier: "bicycle", receipt: "R\($0)")
    }
    // So that some are delivered by an instance of the first version, which must keep their receipts.
    try db.enqueue(Delivery(item: item, order: order.id), delay: .seconds(1))
    try db.sadd("receipts", members: [order.id])
    return order.id
  }
}

struct Delivery: PartitionedJob {
  var item: String, order: Int
  @Default var rings: Int = 2
  var partition: Partition { Partition(item) }
}
