import Foundation
import Hummingbird
import Logging
import ServiceLifecycle
import Tern
import TernHummingbird
import TernServices

// A shop. It is also its own database, job queue and rate limiter, so it needs no other server. One variable decides where the data are:
//
//   Shop                                                                    in this process
//   TERN_CLUSTER_MEMBERS=10.0.0.1:7001,10.0.0.2:7001,10.0.0.3:7001 Shop     in three instances of the shop
//   SHOP_SERVERS=10.0.0.1:6379,10.0.0.2:6379 Shop                           on a Valkey or Redis Cluster
//
// The data of an instance are in TERN_DIRECTORY; HTTP_PORT and TERN_PORT are its ports.
//
//   POST /stock/pen?count=5    adds pens, and returns how many there are
//   POST /buy/pen?key=1a2b     buys a pen, and returns the order's number; with a unique key, it is safe to repeat
//   GET  /orders/7             `pen, deliveries: 1`
//   GET  /health               `ok` when this instance can serve
//
// All keys of this shop have one hash tag, so that a cluster can use them in one transaction. Another shop would have its own.

/// Takes an item from the stock, stores the order, and enqueues its delivery: all or nothing.
struct Buy: CustomCommand {
  var item: String

  func run(_ db: borrowing Writer) throws -> Int? {
    guard try db.get("{shop}stock:\(item)", as: Int.self) ?? 0 > 0 else { return nil }
    try db.increment("{shop}stock:\(item)", by: -1)
    let order = try db.increment("{shop}orders")
    try db.hset("{shop}order:\(order)", field: "item", value: item)
    try db.enqueue(Delivery(order: order))
    return order
  }
}

struct Delivery: Job {
  static let queue = "{shop}deliveries"
  var order: Int
}

/// Counts a delivery and completes its job in one transaction, so that it is counted once even if the job runs twice.
struct Deliver: CustomCommand {
  var order: Int
  var job: JobTicket

  func run(_ db: borrowing Writer) throws -> Int {
    try db.complete(job)
    return try db.hincrby("{shop}order:\(order)", field: "deliveries", increment: 1)
  }
}

let environment = ProcessInfo.processInfo.environment
let logger = Logger(label: "shop")
var background: [any Service] = []
let store: any KeyspaceLeading
if let servers = environment["SHOP_SERVERS"] {
  store = try await RedisClusterKeyspace([servers])
} else {
  var configuration = try Node.Configuration(environment: environment)
  configuration.persistence = .appendOnly(.everySecond)
  let node = try Node(configuration: configuration, logger: logger)
  node.register(Buy.self, Deliver.self)
  background.append(node)
  store = node.leader
}
let services = Services(store, logger: logger)

let deliveries = services.jobs(Delivery.self).worker(concurrency: 8) { delivery, job in
  try await store.run(Deliver(order: delivery.order, job: job.ticket))
}
background.append(deliveries)

let router = Router()
router.add(middleware: TernErrorMiddleware())
router.add(
  middleware: RateLimitMiddleware(services.rateLimiter("shop", .slidingWindow(100, per: .seconds(1)))) { request, _ in
    request.headers[.authorization]
  })

router.post("stock/:item") { request, context in
  let item = try context.parameters.require("item")
  let count = try request.uri.queryParameters.require("count", as: Int.self)
  return "\(try await store.increment("{shop}stock:\(item)", by: count))\n"
}

router.post("buy/:item") { request, context in
  let item = try context.parameters.require("item")
  let key = request.uri.queryParameters["key"].map(String.init) ?? UUID().uuidString
  guard let order = try await store.run(Buy(item: item), once: "{shop}" + key) else { throw HTTPError(.conflict, message: "sold out") }
  return "\(order)\n"
}

router.get("orders/:order") { _, context in
  let order = try await store.run(.hgetall("{shop}order:\(try context.parameters.require("order", as: Int.self))"))
  guard let item = order["item"] else { throw HTTPError(.notFound) }
  return "\(item), deliveries: \(order["deliveries"] ?? "0")\n"
}

router.get("health") { _, _ in
  _ = try await store.exists("{shop}orders")
  return "ok\n"
}

let address = BindAddress.hostname(environment["HTTP_HOST"] ?? "127.0.0.1", port: Int(environment["HTTP_PORT"] ?? "") ?? 8001)
// They stop in reverse order: first the web server, then the worker, and last the node, which hands over its leadership.
let app = Application(router: router, configuration: .init(address: address), services: background, logger: logger)
try await app.runService()
