import Tern
import TernServices

// The Swift code of the page Growing.md, and of the documentation comments about clusters. `DocumentationTests`
// compares them.

enum DocumentationSnippets {
  static func tags() -> [Bytes] {
    let cart = Namespace("cart").tagged("user:7")
    let items = cart["items"]  // cart:{user:7}:items
    let total = cart["total"]  // cart:{user:7}:total
    return [items, total]
  }

  static func copy(_ node: Node) async throws -> Node.Mirror {
    let mirror = try await node.mirror(to: ["10.0.0.1:6379"], password: "secret")
    print(try mirror.status.state, try mirror.status.keysCopied)
    return mirror
  }

  static func review(_ mirror: Node.Mirror) throws {
    for obstacle in try mirror.status.obstacles { print(obstacle) }
  }

  static func change(_ mirror: Node.Mirror) async throws {
    let report = try await mirror.switchOver()
    print("writes were paused for \(report.pause)")
  }

  static func goBack(_ mirror: Node.Mirror) async throws -> Duration {
    let pause = try await mirror.returnHere()
    return pause
  }

  static func goBackAfterLoss(_ mirror: Node.Mirror) async throws {
    if let reason = try mirror.status.dataLoss { print(reason) }
    try await mirror.returnHere(acceptingLoss: true)
  }

  static func openSwitch(_ configuration: inout Node.Configuration) {
    configuration.restore = .readOnly(from: .folder("/var/lib/shop/switch-dump.rdb"))
  }

  static func choose(_ node: Node, _ addresses: [String]?) async throws -> Int {
    let store: TernKeyspace =
      if let addresses { try await RedisClusterKeyspace(addresses).keyspace } else { node.keyspace }
    let visits = try await store.increment("visits")
    return visits
  }

  struct Order: Record {
    var id: Int, item: String
    static let indexes = [partition(\.item)]
  }
  struct Delivery: PartitionedJob {
    var item: String, order: Int
    var partition: Partition { Partition(item) }
  }

  static func buy(_ store: TernKeyspace) async throws {
    try await store.transaction { db in
      try db.increment(Partition("pen")["stock"], by: -1)
      let order = try db.insert(Order.self) { Order(id: $0, item: "pen") }
      try db.enqueue(Delivery(item: "pen", order: order.id))
    }
  }

  static func partition() -> Bytes {
    let stock = Partition("pen")["stock"]
    return stock
  }

  static func connect() async throws -> Int {
    let store = try await RedisClusterKeyspace(["10.0.0.1:6379", "10.0.0.2:6379"]).keyspace
    let visits = try await store.increment("visits")
    return visits
  }
}
