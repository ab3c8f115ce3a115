import Tern
import Testing

/// See `NodeProgram`.
@Suite(.timeLimit(.minutes(5))) struct MessagesProgram {
  struct Order: Codable, Sendable {
    var id: Int
  }

  private func text(_ event: MessageEvent<Order>?) -> String {
    switch event {
    case .message(let order, let channel): "\(order.id) on \(channel)"
    case .unreadable: "unreadable"
    case .missed(let count): "missed \(count ?? -1)"
    case nil: "end"
    }
  }

  @Test func `messages are published and received`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let store = node.keyspace
    let orders: MessageChannel<Order> = "orders"
    let subscription: MessageSubscription<Order> = try await store.subscribe(
      to: orders, buffer: MessageBuffer(messages: 10, bytes: 4096))
    let matching = try await store.subscribe(matching: "ord*", as: Order.self)
    let listed = try await store.subscribe(toAll: [orders, "returns"])
    try await store.publish(Order(id: 7), to: orders)
    try await store.transaction { db in try db.publish(Order(id: 8), to: orders) }
    try await store.publish("no order", to: MessageChannel<String>(orders.name))
    for source in [subscription, matching, listed] {
      var events: [String] = []
      for await event in source.prefix(3) { events.append(text(event)) }
      #expect(events == ["7 on orders", "8 on orders", "unreadable"])
      source.cancel()
    }
  }

  @Test func `commands wait for elements`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let store = node.keyspace
    async let mail = store.blpop(keys: ["mails"], timeout: 0)
    try await store.rpush("mails", elements: ["hello"])
    #expect(try await mail?.value == "hello")

    _ = try await store.command("XGROUP", "CREATE", "events", "billing", "0", "MKSTREAM")
    _ = try await store.command("XADD", "events", "1-1", "order", "7")
    let streams = try await store.xreadgroup(
      groupBlock: .init(group: "billing", consumer: "a"), count: 10, milliseconds: 5000,
      streams: .init(keys: ["events"], ids: [">"]))
    #expect(try await store.xack("events", group: "billing", ids: streams.flatMap(\.entries).map(\.id)) == 1)
  }
}
