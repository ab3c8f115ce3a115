import Tern

/// The Swift code of Messages.md.
enum MessageSnippets {
  struct Order: Codable, Sendable { var id: Int }

  static func listen(_ node: Node, ship: (Order) async throws -> Void, reload: () async throws -> Void) async throws {
    let orders: MessageChannel<Order> = "orders"
    let subscription = try await node.subscribe(to: orders)
    try await node.publish(Order(id: 7), to: orders)
    for await event in subscription {
      switch event {
      case .message(let order, _): try await ship(order)
      case .unreadable(let error): print(error)
      case .missed: try await reload()
      }
    }
  }

  static func rooms(_ node: Node) async throws {
    let rooms = try await node.subscribe(matching: "room:*", as: String.self)
    for await case .message(let text, let channel) in rooms { print(channel, text) }
  }

  static func mails(_ node: Node, send: (Bytes) async throws -> Void) async throws {
    while let mail = try await node.leader.blpop(keys: ["mails"], timeout: 0) {
      try await send(mail.value)
    }
  }

  static func events(_ node: Node, _ name: String, bill: (KeyspaceContent.Entry) async throws -> Void) async throws {
    let streams = try await node.leader.xreadgroup(
      groupBlock: .init(group: "billing", consumer: name), count: 10, milliseconds: 5000, streams: .init(keys: ["events"], ids: [">"]))
    for entry in streams.flatMap(\.entries) {
      try await bill(entry)
      try await node.leader.xack("events", group: "billing", ids: [entry.id])
    }
  }

  /// A consumer in an actor uses the actor's state.
  actor Tally {
    private var sum: Int = 0

    func count(_ node: Node, _ orders: MessageChannel<Order>) async throws {
      for await case .message(let order, _) in try await node.subscribe(to: orders) { sum += order.id }
    }
  }
}
