import Tern
import TernEngine
import TestSupport
import Testing
import VirtualClock

private struct Order: Codable, Equatable, Sendable { var id: Int }
private let orders: MessageChannel<Order> = "orders"
private let numbers: MessageChannel<Int> = "numbers"

private struct Announce: CustomCommand {
  static let name = "TEST.ANNOUNCE"
  var id: Int

  func run(_ db: borrowing Writer) throws -> Bool {
    try db.publish(Order(id: id), to: orders)
    guard id > 0 else { throw NotEnough() }
    return true
  }
}

extension MessageSubscription {
  fileprivate func take(_ count: Int) async -> [MessageEvent<Value>] {
    await prefix(count).reduce(into: []) { $0.append($1) }
  }
}

private func events(_ values: some Sequence<Int>) -> [MessageEvent<Int>] {
  values.map { .message($0, channel: "numbers") }
}

@Suite(.timeLimit(.minutes(5))) struct MessageTests {
  private func replica(of primary: Node) throws -> Node {
    try started(.init(port: 0, replicaOf: .init(host: "127.0.0.1", port: try #require(primary.port))))
  }

  private func primary() throws -> Node { try started(.init(port: 0, text: "repl-diskless-sync-delay 0")) }

  // MARK: one node

  @Test func `Swift and Redis clients hear each other, and are counted together`() async throws {
    let node: Node = try primary()
    defer { node.stop() }
    let (listener, client) = (
      try TestClient(port: try #require(node.port)), try TestClient(port: try #require(node.port))
    )
    let room: MessageChannel<String> = "room:1"
    let (typed, rooms) = (
      try await node.keyspace.subscribe(to: orders),
      try await node.keyspace.subscribe(matching: "room:*", as: String.self)
    )
    _ = try listener.command("SUBSCRIBE", "orders")
    _ = try listener.command("SUBSCRIBE", "room:1")
    try await node.keyspace.publish(Order(id: 1), to: orders)
    try await node.keyspace.publish("hello", to: room)
    #expect(try [listener.receive(), listener.receive()].map { $0.elements?.last?.text } == [#"{"id":1}"#, "hello"])
    #expect(try client.command("PUBLISH", "orders", #"{"id": 2}"#) == .integer(2))
    #expect(
      try node.standalone().pubsubNumsub(channels: ["orders"]) == ["orders": 2] && node.standalone().pubsubNumpat() == 1
    )
    // Sentinels send this in a failover.
    #expect(try client.command("CLIENT", "KILL", "TYPE", "pubsub") == .integer(1))
    #expect(try client.command("PUBLISH", "room:2", "hi") == .integer(1))
    #expect(
      await typed.take(2) == [.message(Order(id: 1), channel: "orders"), .message(Order(id: 2), channel: "orders")])
    #expect(await rooms.take(2) == [.message("hello", channel: "room:1"), .message("hi", channel: "room:2")])
  }

  @Test func `a message of a transaction that is undone is not delivered`() async throws {
    let node: Node = try started()
    defer { node.stop() }
    node.keyspace.register(Announce.self)
    let subscription = try await node.keyspace.subscribe(toAll: [orders, "others"])
    #expect(throws: NotEnough.self) {
      try node.standalone().write { db in
        try db.publish(Order(id: -1), to: orders)
        throw NotEnough()
      }
    }
    await #expect(throws: TernError.self) { try await node.keyspace.run(Announce(id: -2)) }
    try node.standalone().write { db in try db.publish(Order(id: 1), to: "others") }
    try await node.keyspace.run(Announce(id: 2))
    #expect(
      await subscription.take(2) == [
        .message(Order(id: 1), channel: "others"), .message(Order(id: 2), channel: "orders"),
      ])
  }

  @Test func `a consumer that never reads keeps the newest messages, learns of the others, and disturbs nobody`()
    async throws
  {
    let node: Node = try started()
    defer { node.stop() }
    let few = try await node.keyspace.subscribe(to: numbers, buffer: MessageBuffer(messages: 3))
    // Each message has three digits, and the channel's name seven letters.
    let small = try await node.keyspace.subscribe(to: numbers, buffer: MessageBuffer(bytes: 25))
    let tiny = try await node.keyspace.subscribe(to: numbers, buffer: MessageBuffer(bytes: 1))
    let roomy = try await node.keyspace.subscribe(to: numbers)
    for number in 0..<500 { try await node.keyspace.publish(number, to: numbers) }
    #expect(await roomy.take(500) == events(0..<500))
    #expect(await few.take(4) == [.missed(count: 497)] + events(497..<500))
    #expect(await small.take(3) == [.missed(count: 498)] + events(498..<500))
    #expect(await tiny.take(2) == [.missed(count: 499)] + events([499]))
    try await node.keyspace.publish(500, to: numbers)
    #expect(await few.take(1) == events([500]))
  }

  @Test func `bad messages and arguments get errors that name the channel, and the subscription goes on`() async throws
  {
    let node: Node = try started()
    defer { node.stop() }
    let (subscription, texts) = (
      try await node.keyspace.subscribe(to: orders),
      try await node.keyspace.subscribe(matching: "orders", as: String.self)
    )
    try node.standalone().publish(channel: "orders", message: [0xff] as [UInt8])
    try await node.keyspace.publish(Order(id: 1), to: orders)
    guard case .unreadable(let error)? = await subscription.take(1).first, case .unreadable? = await texts.take(1).first
    else {
      throw TestFailure("the message was decoded")
    }
    #expect(error.code == .notConvertible && error.message.contains("channel 'orders'"))
    #expect(await subscription.take(1) == [.message(Order(id: 1), channel: "orders")])
    let unsent: TernError? = await failure { try await node.keyspace.publish(Double.nan, to: "scores") }
    #expect(unsent?.code == .notEncodable && unsent?.message.contains("'scores'") == true)
    #expect(
      await code { _ = try await node.keyspace.subscribe(to: orders, buffer: MessageBuffer(messages: 0)) }
        == .configuration)
    #expect(
      await code { _ = try await node.keyspace.subscribe(to: MessageChannel<Int>("__tern:beat")) } == .configuration)
    #expect(await code { _ = try await node.keyspace.subscribe(toAll: [MessageChannel<Int>]()) } == .configuration)
  }

  @Test func `cancellation, release and the node's stop end a subscription`() async throws {
    let node: Node = try started()
    defer { node.stop() }
    let (first, second) = (
      try await node.keyspace.subscribe(to: numbers), try await node.keyspace.subscribe(to: numbers)
    )
    _ = try await node.keyspace.subscribe(to: numbers)
    let tasks = [first, second].map { subscription in Task { await subscription.take(1) } }
    tasks[0].cancel()
    second.cancel()
    for task in tasks { #expect(await task.value == []) }
    try await waitUntil("subscribers are left") { try node.standalone().pubsubChannels() == [] }
    let last = try await node.keyspace.subscribe(to: numbers)
    let reading = Task { await last.take(9) }
    try await node.keyspace.publish(1, to: numbers)
    node.stop()
    #expect(await reading.value == events([1]))
    #expect(await code { _ = try await node.keyspace.subscribe(to: numbers) } == .notRunning)
  }

  @Test func `the change feed decodes values, and goes on after one that it cannot`() async throws {
    var configuration: Node.Configuration = Node.Configuration()
    configuration.coder = .plain
    let node: Node = try started(configuration)
    defer { node.stop() }
    let db = try node.standalone()
    var (feed, bare) = (
      try await node.keyspace.changes(values: true).makeAsyncIterator(),
      try await node.keyspace.changes().makeAsyncIterator()
    )
    try db.set(Key<Order>("k"), Order(id: 1))
    try db.set("k", "Ada")
    try db.rpush("l", elements: ["a"])
    try db.delete("k")
    var changes: [Change] = []
    for _ in 0..<4 { changes.append(try #require(try await feed.next())) }
    #expect(try changes[0].oldValue(as: Order.self) == nil && changes[0].newValue(as: Order.self) == Order(id: 1))
    #expect(try changes[1].oldValue(as: Order.self) == Order(id: 1) && changes[1].newValue(as: String.self) == "Ada")
    let error: TernError? = await failure { _ = try changes[1].newValue(as: Order.self) }
    #expect(error?.code == .notConvertible && error?.message.contains("'k'") == true)
    #expect(await failure { _ = try changes[2].newValue(as: Order.self) }?.code == .wrongType)
    #expect(try changes[3].newValue(as: Order.self) == nil)
    #expect(await code { _ = try await bare.next()?.newValue(as: Order.self) } == .configuration)
  }

  // MARK: a replica

  @Test func `a replica misses nothing at its start or over a broken link, and reports a full sync and its promotion`()
    async throws
  {
    let (first, second): (Node, Node) = (try primary(), try primary())
    defer { for node in [first, second] { node.stop() } }
    let replica: Node = try replica(of: first)
    defer { replica.stop() }
    let subscription = try await replica.keyspace.subscribe(to: numbers)
    try await replica.keyspace.publish(1, to: numbers)
    #expect(await subscription.take(1) == events([1]))
    #expect(try TestClient(port: try #require(first.port)).command("CLIENT", "KILL", "TYPE", "replica") == .integer(1))
    try await first.keyspace.publish(2, to: numbers)
    #expect(await subscription.take(1) == events([2]))
    let client: TestClient = try TestClient(port: try #require(replica.port))
    try client.expectOK("REPLICAOF", "127.0.0.1", "\(try #require(second.port))")
    #expect(await subscription.take(1) == [.missed(count: nil)])
    try await replica.keyspace.publish(3, to: numbers)
    #expect(await subscription.take(1) == events([3]))
    try client.expectOK("REPLICAOF", "NO", "ONE")
    try await replica.keyspace.publish(4, to: numbers)
    #expect(await subscription.take(2) == [.missed(count: nil)] + events([4]))
  }

  @Test func `a forwarded message passes a former leader, where only its own subscribers would get it`() async throws {
    let (first, second): (Node, Node) = (try primary(), try primary())
    defer { for node in [first, second] { node.stop() } }
    let replica: Node = try replica(of: first)
    defer { replica.stop() }
    try await replica.keyspace.publish(1, to: numbers)
    try TestClient(port: try #require(first.port)).expectOK("REPLICAOF", "127.0.0.1", "\(try #require(second.port))")
    let subscription = try await second.keyspace.subscribe(to: numbers)
    // The first attempt may meet the connection that the former leader is closing.
    if let error = await failure({ try await replica.keyspace.publish(2, to: numbers) }) {
      #expect(error.code == .outcomeUnknown)
      try await replica.keyspace.publish(2, to: numbers)
    }
    #expect(await subscription.take(1) == events([2]))
  }

  // MARK: a cluster

  @Test func `every member gets each message once and in order, from any member and across a failover`() async throws {
    let trio: VirtualTrio = try await VirtualTrio()
    let leader: Int = try await trio.leader()
    var subscriptions: [MessageSubscription<Int>] = []
    for node in trio.all { subscriptions.append(try await node.keyspace.subscribe(matching: "*", as: Int.self)) }
    for number in 0..<9 { try await trio.all[number % 3].keyspace.publish(number, to: numbers) }
    for subscription in subscriptions { #expect(await subscription.take(9) == events(0..<9)) }
    await trio.stop(leader)
    #expect(await subscriptions.remove(at: leader).take(1) == [])
    _ = try await trio.leader()
    for number in 9..<15 { try await trio.all[number % 2].keyspace.publish(number, to: numbers) }
    for subscription in subscriptions { #expect(await subscription.take(6) == events(9..<15)) }
    await trio.stopAll()
  }
}
