import Foundation
import Hummingbird
import Logging
import ServiceLifecycle
import Tern
import TernHummingbird
import TernServices

// A shop. It is also its own database, job queue and rate limiter, so it needs no other server. One variable decides
// where the data are:
//
//   Shop                                                                    in this process
//   TERN_CLUSTER_JOIN=10.0.0.1:7001,10.0.0.2:7001,10.0.0.3:7001 Shop        in three instances of the shop
//   SHOP_SERVERS=10.0.0.1:6379,10.0.0.2:6379 Shop                           on a Valkey or Redis Cluster
//
// The data of an instance are in TERN_DIRECTORY; HTTP_PORT and TERN_PORT are its ports. Running instances follow their
// data to a Redis Cluster, and back: see the page Growing of the manual.
//
//   POST /stock/pen?count=5    adds pens, and returns how many there are
//   POST /buy/pen?key=1a2b     buys a pen, and returns the order's number; with a unique key, it is safe to repeat
//   GET  /orders/7             `pen, deliveries: 1`
//   GET  /orders?item=pen      the numbers of the latest 20 orders
//   GET  /waiting              the first 20 undelivered orders, and another line or event whenever they change
//   GET  /health               `ok` when this instance can serve

let (environment, logger) = (ProcessInfo.processInfo.environment, Logger(label: "shop"))

do {
  var background: [any Service] = []
  let store: TernKeyspace
  if let servers = environment["SHOP_SERVERS"] {
    store = try await RedisClusterKeyspace([servers]).keyspace
  } else {
    let configuration = try Node.Configuration(environment: environment)
    let node = try Node(configuration: configuration, logger: logger)
    store = node.keyspace
    store.register(Buy.self)
    background.append(node)
  }
  let (orders, services) = (store.records(Order.self), Services(store, logger: logger))
  let worker = services.jobs(Delivery.self).worker(concurrency: 8) { delivery, job in
    // Both happen or neither, so a delivery is counted once even if its job runs twice.
    try await store.transaction { db in
      try db.complete(job.ticket)
      try db.update(Order.self, id: delivery.order) { $0.deliveries += 1 }
    }
  }

  let (router, limiter) = (Router(), services.rateLimiter("shop", .slidingWindow(100, per: .seconds(1))))
  router.add(middleware: TernErrorMiddleware())
  router.add(middleware: RateLimitMiddleware(limiter) { request, _ in request.headers[.authorization] })
  router.post("stock/:item") { request, context in
    let count = try request.uri.queryParameters.require("count", as: Int.self)
    return "\(try await store.increment(Partition(context.parameters.require("item"))["stock"], by: count))\n"
  }
  router.post("buy/:item") { request, context in
    let item = try context.parameters.require("item")
    let key = request.uri.queryParameters["key"].map(String.init) ?? UUID().uuidString
    guard let order = try await store.run(Buy(item: item), once: Partition(item)[key]) else {
      throw HTTPError(.conflict, message: "sold out")
    }
    return "\(order)\n"
  }
  router.get("orders/:id") { _, context in
    guard let order = try await orders.get(context.parameters.require("id", as: Int.self)) else {
      throw HTTPError(.notFound)
    }
    return "\(order.item), deliveries: \(order.deliveries)\n"
  }
  router.get("orders") { request, _ in
    let item = try request.uri.queryParameters.require("item")
    return "\(try await orders.where(\.item == item).order(by: \.id, .descending).page(20).map(\.id))\n"
  }
  router.get("waiting") { request, _ in
    let waiting = orders.where(\.deliveries == 0).observe(limit: 20).map { $0.map(\.id) }
    if request.headers[.accept]?.contains("text/event-stream") == true {
      return try await Response.serverSentEvents(waiting, for: request)
    }
    let lines = waiting.map { ByteBuffer(string: "\($0)\n") }.cancelOnGracefulShutdown()
    let body = ResponseBody { writer in
      try await request.body.consumeWithCancellationOnInboundClose { _ in try await writer.write(lines) }
      try await writer.finish(nil)
    }
    return Response(status: .ok, body: body)
  }
  router.get("health") { [node = background.first as? Node] _, _ in
    guard try node?.health.isReady != false else { throw HTTPError(.serviceUnavailable) }
    _ = try await store.exists("health")
    return "ok\n"
  }

  guard let port = Int(environment["HTTP_PORT"] ?? "8001"), (1...65535).contains(port) else {
    logger.critical("HTTP_PORT must be a number from 1 to 65535")
    exit(1)
  }
  let address = BindAddress.hostname(environment["HTTP_HOST"] ?? "127.0.0.1", port: port)
  // On SIGTERM, the node hands over its leadership at once, and serves until the web server and the worker have ended.
  let app = Application(
    router: router, configuration: .init(address: address), services: background + [worker], logger: logger)
  try await app.runService()
} catch {
  // An error that leaves main.swift would crash the program.
  logger.critical("\(error)")
  exit(1)
}
