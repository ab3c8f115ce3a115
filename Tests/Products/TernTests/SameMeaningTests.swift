import Foundation
import Tern
import Testing

/// Each short form has the same result type and stores the same bytes, wherever it is written. The calls are spelled
/// out for each place, because the subject is the overload that the compiler chooses there.
@Suite struct SameMeaningTests {
  enum Place: CaseIterable { case store, transaction, pipeline, standalone }

  struct Cart: Codable, Equatable, Sendable { var items: [Int] }

  private static let id = UUID(uuid: (0xAB, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15))
  private static let idText = "AB010203-0405-0607-0809-0A0B0C0D0E0F"
  private let data = Data("raw".utf8)
  private let name: String? = "Ada"
  private let nobody: String? = nil
  private let cart: Cart? = Cart(items: [1, 2])
  private let noCart: Cart? = nil
  private let textKey = Key<String>("key:text")
  private let listKey = Key<[Int]>("key:list")
  private let dataKey = Key<Data>("key:data")
  private let idKey = Key<UUID>("key:id")
  private let cartKey = Key<Cart>("key:cart")
  private let goneKey = Key<String>("key:gone")
  private let realKey = Key<Double>("key:real")
  private let bytesName = Namespace("bytes")["name"]

  /// What the calls of `set` store. A `Key` holds JSON, as it did in release 0.7.0.
  private static let stored: [String: String?] = [
    "text": "Ada", "quoted": #""Ada""#, "number": "7", "flag": "true", "data": "raw", "id": idText, "list": "[1,2]",
    "map": #"{"a":1}"#, "cart": #"{"items":[1,2]}"#, "optional": "Ada", "nobody": nil, "no cart": nil,
    "key:text": #""Ada""#, "key:list": "[1,2]", "key:data": #""cmF3""#, "key:id": "\"\(idText)\"",
    "key:cart": #"{"items":[1,2]}"#, "key:gone": nil, "key:real": "1.5", "bytes:name": "Ada",
  ]

  private let node: Node
  private var store: TernKeyspace { node.keyspace }

  init() throws {
    node = try Node()
    try node.start()
  }

  private func setAll(_ db: borrowing some KeyspaceWriting & ~Copyable) throws {
    try db.set("text", "Ada")
    try db.set("quoted", "\"Ada\"")
    try db.set("number", 7)
    try db.set("flag", true)
    try db.set("data", data)
    try db.set("id", Self.id)
    try db.set("list", [1, 2])
    try db.set("map", ["a": 1])
    try db.set("cart", cart)
    try db.set("optional", name)
    try db.set("nobody", nobody)
    try db.set("no cart", noCart)
    try db.set(textKey, "Ada")
    try db.set(listKey, [1, 2])
    try db.set(dataKey, data)
    try db.set(idKey, Self.id)
    try db.set(cartKey, cart)
    try db.set(goneKey, nobody)
    try db.set(realKey, 1.5)
    try db.set(bytesName, "Ada")
  }

  private func setAllOnStore() async throws {
    try await store.set("text", "Ada")
    try await store.set("quoted", "\"Ada\"")
    try await store.set("number", 7)
    try await store.set("flag", true)
    try await store.set("data", data)
    try await store.set("id", Self.id)
    try await store.set("list", [1, 2])
    try await store.set("map", ["a": 1])
    try await store.set("cart", cart)
    try await store.set("optional", name)
    try await store.set("nobody", nobody)
    try await store.set("no cart", noCart)
    try await store.set(textKey, "Ada")
    try await store.set(listKey, [1, 2])
    try await store.set(dataKey, data)
    try await store.set(idKey, Self.id)
    try await store.set(cartKey, cart)
    try await store.set(goneKey, nobody)
    try await store.set(realKey, 1.5)
    try await store.set(bytesName, "Ada")
  }

