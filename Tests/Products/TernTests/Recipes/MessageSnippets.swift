import Tern

/// The Swift code of Messages.md.
enum MessageSnippets {
  struct Order: Codable, Sendable { var id: Int }

  static func listen(_ store: TernKeyspace, ship: (Order) async throws -> Void, reload: () async throws -> Void)
    async throws
  {
    let orders: MessageChannel<Order> = "orders"
    let subscription = try await store.subscribe(to: orders)
    try await store.publish(Order(id: 7), to: orders)
    for await event in subscription {
      switch event {
      case .message(let order, _): try await ship(order)
      case .unreadable(let error): print(error)
      case .missed: try await reload()
      }
    }
  }

  static func rooms(_ store: TernKeyspace) async throws {
    let rooms = try await store.subscribe(matching: "room:*", as: String.self)
    for await case .message(let text, let channel) in rooms { print(channel, text) }
  }

  static func mails(_ store: TernKeyspace, send: (Bytes) async throws -> Void) async throws {
    while let mail = try await store.blpop(keys: ["mails"], timeout: 0) {
      try await send(mail.value)
    }
  }

  static func events(_ store: TernKeyspace, _ name: String, bill: (KeyspaceContent.Entry) async throws -> Void)
    async throws
  {
    let streams = try await store.xreadgroup(
      groupBlock: .init(group: "billing", consumer: name), count: 10, milliseconds: 5000,
      streams: .init(keys: ["events"], ids: [">"]))
    for entry in streams.flatMap(\.entries) {
      try await bill(entry)
      try await store.xack("events", group: "billing", ids: [entry.id])
    }
  }

  static func presence(_ store: TernKeyspace, report: (String) -> Void) async throws {
    func heartbeat(of user: String) async throws { try await store.set("online:\(user)", 1, expiresIn: .seconds(30)) }
    try await heartbeat(of: "ada")
    for try await change in try await store.changes(matching: "online:*", values: true) {
      guard change.database == 0, let key = change.key else { continue }
      switch (change.oldValue, change.newValue) {
      case (nil, _?): report("\(key) has arrived")
      case (_?, nil): report(change.cause == .command ? "\(key) has left" : "\(key) has vanished")
      default: break  // a heartbeat
      }
    }
  }

  /// A consumer in an actor uses the actor's state.
  actor Tally {
    private var sum: Int = 0

    func count(_ store: TernKeyspace, _ orders: MessageChannel<Order>) async throws {
      for await case .message(let order, _) in try await store.subscribe(to: orders) { sum += order.id }
    }
  }
}