  private func setAllInPipeline() async throws {
    var commands: [KeyspaceCommand<Void>] = []
    commands.append(.set("text", "Ada"))
    commands.append(.set("quoted", "\"Ada\""))
    commands.append(.set("number", 7))
    commands.append(.set("flag", true))
    commands.append(.set("data", data))
    commands.append(.set("id", Self.id))
    commands.append(.set("list", [1, 2]))
    commands.append(.set("map", ["a": 1]))
    commands.append(.set("cart", cart))
    commands.append(.set("optional", name))
    commands.append(.set("nobody", nobody))
    commands.append(.set("no cart", noCart))
    commands.append(.set(textKey, "Ada"))
    commands.append(.set(listKey, [1, 2]))
    commands.append(.set(dataKey, data))
    commands.append(.set(idKey, Self.id))
    commands.append(.set(cartKey, cart))
    commands.append(.set(goneKey, nobody))
    commands.append(.set(realKey, 1.5))
    commands.append(.set(bytesName, "Ada"))
    try await store.pipeline(commands)
  }

  private func bytes(at key: String) async throws -> String? { try await store.command("GET", key).string }

  @Test(arguments: Place.allCases) func `set stores the same bytes`(place: Place) async throws {
    for key in Self.stored.keys { try await store.command("SET", key, "old") }
    switch place {
    case .store: try await setAllOnStore()
    case .transaction: try await store.transaction { db in try setAll(db) }
    case .pipeline: try await setAllInPipeline()
    case .standalone: try setAll(try node.standalone())
    }
    for (key, expected) in Self.stored { #expect(try await bytes(at: key) == expected, "\(key)") }
  }

  /// Describes a result with its inferred type. The parameter is generic, so it gives the call no context.
  private func seen<Value>(_ value: Value?) -> String { "\(Value.self): \(value.map { "\($0)" } ?? "nil")" }

  private func getAll(_ db: borrowing some KeyspaceWriting & ~Copyable) throws -> [String] {
    let cart: Cart? = try db.get("cart")
    let number: Int? = try db.get("number")
    return [
      seen(try db.get("text")), seen(try db.get("quoted", as: String.self)), seen(number),
      seen(try db.get("flag", as: Bool.self)), seen(try db.get("data", as: Data.self)),
      seen(try db.get("id", as: UUID.self)), seen(try db.get("list", as: [Int].self)), seen(cart),
      seen(try db.get(textKey)), seen(try db.get(textKey, as: String.self)), seen(try db.get(listKey)),
      seen(try db.get(dataKey)), seen(try db.get(idKey)), seen(try db.get(cartKey)), seen(try db.get(goneKey)),
      seen(try db.get(bytesName, as: String.self)), seen(try db.get("text", as: String.self, expiresIn: .seconds(60))),
      seen(try db.get(textKey, expiresIn: .seconds(60))),
    ]
  }

  private func getAllOnStore() async throws -> [String] {
    let cart: Cart? = try await store.get("cart")
    let number: Int? = try await store.get("number")
    return try await [
      seen(store.get("text")), seen(store.get("quoted", as: String.self)), seen(number),
      seen(store.get("flag", as: Bool.self)), seen(store.get("data", as: Data.self)),
      seen(store.get("id", as: UUID.self)), seen(store.get("list", as: [Int].self)), seen(cart),
      seen(store.get(textKey)), seen(store.get(textKey, as: String.self)), seen(store.get(listKey)),
      seen(store.get(dataKey)), seen(store.get(idKey)), seen(store.get(cartKey)), seen(store.get(goneKey)),
      seen(store.get(bytesName, as: String.self)), seen(store.get("text", as: String.self, expiresIn: .seconds(60))),
      seen(store.get(textKey, expiresIn: .seconds(60))),
    ]
  }

  private func piped<Value>(_ command: KeyspaceCommand<Value?>) async throws -> String {
    seen(try await store.pipeline([command])[0])
  }

  private func getAllInPipelines() async throws -> [String] {
    let (cart, number): (Cart?, Int?) = try await store.pipeline(.get("cart"), .get("number"))
    return try await [
      piped(.get("text")), piped(.get("quoted", as: String.self)), seen(number),
      piped(.get("flag", as: Bool.self)), piped(.get("data", as: Data.self)),
      piped(.get("id", as: UUID.self)), piped(.get("list", as: [Int].self)), seen(cart),
      piped(.get(textKey)), piped(.get(textKey, as: String.self)), piped(.get(listKey)),
      piped(.get(dataKey)), piped(.get(idKey)), piped(.get(cartKey)), piped(.get(goneKey)),
      piped(.get(bytesName, as: String.self)), piped(.get("text", as: String.self, expiresIn: .seconds(60))),
      piped(.get(textKey, expiresIn: .seconds(60))),
    ]
  }

  @Test(arguments: Place.allCases) func `get infers the same type and reads the value back`(place: Place) async throws {
    for case (let key, let value?) in Self.stored { try await store.command("SET", key, value) }
    let results: [String] =
      switch place {
      case .store: try await getAllOnStore()
      case .transaction: try await store.transaction { db in try getAll(db) }
      case .pipeline: try await getAllInPipelines()
      case .standalone: try getAll(try node.standalone())
      }
    let cart = "Cart: Cart(items: [1, 2])"
    let expected = [
      "Bytes: Ada", #"String: "Ada""#, "Int: 7", "Bool: true", "Data: 3 bytes", "UUID: \(Self.idText)",
      "Array<Int>: [1, 2]", cart, "String: Ada", "String: Ada", "Array<Int>: [1, 2]", "Data: 3 bytes",
      "UUID: \(Self.idText)", cart, "String: nil", "String: Ada", "String: Ada", "String: Ada",
    ]
    #expect(results == expected)
    for key in ["text", "key:text"] { #expect(try await store.lifetime(of: key) != .unlimited) }
  }

  private func updateAll(_ db: borrowing some KeyspaceWriting & ~Copyable) throws {
    try db.update("text") { $0 = ($0 ?? "") + "!" }
    try db.update("number") { $0 = ($0 ?? 0) + 1 }
    try db.update("cart") { (cart: inout Cart?) in cart?.items.append(3) }
    try db.update("id") { (id: inout UUID?) in id = nil }
    try db.update(textKey) { $0 = ($0 ?? "") + "!" }
  }

  @Test(arguments: [Place.store, .transaction, .standalone])
  func `update keeps the form that set has stored`(place: Place) async throws {
    try await setAllOnStore()
    switch place {
    case .transaction: try await store.transaction { db in try updateAll(db) }
    case .standalone: try updateAll(try node.standalone())
    case .store, .pipeline:
      try await store.update("text") { $0 = ($0 ?? "") + "!" }
      try await store.update("number") { $0 = ($0 ?? 0) + 1 }
      try await store.update("cart") { (cart: inout Cart?) in cart?.items.append(3) }
      try await store.update("id") { (id: inout UUID?) in id = nil }
      try await store.update(textKey) { $0 = ($0 ?? "") + "!" }
    }
    let expected: [String: String?] = [
      "text": "Ada!", "number": "8", "cart": #"{"items":[1,2,3]}"#, "id": nil, "key:text": #""Ada!""#,
    ]
    for (key, value) in expected { #expect(try await bytes(at: key) == value, "\(key)") }
  }

  private func useOtherForms(_ db: borrowing some KeyspaceWriting & ~Copyable) throws -> [String] {
    [
      seen(try db.increment("count", by: 2)), seen(try db.hset("hash", field: "a", value: 1)),
      seen(try db.hget("hash", field: "a", as: Int.self)), seen(try db.zadd("ranks", score: 1.5, member: "a")),
      seen(try db.contains("set", member: "a")), seen(try db.exists("hash")), seen(try db.lifetime(of: "hash")),
      seen(try db.expire("hash", in: .seconds(60))), seen(try db.delete("hash")),
    ]
  }

  @Test(arguments: Place.allCases) func `the other short forms have the same results`(place: Place) async throws {
    var results: [String] = []
    switch place {
    case .transaction: results = try await store.transaction { db in try useOtherForms(db) }
    case .standalone: results = try useOtherForms(try node.standalone())
    case .store:
      results = try await [
        seen(store.increment("count", by: 2)), seen(store.hset("hash", field: "a", value: 1)),
        seen(store.hget("hash", field: "a", as: Int.self)), seen(store.zadd("ranks", score: 1.5, member: "a")),
        seen(store.contains("set", member: "a")), seen(store.exists("hash")), seen(store.lifetime(of: "hash")),
        seen(store.expire("hash", in: .seconds(60))), seen(store.delete("hash")),
      ]
    case .pipeline:
      let all = try await store.pipeline(
        .increment("count", by: 2), .hset("hash", field: "a", value: 1), .hget("hash", field: "a", as: Int.self),
        .zadd("ranks", score: 1.5, member: "a"), .contains("set", member: "a"), .exists("hash"), .lifetime(of: "hash"),
        .expire("hash", in: .seconds(60)), .delete("hash"))
      results = [seen(all.0), seen(all.1), seen(all.2), seen(all.3), seen(all.4)]
      results += [seen(all.5), seen(all.6), seen(all.7), seen(all.8)]
    }
    let yes = "Bool: true"
    #expect(results == ["Int: 2", yes, "Int: 1", yes, "Bool: false", yes, "Lifetime: unlimited", yes, yes])
  }

  private func useGenerically<Value: Codable & Sendable & Equatable>(_ value: Value, at name: String) async throws {
    try await store.set(name, value)
    try await store.update(name) { (stored: inout Value?) in #expect(stored == value) }
    #expect(try await store.get(name, as: Value.self) == value)
    #expect(try await store.read { db in try db.get(name, as: Value.self) } == value)
  }

  private func setGenerically(_ value: some Encodable, at name: String) async throws {
    try await store.set(name, value)
  }

  @Test func `generic code stores the same bytes`() async throws {
    try await useGenerically("Ada", at: "text")
    try await useGenerically(data, at: "data")
    try await useGenerically([1, 2], at: "list")
    try await useGenerically(name, at: "optional")
    try await store.set("nobody", "old")
    try await setGenerically(nobody, at: "nobody")
    for name in ["text", "data", "list", "optional", "nobody"] {
      #expect(try await bytes(at: name) == Self.stored[name] ?? nil)
    }
  }

  @Test func `a UUID that was stored as JSON is read under a plain name, too`() async throws {
    try await store.set(idKey, Self.id)
    #expect(try await store.get("key:id", as: UUID.self) == Self.id)
  }

  @Test func `the newer options are encoded as the commands expect`() async throws {
    try await store.mset(data: [.init(key: "a", value: "c"), .init(key: "b", value: "a")])
    try await store.bitop(operation: .diff, destkey: "difference", keys: ["a", "b"])
    #expect(try await store.get("difference", as: [UInt8].self) == [2])
    #expect(try await store.hsetex("hash", keyCondition: .xx, fieldsData: [.init(field: "a", value: 1)]) == 0)
    try await store.geoadd("places", data: [.init(longitude: 1, latitude: 1, member: "inside")])
    let corners = [(0.0, 0.0), (3, 0), (0, 3)].map { GEOSEARCH.Vertex(longitude: $0.0, latitude: $0.1) }
    #expect(try await store.geosearch("places", by: .polygon(.init(vertices: corners))).count == 1)
    for _ in 0..<2 {
      try await store.xadd("stream", idmp: .auto("producer"), idSelector: .autoId, data: [.init(field: "a", value: 1)])
    }
    #expect(try await store.xlen("stream") == 1)
  }

  @Test func `an optional text is published as text, and nil is not published`() async throws {
    var messages = try await store.subscribe(to: "news", as: String.self).makeAsyncIterator()
    try await store.publish(nobody, to: "news")
    try await store.publish(name, to: "news")
    try await store.transaction { db in
      try db.publish(nobody, to: "news")
      try db.publish(name, to: "news")
    }
    for _ in 0..<2 {
      guard case .message(let text, _)? = await messages.next() else {
        Issue.record("no message")
        return
      }
      #expect(text == "Ada")
    }
  }
}
